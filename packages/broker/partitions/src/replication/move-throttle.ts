/**
 * The throttle of the balancer's moves. It follows from the reassignment in the state of a partition, so it begins and ends with the
 * move, and there is nothing to clean up.
 *
 * Only the backlog counts. Bytes that clients append during the copy are sent in addition. Otherwise the copy of a partition that
 * grows faster than the rate would never end.
 */
import { type BrokerId, Pace } from '@ottla/base';
import type { PartitionState } from '@ottla/metadata-core';
import { moveReadsPerSecondMin, moveThrottleSlackMs, replicaReadBytes } from '../limits.ts';

export interface MovedPartition {
  readonly state: PartitionState;
  readonly log?: { readonly sizeBytes: number };
}

interface Growth {
  /** The end or the cancellation of a move begins a new one. */
  readonly leaderEpoch: number;
  sizeBytes: number;
  /** Bytes that were appended during the copy, and not yet set against sent ones. */
  creditBytes: number;
}

/** At a low rate the reads are smaller, so that the copy grows steadily. */
export function moveReadBytes(bytesPerSecond: number): number {
  return Math.min(replicaReadBytes, Math.ceil(bytesPerSecond / moveReadsPerSecondMin));
}

export class MoveThrottle {
  readonly #own = new Pace(moveThrottleSlackMs);
  readonly #followers = new Map<BrokerId, Pace>();
  readonly #growths = new WeakMap<MovedPartition, Growth>();

  delayMs(partition: MovedPartition, follower: BrokerId, bytesPerSecond: number, nowMs: number): number {
    if (this.#growthOf(partition).creditBytes >= moveReadBytes(bytesPerSecond)) return 0;
    return Math.max(this.#own.delayMs(nowMs), this.#followers.get(follower)?.delayMs(nowMs) ?? 0);
  }

  /** `followerBytesPerSecond`: the share of the follower's rate that this leader has. All from which it copies have the same. */
  sent(
    partition: MovedPartition,
    follower: BrokerId,
    {
      bytes,
      bytesPerSecond,
      followerBytesPerSecond,
      nowMs,
    }: Readonly<Record<'bytes' | 'bytesPerSecond' | 'followerBytesPerSecond' | 'nowMs', number>>,
  ): void {
    const growth = this.#growthOf(partition);
    const backlogBytes = Math.max(0, bytes - growth.creditBytes);
    growth.creditBytes -= bytes - backlogBytes;
    const theirs = this.#followers.get(follower) ?? new Pace(moveThrottleSlackMs);
    this.#followers.set(follower, theirs);
    theirs.record(backlogBytes, followerBytesPerSecond, nowMs);
    this.#own.record(backlogBytes, bytesPerSecond, nowMs);
  }

  #growthOf(partition: MovedPartition): Growth {
    const { leaderEpoch } = partition.state;
    const sizeBytes = partition.log?.sizeBytes ?? 0;
    const known = this.#growths.get(partition);
    const growth = known?.leaderEpoch === leaderEpoch ? known : { leaderEpoch, sizeBytes, creditBytes: 0 };
    growth.creditBytes += Math.max(0, sizeBytes - growth.sizeBytes);
    growth.sizeBytes = sizeBytes;
    if (growth !== known) this.#growths.set(partition, growth);
    return growth;
  }
}
