import type { Crc32c } from './checksum.ts';
import type { Compression } from './compression.ts';

/**
 * The input or output of a task: a flat object. Byte arrays are copied, so the task and its caller share no memory. An input in a
 * `SharedArrayBuffer` is the exception: it is passed as it is.
 */
export type TaskData<Data> = { readonly [Name in keyof Data]: TaskValue };

export type TaskValue = Uint8Array | readonly number[] | string | number | boolean | undefined;

/** Functions that are available in every thread. */
export interface TaskTools {
  readonly compression: Compression;
  readonly crc32c: Crc32c;
}

/**
 * A pure, synchronous function. Other threads find it by its name. It may change the bytes of its input; shared ones
 * only as agreed with the caller. Errors that the caller must distinguish belong into the output; a thrown error reaches the caller only as a
 * `WorkerError` with its message.
 */
export interface WorkerTask<Input extends TaskData<Input>, Output extends TaskData<Output>> {
  readonly name: string;
  /**
   * A task of about a millisecond may wait in a worker that runs another such task. The worker then continues by itself, even if the event
   * loop is busy.
   */
  readonly isShort?: boolean;
  readonly run: (input: Input, tools: TaskTools) => Output;
}

/** Runs tasks that would block the event loop for too long. Tasks start in the order of the calls. */
export interface WorkerPool {
  /** How many tasks can run beside the event loop. 0: tasks share its thread, so nothing is gained by moving short work to the pool. */
  readonly threads: number;
  /**
   * Resolves with the output of `task`. Do not change the input until then. Rejects with a `WorkerError`; later tasks
   * are not affected.
   */
  run<Input extends TaskData<Input>, Output extends TaskData<Output>>(
    task: WorkerTask<Input, Output>,
    input: Input,
  ): Promise<Output>;
  /** Ends the workers. Unfinished and later tasks fail with `closed`. May be called repeatedly. */
  close(): Promise<void>;
}
