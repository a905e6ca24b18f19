export {
  type AbortOptions,
  BufferFullError,
  type ClientErrorCode,
  ClosedError,
  ConnectionFailedError,
  DeserializationError,
  type Duration,
  type FailureOutcome,
  InvalidOptionError,
  InvalidStateError,
  OffsetOutOfRangeError,
  OttlaClientError,
  partitionOfKey,
  RequestFailedError,
  type Serde,
  SerializationError,
  serdes,
  TimedOutError,
} from '@ottla/client-core';
export * from './errors.ts';
export * from './key-pages.ts';
export * from './keyed-topic.ts';
export type * from './types.ts';
