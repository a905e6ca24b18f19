import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import type { CommandEntry } from '../../src/log/entry.ts';
import { RaftLog } from '../../src/log/raft-log.ts';
import { entries, entryId, indexOf, termOf } from '../cluster/lone-node.ts';

function logOf(...terms: readonly number[]): RaftLog {
  const log = new RaftLog();
  for (const entry of entries(1, ...terms)) log.append(entry);
  return log;
}

it('has the terms of its base and of all later entries, and no others', () => {
  const log = logOf(1, 1, 2, 3);
  log.dropUpTo(indexOf(2));

  expect([1, 2, 3, 4, 5].map((index) => log.termAt(indexOf(index)))).toEqual([undefined, 1, 2, 3, undefined]);
  expect(log.last).toEqual(entryId(4, 3));
});

it('a slice has at least one entry, and then as many as the byte limit allows', () => {
  const log = logOf(1, 1, 1);
  const slice = (bytesMax: number) => log.slice(indexOf(1), indexOf(4), bytesMax).length;

  expect([slice(1), slice(140), slice(1_000)]).toEqual([1, 2, 3]);
});

it('only the newest entries that fit into the retained bytes stay before a snapshot', () => {
  const log = logOf(1, 1, 1, 1);
  const dropped = (after: number, bytesMax: number) => log.lastBefore(indexOf(3), indexOf(after), bytesMax);
  const bytesEach = log.bytes / 4;

  expect(dropped(0, 3 * bytesEach)).toBe(0);
  expect(dropped(0, 2 * bytesEach)).toBe(1);
  expect(dropped(0, 2 * bytesEach - 1)).toBe(2);
  expect(dropped(0, 0)).toBe(3);
  expect(dropped(2, 3 * bytesEach)).toBe(2);
});

it('has the right number of bytes after all changes', () => {
  const log = logOf(1, 1, 1, 1);
  log.truncateFrom(indexOf(4));
  log.dropUpTo(indexOf(1));

  expect(log.bytes).toBe(logOf(1, 1).bytes);
});

it('keeps only the bytes of a command that is part of a larger buffer', () => {
  const chunk = new Uint8Array(65_536).fill(7, 100, 103);
  const log = new RaftLog();
  log.append({ ...entryId(1, 1), kind: 'command', bytes: chunk.subarray(100, 103) });

  const { bytes } = log.entryAt(indexOf(1)) as CommandEntry;
  expect([[...bytes], bytes.buffer.byteLength]).toEqual([[7, 7, 7], 3]);
});

it('the search for the last matching entry of two logs never skips it', async () => {
  const terms = fc.array(fc.integer({ min: 0, max: 2 }), { maxLength: 8 }).map((steps) => {
    let term = 1;
    return steps.map((step) => (term += step === 2 ? 1 : 0));
  });
  await fc.assert(
    fc.property(terms, terms, (one, other) => {
      // Log Matching: if two entries have the same index and term, all earlier entries are equal.
      let agreed = 0;
      while (one[agreed] !== undefined && one[agreed] === other[agreed]) agreed += 1;
      const matches = one.every((term, at) => at < agreed || term !== other[at]);
      fc.pre(matches);
      const leader = logOf(...one);
      const follower = logOf(...other);
      const hint = follower.lastPossibleMatch(leader.lastIndex, leader.lastTerm);

      expect(leader.lastPossibleMatch(hint.index, hint.term).index).toBeGreaterThanOrEqual(agreed);
    }),
  );
});

it('indexes have no gap, and terms never decrease', () => {
  expect(() => logOf(2, 1)).toThrow('terms in a log never decrease');
  const log = logOf(1);
  expect(() => log.append(entries(3, 1)[0]!)).toThrow('without a gap');
  expect(log.holds({ index: indexOf(1), term: termOf(1) })).toBe(true);
});
