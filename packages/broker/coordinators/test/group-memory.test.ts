/** The memory of all groups of a node is limited. Groups that exist continue. */
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { ErrorCode, noTopicId } from '@ottla/base';
import { expect, test } from 'vitest';
import { beat, given, joinConsumer } from './consumer-rig.ts';
import { beating, committed, committing, createTopic, joining, joinWithId, Rig, stableGroup, syncing } from './rig.ts';

const memory = (): { readonly bytesMax: number; usedBytes: number } => ({ bytesMax: 100_000, usedBytes: 0 });

/** Commits an offset with a text of this length, as a client without membership. */
function commit(rig: Rig, groupId: string, length: number): ErrorCode | undefined {
  const offset = { topic: 't', topicId: noTopicId, partition: 0, offset: 1, leaderEpoch: -1 };
  const offsets = [{ ...offset, metadata: 'x'.repeat(length) }];
  return rig.ask('commitOffsets', committing({}, { groupId, offsets }))[0];
}

/** Creates groups until one is refused. Returns their number. */
function fill(rig: Rig): number {
  for (let count = 0; ; count += 1) if (commit(rig, `g${count}`, 4000) !== ErrorCode.NONE) return count;
}

test('new groups and longer texts are refused when the memory is full, and other commits are not', () => {
  const used = memory();
  const rig = new Rig({}, used);
  const groups = fill(rig);

  expect(groups).toBeGreaterThan(10);
  expect(used.usedBytes).toBeLessThan(110_000);
  expect(commit(rig, 'new', 0)).toBe(ErrorCode.INVALID_COMMIT_OFFSET_SIZE);
  expect(rig.ask('join', joining({ groupId: 'new' })).errorCode).toBe(ErrorCode.GROUP_MAX_SIZE_REACHED);
  expect([commit(rig, 'g0', 4001), commit(rig, 'g0', 4000)]).toEqual([ErrorCode.OFFSET_METADATA_TOO_LARGE, 0]);
  expect(rig.ask('join', joining({ groupId: 'g0' })).errorCode).toBe(ErrorCode.MEMBER_ID_REQUIRED);
});

test('there is room again when groups are deleted or their texts become shorter', () => {
  const rig = new Rig({}, memory());
  fill(rig);

  expect(rig.ask('delete', { groupId: 'g0' })).toBe(ErrorCode.NONE);
  expect([commit(rig, 'new', 4000), commit(rig, 'another', 0)]).toEqual([0, ErrorCode.INVALID_COMMIT_OFFSET_SIZE]);
  expect([commit(rig, 'g1', 0), commit(rig, 'another', 0)]).toEqual([0, 0]);
});

test('the memory is the same after a load, and free when the coordinator has moved', () => {
  const used = memory();
  const rig = new Rig({}, used);
  commit(rig, 'g', 100);
  joinWithId(rig, { groupId: 'h' });
  const before = used.usedBytes;
  rig.reload();
  const after = used.usedBytes;
  rig.coordinator.closed();

  expect(before).toBeGreaterThan(100);
  // The group without an assignment has no record yet.
  expect(after).toBeLessThanOrEqual(before);
  expect(used.usedBytes).toBe(0);
});

test('deleted groups leave no memory behind', () => {
  setFlagsFromString('--expose-gc');
  const collect = runInNewContext('gc') as () => void;
  const rig = new Rig();
  const heapBytes = (): number => {
    rig.log.length = 0;
    rig.replies.clear();
    collect();
    return process.memoryUsage().heapUsed;
  };
  const before = heapBytes();

  // The groups begin with a join, and have 20 MB of text together.
  for (let count = 0; count < 500; count += 1) {
    const groupId = `g${count}`;
    const offsets = Array.from({ length: 10 }, (_, partition) => ({
      topic: 't',
      topicId: noTopicId,
      partition,
      offset: 1,
      leaderEpoch: -1,
      metadata: Buffer.alloc(4000, 'x').toString(),
    }));
    rig.ask('join', joining({ groupId }));
    expect(rig.ask('commitOffsets', committing({}, { groupId, offsets }))[0]).toBe(ErrorCode.NONE);
    expect(rig.ask('delete', { groupId })).toBe(ErrorCode.NONE);
  }

  expect(heapBytes() - before).toBeLessThan(5_000_000);
});

const full = ErrorCode.GROUP_MAX_SIZE_REACHED;

/** Starts groups with one member each. Returns the error codes. */
function joinGroups(rig: Rig, count: number): readonly number[] {
  return Array.from({ length: count }, (_, index) => joinConsumer(rig, 'm', { groupId: `g${index}` }).errorCode);
}

test('assigned partitions count, until their members leave', () => {
  const used = memory();
  const rig = new Rig({}, used);
  createTopic(rig, 't', 300);

  expect(joinGroups(rig, 5)).toEqual([0, 0, 0, full, full]);
  expect(joinConsumer(rig, 'm', { groupId: 'new' }).errorMessage).toContain('larger heap');
  rig.wait(60_000);
  expect(used.usedBytes).toBeLessThan(5_000);
});

test('groups do not follow a topic that grows beyond the memory, and the others continue', () => {
  const used = memory();
  const rig = new Rig({}, used);
  createTopic(rig, 't', 1);
  createTopic(rig, 'small', 2);
  const other = { groupId: 'other', subscribedTopicNames: ['small'] };
  joinConsumer(rig, 'a', other);
  const { memberEpoch } = joinConsumer(rig, 'b', other);
  joinGroups(rig, 10);
  createTopic(rig, 't', 300);

  const codes = Array.from({ length: 10 }, (_, index) => beat(rig, 'm', 2, { groupId: `g${index}` }).errorCode);
  beat(rig, 'a', -1, other);

  expect(codes).toEqual([0, 0, ...Array.from({ length: 8 }, () => full)]);
  expect(beat(rig, 'm', 3, { groupId: 'g0' }).errorCode).toBe(ErrorCode.NONE);
  expect(given(beat(rig, 'b', memberEpoch, other))).toEqual([0, 1]);
});

test('existing groups do not grow in any way far beyond the limit', () => {
  const used = memory();
  const rig = new Rig({}, used);
  createTopic(rig, 't', 1);
  joinConsumer(rig, 'm', { groupId: 'h' });
  const {
    ids: [id = ''],
    generation,
  } = stableGroup(rig, 1);
  const commitAll = (offsets: Record<string, number>) =>
    rig.ask('commitOffsets', committing(offsets, { memberId: id, generation }));
  commitAll({ 't-0': 1 });
  // Other coordinators of the node have taken the memory.
  used.usedBytes += 2 * used.bytesMax;
  const before = used.usedBytes;
  const subscribedTopicNames = Array.from({ length: 100 }, (_, index) => `topic-${index}`);

  expect(commitAll({ 't-0': 2, 't-1': 2 })).toEqual([ErrorCode.NONE, ErrorCode.INVALID_COMMIT_OFFSET_SIZE]);
  expect(joinConsumer(rig, 'n', { groupId: 'h' }).errorCode).toBe(full);
  expect(beat(rig, 'm', 2, { groupId: 'h', subscribedTopicNames }).errorCode).toBe(full);
  expect(beat(rig, 'm', 2, { groupId: 'h', subscribedTopicRegex: '.*' }).errorCode).toBe(full);
  expect(rig.ask('join', joining({ groupId: 'h', groupInstanceId: 'i' })).errorCode).toBe(full);
  expect(rig.ask('join', joining()).errorCode).toBe(full);
  expect(rig.ask('join', joining({ memberId: id })).errorCode).toBe(ErrorCode.NONE);
  expect(rig.ask('sync', syncing(id, generation + 1, { [id]: 'x'.repeat(5_000) })).errorCode).toBe(full);
  expect(rig.ask('sync', syncing(id, generation + 1, { [id]: id })).errorCode).toBe(ErrorCode.NONE);
  expect(used.usedBytes).toBe(before);
});

test('a log with more members than fit is loaded with all offsets, and the members that were left out must join again', () => {
  const used = { bytesMax: Infinity, usedBytes: 0 };
  const rig = new Rig({ offsetsRetentionMs: 5_000, offsetsCheckMs: 1_000 }, used);
  createTopic(rig, 't', 300);
  joinGroups(rig, 10);
  rig.ask('commitOffsets', committing({ 't-0': 7 }, { groupId: 'g9', memberId: 'm', generation: 2 }));
  const {
    ids: [id = ''],
    generation,
  } = stableGroup(rig, 1);
  rig.ask('commitOffsets', committing({ 't-0': 8 }, { memberId: id, generation }));
  rig.wait(6_000);
  used.bytesMax = 100_000;

  rig.reload();
  const afterLoad = used.usedBytes;
  rig.wait(2_000);
  used.bytesMax = Infinity;
  rig.reload();

  expect(afterLoad).toBeLessThan(200_000);
  expect(beat(rig, 'm', 2, { groupId: 'g0' }).errorCode).toBe(ErrorCode.NONE);
  expect(beat(rig, 'm', 2, { groupId: 'g9' }).errorCode).toBe(ErrorCode.UNKNOWN_MEMBER_ID);
  expect(rig.ask('heartbeat', beating(id, generation))).toBe(ErrorCode.UNKNOWN_MEMBER_ID);
  expect(rig.ask('fetchOffsets', { groupId: 'g9', partitions: 'all' })).toMatchObject([{ offset: 7 }]);
  expect(committed(rig, 't')).toBe(8);
  expect(given(joinConsumer(rig, 'm', { groupId: 'g9' }))).toHaveLength(300);
});
