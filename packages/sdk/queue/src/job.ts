import { PortableError } from '@ottla/base';
import { OttlaClientError } from '@ottla/client-core';
import { type Duration, msOf } from './duration.ts';
import { delayMsMax } from './limits.ts';

/** One attempt at a job, as its handler sees it. */
export interface Job<Data = unknown, Key = string | null> {
  /** Partition and offset, such as "0-42", after a restore also the life of the topic. It is the same in all attempts. Without `uniqueIds`, other topics have it too. */
  readonly id: string;
  /** The option of `add`. */
  readonly customId?: string | undefined;
  /** The option of `add`, or the name of the job's schedule. */
  readonly name?: string | undefined;
  /** What was added. */
  readonly data: Data;
  /** Null for a job without a key. */
  readonly key: Key;
  /** From 1. */
  readonly attempt: number;
  /** If this attempt fails, the job fails for good. */
  readonly isLastAttempt: boolean;
  /** Aborted when the job is cancelled, or may be given to another worker: its lock is lost, its time limit is over, or `close` has stopped waiting. */
  readonly signal: AbortSignal;
  /** The last value of each header, as text. */
  readonly headers: Readonly<Record<string, string>>;
  /** When the job was added, in milliseconds since 1970. */
  readonly timestamp: number;
  /** The partition of the job's record. */
  readonly partition: number;
  /** The offset of the job's record. */
  readonly offset: number;
  /** Reports any JSON value to `getJob` and `listen`. Of several calls in one turn of the event loop, the last one counts. */
  readonly progress: (value: unknown) => void;
}

/** Returning completes the job, with the value as its result. Throwing fails the attempt; a `RejectJobError` fails the job for good. */
export type JobHandler<Data = unknown, Key = string | null, Result = unknown> = (
  job: Job<Data, Key>,
) => Result | PromiseLike<Result>;

/** Thrown by a handler if another attempt would not help. The message goes into the dead letter. */
export class RejectJobError extends PortableError {
  static override readonly ottlaName: string = 'RejectJobError';
  override readonly name: string = 'RejectJobError';
}

/** Thrown by a handler to get the job again after a delay. That uses no attempt, and is no error for `onError`. */
export class RetryLaterError extends PortableError {
  static override readonly ottlaName: string = 'RetryLaterError';
  override readonly name: string = 'RetryLaterError';
  readonly delayMs: number;

  constructor(delay: Duration) {
    super('the handler asks to get the job again later');
    this.delayMs = msOf('the delay of a RetryLaterError', delay, 0, delayMsMax);
  }
}

/** `result` has no value for the job. */
export class JobFailedError extends OttlaClientError<'jobFailed'> {
  static override readonly ottlaName: string = 'JobFailedError';
  override readonly name: string = 'JobFailedError';
  /** `completed`: the result was too large, or no JSON. `finished`: the queue does not know the outcome. `missing`: there is no such job. */
  readonly state: 'failed' | 'cancelled' | 'completed' | 'finished' | 'missing';

  constructor(state: JobFailedError['state'], message: string) {
    // In the other states the handler has succeeded, or may have.
    super('jobFailed', message, {
      outcome: state === 'failed' || state === 'cancelled' ? 'definitelyFailed' : 'unknown',
    });
    this.state = state;
  }
}
