import { leaderEpochsPerGeneration } from '@ottla/metadata-core';

/**
 * Whether a replica was removed from this broker after the last record of its log. A removal begins a new leader epoch. If the
 * metadata was restored from a copy, it may be older than the log. Its epochs are then `leaderEpochsPerGeneration` above those of
 * the copy, which the log may have left behind by some epochs. No partition has half as many in one generation.
 */
export function wasRemovedAfter(lastEpoch: number, leaderEpoch: number): boolean {
  return lastEpoch < leaderEpoch && leaderEpoch - lastEpoch < leaderEpochsPerGeneration / 2;
}
