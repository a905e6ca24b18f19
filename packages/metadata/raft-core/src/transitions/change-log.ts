/**
 * The three changes of a log: append, truncate, and replace by a snapshot. Each also updates the memberships and the
 * durable index, which depend on the log.
 */
import { assert } from '@ottla/base';
import type { LogIndex, NodeId } from '../ids.ts';
import { lower, plus } from '../ids.ts';
import { bytesOf, type Entry } from '../log/entry.ts';
import type { Snapshot } from '../log/snapshot.ts';
import { type Membership, membersOf } from '../membership/membership.ts';
import { openProgress } from '../state/progress.ts';
import type { LeaderState, RaftState } from '../state/raft-state.ts';

/** An entry before it has an index and a term. */
export type EntryContent =
  | { readonly kind: 'command'; readonly bytes: Uint8Array }
  | { readonly kind: 'noop' }
  | { readonly kind: 'membership'; readonly membership: Membership };

/** Appends an entry. A membership applies immediately, before it is committed (Raft §6). */
export function appendEntry(raft: RaftState, entry: Entry): void {
  raft.log.append(entry);
  if (entry.kind === 'membership') raft.memberships.append(entry.index, entry.membership);
}

/** As leader: appends an entry of the current term. Returns its index. */
export function appendAsLeader(raft: RaftState, leader: LeaderState, content: EntryContent): LogIndex {
  const entry: Entry = { ...content, index: plus(raft.log.lastIndex, 1), term: raft.term };
  appendEntry(raft, entry);
  leader.openBytes += bytesOf(entry);
  if (entry.kind === 'membership') trackNewMembers(raft, leader);
  return entry.index;
}

/**
 * Removes the entry at `index`, which differs from the leader's, and all later ones. Committed entries never differ.
 */
export function truncateFrom(raft: RaftState, index: LogIndex): void {
  assert(index > raft.commit, 'committed entries are never truncated');
  raft.log.truncateFrom(index);
  raft.durability.truncateFrom(index);
  raft.memberships.truncateFrom(index);
  raft.outbox.retractFrom(index);
  raft.agreed = lower(raft.agreed, plus(index, -1));
}

/** Replaces the whole log by a snapshot. */
export function replaceLog(raft: RaftState, snapshot: Snapshot): void {
  raft.outbox.retractFrom(plus(raft.commit, 1));
  raft.log.reset({ index: snapshot.index, term: snapshot.term });
  raft.durability.reset(snapshot.index);
  raft.memberships.reset(snapshot.index, snapshot.membership);
  raft.commit = snapshot.index;
  raft.snapshot = snapshot;
}

/** As leader: begins to send the log to new members. */
export function trackNewMembers(raft: RaftState, leader: LeaderState): void {
  for (const id of recipientsOf(raft)) {
    if (id === raft.id || leader.progress.has(id)) continue;
    leader.progress.set(id, openProgress(id, raft.log.lastIndex, raft.now, raft.settings.limits));
  }
}

/**
 * The nodes that get the log: the members of the last committed membership and of all later ones. So a removed member
 * gets entries until its removal is committed, and learns about it.
 */
export function recipientsOf(raft: RaftState): ReadonlySet<NodeId> {
  return new Set(raft.memberships.since(raft.commit).flatMap(membersOf));
}
