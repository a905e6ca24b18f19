/** Nodes that are added to a cluster and removed from it, on real sockets: their status messages. */
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { silentLogger } from '@ottla/base';
import { createNodeRandomness } from '@ottla/platform-node';
import { quorumService } from '@ottla/rpc';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { freePorts } from '../../src/cluster/free-ports.ts';
import { type Node, resolveNodeSettings, startNode, startNodeWith } from '../../src/index.ts';
import { channelTo } from '../listeners/grpc-client.ts';

let folder: string;
let peers: readonly number[];
let https: readonly number[];
const opened: Node[] = [];

beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'ottla-joining-'));
  const free = await freePorts('127.0.0.1', 6, createNodeRandomness());
  peers = free.slice(0, 3);
  https = free.slice(3);
});
afterEach(async () => {
  await Promise.all(opened.splice(0).map((node) => node.stop()));
  await rm(folder, { recursive: true, force: true });
});

const peerAddressOf = (id: number): string => `127.0.0.1:${peers[id]}`;

/** Node 1 bootstraps the cluster, and node 2 joins it. `nodes` is the setting of node 2. */
async function start(id: number, nodes = `1@${peerAddressOf(1)}`): Promise<Node> {
  const texts = new Map<string, string>([
    ['node.id', `${id}`],
    ['cluster.id', 'the-cluster'],
    ['metadata.nodes', nodes],
    ['data.dir', join(folder, `${id}`)],
    ['peer.port', `${peers[id]}`],
    ['http.port', `${https[id]}`],
    ['kafka.port', '0'],
    ['grpc.port', '0'],
  ]);
  const settings = resolveNodeSettings([{ name: 'test', texts }]);
  const node = await startNodeWith(settings, { memory: false, logger: silentLogger });
  opened.push(node);
  return node;
}

async function change(node: Node, add: readonly number[], remove: readonly number[]): Promise<string> {
  const channel = channelTo(node);
  try {
    const newMembers = add.map((id) => ({ id, address: peerAddressOf(id) }));
    await channel.unary(quorumService.changeMembers, { add: newMembers, remove });
    return 'done';
  } catch (error) {
    return (error as Error).message;
  } finally {
    channel.close();
  }
}

async function reasonOf(id: number): Promise<string> {
  const response = await fetch(`http://127.0.0.1:${https[id]}/readyz`).catch(() => undefined);
  return response === undefined ? '' : (((await response.json()) as { reason?: string }).reason ?? 'ready');
}

async function untilReason(id: number, part: string): Promise<string> {
  for (;;) {
    const reason = await reasonOf(id);
    if (reason.includes(part)) return reason;
    await new Promise((resolve) => setImmediate(resolve));
  }
}

it('a new member reports how to add it, a removed one reports its removal, and stops immediately after a restart', async () => {
  const first = await start(1);
  const starting = start(2);
  const waiting = await untilReason(2, 'no member');
  expect(await change(first, [2], [])).toBe('done');
  const second = await starting;
  const whileMember = await reasonOf(2);
  expect(await change(first, [], [2])).toBe('done');
  const removed = await untilReason(2, 'removed');
  await second.stop();
  const again = await start(2).catch((error: unknown) => error);

  expect(waiting).toContain(`ottla cluster members add 2@${peerAddressOf(2)}`);
  expect(whileMember).toBe('ready');
  expect(removed).toMatch(/^node 2 was removed from cluster the-cluster \(its members are 1\): stop it/);
  expect(again).toMatchObject({ code: 'removed', message: expect.stringContaining('empty data directory') as string });
  expect(await reasonOf(1)).toBe('ready');
}, 30_000);

it('a single-node cluster with the same id is not added, and the error has a remedy', async () => {
  const first = await start(1);
  const alone = await startNode({
    memory: true,
    ports: { peer: peers[2] ?? 0 },
    settings: { 'cluster.id': 'the-cluster', 'node.id': 2 },
  });
  opened.push(alone);

  const closed = await startNode({ memory: true });
  opened.push(closed);

  expect(await change(first, [2], [])).toMatch(
    new RegExp(`node 2 at ${peerAddressOf(2)} belongs to another cluster with the same id.*--join ${peerAddressOf(1)}`),
  );
  expect(await change(closed, [2], [])).toMatch(/Node 1 was started without metadata.nodes.*--metadata-nodes 1@/);
});

it('a single-node cluster does not start with the addresses of other nodes, as if it had joined them', async () => {
  const alone = await start(1);
  await alone.stop();
  opened.pop();

  await expect(start(1, `2@${peerAddressOf(2)}`)).rejects.toMatchObject({
    code: 'invalidSettings',
    message: expect.stringMatching(/whose only member is node 1.*names others.*--metadata-nodes 1@/) as string,
  });
  expect((await start(1)).clusterId).toBe('the-cluster');
});

it('the last member of a cluster continues, also after the nodes that added it were removed', async () => {
  const first = await start(1);
  const starting = start(2);
  await untilReason(2, 'no member');
  expect(await change(first, [2], [])).toBe('done');
  const second = await starting;
  expect(await change(second, [], [1])).toBe('done');
  await Promise.all(opened.splice(0).map((node) => node.stop()));

  expect((await start(2)).clusterId).toBe('the-cluster');
});

it('FAULT-27: a member that was added later is refused with an empty disk', async () => {
  const first = await start(1);
  const starting = start(2);
  await untilReason(2, 'no member');
  expect(await change(first, [2], [])).toBe('done');
  const second = await starting;
  await second.stop();
  opened.splice(opened.indexOf(second), 1);
  await rm(join(folder, '2'), { recursive: true });

  await expect(start(2)).rejects.toMatchObject({
    code: 'refusedByFounder',
    message: expect.stringMatching(/knows this node as a member.*has no log.*under a new id/) as string,
  });
});

it('a new member without a response from any member reports which nodes it queries, and starts when one responds', async () => {
  const starting = start(2);

  expect(await untilReason(2, `nothing listens at ${peerAddressOf(1)}`)).toContain('must confirm that node 2 is new');
  const first = await start(1);
  await untilReason(2, 'no member');
  expect(await change(first, [2], [])).toBe('done');
  await starting;
});

it('after the settings of a single node were extended, a second voter is not told to correct them, and its advice works', async () => {
  const both = `1@${peerAddressOf(1)},2@${peerAddressOf(2)}`;
  await (await start(1)).stop();
  opened.pop();
  const first = await start(1, both);

  const refusal = String(await start(2, both).catch((error: unknown) => error));
  await rm(join(folder, '2'), { recursive: true });
  const starting = start(2);
  await untilReason(2, 'no member');

  expect(refusal).toMatch(/The settings agree.*empty directory and only the members in metadata\.nodes.*members add/);
  expect(refusal).not.toContain('correct the setting');
  expect(await change(first, [2], [])).toBe('done');
  expect((await starting).clusterId).toBe('the-cluster');
});
