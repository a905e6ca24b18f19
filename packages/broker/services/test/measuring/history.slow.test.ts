/** The history of a node, in virtual time. */

import { nodeCaller } from '@ottla/broker';
import { aclOf, batchOf, callerNamed, grant, startSecured } from '@ottla/broker/testing';
import { topicNamed } from '@ottla/partitions';
import type { DescribeHistoryResponse } from '@ottla/rpc';
import { expect, onTestFinished, test } from 'vitest';
import { resultOf } from '../../src/index.ts';
import { RecentValues } from '../../src/measuring/recent-values.ts';

/** Topic a has 3 records and b has 1, all from the second step. Group g has read one of a, and h none of b. */
async function furnished() {
  const rig = await startSecured();
  const { node } = rig;
  const { groups, groupOffsets, produce, history } = node.broker.services;
  onTestFinished(() => node.stop());
  const describe = (caller = nodeCaller, topic = '', groupId = '') => {
    const result = history.describe(caller, { topic, groupId });
    return (result.ok ? result.reply : result.outcome) as DescribeHistoryResponse;
  };
  for (const topic of ['a', 'b']) await node.createTopic(topic, 1, {}, nodeCaller);
  await node.settle(groups.findCoordinator(nodeCaller, 'g'));
  node.broker.keepHistory();
  while (describe().records.length === 0) await node.time.advance(1_000);
  for (const [name, values, groupId, offset] of [
    ['a', ['1', '2', '3'], 'g', 1],
    ['b', ['1'], 'h', 0],
  ] as const) {
    const topicPartition = { topic: topicNamed(name), partition: 0 };
    const partitions = [{ ...topicPartition, batches: batchOf([...values]) }];
    const request = { acks: 'all', timeoutMs: 100, transactionalId: undefined, partitions } as const;
    await node.settle(new Promise((resolve) => produce.produce(nodeCaller, request, resolve)));
    const offsets = [{ ...topicPartition, offset, leaderEpoch: -1, metadata: '' }];
    const commit = { groupId, memberId: '', instanceId: null, generation: -1, retentionMs: -1, offsets };
    await node.settle(resultOf((respond) => groupOffsets.commit(nodeCaller, commit, respond)));
  }
  await node.time.advance(10_000);
  return { rig, describe };
}

test('a node keeps the writes and the lag of an hour, without its own topics', async () => {
  const { rig, describe } = await furnished();

  expect(describe()).toMatchObject({
    records: [0, 4],
    lags: [0, 3],
    busiestTopics: [{ topic: 'a', records: 3 }, { topic: 'b' }],
  });
  expect(describe(nodeCaller, 'b')).toMatchObject({ records: [0, 1], lags: [0, 1] });
  expect(describe(nodeCaller, '', 'g')).toMatchObject({ lags: [0, 2] });
  await rig.node.time.advance(3_590_000);
  expect(describe()).toMatchObject({
    records: [4, ...Array(359).fill(0)],
    lags: Array(360).fill(3),
    busiestTopics: [],
  });
  await rig.node.time.advance(10_000);
  expect(describe().records).toEqual(Array(360).fill(0));
});

test('the sums have only the topics and groups that the caller may describe', async () => {
  const { rig, describe } = await furnished();
  const [ann, principal] = [callerNamed('ann'), 'User:ann'];

  expect(describe(ann)).toMatchObject({ records: [0, 0], lags: [0, 0], busiestTopics: [] });
  await grant(rig, aclOf('describe topic', { principal, resourceName: 'b' }));
  expect(describe(ann)).toMatchObject({ records: [0, 1], lags: [0, 0], busiestTopics: [{ topic: 'b' }] });
  await grant(rig, aclOf('describe group', { principal }));
  expect(describe(ann)).toMatchObject({ lags: [0, 1] });
});

test('figures beyond the limit are left out and reported, until quiet ones have made room', () => {
  const values = new RecentValues<number>();
  const sampleOf = (first: number, count: number) =>
    new Map(Array.from({ length: count }, (_, n) => [`${first + n}`, { subject: first + n, value: 1 }]));

  values.add(sampleOf(0, 1_001));
  expect([values.read(() => true).sums, values.isPartial]).toEqual([[1_000], true]);
  for (let step = 1; step < 360; step += 1) values.add(new Map());
  values.add(sampleOf(2_000, 1_000));
  expect([values.read(() => true).sums.at(-1), values.isPartial]).toEqual([1_000, false]);
  values.add(sampleOf(4_000, 10));
  expect([values.read(() => true).sums.slice(-2), values.isPartial]).toEqual([[990, 10], true]);
});
