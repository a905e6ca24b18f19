/** Receives a snapshot: stores its chunks, requests a check of the whole, and then installs it atomically. */
import type { LogIndex } from '../ids.ts';
import type { Snapshot } from '../log/snapshot.ts';
import type { SnapshotChunk } from '../messages/message.ts';
import { commitTo } from '../replication/commit.ts';
import { committedMatch, detectForkInSnapshot } from '../replication/fork.ts';
import { IncomingSnapshot } from '../state/incoming-snapshot.ts';
import type { RaftState } from '../state/raft-state.ts';
import { send } from '../state/send.ts';
import { replaceLog } from '../transitions/change-log.ts';

/** Handles a chunk of the current leader (Raft §7, Figure 13). */
export function onSnapshotChunk(raft: RaftState, chunk: SnapshotChunk): void {
  const { snapshot } = chunk;
  if (snapshot.term > chunk.term || detectForkInSnapshot(raft, snapshot)) return;
  if (!raft.rules.isNewSnapshot(snapshot, raft.commit)) {
    accept(raft, chunk.from, committedMatch(raft, snapshot.index));
    return;
  }
  if (raft.rules.keepsLog(raft.log.holds(snapshot))) {
    commitTo(raft, snapshot.index);
    accept(raft, chunk.from, snapshot.index);
    return;
  }
  const incoming = incomingOf(raft, chunk);
  if (incoming?.take(chunk) === true) {
    raft.effects.chunksToStore.push({ snapshot, offset: chunk.offset, bytes: chunk.bytes });
  }
  send(raft, chunk.from, { kind: 'snapshotReply', index: snapshot.index, received: incoming?.received ?? 0 });
}

/** The writes up to this number are durable. If they contain the last chunk, requests the check of the snapshot. */
export function onChunksDurable(raft: RaftState, number: number): void {
  const { incoming, effects } = raft;
  if (incoming?.completeWith === undefined || incoming.isVerifying || incoming.completeWith > number) return;
  incoming.isVerifying = true;
  effects.verify = incoming.snapshot;
}

/**
 * Handles the result of the snapshot check. It is ignored if another leader has started to send its own snapshot
 * meanwhile. If the snapshot is not readable, it is discarded, and the leader gets a reply with 0 received bytes. The
 * leader waits before it sends a snapshot again.
 */
export function onVerified(raft: RaftState, snapshot: Snapshot, isSound: boolean): void {
  const { incoming, effects } = raft;
  if (incoming?.snapshot !== snapshot || !incoming.isVerifying) return;
  raft.incoming = undefined;
  if (!isSound) {
    if (raft.leader !== undefined)
      send(raft, raft.leader, { kind: 'snapshotReply', index: snapshot.index, received: 0 });
    return;
  }
  // The log may have grown during the check. Entries that were confirmed meanwhile must stay.
  if (raft.rules.keepsLog(raft.log.holds(snapshot))) commitTo(raft, snapshot.index);
  else if (raft.rules.isNewSnapshot(snapshot, raft.commit)) {
    replaceLog(raft, snapshot);
    effects.install = snapshot;
  }
  if (raft.leader !== undefined) accept(raft, raft.leader, raft.commit);
}

/** The writes up to this number are durable. If they contain an installation, the snapshot is restored. */
export function onInstalled(raft: RaftState, number: number): void {
  const { installing } = raft.effects;
  if (installing === undefined || installing.number > number) return;
  raft.effects.installing = undefined;
  raft.effects.restore = installing.snapshot;
  raft.applying = installing.snapshot.index;
}

function incomingOf(raft: RaftState, chunk: SnapshotChunk): IncomingSnapshot | undefined {
  if (raft.incoming?.isOf(chunk) === true) return raft.incoming;
  if (chunk.offset > 0) return undefined;
  raft.incoming = new IncomingSnapshot(chunk);
  return raft.incoming;
}

function accept(raft: RaftState, leader: SnapshotChunk['from'], match: LogIndex): void {
  send(raft, leader, { kind: 'appendAccepted', match });
}
