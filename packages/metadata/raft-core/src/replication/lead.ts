/** The leader's part of log replication: it handles the responses of followers. */
import { higher, lower, noIndex, plus } from '../ids.ts';
import type { AppendAccepted, AppendRejected, HeartbeatReply } from '../messages/message.ts';
import { type Progress, probeFrom, replicateFrom } from '../state/progress.ts';
import type { LeaderState, RaftState } from '../state/raft-state.ts';
import { advanceCommit } from './commit.ts';

export function onAppendAccepted(raft: RaftState, leader: LeaderState, reply: AppendAccepted): void {
  const progress = leader.progress.get(reply.from);
  if (progress === undefined || reply.match > raft.log.lastIndex) return;
  const hasMoved = reply.match > progress.match;
  progress.match = higher(progress.match, reply.match);
  if (progress.mode === 'replicate') {
    progress.next = higher(progress.next, plus(progress.match, 1));
    progress.window.confirmUpTo(progress.match);
  } else if (progress.mode === 'probe' || progress.match >= raft.log.base.index) replicateFrom(progress);
  else if (hasInstalled(progress)) probeFrom(progress, plus(progress.match, 1));
  if (hasMoved) advanceCommit(raft, leader);
}

/**
 * Whether the follower has installed the snapshot. The leader's log may start after it by now; then a newer snapshot
 * follows.
 */
function hasInstalled(progress: Progress): boolean {
  return progress.transfer !== undefined && progress.match >= progress.transfer.snapshot.index;
}

/**
 * Returns to the last index at which the logs may match. Both sides skip whole terms (Raft §5.3); `reject` in
 * `follow.ts` has an example.
 */
export function onAppendRejected(raft: RaftState, leader: LeaderState, reply: AppendRejected): void {
  const progress = leader.progress.get(reply.from);
  if (progress === undefined || progress.mode === 'snapshot') return;
  if (reply.rejected <= progress.match) {
    onLostEntries(raft, progress, reply);
    return;
  }
  if (progress.mode === 'probe' && reply.rejected !== plus(progress.next, -1)) return;
  const agreed = raft.log.lastPossibleMatch(reply.hint.index, reply.hint.term).index;
  const next = lower(reply.rejected, plus(agreed, 1));
  probeFrom(progress, higher(next, plus(progress.match, 1)));
}

/**
 * Handles a follower that rejects an index which it has confirmed before. It has lost entries, or has not compared its
 * log since its start. If the leader's log contains the hint, `match` goes back to it, otherwise to 0. The commit index
 * stays, and the entries are sent again. A delayed old rejection has the same effect and costs one or two messages.
 */
function onLostEntries(raft: RaftState, progress: Progress, { hint }: AppendRejected): void {
  const isHeld = raft.log.holds(hint);
  if (isHeld && hint.index >= progress.match) {
    progress.mustSendAppend = progress.mode === 'replicate';
    return;
  }
  progress.match = isHeld ? hint.index : noIndex;
  probeFrom(progress, plus(raft.log.lastPossibleMatch(hint.index, hint.term).index, 1));
  // Without a match, wait for the next heartbeat. Otherwise a follower with inconsistent responses would cause a busy
  // loop.
  progress.awaitsProbeReply = !isHeld;
}

export function onHeartbeatReply(leader: LeaderState, reply: HeartbeatReply): void {
  const progress = leader.progress.get(reply.from);
  if (progress === undefined) return;
  progress.round = Math.max(progress.round, reply.round);
  progress.awaitsProbeReply = false;
}
