/** The internal entry, for the packages of this repository. Users get `public.ts`. */
export { type ContinuedLife, isValidPosition, type LifePosition, sharedEndOffset, type TopicLife } from '@ottla/base';
export type { SaslOptions, TokenProvider } from '@ottla/client-core';
export {
  type AbortOptions,
  type ByteSize,
  type ClientErrorCode,
  ClosedError,
  ConnectionFailedError,
  type Duration,
  type FailureOutcome,
  InvalidOptionError,
  InvalidStateError,
  MovesStalledError,
  OffsetResetError,
  OttlaClientError,
  RequestFailedError,
  type StalledMoves,
  TimedOutError,
} from '@ottla/client-core';
export * from './admin.ts';
export { queueRisks } from './doctor/check-queues.ts';
export { checkStandby } from './doctor/check-standby.ts';
export type { Finding } from './doctor/finding.ts';
export { isTransient } from './error-kinds.ts';
export * from './groups/group-types.ts';
export type * from './mirrors/mirror-admin.ts';
export type * from './mirrors/mirror-types.ts';
export type * from './moves/balancer-admin.ts';
export * from './moves/move-types.ts';
export type * from './moves/replica-moves.ts';
export type { History } from './nodes/history.ts';
export type * from './nodes/node-admin.ts';
export type * from './offset-reset.ts';
export type { QueueDeletion } from './queues/delete-queue.ts';
export { drainedStatesOf, type JobAdmin } from './queues/job-admin.ts';
export * from './queues/job-types.ts';
export type * from './queues/queue-admin.ts';
export type * from './queues/schedule-admin.ts';
export type * from './security/acl-admin.ts';
export { aclRights } from './security/acl-rights.ts';
export type * from './security/acl-types.ts';
export type * from './security/user-admin.ts';
export type * from './standby/standby-admin.ts';
export type * from './standby/standby-types.ts';
export type * from './storage/storage-admin.ts';
export type * from './storage/topic-restore.ts';
export type * from './transactions/transaction-admin.ts';
export * from './transactions/transaction-types.ts';
export * from './types.ts';
export { consequencesOf, titleOfUse } from './uses/consequences.ts';
export type * from './uses/use-admin.ts';
export type * from './uses/use-types.ts';
