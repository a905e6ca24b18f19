/** The ports of clusters that start at once, in one process or in several. */
import { execFile } from 'node:child_process';
import { createServer, type Server } from 'node:net';
import { promisify } from 'node:util';
import { createNodeRandomness } from '@ottla/platform-node';
import { expect, it } from 'vitest';
import { withFreePorts } from '../../src/cluster/free-ports.ts';
import { startCluster, startNode } from '../../src/index.ts';
import { clusterPortsFirst, clusterPortsPerBlock } from '../../src/limits.ts';

const wanted = (count: number) => ({ host: '127.0.0.1', count, randomness: createNodeRandomness() });
const reserve = (count: number) =>
  withFreePorts(wanted(count), (ports, release) => Promise.resolve({ ports, release }));

function listenOn(port: number | undefined): Promise<Server> {
  return new Promise((resolve) => {
    const server = createServer();
    server.listen({ host: '127.0.0.1', port }, () => resolve(server));
  });
}

it('the clusters of one process never get the same ports', async () => {
  const rounds = await Promise.all(Array.from({ length: 50 }, () => reserve(40)));
  await Promise.all(rounds.map(({ release }) => release()));

  expect(new Set(rounds.flatMap(({ ports }) => ports)).size).toBe(2_000);
});

it('another process does not get the ports of a killed node, even if it searches for ports at the same address', async () => {
  const cluster = await startCluster({ brokers: 1 });
  const own = Object.values(cluster.nodes[0]?.ports ?? {}).map(Number);
  await cluster.kill(0);
  const block = Math.floor((Math.min(...own) - clusterPortsFirst) / clusterPortsPerBlock);
  const module = new URL('../../dist/cluster/free-ports.js', import.meta.url).href;
  const program = `const { freePorts } = await import('${module}');
    console.log(JSON.stringify(await freePorts('127.0.0.1', 20, { uint32: () => ${block} })));`;
  const { stdout } = await promisify(execFile)(process.execPath, ['--input-type=module', '-e', program]);
  await cluster.stop();
  const others = JSON.parse(stdout) as number[];

  expect(others).toHaveLength(20);
  expect(others.filter((port) => own.includes(port))).toEqual([]);
});

it('a node whose port was taken by another process meanwhile starts on other ports', async () => {
  const tried: number[] = [];
  let other: Server | undefined;
  const node = await withFreePorts(wanted(1), async ([peer = 0]) => {
    tried.push(peer);
    other ??= await listenOn(peer);
    return startNode({ memory: true, ports: { peer } });
  });
  await node.stop();
  other?.close();

  expect(tried).toHaveLength(2);
  expect(node.ports.peer).toBe(tried[1]);
});

it('other faults are not retried', async () => {
  let calls = 0;
  const fail = (): Promise<never> => {
    calls += 1;
    return Promise.reject(new Error('the disk is full'));
  };

  await expect(withFreePorts(wanted(1), fail)).rejects.toThrow('the disk is full');
  expect(calls).toBe(1);
});
