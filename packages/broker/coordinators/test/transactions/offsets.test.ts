/** Offsets in transactions. FAULT-106: they count only with the commit, and a consumer that was replaced cannot write them. */
import { ErrorCode, noTopicId } from '@ottla/base';
import { expect, test } from 'vitest';
import { committed, committing, Rig, stableGroup } from '../rig.ts';

const of = (producerId: number) => ({ producer: { producerId, producerEpoch: 0 } });
const stable = (rig: Rig) =>
  rig.ask('fetchOffsets', {
    groupId: 'g',
    partitions: [{ topic: 't', topicId: noTopicId, partition: 0 }],
    requireStable: true,
  })[0];

test.each([
  [true, 7],
  [false, 3],
])('a pending offset is withheld, also after a load, until the marker (commit: %s)', (commit, expected) => {
  const rig = new Rig();
  rig.ask('commitOffsets', committing({ t: 3 }));

  rig.ask('commitOffsets', committing({ t: 7 }, of(1)));
  expect([committed(rig, 't'), stable(rig)?.isUnstable]).toEqual([3, true]);
  rig.reload();
  expect([committed(rig, 't'), stable(rig)?.isUnstable]).toEqual([3, true]);
  rig.coordinator.transactionEnded({ producerId: 1, commit });

  expect(stable(rig)).toMatchObject({ offset: expected });
});

test('the last record of a partition counts, as after compaction, whatever the order of the markers', () => {
  const rig = new Rig();
  rig.ask('commitOffsets', committing({ t: 1, u: 1 }, of(1)));
  rig.ask('commitOffsets', committing({ t: 2 }, of(2)));
  rig.ask('commitOffsets', committing({ u: 3 }));

  for (const producerId of [2, 1]) rig.coordinator.transactionEnded({ producerId, commit: true });

  expect([committed(rig, 't'), committed(rig, 'u')]).toEqual([2, 3]);
});

test('the group fences a producer with an old generation, but not one that names no consumer', () => {
  const rig = new Rig();
  const { ids, generation } = stableGroup(rig, 1);
  const write = (member: object): number | undefined =>
    rig.ask('commitOffsets', committing({ t: 1 }, { ...of(1), ...member }))[0];

  expect(write({ memberId: ids[0], generation: generation - 1 })).toBe(ErrorCode.ILLEGAL_GENERATION);
  expect(write({ memberId: 'gone', generation })).toBe(ErrorCode.UNKNOWN_MEMBER_ID);
  expect([write({ memberId: ids[0], generation }), write({})]).toEqual([ErrorCode.NONE, ErrorCode.NONE]);
});

test('a deleted group does not return with the commit of its pending offsets', () => {
  const rig = new Rig();
  rig.ask('commitOffsets', committing({ t: 1 }, of(1)));

  rig.ask('delete', { groupId: 'g' });
  rig.reload();
  rig.coordinator.transactionEnded({ producerId: 1, commit: true });

  expect(committed(rig, 't')).toBe(-1);
});

test('the expiry of an offset leaves the pending one, whose memory is counted', () => {
  const memory = { bytesMax: Infinity, usedBytes: 0 };
  const rig = new Rig({ offsetsRetentionMs: 1000, offsetsCheckMs: 1000 }, memory);
  rig.ask('commitOffsets', committing({ t: 1 }));
  const before = memory.usedBytes;
  rig.ask('commitOffsets', committing({ t: 2 }, of(1)));
  expect(memory.usedBytes).toBeGreaterThan(before);

  rig.wait(5000);
  rig.coordinator.transactionEnded({ producerId: 1, commit: true });

  expect([committed(rig, 't'), memory.usedBytes]).toEqual([2, before]);
});
