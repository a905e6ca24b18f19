/** The internal entry, for the packages of this repository. Users get `public.ts`. */
export {
  type AbortOptions,
  BufferFullError,
  type ClientErrorCode,
  ClosedError,
  ConflictError,
  ConnectionFailedError,
  DeserializationError,
  type Duration,
  type FailureOutcome,
  IdReusedError,
  InvalidOptionError,
  InvalidStateError,
  KeyHeldError,
  OffsetOutOfRangeError,
  OttlaClientError,
  partitionOfKey,
  RequestFailedError,
  type Serde,
  SerializationError,
  SplitKeyError,
  StalePositionError,
  serdes,
  TimedOutError,
} from '@ottla/client-core';
export * from './key-pages.ts';
export * from './keyed-topic.ts';
export { confirmedReadsKey } from './options.ts';
export type * from './types.ts';
