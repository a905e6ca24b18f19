/**
 * Decides whether a node may trust the wall clock of its machine. While it may not, nothing expires by time. This file is pure.
 *
 * Clocks are compared by their *offset*: the wall time minus the monotonic time of this node. The offset of a clock that runs evenly is
 * constant. So a *jump* is a change of this node's offset by more than `skewMsMax`, and two clocks *agree* if their offsets are that close.
 * A *peer* is a broker on another host. `nowMs` is monotonic.
 *
 * The clock is trusted if it has no unconfirmed jump, and either the peers agree or there are none. For example, a faulty time server
 * sets broker 1 of three 30 days ahead:
 *
 * 1. `read` finds the jump. Expiry pauses, or retention would delete 30 days of records. Timestamps keep following the old offset.
 * 2. `compared` brings the clocks of brokers 2 and 3. Both differ from this one, so it is known to be wrong, and waiting does not help.
 * 3. The clock is corrected. `read` finds a jump back to the old offset, `compared` finds agreement, and expiry resumes.
 *
 * A single node has no peer that could confirm a jump. It accepts the new time after `waitMs`.
 *
 * INV-CLOCK-1: nothing expires between a jump and either its confirmation by a clock that has not jumped, or the end of the wait.
 * INV-CLOCK-2: nothing expires while most of the compared clocks, or half of them, differ from this one.
 */

export interface ClockLimits {
  /** `clock.skew.max.ms`: the largest difference at which two clocks still agree. */
  readonly skewMsMax: number;
  /** `clock.jump.wait.ms`: how long expiry pauses after a jump that no peer can confirm. */
  readonly waitMs: number;
}

export interface ClockState {
  readonly limits: ClockLimits;
  /** The offset of the machine's clock at its last reading. */
  offsetMs: number;
  /**
   * A jump that no peer has confirmed: the offset before it, and the end of the wait. `whileStopped`: the time has changed between two
   * processes of this node, so the node may only have been down for long.
   */
  jump: { readonly fromOffsetMs: number; readonly untilMs: number; readonly whileStopped: boolean } | undefined;
  /** The result of the last comparison. `aheadMs`: this clock differs from the peers by so much. A jump resets it to `unknown`, unless it is `noPeers`. */
  peers: 'unknown' | 'noPeers' | 'agree' | { readonly aheadMs: number };
  /** Since when no peer is in service. */
  noPeersSinceMs: number | undefined;
  /** The offset of the other brokers' clocks. Set only while this clock may differ from them. */
  clusterOffsetMs: number | undefined;
  /** Whether a comparison has shown that this clock is the wrong one. It stays true when the peers stop. */
  isKnownWrong: boolean;
}

export interface PeerClock {
  readonly offsetMs: number;
  /** The uncertainty of `offsetMs`: half of the round trip. */
  readonly errorMs: number;
  /** Whether the peer has an unconfirmed jump too. Nodes that share a faulty time server jump together, so they cannot confirm each other. */
  readonly hasJumped: boolean;
}

export type ClockInput =
  /** The machine's clock was read. */
  | { readonly kind: 'read'; readonly offsetMs: number }
  /** The previous process of this node saved a time that is far from the present one. That counts as a jump. */
  | { readonly kind: 'restarted'; readonly fromOffsetMs: number }
  /** No peer can be asked. With `hasOtherHosts`, the cluster has peers, but all are out of service. */
  | { readonly kind: 'noPeers'; readonly hasOtherHosts: boolean }
  /** The responses to requests that were sent after the last jump. `pending` more may still come. */
  | { readonly kind: 'compared'; readonly peers: readonly PeerClock[]; readonly pending: number };

export function newClockState(limits: ClockLimits, offsetMs: number): ClockState {
  return {
    limits,
    offsetMs,
    jump: undefined,
    peers: 'unknown',
    noPeersSinceMs: undefined,
    clusterOffsetMs: undefined,
    isKnownWrong: false,
  };
}

export function stepClock(state: ClockState, input: ClockInput, nowMs: number): void {
  switch (input.kind) {
    case 'read':
      if (isJump(state, input.offsetMs)) onJump(state, input.offsetMs, nowMs);
      state.offsetMs = input.offsetMs;
      break;
    case 'restarted':
      state.jump = { fromOffsetMs: input.fromOffsetMs, untilMs: nowMs + state.limits.waitMs, whileStopped: true };
      break;
    case 'noPeers':
      onNoPeers(state, input.hasOtherHosts, nowMs);
      break;
    case 'compared':
      onCompared(state, input.peers, input.pending);
  }
  // The wait does not end while a peer differs. If one of two brokers has jumped, only that jump shows which clock is wrong.
  const mayEndWait = state.peers === 'agree' || state.peers === 'noPeers' || state.limits.waitMs === 0;
  if (mayEndWait && state.jump !== undefined && nowMs >= state.jump.untilMs) state.jump = undefined;
}

export function isJump(state: ClockState, offsetMs: number): boolean {
  return Math.abs(offsetMs - state.offsetMs) > state.limits.skewMsMax;
}

export function isTrusted({ jump, peers }: ClockState): boolean {
  return jump === undefined && (peers === 'agree' || peers === 'noPeers');
}

/**
 * The offset for the timestamps that the node stores. A clock that is 30 days behind would give records and committed offsets timestamps
 * that expire as soon as it is corrected. So the time of the other brokers is used, if it is known.
 *
 * Otherwise the later of the times before and after the jump is used. It only keeps things longer, and it is the right one on a laptop that
 * wakes up. That also holds for brokers that agree because they share the clock of one machine.
 */
export function timestampOffsetMs({ clusterOffsetMs, offsetMs, jump }: ClockState): number {
  return clusterOffsetMs ?? Math.max(offsetMs, jump?.fromOffsetMs ?? offsetMs);
}

function onJump(state: ClockState, offsetMs: number, nowMs: number): void {
  const { skewMsMax, waitMs } = state.limits;
  const fromOffsetMs = state.jump?.fromOffsetMs ?? state.offsetMs;
  const hasReturned = Math.abs(offsetMs - fromOffsetMs) <= skewMsMax;
  if (state.peers === 'agree' && waitMs > 0 && !hasReturned) state.clusterOffsetMs = timestampOffsetMs(state);
  state.jump = hasReturned ? undefined : { fromOffsetMs, untilMs: nowMs + waitMs, whileStopped: false };
  state.isKnownWrong = false;
  if (state.peers !== 'noPeers') state.peers = 'unknown';
}

/**
 * The last running broker of a cluster would fill its disk if nothing ever expired. So after `waitMs` without peers it trusts its clock like
 * a single node, unless that clock is known to be wrong.
 */
function onNoPeers(state: ClockState, hasOtherHosts: boolean, nowMs: number): void {
  state.noPeersSinceMs ??= nowMs;
  if (hasOtherHosts && nowMs - state.noPeersSinceMs < state.limits.waitMs) return;
  if (state.isKnownWrong && isJump(state, timestampOffsetMs(state))) return;
  state.peers = 'noPeers';
  state.isKnownWrong = false;
  state.clusterOffsetMs = undefined;
}

/** Decides by majority whether this node's clock agrees with the cluster. `pending` is the number of peers that may still respond. */
function onCompared(state: ClockState, peers: readonly PeerClock[], pending: number): void {
  const near = (offsetMs: number): PeerClock[] =>
    peers.filter((peer) => Math.abs(peer.offsetMs - offsetMs) - peer.errorMs <= state.limits.skewMsMax);
  state.noPeersSinceMs = undefined;
  if (peers.length === 0) {
    // Peers exist, but none has responded. An isolated broker must not conclude that its clock is right, so it keeps its last result.
    if (state.peers === 'noPeers') state.peers = 'unknown';
    return;
  }
  const agreeing = near(state.offsetMs);
  const differing = peers
    .filter((peer) => !agreeing.includes(peer))
    .sort((left, right) => left.offsetMs - right.offsetMs);
  const median = differing[differing.length >> 1];
  if (median === undefined || 1 + agreeing.length > differing.length) {
    // Wait if the pending responses could overturn the result: two wrong clocks of five may be the majority of the first three.
    if (1 + agreeing.length <= differing.length + pending) return;
    state.peers = 'agree';
    state.isKnownWrong = false;
    state.clusterOffsetMs = undefined;
    if (agreeing.some(({ hasJumped }) => !hasJumped)) state.jump = undefined;
    return;
  }
  // At least half of the clocks differ from this one. If most of all clocks agree with each other, theirs is the time of the cluster.
  state.peers = { aheadMs: state.offsetMs - median.offsetMs };
  if (2 * near(median.offsetMs).length > 1 + peers.length) {
    state.clusterOffsetMs = median.offsetMs;
    state.isKnownWrong = true;
  } else breakTie(state, median);
}

/**
 * No time has a majority, as in a cluster of two. If only this clock has jumped, it is more likely wrong, so timestamps follow the peer.
 * A long stop only resembles a jump, so it does not prove this clock wrong. And a peer whose time is before the jump began is wrong itself.
 */
function breakTie(state: ClockState, peer: PeerClock): void {
  const { jump, limits } = state;
  if (jump === undefined || peer.hasJumped || peer.offsetMs < jump.fromOffsetMs - limits.skewMsMax) return;
  state.clusterOffsetMs ??= peer.offsetMs;
  state.isKnownWrong ||= !jump.whileStopped;
}
