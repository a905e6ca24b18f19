/** The commands that elect partition leaders on request, and periodically. */
import type { BrokerId, LeaderEpoch, PartitionIndex, ProtocolOutcome, TopicId } from '@ottla/base';
import type { ReportedLog } from '../state/partition.ts';

/** One partition of a topic. */
export interface PartitionName {
  readonly topic: string;
  readonly partition: number;
}

/**
 * Elects leaders (KIP-460). `preferred`: the first replica, if it is in the ISR. `unclean`: any active replica of a
 * partition without a leader. Records that only other replicas have are lost then, and the partition is `recovering`.
 * A successful preferred election may still wait for the current leader (`PartitionState.electsPreferred`).
 */
export interface ElectLeaders {
  readonly kind: 'electLeaders';
  readonly election: 'preferred' | 'unclean';
  /** Undefined: all partitions. The reply then omits those that need no election. */
  readonly partitions: readonly PartitionName[] | undefined;
}

export interface ElectLeadersReply {
  readonly partitions: readonly (PartitionName & { readonly outcome: ProtocolOutcome })[];
}

/**
 * Elects the preferred leaders if a broker leads too few partitions, according to `leader.imbalance.per.broker.percentage`, and
 * relieves the brokers that stand in for a failed one. The metadata leader submits it periodically, and soon after a failure.
 */
export interface BalanceLeaders {
  readonly kind: 'balanceLeaders';
}

export interface BalanceLeadersReply {
  /** The number of partitions that get a new leader. */
  readonly elected: number;
}

/**
 * Continues the elections after a broker has come or gone, if they were too many for one command, and elects others instead
 * of silent brokers (`PlanContext.isSilent`). The metadata leader submits it.
 */
export interface ContinueElections {
  readonly kind: 'continueElections';
  /**
   * Brokers that leave the ISRs now, because they have become silent. A partition leader that still receives
   * acknowledgements of such a follower adds it again.
   */
  readonly leaving?: readonly BrokerId[];
}

export interface ContinueElectionsReply {
  /** The number of changes. 0: the elections are complete. */
  readonly changed: number;
}

/** Advances comparisons of logs. The sender sees the effects in the metadata, and repeats a step that is still due. */
export interface CompareLogs {
  readonly kind: 'compareLogs';
  readonly steps: readonly ComparisonStep[];
}

export interface ComparisonStep {
  readonly topicId: TopicId;
  readonly partition: PartitionIndex;
  readonly leaderEpoch: LeaderEpoch;
  /** `begin`: a restarted leader has found a follower with a longer log. `timeOut`: the metadata leader ends the timed wait. */
  readonly step: 'begin' | ReportedLog | 'timeOut';
}

export interface CompareLogsReply {
  readonly outcome: ProtocolOutcome;
}
