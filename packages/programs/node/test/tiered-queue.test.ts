import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { Admin } from '@ottla/admin';
import { Queue } from '@ottla/queue';
import { expect, onTestFinished, test, vi } from 'vitest';
import { startNode } from '../src/index.ts';

test('a worker gets the jobs that only the bucket has, in the order of their key', { timeout: 60_000 }, async () => {
  const bucket = mkdtempSync(join(tmpdir(), 'ottla-bucket-'));
  const settings = { 'remote.storage.url': pathToFileURL(bucket).href, 'remote.upload.interval.ms': 100 };
  const node = await startNode({ memory: true, settings });
  const admin = new Admin({ bootstrapServers: node.grpcBootstrap });
  const queue = new Queue<number>('jobs', { bootstrapServers: node.grpcBootstrap });
  onTestFinished(async () => {
    await Promise.all([queue.close(), admin.close()]);
    await node.stop();
    rmSync(bucket, { recursive: true });
  });
  await admin.createTopics([{ name: 'jobs', configs: { 'remote.storage.enable': 'true', 'local.retention.ms': '1' } }]);
  const numbers = Array.from({ length: 20 }, (_, index) => index);
  for (const number of numbers) await queue.add(number, { key: 'one' });
  await vi.waitUntil(async () => (await admin.storage.describe()).partitions[0]?.localStartOffset === 20, 20_000);

  const done: number[] = [];
  queue.work(({ data }) => void done.push(data));

  await vi.waitUntil(() => done.length === 20, 20_000);
  expect(done).toEqual(numbers);
});
