import { RateWindow } from '@ottla/admission';
import type { BrokerId } from '@ottla/base';
import {
  balancerSettings,
  isThrottled,
  type MetadataDelta,
  type MetadataImage,
  type NodeDefaults,
  type PartitionState,
  type Reassignment,
  type ReplicationSide,
  throttledRateOf,
  throttledReplicasOf,
} from '@ottla/metadata-core';
import { hostShareOf } from '../host-share.ts';
import { replicaReadBytes, replicaThrottleMsMax, replicaThrottleSampleMs, replicaThrottleSamples } from '../limits.ts';
import type { Partition } from '../partition/partition.ts';
import { CopiedLeaders } from './copied-leaders.ts';
import { GrowthCredits, type MovedPartition } from './growth-credits.ts';
import { MoveThrottle, moveReadBytes } from './move-throttle.ts';

export interface ReplicationThrottleOptions {
  readonly nodeId: BrokerId;
  readonly image: () => MetadataImage;
  readonly defaults: NodeDefaults;
  readonly nowMs: () => number;
}

/** The partition whose records are sent. */
export type ThrottledPartition = Pick<Partition, 'topicName' | 'index'> & MovedPartition;

/** A limit that applies to a replica, and the bytes that count for it. */
interface Limit {
  readonly bytesPerSecond: number;
  readonly sent: RateWindow;
}

/**
 * The throttle of replication on the leader (KIP-73). It delays the records for followers that are not in sync, according to the rates
 * of this broker and of the follower. If several brokers lead partitions that a follower copies, each of them uses an equal share of the
 * follower's rate. It is consulted with each read of a follower, so the results are kept until the metadata changes.
 */
export class ReplicationThrottle {
  readonly #options: ReplicationThrottleOptions;
  readonly #own = new RateWindow(shape);
  readonly #followers = new Map<BrokerId, RateWindow>();
  readonly #leaders = new CopiedLeaders();
  readonly #moves = new MoveThrottle();
  readonly #credits = new GrowthCredits();
  /** Rates by side and broker. */
  readonly #rates = new Map<string, number>();
  /** Throttled replicas by side and topic. */
  readonly #replicas = new Map<string, ReadonlySet<string>>();

  constructor(options: ReplicationThrottleOptions) {
    this.#options = options;
  }

  /** Applies a change of the metadata. The first one contains everything. */
  follow(delta: MetadataDelta): void {
    this.#leaders.follow(delta);
    if (delta.configs.length === 0 && delta.topicsDeleted.length === 0 && delta.brokers.length === 0) return;
    this.#rates.clear();
    this.#replicas.clear();
  }

  /** Milliseconds until the next records of the partition may be sent to this follower. */
  delayMs(partition: ThrottledPartition, follower: BrokerId): number {
    const nowMs = this.#options.nowMs();
    let delayMs = isMovedTo(partition.state, follower)
      ? this.#moves.delayMs(partition, follower, this.#moveRate(), nowMs)
      : 0;
    const limits = this.#limitsOf(partition, follower);
    const creditBytes = isThrottledMove(partition, limits) ? this.#credits.creditBytes(partition, follower, nowMs) : 0;
    if (creditBytes < replicaReadBytes)
      for (const { bytesPerSecond, sent } of limits)
        delayMs = Math.max(delayMs, sent.throttleMs(bytesPerSecond, nowMs));
    return Math.min(delayMs, replicaThrottleMsMax);
  }

  sent(partition: ThrottledPartition, follower: BrokerId, bytes: number): void {
    const nowMs = this.#options.nowMs();
    const limits = this.#limitsOf(partition, follower);
    const countedBytes = isThrottledMove(partition, limits)
      ? this.#credits.spend(partition, follower, bytes, nowMs)
      : bytes;
    for (const { sent } of limits) sent.record(countedBytes, nowMs);
    if (!isMovedTo(partition.state, follower)) return;
    const followerBytesPerSecond = this.#moveRate(follower) / this.#leaders.countFor(follower, this.#options.nodeId);
    this.#moves.sent(partition, follower, { bytes, bytesPerSecond: this.#moveRate(), followerBytesPerSecond, nowMs });
  }

  /** The size of the next read for this follower, unless a batch is larger. */
  readBytes(partition: ThrottledPartition, follower: BrokerId): number {
    return isMovedTo(partition.state, follower) ? moveReadBytes(this.#moveRate()) : replicaReadBytes;
  }

  /** `balancer.bytes.per.second` is the rate of a host. */
  #moveRate(broker: BrokerId = this.#options.nodeId): number {
    const { image, defaults } = this.#options;
    const rate = (): number => balancerSettings(image(), defaults).bytesPerSecond * hostShareOf(image(), broker);
    return this.#rates.getOrInsertComputed(`balancer ${broker}`, rate);
  }

  #limitsOf(partition: ThrottledPartition, follower: BrokerId): readonly Limit[] {
    if (partition.state.isr.includes(follower)) return [];
    const { nodeId, defaults } = this.#options;
    const limits: Limit[] = [];
    const own = this.#rateOf(partition, 'leader', defaults);
    if (own < Number.POSITIVE_INFINITY) limits.push({ bytesPerSecond: own, sent: this.#own });
    const theirs = this.#rateOf(partition, 'follower', { brokerId: follower, texts: new Map() });
    if (theirs < Number.POSITIVE_INFINITY) {
      const bytesPerSecond = theirs / this.#leaders.countFor(follower, nodeId);
      limits.push({ bytesPerSecond, sent: this.#windowOf(follower) });
    }
    return limits;
  }

  /** The rate of a broker if its replica of the partition is throttled; otherwise infinite. */
  #rateOf({ topicName: topic, index }: ThrottledPartition, side: ReplicationSide, node: NodeDefaults): number {
    const { image } = this.#options;
    const rate = this.#rates.getOrInsertComputed(`${side} ${node.brokerId}`, () =>
      throttledRateOf(image(), side, node),
    );
    if (rate === Number.POSITIVE_INFINITY) return rate;
    const replicas = this.#replicas.getOrInsertComputed(`${side} ${topic}`, () =>
      throttledReplicasOf(image(), side, { topic, node }),
    );
    return isThrottled(replicas, index, node.brokerId) ? rate : Number.POSITIVE_INFINITY;
  }

  #windowOf(follower: BrokerId): RateWindow {
    return this.#followers.getOrInsertComputed(follower, () => new RateWindow(shape));
  }
}

/**
 * Whether a throttled copy is part of a move. Old replicas count too: a move that lowers the replication factor waits for those that lag.
 */
function isThrottledMove({ state }: ThrottledPartition, limits: readonly Limit[]): boolean {
  return limits.length > 0 && state.reassignment !== undefined;
}

const shape = { samples: replicaThrottleSamples, sampleMs: replicaThrottleSampleMs };

/** Whether the balancer copies the partition to this follower. */
function isMovedTo({ reassignment, isr }: PartitionState, follower: BrokerId): boolean {
  return isOfBalancer(reassignment) && reassignment.adding.includes(follower) && !isr.includes(follower);
}

function isOfBalancer(reassignment: Reassignment | undefined): reassignment is Reassignment {
  return reassignment?.origin !== undefined && reassignment.origin !== 'hand';
}
