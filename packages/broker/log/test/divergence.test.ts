/**
 * Two logs that diverged after a fail-over become equal again: the cases of KIP-101, KIP-279 and KIP-320 and the seven
 * kinds of divergence, each on real logs. The follower truncates by epoch and never by high watermark. FAULT-37, FAULT-38,
 * FAULT-39.
 */
import type { LeaderEpoch, Offset } from '@ottla/base';
import { describe, expect, it } from 'vitest';
import { copyLog, type Replica } from './replicas.ts';
import { batch, Rig, readAll } from './rig.ts';

/** A log with one record for each epoch in the list. `name` tells apart records that were written by different leaders. */
async function replica(epochs: readonly number[], name = 'x'): Promise<Replica> {
  const rig = new Rig(undefined, { segmentBytes: 300 });
  const log = await rig.log();
  for (const epoch of epochs)
    await rig.store(log, batch({ values: [`${epoch}${name}`] }), { leaderEpoch: epoch as LeaderEpoch });
  return { rig, log };
}

/** Truncates the follower at the divergence. Returns each question to the leader with its response and the new end. */
async function converge(leader: Replica, follower: Replica): Promise<string[]> {
  const steps: string[] = [];
  for (;;) {
    const { lastEpoch, endOffset } = follower.log;
    if (lastEpoch < 0) return steps;
    const found = leader.log.endOffsetForEpoch(lastEpoch);
    const isSame = found.leaderEpoch === lastEpoch;
    const own = isSame ? endOffset : follower.log.endOffsetForEpoch(found.leaderEpoch).endOffset;
    const end = await follower.rig.run(follower.log.truncateTo(Math.min(found.endOffset, own) as Offset));
    steps.push(`${lastEpoch}@${endOffset} -> ${found.leaderEpoch}@${found.endOffset} -> ${end}`);
    if (isSame) return steps;
  }
}

async function valuesOf({ rig, log }: Replica): Promise<string> {
  return (await readAll(rig, log)).map(({ value }) => value).join(' ');
}

interface Case {
  readonly name: string;
  readonly leader: readonly number[];
  /** The epochs of the follower's records; `y` marks the records that the leader does not have. */
  readonly follower: readonly number[];
  readonly leads: number;
  /** An epoch in which the follower led without writing a record. */
  readonly ledIn?: number;
  readonly steps: readonly string[];
}

const cases: readonly Case[] = [
  { name: 'behind in the same epoch', leader: [1, 1, 1], follower: [1], leads: 2, steps: ['1@1 -> 1@3 -> 1'] },
  { name: 'behind a newer epoch', leader: [1, 1, 3], follower: [1], leads: 4, steps: ['1@1 -> 1@2 -> 1'] },
  {
    name: 'ahead in the same epoch (KIP-101, scenario 1)',
    leader: [1, 1],
    follower: [1, 1, 1, 1],
    leads: 2,
    steps: ['1@4 -> 1@2 -> 2'],
  },
  {
    name: 'ahead in a newer epoch',
    leader: [1, 1],
    follower: [1, 1, 2],
    leads: 3,
    steps: ['2@3 -> 1@2 -> 2', '1@2 -> 1@2 -> 2'],
  },
  {
    name: 'forked in the same epoch as the last common record (KIP-101, scenario 2)',
    leader: [1, 2],
    follower: [1, 1],
    leads: 3,
    steps: ['1@2 -> 1@1 -> 1'],
  },
  {
    name: 'forked, with a newer epoch than the leader',
    leader: [1, 2, 2],
    follower: [1, 3],
    leads: 4,
    steps: ['3@2 -> 2@3 -> 1', '1@1 -> 1@1 -> 1'],
  },
  {
    name: 'forked over several epochs (KIP-279)',
    leader: [1, 1, 2, 4, 4],
    follower: [1, 1, 1, 3, 3, 5],
    leads: 6,
    steps: ['5@6 -> 4@5 -> 5', '3@5 -> 2@3 -> 3', '1@3 -> 1@2 -> 2'],
  },
  {
    name: 'forked, and led later without writing a record',
    leader: [1, 1, 3],
    follower: [1, 1, 1],
    leads: 6,
    ledIn: 5,
    steps: ['1@3 -> 1@2 -> 2'],
  },
];

describe('a follower that is', () => {
  it.each(cases)('$name', async ({ leader: leaderEpochs, follower: followerEpochs, leads, ledIn, steps }) => {
    const common = leaderEpochs.findIndex((epoch, at) => epoch !== followerEpochs[at]);
    const shared = common < 0 ? leaderEpochs.length : common;
    const leader = await replica(leaderEpochs);
    const follower = await replica(followerEpochs.slice(0, shared));
    for (const epoch of followerEpochs.slice(shared))
      await follower.rig.store(follower.log, batch({ values: [`${epoch}y`] }), { leaderEpoch: epoch as LeaderEpoch });
    if (ledIn !== undefined) follower.log.startEpoch(ledIn as LeaderEpoch);
    leader.log.startEpoch(leads as LeaderEpoch);

    expect(await converge(leader, follower)).toEqual(steps);
    await copyLog(leader, follower);

    expect(await valuesOf(follower)).toBe(await valuesOf(leader));
    for (const epoch of new Set([...leaderEpochs, ...followerEpochs]))
      expect(follower.log.endOffsetForEpoch(epoch as LeaderEpoch).endOffset, `epoch ${epoch}`).toBe(
        epoch > follower.log.lastEpoch ? -1 : leader.log.endOffsetForEpoch(epoch as LeaderEpoch).endOffset,
      );
  });
});

it('a log that led without writing a record takes batches of an earlier epoch from its leader', async () => {
  const leader = await replica([1, 2]);
  const follower = await replica([1]);
  follower.log.startEpoch(3 as LeaderEpoch);

  await copyLog(leader, follower);

  expect(follower.log.lastEpoch).toBe(2);
  expect(follower.log.endOffsetForEpoch(1 as LeaderEpoch)).toEqual({ leaderEpoch: 1, endOffset: 1 });
});
