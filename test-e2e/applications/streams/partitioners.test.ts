/** Joins of topics that KafkaJS and kcat have written. They hash keys differently, so Streams must stop where pairs would be lost, and its remedies must work. */
import { Admin } from '@ottla/admin';
import { startNode } from '@ottla/node';
import { Streams, Topology } from '@ottla/streams';
import kafkajs from 'kafkajs';
import { describe } from 'vitest';
import { runToEnd } from '../../support/processes.ts';
import { type Found, findKcat } from '../../support/requirements.ts';
import { test as base, expectExit } from '../../support/test.ts';

const keys = Array.from({ length: 300 }, (_, index) => `k${index}`);
const pairsMsMax = 60_000;
const pair = (): string => 'pair';
const byValue = { name: 'pairs', foreignKey: (value: string) => value };
const moved = (topology: Topology, topic: string) => topology.stream(topic).repartition({ name: 'moved' });

/**
 * Each topic has each key once, with the key as its value. Each case puts its results into the store `pairs`. `misplaced`: the records that
 * Streams must notice, and whether they would lose their pairs.
 */
const cases: readonly { name: string; misplaced?: 'lost' | 'joined'; build: (topology: Topology) => unknown }[] = [
  {
    ...{ name: 'stream-by-kcat', misplaced: 'lost' },
    build: (topology) => topology.stream('by-kcat').join(topology.table('by-kafkajs'), pair).toTable('pairs'),
  },
  {
    ...{ name: 'foreign-rows-by-kcat', misplaced: 'lost' },
    build: (topology) => topology.table('by-kafkajs').join(topology.table('by-kcat'), pair, byValue),
  },
  {
    ...{ name: 'foreign-keys-by-kcat', misplaced: 'joined' },
    build: (topology) => topology.table('by-kcat').join(topology.table('by-kafkajs'), pair, byValue),
  },
  {
    name: 'moved-stream',
    build: (topology) => moved(topology, 'by-kcat').join(topology.table('by-kafkajs'), pair).toTable('pairs'),
  },
  {
    // kcat has written after KafkaJS, and a record meets only rows from before its own time.
    name: 'moved-table',
    build: (topology) =>
      topology
        .stream('by-kafkajs', { timestamp: (_value, { timestamp }) => timestamp + 600_000 })
        .join(moved(topology, 'by-kcat').toTable('rows'), pair)
        .toTable('pairs'),
  },
  {
    name: 'moved-foreign-rows',
    build: (topology) => topology.table('by-kafkajs').join(moved(topology, 'by-kcat').toTable('rows'), pair, byValue),
  },
  {
    name: 'murmur2',
    build: (topology) => topology.stream('by-murmur2').join(topology.table('by-kafkajs'), pair).toTable('pairs'),
  },
];

const test = base.extend<{ filledNode: Found<string> }>({
  /** The gRPC address of a node that has the topics. */
  filledNode: [
    async ({}, use) => {
      const kcat = await findKcat();
      if ('missing' in kcat) return use(kcat);
      await using node = await startNode({ memory: true, settings: { 'group.initial.rebalance.delay.ms': 0 } });
      const admin = new Admin({ bootstrapServers: node.grpcBootstrap });
      const topics = ['by-kafkajs', 'by-kcat', 'by-murmur2'].map((name) => ({ name, partitions: 6 }));
      await admin.createTopics(topics).finally(() => admin.close());
      await write(kcat.found, node.kafkaBootstrap);
      await use({ found: node.grpcBootstrap });
    },
    { scope: 'file' },
  ],
});

describe.concurrent('a join finds all pairs, or stops at misplaced records', () => {
  for (const { name, misplaced: fate, build } of cases)
    test(name, async ({ expect, need, filledNode }) => {
      const bootstrapServers = need(filledNode);
      const topology = new Topology();
      build(topology);
      await using streams = new Streams(topology, { applicationId: name, bootstrapServers, partitionIdleMs: 200 });

      if (fate === 'lost') {
        await expect(streams.run()).rejects.toThrow("stream('by-kcat').repartition");
        return;
      }
      await streams.start();
      await streams.waitFor();

      const { misplaced } = streams.metrics();
      expect(misplaced > 0, `whether it has noticed any, with ${misplaced} misplaced`).toBe(fate !== undefined);
      const expected = keys.length;
      const pairs = (): number => [...streams.view('pairs').range()].length;
      await expect.poll(pairs, { timeout: pairsMsMax }).toBeGreaterThanOrEqual(expected);
      expect(pairs()).toBe(expected);
    });
});

async function write(kcat: string, broker: string): Promise<void> {
  const kafka = new kafkajs.Kafka({ brokers: [broker], logLevel: kafkajs.logLevel.NOTHING });
  const producer = kafka.producer({ createPartitioner: kafkajs.Partitioners.DefaultPartitioner });
  await producer.connect();
  await producer.send({ topic: 'by-kafkajs', messages: keys.map((key) => ({ key, value: key })) });
  await producer.disconnect();
  const input = keys.map((key) => `${key}:${key}\n`).join('');
  for (const flags of [['by-kcat'], ['by-murmur2', '-X', 'partitioner=murmur2_random']])
    expectExit(await runToEnd([kcat, '-P', '-b', broker, '-K', ':', '-t', ...flags], { input }));
}
