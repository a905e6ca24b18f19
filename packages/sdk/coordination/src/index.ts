/** The internal entry, for the packages of this repository. Users get `public.ts`. */
export type { SaslOptions, TokenProvider } from '@ottla/client-core';
export {
  type AbortOptions,
  type ClientErrorCode,
  ClosedError,
  ConnectionFailedError,
  type Duration,
  type FailureOutcome,
  InvalidOptionError,
  InvalidStateError,
  OttlaClientError,
  RequestFailedError,
  SessionLostError,
  TimedOutError,
} from '@ottla/client-core';
export * from './coordination.ts';
export { Leadership, Lock } from './elections/hold.ts';
export { jsonOf, type Key, type KeyChange, textOf, type Value } from './keys/key.ts';
export {
  absent,
  type Condition,
  type HeldName,
  holds,
  type KeyResult,
  type Operation,
  type PutOptions,
  present,
  type Transaction,
  type TransactionResult,
  unchanged,
} from './keys/transaction.ts';
export type * from './listing/listing.ts';
export type * from './options.ts';
export { type CampaignOptions, type LockOptions, Session } from './session.ts';
export type { Leader, WatchEvent, WatchOptions } from './watching/watch.ts';
