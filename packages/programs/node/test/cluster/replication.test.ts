/** Partitions with three replicas in a real cluster: acknowledged records survive the loss of a broker. */
import { Admin } from '@ottla/admin';
import { Consumer, serdes } from '@ottla/consumer';
import { Producer } from '@ottla/producer';
import { Kafka, logLevel } from 'kafkajs';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { type Cluster, startCluster } from '../../src/index.ts';

let cluster: Cluster;
let admin: Admin;
beforeEach(async () => {
  cluster = await startCluster({ brokers: 3 });
  admin = new Admin({ bootstrapServers: cluster.grpcBootstrap });
  await admin.createTopics([
    { name: 'orders', partitions: 1, replicationFactor: 3, configs: { 'min.insync.replicas': '2' } },
  ]);
});
afterEach(async () => {
  await admin.close();
  await cluster.stop();
});

async function leaderOf(topic: string): Promise<number> {
  const [described] = await admin.describeTopics([topic]);
  return described?.partitions[0]?.leaderId ?? -1;
}

async function produce(values: readonly string[]): Promise<void> {
  const producer = new Producer({ bootstrapServers: cluster.grpcBootstrap, valueSerializer: serdes.string });
  await Promise.all(values.map((value) => producer.send({ topic: 'orders', value })));
  await producer.close();
}

async function readAll(count: number): Promise<string[]> {
  const consumer = new Consumer({
    bootstrapServers: cluster.grpcBootstrap,
    autoOffsetReset: 'earliest',
    valueDeserializer: serdes.string,
  });
  consumer.assign([{ topic: 'orders', partition: 0 }]);
  const values: string[] = [];
  while (values.length < count) for (const record of await consumer.poll(1000)) values.push(record.value ?? '');
  await consumer.close();
  return values;
}

test('records that were acknowledged are there when their leader has stopped', async () => {
  const first = Array.from({ length: 100 }, (_, index) => `a${index}`);
  await produce(first);
  const leader = await leaderOf('orders');

  await cluster.nodes[leader - 1]?.stop();
  const second = Array.from({ length: 100 }, (_, index) => `b${index}`);
  await produce(second);

  expect(await leaderOf('orders')).not.toBe(leader);
  expect(await readAll(200)).toEqual([...first, ...second]);
});

test("a Kafka client's topic with three replicas needs two for a write", async () => {
  const kafka = new Kafka({ brokers: cluster.kafkaBootstrap.split(','), logLevel: logLevel.NOTHING }).admin();
  await kafka.createTopics({ topics: [{ topic: 'payments', numPartitions: 1, replicationFactor: 3 }] });
  await kafka.disconnect();

  const [described] = await admin.describeTopics(['payments']);

  expect(described?.configs.get('min.insync.replicas')).toBe('2');
});
