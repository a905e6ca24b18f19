/** Helpers that the simulated producers and workers of queues share. */

import { Queue, type QueueOptions } from '@ottla/queue';
import { recoveryCheckMs } from '../limits.ts';
import type { Context } from '../workload/surroundings.ts';
import { clientLogger } from '../world/client-logger.ts';

export const lockMs = 3_000;

/** The options of an SDK client on this host. `purpose` tells several clients of one host apart. */
export function clientOptionsOf(
  host: string,
  purpose: string,
  context: Context,
): Pick<QueueOptions, 'bootstrapServers' | 'clientId' | 'platform' | 'requestTimeoutMs'> {
  const { clock, timers, tools, brokers, randomness } = context;
  const platform = {
    clock,
    timers,
    rpc: context.rpcOf(host),
    randomness: randomness.stream(`${host} ${purpose}`),
    ...tools,
    logger: clientLogger,
  };
  return { bootstrapServers: brokers.bootstrapServers, clientId: host, platform, requestTimeoutMs: 2_000 };
}

export function queueOf<Data>(name: string, host: string, context: Context, options: QueueOptions = {}): Queue<Data> {
  return new Queue<Data>(name, { ...clientOptionsOf(host, name, context), lockDuration: lockMs, ...options });
}

export function pause({ timers }: Context, ms: number): Promise<void> {
  return new Promise((resolve) => void timers.after(ms, resolve));
}

/** Closes the queue when all its jobs have ended. */
export async function drain(queue: Pick<Queue, 'describe' | 'close'>, context: Context): Promise<void> {
  for (let isDone = false; !isDone;) {
    await pause(context, recoveryCheckMs);
    const described = await queue.describe().catch(() => undefined);
    isDone =
      described?.partitions.every(
        (one) => one.error === undefined && one.ready + one.active + one.delayed + one.blocked + one.dying === 0,
      ) === true;
  }
  await queue.close();
}
