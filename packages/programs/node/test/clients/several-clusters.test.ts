/** Clients whose bootstrap addresses the cluster does not advertise. */
import { Admin } from '@ottla/admin';
import { connect } from '@ottla/client';
import { Coordination } from '@ottla/coordination';
import { Producer } from '@ottla/producer';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { type Cluster, startCluster } from '../../src/index.ts';

let clusters: Cluster[] = [];
const addressOf = (index: number): string => clusters[index]?.nodes[0]?.grpcBootstrap ?? '';

beforeAll(async () => {
  clusters = await Promise.all([1, 2].map(() => startCluster({ metadataNodes: 1 })));
}, 60_000);

afterAll(() => Promise.all(clusters.map((cluster) => cluster.stop())));

test('a new client with the addresses of two unrelated clusters writes to neither, and names both', async () => {
  const options = { bootstrapServers: [addressOf(0), addressOf(1)], requestTimeoutMs: 3000 };
  const [producer, coordination] = [new Producer({ ...options, maxBlockMs: 3000 }), new Coordination(options)];
  const message = new RegExp(`not paired with each other: ${addressOf(0)} to cluster .*${addressOf(1)} to cluster`);

  await expect(producer.send({ topic: 'lost', value: 'x' })).rejects.toThrow(message);
  await expect(coordination.put('/lost', '')).rejects.toThrow(message);
  await expect(connect(options)).rejects.toThrow(message);

  await Promise.all([producer.close(), coordination.close()]);
  for (const bootstrapServers of options.bootstrapServers) {
    const admin = new Admin({ bootstrapServers });
    expect(await admin.listTopics().finally(() => admin.close())).toEqual([]);
  }
}, 30_000);

test('a client that knows one cluster by other names works from its first call', async () => {
  const options = { bootstrapServers: [addressOf(0), addressOf(0).replace('127.0.0.1', 'localhost')] };
  const [client, coordination, admin] = [await connect(options), new Coordination(options), new Admin(options)];
  const producer = new Producer({ client });

  const parts = [];
  for await (const part of admin.saveSnapshot()) parts.push(part);
  await coordination.put('/found', '');

  expect(parts.length).toBeGreaterThan(0);
  expect(await producer.send({ topic: 'found', value: 'x' })).toMatchObject({ offset: 0 });
  await Promise.all([client.close(), coordination.close(), admin.close()]);
}, 30_000);
