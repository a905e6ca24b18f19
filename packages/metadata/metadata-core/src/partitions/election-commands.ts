/** The commands that elect partition leaders on request, and periodically. */
import type { BrokerId, LeaderEpoch, PartitionIndex, ProtocolOutcome, TopicId } from '@ottla/base';
import { either, integer, list, object, oneOf, optional, orUndefined, type TypeOf, text, variant } from '../checks.ts';
import { reportedLog } from '../records/partitions.ts';

/** One partition of a topic. */
export const PartitionName = object({ topic: text(), partition: integer() });
export type PartitionName = TypeOf<typeof PartitionName>;

/**
 * Elects leaders (KIP-460). `preferred`: the first replica, if it is in the ISR. `unclean`: any active replica of a
 * partition without a leader. Records that only other replicas have are lost then, and the partition is `recovering`.
 * A successful preferred election may still wait for the current leader (`PartitionState.electsPreferred`).
 */
export const ElectLeaders = variant('electLeaders', {
  election: oneOf('preferred', 'unclean'),
  /** Undefined: all partitions. The reply then omits those that need no election. */
  partitions: orUndefined(list(PartitionName)),
});
export type ElectLeaders = TypeOf<typeof ElectLeaders>;

export interface ElectLeadersReply {
  readonly partitions: readonly (PartitionName & { readonly outcome: ProtocolOutcome })[];
}

/**
 * Elects the preferred leaders if a broker leads too few partitions, according to `leader.imbalance.per.broker.percentage`, and
 * relieves the brokers that stand in for a failed one. The metadata leader submits it periodically, and soon after a failure.
 */
export const BalanceLeaders = variant('balanceLeaders', {});
export type BalanceLeaders = TypeOf<typeof BalanceLeaders>;

export interface BalanceLeadersReply {
  /** The number of partitions that get a new leader. */
  readonly elected: number;
}

/**
 * Continues the elections after a broker has come or gone, if they were too many for one command, and elects others instead
 * of silent brokers (`PlanContext.isSilent`). The metadata leader submits it.
 */
export const ContinueElections = variant('continueElections', {
  /**
   * Brokers that leave the ISRs now, because they have become silent. A partition leader that still receives
   * acknowledgements of such a follower adds it again.
   */
  leaving: optional(list(integer<BrokerId>())),
});
export type ContinueElections = TypeOf<typeof ContinueElections>;

export interface ContinueElectionsReply {
  /** The number of changes. 0: the elections are complete. */
  readonly changed: number;
}

export const ComparisonStep = object({
  topicId: text<TopicId>(),
  partition: integer<PartitionIndex>(),
  leaderEpoch: integer<LeaderEpoch>(),
  /** `begin`: a restarted leader has found a follower with a longer log. `timeOut`: the metadata leader ends the timed wait. */
  step: either(reportedLog, oneOf('begin', 'timeOut')),
});
export type ComparisonStep = TypeOf<typeof ComparisonStep>;

/**
 * Advances elections that compare the logs of replicas to find the most complete one. The sender sees the effects in the metadata, and
 * repeats a step that is still due.
 */
export const CompareLogs = variant('compareLogs', { steps: list(ComparisonStep) });
export type CompareLogs = TypeOf<typeof CompareLogs>;
