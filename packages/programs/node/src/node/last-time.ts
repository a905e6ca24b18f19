/**
 * The file `last-time` has a recent time that the node has trusted. Without it, a restart would end the wait after a jump, and a single node
 * that boots with a wrong clock would delete at once.
 */

import { alignedTimers, FileSystemError, messageOf, type Platform } from '@ottla/base';
import type { NodeClock } from '@ottla/broker';
import { replaceFile } from '@ottla/log';
import { lastTimeRetryMs, lastTimeSaveMs, unsuspiciousStopMsMax } from '../limits.ts';
import { dataEntries } from './data-entries.ts';
import { hostDirectoryOf } from './further-brokers.ts';

type Ports = Pick<Platform, 'files' | 'timers' | 'logger'> & { readonly clock: NodeClock };

const fileName = dataEntries.lastTime;

/**
 * A further broker also reads the file of its host. A new one has none of its own, and would delete the records that are moved to it, while
 * the first broker waits because of the same clock.
 */
export async function compareWithLastTime(ports: Ports, directory: string, isFurtherBroker: boolean): Promise<void> {
  await compareWithFile(ports, directory);
  if (isFurtherBroker) await compareWithFile(ports, hostDirectoryOf(directory));
}

/** A file that cannot be read counts as a time long ago. */
async function compareWithFile({ files, clock }: Ports, directory: string): Promise<void> {
  const lastMs = await files.readFile(`${directory}/${fileName}`).then(
    (bytes) => Date.parse(new TextDecoder().decode(bytes).trim()) || 0,
    (error: unknown) => (error instanceof FileSystemError && error.code === 'notFound' ? undefined : 0),
  );
  if (lastMs === undefined) return;
  const passedMs = clock.wallMs() - lastMs;
  if (passedMs < -clock.state.limits.skewMsMax || passedMs > unsuspiciousStopMsMax)
    clock.step({ kind: 'restarted', fromOffsetMs: lastMs - clock.monotonicMs() });
}

/** Saves the time now and then, while `isAllowed`. Returns the function that ends it. */
export function keepLastTime(ports: Ports, directory: string, isAllowed: () => boolean): () => Promise<void> {
  const { files, timers, clock, logger } = ports;
  const path = `${directory}/${fileName}`;
  let savedMs = -Infinity;
  let saving: Promise<void> | undefined;
  const saveIfDue = (): void => {
    timer = alignedTimers(timers, clock).after(lastTimeRetryMs, saveIfDue);
    const nowMs = clock.expiryMs();
    if (saving !== undefined || !Number.isFinite(nowMs) || !isAllowed()) return;
    if (nowMs >= savedMs && nowMs < savedMs + lastTimeSaveMs) return;
    savedMs = nowMs;
    saving = replaceFile(files, path, [new TextEncoder().encode(`${new Date(nowMs).toISOString()}\n`)])
      .catch((error: unknown) => logger.warn('clock.not_saved', { path, reason: messageOf(error) }))
      .finally(() => (saving = undefined));
  };
  let timer = timers.after(0, saveIfDue);
  return async () => {
    timer.cancel();
    await saving;
  };
}
