/** FAULT-154: the gRPC streams that carry the records of several topics, when a right is withdrawn. */
import { ErrorCode } from '@ottla/base';
import { nodeCaller } from '@ottla/broker';
import { aclOf, batchOf, type GrpcRig, grant, openStream, revoke, startGrpcRig } from '@ottla/broker/testing';
import { clusterService, logService, messagesService } from '@ottla/rpc';
import { afterAll, beforeAll, expect, test } from 'vitest';

let rig: GrpcRig;
let readMs = 0;
const denied = ErrorCode.TOPIC_AUTHORIZATION_FAILED;

beforeAll(async () => {
  const settings = { 'super.users': 'User:admin', 'offsets.topic.num.partitions': '1' };
  rig = await startGrpcRig({ settings, syncMs: 0, readMs: () => readMs, tailCacheBytesMax: 0 });
});
afterAll(() => rig.node.stop());

/** Creates a topic that anonymous clients may write and read. */
async function topicWithRights(topic: string) {
  const topicId = await rig.node.createTopic(topic, 1, {}, nodeCaller);
  const [write, read] = [aclOf('write topic', { resourceName: topic }), aclOf('read topic', { resourceName: topic })];
  await grant(rig, write, read);
  return { topic, topicId, write, read };
}

function produceRequest(...topics: readonly string[]) {
  const partitions = topics.map((topic) => ({ topic, topicId: '', partition: 0, batches: batchOf(['secret']) }));
  return { ...logService.produce.request.decode(new Uint8Array(0)), acks: -1, timeoutMs: 1000, partitions } as const;
}

function fetchRequest(...topicIds: readonly string[]) {
  const topicPartition = {
    topic: '',
    partition: 0,
    currentLeaderEpoch: -1,
    lastFetchedEpoch: -1,
    fetchOffset: 0,
    partitionMaxBytes: 1000,
  };
  const partitions = topicIds.map((topicId) => ({ ...topicPartition, topicId }));
  const bounds = { maxWaitMs: 20_000, minBytes: 1, maxBytes: 10_000 };
  return { ...logService.fetch.request.decode(new Uint8Array(0)), ...bounds, partitions };
}

async function write(...topics: readonly string[]): Promise<void> {
  openStream(rig.channel, logService.produce).stream.write(produceRequest(...topics));
  await rig.node.time.advance(10);
}

test('a produce stream serves its other topics, and ends with its last right after it has responded', async () => {
  const [one, other] = [await topicWithRights('p1'), await topicWithRights('p2')];
  const { stream, responses, outcomes } = openStream(rig.channel, logService.produce);
  stream.write(produceRequest('p1', 'p2'));
  await rig.node.time.advance(10);

  await revoke(rig, one.write);
  stream.write(produceRequest('p1', 'p2'));
  await rig.node.time.advance(10);
  expect(outcomes).toEqual([]);
  await revoke(rig, other.write);
  await rig.node.time.advance(10);

  expect(
    responses.map(({ partitions }) => partitions.map(({ error, baseOffset }) => error?.code ?? baseOffset)),
  ).toEqual([
    [0, 0],
    [denied, 1],
  ]);
  expect(outcomes).toEqual(['aborted']);
});

test('a publish stream ends with its last right', async () => {
  const { topic, write: right } = await topicWithRights('published');
  const { stream, responses, outcomes } = openStream(rig.channel, messagesService.publish);
  stream.write({
    ...messagesService.publish.request.decode(new Uint8Array(0)),
    records: [{ id: 1, topic, headers: [] }],
  });
  await rig.node.time.advance(10);

  await revoke(rig, right);
  await rig.node.time.advance(10);

  expect([responses.length, outcomes]).toEqual([1, ['aborted']]);
});

test('a waiting fetch delivers nothing of a lost topic, and its stream ends with its last right', async () => {
  const [one, other] = [await topicWithRights('f1'), await topicWithRights('f2')];
  const { stream, responses, outcomes } = openStream(rig.channel, logService.fetch);
  stream.write(fetchRequest(one.topicId, other.topicId));
  await rig.node.time.advance(10);

  await revoke(rig, one.read);
  await write('f1', 'f2');
  stream.write(fetchRequest(one.topicId, other.topicId));
  await rig.node.time.advance(10);
  expect(outcomes).toEqual([]);
  await revoke(rig, other.read);
  await rig.node.time.advance(10);

  expect(
    responses.map(({ partitions }) => partitions.map(({ error, batches }) => error?.code ?? batches.length > 0)),
  ).toEqual([[denied], [denied, true]]);
  expect(outcomes).toEqual(['aborted']);
});

test('a fetch that waits for the disk delivers nothing after the withdrawal', async () => {
  const { topic, topicId, read } = await topicWithRights('slow');
  await write(topic);
  const { stream, responses, outcomes } = openStream(rig.channel, logService.fetch);
  readMs = 1000;
  stream.write(fetchRequest(topicId));
  await rig.node.time.advance(10);
  readMs = 0;

  await revoke(rig, read);
  expect(responses).toEqual([]);
  await rig.node.time.advance(2000);

  expect(responses).toMatchObject([{ partitions: [{ error: { code: denied }, batches: { length: 0 } }] }]);
  expect(outcomes).toEqual(['aborted']);
});

test('the right to describe a group shows the leaders of the offsets topic, and none of its records', async () => {
  const { node, channel } = rig;
  await node.settle(node.broker.services.groups.findCoordinator(nodeCaller, 'g'));
  const request = { topics: ['__consumer_offsets', '__transaction_state'], allTopics: false, allowAutoCreate: false };
  const described = async () => (await node.settle(channel.unary(clusterService.getMetadata, request))).topics;
  expect((await described()).map(({ error }) => error?.code)).toEqual([denied, denied]);

  await grant(rig, aclOf('describe group', { resourceName: 'g' }));
  const topics = await described();
  const { stream, responses } = openStream(channel, logService.fetch);
  stream.write(fetchRequest(topics[0]!.topicId));
  await node.time.advance(10);

  expect(topics.map(({ error }) => error?.code)).toEqual([undefined, denied]);
  expect(responses).toMatchObject([{ partitions: [{ error: { code: denied } }] }]);
});
