import type { BrokerId, LeaderEpoch } from '@ottla/base';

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
}

/** Why the balancer moves a replica, the most urgent first. The position of a reason is stored in records. */
export const moveReasons = ['repair', 'disk', 'rack', 'topic', 'bytes'] as const;
export type MoveReason = (typeof moveReasons)[number];

/** A change of a partition's replicas that ends when the new ones are in the ISR, see `nextState`. */
export interface Reassignment {
  /** The new replicas. */
  readonly adding: readonly BrokerId[];
  /** The replicas that are removed at the end. A new replica that leads when its move is cancelled is in both lists. */
  readonly removing: readonly BrokerId[];
  /** `hand`: the partition is `placedByHand` at the end. A reason: the balancer has begun it. Missing: another command. */
  readonly origin?: 'hand' | MoveReason;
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
export function isMoveComplete(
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
  { replicas, leader, reassignment, electsPreferred }: PartitionState,
  isr: readonly BrokerId[],
): boolean {
  if (electsPreferred === true) return true;
  return reassignment?.removing.includes(leader) === true && isMoveComplete(replicas, reassignment, isr);
}

/** Whether the ISR has one member. */
export function isSoleInSync({ isr }: PartitionState): boolean {
  return isr.length === 1;
}
