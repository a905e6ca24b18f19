/**
 * The rules of the leader. FAULT-41: a follower with another epoch or a longer log than the leader does not count.
 * FAULT-42: the high watermark follows the maximal ISR while a change is in flight. FAULT-43: it advances when an ISR
 * shrinks. FAULT-52: acks=all is refused if the ISR became too small between the append and the acknowledgement.
 */
import { type BrokerId, ErrorCode, type LeaderEpoch, type Offset } from '@ottla/base';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import {
  canCommit,
  isHeldAtCut,
  knowsCommitted,
  type LeaderEffect,
  type LeaderInput,
  type LeaderState,
  stepLeader,
  type WaitId,
} from '../../src/index.ts';
import { acknowledge, advance, append, at, brokers, commitIsr, from, leader, own, reject, wait } from './steps.ts';

test('with the leader as the only ISR member, recovered records are committed immediately', () => {
  expect(leader([1], { logEnd: 7 }).highWatermark).toBe(7);
  expect(leader([1, 2], { logEnd: 7 }).highWatermark).toBe(0);
});

test("with the leader as the only ISR member, an append is acknowledged when the leader's disk has it", () => {
  const state = leader([1]);

  expect(append(state, 10, 1)).toEqual([]);
  expect(append(state, 20, 2)).toEqual([]);
  expect(own(state, 10)).toEqual([advance(10), acknowledge(1)]);
  expect(own(state, 20)).toEqual([advance(20), acknowledge(2)]);
});

test('one sync acknowledges everything it covers, in order, after the high watermark has advanced', () => {
  const state = leader([1]);
  append(state, 1, 1);
  append(state, 2);
  append(state, 3, 3, 'leader');
  append(state, 4, 4);

  expect(own(state, 4)).toEqual([advance(4), acknowledge(3), acknowledge(1), acknowledge(4)]);
});

test("acks=all waits for every member of the ISR, acks=1 only for the leader's disk", () => {
  const state = leader([1, 2, 3]);
  append(state, 10, 1);
  append(state, 20, 2, 'leader');

  expect(own(state, 20)).toEqual([acknowledge(2)]);
  expect(from(state, 2, 20)).toEqual([]);
  expect(from(state, 3, 15)).toEqual([advance(15), acknowledge(1)]);
  expect(from(state, 3, 20)).toEqual([advance(20)]);
});

test("the leader's disk counts like any other: the followers alone commit nothing", () => {
  const state = leader([1, 2]);
  append(state, 10, 1);

  expect(from(state, 2, 10)).toEqual([]);
  expect(own(state, 10)).toEqual([advance(10), acknowledge(1)]);
});

test('a duplicate waits for its original, and is acknowledged immediately if that is committed', () => {
  const state = leader([1]);
  append(state, 10, 1);
  append(state, 20, 2);
  const awaited = (id: number): readonly LeaderEffect[] =>
    stepLeader(state, { kind: 'awaited', endOffset: at(10), wait: wait(id), acks: 'all' });

  expect(awaited(3)).toEqual([]);
  expect(own(state, 10)).toEqual([advance(10), acknowledge(1), acknowledge(3)]);
  expect(awaited(4)).toEqual([acknowledge(4)]);
});

test('FAULT-41: a follower with another epoch or a longer log than the leader does not count', () => {
  const state = leader([1, 2]);
  append(state, 10, 1);
  own(state, 10);

  expect(from(state, 2, 10, 4)).toEqual([]);
  expect(from(state, 2, 11)).toEqual([]);
  expect(state.highWatermark).toBe(0);
});

test('FAULT-42: a proposed ISR member counts before it is committed', () => {
  const state = leader([1]);
  append(state, 10);
  own(state, 10);
  stepLeader(state, { kind: 'isrProposed', isr: brokers(1, 2) });
  append(state, 20, 1);

  expect(own(state, 20)).toEqual([]);
  expect(from(state, 2, 20)).toEqual([advance(20), acknowledge(1)]);
});

test('FAULT-43: a removal from the ISR has no effect until it is committed, and then unblocks waiting requests', () => {
  const state = leader([1, 2]);
  append(state, 10, 1);
  own(state, 10);

  expect(stepLeader(state, { kind: 'isrProposed', isr: brokers(1) })).toEqual([]);
  expect(state.highWatermark).toBe(0);
  expect(commitIsr(state, brokers(1))).toEqual([advance(10), acknowledge(1)]);
});

test('a refused change of the ISR keeps the committed one', () => {
  const state = leader([1]);
  stepLeader(state, { kind: 'isrProposed', isr: brokers(1, 2) });
  append(state, 10, 1);
  own(state, 10);

  expect(stepLeader(state, { kind: 'isrRefused' })).toEqual([advance(10), acknowledge(1)]);
});

test('FAULT-52: acks=all is refused if the ISR became too small after the append', () => {
  const state = leader([1, 2], { minInsyncReplicas: 2 });
  append(state, 10, 1);
  append(state, 20, 2, 'leader');
  own(state, 20);

  const effects = commitIsr(state, brokers(1));

  expect(effects).toEqual([reject(1, ErrorCode.NOT_ENOUGH_REPLICAS_AFTER_APPEND)]);
  expect(canCommit(state)).toBe(false);
});

test('INV-HW-5: while the ISR is too small, nothing is committed, also nothing with acks=1', () => {
  const state = leader([1, 2], { minInsyncReplicas: 2 });
  append(state, 10);
  own(state, 10);
  from(state, 2, 10);
  commitIsr(state, brokers(1));

  append(state, 20, 1, 'leader');
  expect(own(state, 20)).toEqual([acknowledge(1)]);
  expect(append(state, 30, 2)).toEqual([reject(2, ErrorCode.NOT_ENOUGH_REPLICAS_AFTER_APPEND)]);
  expect(own(state, 30)).toEqual([]);
  expect(commitIsr(state, brokers(1, 2))).toEqual([]);
  expect(from(state, 2, 30)).toEqual([advance(30)]);
});

test('a new leader that is alone in a too small ISR commits nothing, and does not know how much was committed', () => {
  const state = leader([1], { minInsyncReplicas: 2, logEnd: 7 });
  const before = [state.highWatermark, knowsCommitted(state)];

  const effects = stepLeader(state, { kind: 'minInsyncReplicasChanged', minInsyncReplicas: 1 });

  expect(before).toEqual([0, false]);
  expect([effects, knowsCommitted(state)]).toEqual([[advance(7)], true]);
});

test('a partition with fewer replicas than min.insync.replicas accepts and commits records when all have them', () => {
  const state = leader([1], { minInsyncReplicas: 2, replicaCount: 1 });
  append(state, 10, 1, 'leader');

  expect(own(state, 10)).toEqual([advance(10), acknowledge(1)]);
  expect(canCommit(state)).toBe(true);
});

test('a leader that loses its leadership rejects all waits, and all later ones', () => {
  const state = leader([1, 2]);
  append(state, 10, 1);
  append(state, 20, 2, 'leader');

  expect(stepLeader(state, { kind: 'resigned' })).toEqual([
    reject(2, ErrorCode.NOT_LEADER_OR_FOLLOWER),
    reject(1, ErrorCode.NOT_LEADER_OR_FOLLOWER),
  ]);
  expect(append(state, 30, 3)).toEqual([reject(3, ErrorCode.NOT_LEADER_OR_FOLLOWER)]);
  expect(own(state, 20)).toEqual([]);
  expect(state.highWatermark).toBe(0);
});

test('a leader in a newer epoch keeps its waits, and discards the offsets of the followers', () => {
  const state = leader([1, 2]);
  append(state, 10, 1);
  from(state, 2, 10);
  const committed = { isr: brokers(1, 2), minInsyncReplicas: 1, replicaCount: 3 };
  stepLeader(state, { kind: 'epochChanged', leaderEpoch: 6 as LeaderEpoch, ...committed });

  expect(own(state, 10)).toEqual([]);
  expect(from(state, 2, 10, 5)).toEqual([]);
  expect(from(state, 2, 10, 6)).toEqual([advance(10), acknowledge(1)]);
});

test('a cancelled wait gets no result', () => {
  const state = leader([1]);
  for (const id of [1, 2, 3]) append(state, id * 10, id);
  stepLeader(state, { kind: 'waitCancelled', wait: wait(2) });
  stepLeader(state, { kind: 'waitCancelled', wait: wait(9) });

  expect(own(state, 30)).toEqual([advance(30), acknowledge(1), acknowledge(3)]);
});

const input: fc.Arbitrary<(state: LeaderState) => LeaderInput | undefined> = fc.oneof(
  fc.record({ by: fc.nat({ max: 5 }), acks: fc.constantFrom('all', 'leader', undefined) }).map(({ by, acks }) => {
    return (state: LeaderState): LeaderInput =>
      acks === undefined
        ? { kind: 'appended', endOffset: at(state.logEnd + by), wait: undefined, acks }
        : { kind: 'appended', endOffset: at(state.logEnd + by), wait: nextWait(), acks };
  }),
  fc.nat({ max: 10 }).map(
    (back) =>
      (state: LeaderState): LeaderInput => ({ kind: 'ownDurable', endOffset: at(Math.max(0, state.logEnd - back)) }),
  ),
  fc
    .record({
      follower: fc.integer({ min: 2, max: 3 }),
      back: fc.integer({ min: -1, max: 10 }),
      epoch: fc.integer({ min: 4, max: 5 }),
    })
    .map(
      ({ follower, back, epoch }) =>
        (state: LeaderState): LeaderInput => ({
          kind: 'followerDurable',
          follower: follower as BrokerId,
          leaderEpoch: epoch as LeaderEpoch,
          endOffset: at(Math.max(0, state.logEnd - back)),
        }),
    ),
  fc.subarray([2, 3]).map(
    (followers) =>
      (state: LeaderState): LeaderInput | undefined =>
        state.proposedIsr === undefined ? { kind: 'isrProposed', isr: brokers(1, ...followers) } : undefined,
  ),
  fc.boolean().map(
    (granted) =>
      (state: LeaderState): LeaderInput =>
        granted && state.proposedIsr !== undefined
          ? { kind: 'isrCommitted', isr: state.proposedIsr, minInsyncReplicas: 2, replicaCount: 3 }
          : { kind: 'isrRefused' },
  ),
);
let waits = 1000;
const nextWait = (): WaitId => wait(waits++);

test('INV-HW-1 to INV-HW-5 hold after every input, and each wait gets at most one result, only when it is allowed', async () => {
  await fc.assert(
    fc.property(fc.array(input, { maxLength: 60 }), (inputs) => {
      const state = leader([1, 2, 3], { minInsyncReplicas: 2 });
      const open = new Map<WaitId, { end: number; acks: 'all' | 'leader' }>();
      for (const make of inputs) {
        const next = make(state);
        if (next === undefined) continue;
        if (next.kind === 'appended' && next.wait !== undefined)
          open.set(next.wait, { end: next.endOffset, acks: next.acks ?? 'all' });
        const before = state.highWatermark;
        const effects = stepLeader(state, next);
        checkWatermark(state, before);
        for (const effect of effects) {
          if (effect.kind === 'advanceHighWatermark') continue;
          const acknowledged = open.get(effect.wait);
          expect(acknowledged).toBeDefined();
          open.delete(effect.wait);
          if (acknowledged?.acks === 'all') expect(effect.kind === 'acknowledge').toBe(canCommit(state));
          if (effect.kind === 'reject') continue;
          const reached = acknowledged?.acks === 'all' ? state.highWatermark : state.ownDurable;
          expect(acknowledged?.end).toBeLessThanOrEqual(reached);
        }
        for (const { end, acks } of open.values())
          expect(end).toBeGreaterThan(acks === 'all' ? state.highWatermark : state.ownDurable);
      }
    }),
    { numRuns: 300 },
  );
});

function checkWatermark(state: LeaderState, before: Offset): void {
  expect(state.highWatermark).toBeGreaterThanOrEqual(before);
  expect(state.logStart).toBeLessThanOrEqual(state.highWatermark);
  expect(state.highWatermark).toBeLessThanOrEqual(state.logEnd);
  expect(state.ownDurable).toBeLessThanOrEqual(state.logEnd);
  if (state.highWatermark === before) return;
  expect(canCommit(state)).toBe(true);
  expect(state.highWatermark).toBeLessThanOrEqual(state.ownDurable);
  for (const member of [...state.isr, ...(state.proposedIsr ?? [])])
    if (member !== state.self) expect(state.highWatermark).toBeLessThanOrEqual(state.followerDurable.get(member) ?? -1);
}

test('a held leader commits what was durable before, and the rest when it is released', () => {
  const state = leader([1, 2]);
  append(state, 3, 1);
  own(state, 3);
  stepLeader(state, { kind: 'held', cutEnd: at(3) });
  append(state, 5, 2, 'leader');

  expect(own(state, 5)).toEqual([]);
  expect(from(state, 2, 5)).toEqual([
    { kind: 'advanceHighWatermark', to: 3 },
    { kind: 'acknowledge', wait: 1 },
  ]);
  expect(isHeldAtCut(state)).toBe(true);
  expect(stepLeader(state, { kind: 'released' })).toEqual([
    { kind: 'advanceHighWatermark', to: 5 },
    { kind: 'acknowledge', wait: 2 },
  ]);
  expect(isHeldAtCut(state)).toBe(false);
});

test('a second hold keeps the confirmations of the disk that the first one has delayed', () => {
  const state = leader([1]);
  stepLeader(state, { kind: 'held', cutEnd: at(0) });
  append(state, 5);
  own(state, 5);

  expect(stepLeader(state, { kind: 'held', cutEnd: at(5) })).toEqual([]);
  expect(stepLeader(state, { kind: 'released' })).toEqual([{ kind: 'advanceHighWatermark', to: 5 }]);
  expect(stepLeader(state, { kind: 'released' })).toEqual([]);
});

test('a held leader leaves its cut when a returning replica commits records beyond it', () => {
  const state = leader([1], { minInsyncReplicas: 2, logEnd: 4 });
  stepLeader(state, { kind: 'held', cutEnd: at(0) });
  from(state, 2, 4);
  expect(isHeldAtCut(state)).toBe(true);

  commitIsr(state, brokers(1, 2));

  expect(isHeldAtCut(state)).toBe(false);
});

test('a hold ends with the leadership', () => {
  const state = leader([1]);
  stepLeader(state, { kind: 'held', cutEnd: at(0) });

  stepLeader(state, { kind: 'resigned' });

  expect(isHeldAtCut(state)).toBe(false);
});
