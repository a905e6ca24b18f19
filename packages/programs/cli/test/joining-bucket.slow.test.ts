/** A node joins a cluster whose nodes have the bucket and the backup in their own settings. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { type Node, startCluster, startNode } from '@ottla/node';
import { expect, onTestFinished, test } from 'vitest';
import { freePort } from '../../node/test/support/free-port.ts';
import { ottla } from './typed.ts';

const timeout = 120_000;

async function clusterWithBackup() {
  const bucket = mkdtempSync(join(tmpdir(), 'ottla-bucket-'));
  const url = pathToFileURL(bucket).href;
  const cluster = await startCluster({ brokers: 3, settings: { 'remote.storage.url': url, 'backup.enable': true } });
  onTestFinished(() => cluster.stop().finally(() => rmSync(bucket, { recursive: true })));
  const [first] = cluster.nodes;
  const run = (line: string, at = first?.grpcBootstrap ?? '') => ottla(...line.split(' '), '--bootstrap-server', at);
  const add = async (settings: Record<string, string>): Promise<Node> =>
    startNode({
      memory: true,
      ports: { peer: await freePort() },
      settings: { join: `127.0.0.1:${first?.ports.peer}`, ...settings },
    });
  expect((await run('backup now')).code).toBe(0);
  return { url, run, add };
}

test('the printed commands have the flags with which a new node keeps the backup working', { timeout }, async () => {
  const { url, run, add } = await clusterWithBackup();
  const command = `"ottla start --join HOST --remote-storage-url '${url}' --backup-enable true"`;

  expect((await run('cluster remove 3 --execute --reduce-replicas')).err).toContain(command);
  expect((await run('doctor')).out).toContain(command);

  await using node = await add({ 'remote.storage.url': url, 'backup.enable': 'true' });
  expect(node.remarks).toEqual([]);
  expect((await run('backup now')).code).toBe(0);
});

test('a node without the bucket reports it at its start, and doctor also when it asks that node', {
  timeout,
}, async () => {
  const { url, run, add } = await clusterWithBackup();

  await using node = await add({});

  expect(node.remarks).toEqual([expect.stringMatching(/^no bucket: .*--remote-storage-url/)]);
  expect(await run('doctor', node.grpcBootstrap)).toMatchObject({
    code: 1,
    out: expect.stringContaining(`node 4: restart it with --remote-storage-url '${url}' --backup-enable true`),
  });
});

test('a node with the bucket but without backup.enable reports it too', { timeout }, async () => {
  const { url, run, add } = await clusterWithBackup();

  await using node = await add({ 'remote.storage.url': url });

  expect(node.remarks).toEqual([expect.stringMatching(/^no backup: .*--backup-enable true/)]);
  expect((await run('doctor')).out).toContain('backup.enable is false');
  await run('config set broker all backup.enable=true');
  await expect.poll(async () => (await run('doctor')).out, { timeout: 20_000 }).not.toContain('backup.enable is false');
});
