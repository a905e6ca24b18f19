export { ExpressionError } from './groups/expressions/parse-expression.ts';
export { matchingTopics } from './groups/expressions/topic-matcher.ts';
export { FormerMembers } from './groups/former-members.ts';
export * from './groups/group-coordinator.ts';
export * from './groups/group-partition.ts';
export type { GroupMemory } from './groups/group-table.ts';
export * from './groups/messages.ts';
export { PositionsScan } from './groups/restore-positions.ts';
export {
  type ConsumerTimes,
  type GroupSettings,
  groupSettingsDefault,
  type MigrationPolicy,
  type ShareTimes,
} from './groups/settings.ts';
export * from './groups/share-messages.ts';
export * from './groups/topics-view.ts';
export { groupIdCharsMax, newTransactionalIdsShare, sharePagesShare, transactionalIdCharsMax } from './limits.ts';
export * from './machine.ts';
export { type EndingMarker, FormerProducers } from './transactions/former-producers.ts';
export { idExpirationMsOf } from './transactions/id-lifetime.ts';
export * from './transactions/messages.ts';
export { type ProducerEpoch, type Transaction, transactionStates } from './transactions/transaction.ts';
export * from './transactions/transaction-coordinator.ts';
export type { TransactionMemory } from './transactions/transaction-table.ts';
