/** The errors of queues. They are here so that `ottla` can export them without loading that package. */
import { PortableError } from '@ottla/base';
import { type Duration, delayMsOf } from './arguments/duration.ts';
import { OttlaClientError } from './errors/client-error.ts';

/** Throw this from a handler if retrying would not help. The message is stored in the dead-letter record. */
export class RejectJobError extends PortableError {
  static override readonly ottlaName: string = 'RejectJobError';
  override readonly name: string = 'RejectJobError';
}

/**
 * Throw this from a handler to get the job, or a consumer's records, again after a delay. It does not use up an attempt, and is not reported to
 * `onError`.
 */
export class RetryLaterError extends PortableError {
  static override readonly ottlaName: string = 'RetryLaterError';
  override readonly name: string = 'RetryLaterError';
  readonly delayMs: number;

  /** A consumer logs the `cause` once its records have waited for a minute. */
  constructor(delay: Duration, options?: { readonly cause?: unknown }) {
    super('the handler asks to get the job again later', options);
    this.delayMs = delayMsOf('the delay of a RetryLaterError', delay);
  }
}

/** Thrown by `queue.result` when the job has no result to return. */
export class JobFailedError extends OttlaClientError<'jobFailed'> {
  static override readonly ottlaName: string = 'JobFailedError';
  override readonly name: string = 'JobFailedError';
  /**
   * `completed`: the result was too large, or was not JSON. `finished`: the queue does not know the outcome. `missing`:
   * there is no such job.
   */
  readonly state: 'failed' | 'cancelled' | 'completed' | 'finished' | 'missing';

  constructor(state: JobFailedError['state'], message: string) {
    // In the other states the handler has succeeded, or may have.
    super('jobFailed', message, {
      outcome: state === 'failed' || state === 'cancelled' ? 'definitelyFailed' : 'unknown',
    });
    this.state = state;
  }
}

/**
 * Thrown into the handler of a job if a step has failed its last attempt, or if one of its children has failed. The `cause` has
 * the name, message, code and stack trace of the original error, but not its class. Unless you catch it, the job fails permanently.
 */
export class StepFailedError extends PortableError {
  static override readonly ottlaName: string = 'StepFailedError';
  override readonly name: string = 'StepFailedError';
  /** The name of the step. */
  readonly step: string;
  /** The `code` of the original error, such as 'ECONNRESET'. 'timedOut' after the step's timeout, and 'interrupted' if its worker has stopped. */
  readonly code: string | number | undefined;

  constructor(step: string, cause: Error) {
    super(`step ${step} has failed: ${cause.message}`, { cause });
    this.step = step;
    const { code } = cause as { readonly code?: unknown };
    this.code = typeof code === 'string' || typeof code === 'number' ? code : undefined;
  }
}
