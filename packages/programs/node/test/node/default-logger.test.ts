import { expect, it, onTestFinished, vi } from 'vitest';
import { createDefaultLogger } from '../../src/default-logger.ts';

it('an embedded node prints errors, losses and failed work once, and no other events', () => {
  const lines: unknown[] = [];
  const spy = vi.spyOn(console, 'warn').mockImplementation((line) => void lines.push(line));
  onTestFinished(() => spy.mockRestore());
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
