/**
 * A worker pool without threads, for in-memory nodes and simulations. It runs one task at a time, each in an event of
 * its own, so that the order of events depends only on the timers.
 */
import { messageOf } from '../errors/ottla-error.ts';
import type { Timers } from '../ports/timers.ts';
import type { TaskData, TaskTools, WorkerPool, WorkerTask } from '../ports/worker-pool.ts';
import { copyTaskData, TaskQueue, taskFailed, type WaitingTask } from './task-queue.ts';

export interface SameThreadPoolOptions extends TaskTools {
  readonly timers: Pick<Timers, 'soon'>;
}

/** Creates a pool that runs its tasks in the caller's thread, after the current turn of the event loop. */
export function createSameThreadPool({ timers, compression, crc32c }: SameThreadPoolOptions): WorkerPool {
  const tools: TaskTools = { compression, crc32c };
  const queue = new TaskQueue();
  const runNext = (): void => {
    const next = queue.next();
    if (next !== undefined) settle(next, tools);
  };
  return {
    threads: 0,
    run: <Input extends TaskData<Input>, Output extends TaskData<Output>>(
      task: WorkerTask<Input, Output>,
      input: Input,
    ): Promise<Output> => queue.add(task, input, () => timers.soon(runNext)),
    close: () => {
      queue.close();
      return Promise.resolve();
    },
  };
}

function settle({ task, input, resolve, reject }: WaitingTask, tools: TaskTools): void {
  try {
    const output = task.run(copyTaskData(input).copy as never, tools);
    resolve(copyTaskData(output).copy as never);
  } catch (thrown) {
    reject(taskFailed(task.name, messageOf(thrown)));
  }
}
