export type { SaslOptions, TokenProvider } from '@ottla/client-core';
export {
  BufferFullError,
  ClosedError,
  OttlaClientError,
  SerializationError,
  type Serializer,
  type SerializerContext,
  serdes,
  type UnreachablePartition,
} from '@ottla/client-core';
export * from './options.ts';
export * from './partitioner.ts';
export * from './producer.ts';
export * from './record.ts';
export * from './transactions/errors.ts';
export type { Transaction } from './transactions/transaction.ts';
