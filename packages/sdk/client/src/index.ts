export {
  type AbortOptions,
  BufferFullError,
  type ClientErrorCode,
  ClosedError,
  CommitUnknownError,
  ConnectionFailedError,
  CorruptBatchError,
  DeserializationError,
  type Duration,
  type FailureOutcome,
  type InDatabase,
  InvalidOptionError,
  InvalidStateError,
  OffsetOutOfRangeError,
  OttlaClientError,
  ProducerFencedError,
  RepeatedCommandError,
  RequestFailedError,
  type SaslOptions,
  SerializationError,
  serdes,
  TimedOutError,
  type TokenProvider,
  TransactionFailedError,
  WakeupError,
} from '@ottla/client-core';
export { Client } from './client.ts';
export type { KeyToken, KeyTokenOptions } from './key-tokens.ts';
export { connect } from './main.ts';
export type { ConnectOptions, NewClientOptions, PartOptions } from './options.ts';
export type { OutboxOptions, OutboxPool } from './outbox/options.ts';
export type { Outbox } from './outbox/outbox.ts';
