import { ErrorCode } from '@ottla/base';
import { startTestNode, type TestNode, testCaller } from '@ottla/broker/testing';
import { ApiKey, type DescribeConfigsResponse } from '@ottla/kafka-protocol';
import { afterEach, beforeEach, expect, test } from 'vitest';

let node: TestNode;
beforeEach(async () => {
  node = await startTestNode();
});
afterEach(() => node.stop());

const topics = (names: readonly string[]) => ({
  resources: names.map((resourceName) => ({ resourceType: 2, resourceName, configurationKeys: null })),
  includeSynonyms: true,
});

test.each([1, 2, 3, 4])('version %i describes topics with and without their own configs', async (version) => {
  await node.createTopic('a');
  await node.createTopic('b', 1, { 'retention.ms': '5' });
  await node.createTopic('c');
  const client = await node.connect();

  const requested = client.send<DescribeConfigsResponse>(
    ApiKey.DescribeConfigs,
    version,
    topics(['a', 'b', 'missing', 'c']),
  );
  const { results } = await node.settle(requested);

  expect(results.map(({ resourceName, errorCode }) => [resourceName, errorCode])).toEqual([
    ['a', 0],
    ['b', 0],
    ['missing', ErrorCode.UNKNOWN_TOPIC_OR_PARTITION],
    ['c', 0],
  ]);
  const retentions = results.map(({ configs }) => configs.find(({ name }) => name === 'retention.ms')?.value);
  expect(retentions).toEqual(['604800000', '5', undefined, '604800000']);
  expect(results[3]?.configs).toEqual(results[0]?.configs);
});

test('topics with equal configs share one description, so a request for thousands of topics is fast', async () => {
  for (const name of ['a', 'b']) await node.createTopic(name);
  await node.createTopic('c', 1, { 'retention.ms': '5' });

  const requested = ['a', 'b', 'c'].map((name) => ({ type: 2, name, names: undefined }));
  const [a, b, c] = node.broker.services.configs.describe(testCaller, requested);

  expect(b?.configs).toBe(a?.configs);
  expect(c?.configs).not.toBe(a?.configs);
});
