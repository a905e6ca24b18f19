/** Entries of `settings` that `startNode` and `startCluster` would otherwise choose themselves. */
import { createNodeRandomness } from '@ottla/platform-node';
import { expect, test } from 'vitest';
import { freePorts } from '../../src/cluster/free-ports.ts';
import { chosenPorts, withSettingsAsOptions } from '../../src/cluster/start-cluster-settings.ts';
import { startCluster, startNode } from '../../src/index.ts';

test('a node and a cluster listen on the ports of their settings', async () => {
  const [ofNode = 0, ofCluster = 0] = await freePorts('127.0.0.1', 2, createNodeRandomness());

  await using node = await startNode({ memory: true, settings: { 'grpc.port': ofNode } });
  await using cluster = await startCluster({ brokers: 1, settings: { 'kafka.port': ofCluster, 'cluster.id': 'shop' } });

  expect(node.ports.grpc).toBe(ofNode);
  expect(cluster.nodes[0]).toMatchObject({ ports: { kafka: ofCluster }, clusterId: 'shop' });
});

test('each further node adds 10 to a port, unless that is 0', () => {
  expect(chosenPorts({ httpPort: 80, settings: { 'kafka.port': '9092', 'grpc.port': 0 } }, 3)).toEqual({ kafka: 9112 });
});

test('a directory in the settings is used, and a node id is rejected', async () => {
  const settings = { 'data.dir': 'data', host: '::1' };

  expect(withSettingsAsOptions({ settings })).toMatchObject({ dataDir: 'data', host: '::1' });
  await expect(startCluster({ settings: { 'node.id': 7 } })).rejects.toThrow(/sets node.id for each node/);
});

test('settings may be a Map, and a port of an unknown listener is rejected', async () => {
  const settings = new Map([['node.id', 7]]) as never;

  await using node = await startNode({ memory: true, settings });

  expect(node.nodeId).toBe(7);
  await expect(startCluster({ settings })).rejects.toThrow(/sets node.id for each node/);
  await expect(startNode({ memory: true, ports: { rest: 0 } as object })).rejects.toThrow(/kafka, grpc, peer or http/);
});
