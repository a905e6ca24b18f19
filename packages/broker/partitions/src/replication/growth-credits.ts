/**
 * Only the backlog of a move counts for a throttle. Bytes that clients append during the copy are sent in addition, as they will be once the
 * replica is in sync. Otherwise the copy of a partition that grows faster than the rate would never end.
 */
import type { BrokerId } from '@ottla/base';
import type { PartitionState } from '@ottla/metadata-core';
import { movePauseMsMax } from '../limits.ts';

export interface MovedPartition {
  readonly state: PartitionState;
  readonly log?: { readonly sizeBytes: number };
}

interface Growth {
  /** The leader epoch of the move. Its end or cancellation begins a new epoch, which resets the credit. */
  readonly leaderEpoch: number;
  readonly sizeBytes: number;
  readonly measuredAtMs: number;
  /** Bytes that were appended during the copy, and not yet set against sent ones. */
  creditBytes: number;
}

export class GrowthCredits {
  readonly #growths = new WeakMap<MovedPartition, Map<BrokerId, Growth>>();

  /** The bytes that may be sent to this follower regardless of the rate. */
  creditBytes(partition: MovedPartition, follower: BrokerId, nowMs: number): number {
    return this.#measure(partition, follower, nowMs).creditBytes;
  }

  /** Sets sent bytes against the credit. Returns the rest, which counts for the rate. */
  spend(partition: MovedPartition, follower: BrokerId, bytes: number, nowMs: number): number {
    const growth = this.#measure(partition, follower, nowMs);
    const coveredBytes = Math.min(bytes, growth.creditBytes);
    growth.creditBytes -= coveredBytes;
    return bytes - coveredBytes;
  }

  #measure(partition: MovedPartition, follower: BrokerId, nowMs: number): Growth {
    const { leaderEpoch } = partition.state;
    const sizeBytes = partition.log?.sizeBytes ?? 0;
    const followers = this.#growths.get(partition) ?? new Map<BrokerId, Growth>();
    const last = followers.get(follower);
    const continues = last?.leaderEpoch === leaderEpoch && nowMs - last.measuredAtMs <= movePauseMsMax;
    const creditBytes = continues ? last.creditBytes + Math.max(0, sizeBytes - last.sizeBytes) : 0;
    const growth = { leaderEpoch, sizeBytes, measuredAtMs: nowMs, creditBytes };
    this.#growths.set(partition, followers.set(follower, growth));
    return growth;
  }
}
