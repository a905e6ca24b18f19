import { expect, test } from 'vitest';
import {
  heals,
  healsByDefault,
  restMsAfter,
  rowsNeededToDelete,
  rowsNeededToRetire,
} from '../../src/source/copy-rules.ts';
import { eased } from '../../src/source/refusals.ts';

const unset = { 'snapshot.auto': undefined, 'snapshot.mode': 'initial' } as const;
const ofLog = { partition: { server: 'db' }, offset: { lsn: '0/1' } };

test('a new connector heals, also after a restart, and one of an older version only if it is told to', () => {
  expect(heals(unset, { positions: [] })).toBe(true);
  expect(heals(unset, { positions: [ofLog, healsByDefault] })).toBe(true);
  expect(heals(unset, { positions: [ofLog] })).toBe(false);
  expect(heals({ ...unset, 'snapshot.auto': true }, { positions: [ofLog] })).toBe(true);
  expect(heals({ ...unset, 'snapshot.auto': false }, { positions: [] })).toBe(false);
});

test('an outbox and a source without snapshots do not heal by default', () => {
  expect(heals(unset, { positions: [], isOutbox: true })).toBe(false);
  expect(heals({ ...unset, 'snapshot.mode': 'no_data' }, { positions: [] })).toBe(false);
});

test.each([
  [10, 25, 0],
  [11, 25, 33],
  [1_000, 50, 1_000],
  [1_000, 100, 0],
  [0, 0, 0],
  [1, 0, Infinity],
])('deleting %i keys under a limit of %i percent needs %d remaining rows', (keys, percent, rows) => {
  expect(rowsNeededToDelete(keys, percent)).toBe(rows);
});

test.each([
  [10, 25, 0],
  [20, 25, 10],
  [100, 25, 75],
  [100, 100, 0],
  [0, 0, 0],
  [1, 0, Infinity],
])('retiring %i keys under a limit of %i percent needs %d rows', (keys, percent, rows) => {
  expect(rowsNeededToRetire(keys, percent)).toBe(rows);
});

test('the rest after a copy is the interval, or ten times a long copy', () => {
  expect([restMsAfter(5, 60_000), restMsAfter(60_000, 60_000), restMsAfter(60_000, 0)]).toEqual([60_000, 600_000, 0]);
});

test('an error about one table stops only a first start, unless it damages the topic', () => {
  const table = { schema: 's', name: 't' };
  const findings = [{ subject: table }, { subject: table, damagesTopic: true }, {}].map(
    (rest) => ({ level: 'error', message: '', ...rest }) as const,
  );
  const levelsAfter = (...names: string[]): string[] =>
    eased(
      findings,
      names.map((name) => ({ partition: { schema: 's', table: name }, offset: {} })),
    ).map(({ level }) => level);

  expect(levelsAfter()).toEqual(['error', 'error', 'error']);
  expect(levelsAfter('t')).toEqual(['warning', 'error', 'error']);
});
