/** A leader with the id 1, its inputs and its effects. */
import type { BrokerId, ErrorCode, LeaderEpoch, Offset } from '@ottla/base';
import { type LeaderEffect, type LeaderState, openLeader, stepLeader, type WaitId } from '../../src/index.ts';

export const at = (offset: number): Offset => offset as Offset;
export const wait = (id: number): WaitId => id as WaitId;
export const brokers = (...ids: number[]): ReadonlySet<BrokerId> => new Set(ids as BrokerId[]);

interface Counts {
  readonly minInsyncReplicas?: number;
  readonly replicaCount?: number;
}

export function leader(isr: readonly number[], more: Counts & { readonly logEnd?: number } = {}): LeaderState {
  return openLeader({
    self: 1 as BrokerId,
    leaderEpoch: 5 as LeaderEpoch,
    logStart: at(0),
    logEnd: at(more.logEnd ?? 0),
    ownDurable: at(more.logEnd ?? 0),
    highWatermark: at(0),
    isr: brokers(...isr),
    minInsyncReplicas: more.minInsyncReplicas ?? 1,
    replicaCount: more.replicaCount ?? 3,
  });
}

/** The metadata has this ISR, with the same number of replicas as before. */
export function commitIsr(state: LeaderState, isr: ReadonlySet<BrokerId>): readonly LeaderEffect[] {
  const { minInsyncReplicas, replicaCount } = state;
  return stepLeader(state, { kind: 'isrCommitted', isr, minInsyncReplicas, replicaCount });
}

export function append(
  state: LeaderState,
  endOffset: number,
  id?: number,
  acks: 'all' | 'leader' = 'all',
): readonly LeaderEffect[] {
  return id === undefined
    ? stepLeader(state, { kind: 'appended', endOffset: at(endOffset), wait: undefined, acks: undefined })
    : stepLeader(state, { kind: 'appended', endOffset: at(endOffset), wait: wait(id), acks });
}

export const own = (state: LeaderState, end: number): readonly LeaderEffect[] =>
  stepLeader(state, { kind: 'ownDurable', endOffset: at(end) });
export const from = (state: LeaderState, follower: number, end: number, epoch = 5): readonly LeaderEffect[] =>
  stepLeader(state, {
    kind: 'followerDurable',
    follower: follower as BrokerId,
    leaderEpoch: epoch as LeaderEpoch,
    endOffset: at(end),
  });
export const advance = (to: number): LeaderEffect => ({ kind: 'advanceHighWatermark', to: at(to) });
export const acknowledge = (id: number): LeaderEffect => ({ kind: 'acknowledge', wait: wait(id) });
export const reject = (id: number, code: ErrorCode): LeaderEffect => ({ kind: 'reject', wait: wait(id), code });
