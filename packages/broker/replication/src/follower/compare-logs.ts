/**
 * Compares the log of a follower with that of its leader by leader epochs (KIP-101, KIP-279, KIP-320). High watermarks play no
 * part: a replica may know one that is too old, and would then remove committed records.
 *
 * The follower reports the epoch of its last record and the end of its log. The leader responds with the end of that epoch in its
 * own log, or of the last epoch before it. The follower truncates its log there and reports again. Each round removes at least one
 * record, so this ends. A follower that was away for so long that it has missed the deletion of records copies the whole log again.
 */
import type { LeaderEpoch, Offset } from '@ottla/base';

/** The part of a log that these rules read. */
export interface EpochHistory {
  readonly startOffset: Offset;
  readonly endOffset: Offset;
  /** The end of the last tombstone or transaction marker that compaction has removed because of its age. */
  readonly removedTombstonesEnd: Offset;
  /** The epoch of the record at an offset; -1 if unknown. */
  epochOfOffset(offset: Offset): LeaderEpoch;
  /** The largest known epoch that is at most `leaderEpoch`, and its end offset; -1 if there is none. */
  endOffsetForEpoch(leaderEpoch: LeaderEpoch): { readonly leaderEpoch: LeaderEpoch; readonly endOffset: Offset };
}

/** The end of a follower's log. */
export interface ReplicaEnd {
  readonly endOffset: Offset;
  /** The epoch of the last record; -1 if the log has none. */
  readonly lastEpoch: LeaderEpoch;
  /** The end of the removed tombstones that the follower knows. */
  readonly removedTombstonesEnd: Offset;
}

/** The offset up to which the leader's log agrees with the follower's, as far as one round can tell. */
export interface Divergence {
  /** Negative: the logs have nothing in common, or `missedTombstones`. The follower removes everything and begins at `endOffset`. */
  readonly leaderEpoch: LeaderEpoch;
  readonly endOffset: Offset;
}

const noEpoch = -1 as LeaderEpoch;

/** The follower copies the log again, although the leader lacks none of its records. Earlier versions treat it like -1. */
export const missedTombstones: LeaderEpoch = -2 as LeaderEpoch;

/** Whether the log of a follower may continue that of its leader. */
export function mayHaveMore(follower: ReplicaEnd, leader: ReplicaEnd): boolean {
  if (follower.lastEpoch < 0 || follower.lastEpoch < leader.lastEpoch) return false;
  return follower.endOffset > leader.endOffset || (leader.lastEpoch >= 0 && follower.lastEpoch > leader.lastEpoch);
}

/** The end that a follower reports. An epoch in which this log got no record does not count, because the leader may not know it. */
export function replicaEndOf(log: EpochHistory): ReplicaEnd {
  const { startOffset, endOffset, removedTombstonesEnd } = log;
  const lastEpoch = endOffset > startOffset ? log.epochOfOffset((endOffset - 1) as Offset) : noEpoch;
  return { endOffset, lastEpoch, removedTombstonesEnd };
}

/** On the leader: undefined if the follower may continue at the end of its log. */
export function findDivergence(leader: EpochHistory, follower: ReplicaEnd): Divergence | undefined {
  if (follower.endOffset < leader.startOffset) return { leaderEpoch: noEpoch, endOffset: leader.startOffset };
  if (follower.lastEpoch < 0) {
    if (follower.endOffset <= leader.endOffset) return undefined;
    return { leaderEpoch: noEpoch, endOffset: leader.startOffset };
  }
  if (lacksTombstones(leader, follower)) return { leaderEpoch: missedTombstones, endOffset: leader.startOffset };
  const known = leader.endOffsetForEpoch(follower.lastEpoch);
  if (known.leaderEpoch < 0) return lastBefore(follower.lastEpoch, leader);
  if (known.leaderEpoch === follower.lastEpoch && follower.endOffset <= known.endOffset) return undefined;
  // The leader has forgotten the epochs of deleted records. If epoch 4 ended at 125 and the log starts at 126, it reports 126. A follower
  // that kept its own record 125 would keep its producer state, and could not append the leader's batch from 125 to 130.
  if (leader.startOffset > 0 && known.endOffset <= leader.startOffset)
    return { leaderEpoch: noEpoch, endOffset: leader.startOffset };
  return known;
}

/** The end of the leader's log if all its epochs are older than this one. Otherwise the logs have nothing in common. */
function lastBefore(epoch: LeaderEpoch, leader: EpochHistory): Divergence {
  const { lastEpoch, endOffset } = replicaEndOf(leader);
  return lastEpoch >= 0 && lastEpoch < epoch
    ? { leaderEpoch: lastEpoch, endOffset }
    : { leaderEpoch: noEpoch, endOffset: leader.startOffset };
}

/**
 * Whether compaction has removed tombstones that the follower has never had. Their older records may still be in its log, and would
 * return when it leads. The same applies to transaction markers: their transactions would stay open.
 */
function lacksTombstones({ removedTombstonesEnd }: EpochHistory, follower: ReplicaEnd): boolean {
  return removedTombstonesEnd > Math.max(follower.endOffset, follower.removedTombstonesEnd);
}

/** On the follower: where to truncate the log. Everything from this offset on is removed. */
export function truncationOffset(follower: EpochHistory, { leaderEpoch, endOffset }: Divergence): Offset {
  const own = follower.endOffsetForEpoch(leaderEpoch);
  const agreed = own.leaderEpoch < 0 ? follower.startOffset : Math.min(own.endOffset, endOffset);
  return Math.max(follower.startOffset, Math.min(agreed, follower.endOffset)) as Offset;
}
