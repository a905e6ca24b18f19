import { noTopicId } from '@ottla/base';
import { batchOf, startTestNode } from '@ottla/broker/testing';
import { ApiKey, type DeleteTopicsResponse, type MetadataResponse } from '@ottla/kafka-protocol';
import { expect, test } from 'vitest';
import { topicsDescribedPerTurnMax } from '../src/limits.ts';

const namesOf = (count: number): string[] => Array.from({ length: count }, (_, index) => `many-${index}`);

test('Metadata and DeleteTopics of many topics give a write its turn', async () => {
  const node = await startTestNode();
  await node.createTopic('t');
  const [admin, writer] = [await node.connect(), await node.connect()];
  const topicNames = namesOf(topicsDescribedPerTurnMax + 1);
  const topics = topicNames.map((name) => ({
    name,
    numPartitions: 1,
    replicationFactor: 1,
    assignments: [],
    configs: [],
  }));
  await node.settle(admin.send(ApiKey.CreateTopics, 5, { topics, timeoutMs: 10_000, validateOnly: false }));
  const order: string[] = [];
  const besideWrite = async <Response>(key: number, version: number, request: unknown): Promise<Response> => {
    const large = admin.send<Response>(key, version, request).finally(() => order.push('large'));
    const written = writer.produce('t', batchOf(['x'])).then(() => order.push('small'));
    return (await node.settle(Promise.all([large, written])))[0];
  };

  const described = await besideWrite<MetadataResponse>(ApiKey.Metadata, 9, { topics: null });
  const deleted = await besideWrite<DeleteTopicsResponse>(ApiKey.DeleteTopics, 5, { topicNames, timeoutMs: 1000 });

  expect(order).toEqual(['small', 'large', 'small', 'large']);
  expect(described.topics.length).toBe(topicNames.length + 1);
  expect(deleted.responses.filter(({ errorCode }) => errorCode === 0).length).toBe(topicNames.length);
  await node.stop();
});

test('a topic that a long DeleteTopics names twice, by name and by id, is not deleted', async () => {
  const node = await startTestNode();
  const topicId = await node.createTopic('t');
  const client = await node.connect();
  const unknown = namesOf(1000).map((name) => ({ name, topicId: noTopicId }));
  const topics = [{ name: 't', topicId: noTopicId }, ...unknown, { name: null, topicId }];

  const { responses } = await node.settle(
    client.send<DeleteTopicsResponse>(ApiKey.DeleteTopics, 6, { topics, timeoutMs: 1000 }),
  );

  expect(responses.filter(({ name }) => name === 't').map(({ errorCode }) => errorCode)).toEqual([42]);
  expect(node.metadata.image().topicIds.has('t')).toBe(true);
  await node.stop();
});
