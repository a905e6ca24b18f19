/**
 * Committed offsets. FAULT-114: the number is stored as it was sent. FAULT-116: an offset is acknowledged when its record
 * is committed. FAULT-119: offsets of live groups do not expire. FAULT-123: zombies cannot commit. FAULT-128: metadata and
 * leader epoch are kept. FAULT-135: a topic that was created again has no offsets.
 */
import { ErrorCode, noTopicId, type TopicId } from '@ottla/base';
import { expect, test } from 'vitest';
import { partitionOfGroup } from '../src/index.ts';
import { beat, joinConsumer } from './consumer-rig.ts';
import { bytes, committed, committing, createTopic, joining, joinWithId, Rig, stableGroup } from './rig.ts';

const day = 86_400_000;
const topicId = (digit: string): TopicId => digit.repeat(32) as TopicId;

test('an offset keeps its metadata and leader epoch when the log is loaded', () => {
  const rig = new Rig();
  const offset = { topic: 't', topicId: topicId('a'), partition: 3, offset: 42, leaderEpoch: 7, metadata: 'note' };

  rig.ask('commitOffsets', committing({}, { offsets: [offset] }));
  rig.reload();

  expect(rig.ask('fetchOffsets', { groupId: 'g', partitions: 'all' })).toEqual([offset]);
  expect(committed(rig, 't', 3, topicId('b'))).toBe(-1);
});

test('the offsets of all groups, topics and partitions are the same after a load', () => {
  const rig = new Rig();
  const groups = ['g', 'h', 'long'];
  const offsets = ['t', 'u', 'tu'].flatMap((topic, index) =>
    [0, 1, 255, 256, 2 ** 31 - 1].map((partition) => ({
      ...{
        topic,
        topicId: topicId(String(index)),
        partition,
        offset: index + partition,
        leaderEpoch: -1,
        metadata: '',
      },
    })),
  );
  const stored = () => groups.map((groupId) => rig.ask('fetchOffsets', { groupId, partitions: 'all' }));

  for (const groupId of groups) rig.ask('commitOffsets', committing({}, { groupId, offsets }));
  rig.reload();

  expect(stored()).toEqual(groups.map(() => offsets));
});

test('neither a commit nor a fetch completes before the records are committed', () => {
  const rig = new Rig();
  rig.holdsCommits = true;

  const commit = rig.send('commitOffsets', committing({ t: 5 }));
  const fetch = rig.send('fetchOffsets', { groupId: 'g', partitions: 'all' });
  expect(rig.replies.size).toBe(0);
  rig.commit();

  expect(rig.replies.get(commit)).toEqual([ErrorCode.NONE]);
  expect(rig.replies.get(fetch)).toMatchObject([{ offset: 5 }]);
});

test('only current members can commit; while the group is empty, every client can', () => {
  const rig = new Rig();
  const codes = (more: Parameters<typeof committing>[1]) => rig.ask('commitOffsets', committing({ t: 1 }, more));
  expect(codes({})).toEqual([ErrorCode.NONE]);
  expect(codes({ groupId: 'new', generation: 3, memberId: 'x' })).toEqual([ErrorCode.GROUP_ID_NOT_FOUND]);
  const { ids, generation } = stableGroup(rig, 2);
  const memberId = ids[0] ?? '';

  expect(codes({})).toEqual([ErrorCode.UNKNOWN_MEMBER_ID]);
  expect(codes({ memberId: 'x', generation })).toEqual([ErrorCode.UNKNOWN_MEMBER_ID]);
  expect(codes({ memberId, generation: generation - 1 })).toEqual([ErrorCode.ILLEGAL_GENERATION]);
  expect(codes({ memberId, generation })).toEqual([ErrorCode.NONE]);
  joinWithId(rig);
  expect(codes({ memberId, generation })).toEqual([ErrorCode.NONE]);
  for (const id of ids) rig.send('join', joining({ memberId: id }));
  expect(codes({ memberId, generation: generation + 1 })).toEqual([ErrorCode.REBALANCE_IN_PROGRESS]);
});

test('metadata that is too long is refused for its partition only', () => {
  const rig = new Rig({ offsetMetadataCharsMax: 3 });
  const [fine, long] = committing({ 't-0': 1, 't-1': 2 }).offsets;
  if (fine === undefined || long === undefined) throw new Error('two offsets');

  const codes = rig.ask('commitOffsets', committing({}, { offsets: [fine, { ...long, metadata: 'long' }] }));

  expect(codes).toEqual([ErrorCode.NONE, ErrorCode.OFFSET_METADATA_TOO_LARGE]);
  expect([committed(rig, 't', 0), committed(rig, 't', 1)]).toEqual([1, -1]);
});

test('offsets expire after the retention time, counted from the time at which the last member left', () => {
  const rig = new Rig({ sessionTimeoutMsMax: 30 * day });
  const memberId = rig.ask('join', joining({ sessionTimeoutMs: 20 * day })).memberId;
  rig.ask('join', joining({ memberId, sessionTimeoutMs: 20 * day }));
  rig.ask('sync', {
    request: {
      groupId: 'g',
      generationId: 1,
      memberId,
      groupInstanceId: null,
      protocolType: null,
      protocolName: null,
      assignments: [{ memberId, assignment: bytes('x') }],
    },
  });
  rig.ask('commitOffsets', committing({ t: 5, unused: 1 }, { memberId, generation: 1 }));

  rig.wait(8 * day);
  expect([committed(rig, 't'), committed(rig, 'unused')]).toEqual([5, -1]);
  expect(rig.warnings).toMatchObject([{ group: 'g', offsets: 'unused-0=1' }]);
  rig.ask('leave', { groupId: 'g', members: [{ memberId, groupInstanceId: null, reason: null }] });
  rig.wait(6 * day);
  expect(committed(rig, 't')).toBe(5);
  rig.wait(2 * day);

  expect(committed(rig, 't')).toBe(-1);
  rig.reload();
  expect(rig.ask('list', {})).toEqual([]);
});

test.each([
  ['the coordinator is loaded', () => undefined],
  ['a member is refused', (rig: Rig) => joinConsumer(rig, 'b', { subscribedTopicRegex: '(' })],
  ['a classic client asks for a member id and does not join', (rig: Rig) => rig.ask('join', joining())],
])('with server-side assignment, offsets expire after the last member has left, also if %s then', (_, then) => {
  const rig = new Rig({ consumerSessionTimeoutMs: 30 * day });
  createTopic(rig, 't', 1);
  const { memberEpoch } = joinConsumer(rig, 'a');
  rig.ask('commitOffsets', committing({ t: 5 }, { memberId: 'a', generation: memberEpoch }));
  rig.wait(8 * day);
  beat(rig, 'a', -1);

  then(rig);
  rig.reload();
  rig.wait(6 * day);
  const before = committed(rig, 't');
  rig.wait(2 * day);

  expect([before, committed(rig, 't')]).toEqual([5, -1]);
  rig.reload();
  expect(rig.ask('list', {})).toEqual([]);
});

test('offsets do not expire while the clock may be wrong', () => {
  const rig = new Rig();
  rig.ask('commitOffsets', committing({ t: 5 }));
  rig.pausesExpiry = true;

  rig.wait(8 * day);
  expect(committed(rig, 't')).toBe(5);
  rig.pausesExpiry = false;
  rig.wait(day);

  expect(committed(rig, 't')).toBe(-1);
});

test('offsets of a rebalancing group do not expire', () => {
  const rig = new Rig();
  rig.ask('commitOffsets', committing({ t: 5 }));
  rig.wait(7 * day - 1_000);

  joinWithId(rig, { rebalanceTimeoutMs: day });
  rig.wait(4_000);

  expect(committed(rig, 't')).toBe(5);
});

test('the offsets of a deleted topic are deleted, and those of a new topic with the same name are kept', () => {
  const rig = new Rig();
  const offsetOf = (topic: string, id: TopicId) => ({
    topic,
    topicId: id,
    partition: 0,
    offset: 9,
    leaderEpoch: -1,
    metadata: '',
  });
  const offsets = [offsetOf('old', topicId('a')), offsetOf('again', topicId('c'))];
  rig.ask('commitOffsets', committing({}, { offsets }));

  const topics = ['old', 'again'].map((name) => ({ name, topicId: name === 'old' ? topicId('a') : topicId('b') }));
  rig.notify({ kind: 'topicsDeleted', topics });
  rig.reload();

  expect([committed(rig, 'old'), committed(rig, 'again')]).toEqual([-1, 9]);
});

test('offsets of topics that were deleted while no coordinator was loaded are not returned for new topics, and deleted later', () => {
  const rig = new Rig();
  const again = createTopic(rig, 'again', 1);
  const offsets = ['gone', 'again', 'kept'].map((topic) => {
    const id = topic === 'kept' ? createTopic(rig, topic, 1) : topicId('a');
    return { topic, topicId: id, partition: 0, offset: 9, leaderEpoch: -1, metadata: '' };
  });
  rig.ask('commitOffsets', committing({}, { offsets }));
  const all = () => rig.ask('fetchOffsets', { groupId: 'g', partitions: 'all' }).map(({ topic }) => topic);

  const before = all();
  rig.wait(10 * 60_000);
  rig.reload();

  expect([before, all()]).toEqual([['gone', 'kept'], ['kept']]);
  expect(committed(rig, 'again', 0, again)).toBe(-1);
});

test('offsets of subscribed topics cannot be deleted', () => {
  const rig = new Rig();
  rig.ask('commitOffsets', committing({ t: 1, u: 2 }));
  stableGroup(rig, 1);
  const partitions = ['t', 'u', 'v'].map((topic) => ({ topic, topicId: noTopicId, partition: 0 }));

  const reply = rig.ask('deleteOffsets', { groupId: 'g', partitions });

  expect(reply.partitions).toEqual([ErrorCode.GROUP_SUBSCRIBED_TO_TOPIC, ErrorCode.NONE, ErrorCode.NONE]);
  expect([committed(rig, 't'), committed(rig, 'u')]).toEqual([1, -1]);
});

test('a deleted group and its offsets stay deleted after a load', () => {
  const rig = new Rig();
  rig.ask('commitOffsets', committing({ t: 1 }));

  expect(rig.ask('delete', { groupId: 'g' })).toBe(ErrorCode.NONE);
  rig.reload();

  expect(rig.ask('list', {})).toEqual([]);
  expect(rig.ask('describe', { groupId: 'g' })).toBeUndefined();
  expect(committed(rig, 't')).toBe(-1);
});

test('a group belongs to the partition that Kafka computes', () => {
  // "polygenelubricants" has the lowest hash code, which has no absolute value.
  expect(['a', 'my-group', 'polygenelubricants'].map((id) => partitionOfGroup(id, 50))).toEqual([47, 12, 0]);
});
