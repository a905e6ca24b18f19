import type { SourcePosition } from '@ottla/connect';
import { expect, test } from 'vitest';
import { hasSeen, TableOffsets } from '../../src/source/table-offsets.ts';

const table = { schema: 's', name: 't', id: 1 };
const partition = { server: 'db', schema: 's', table: 't', id: 1 };

test.each([
  ['committed before it', 99n, 4, true],
  ['that was running', 99n, 3, false],
  ['that began after it', 99n, 5, false],
  ['from before the ids wrapped around', 99n, 2 ** 32 - 6, true],
  ['at its position in the log', 100n, 4, false],
])('a snapshot and a transaction %s', (_, at, txId, isSeen) => {
  expect(hasSeen({ at: 100n, unseen: { from: 5, ids: [3] } }, { at, source: { txId } })).toBe(isSeen);
});

test('the point of a snapshot survives a restart', () => {
  const stored: SourcePosition[] = [];
  const point = { at: 2n ** 70n, unseen: { from: 5, ids: [3] } };
  new TableOffsets('db', (position) => stored.push(position)).set(table, point, { copied: true });
  const restarted = new TableOffsets('db', () => undefined);

  restarted.load(JSON.parse(JSON.stringify(stored)) as SourcePosition[], [table]);

  expect(restarted.pointOf(table)).toEqual(point);
});

test('a table that replaces another lacks a copy, and its snapshot covers the changes of both', () => {
  const stored: SourcePosition[] = [];
  const offsets = new TableOffsets('db', (position) => stored.push(position));
  const successor = { ...table, id: 2 };
  offsets.load([{ partition, offset: { since: '7', copied: true } }], [table]);
  expect([offsets.get(successor), offsets.isReplaced(successor)]).toEqual([undefined, true]);

  offsets.set(successor, { at: 9n }, { copied: true });

  expect(offsets.pointOf(table)?.at).toBe(9n);
  expect(stored[0]).toEqual({ partition, offset: null });
});

test('a start forgets a table that is not captured any more', () => {
  const stored: SourcePosition[] = [];

  new TableOffsets('db', (position) => stored.push(position)).load([{ partition, offset: { copied: true } }], []);

  expect(stored).toEqual([{ partition, offset: null }]);
});
