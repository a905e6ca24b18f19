/** Handles a message: first its term, then its content. */
import { unreachable } from '@ottla/base';
import {
  ignoresCandidate,
  isElectable,
  onPreVote,
  onPreVoteReply,
  onVote,
  onVoteReply,
  startElection,
} from '../election/election.ts';
import type { Append, CommitNotice, Heartbeat, Message, SnapshotChunk, TimeoutNow } from '../messages/message.ts';
import { confirmReads, onReadReply, onReadRequest } from '../reading/read.ts';
import { onAppend, onCommitNotice, onHeartbeat } from '../replication/follow.ts';
import { onAppendAccepted, onAppendRejected, onHeartbeatReply } from '../replication/lead.ts';
import { onSnapshotReply } from '../replication/send-chunks.ts';
import { onSnapshotChunk } from '../snapshot/receive-chunks.ts';
import type { LeaderState, RaftState } from '../state/raft-state.ts';
import { send } from '../state/send.ts';
import { becomeFollower, resetElectionTimer } from '../transitions/roles.ts';

type OfLeader = Append | Heartbeat | CommitNotice | SnapshotChunk;
type ToLeader = Extract<Message, { kind: 'appendAccepted' | 'appendRejected' | 'heartbeatReply' | 'snapshotReply' }>;

export function onMessage(raft: RaftState, message: Message): void {
  if (message.kind === 'preVote') {
    onPreVote(raft, message);
    return;
  }
  if (message.kind === 'preVoteReply') {
    onPreVoteReply(raft, message);
    return;
  }
  if (message.term > raft.term) {
    if (message.kind === 'vote' && !message.transfer && ignoresCandidate(raft, message)) return;
    becomeFollower(raft, message.term, undefined);
  }
  if (message.term < raft.term) onOldMessage(raft, message);
  else onCurrentMessage(raft, message);
}

/** Raft §5.1: a server rejects requests with a stale term. Reads do not depend on terms. */
function onOldMessage(raft: RaftState, message: Message): void {
  if (message.kind === 'vote') send(raft, message.from, { kind: 'voteReply', granted: false });
  else if (message.kind === 'readRequest') onReadRequest(raft, message);
  else if (message.kind === 'readReply') onReadReply(raft, message);
  else if (isOfLeader(message)) send(raft, message.from, { kind: 'newerTerm' });
}

function onCurrentMessage(raft: RaftState, message: Exclude<Message, { kind: 'preVote' | 'preVoteReply' }>): void {
  switch (message.kind) {
    case 'append':
    case 'heartbeat':
    case 'commitNotice':
    case 'snapshotChunk':
      onLeadersMessage(raft, message);
      return;
    case 'appendAccepted':
    case 'appendRejected':
    case 'heartbeatReply':
    case 'snapshotReply':
      if (raft.role.kind === 'leader') onFollowersMessage(raft, raft.role, message);
      return;
    case 'vote':
      onVote(raft, message);
      return;
    case 'voteReply':
      onVoteReply(raft, message);
      return;
    case 'timeoutNow':
      onTimeoutNow(raft, message);
      return;
    case 'readRequest':
      onReadRequest(raft, message);
      return;
    case 'readReply':
      onReadReply(raft, message);
      return;
    case 'newerTerm':
      return;
    default:
      return unreachable(message);
  }
}

/**
 * Raft §5.2: the sender leads the current term, so a candidate becomes its follower. A leader ignores it, because a
 * term has one leader.
 */
function onLeadersMessage(raft: RaftState, message: OfLeader): void {
  if (raft.role.kind === 'leader') return;
  if (raft.role.kind !== 'follower' || raft.leader !== message.from) becomeFollower(raft, raft.term, message.from);
  resetElectionTimer(raft);
  if (message.kind === 'append') onAppend(raft, message);
  else if (message.kind === 'heartbeat') onHeartbeat(raft, message);
  else if (message.kind === 'commitNotice') onCommitNotice(raft, message);
  else onSnapshotChunk(raft, message);
}

function onFollowersMessage(raft: RaftState, leader: LeaderState, message: ToLeader): void {
  const progress = leader.progress.get(message.from);
  if (progress !== undefined) progress.lastContactAt = raft.now;
  if (message.kind === 'appendAccepted') onAppendAccepted(raft, leader, message);
  else if (message.kind === 'appendRejected') onAppendRejected(raft, leader, message);
  else if (message.kind === 'snapshotReply') onSnapshotReply(raft, leader, message);
  else {
    onHeartbeatReply(leader, message);
    confirmReads(raft, leader);
  }
}

/** Dissertation 3.10: starts an election at once, as if the election timeout had elapsed. */
function onTimeoutNow(raft: RaftState, message: TimeoutNow): void {
  if (raft.role.kind === 'leader' || raft.role.kind === 'candidate') return;
  if (message.from !== raft.leader || !isElectable(raft)) return;
  resetElectionTimer(raft);
  startElection(raft, true);
}

function isOfLeader(message: Message): message is OfLeader {
  const { kind } = message;
  return kind === 'append' || kind === 'heartbeat' || kind === 'commitNotice' || kind === 'snapshotChunk';
}
