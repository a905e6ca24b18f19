/** The internal entry, for the packages of this repository. Users get `public.ts`. */
export type { SaslOptions, TokenProvider } from '@ottla/client-core';
export {
  type AbortOptions,
  BufferFullError,
  type ByteSize,
  type ClientErrorCode,
  ClosedError,
  CommitUnknownError,
  ConnectionFailedError,
  type Duration,
  type FailureOutcome,
  InvalidOptionError,
  InvalidStateError,
  OttlaClientError,
  ProducerFencedError,
  RepeatedCommandError,
  RequestFailedError,
  SerializationError,
  type Serializer,
  type SerializerContext,
  serdes,
  TimedOutError,
  TransactionFailedError,
  type UnreachablePartition,
} from '@ottla/client-core';
export * from './options.ts';
export type { SendOptions } from './outbox-sends.ts';
export * from './partitioner.ts';
export * from './producer.ts';
export * from './record.ts';
export { binarySerializer } from './text.ts';
export * from './transaction-pool.ts';
export type { Transaction } from './transactions/transaction.ts';
