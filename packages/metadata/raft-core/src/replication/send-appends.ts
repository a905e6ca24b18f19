/** Sends log entries to the followers, once per turn, up to the limit of entries in flight. */
import { higher, lower, plus } from '../ids.ts';
import { bytesOf, type Entry, type EntryId } from '../log/entry.ts';
import { type Progress, probeFrom, transferSnapshot } from '../state/progress.ts';
import type { LeaderState, RaftState } from '../state/raft-state.ts';
import { send } from '../state/send.ts';
import { sendChunks } from './send-chunks.ts';

export function sendAppends(raft: RaftState, leader: LeaderState): void {
  for (const progress of leader.progress.values()) sendTo(raft, progress);
}

/** Sends a round of heartbeats (Raft §5.2). The responses also confirm reads. */
export function sendHeartbeats(raft: RaftState, leader: LeaderState): void {
  for (const progress of leader.progress.values()) {
    const commit = raft.rules.sentCommit(raft.commit, progress.match);
    send(raft, progress.id, { kind: 'heartbeat', commit, round: leader.round });
  }
}

/** If the follower has confirmed nothing since the last heartbeat, entries may be lost. An append will show it. */
export function suspectLosses(raft: RaftState, progress: Progress): void {
  const isBehind = progress.match < raft.log.lastIndex;
  if (progress.mode === 'replicate' && isBehind && progress.match === progress.matchAtHeartbeat)
    progress.mustSendAppend = isResponsive(raft, progress);
  progress.matchAtHeartbeat = progress.match;
}

/** Whether the follower has responded within an election timeout. Otherwise it gets no snapshot. */
export function isResponsive(raft: RaftState, progress: Progress): boolean {
  return raft.now - progress.lastContactAt < raft.settings.electionTicks;
}

/** Sends entries, snapshot chunks or the commit index to one follower. */
export function sendTo(raft: RaftState, progress: Progress): void {
  while (progress.mode !== 'snapshot' && mustSend(raft, progress)) {
    const term = raft.log.termAt(plus(progress.next, -1));
    if (term === undefined) beginTransfer(raft, progress);
    else sendAppend(raft, progress, { index: plus(progress.next, -1), term });
  }
  if (progress.mode === 'snapshot') sendChunks(raft, progress);
  if (progress.mode === 'replicate') sendCommit(raft, progress);
}

/** Sends the commit index in a message of its own if no append has contained it. */
function sendCommit(raft: RaftState, progress: Progress): void {
  const commit = raft.rules.sentCommit(raft.commit, progress.match);
  if (commit <= progress.sentCommit) return;
  progress.sentCommit = commit;
  send(raft, progress.id, { kind: 'commitNotice', commit });
}

function mustSend(raft: RaftState, progress: Progress): boolean {
  if (progress.mode === 'probe') return !progress.awaitsProbeReply;
  if (progress.mustSendAppend) return true;
  return progress.window.hasRoom && progress.next <= raft.log.lastIndex;
}

function sendAppend(raft: RaftState, progress: Progress, previous: EntryId): void {
  const { log, settings } = raft;
  const mayCarry = progress.mode === 'probe' || progress.window.hasRoom;
  const end = plus(log.lastIndex, 1);
  const entries = mayCarry ? log.slice(progress.next, end, settings.limits.appendBytesMax) : [];
  send(raft, progress.id, { kind: 'append', previous, entries, commit: raft.commit });
  progress.mustSendAppend = false;
  progress.sentCommit = higher(progress.sentCommit, lower(raft.commit, plus(previous.index, entries.length)));
  if (progress.mode === 'probe') progress.awaitsProbeReply = true;
  else noteFlight(progress, entries);
}

function noteFlight(progress: Progress, entries: readonly Entry[]): void {
  const last = entries.at(-1);
  if (last === undefined) return;
  progress.next = plus(last.index, 1);
  progress.window.add(
    last.index,
    entries.reduce((sum, entry) => sum + bytesOf(entry), 0),
  );
}

/**
 * The follower needs entries that were compacted, so it gets a snapshot. If it does not respond, the leader first waits
 * for a heartbeat reply.
 */
function beginTransfer(raft: RaftState, progress: Progress): void {
  if (isResponsive(raft, progress)) {
    transferSnapshot(progress, raft.snapshot, raft.now);
    return;
  }
  probeFrom(progress, progress.next);
  progress.awaitsProbeReply = true;
}
