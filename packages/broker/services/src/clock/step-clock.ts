/**
 * Decides whether a node may trust the clock of its machine. It is pure.
 *
 * An *offset* is wall time minus this node's monotonic time. It stays the same while a clock runs evenly, so a jump is a change of the own
 * offset, and two clocks agree if their offsets do. `nowMs` is monotonic.
 *
 * INV-CLOCK-1: nothing expires between a jump and either its confirmation by a clock that has not jumped, or the end of the wait.
 * INV-CLOCK-2: nothing expires while most of the compared clocks, or half of them, differ from this one.
 */

export interface ClockLimits {
  /** `clock.skew.max.ms`. */
  readonly skewMsMax: number;
  /** `clock.jump.wait.ms`. */
  readonly waitMs: number;
}

export interface ClockState {
  readonly limits: ClockLimits;
  /** Of the machine's clock. */
  offsetMs: number;
  /** A jump that nobody has confirmed. `whileStopped`: it lies between two processes, so it may only be the time of the stop. */
  jump: { readonly fromOffsetMs: number; readonly untilMs: number; readonly whileStopped: boolean } | undefined;
  /** The result of the last comparison. A jump makes it `unknown`, unless there are `none` to compare with. */
  others: 'unknown' | 'none' | 'agree' | { readonly aheadMs: number };
  /** Since when all other brokers are out of service. */
  aloneSinceMs: number | undefined;
  /** The time of the cluster, while this clock may differ from it. */
  clusterOffsetMs: number | undefined;
  /** Whether other clocks have shown that this one is the wrong one. That stays true when their brokers stop. */
  isRefuted: boolean;
}

export interface PeerClock {
  readonly offsetMs: number;
  /** Half of the round trip. */
  readonly errorMs: number;
  /** Whether it waits after a jump itself. Nodes with one wrong time server jump together, and confirm nothing. */
  readonly hasJumped: boolean;
}

export type ClockInput =
  | { readonly kind: 'read'; readonly offsetMs: number }
  /** The last process has trusted a time that is far from the present one. */
  | { readonly kind: 'restarted'; readonly fromOffsetMs: number }
  /** No clock can be asked. With `hasOthers`, the other brokers are only out of service. */
  | { readonly kind: 'alone'; readonly hasOthers: boolean }
  /** The responses to requests that were sent after the last jump. `pending` more may still come. */
  | { readonly kind: 'compared'; readonly peers: readonly PeerClock[]; readonly pending: number };

export function newClockState(limits: ClockLimits, offsetMs: number): ClockState {
  return {
    limits,
    offsetMs,
    jump: undefined,
    others: 'unknown',
    aloneSinceMs: undefined,
    clusterOffsetMs: undefined,
    isRefuted: false,
  };
}

export function stepClock(state: ClockState, input: ClockInput, nowMs: number): void {
  switch (input.kind) {
    case 'read':
      if (isJump(state, input.offsetMs)) jumped(state, input.offsetMs, nowMs);
      state.offsetMs = input.offsetMs;
      break;
    case 'restarted':
      state.jump = { fromOffsetMs: input.fromOffsetMs, untilMs: nowMs + state.limits.waitMs, whileStopped: true };
      break;
    case 'alone':
      alone(state, input.hasOthers, nowMs);
      break;
    case 'compared':
      compared(state, input.peers, input.pending);
  }
  // Waiting proves nothing against another clock. Of two brokers that differ, only the jump tells which one is wrong.
  const mayEndWait = state.others === 'agree' || state.others === 'none' || state.limits.waitMs === 0;
  if (mayEndWait && state.jump !== undefined && nowMs >= state.jump.untilMs) state.jump = undefined;
}

export function isJump(state: ClockState, offsetMs: number): boolean {
  return Math.abs(offsetMs - state.offsetMs) > state.limits.skewMsMax;
}

export function isTrusted({ jump, others }: ClockState): boolean {
  return jump === undefined && (others === 'agree' || others === 'none');
}

/**
 * The offset for the times that the node stores. A clock that is 30 days behind would stamp records and committed offsets so that they expire
 * as soon as it is corrected. Without the time of the cluster, the later one of the two times of a jump counts: it only keeps things longer,
 * and it is the right one on a laptop that wakes up. That also holds for brokers that agree because they share the clock of one machine.
 */
export function stampOffsetMs({ clusterOffsetMs, offsetMs, jump }: ClockState): number {
  return clusterOffsetMs ?? Math.max(offsetMs, jump?.fromOffsetMs ?? offsetMs);
}

function jumped(state: ClockState, offsetMs: number, nowMs: number): void {
  const { skewMsMax, waitMs } = state.limits;
  const fromOffsetMs = state.jump?.fromOffsetMs ?? state.offsetMs;
  const hasReturned = Math.abs(offsetMs - fromOffsetMs) <= skewMsMax;
  if (state.others === 'agree' && waitMs > 0 && !hasReturned) state.clusterOffsetMs = stampOffsetMs(state);
  state.jump = hasReturned ? undefined : { fromOffsetMs, untilMs: nowMs + waitMs, whileStopped: false };
  state.isRefuted = false;
  if (state.others !== 'none') state.others = 'unknown';
}

/** The last broker of a cluster must not fill its disk, so after the wait it counts as a single node, unless its clock is known to be wrong. */
function alone(state: ClockState, hasOthers: boolean, nowMs: number): void {
  state.aloneSinceMs ??= nowMs;
  if (hasOthers && nowMs - state.aloneSinceMs < state.limits.waitMs) return;
  if (state.isRefuted && isJump(state, stampOffsetMs(state))) return;
  state.others = 'none';
  state.isRefuted = false;
  state.clusterOffsetMs = undefined;
}

function compared(state: ClockState, peers: readonly PeerClock[], pending: number): void {
  const near = (offsetMs: number): PeerClock[] =>
    peers.filter((peer) => Math.abs(peer.offsetMs - offsetMs) - peer.errorMs <= state.limits.skewMsMax);
  state.aloneSinceMs = undefined;
  if (peers.length === 0) {
    // Silence changes no verdict, and gives none: a node that is cut off is no single node.
    if (state.others === 'none') state.others = 'unknown';
    return;
  }
  const agreeing = near(state.offsetMs);
  const differing = peers
    .filter((peer) => !agreeing.includes(peer))
    .sort((left, right) => left.offsetMs - right.offsetMs);
  const median = differing[differing.length >> 1];
  if (median === undefined || 1 + agreeing.length > differing.length) {
    // Two wrong clocks of five would be the majority of the first three.
    if (1 + agreeing.length <= differing.length + pending) return;
    state.others = 'agree';
    state.isRefuted = false;
    state.clusterOffsetMs = undefined;
    if (agreeing.some(({ hasJumped }) => !hasJumped)) state.jump = undefined;
    return;
  }
  state.others = { aheadMs: state.offsetMs - median.offsetMs };
  if (2 * near(median.offsetMs).length > 1 + peers.length) {
    state.clusterOffsetMs = median.offsetMs;
    state.isRefuted = true;
  } else breakTie(state, median);
}

/**
 * With one clock against one, the clock that has jumped is more likely wrong. A long stop only looks like a jump, so it refutes nothing, and
 * the other clock is the wrong one if it shows a time before that stop.
 */
function breakTie(state: ClockState, peer: PeerClock): void {
  const { jump, limits } = state;
  if (jump === undefined || peer.hasJumped || peer.offsetMs < jump.fromOffsetMs - limits.skewMsMax) return;
  state.clusterOffsetMs ??= peer.offsetMs;
  state.isRefuted ||= !jump.whileStopped;
}
