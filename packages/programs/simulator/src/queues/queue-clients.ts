/** Helpers that the simulated producers and workers of queues share. */

import { wait } from '@ottla/base';
import { Queue, type QueueOptions } from '@ottla/queue';
import { recoveryCheckMs } from '../limits.ts';
import { type Context, type SdkOptions, sdkOptionsOf } from '../workload/surroundings.ts';

export const lockMs = 3_000;

/** The options of an SDK client on this host. `purpose` tells several clients of one host apart. */
export function clientOptionsOf(host: string, purpose: string, context: Context): SdkOptions {
  return { ...sdkOptionsOf(host, context, context.randomness.stream(`${host} ${purpose}`)), clientId: host };
}

export function queueOf<Data>(name: string, host: string, context: Context, options: QueueOptions = {}): Queue<Data> {
  return new Queue<Data>(name, { ...clientOptionsOf(host, name, context), lockDuration: lockMs, ...options });
}

/** Closes the queue when all its jobs have ended. */
export async function drain(queue: Pick<Queue, 'describe' | 'close'>, context: Context): Promise<void> {
  for (let isDone = false; !isDone;) {
    await wait(context.timers, recoveryCheckMs);
    const described = await queue.describe().catch(() => undefined);
    isDone =
      described?.partitions.every(
        (one) => one.error === undefined && one.ready + one.active + one.delayed + one.blocked + one.dying === 0,
      ) === true;
  }
  await queue.close();
}
