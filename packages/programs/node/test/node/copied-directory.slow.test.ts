/** A broker and a copy of its data directory, on real sockets and files. The test follows the advice of the messages. */
import { cpSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Admin } from '@ottla/admin';
import { silentLogger } from '@ottla/base';
import { createNodeRandomness } from '@ottla/platform-node';
import { Producer } from '@ottla/producer';
import { afterAll, expect, test } from 'vitest';
import { freePorts } from '../../src/cluster/free-ports.ts';
import { type Node, resolveNodeSettings, startNodeWith } from '../../src/index.ts';

const folder = mkdtempSync(join(tmpdir(), 'ottla-copied-'));
const names = ['voter', 'original', 'copy'] as const;
const ports = await freePorts('127.0.0.1', names.length, createNodeRandomness());
const opened: Node[] = [];

afterAll(async () => {
  for (const node of opened.reverse()) await node.stop();
  rmSync(folder, { recursive: true, force: true });
});

async function start(name: (typeof names)[number]): Promise<Node> {
  const texts = new Map([
    ['node.id', name === 'voter' ? '1' : '2'],
    ['roles', name === 'voter' ? 'metadata' : 'broker'],
    ['cluster.id', 'the-cluster'],
    ['metadata.nodes', `1@127.0.0.1:${ports[0]}`],
    ['data.dir', join(folder, name)],
    ['peer.port', `${ports[names.indexOf(name)]}`],
    ...['http.port', 'kafka.port', 'grpc.port'].map((port) => [port, '0'] as const),
  ]);
  const node = await startNodeWith(resolveNodeSettings([{ name: 'test', texts }]), {
    memory: false,
    logger: silentLogger,
  });
  opened.push(node);
  return node;
}

async function write({ grpcBootstrap }: Node): Promise<number> {
  await using producer = new Producer({ bootstrapServers: grpcBootstrap });
  return (await producer.send({ topic: 'orders', partition: 0, value: 'v' })).offset;
}

async function losses({ grpcBootstrap }: Node): Promise<string | undefined> {
  await using admin = new Admin({ bootstrapServers: grpcBootstrap });
  return (await admin.diagnose()).find(({ check }) => check === 'recent losses')?.found;
}

const duplicateAt = (port: number | undefined) => ({
  code: 'duplicateNode',
  message: expect.stringContaining(`another process already runs as node 2 at 127.0.0.1:${port}`) as string,
});

test('a copy does not displace its running broker; if it starts in its place, doctor reports it, and the original can return', async () => {
  await start('voter');
  const first = await start('original');
  await write(first);
  await first.stop();
  cpSync(join(folder, 'original'), join(folder, 'copy'), { recursive: true });
  const original = await start('original');
  await write(original);

  await expect(start('copy')).rejects.toMatchObject(duplicateAt(ports[1]));
  expect(await write(original)).toBe(2);
  expect(await losses(original)).toBeUndefined();

  await original.stop();
  const copy = await start('copy');
  expect(await losses(copy)).toMatch(/older copy of its directory, .* topic orders/);
  await expect(start('original')).rejects.toMatchObject(duplicateAt(ports[2]));

  await copy.stop();
  const restarted = await start('copy');
  await using admin = new Admin({ bootstrapServers: restarted.grpcBootstrap });
  const olderCopies = async () => (await admin.diagnose()).filter(({ check }) => check === 'older copy');
  const path = (await admin.standby.status()).keptPaths[0]?.path ?? '';
  expect(readFileSync(path, 'utf8')).toContain('{"topic":"orders"}');
  expect(await olderCopies()).toMatchObject([{ level: 'warning', found: expect.stringContaining(path) }]);
  rmSync(path);
  expect(await olderCopies()).toEqual([]);

  await restarted.stop();
  expect(await write(await start('original'))).toBe(3);
}, 120_000);
