export {
  ClosedError,
  DeserializationError,
  OffsetOutOfRangeError,
  OttlaClientError,
  partitionOfKey,
  type Serde,
  SerializationError,
  serdes,
} from '@ottla/client-core';
export * from './errors.ts';
export * from './key-pages.ts';
export * from './keyed-topic.ts';
export type * from './types.ts';
