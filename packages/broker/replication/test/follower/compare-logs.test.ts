/** Divergent logs, found by leader epochs: the cases of KIP-101, KIP-279 and KIP-320. */
import type { LeaderEpoch, Offset } from '@ottla/base';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { type EpochHistory, findDivergence, replicaEndOf, truncationOffset } from '../../src/index.ts';

/** A log as the epochs of its records, and the leadership epochs that began at its end. */
class EpochLog implements EpochHistory {
  readonly startOffset: Offset;
  readonly epochs: number[];
  removedTombstonesEnd = 0 as Offset;

  constructor(epochs: readonly number[], startOffset = 0) {
    this.epochs = [...epochs];
    this.startOffset = startOffset as Offset;
  }

  get endOffset(): Offset {
    return (this.startOffset + this.epochs.length) as Offset;
  }

  epochOfOffset(offset: Offset): LeaderEpoch {
    return (this.epochs[offset - this.startOffset] ?? -1) as LeaderEpoch;
  }

  endOffsetForEpoch(wanted: LeaderEpoch): { leaderEpoch: LeaderEpoch; endOffset: Offset } {
    const last = this.epochs.findLastIndex((epoch) => epoch <= wanted);
    if (last < 0) return { leaderEpoch: -1 as LeaderEpoch, endOffset: -1 as Offset };
    return { leaderEpoch: this.epochs[last] as LeaderEpoch, endOffset: (this.startOffset + last + 1) as Offset };
  }

  truncate(to: Offset): void {
    this.epochs.length = to - this.startOffset;
  }
}

/** Compares and truncates until the follower may continue. Returns its log. */
function settle(leader: EpochLog, follower: EpochLog): { readonly log: EpochLog; readonly rounds: number } {
  let log = follower;
  for (let rounds = 0; ; rounds += 1) {
    const divergence = findDivergence(leader, replicaEndOf(log));
    if (divergence === undefined) return { log, rounds };
    if (divergence.leaderEpoch < 0) log = new EpochLog([], divergence.endOffset);
    else log.truncate(truncationOffset(log, divergence));
  }
}

const cases: readonly { name: string; leader: number[]; follower: number[]; kept: number[] }[] = [
  { name: 'a follower that is only behind keeps all', leader: [0, 0, 1, 1], follower: [0, 0], kept: [0, 0] },
  {
    name: 'a follower with a longer last epoch loses the rest of it',
    leader: [0, 0],
    follower: [0, 0, 0],
    kept: [0, 0],
  },
  {
    name: 'FAULT-37 records of a deposed leader go, whatever the high watermark was',
    leader: [0, 0, 2],
    follower: [0, 0, 1, 1],
    kept: [0, 0],
  },
  {
    name: 'KIP-279: an epoch that the leader never saw is skipped, and the one before is compared',
    leader: [0, 0, 0, 3],
    follower: [0, 0, 1, 2],
    kept: [0, 0],
  },
  {
    name: 'several alternating epochs need several rounds',
    leader: [0, 2, 2, 4, 4, 6],
    follower: [0, 1, 1, 3, 3, 5],
    kept: [0],
  },
  { name: 'an empty follower begins', leader: [3, 3], follower: [], kept: [] },
];

test.each(cases)('$name', ({ leader, follower, kept }) => {
  expect(settle(new EpochLog(leader), new EpochLog(follower)).log.epochs).toEqual(kept);
});

test('a follower that ends before the first record of its leader begins there', () => {
  const { log } = settle(new EpochLog([4, 4], 10), new EpochLog([1, 1, 1]));
  expect([log.startOffset, log.epochs]).toEqual([10, []]);
});

test('the follower keeps exactly the common beginning, in at most one round for each of its records', async () => {
  // Each epoch has one leader, so two logs with the same epoch at an offset have the same records up to there.
  const tail = fc.array(fc.constantFrom(0, 0, 1, 1, 2, 3), { maxLength: 12 });
  await fc.assert(
    fc.property(fc.array(fc.nat(1), { maxLength: 6 }), tail, tail, (common, ofLeader, ofFollower) => {
      const sum = (steps: readonly number[], from: number): number[] => {
        let epoch = from;
        return steps.map((step) => (epoch += step));
      };
      const shared = sum(common, 0);
      const last = shared.at(-1) ?? 0;
      // The leaders after the common beginning have odd epochs here and even ones there.
      const leader = [...shared, ...sum(ofLeader, last + 1).map((epoch) => epoch * 2 + 1)];
      const follower = [...shared, ...sum(ofFollower, last + 1).map((epoch) => epoch * 2)];
      const { log, rounds } = settle(new EpochLog(leader), new EpochLog(follower));
      expect(log.epochs).toEqual(shared);
      expect(rounds).toBeLessThanOrEqual(follower.length);
    }),
    { numRuns: 500 },
  );
});

test('a follower that ends before a removed tombstone copies the whole log again, unless it knows of the removal', () => {
  const leader = new EpochLog([0, 0, 0, 1]);
  leader.removedTombstonesEnd = 3 as Offset;
  const follower = new EpochLog([0, 0]);
  const informed = new EpochLog([0, 0]);
  informed.removedTombstonesEnd = 3 as Offset;

  expect(findDivergence(leader, replicaEndOf(follower))).toEqual({ leaderEpoch: -2, endOffset: 0 });
  expect(findDivergence(leader, replicaEndOf(informed))).toBeUndefined();
  expect(findDivergence(leader, replicaEndOf(new EpochLog([0, 0, 0])))).toBeUndefined();
  expect(findDivergence(leader, replicaEndOf(new EpochLog([])))).toBeUndefined();
});

test('a follower begins anew if the logs differ from an offset that the leader has deleted (FAULT-901)', () => {
  const leader = new EpochLog([5, 5], 3);
  leader.endOffsetForEpoch = (leaderEpoch) => ({ leaderEpoch, endOffset: leader.startOffset });

  expect(findDivergence(leader, replicaEndOf(new EpochLog([4, 4, 4, 4])))).toEqual({ leaderEpoch: -1, endOffset: 3 });
});
