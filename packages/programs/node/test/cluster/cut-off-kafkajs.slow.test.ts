/** A consumer of KafkaJS leaves a leader that clients reach and the other nodes do not. */
import { Kafka, logLevel, Partitioners } from 'kafkajs';
import { expect, test } from 'vitest';
import { startCluster } from '../../src/index.ts';

test('a consumer of KafkaJS reads on at the new leader while the old one is cut off', async () => {
  await using cluster = await startCluster({ brokers: 3 });
  const brokers = cluster.nodes.map((node) => node?.kafkaBootstrap ?? '');
  const clientOf = (servers: string[]): Kafka => new Kafka({ brokers: servers, logLevel: logLevel.NOTHING });
  const admin = clientOf(brokers).admin();
  await admin.connect();
  await admin.createTopics({ topics: [{ topic: 'orders', numPartitions: 1, replicationFactor: 3 }] });
  const { topics } = await admin.fetchTopicMetadata({ topics: ['orders'] });
  await admin.disconnect();
  const leader = (topics[0]?.partitions[0]?.leader ?? 0) - 1;
  const others = brokers.filter((_, index) => index !== leader);
  const send = async (value: string): Promise<void> => {
    const producer = clientOf(others).producer({ createPartitioner: Partitioners.DefaultPartitioner });
    await producer.connect();
    await producer.send({ topic: 'orders', messages: [{ value }], timeout: 1_000 });
    await producer.disconnect();
  };
  await send('a');
  const consumer = clientOf(brokers).consumer({ groupId: 'packers', maxWaitTimeInMs: 500 });
  await consumer.connect();
  await consumer.subscribe({ topic: 'orders', fromBeginning: true });
  const read = new Set<string>();
  let arrived: () => void = () => undefined;
  const has = (value: string): Promise<void> =>
    new Promise((resolve) => {
      arrived = () => {
        if (read.has(value)) resolve();
      };
      arrived();
    });
  await consumer.run({
    eachMessage: async ({ message }) => {
      read.add(String(message.value));
      arrived();
    },
  });
  await has('a');

  cluster.partition([leader]);
  // The old leader cannot store it, so the request is repeated until another node leads.
  for (let isSent = false; !isSent;)
    isSent = await send('b').then(
      () => true,
      () => false,
    );
  await has('b');

  expect(read).toEqual(new Set(['a', 'b']));
  await consumer.disconnect();
});
