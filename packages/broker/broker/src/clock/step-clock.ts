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
  /** The responses to requests that were sent after the last jump. */
  | { readonly kind: 'compared'; readonly peers: readonly PeerClock[] };

export function newClockState(limits: ClockLimits, offsetMs: number): ClockState {
  return { limits, offsetMs, jump: undefined, others: 'unknown', aloneSinceMs: undefined, clusterOffsetMs: undefined };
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
      compared(state, input.peers);
  }
  if (state.jump !== undefined && nowMs >= state.jump.untilMs) state.jump = undefined;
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
 * and it is the right one on a laptop that wakes up.
 */
export function stampOffsetMs({ clusterOffsetMs, offsetMs, jump, others }: ClockState): number {
  if (others === 'agree') return offsetMs;
  return clusterOffsetMs ?? Math.max(offsetMs, jump?.fromOffsetMs ?? offsetMs);
}

function jumped(state: ClockState, offsetMs: number, nowMs: number): void {
  const { skewMsMax, waitMs } = state.limits;
  const fromOffsetMs = state.jump?.fromOffsetMs ?? state.offsetMs;
  const hasReturned = Math.abs(offsetMs - fromOffsetMs) <= skewMsMax;
  state.jump = hasReturned ? undefined : { fromOffsetMs, untilMs: nowMs + waitMs, whileStopped: false };
  if (state.others === 'agree' && waitMs > 0) state.clusterOffsetMs = state.offsetMs;
  if (state.others !== 'none') state.others = 'unknown';
}

/** The last broker of a cluster must not fill its disk, so after the wait it counts as a single node. */
function alone(state: ClockState, hasOthers: boolean, nowMs: number): void {
  state.aloneSinceMs ??= nowMs;
  if (hasOthers && nowMs - state.aloneSinceMs < state.limits.waitMs) return;
  state.others = 'none';
  state.clusterOffsetMs = undefined;
}

function compared(state: ClockState, peers: readonly PeerClock[]): void {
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
    state.others = 'agree';
    state.clusterOffsetMs = undefined;
    if (agreeing.some(({ hasJumped }) => !hasJumped)) state.jump = undefined;
    return;
  }
  state.others = { aheadMs: state.offsetMs - median.offsetMs };
  if (2 * near(median.offsetMs).length > 1 + peers.length) state.clusterOffsetMs = median.offsetMs;
  // With one clock against one, the clock that has jumped is more likely wrong.
  else if (state.jump !== undefined && !median.hasJumped) state.clusterOffsetMs ??= median.offsetMs;
}
