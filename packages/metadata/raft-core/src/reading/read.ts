/**
 * Linearizable reads (dissertation 6.4). The read index is at least the index of each entry that was acknowledged
 * before the read.
 */
import { reachedByQuorum } from '../membership/quorum.ts';
import type { ReadReply, ReadRequest } from '../messages/message.ts';
import { sendHeartbeats } from '../replication/send-appends.ts';
import { hasCommittedInOwnTerm, type LeaderState, type RaftState } from '../state/raft-state.ts';
import { send } from '../state/send.ts';
import type { ConfirmedRead } from '../state/waiting-reads.ts';
import { refuseForwardedReads, refuseRead } from '../transitions/refuse-reads.ts';

/** `accepted`: a later `Ready` contains the outcome of `read`. */
export type ReadResult =
  | { readonly kind: 'accepted'; readonly read: number }
  | { readonly kind: 'refused'; readonly reason: 'noLeader' | 'busy' };

/** Begins a read for a client of this node. */
export function beginRead(raft: RaftState): ReadResult {
  const { limits, electionTicks } = raft.settings;
  if (raft.leader === undefined) return { kind: 'refused', reason: 'noLeader' };
  const waiting = raft.role.kind === 'leader' ? raft.role.reads.waiting : raft.forwardedReads.waiting;
  if (waiting >= limits.readsWaitingMax) return { kind: 'refused', reason: 'busy' };
  raft.lastRead += 1;
  const read = raft.lastRead;
  if (raft.role.kind === 'leader') raft.role.reads.add({ kind: 'own', read });
  else {
    raft.forwardedReads.add(read, raft.now + electionTicks);
    send(raft, raft.leader, { kind: 'readRequest', life: raft.life, read });
  }
  return { kind: 'accepted', read };
}

/** Begins a read for a client of another node. */
export function onReadRequest(raft: RaftState, request: ReadRequest): void {
  const { from, life, read } = request;
  const origin = { kind: 'forwarded', from, life, read } as const;
  const hasRoom = raft.role.kind === 'leader' && raft.role.reads.waiting < raft.settings.limits.readsWaitingMax;
  if (raft.role.kind === 'leader' && hasRoom) raft.role.reads.add(origin);
  else refuseRead(raft, origin);
}

/** Handles the leader's reply. Replies to an earlier start of this node, and repeated ones, are ignored. */
export function onReadReply(raft: RaftState, reply: ReadReply): void {
  if (reply.life !== raft.life || !raft.forwardedReads.settle(reply.read)) return;
  if (reply.index === undefined) {
    refuseForwardedReads(raft, [reply.read]);
    return;
  }
  raft.effects.reads.push({ kind: 'readable', read: reply.read, index: reply.index });
}

/** Called once per turn. All new reads share one round of heartbeats. */
export function serveReads(raft: RaftState, leader: LeaderState): void {
  if (leader.reads.hasArrived && raft.rules.mayBeginRead(hasCommittedInOwnTerm(raft, leader))) {
    const round = raft.rules.roundOfRead(leader.round);
    leader.reads.beginRound(round, raft.commit);
    if (round > leader.round) {
      leader.round = round;
      sendHeartbeats(raft, leader);
    }
  }
  confirmReads(raft, leader);
}

/** Confirms the reads of a round when a quorum has responded to it. These nodes knew no newer leader. */
export function confirmReads(raft: RaftState, leader: LeaderState): void {
  if (leader.reads.waiting === 0) return;
  const reached = reachedByQuorum(raft.rules.groupsOf(raft.memberships.current), (id) =>
    id === raft.id ? leader.round : (leader.progress.get(id)?.round ?? 0),
  );
  for (const confirmed of leader.reads.confirm(reached ?? 0)) respondToRead(raft, confirmed);
}

function respondToRead(raft: RaftState, { origin, index }: ConfirmedRead): void {
  if (origin.kind === 'own') raft.effects.reads.push({ kind: 'readable', read: origin.read, index });
  else send(raft, origin.from, { kind: 'readReply', life: origin.life, read: origin.read, index });
}
