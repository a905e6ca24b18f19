/**
 * The replication state of one follower, as the leader sees it.
 *
 * ```
 *            accepted                       entries were compacted
 *  probe ----------------> replicate     probe -------------------> snapshot
 *    ^ <----------------------'            ^ <-------------------------'
 *        rejected, lost, silent                accepted, silent
 * ```
 *
 * - **probe**: the leader searches the last matching entry, with one message at a time.
 * - **replicate**: the leader sends messages without waiting for responses, up to the limit of in-flight messages.
 * - **snapshot**: the leader sends a snapshot in chunks, and no entries.
 *
 * INV-RAFT-PROG-1: match < next. INV-RAFT-PROG-2: match <= last index of the leader.
 */
import { type LogIndex, type NodeId, noIndex, plus } from '../ids.ts';
import type { Snapshot } from '../log/snapshot.ts';
import { FlightWindow } from './flight-window.ts';
import type { RaftLimits } from './options.ts';

export interface Progress {
  readonly id: NodeId;
  mode: 'probe' | 'replicate' | 'snapshot';
  /** The last index that the follower has confirmed as durable. */
  match: LogIndex;
  /** The next entry to send. */
  next: LogIndex;
  /** In mode `probe`: a message is in flight or was lost. The response to the next heartbeat ends the wait. */
  awaitsProbeReply: boolean;
  /** A message may have been lost, so the leader sends an append even without entries. */
  mustSendAppend: boolean;
  /** `match` when the last heartbeat was sent. */
  matchAtHeartbeat: LogIndex;
  readonly window: FlightWindow;
  /** The last commit index sent to the follower. */
  sentCommit: LogIndex;
  /** The tick of its last message. */
  lastContactAt: number;
  /** The last round of heartbeats with a response. */
  round: number;
  /** Set in mode `snapshot`. */
  transfer: SnapshotTransfer | undefined;
}

/** The transfer of a snapshot to a follower. */
export interface SnapshotTransfer {
  readonly snapshot: Snapshot;
  /** Bytes that the follower has confirmed as durable. */
  confirmed: number;
  /** Bytes that were sent. */
  sent: number;
  /** The tick of the last progress. */
  movedAt: number;
  /** Whether the leader has dropped chunks before sending them. */
  wasDropped: boolean;
  /** Whether the leader cannot read the snapshot. */
  isUnreadable: boolean;
}

/** The initial state of a follower. */
export function openProgress(id: NodeId, lastIndex: LogIndex, now: number, limits: RaftLimits): Progress {
  return {
    id,
    mode: 'probe',
    match: noIndex,
    next: plus(lastIndex, 1),
    awaitsProbeReply: false,
    mustSendAppend: false,
    matchAtHeartbeat: noIndex,
    window: new FlightWindow(limits.appendsInFlightMax, limits.appendBytesInFlightMax),
    sentCommit: noIndex,
    lastContactAt: now,
    round: 0,
    transfer: undefined,
  };
}

/** Changes to mode `probe`, starting at `next`. */
export function probeFrom(progress: Progress, next: LogIndex): void {
  progress.mode = 'probe';
  progress.next = next;
  progress.awaitsProbeReply = false;
  progress.mustSendAppend = false;
  progress.transfer = undefined;
  progress.window.clear();
}

/** Changes to mode `replicate`, because the logs match up to `match`. */
export function replicateFrom(progress: Progress): void {
  progress.mode = 'replicate';
  progress.next = plus(progress.match, 1);
  progress.awaitsProbeReply = false;
  progress.transfer = undefined;
  progress.window.clear();
}

/** Changes to mode `snapshot`. */
export function transferSnapshot(progress: Progress, snapshot: Snapshot, now: number): void {
  progress.mode = 'snapshot';
  progress.transfer = { snapshot, confirmed: 0, sent: 0, movedAt: now, wasDropped: false, isUnreadable: false };
  progress.window.clear();
}
