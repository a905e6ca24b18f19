import { mkdir, mkdtemp, rename, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { expect, it, onTestFinished, vi } from 'vitest';
import { startNode } from '../../src/index.ts';
import { createDefaultLogger } from '../../src/launch/default-logger.ts';

function printedLines(): unknown[] {
  const lines: unknown[] = [];
  const spy = vi.spyOn(console, 'warn').mockImplementation((line) => void lines.push(line));
  onTestFinished(() => spy.mockRestore());
  return lines;
}

it('an embedded node prints errors, losses and failed work once, and no other events', () => {
  const lines = printedLines();
  const logger = createDefaultLogger().child({ nodeId: 1 });

  logger.info('node.ready');
  logger.warn('security.open');
  logger.warn('audit.login_failed');
  logger.warn('log.compaction_failed', { reason: 'no worker' });
  logger.warn('log.compaction_failed', { reason: 'no worker' });
  logger.warn('queue.records.lost', { records: 3 });
  logger.warn('log.older_copy');
  logger.error('log.failed', { error: new Error('EIO') });

  expect(lines).toEqual([
    'ottla: log.compaction_failed {"nodeId":1,"reason":"no worker"}',
    'ottla: queue.records.lost {"nodeId":1,"records":3}',
    'ottla: log.older_copy {"nodeId":1}',
    expect.stringMatching(/^ottla: log\.failed \{"nodeId":1,"error":"EIO"\}\n {2}Error: EIO\n +at /),
  ]);
});

it.each(['mirror.stalled', 'replica.stalled', 'clock.expiry_paused', 'log.waits_for_space', 'queue.ids.evicted'])(
  'an embedded node prints %s, which reports that work has stopped or data is dropped',
  (event) => {
    const lines = printedLines();

    createDefaultLogger().warn(event);

    expect(lines).toEqual([expect.stringContaining(event)]);
  },
);

it('an embedded node prints that its bucket is missing at a start', async () => {
  const lines = printedLines();
  const folder = await mkdtemp(join(tmpdir(), 'ottla-printed-'));
  onTestFinished(() => rm(folder, { recursive: true }));
  const bucket = join(folder, 'bucket');
  await mkdir(bucket);
  const settings = { 'remote.storage.url': pathToFileURL(bucket).href, 'backup.enable': 'true' };
  const first = await startNode({ dataDir: join(folder, 'data'), settings });
  await (await (await first.connect()).admin()).storage.backUp();
  await first.stop();
  await rename(bucket, join(folder, 'unmounted'));

  await using _node = await startNode({ dataDir: join(folder, 'data'), settings });

  await expect.poll(() => lines.join()).toContain('remote.bucket.unusable');
});
