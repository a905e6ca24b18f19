/** The base class of all errors of Ottla's clients. */
import { OttlaError } from '@ottla/base';

/**
 * What is known about the effect of a failed operation. `definitelyFailed`: it had none. `unknown`: it may have
 * succeeded, because no response arrived. Repeating it may execute it twice.
 */
export type FailureOutcome = 'definitelyFailed' | 'unknown';

export interface ClientErrorDetails {
  readonly cause?: unknown;
  /** Kafka's name of the error, if the server sent one. */
  readonly kafkaError?: string | undefined;
  /** Whether the same operation can succeed later. */
  readonly retriable?: boolean;
  readonly outcome?: FailureOutcome;
}

export type ClientErrorCode =
  | 'requestFailed'
  | 'connectionFailed'
  | 'timedOut'
  | 'bufferFull'
  | 'closed'
  | 'wakeup'
  | 'serialization'
  | 'deserialization'
  | 'corruptBatch'
  | 'offsetOutOfRange'
  | 'invalidOption'
  | 'invalidState'
  | 'sessionLost'
  | 'transactionFailed'
  | 'producerFenced'
  | 'commitUnknown'
  | 'conflict'
  | 'splitKey';

/** `code` is a literal for programs. `message` is for people: what happened, to what, and what to do. */
export abstract class OttlaClientError<Code extends ClientErrorCode = ClientErrorCode> extends OttlaError<Code> {
  readonly kafkaError: string | undefined;
  readonly retriable: boolean;
  readonly outcome: FailureOutcome;

  constructor(code: Code, message: string, details: ClientErrorDetails = {}) {
    super(code, message, { cause: details.cause });
    this.kafkaError = details.kafkaError;
    this.retriable = details.retriable ?? false;
    this.outcome = details.outcome ?? 'definitelyFailed';
  }
}
