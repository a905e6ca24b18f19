/** Queues with steps on the virtual clock. */
import {
  loadSteps,
  type StepHandler,
  StepQueue,
  type StepQueueOptions,
  type StepWorkOptions,
} from '../../src/index.ts';
import { admin, advance, cluster, connection, kept, settle, start } from '../virtual-queues.ts';

export const hourMs = 3_600_000;
export const dayMs: number = 24 * hourMs;
export const range = (length: number): number[] => Array.from({ length }, (_, index) => index);

export async function startWithSteps(...parameters: Parameters<typeof start>): Promise<void> {
  await loadSteps();
  await start(...parameters);
}

export function stepQueueOf<Data = string>(options: StepQueueOptions = {}, name = 'runs'): StepQueue<Data> {
  return kept(new StepQueue<Data>(name, { ...connection(), keep: { completed: '7d' }, ...options }));
}

/** A queue with a worker, and the messages of the errors that it reports. */
export function working<Data = string>(
  handler: StepHandler<Data>,
  options: StepQueueOptions = {},
  workOptions: StepWorkOptions<Data> = {},
): { queue: StepQueue<Data>; errors: string[] } {
  const queue = stepQueueOf<Data>(options);
  const errors: string[] = [];
  queue.work(handler, { onError: (error) => errors.push((error as Error).message), ...workOptions });
  return { queue, errors };
}

/** Adds a job, and resolves with its result. */
export function run<Data>(queue: Pick<StepQueue<Data>, 'add' | 'result'>, data: Data): Promise<unknown> {
  return settle(queue.add(data).then((id) => queue.result(id, { timeout: '5m' })));
}

/** Adds a job, and lets it run until it waits. */
export async function begin<Data>(queue: StepQueue<Data>, data: Data, customId?: string): Promise<string> {
  const id = await settle(queue.add(data, { customId }));
  await advance(2_000);
  return id;
}

/** Skips this time, and lets the jobs run that are due then. */
export async function skip(ms: number): Promise<void> {
  await cluster.clock.jump(ms);
  await advance(2_000);
}

export async function journalRecords(): Promise<number> {
  const partitions = [{ topic: 'runs.steps', partition: 0 }];
  const [start, end] = await settle(
    Promise.all([admin.listOffsets(partitions, 'earliest'), admin.listOffsets(partitions, 'latest')]),
  );
  return Number(end[0]?.offset) - Number(start[0]?.offset);
}

/** A jump moves no timers, so a new worker does the sweep that the hourly one would. */
export async function workAfter(days: number, queue: StepQueue<string>, handler: StepHandler<string>): Promise<void> {
  await cluster.clock.jump(days * dayMs);
  const worker = queue.work(handler, { onError: () => undefined });
  await advance(11_000);
  await settle(worker.close());
}
