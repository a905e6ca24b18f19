/** From the highest to the lowest. */
export const priorities = ['urgent', 'high', 'normal', 'low', 'background'] as const;
export type Priority = (typeof priorities)[number];

/** One attempt at a job, as its handler sees it. */
export interface Job<Data = unknown, Key = string | null> {
  /**
   * The job's partition and offset, such as "0-42". After a restore, it also includes the topic's incarnation. The id
   * is the same for all attempts. Without `uniqueIds`, jobs in other topics can have the same id.
   */
  readonly id: string;
  /** The `customId` that was passed to `add`. */
  readonly customId?: string | undefined;
  /** The `name` that was passed to `add`, or the name of the job's schedule. */
  readonly name?: string | undefined;
  /** The data that was passed to `add`. */
  readonly data: Data;
  /** Null for a job without a key. */
  readonly key: Key;
  /** The `priority` that was passed to `add`, or 'normal'. */
  readonly priority: Priority;
  /** The attempt number, starting at 1. */
  readonly attempt: number;
  /** How often the job has stalled since its last new checkpoint. Always 0 unless the queue has `maxStalls`. */
  readonly stalls: number;
  /** True if the job will not be retried when this attempt fails. */
  readonly isLastAttempt: boolean;
  /** For `onError`: true if the error fails the job permanently, as a `RejectJobError` or a failed last attempt does. */
  readonly isDead: boolean;
  /**
   * Becomes true when `close` is called on the worker, long before `signal` is aborted. A long job can then throw
   * `new RetryLaterError(0)` to continue on another worker. Do not just return, because that completes the job.
   */
  readonly isWorkerClosing: boolean;
  /**
   * Aborted when the job is cancelled, or when it may be given to another worker because its lock was lost, it timed
   * out, or `close` stopped waiting.
   */
  readonly signal: AbortSignal;
  /** The last value of each header, as text. */
  readonly headers: Readonly<Record<string, string>>;
  /** When the job was added, in milliseconds since 1970. */
  readonly timestamp: number;
  /** The partition of the job's record. */
  readonly partition: number;
  /** The offset of the job's record. */
  readonly offset: number;
  /**
   * Reports progress, as any JSON value, to `getJob` and `listen`. If you call it several times in one turn of the
   * event loop, only the last value is reported.
   */
  readonly progress: (value: unknown) => void;
  /** The last value that this attempt or an earlier one has saved with `saveCheckpoint`; undefined if there is none. */
  readonly checkpoint: unknown;
  /**
   * Stores a JSON value of up to 65,536 characters for later attempts, and resolves when it is replicated. Rejects if the value
   * cannot be stored, for example because the job has lost its lock.
   *
   * @example
   * queue.work(async (job) => {
   *   for (let page = Number(job.checkpoint ?? 0); page < 100; page += 1) {
   *     console.log(`importing page ${page}`);
   *     await job.saveCheckpoint(page + 1);
   *   }
   * });
   */
  readonly saveCheckpoint: (value: unknown) => Promise<void>;
}

/**
 * Processes a job. Returning completes the job, with the return value as its result. Throwing fails the attempt.
 * Throwing a `RejectJobError` fails the job permanently.
 */
export type JobHandler<Data = unknown, Key = string | null, Result = unknown> = (
  job: Job<Data, Key>,
) => Result | PromiseLike<Result>;

/** A job in a batch. Its outcome is stored when the handler of the batch ends. */
export interface BatchJob<Data = unknown, Key = string | null, Result = unknown> extends Job<Data, Key> {
  /** Fails only this job, as if its own handler had thrown the error. */
  readonly fail: (error: unknown) => void;
  /** Completes this job, with a result if you pass one, even if the handler throws or times out afterwards. It does not undo `fail`. */
  readonly complete: (result?: Result) => void;
}

/** Processes several jobs. Returning completes them, and throwing fails them, except those on which you called `fail` or `complete`. */
export type BatchHandler<Data = unknown, Key = string | null, Result = unknown> = (
  jobs: BatchJob<Data, Key, Result>[],
) => unknown;
