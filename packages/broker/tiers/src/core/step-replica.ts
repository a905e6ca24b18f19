/**
 * Decides when a replica works with the bucket, and what becomes of the backup point that waits for it. `decideStarts` of the log decides
 * what is deleted. Times are monotonic. A *pin* is the range of offsets that a backup point waits for, and keeps them from deletion.
 *
 * Rounds of uploads and checks of retention run independently, so retention goes on while uploads fail. Each of them is:
 *
 *   idle ── due, on a leader ──▶ running ── ended ──▶ idle
 *                                   '────── failed ─▶ idle, after a pause
 */
import { assert, backoffMs } from '@ottla/base';
import { failurePauseMsMax, failurePauseMsMin, pinMsMax } from '../limits.ts';
import { judgePin, lostPin, type Pin, type PinFacts, type PinResult } from './pin.ts';

export interface ReplicaState {
  /** INV-TIER-1: at most one round runs. Two would upload the same offsets. */
  readonly round: Task;
  readonly retention: Task;
  /** The failures of the bucket since the last success. */
  failure: { readonly reason: string; readonly count: number; readonly sinceMs: number } | undefined;
  /** INV-TIER-2: the result of a pin never changes. The coordinator may have written it into a point. */
  pin: Pin | undefined;
}

interface Task {
  isRunning: boolean;
  notBeforeMs: number;
}

/** What a leader knows at a check. */
export interface LeaderFacts {
  readonly isRoundDue: boolean;
  /** Why a round cannot use the bucket; undefined if it can, or needs none. */
  readonly bucketProblem: string | undefined;
  /** Whether the start of the partition is in the metadata, because it is tiered or was so until now. */
  readonly hasCommittedStart: boolean;
  /** Whether the start must be committed at once, whenever retention was checked last. */
  readonly isStartBehind: boolean;
}

export type ReplicaInput =
  | { readonly kind: 'leads'; readonly facts: LeaderFacts }
  | { readonly kind: 'follows' }
  /** The coordinator of a backup point has asked for these records. */
  | { readonly kind: 'pinned'; readonly attempt: string; readonly cut: Pin['cut'] }
  | { readonly kind: 'pinChecked'; readonly facts: PinFacts }
  | { readonly kind: 'roundEnded' }
  /** Without a reason, another change or another leader came first, which is no problem of the bucket. */
  | { readonly kind: 'roundFailed'; readonly reason: string | undefined; readonly chance: number }
  | { readonly kind: 'retentionEnded'; readonly nextInMs: number }
  /** The result of fetching records that the log lacks. */
  | { readonly kind: 'fetched'; readonly problem: string | undefined };

export type ReplicaEffect = 'beginRound' | 'checkRetention' | 'releaseDeletions';

export function newReplicaState(): ReplicaState {
  const idle = (): Task => ({ isRunning: false, notBeforeMs: 0 });
  return { round: idle(), retention: idle(), failure: undefined, pin: undefined };
}

export function stepReplica(state: ReplicaState, input: ReplicaInput, nowMs: number): ReplicaEffect[] {
  switch (input.kind) {
    case 'leads':
      return [...dueRetention(state, input.facts, nowMs), ...dueRound(state, input.facts, nowMs)];
    case 'follows':
      return settle(state, lostPin('its leader has changed'));
    case 'pinned':
      pin(state, { attempt: input.attempt, cut: input.cut, askedAtMs: nowMs, result: undefined });
      return [];
    case 'pinChecked':
      return settle(state, state.pin && judgePin(state.pin, input.facts, nowMs));
    case 'roundEnded':
      end(state.round, nowMs);
      state.failure = undefined;
      return [];
    case 'roundFailed': {
      const effects = input.reason === undefined ? [] : fail(state, input.reason, nowMs);
      end(state.round, nowMs + (input.reason === undefined ? failurePauseMsMin : pauseMs(state, input.chance)));
      return effects;
    }
    case 'retentionEnded':
      end(state.retention, nowMs + input.nextInMs);
      return [];
    case 'fetched':
      if (input.problem !== undefined) return fail(state, input.problem, nowMs);
      state.failure = undefined;
      return [];
  }
}

/** The pin while it has no result. Its records are not deleted. */
export function openPin({ pin }: ReplicaState): Pin | undefined {
  return pin?.result === undefined ? pin : undefined;
}

/** The pause after the latest failure. An outage of the bucket fails all partitions at once, and `chance` spreads their retries. */
export function pauseMs({ failure }: ReplicaState, chance: number, maxMs: number = failurePauseMsMax): number {
  return backoffMs({ firstMs: failurePauseMsMin, maxMs }, failure?.count ?? 1, chance);
}

function dueRetention({ retention }: ReplicaState, facts: LeaderFacts, nowMs: number): ReplicaEffect[] {
  const isDue = facts.isStartBehind || (facts.hasCommittedStart && nowMs >= retention.notBeforeMs);
  if (retention.isRunning || !isDue) return [];
  retention.isRunning = true;
  return ['checkRetention'];
}

function dueRound(state: ReplicaState, { isRoundDue, bucketProblem }: LeaderFacts, nowMs: number): ReplicaEffect[] {
  if (state.round.isRunning || nowMs < state.round.notBeforeMs) return [];
  if (!isRoundDue) {
    state.failure = undefined;
    return [];
  }
  if (bucketProblem !== undefined) {
    state.failure = { reason: bucketProblem, count: 0, sinceMs: nowMs };
    return settle(state, lostPin(bucketProblem));
  }
  state.round.isRunning = true;
  return ['beginRound'];
}

/** A later pin replaces the open one without a result, so deletions that wait for the upload go on waiting. */
function pin(state: ReplicaState, asked: Pin): void {
  const known = state.pin?.attempt === asked.attempt ? state.pin : undefined;
  // A new point does not wait for the pause after an old failure.
  if (known === undefined) state.round.notBeforeMs = 0;
  state.pin = known?.cut.archiveVersion === asked.cut.archiveVersion ? { ...known, askedAtMs: asked.askedAtMs } : asked;
}

function settle(state: ReplicaState, result: PinResult | undefined): ReplicaEffect[] {
  const open = openPin(state);
  if (open === undefined || result === undefined) return [];
  state.pin = { ...open, result };
  return ['releaseDeletions'];
}

/** A bucket that is down must not fill the disk, so a pin ends when its uploads have failed for `pinMsMax`. */
function fail(state: ReplicaState, reason: string, nowMs: number): ReplicaEffect[] {
  const { count = 0, sinceMs = nowMs } = state.failure ?? {};
  state.failure = { reason, count: count + 1, sinceMs };
  return nowMs - sinceMs > pinMsMax ? settle(state, lostPin(reason)) : [];
}

function end(task: Task, notBeforeMs: number): void {
  assert(task.isRunning, 'only a task that has begun ends');
  task.isRunning = false;
  task.notBeforeMs = notBeforeMs;
}
