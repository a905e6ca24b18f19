/** A worker of `ottla/queue` at a node whose file is damaged. */
import { mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Queue } from '@ottla/queue';
import { expect, onTestFinished, test } from 'vitest';
import { startNode } from '../../src/index.ts';

test('a worker is told that a damaged batch holds up its jobs', async () => {
  const dataDir = await mkdtemp(join(tmpdir(), 'ottla-queue-'));
  onTestFinished(() => rm(dataDir, { recursive: true }));
  const options = { dataDir, settings: { 'offsets.topic.num.partitions': '1' } };
  {
    await using first = await startNode(options);
    await using jobs = new Queue<string>('jobs', { bootstrapServers: first.grpcBootstrap });
    for (const data of ['before', 'damaged', 'behind']) await jobs.add(data);
  }
  for (const name of (await readdir(dataDir, { recursive: true })).filter((one) => one.endsWith('0.log'))) {
    const bytes = await readFile(join(dataDir, name));
    if (bytes.includes('damaged'))
      await writeFile(join(dataDir, name), bytes.toString('latin1').replace('damaged', 'changed'), 'latin1');
  }

  await using node = await startNode(options);
  await using queue = new Queue<string>('jobs', { bootstrapServers: node.grpcBootstrap });
  const seen: string[] = [];
  const error = await new Promise((onError) => queue.work(({ data }) => seen.push(data), { onError }));

  expect(error).toMatchObject({
    kafkaError: 'CORRUPT_MESSAGE',
    message: expect.stringContaining('cannot read partition 0'),
  });
  expect(seen).toEqual(['before']);
});
