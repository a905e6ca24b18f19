/** Sends a snapshot, a few chunks at a time. */
import { type LogIndex, plus } from '../ids.ts';
import type { SnapshotReply } from '../messages/message.ts';
import { type Progress, probeFrom, type SnapshotTransfer, transferSnapshot } from '../state/progress.ts';
import type { LeaderState, RaftState } from '../state/raft-state.ts';

/** Sends chunks up to the limit of chunks in flight. */
export function sendChunks(raft: RaftState, progress: Progress): void {
  const { transfer } = progress;
  if (transfer === undefined) return;
  const { snapshotChunkBytes, snapshotChunksInFlightMax } = raft.settings.limits;
  const { snapshot } = transfer;
  const end = Math.min(transfer.confirmed + snapshotChunkBytes * snapshotChunksInFlightMax, snapshot.bytes);
  while (transfer.sent < end) {
    const offset = transfer.sent;
    const length = Math.min(snapshotChunkBytes, snapshot.bytes - offset);
    raft.effects.chunksToSend.push({ from: raft.id, to: progress.id, term: raft.term, snapshot, offset, length });
    transfer.sent += length;
  }
}

/**
 * Handles the number of bytes that the follower has received. It may be lower than before, because the follower may
 * have crashed. If the follower had the whole snapshot and now reports 0 bytes, it could not read the snapshot, or
 * crashed while it installed it. The leader then sends a newer snapshot if there is one. Otherwise it sends the same
 * one again after the next stall, which avoids a busy loop.
 */
export function onSnapshotReply(raft: RaftState, leader: LeaderState, reply: SnapshotReply): void {
  const progress = leader.progress.get(reply.from);
  const transfer = progress?.transfer;
  if (progress === undefined || transfer === undefined || transfer.snapshot.index !== reply.index) return;
  if (reply.received > transfer.snapshot.bytes) return;
  if (reply.received === 0 && transfer.confirmed === transfer.snapshot.bytes) {
    if (isOutdated(raft, transfer)) transferSnapshot(progress, raft.snapshot, raft.now);
    else transfer.confirmed = 0;
    return;
  }
  if (reply.received > transfer.confirmed) transfer.movedAt = raft.now;
  if (reply.received < transfer.confirmed) transfer.sent = reply.received;
  transfer.confirmed = reply.received;
  transfer.sent = Math.max(transfer.sent, reply.received);
}

/**
 * The leader cannot read the snapshot, so it sends a newer one. If there is none yet, it tries the same one again after
 * each stall.
 */
export function onUnreadable(raft: RaftState, progress: Progress, index: LogIndex): void {
  const { transfer } = progress;
  if (transfer === undefined || transfer.snapshot.index !== index) return;
  if (isOutdated(raft, transfer)) transferSnapshot(progress, raft.snapshot, raft.now);
  else transfer.isUnreadable = true;
}

/**
 * Called at each heartbeat. Chunks and replies may be lost. If there was no progress for an election timeout, the
 * leader sends the unconfirmed chunks again. If all are confirmed, it sends the last chunk again, and the reply shows
 * whether the follower is still checking the snapshot, has installed it, or has discarded it.
 *
 * A newer snapshot replaces the current one only if the leader cannot read the current one. Otherwise a slow follower
 * would start again and again. If the follower does not respond, the transfer ends, so that its snapshot can be
 * deleted.
 */
export function suspectStall(raft: RaftState, progress: Progress): void {
  const { transfer } = progress;
  if (transfer === undefined) return;
  const { electionTicks } = raft.settings;
  if (raft.now - progress.lastContactAt >= electionTicks) {
    probeFrom(progress, plus(progress.match, 1));
    return;
  }
  const isAllThere = transfer.confirmed === transfer.snapshot.bytes;
  if (transfer.wasDropped && !isAllThere) transfer.sent = transfer.confirmed;
  transfer.wasDropped = false;
  if (raft.now - transfer.movedAt < electionTicks) return;
  transfer.movedAt = raft.now;
  if (isAllThere) transfer.sent = Math.max(0, transfer.confirmed - raft.settings.limits.snapshotChunkBytes);
  else if (transfer.isUnreadable && isOutdated(raft, transfer)) transferSnapshot(progress, raft.snapshot, raft.now);
  else transfer.sent = transfer.confirmed;
}

function isOutdated(raft: RaftState, { snapshot }: SnapshotTransfer): boolean {
  return raft.snapshot.index > snapshot.index;
}
