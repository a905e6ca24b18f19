/** The form of a case of the test program, and the steps that cases share. */
import { until } from '../../support/wait.ts';
import type { Attempt, JobStatus, QueueAdapter, QueueSettings, WorkerControl } from './adapter.ts';

export interface Case {
  readonly settings?: QueueSettings;
  /** Gets two clients of a new queue, and does not know their system. Resolves with the outcome. */
  readonly run: (queue: QueueAdapter, other: QueueAdapter) => Promise<unknown>;
  readonly outcome: unknown;
  /** Only for a known difference, which docs/guides/from-bullmq.md must state. */
  readonly outcomeOfBullMq?: unknown;
}

export const hourMs = 3_600_000;
/** Only a case that hangs takes that long, also on a busy machine. */
export const waitMsMax = 60_000;

export const fixedBackoff = (delay: number) => ({ type: 'fixed', delay, jitter: 0 }) as const;
export const failAttempt = ({ attempt }: Attempt): Promise<never> => Promise.reject(new Error(`error ${attempt}`));

export function untilLength(list: readonly unknown[], length: number): Promise<unknown> {
  return until(`the list has ${length} entries`, () => list.length >= length, waitMsMax);
}

/** Reads the job again at the end, because BullMQ reads its fields and its state in two calls. */
export async function untilState(queue: QueueAdapter, id: string, state: string): Promise<JobStatus> {
  await until(`job ${id} is ${state}`, async () => (await queue.get(id))?.state === state, waitMsMax);
  return (await queue.get(id))!;
}

/** Starts a worker, and returns the data of the jobs that it begins. */
export function collect(queue: QueueAdapter): string[] {
  const begun: string[] = [];
  queue.work(({ data }) => begun.push(data));
  return begun;
}

/** Starts a worker whose handlers wait until `release`, and then return their data. */
export function hold(
  queue: QueueAdapter,
  concurrency = 1,
): { begun: string[]; worker: WorkerControl; release: () => void } {
  const begun: string[] = [];
  let release = (): void => undefined;
  const released = new Promise<void>((resolve) => {
    release = resolve;
  });
  const worker = queue.work(({ data }) => {
    begun.push(data);
    return released.then(() => data);
  }, concurrency);
  return { begun, worker, release };
}
