/** The parameters and results of `admin.moves`. */
import type { AbortOptions, ByteSize } from '@ottla/client-core';
import type { OngoingReassignment } from '../types.ts';

/**
 * The options of moves. After an abort or an error, moves that have started continue, still throttled. Repeat the call
 * to resume the others, or call `cancel` to cancel all moves.
 */
export interface MoveOptions<Size extends ByteSize = number> extends AbortOptions {
  /**
   * The bytes per second that each node may send and receive for the moves. A cluster has one rate, so concurrent
   * throttled calls share the lowest. Records that are written during a move do not count. Default: no limit.
   */
  readonly throttleBytesPerSecond?: Size | undefined;
  /** Called with the progress, and with each problem that delays the moves. */
  readonly onEvent?: ((event: MoveEvent) => void) | undefined;
}

/** An event that is reported while replicas are being moved. */
export type MoveEvent =
  /** Partition counts, reported about twice a second. `total` grows if topics are created meanwhile. */
  | { readonly kind: 'progress'; readonly total: number; readonly moved: number; readonly copying: number }
  /** A step has failed, and will be repeated. */
  | { readonly kind: 'retrying'; readonly error: unknown }
  /** Reported before the first move of a decommission. */
  | { readonly kind: 'cordon'; readonly nodeId: number; readonly outcome: CordonOutcome }
  /** These new nodes of a replacement have not become brokers, so other nodes get the replicas. */
  | { readonly kind: 'brokersMissing'; readonly nodeIds: readonly number[] };

/** `cordoned`: the node gets no new replicas until its `cordoned.log.dirs` config is deleted. */
export type CordonOutcome = 'cordoned' | 'notRegistered';

/** The result of completed moves. */
export interface MovesDone {
  /** The number of partitions in the first plan. */
  readonly moved: number;
}

/** The node ids of a completed `changeMembers`. */
export interface Replacement {
  readonly added: readonly number[];
  readonly removed: readonly number[];
}

/** A node with the number of partitions that have a replica on it. */
export interface NodeReplicas {
  readonly nodeId: number;
  readonly partitions: number;
}

/** The moves of the whole cluster. */
export interface MovesStatus {
  readonly ongoing: readonly OngoingReassignment[];
  /** Whether a throttle that a call has set is still in effect. */
  readonly throttled: boolean;
}

/** The result of a cancellation. */
export interface MovesCancelled {
  /** The number of partitions. */
  readonly cancelled: number;
  /** Whether the throttle was removed. False if there was none, or if a running call still needs it. */
  readonly throttleEnded: boolean;
}

/** The replicas on a broker, and the partitions that it leads now. */
export interface BrokerShare {
  readonly id: number;
  readonly replicas: number;
  readonly leaders: number;
}

/** How replicas and leaders are distributed. */
export interface Distribution {
  /**
   * Whether brokers differ by at most one replica and one leader, in each topic and in total, with all brokers in service and
   * all preferred leaders elected. Racks and different replication factors can make that impossible.
   */
  readonly even: boolean;
  /** The active brokers that are not cordoned. */
  readonly brokers: readonly BrokerShare[];
  readonly unevenTopics: readonly string[];
  /** The number of partitions whose leader is not their first (preferred) replica. */
  readonly notPreferred: number;
  /** Brokers that a rebalance leaves out, because they are out of service. */
  readonly outOfServiceIds: readonly number[];
}
