/**
 * Limits the rate at which a leader copies replicas that the automatic balancer moves. It is derived from a partition's reassignment, so it
 * begins and ends with the move, and there is nothing to clean up.
 */
import { type BrokerId, Pace } from '@ottla/base';
import { moveReadsPerSecondMin, moveThrottleSlackMs, replicaReadBytes } from '../limits.ts';
import { GrowthCredits, type MovedPartition } from './growth-credits.ts';

/** At a low rate the reads are smaller, so that the copy grows steadily. */
export function moveReadBytes(bytesPerSecond: number): number {
  return Math.min(replicaReadBytes, Math.ceil(bytesPerSecond / moveReadsPerSecondMin));
}

export class MoveThrottle {
  readonly #own = new Pace(moveThrottleSlackMs);
  readonly #followers = new Map<BrokerId, Pace>();
  /** Exempts the bytes that producers have added during the move, so that only the backlog is throttled. */
  readonly #credits = new GrowthCredits();

  delayMs(partition: MovedPartition, follower: BrokerId, bytesPerSecond: number, nowMs: number): number {
    if (this.#credits.creditBytes(partition, follower, nowMs) >= moveReadBytes(bytesPerSecond)) return 0;
    return Math.max(this.#own.delayMs(nowMs), this.#followers.get(follower)?.delayMs(nowMs) ?? 0);
  }

  /** Counts sent bytes. `followerBytesPerSecond` is this leader's share of the follower's rate, which its leaders divide equally. */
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
    const backlogBytes = this.#credits.spend(partition, follower, bytes, nowMs);
    const theirs = this.#followers.getOrInsertComputed(follower, () => new Pace(moveThrottleSlackMs));
    theirs.record(backlogBytes, followerBytesPerSecond, nowMs);
    this.#own.record(backlogBytes, bytesPerSecond, nowMs);
  }
}
