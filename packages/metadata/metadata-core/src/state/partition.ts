import type { BrokerEpoch, BrokerId, LeaderEpoch } from '@ottla/base';
import { leaderEpochMax } from '../limits.ts';
import { noBroker } from './broker.ts';

/**
 * The state of one partition. INV-META-1: the ISR is a subset of the replicas, without repetition. INV-META-2: the
 * leader is in the ISR or none (-1). INV-META-3: leader epoch and partition epoch never go back.
 */
export interface PartitionState {
  /** In order of preference. The first one is the preferred leader. During a reassignment, all old and new replicas. */
  readonly replicas: readonly BrokerId[];
  /** Never empty. Without a leader: the last members, at least one of which must return. */
  readonly isr: readonly BrokerId[];
  /**
   * Replicas outside the ISR that still have all records below the high watermark (KIP-966). There are some only while
   * the ISR is smaller than `min.insync.replicas`. The leader must not advance the high watermark then. INV-META-11: a
   * subset of the replicas, disjoint from the ISR.
   */
  readonly eligibleLeaders: readonly BrokerId[];
  /** -1 if there is no leader. */
  readonly leader: BrokerId;
  /** Increases when the leader changes or a replica is removed or withdrawn, and when the process of the leader has restarted. */
  readonly leaderEpoch: LeaderEpoch;
  /** Increases with every change of this state. */
  readonly partitionEpoch: number;
  /** The leader was elected uncleanly and must recover its log first. */
  readonly recovering: boolean;
  /** Missing if the replicas are not being reassigned. */
  readonly reassignment?: Reassignment;
  /** An operator has chosen the replicas. The balancer then only replaces those of lost brokers. */
  readonly placedByHand?: true;
  /** The preferred leader is elected when the current one has handed over. Set only while it is another, active member of the ISR. */
  readonly electsPreferred?: true;
  /** Like `electsPreferred`, for a replica that the balance of leaders has chosen during an outage. */
  readonly successor?: BrokerId;
  /** Set while the replicas report their logs for an election. There is no leader meanwhile. */
  readonly comparison?: LogComparison;
  /** The replicas that were in the ISR or eligible, with the leader epoch in which that ended, in the order of their leaving. */
  readonly formerMembers?: readonly { readonly brokerId: BrokerId; readonly leaderEpoch: number }[];
  /** The leader epoch that the last unclean election began. Logs that end before it may have committed records that the leader lacks. */
  readonly uncleanEpoch?: number;
  /** The replicas that were away when a paired site cut its logs back. Until they join the ISR, they may still hold the cut records. */
  readonly uncutReplicas?: readonly BrokerId[];
}

/** An election of the replica with the most complete log. */
export interface LogComparison {
  /** True if the last complete replica is known to have had a loss, or a crash without syncs. Otherwise only brokers in service are awaited. */
  readonly awaitsAbsent: boolean;
  /** At most one of each broker. */
  readonly logs: readonly ReportedLog[];
}

/** The log of a replica, which does not change while its partition has no leader. */
export interface ReportedLog {
  readonly brokerId: BrokerId;
  readonly brokerEpoch: BrokerEpoch;
  /** -1 if the log cannot be opened. */
  readonly endOffset: number;
  /** After a crash it is lower than what was committed. */
  readonly highWatermark: number;
  readonly isDamaged: boolean;
  /** The last leader epochs with records, the oldest first. */
  readonly epochs: readonly { readonly leaderEpoch: number; readonly startOffset: number }[];
}

/** The replicas that have confirmed all committed records. */
export function completeReplicas({
  isr,
  eligibleLeaders,
}: Pick<PartitionState, 'isr' | 'eligibleLeaders'>): readonly BrokerId[] {
  return eligibleLeaders.length === 0 ? isr : [...isr, ...eligibleLeaders];
}

/** Why the balancer moves a replica, the most urgent first. */
export const moveReasons = ['repair', 'disk', 'rack', 'topic', 'bytes'] as const;
export type MoveReason = (typeof moveReasons)[number];

/** A change of a partition's replicas that ends when the new ones are in the ISR, see `nextState`. */
export interface Reassignment {
  /** The new replicas. */
  readonly adding: readonly BrokerId[];
  /** The replicas that are removed at the end. A new replica that leads when its move is cancelled is in both lists. */
  readonly removing: readonly BrokerId[];
  /** `hand`: the partition is `placedByHand` at the end. `growth`: see `planGrowth`. A reason: the balancer has begun it. Missing: another command. */
  readonly origin?: 'hand' | 'growth' | MoveReason;
}

/**
 * The number of replicas, without those that a reassignment adds. An ISR of this size commits records, also if
 * `min.insync.replicas` is larger.
 */
export function replicaCountOf({
  replicas,
  reassignment,
}: {
  readonly replicas: readonly BrokerId[];
  readonly reassignment?: Reassignment | undefined;
}): number {
  return replicas.length - (reassignment?.adding.length ?? 0);
}

/**
 * A reassignment is complete when the new replicas are in the ISR. A replica that stays may be down, because the ISR gains at
 * least as many members as it loses. If the number of replicas falls, that is not so, and all that remain must be in the ISR.
 */
function isMoveComplete(
  replicas: readonly BrokerId[],
  { adding, removing }: Reassignment,
  isr: readonly BrokerId[],
): boolean {
  const target = replicas.filter((id) => !removing.includes(id));
  const awaited = adding.length < removing.length ? target : target.filter((id) => adding.includes(id));
  return awaited.every((id) => isr.includes(id)) && target.some((id) => isr.includes(id));
}

/** Whether, with this ISR, an election or the end of a move waits only for the hand-over of the leader. */
export function awaitsHandOver(
  { replicas, leader, reassignment, electsPreferred, successor }: PartitionState,
  isr: readonly BrokerId[],
): boolean {
  if (electsPreferred === true || successor !== undefined) return true;
  return reassignment?.removing.includes(leader) === true && isMoveComplete(replicas, reassignment, isr);
}

/** Whether a move is complete and waits only for a proposal of the leader, see `afterMove`. */
export function awaitsMoveEnd({
  replicas,
  isr,
  reassignment,
}: Pick<PartitionState, 'replicas' | 'isr'> & { readonly reassignment?: Reassignment | undefined }): boolean {
  return reassignment !== undefined && isMoveComplete(replicas, reassignment, isr);
}

/** Whether the ISR has one member, which leads whenever it is in service. */
export function isSoleInSync({ isr, comparison }: PartitionState): boolean {
  return isr.length === 1 && comparison === undefined;
}

/**
 * The leader of a partition in this epoch. Two leaders must not share an epoch, and a higher one than `leaderEpochMax` would break each
 * metadata response that lists the partition. So the last epoch has no leader, and only this partition stops.
 */
export function leadership(leader: BrokerId, epoch: number): Pick<PartitionState, 'leader' | 'leaderEpoch'> {
  return epoch < leaderEpochMax
    ? { leader, leaderEpoch: epoch as LeaderEpoch }
    : { leader: noBroker, leaderEpoch: leaderEpochMax as LeaderEpoch };
}

/** Whether a running move adds this replica and removes none. It may be first in the list, but should not lead before the move ends. */
export function isExtraReplica({ reassignment }: Pick<PartitionState, 'reassignment'>, id: BrokerId): boolean {
  return reassignment?.removing.length === 0 && reassignment.adding.includes(id);
}
