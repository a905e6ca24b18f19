/**
 * Two nodes have swapped their addresses, and the clients have not looked their names up again: their first connection to each of the two
 * leads to the other one.
 */
import { Admin } from '@ottla/admin';
import type { RpcChannel } from '@ottla/base';
import { type ClientOptions, defaultClientPlatform } from '@ottla/client-core';
import { Consumer, serdes } from '@ottla/consumer';
import { Producer } from '@ottla/producer';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { type Cluster, startCluster } from '../../src/index.ts';

const topic = 'swapped';
const partitions = [0, 1, 2].map((partition) => ({ topic, partition }));

let cluster: Cluster;

beforeAll(async () => {
  cluster = await startCluster({ metadataNodes: 3, brokers: 3 });
  const bootstrapServers = cluster.nodes.map(({ grpcBootstrap }) => grpcBootstrap);
  const admin = new Admin({ bootstrapServers });
  await admin.createTopics([topic, 'written'].map((name) => ({ name, partitions: 3, replicationFactor: 3 })));
  await admin.close();
  const producer = new Producer({ bootstrapServers, valueSerializer: serdes.string });
  await Promise.all(
    partitions.map((topicPartition) => producer.send({ ...topicPartition, value: `of ${topicPartition.partition}` })),
  );
  await producer.close();
});
afterAll(() => cluster.stop());

function swapped(): ClientOptions {
  const base = defaultClientPlatform();
  const [first = 0, second = 0] = cluster.nodes.map(({ grpcBootstrap }) => Number(grpcBootstrap.split(':').at(-1)));
  const stale = new Map([
    [first, second],
    [second, first],
  ]);
  const channel: typeof base.rpc.channel = (options): RpcChannel => {
    const port = stale.get(options.port) ?? options.port;
    stale.delete(options.port);
    return base.rpc.channel({ ...options, port });
  };
  const rpc = { channel, listen: base.rpc.listen.bind(base.rpc) };
  return { bootstrapServers: cluster.nodes.map(({ grpcBootstrap }) => grpcBootstrap), platform: { ...base, rpc } };
}

test('a member of a group reads all partitions', async () => {
  const options = { groupId: 'g', autoOffsetReset: 'earliest', valueDeserializer: serdes.string } as const;
  const consumer = new Consumer({ ...swapped(), ...options });
  const values: (string | null)[] = [];
  consumer.subscribe([topic]);

  for await (const { value } of consumer) if (values.push(value) === 3) break;
  await consumer.close();

  expect(values.sort()).toEqual(['of 0', 'of 1', 'of 2']);
});

test('a producer writes to all partitions', async () => {
  const producer = new Producer({ ...swapped(), valueSerializer: serdes.string, deliveryTimeoutMs: 20_000 });

  const stored = await Promise.all(
    partitions.map(({ partition }) => producer.send({ topic: 'written', partition, value: 'a' })),
  );
  await producer.close();

  expect(stored).toMatchObject(partitions.map(({ partition }) => ({ partition, offset: expect.any(Number) })));
});

test('an admin client reads the settings of the node that it names, and examines each node', async () => {
  const [describing, examining] = [new Admin(swapped()), new Admin(swapped())];
  const nodeId = String(cluster.nodes[0]?.nodeId);

  const configs = await describing.describeConfigs({ type: 'broker', name: nodeId }, ['node.id']);
  const examined = await examining.examineNodes();
  await Promise.all([describing.close(), examining.close()]);

  expect(configs).toMatchObject([{ name: 'node.id', value: nodeId }]);
  expect(examined.map(({ unreachableBecause }) => unreachableBecause)).toEqual([undefined, undefined, undefined]);
});
