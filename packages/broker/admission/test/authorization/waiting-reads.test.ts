/** Requests that wait for records while the ACLs change. Each is authorized again, and keeps waiting if it is still allowed. */
import { ErrorCode } from '@ottla/base';
import { nodeCaller } from '@ottla/broker';
import { aclOf, batchOf, type GrpcRig, grant, openStream, revoke, startSecured } from '@ottla/broker/testing';
import { ApiKey, type FetchResponse, type ShareFetchResponse } from '@ottla/kafka-protocol';
import { keysService, logService } from '@ottla/rpc';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';

/** The error code of the response and whether it has records; undefined while the request waits. */
type Seen = () => readonly [errorCode: number, hasRecords: boolean] | undefined;

const maxWaitMs = 20_000;
const key = 'k';
let rig: GrpcRig;
let topicCount = 0;

beforeAll(async () => {
  rig = await startSecured();
  await rig.node.settle(rig.node.broker.services.groups.findCoordinator(nodeCaller, 'g'));
  await grant(rig, aclOf('write topic'), aclOf('read group'));
});
afterAll(() => rig.node.stop());

async function kafkaFetch(topic: string): Promise<Seen> {
  let response: FetchResponse | undefined;
  const client = await rig.node.connect();
  void client.fetch([{ topic, offset: 0 }], { maxWaitMs }).then((one) => (response = one));
  return () => {
    const partition = response?.responses[0]?.partitions[0];
    return response && [partition?.errorCode ?? 0, (partition?.records?.length ?? 0) > 0];
  };
}

async function shareFetch(topic: string, topicId: string): Promise<Seen> {
  let response: ShareFetchResponse | undefined;
  const client = await rig.node.connect();
  const member = { groupId: topic, memberId: 'm' };
  await rig.node.settle(
    client.send(ApiKey.ShareGroupHeartbeat, 1, { ...member, memberEpoch: 0, subscribedTopicNames: [topic] }),
  );
  const topics = [{ topicId, partitions: [{ partitionIndex: 0, acknowledgementBatches: [] }] }];
  const bounds = { maxWaitMs, minBytes: 1, maxRecords: 10, batchSize: 10 };
  const request = { ...member, ...bounds, shareSessionEpoch: 0, topics, forgottenTopicsData: [] };
  void client.send<ShareFetchResponse>(ApiKey.ShareFetch, 2, request).then((one) => (response = one));
  return () => {
    const partition = response?.responses[0]?.partitions[0];
    return response && [partition?.errorCode ?? 0, (partition?.acquiredRecords.length ?? 0) > 0];
  };
}

function grpcFetch(topic: string): Seen {
  const { stream, responses } = openStream(rig.channel, logService.fetch);
  const epochs = { currentLeaderEpoch: -1, lastFetchedEpoch: -1 };
  stream.write({
    ...logService.fetch.request.decode(new Uint8Array(0)),
    maxWaitMs,
    minBytes: 1,
    maxBytes: 10_000,
    partitions: [{ ...epochs, topic, topicId: '', partition: 0, fetchOffset: 0, partitionMaxBytes: 1000 }],
  });
  return () => {
    const partition = responses[0]?.partitions[0];
    return responses[0] && [partition?.error?.code ?? 0, (partition?.batches.length ?? 0) > 0];
  };
}

function readByKey(topic: string): Seen {
  const { stream, responses } = openStream(rig.channel, keysService.readKey);
  stream.write({
    ...keysService.readKey.request.decode(new Uint8Array(0)),
    target: { topic, topicId: '', partition: 0 },
    key: Buffer.from(key),
    maxWaitMs,
  });
  return () => responses[0] && [responses[0].error?.code ?? 0, responses[0].records.length > 0];
}

describe.each<[string, (topic: string, topicId: string) => Seen | Promise<Seen>]>([
  ["Kafka's Fetch", kafkaFetch],
  ['ShareFetch', shareFetch],
  ['a fetch over gRPC', grpcFetch],
  ['a read by key', readByKey],
])('%s', (_, begin) => {
  /** Begins the request on an empty topic, and changes an ACL that does not concern it after half of its time. */
  async function waitThroughChange() {
    topicCount += 1;
    const topic = `t${topicCount}`;
    const topicId = await rig.node.createTopic(topic, 1, { 'key.index.enable': 'true' }, nodeCaller);
    const read = aclOf('read topic', { resourceName: topic });
    await grant(rig, read);
    const seen = await begin(topic, topicId);
    await rig.node.time.advance(maxWaitMs / 2);
    await grant(rig, aclOf('read topic', { resourceName: topic, principal: 'User:other' }));
    await rig.node.time.advance(100);
    expect(seen()).toBeUndefined();
    return { topic, read, seen };
  }

  test('keeps waiting, and returns the next record', async () => {
    const { topic, seen } = await waitThroughChange();

    const producer = await rig.node.connect();
    await rig.node.settle(producer.produce(topic, batchOf({ key, values: ['v'] })));
    await rig.node.time.advance(100);

    expect(seen()).toEqual([ErrorCode.NONE, true]);
  });

  test('keeps its deadline', async () => {
    const { seen } = await waitThroughChange();

    await rig.node.time.advance(maxWaitMs / 2);

    expect(seen()).toEqual([ErrorCode.NONE, false]);
  });

  test('is refused as soon as its own right is withdrawn', async () => {
    const { read, seen } = await waitThroughChange();

    await revoke(rig, read);
    await rig.node.time.advance(100);

    expect(seen()).toEqual([ErrorCode.TOPIC_AUTHORIZATION_FAILED, false]);
  });
});
