/** Clients whose bootstrap addresses the cluster does not advertise. */
import { once } from 'node:events';
import { type AddressInfo, createServer, type Socket } from 'node:net';
import { Admin } from '@ottla/admin';
import { silentLogger } from '@ottla/base';
import { connect } from '@ottla/client';
import { type ClientPlatform, defaultClientPlatform } from '@ottla/client-core';
import { Coordination } from '@ottla/coordination';
import { Producer } from '@ottla/producer';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { type Cluster, startCluster } from '../../src/index.ts';

let clusters: Cluster[] = [];
const addressOf = (index: number): string => clusters[index]?.nodes[0]?.grpcBootstrap ?? '';

/** A client with this platform begins with its first address. */
function inOrder(logger = silentLogger): ClientPlatform {
  const platform = defaultClientPlatform();
  return { ...platform, logger, randomness: Object.assign(Object.create(platform.randomness), { uint32: () => 0 }) };
}

beforeAll(async () => {
  clusters = await Promise.all([1, 2].map(() => startCluster({ metadataNodes: 1 })));
}, 60_000);

afterAll(() => Promise.all(clusters.map((cluster) => cluster.stop())));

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
});

test('a client of a cluster with topics does not contact its other addresses', async () => {
  const sockets: Socket[] = [];
  const hanging = createServer((socket) => sockets.push(socket)).listen(0, '127.0.0.1');
  await once(hanging, 'listening');
  const bootstrapServers = [addressOf(0), `127.0.0.1:${(hanging.address() as AddressInfo).port}`];
  const admin = new Admin({ bootstrapServers, platform: inOrder() });

  const topics = await admin.listTopics();

  await admin.close();
  for (const socket of sockets) socket.destroy();
  hanging.close();
  expect([topics.length, sockets.length]).toEqual([1, 0]);
});

test('a client with two unrelated clusters fails over from one to the other, and names both', async () => {
  const warnings: unknown[] = [];
  const logger = { ...silentLogger, warn: (event: string, fields: unknown) => void warnings.push([event, fields]) };
  const admin = new Admin({ bootstrapServers: [addressOf(1), addressOf(0)], platform: inOrder(logger) });
  const first = await admin.describeCluster();

  await clusters.pop()?.stop();
  const second = await admin.describeCluster();

  await admin.close();
  const ids = [first.clusterId, second.clusterId].sort().join(',');
  expect(second.clusterId).not.toBe(first.clusterId);
  expect(warnings).toContainEqual(['client.clusters.differ', expect.objectContaining({ clusters: ids })]);
});
