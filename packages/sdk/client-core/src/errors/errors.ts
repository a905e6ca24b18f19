/** The client errors. */
import { type ClientErrorDetails, OttlaClientError } from './client-error.ts';

/** The server rejected the request; `kafkaError` contains the reason. */
export class RequestFailedError extends OttlaClientError<'requestFailed'> {
  static override readonly ottlaName: string = 'RequestFailedError';

  constructor(message: string, details?: ClientErrorDetails) {
    super('requestFailed', message, details);
  }
}

/** No node could be reached, or the connection was lost before the response. */
export class ConnectionFailedError extends OttlaClientError<'connectionFailed'> {
  static override readonly ottlaName: string = 'ConnectionFailedError';

  constructor(message: string, details?: ClientErrorDetails) {
    super('connectionFailed', message, { retriable: true, ...details });
  }
}

/** The timeout has expired. */
export class TimedOutError extends OttlaClientError<'timedOut'> {
  static override readonly ottlaName: string = 'TimedOutError';

  constructor(message: string, details?: ClientErrorDetails) {
    super('timedOut', message, { retriable: true, ...details });
  }
}

/** `bufferMemory` had no room for a record within `maxBlockMs`. */
export class BufferFullError extends OttlaClientError<'bufferFull'> {
  static override readonly ottlaName: string = 'BufferFullError';

  constructor(message: string) {
    super('bufferFull', message, { retriable: true });
  }
}

/** The client was closed. */
export class ClosedError extends OttlaClientError<'closed'> {
  static override readonly ottlaName: string = 'ClosedError';

  constructor(message: string, details?: ClientErrorDetails) {
    super('closed', message, details);
  }
}

/** `wakeup()` interrupted a pending poll. */
export class WakeupError extends OttlaClientError<'wakeup'> {
  static override readonly ottlaName: string = 'WakeupError';

  constructor() {
    super('wakeup', 'The poll was ended by wakeup(); poll again to go on.', { retriable: true });
  }
}

/** A key or value could not be serialized. */
export class SerializationError extends OttlaClientError<'serialization'> {
  static override readonly ottlaName: string = 'SerializationError';

  constructor(message: string, details?: ClientErrorDetails) {
    super('serialization', message, details);
  }
}

/** The position of a record in the log. */
export interface RecordPosition {
  readonly topic: string;
  readonly partition: number;
  readonly offset: number;
}

/** A key or value could not be deserialized. To continue, call `skip()` or seek past `offset`. */
export class DeserializationError extends OttlaClientError<'deserialization'> {
  static override readonly ottlaName: string = 'DeserializationError';
  readonly topic: string;
  readonly partition: number;
  readonly offset: number;
  /** The record as it is stored, for example for a dead-letter topic. */
  readonly key: Uint8Array | null;
  readonly value: Uint8Array | null;
  readonly headers: readonly { readonly key: string; readonly value: Uint8Array | null }[];
  /** Milliseconds since 1970, or -1. */
  readonly timestamp: number;

  constructor(
    message: string,
    position: RecordPosition & Partial<Pick<DeserializationError, 'key' | 'value' | 'headers' | 'timestamp'>>,
    details?: ClientErrorDetails,
  ) {
    super('deserialization', message, details);
    this.key = position.key ?? null;
    this.value = position.value ?? null;
    this.headers = position.headers ?? [];
    this.timestamp = position.timestamp ?? -1;
    this.topic = position.topic;
    this.partition = position.partition;
    this.offset = position.offset;
  }
}

/**
 * A record batch is damaged or cannot be decompressed. `offset` is its first offset, and `endOffset` the one after its
 * last record.
 */
export class CorruptBatchError extends OttlaClientError<'corruptBatch'> {
  static override readonly ottlaName: string = 'CorruptBatchError';
  readonly topic: string;
  readonly partition: number;
  readonly offset: number;
  readonly endOffset: number;

  constructor(
    message: string,
    position: RecordPosition & { readonly endOffset: number },
    details?: ClientErrorDetails,
  ) {
    super('corruptBatch', message, details);
    this.topic = position.topic;
    this.partition = position.partition;
    this.offset = position.offset;
    this.endOffset = position.endOffset;
  }
}

/** The log does not contain the offset, or no longer does, and `autoOffsetReset` is `none`. */
export class OffsetOutOfRangeError extends OttlaClientError<'offsetOutOfRange'> {
  static override readonly ottlaName: string = 'OffsetOutOfRangeError';
  readonly topic: string;
  readonly partition: number;
  readonly offset: number | undefined;

  constructor(
    message: string,
    position: { readonly topic: string; readonly partition: number; readonly offset: number | undefined },
  ) {
    super('offsetOutOfRange', message, { kafkaError: 'OFFSET_OUT_OF_RANGE' });
    this.topic = position.topic;
    this.partition = position.partition;
    this.offset = position.offset;
  }
}

/** An option has an invalid value. */
export class InvalidOptionError extends OttlaClientError<'invalidOption'> {
  static override readonly ottlaName: string = 'InvalidOptionError';

  constructor(message: string) {
    super('invalidOption', message);
  }
}

/** The call is not allowed in the client's current state. */
export class InvalidStateError extends OttlaClientError<'invalidState'> {
  static override readonly ottlaName: string = 'InvalidStateError';

  constructor(message: string, details?: ClientErrorDetails) {
    super('invalidState', message, details);
  }
}

/**
 * The session has ended, or may have. Treat its keys, leaderships and locks as lost. Open another session and start
 * again.
 */
export class SessionLostError extends OttlaClientError<'sessionLost'> {
  static override readonly ottlaName: string = 'SessionLostError';

  constructor(message: string, details?: { readonly cause?: unknown }) {
    super('sessionLost', message, { retriable: true, ...details });
  }
}
