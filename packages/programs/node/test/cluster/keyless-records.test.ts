/** Records without a key reach all partitions, also without an SDK. */
import { Admin } from '@ottla/admin';
import { ErrorCode } from '@ottla/base';
import { Acks, messagesService } from '@ottla/rpc';
import { afterAll, expect, onTestFinished, test } from 'vitest';
import { startCluster } from '../../src/index.ts';
import { channelTo } from '../listeners/grpc-client.ts';

const cluster = await startCluster({ metadataNodes: 1, brokers: 3 });
const admin = new Admin({ bootstrapServers: cluster.grpcBootstrap });
await admin.createTopics([{ name: 't', partitions: 6, replicationFactor: 1 }]);
const node = cluster.nodes.at(-1)!;
const channel = channelTo(node);
const [topic] = await admin.describeTopics(['t']);
const led = new Set(topic!.partitions.flatMap(({ leaderId }, index) => (leaderId === node.nodeId ? [index] : [])));
const recordOf = (bytes: number) => ({ id: 1, topic: 't', headers: [], value: Buffer.alloc(bytes) });

afterAll(async () => {
  channel.close();
  await admin.close();
  await cluster.stop();
});

test('REST requests go to each partition in turn', async () => {
  await admin.createTopics([{ name: 'rest', partitions: 4 }]);
  const url = `http://127.0.0.1:${node.ports.http}/api/v1/topics/rest/records`;
  const request = { method: 'POST', headers: { 'content-type': 'application/json' }, body: '{"value":"x"}' };
  for (let sent = 0; sent < 8; sent += 1) await (await fetch(url, request)).text();

  const { records } = (await (await fetch(url)).json()) as { records: { partition: number }[] };
  expect(records.map(({ partition }) => partition).sort()).toEqual([0, 0, 1, 1, 2, 2, 3, 3]);
});

test('calls of PublishOne use all partitions that the node leads', async () => {
  const request = { record: recordOf(1), acks: Acks.all };
  const responses = await Promise.all(
    Array.from({ length: 40 }, () => channel.unary(messagesService.publishOne, request)),
  );

  expect(led.size).toBe(2);
  expect(new Set(responses.map(({ result }) => result?.partition))).toEqual(led);
});

test('one large call of PublishBatch does too', async () => {
  const records = [recordOf(100_000), recordOf(100_000)];
  const { results } = await channel.unary(messagesService.publishBatch, { records, acks: Acks.all });

  expect(new Set(results.map(({ partition, error }) => error ?? partition))).toEqual(led);
});

test('a node that leads no partition of the topic names each one in its refusals, so that clients spread their retries', async () => {
  await admin.createTopics([{ name: 'elsewhere', partitions: 2, replicationFactor: 1 }]);
  const [elsewhere] = await admin.describeTopics(['elsewhere']);
  const leaders = elsewhere!.partitions.map(({ leaderId }) => leaderId);
  const other = channelTo(cluster.nodes.findLast(({ nodeId }) => !leaders.includes(nodeId))!);
  onTestFinished(() => other.close());
  const records = [100_000, 100_000].map((bytes) => ({ ...recordOf(bytes), topic: 'elsewhere' }));
  const refused = async () => {
    const { results } = await other.unary(messagesService.publishBatch, { records, acks: Acks.all });
    return results.map(({ partition, error }) => [partition, error?.code]).sort();
  };

  await expect.poll(refused).toEqual([0, 1].map((partition) => [partition, ErrorCode.NOT_LEADER_OR_FOLLOWER]));
});
