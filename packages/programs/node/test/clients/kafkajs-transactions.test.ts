/** A transactional producer of KafkaJS on three nodes. FAULT-109: without faults, and then with a killed coordinator. */
import { Kafka, logLevel, Partitioners } from 'kafkajs';
import { expect, test } from 'vitest';
import { startCluster } from '../../src/index.ts';

const settings = { 'transaction.state.log.num.partitions': '1', 'offsets.topic.num.partitions': '3' };

test('committed records and offsets appear together, aborted ones never, also after the coordinator is killed', async () => {
  await using cluster = await startCluster({ brokers: 3, settings });
  const retry = { retries: 30, initialRetryTime: 50, maxRetryTime: 300 };
  const kafka = new Kafka({ brokers: cluster.kafkaBootstrap.split(','), logLevel: logLevel.NOTHING, retry });
  const admin = kafka.admin();
  await admin.connect();
  await admin.createTopics({ topics: [{ topic: 'out', numPartitions: 3, replicationFactor: 3 }] });
  const connect = async () => {
    const producer = kafka.producer({
      transactionalId: 'copier',
      createPartitioner: Partitioners.DefaultPartitioner,
      retry,
    });
    await producer.connect();
    return producer;
  };
  const begin = async (producer: Awaited<ReturnType<typeof connect>>, number: number) => {
    const transaction = await producer.transaction();
    await transaction.send({
      topic: 'out',
      messages: [0, 1, 2].map((partition) => ({ partition, value: `${number}` })),
    });
    const topics = [{ topic: 'out', partitions: [{ partition: 0, offset: `${number}` }] }];
    await transaction.sendOffsets({ consumerGroupId: 'copiers', topics });
    return transaction;
  };

  const first = await connect();
  await (await begin(first, 1)).commit();
  await (await begin(first, 2)).abort();
  await begin(first, 3);
  await first.disconnect();
  const { topics } = await admin.fetchTopicMetadata({ topics: ['__transaction_state'] });
  await cluster.kill((topics[0]?.partitions[0]?.leader ?? 0) - 1);
  const second = await connect();
  await (await begin(second, 4)).commit();
  await second.disconnect();

  const read: string[][] = [[], [], []];
  const consumer = kafka.consumer({ groupId: 'readers', readUncommitted: false, maxWaitTimeInMs: 100 });
  await consumer.connect();
  await consumer.subscribe({ topic: 'out', fromBeginning: true });
  await consumer.run({
    eachMessage: async ({ partition, message }) => void read[partition]?.push(String(message.value)),
  });
  await expect.poll(() => read.every((values) => values.includes('4')), { timeout: 30_000 }).toBe(true);
  await consumer.disconnect();
  const committed = async () =>
    (await admin.fetchOffsets({ groupId: 'copiers', topics: ['out'] }))[0]?.partitions.find(
      ({ partition }) => partition === 0,
    )?.offset;
  await expect.poll(committed, { timeout: 30_000 }).toBe('4');
  await admin.disconnect();

  expect(read).toEqual([0, 1, 2].map(() => ['1', '4']));
}, 90_000);

test('a producer goes on in a topic that was deleted and created again', async () => {
  await using cluster = await startCluster({ brokers: 1, settings });
  const kafka = new Kafka({ brokers: cluster.kafkaBootstrap.split(','), logLevel: logLevel.NOTHING });
  const admin = kafka.admin();
  const producer = kafka.producer({ transactionalId: 'id', createPartitioner: Partitioners.DefaultPartitioner });
  await Promise.all([admin.connect(), producer.connect()]);
  const offsets: unknown[] = [];

  for (const value of ['first', 'second']) {
    await admin.createTopics({ topics: [{ topic: 'out', numPartitions: 1 }] });
    const transaction = await producer.transaction();
    offsets.push((await transaction.send({ topic: 'out', messages: [{ value }] }))[0]?.baseOffset);
    await transaction.commit();
    // The marker has the second offset.
    await expect.poll(async () => (await admin.fetchTopicOffsets('out'))[0]?.high).toBe('2');
    await admin.deleteTopics({ topics: ['out'] });
  }

  await Promise.all([admin.disconnect(), producer.disconnect()]);
  expect(offsets).toEqual(['0', '0']);
});
