/**
 * Consumer groups over the Kafka listener. FAULT-118: while a coordinator is loading, it does not return -1 for
 * offsets. FAULT-128: metadata and leader epoch survive.
 */
import { type BrokerId, ErrorCode } from '@ottla/base';
import { batchOf, startTestNode, type TestClient, type TestNode } from '@ottla/broker/testing';
import { partitionOfGroup } from '@ottla/coordinators';
import {
  ApiKey,
  type DescribeGroupsResponse,
  type FindCoordinatorResponse,
  type JoinGroupResponse,
  type ListGroupsResponse,
  type OffsetCommitResponse,
  type OffsetFetchResponse,
  type SyncGroupResponse,
} from '@ottla/kafka-protocol';
import { type TopicState, topicByName } from '@ottla/metadata-core';
import { expect, test } from 'vitest';

const small = { settings: { 'offsets.topic.num.partitions': '4' } };
const bytes = (value: string): Uint8Array => new TextEncoder().encode(value);

async function find(node: TestNode, client: TestClient, key = 'g'): Promise<FindCoordinatorResponse> {
  return node.settle(client.send(ApiKey.FindCoordinator, 2, { key, keyType: 0 }));
}

function join(client: TestClient, groupId: string): Promise<JoinGroupResponse> {
  return client.send(ApiKey.JoinGroup, 3, {
    groupId,
    sessionTimeoutMs: 10_000,
    rebalanceTimeoutMs: 10_000,
    memberId: '',
    protocolType: 'custom',
    protocols: [{ name: 'p', metadata: bytes('m') }],
  });
}

function commit(client: TestClient, offset: number, more: object = {}): Promise<OffsetCommitResponse> {
  const partitions = [
    { partitionIndex: 0, committedOffset: offset, committedLeaderEpoch: 3, committedMetadata: 'note' },
  ];
  return client.send(ApiKey.OffsetCommit, 8, {
    groupId: 'g',
    generationIdOrMemberEpoch: -1,
    memberId: '',
    topics: [{ name: 't', partitions }],
    ...more,
  });
}

function fetchOffset(client: TestClient): Promise<OffsetFetchResponse> {
  return client.send(ApiKey.OffsetFetch, 7, { groupId: 'g', topics: [{ name: 't', partitionIndexes: [0] }] });
}

test('the first FindCoordinator request creates __consumer_offsets and returns this broker', async () => {
  const node = await startTestNode(small);
  const client = await node.connect();

  const found = await find(node, client);
  const shares = await node.settle(
    client.send<FindCoordinatorResponse>(ApiKey.FindCoordinator, 2, { key: 'x', keyType: 2 }),
  );

  expect(found).toMatchObject({ errorCode: ErrorCode.NONE, nodeId: 1, host: 'node', port: 9092 });
  expect(shares.errorCode).toBe(ErrorCode.UNSUPPORTED_VERSION);
  const [topic] = node.broker.services.topics.describe(callerOf(), [
    { name: '__consumer_offsets', topicId: undefined },
  ]);
  expect(topic).toMatchObject({ internal: true });
  expect(topic?.partitions).toHaveLength(4);
  await node.stop();
});

const callerOf = () =>
  ({ principal: { kind: 'anonymous', name: 'a' }, clientId: 'c', host: 'h', listener: 'internal' }) as const;

test('a committed offset keeps its metadata and leader epoch after a restart, and is never -1 while the log is loading', async () => {
  const node = await startTestNode(small);
  await node.createTopic('t');
  const client = await node.connect();
  await find(node, client);
  expect((await node.settle(commit(client, 42))).topics[0]?.partitions[0]?.errorCode).toBe(ErrorCode.NONE);

  await node.restart();

  const again = await node.connect();
  const responses: OffsetFetchResponse[] = [];
  while (responses.at(-1)?.errorCode !== ErrorCode.NONE) responses.push(await node.settle(fetchOffset(again)));
  expect(responses.slice(0, -1).every(({ errorCode }) => errorCode === ErrorCode.COORDINATOR_LOAD_IN_PROGRESS)).toBe(
    true,
  );
  expect(responses.at(-1)?.topics[0]?.partitions[0]).toEqual({
    partitionIndex: 0,
    committedOffset: 42,
    committedLeaderEpoch: 3,
    metadata: 'note',
    errorCode: 0,
  });
  await node.stop();
});

test('a member that joins while the log of its coordinator is being opened waits, instead of an error', async () => {
  const node = await startTestNode({ ...small, syncMs: 1 });
  const [first, second] = [await node.connect('one'), await node.connect('two')];
  node.syncMs = 200;
  const creating = first.send<FindCoordinatorResponse>(ApiKey.FindCoordinator, 2, { key: 'g', keyType: 0 });
  while (node.metadata.image().topicIds.get('__consumer_offsets') === undefined) await node.time.advance(10);
  const found = await find(node, second);
  const early = await node.settle(fetchOffset(second));
  const joined = await node.settle(join(second, 'g'));

  expect([found.nodeId, early.errorCode]).toEqual([1, ErrorCode.COORDINATOR_LOAD_IN_PROGRESS]);
  expect(joined.errorCode).toBe(ErrorCode.NONE);
  await node.settle(creating);
  await node.stop();
});

test('a member that joins searches for another coordinator if the leadership moves while the log is being opened', async () => {
  const settings = { ...small.settings, 'offsets.topic.replication.factor': '2' };
  const node = await startTestNode({ settings, syncMs: 1 });
  const other = { brokerId: 8 as BrokerId, incarnationId: '8'.repeat(32), endpoints: [], rack: undefined };
  await node.settle(node.metadata.submit({ kind: 'registerBroker', ...other, fenced: false }));
  const [first, second] = [await node.connect('one'), await node.connect('two')];
  node.syncMs = 200;
  const creating = first.send<FindCoordinatorResponse>(ApiKey.FindCoordinator, 2, { key: 'g', keyType: 0 });
  const offsets = (): TopicState | undefined => topicByName(node.metadata.image(), '__consumer_offsets');
  while (offsets() === undefined) await node.time.advance(10);
  const leaderOf = (groupId: string): number => offsets()?.partitions[partitionOfGroup(groupId, 4)]?.leader ?? -1;
  const groupId = ['a', 'b', 'c', 'd'].find((id) => leaderOf(id) === 1) ?? '';
  const joining = join(second, groupId);
  await node.time.advance(10);
  const [brokerId, beganMs] = [1 as BrokerId, node.time.elapsedMs];
  const { epoch: brokerEpoch } = node.metadata.image().brokers.get(brokerId)!;
  const stopping = { kind: 'setBrokerState', brokerId, brokerEpoch, fenced: false, shuttingDown: true } as const;
  await node.settle(node.metadata.submit(stopping));
  const joined = await node.settle(joining);

  expect(joined.errorCode).toBe(ErrorCode.NOT_COORDINATOR);
  expect(node.time.elapsedMs - beganMs).toBeLessThan(4_000);
  await node.settle(creating);
  await node.stop();
});

test('the response to a commit is sent when the offset is durable', async () => {
  const node = await startTestNode({ ...small, syncMs: 1 });
  await node.createTopic('t');
  const client = await node.connect();
  await find(node, client);
  node.syncMs = 500;
  let hasResponse = false;

  const committed = commit(client, 1).then(() => {
    hasResponse = true;
  });
  await node.time.advance(400);
  expect(hasResponse).toBe(false);
  await node.settle(committed);

  expect(hasResponse).toBe(true);
  await node.stop();
});

test('a group of two members is described, listed and deleted', async () => {
  const node = await startTestNode(small);
  const clients = [await node.connect('one'), await node.connect('two')];
  const [first, second] = clients as [TestClient, TestClient];
  await find(node, first);
  const join = (client: TestClient, memberId: string): Promise<JoinGroupResponse> =>
    client.send(ApiKey.JoinGroup, 9, {
      groupId: 'g',
      sessionTimeoutMs: 10_000,
      rebalanceTimeoutMs: 10_000,
      memberId,
      protocolType: 'custom',
      protocols: [{ name: 'p', metadata: bytes('m') }],
    });
  const ids = await Promise.all(
    clients.map((client) => node.settle(join(client, '')).then(({ memberId }) => memberId)),
  );
  const [one = '', two = ''] = ids;

  const joined = await node.settle(Promise.all([join(first, one), join(second, two)]));
  const sync = (client: TestClient, memberId: string): Promise<SyncGroupResponse> =>
    client.send(ApiKey.SyncGroup, 5, {
      groupId: 'g',
      generationId: 1,
      memberId,
      protocolType: 'custom',
      protocolName: 'p',
      assignments: memberId === one ? ids.map((id) => ({ memberId: id, assignment: bytes(id) })) : [],
    });
  const synced = await node.settle(Promise.all([sync(first, one), sync(second, two)]));
  const described = await node.settle(
    first.send<DescribeGroupsResponse>(ApiKey.DescribeGroups, 6, { groups: ['g', 'missing'] }),
  );
  const listed = await node.settle(first.send<ListGroupsResponse>(ApiKey.ListGroups, 5, { statesFilter: ['stable'] }));

  expect(joined.map(({ leader, generationId }) => [leader, generationId])).toEqual([
    [one, 1],
    [one, 1],
  ]);
  expect(synced.map(({ assignment }) => new TextDecoder().decode(assignment))).toEqual(ids);
  expect(described.groups.map(({ groupState, errorCode }) => [groupState, errorCode])).toEqual([
    ['Stable', ErrorCode.NONE],
    ['Dead', ErrorCode.GROUP_ID_NOT_FOUND],
  ]);
  expect(described.groups[0]?.members.map(({ clientHost }) => clientHost)).toHaveLength(2);
  expect(listed.groups).toEqual([{ groupId: 'g', protocolType: 'custom', groupState: 'Stable', groupType: 'classic' }]);
  await node.stop();
});

test('clients cannot write to __consumer_offsets', async () => {
  const node = await startTestNode(small);
  const client = await node.connect();
  await find(node, client);

  const produced = await node.settle(client.produce('__consumer_offsets', batchOf({ values: ['x'], key: 'k' })));

  expect(produced.errorCode).toBe(ErrorCode.INVALID_TOPIC_EXCEPTION);
  await node.stop();
});

test('the committed offsets of a deleted topic are deleted', async () => {
  const node = await startTestNode(small);
  await node.createTopic('t');
  const client = await node.connect();
  await find(node, client);
  await node.settle(commit(client, 42));

  const deleted = { topics: [{ name: 't', topicId: '0'.repeat(32) }], timeoutMs: 1000 };
  await node.settle(client.send(ApiKey.DeleteTopics, 6, deleted));
  await node.createTopic('t');

  expect((await node.settle(fetchOffset(client))).topics[0]?.partitions[0]?.committedOffset).toBe(-1);
  await node.stop();
});

test('no acknowledged offset is lost on a full disk, and the group works again when there is space', async () => {
  const node = await startTestNode(small);
  await node.createTopic('t');
  const client = await node.connect();
  await find(node, client);
  await node.settle(commit(client, 1));

  node.files.capacityBytes = 0;
  const failed = await node.settle(commit(client, 2));
  node.files.capacityBytes = Number.POSITIVE_INFINITY;
  await node.settle(node.logManager.upkeep());
  await node.time.advance(3000);

  expect(failed.topics[0]?.partitions[0]?.errorCode).toBe(ErrorCode.NOT_COORDINATOR);
  expect((await node.settle(fetchOffset(client))).topics[0]?.partitions[0]?.committedOffset).toBe(1);
  expect((await node.settle(commit(client, 3))).topics[0]?.partitions[0]?.errorCode).toBe(ErrorCode.NONE);
  await node.stop();
});

test('a broker stops without waiting for a member that waits for a rebalance', async () => {
  const node = await startTestNode(small);
  const client = await node.connect();
  await find(node, client);
  const request = {
    groupId: 'g',
    sessionTimeoutMs: 10_000,
    rebalanceTimeoutMs: 10_000,
    memberId: '',
    protocolType: 'custom',
    protocols: [{ name: 'p', metadata: bytes('m') }],
  };
  const { memberId } = await node.settle(client.send<JoinGroupResponse>(ApiKey.JoinGroup, 9, request));
  await node.settle(client.send(ApiKey.JoinGroup, 9, request));
  const waiting = client.send<JoinGroupResponse>(ApiKey.JoinGroup, 9, { ...request, memberId });
  await node.time.advance(1);

  await node.settle(node.broker.prepareStop());

  expect((await node.settle(waiting)).errorCode).toBe(ErrorCode.NOT_COORDINATOR);
  await node.stop();
});

test('committed offsets survive the compaction of their log', async () => {
  const node = await startTestNode(small);
  await node.createTopic('t');
  const often = { 'min.cleanable.dirty.ratio': '0', 'max.compaction.lag.ms': '100', 'segment.ms': '100' };
  await node.createTopic('__consumer_offsets', 1, { ...often, 'cleanup.policy': 'compact' });
  const client = await node.connect();
  for (let offset = 1; offset <= 20; offset += 1) await node.settle(commit(client, offset));
  const [log] = [...node.logManager.logs.values()].filter(({ endOffset }) => endOffset > 0);
  const bytesBefore = log?.sizeBytes ?? 0;

  await node.time.advance(10_000);
  expect(log?.sizeBytes).toBeLessThan(bytesBefore / 4);
  await node.restart();
  await node.time.advance(100);

  const again = await node.connect();
  expect((await node.settle(fetchOffset(again))).topics[0]?.partitions[0]?.committedOffset).toBe(20);
  await node.stop();
});

test('FAULT-133: the connection of a client that disconnects while it joins a group is closed immediately', async () => {
  const node = await startTestNode(small);
  const [member, client] = [await node.connect(), await node.connect()];
  await find(node, member);
  const join = (from: TestClient): Promise<JoinGroupResponse> =>
    from.send(ApiKey.JoinGroup, 3, {
      groupId: 'g',
      sessionTimeoutMs: 10_000,
      rebalanceTimeoutMs: 300_000,
      memberId: '',
      protocolType: 'custom',
      protocols: [{ name: 'p', metadata: bytes('m') }],
    });
  await node.settle(join(member));
  const joined = join(client);
  await node.time.advance(50);
  const respondedBefore = client.respondedIds.length;

  client.end();
  await node.time.advance(50);

  expect(respondedBefore).toBe(0);
  expect((await joined).errorCode).toBe(ErrorCode.REBALANCE_IN_PROGRESS);
  expect(client.isClosed).toBe(true);
  await node.stop();
});
