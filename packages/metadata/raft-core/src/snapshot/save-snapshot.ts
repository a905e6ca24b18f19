/** Snapshots of this node's own state, and the part of the log that is kept after them. */
import { assert } from '@ottla/base';
import { higher, type LogIndex, lower, plus } from '../ids.ts';
import type { Snapshot } from '../log/snapshot.ts';
import { isResponsive } from '../replication/send-appends.ts';
import type { RaftState } from '../state/raft-state.ts';

/**
 * Index, term and membership for a snapshot of the state after entry `index`. The caller adds `bytes`. Undefined if
 * there is a newer snapshot, durable or not.
 */
export function describeSnapshot(raft: RaftState, index: LogIndex): Omit<Snapshot, 'bytes'> | undefined {
  assert(index <= raft.applying, 'a snapshot covers what was applied');
  const term = raft.log.termAt(index);
  if (term === undefined || index <= raft.snapshot.index) return undefined;
  return { index, term, membership: raft.memberships.at(index) };
}

/**
 * The snapshot is durable. Returns the first entry to keep on the disk; earlier ones may be deleted. Returns undefined
 * if a newer snapshot was installed meanwhile. Then nothing may be deleted, because the installation may not be durable
 * yet.
 */
export function snapshotSaved(raft: RaftState, snapshot: Snapshot): LogIndex | undefined {
  assert(snapshot.index <= raft.applying, 'a snapshot covers what was applied');
  assert(snapshot.bytes > 0, 'a snapshot has bytes');
  if (snapshot.index <= raft.snapshot.index) return undefined;
  raft.snapshot = snapshot;
  raft.log.dropUpTo(lower(dropBound(raft, snapshot), snapshot.index));
  raft.memberships.dropBefore(raft.log.base.index);
  return plus(raft.log.base.index, 1);
}

/**
 * The last entry that can be dropped from the log. Entries that a responsive follower still needs stay; otherwise the
 * follower could need one snapshot after the other. But of the entries before the snapshot only the newest stay, up to
 * `retainedBytesMax`.
 */
function dropBound(raft: RaftState, snapshot: Snapshot): LogIndex {
  const { retainedEntries, retainedBytesMax } = raft.settings.limits;
  let bound = higher(plus(snapshot.index, -retainedEntries), raft.log.base.index);
  const progresses = raft.role.kind === 'leader' ? raft.role.progress.values() : [];
  for (const progress of progresses) {
    if (!isResponsive(raft, progress)) continue;
    bound = lower(bound, higher(progress.match, progress.transfer?.snapshot.index ?? progress.match));
  }
  return raft.log.lastBefore(snapshot.index, higher(bound, raft.log.base.index), retainedBytesMax);
}
