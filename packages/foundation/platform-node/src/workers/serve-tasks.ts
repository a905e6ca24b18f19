/** The part of the worker pool that runs in a worker thread. */
import { parentPort } from 'node:worker_threads';
import { assert, copyTaskData, messageOf, type TaskTools, type WorkerTask } from '@ottla/base';
import { nodeCrc32c } from '../checksum/node-crc32c.ts';
import { createNodeCompression } from '../compression/node-compression.ts';
import type { TaskResult } from './node-worker-pool.ts';

/** A task whose code is loaded with its first use. */
export interface LazyTask {
  readonly name: string;
  load(): Promise<(input: never, tools: TaskTools) => Promise<object>>;
}

/** Runs the pool's tasks, one at a time, until the thread ends. */
export function serveTasks(tasks: readonly WorkerTask<never, object>[], lazyTasks: readonly LazyTask[] = []): void {
  const port = parentPort;
  assert(port !== null, 'tasks are served in a worker thread');
  const byName = new Map(tasks.map((task) => [task.name, task]));
  const tools: TaskTools = { compression: createNodeCompression(), crc32c: nodeCrc32c };
  const loaded = new Map<string, ReturnType<LazyTask['load']>>();
  const runLazy = async (task: LazyTask, input: object): Promise<TaskResult> => {
    const loading = loaded.getOrInsertComputed(task.name, () => task.load());
    const run = await loading;
    port.postMessage('loaded');
    return { output: await run(input as never, tools) };
  };
  const send = (result: TaskResult): void => {
    // Memory of native modules cannot be transferred, but this copy can.
    const { copy, buffers } = copyTaskData('output' in result ? result.output : {});
    port.postMessage('output' in result ? { output: copy } : result, buffers);
  };
  port.on('message', ({ name, input }: { readonly name: string; readonly input: object }) => {
    const lazy = lazyTasks.find((task) => task.name === name);
    if (lazy === undefined) send(resultOf(byName.get(name), input, tools));
    else runLazy(lazy, input).then(send, (thrown: unknown) => send({ failure: messageOf(thrown) }));
  });
}

function resultOf(task: WorkerTask<never, object> | undefined, input: object, tools: TaskTools): TaskResult {
  if (task === undefined) return { failure: 'the program of the workers does not serve it' };
  try {
    return { output: task.run(input as never, tools) };
  } catch (thrown) {
    return { failure: messageOf(thrown) };
  }
}
