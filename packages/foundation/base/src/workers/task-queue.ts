/** The common part of all worker pools: a bounded queue of waiting tasks, and the copies of their data. */
import { WorkerError } from '../errors/worker-error.ts';
import { workerTaskBytesWaitingMax, workerTasksWaitingMax } from '../limits.ts';
import type { TaskData, WorkerTask } from '../ports/worker-pool.ts';

/** A task with its input and its callbacks. */
export interface WaitingTask {
  readonly task: WorkerTask<never, object>;
  readonly input: object;
  /** The size of the byte arrays in the input. */
  readonly bytes: number;
  readonly resolve: (output: never) => void;
  readonly reject: (error: WorkerError) => void;
}

export class TaskQueue {
  #waiting: WaitingTask[] = [];
  /** Bytes in the inputs of the waiting tasks. */
  #waitingBytes = 0;
  #isClosed = false;

  /** Adds a task at the end, and calls `wake` afterwards. */
  add<Input extends TaskData<Input>, Output extends TaskData<Output>>(
    task: WorkerTask<Input, Output>,
    input: Input,
    wake: () => void,
  ): Promise<Output> {
    if (this.#isClosed) return Promise.reject(poolClosed(task.name));
    const bytes = inputBytes(input);
    if (!this.#hasRoom(bytes)) return Promise.reject(overloaded(task.name));
    this.#waitingBytes += bytes;
    return new Promise<Output>((resolve, reject) => {
      this.#waiting.push({ task, input, bytes, resolve, reject });
      wake();
    });
  }

  /** Removes and returns the oldest task. */
  next(): WaitingTask | undefined {
    const next = this.#waiting.shift();
    if (next !== undefined) this.#waitingBytes -= next.bytes;
    return next;
  }

  #hasRoom(addedBytes: number): boolean {
    if (this.#waiting.length === 0) return true;
    const bytes = this.#waitingBytes + addedBytes;
    return this.#waiting.length < workerTasksWaitingMax && bytes <= workerTaskBytesWaitingMax;
  }

  /** Rejects waiting and later tasks. */
  close(): void {
    this.#isClosed = true;
    const waiting = this.#waiting;
    this.#waiting = [];
    this.#waitingBytes = 0;
    for (const { task, reject } of waiting) reject(poolClosed(task.name));
  }

  /** The oldest task, which remains in the queue. */
  get first(): WaitingTask | undefined {
    return this.#waiting[0];
  }

  get isClosed(): boolean {
    return this.#isClosed;
  }
}

function inputBytes(input: object): number {
  let bytes = 0;
  for (const value of Object.values(input)) if (value instanceof Uint8Array) bytes += value.byteLength;
  return bytes;
}

/** Copies data so that each byte array has a buffer of its own, which can be transferred to another thread. Shared memory stays. */
export function copyTaskData(data: object): { readonly copy: object; readonly buffers: ArrayBuffer[] } {
  const buffers: ArrayBuffer[] = [];
  const entries = Object.entries(data).map(([name, value]: [string, unknown]) => {
    if (!(value instanceof Uint8Array) || value.buffer instanceof SharedArrayBuffer) return [name, value];
    // `slice` is not used, because it shares memory if the array is a Node `Buffer`.
    const copy = new Uint8Array(value);
    buffers.push(copy.buffer);
    return [name, copy];
  });
  return { copy: Object.fromEntries(entries) as object, buffers };
}

/** The error of an unfinished task when the pool is closed. */
export function poolClosed(task: string): WorkerError {
  return new WorkerError('closed', `the task ${task} has no result: the worker pool is closed because the node stops`);
}

/** The error of a task that threw an error. */
export function taskFailed(task: string, message: string): WorkerError {
  return new WorkerError('failed', `the task ${task} failed: ${message}`);
}

function overloaded(task: string): WorkerError {
  const message = `the task ${task} was refused: too many tasks or bytes wait for a worker; try again later`;
  return new WorkerError('overloaded', message);
}
