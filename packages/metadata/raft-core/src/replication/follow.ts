/** The follower's part of log replication: it compares its log with the leader's and appends new entries. */
import { higher, type LogIndex, lower, plus } from '../ids.ts';
import type { Entry } from '../log/entry.ts';
import type { Append, CommitNotice, Heartbeat } from '../messages/message.ts';
import type { RaftState } from '../state/raft-state.ts';
import { send } from '../state/send.ts';
import { appendEntry, truncateFrom } from '../transitions/change-log.ts';
import { commitTo } from './commit.ts';
import { committedMatch, detectForkInAppend } from './fork.ts';

/** Raft Figure 2, AppendEntries, for a message of the current term. Only this function compares the two logs. */
export function onAppend(raft: RaftState, append: Append): void {
  if (!isWellFormed(append) || detectForkInAppend(raft, append)) return;
  const end = plus(append.previous.index, append.entries.length);
  if (append.previous.index < raft.commit) {
    send(raft, append.from, { kind: 'appendAccepted', match: committedMatch(raft, end) });
    return;
  }
  if (!raft.log.holds(append.previous)) {
    reject(raft, append.from, append.previous.index, append.previous.term);
    return;
  }
  takeEntries(raft, append.entries);
  raft.agreed = higher(raft.agreed, end);
  commitTo(raft, raft.rules.followerCommit(append.commit, end, raft.log.lastIndex));
  send(raft, append.from, { kind: 'appendAccepted', match: end });
}

/**
 * A heartbeat has a commit index, but no previous entry to compare. The follower commits only up to `agreed`, the last
 * index at which its log is known to match the leader's. If the commit index is higher, the follower has lost entries,
 * or has not compared its log since its start. It then rejects with its last entry, and the leader starts to probe
 * (etcd #16220).
 */
export function onHeartbeat(raft: RaftState, heartbeat: Heartbeat): void {
  const { commit } = heartbeat;
  if (!commitIfAgreed(raft, commit))
    send(raft, heartbeat.from, { kind: 'appendRejected', rejected: commit, hint: raft.log.last });
  send(raft, heartbeat.from, { kind: 'heartbeatReply', round: heartbeat.round });
}

/** Commits like a heartbeat, but sends no response. The next heartbeat repeats the commit index. */
export function onCommitNotice(raft: RaftState, notice: CommitNotice): void {
  commitIfAgreed(raft, notice.commit);
}

/** Commits up to `commit` if the log is known to match there. Returns whether it did. */
function commitIfAgreed(raft: RaftState, commit: LogIndex): boolean {
  commitTo(raft, raft.rules.followerCommit(commit, raft.agreed, raft.log.lastIndex));
  return commit <= raft.commit;
}

/**
 * Rejects an append whose previous entry is not in the log. The hint is the last entry that may be in both logs. An
 * example:
 *
 * ```
 * index      1 2 3 4 5 6 7 8 9
 * leader     1 3 3 3 5 5 5 5 5   terms of the entries
 * follower   1 1 1 1 2 2
 * ```
 *
 * The leader sends previous = index 9, term 5. The follower has no entry 9. Its entry 6 has term 2, which is not higher
 * than 5, so the hint is index 6, term 2. In the leader's log, the entries 6 to 2 have terms higher than 2 and cannot
 * match. The leader continues with previous = index 1, term 1, which matches. One rejection was enough for eight
 * entries.
 */
function reject(raft: RaftState, to: Append['from'], rejected: LogIndex, term: Append['term']): void {
  const hint = raft.log.lastPossibleMatch(lower(rejected, raft.log.lastIndex), term);
  send(raft, to, { kind: 'appendRejected', rejected, hint });
}

/**
 * Appends new entries. Equal entries stay, and so do the entries after them, because a delayed message may contain only
 * old ones.
 */
function takeEntries(raft: RaftState, entries: readonly Entry[]): void {
  for (const entry of entries) {
    const own = raft.log.termAt(entry.index);
    if (raft.rules.conflicts(own, entry.term)) truncateFrom(raft, entry.index);
    if (entry.index > raft.log.lastIndex) appendEntry(raft, entry);
  }
}

/** Validates received entries: no gap, no decreasing terms, and no term higher than that of the message. */
function isWellFormed(append: Append): boolean {
  let { index, term } = append.previous;
  for (const entry of append.entries) {
    if (entry.index !== index + 1 || entry.term < term) return false;
    ({ index, term } = entry);
  }
  return term <= append.term;
}
