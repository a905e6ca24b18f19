/** Decides whether a connection is too slow or idle for too long. The listener asks once a second. */
import { answerStallMsMax } from '../limits.ts';
import type { CloseReason } from './connection-parts.ts';
import type { FrameReader } from './frame-reader.ts';
import type { FrameWatch } from './frame-watch.ts';
import { Hold } from './holds.ts';

export interface ConnectionState {
  readonly reader: FrameReader;
  readonly watch: FrameWatch;
  readonly holds: number;
  /** Requests whose response is not written yet. */
  readonly inFlight: number;
  /** Bytes in the socket's send buffer. */
  readonly bufferedBytes: number;
  /** `connections.max.idle.ms`. */
  readonly idleMsMax: number;
}

/** Whether other requests wait for the memory of responses, and for that of frames. */
export interface Pressure {
  readonly responses: boolean;
  readonly frames: boolean;
}

/** Why a connection must be closed. */
export interface Overdue {
  readonly reason: CloseReason;
  readonly detail?: string;
}

/** Why the connection must be closed; undefined if it may stay open. */
export function overdue(state: ConnectionState, nowMs: number, othersWait: Pressure): Overdue | undefined {
  const detail = slowFrame(state, nowMs, othersWait.frames);
  if (detail !== undefined) return { reason: 'frameTooSlow', detail };
  if ((state.holds & Hold.output) !== 0) return unreadOutput(state, nowMs, othersWait.responses);
  return isIdle(state, nowMs) ? { reason: 'idle' } : undefined;
}

/**
 * Why the current frame is too slow, or undefined. If other requests wait for the frame's memory, the time also
 * counts while the socket is paused because the client does not read its responses or is over its quota. (The
 * broker's own reasons to pause begin only between two frames.)
 */
function slowFrame({ reader, watch, holds }: ConnectionState, nowMs: number, othersWait: boolean): string | undefined {
  const { granted, filledBytes, inFrame } = reader;
  const slow = othersWait && granted ? watch.tooSlowForOthers(nowMs, filledBytes) : undefined;
  if (slow !== undefined || !inFrame || holds !== 0) return slow;
  return watch.tooSlow(nowMs, filledBytes);
}

/** A client that does not read its responses may stay as long as an idle one, unless other requests need the memory. */
function unreadOutput(state: ConnectionState, nowMs: number, othersWait: boolean): Overdue | undefined {
  const { watch, bufferedBytes, idleMsMax } = state;
  watch.noteBuffered(nowMs, bufferedBytes);
  const silentMs = watch.silentMs(nowMs);
  if (silentMs <= (othersWait ? answerStallMsMax : idleMsMax)) return undefined;
  return {
    reason: 'answersNotTaken',
    detail: `the client read no bytes for ${Math.round(silentMs)} ms, while ${bufferedBytes} bytes of responses were waiting`,
  };
}

function isIdle({ reader, watch, holds, inFlight, idleMsMax }: ConnectionState, nowMs: number): boolean {
  if ((holds & Hold.throttled) !== 0 || inFlight > 0) return false;
  if (reader.inFrame && holds === 0) return false;
  return watch.silentMs(nowMs) > idleMsMax;
}
