/**
 * The worker pool, implemented with Node's worker threads. A thread starts when a task finds no idle one, and remains
 * for later tasks.
 */
import { availableParallelism } from 'node:os';
import { Worker } from 'node:worker_threads';
import {
  copyTaskData,
  messageOf,
  poolClosed,
  type TaskData,
  TaskQueue,
  taskFailed,
  type WaitingTask,
  WorkerError,
  type WorkerPool,
  type WorkerTask,
} from '@ottla/base';
import { shortTaskBytesHigh, shortTasksPerWorkerMax, workersMax } from '../limits.ts';

export interface NodeWorkerPoolOptions {
  /** The program of each worker: a module that calls `serveTasks` with the pool's tasks. */
  readonly entry: URL;
  /** The number of workers. Default: one for each core, because the event loop mostly waits while they are all busy; at most `workersMax`. */
  readonly workers?: number;
  /** A worker that exceeds one of these is ended. The time counts for tasks of `LazyTask`, when they are loaded. */
  readonly limits?: { readonly taskMsMax: number; readonly heapBytesMax: number };
}

/** Loads a program that is written in TypeScript. */
const sourceLoader = new URL('./source-loader.mjs', import.meta.url);

export type TaskResult = { readonly output: object } | { readonly failure: string };

/** A thread and its tasks. */
interface BusyWorker {
  readonly worker: Worker;
  /** The first one runs. If there are several, all of them are short. */
  readonly tasks: WaitingTask[];
  deadline?: NodeJS.Timeout;
  exceeded?: 'time' | 'memory';
}

export function createNodeWorkerPool(options: NodeWorkerPoolOptions): WorkerPool {
  return new NodeWorkerPool(options);
}

class NodeWorkerPool implements WorkerPool {
  readonly threads: number;
  readonly #entry: URL;
  readonly #limits: NodeWorkerPoolOptions['limits'];
  readonly #queue = new TaskQueue();
  readonly #workers = new Set<BusyWorker>();

  constructor({ entry, workers, limits }: NodeWorkerPoolOptions) {
    this.#limits = limits;
    this.#entry = entry;
    this.threads = workers ?? Math.min(availableParallelism(), workersMax);
  }

  run<Input extends TaskData<Input>, Output extends TaskData<Output>>(
    task: WorkerTask<Input, Output>,
    input: Input,
  ): Promise<Output> {
    return this.#queue.add(task, input, () => this.#assign());
  }

  async close(): Promise<void> {
    this.#queue.close();
    await Promise.all([...this.#workers].map(({ worker }) => worker.terminate()));
  }

  /** Hands out the waiting tasks in their order, until one finds no worker. */
  #assign(): void {
    for (let next = this.#queue.first; next !== undefined; next = this.#queue.first) {
      const chosen = this.#workerFor(next);
      if (chosen === undefined) return;
      this.#queue.next();
      const { copy, buffers } = copyTaskData(next.input);
      chosen.tasks.push(next);
      // A running task keeps the process alive, like a write to a file. An idle worker does not.
      chosen.worker.ref();
      chosen.worker.postMessage({ name: next.task.name, input: copy }, buffers);
    }
  }

  /**
   * An idle worker or a new one. A short task first joins other short tasks, because to wake a second thread costs more than a short wait,
   * and takes a core from the event loop.
   */
  #workerFor({ task }: WaitingTask): BusyWorker | undefined {
    const workers = [...this.#workers];
    const joinable = task.isShort === true ? workers.filter(takesShortTask) : [];
    const [leastBusy] = joinable.sort((one, other) => bytesOf(one) - bytesOf(other));
    if (leastBusy !== undefined && bytesOf(leastBusy) < shortTaskBytesHigh) return leastBusy;
    return workers.find(({ tasks }) => tasks.length === 0) ?? this.#start() ?? leastBusy;
  }

  #start(): BusyWorker | undefined {
    if (this.#workers.size >= this.threads) return undefined;
    const started: BusyWorker = { worker: startWorker(this.#entry, this.#limits?.heapBytesMax), tasks: [] };
    this.#workers.add(started);
    let reason = 'it ended by itself';
    started.worker.on('message', (result: object | 'loaded') => {
      if (result === 'loaded') this.#limitTime(started);
      else if (isResult(result) && started.exceeded === undefined) this.#finish(started, result);
    });
    started.worker.on('error', (thrown) => {
      reason = messageOf(thrown);
      if (this.#limits !== undefined && reason.includes('memory limit')) started.exceeded = 'memory';
    });
    started.worker.on('exit', () => this.#replace(started, reason));
    return started;
  }

  #limitTime(busy: BusyWorker): void {
    if (this.#limits === undefined) return;
    busy.deadline = setTimeout(() => {
      busy.exceeded = 'time';
      void busy.worker.terminate();
    }, this.#limits.taskMsMax);
  }

  #finish(worker: BusyWorker, result: TaskResult): void {
    clearTimeout(worker.deadline);
    const current = worker.tasks.shift();
    if (worker.tasks.length === 0) worker.worker.unref();
    if ('output' in result) current?.resolve(result.output as never);
    else current?.reject(taskFailed(current.task.name, result.failure));
    this.#assign();
  }

  /** If a worker ends, its tasks fail. The next task starts another worker. */
  #replace(ended: BusyWorker, reason: string): void {
    this.#workers.delete(ended);
    clearTimeout(ended.deadline);
    if (ended.tasks.length === 0) return;
    for (const { task, reject } of ended.tasks)
      reject(this.#queue.isClosed ? poolClosed(task.name) : workerEnded(task.name, ended, reason));
    this.#assign();
  }
}

/** Under `node --watch`, Node also posts the name of each module that a worker imports. */
function isResult(message: object): message is TaskResult {
  return 'output' in message || 'failure' in message;
}

function takesShortTask({ tasks }: BusyWorker): boolean {
  return tasks[0]?.task.isShort === true && tasks.length < shortTasksPerWorkerMax;
}

function bytesOf({ tasks }: BusyWorker): number {
  return tasks.reduce((sum, { bytes }) => sum + bytes, 0);
}

function workerEnded(task: string, { exceeded }: BusyWorker, reason: string): WorkerError {
  return exceeded === undefined
    ? new WorkerError('crashed', `the worker thread of the task ${task} ended: ${reason}; try again`)
    : new WorkerError('exceeded', `the task ${task} exceeded its limit of ${exceeded}`, { cause: exceeded });
}

function startWorker(entry: URL, heapBytesMax: number | undefined): Worker {
  const limits =
    heapBytesMax === undefined ? {} : { resourceLimits: { maxOldGenerationSizeMb: heapBytesMax / 2 ** 20 } };
  const worker = entry.pathname.endsWith('.ts')
    ? new Worker(sourceLoader, {
        ...limits,
        workerData: { entry: entry.href },
        execArgv: ['--conditions', '@ottla/source'],
      })
    : new Worker(entry, { ...limits, execArgv: [] });
  worker.unref();
  return worker;
}
