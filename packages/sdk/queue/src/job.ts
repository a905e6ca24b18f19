/** One attempt at a job, as its handler sees it. */
export interface Job<Data = unknown, Key = string | null> {
  /** Partition and offset, such as "0-42". It is the same in all attempts, and unique only within this topic. */
  readonly id: string;
  /** What was added. */
  readonly data: Data;
  /** Null for a job without a key. */
  readonly key: Key;
  /** From 1. */
  readonly attempt: number;
  /** If this attempt fails, the job fails for good. */
  readonly isLastAttempt: boolean;
  /** Aborted when the job may be given to another worker: its lock is lost, or `close` has stopped waiting. */
  readonly signal: AbortSignal;
  /** The last value of each header, as text. */
  readonly headers: Readonly<Record<string, string>>;
  /** When the job was added, in milliseconds since 1970. */
  readonly timestamp: number;
  /** The partition of the job's record. */
  readonly partition: number;
  /** The offset of the job's record. */
  readonly offset: number;
}

/** Returning accepts the job. Throwing fails the attempt; a `RejectJobError` fails the job for good. */
export type JobHandler<Data = unknown, Key = string | null> = (job: Job<Data, Key>) => unknown;

/** Thrown by a handler if another attempt would not help. The message goes into the dead letter. */
export class RejectJobError extends Error {
  override readonly name: string = 'RejectJobError';
}
