/** The first writes to a new topic, also if it has the name of a deleted one. FAULT-92, FAULT-135. */
import { ErrorCode } from '@ottla/base';
import { batchOf, startTestNode } from '@ottla/broker/testing';
import { ApiKey, type MetadataResponse } from '@ottla/kafka-protocol';
import { expect, test } from 'vitest';

const { NONE, NOT_LEADER_OR_FOLLOWER, OUT_OF_ORDER_SEQUENCE_NUMBER } = ErrorCode;

const from = (sequence: number): Uint8Array =>
  batchOf({ values: [`s${sequence}`], producer: { id: 7, epoch: 0, sequence } });

const newTopic = { name: 't', numPartitions: 1, replicationFactor: 1, assignments: [], configs: [] };

test('a producer continues its sequence numbers in a topic that was deleted and created again', async () => {
  const node = await startTestNode();
  const client = await node.connect();
  await node.createTopic('t');
  for (const sequence of [0, 1, 2]) await node.settle(client.produce('t', from(sequence)));

  await node.settle(client.send(ApiKey.DeleteTopics, 4, { topicNames: ['t'], timeoutMs: 1000 }));
  await node.createTopic('t');
  const responses = [await node.settle(client.produce('t', from(3))), await node.settle(client.produce('t', from(4)))];

  expect(responses.map(({ errorCode, baseOffset }) => [errorCode, baseOffset])).toEqual([
    [NONE, 0],
    [NONE, 1],
  ]);
  await node.stop();
});

test('a new topic has a leader immediately, and writes that arrive too early keep their order', async () => {
  const node = await startTestNode({ syncMs: 50 });
  const client = await node.connect();
  const create = { topics: [newTopic], timeoutMs: 0, validateOnly: false };
  await node.settle(client.send(ApiKey.CreateTopics, 5, create));

  const metadata = await node.settle(client.send<MetadataResponse>(ApiKey.Metadata, 9, { topics: [{ name: 't' }] }));
  const tooEarly = await node.settle(client.produce('t', from(0)));
  await node.time.advance(1000);
  const codes: number[] = [];
  for (const sequence of [1, 0, 1]) codes.push((await node.settle(client.produce('t', from(sequence)))).errorCode);

  expect(metadata.topics[0]).toMatchObject({ errorCode: NONE, partitions: [{ errorCode: NONE, leaderId: 1 }] });
  expect(tooEarly.errorCode).toBe(NOT_LEADER_OR_FOLLOWER);
  expect(codes).toEqual([OUT_OF_ORDER_SEQUENCE_NUMBER, NONE, NONE]);
  await node.stop();
});

test("only Kafka's own topics are marked as internal", async () => {
  const node = await startTestNode();
  const client = await node.connect();
  for (const name of ['__consumer_offsets', '__debezium-heartbeat.x', 't']) await node.createTopic(name);

  const { topics } = await node.settle(client.send<MetadataResponse>(ApiKey.Metadata, 9, { topics: null }));

  expect(topics.map(({ name, isInternal }) => [name, isInternal])).toEqual([
    ['__consumer_offsets', true],
    ['__debezium-heartbeat.x', false],
    ['t', false],
  ]);
  await node.stop();
});
