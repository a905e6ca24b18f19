/** The calls of a handler with their checked arguments, and the next move of each. It does no I/O. */

import { isError } from '@ottla/base';
import {
  type BackoffSettings,
  delayMsOf,
  flagOption,
  InvalidOptionError,
  isRejection,
  JobFailedError,
  listArgument,
  objectArgument,
  postponementMsOf,
  reasonOf,
  rejectUnknownOptions,
  resolveBackoff,
  retryDelayMs,
  StepFailedError,
  shown,
  stackOf,
} from '@ottla/client-core';
import type { Begun, Done, StoredError } from '../journal/entries.ts';
import { guardLostParts } from '../journal/kept-results.ts';
import { awaitedMax, inboxCheckMs } from '../limits.ts';
import { checkNewJobs } from '../options/call-checks.ts';
import type { Duration } from '../options/duration.ts';
import { checkAttempts, type NewJob } from '../options/options.ts';
import type { Queue } from '../queue.ts';
import { childSubject, nameArgument, signalSubject } from '../records/step-values.ts';
import type { ChildrenOptions, StepContext, StepOptions, WaitForOptions } from '../step-job.ts';
import type { RunState } from './run-state.ts';

export interface StepCall {
  readonly kind: 'step';
  readonly name: string;
  readonly run: (context: StepContext) => unknown;
  readonly attempts: number;
  readonly backoff: BackoffSettings;
}

interface WaitCall {
  readonly kind: 'sleep' | 'waitFor';
  readonly name: string;
  readonly signals: readonly string[] | undefined;
  /** It applies only to the first call. A replay keeps the stored deadline. */
  readonly untilMs: number | undefined;
}

export interface ChildrenCall {
  readonly kind: 'children';
  readonly name: string;
  readonly queue: Queue<unknown, unknown>;
  readonly jobs: readonly NewJob<unknown, unknown>[];
  readonly allSettled: boolean;
}

export type Call = StepCall | WaitCall | ChildrenCall;

/** A call can continue at this time, or when a message with one of these subjects arrives. */
export interface Wait {
  readonly type: 'wait';
  readonly untilMs: number;
  readonly subjects: readonly string[];
  /** For children: the index of the one that is awaited. */
  readonly child?: number;
}

/** What the worker must do for a call without an outcome: store an entry, run the step, add the children, or wait. */
export type Move = Begun | Done | Wait | { readonly type: 'run' };

const defaultBackoff = resolveBackoff({});

export function stepCall(name: string, run: StepCall['run'], options?: StepOptions): StepCall {
  if (typeof run !== 'function')
    throw new InvalidOptionError('it needs a function, as in job.step(name, () => sendEmail(to)), and no promise');
  const { attempts = 3, backoff } = optionsOf('step', options, { attempts: true, backoff: true });
  const settings = backoff === undefined ? defaultBackoff : resolveBackoff(backoff);
  return { kind: 'step', name, run, attempts: Number(checkAttempts(attempts)), backoff: settings };
}

export function sleepCall(name: string, duration: Duration | Date, nowMs: number): Call {
  // A `Date` that a step has returned comes back as its JSON.
  const date = typeof duration === 'string' && /^\d{4}-\d\d-\d\dT.*Z$/.test(duration) ? new Date(duration) : duration;
  const time = (date as Partial<Date> | undefined)?.getTime?.();
  const untilMs = nowMs + delayMsOf('its duration', time === undefined ? (duration as Duration) : time - nowMs);
  return { kind: 'sleep', name, signals: undefined, untilMs };
}

export function waitForCall(name: string, options: WaitForOptions | undefined, nowMs: number): Call {
  const { signals = [name], timeout } = optionsOf('waitFor', options, { signals: true, timeout: true });
  if (listArgument('signals', signals).length === 0 || signals.length > awaitedMax.signals)
    throw new InvalidOptionError(`signals must have 1 to ${awaitedMax.signals} names`);
  return {
    kind: 'waitFor',
    name,
    signals: signals.map((signal) => nameArgument('the name of a signal', signal)),
    untilMs: timeout === undefined ? undefined : nowMs + delayMsOf('timeout', timeout),
  };
}

export function childrenCall(
  name: string,
  queue: ChildrenCall['queue'],
  jobs: ChildrenCall['jobs'],
  options?: ChildrenOptions,
): Call {
  if (typeof (queue as Partial<Queue> | undefined)?.addMany !== 'function')
    throw new InvalidOptionError(`its queue is ${shown(queue)}; it must be the result of await client.queue(name)`);
  checkNewJobs(jobs);
  if (jobs.length > awaitedMax.children)
    throw new InvalidOptionError(
      `it has ${jobs.length} jobs, and the limit is ${awaitedMax.children}; use several calls, or children with children`,
    );
  const { allSettled = false } = optionsOf('children', options, { allSettled: true });
  return { kind: 'children', name, queue, jobs: [...jobs], allSettled: flagOption('allSettled', allSettled) };
}

function optionsOf<Options extends object>(
  of: string,
  options: Options | undefined,
  names: Record<keyof Options, true>,
): Partial<Options> {
  if (options === undefined) return {};
  rejectUnknownOptions(objectArgument('options', options, 'an object'), { of, names });
  return options;
}

/** For a call without an outcome. `nowMs` must not be later than the last read of the inbox, if the call waits for signals. */
export function nextMove(state: RunState, call: Call, nowMs: number): Move {
  const begun = state.begun(call.name);
  if (call.kind === 'children')
    return begun === undefined ? { type: 'run' } : moveOfChildren(state, call, begun, nowMs);
  if (call.kind === 'step') {
    const untilMs = begun?.untilMs ?? 0;
    return nowMs < untilMs ? { type: 'wait', untilMs, subjects: [] } : { type: 'run' };
  }
  const { name, kind, signals } = call;
  if (begun === undefined) return { type: 'begun', name, kind, startedMs: nowMs, untilMs: call.untilMs, signals };
  const { startedMs, untilMs = Infinity } = begun;
  const done = { type: 'done', name, kind, startedMs, finishedMs: nowMs } as const;
  const signal = state.nextSignal(signals ?? [], untilMs);
  if (signal !== undefined)
    return { ...done, value: { name: signal.name, value: signal.message.value }, used: signal.index };
  if (nowMs >= untilMs) return done;
  if (signals === undefined) return { type: 'wait', untilMs, subjects: [] };
  return { type: 'wait', untilMs: Math.min(untilMs, nowMs + inboxCheckMs.max), subjects: signals.map(signalSubject) };
}

/** Children mostly end in their order, and only the last missing one wakes the parent. So 1,000 children cause a few replays, not 1,000. */
function moveOfChildren(state: RunState, { name, kind, allSettled }: ChildrenCall, begun: Begun, nowMs: number): Move {
  const { startedMs, children } = begun;
  const outcomes = state.childOutcomes(name);
  const child = outcomes.lastIndexOf(undefined);
  if (child >= 0) {
    const untilMs = nowMs + Math.min(Math.max(nowMs - startedMs, inboxCheckMs.min), inboxCheckMs.max);
    return { type: 'wait', untilMs, subjects: [childSubject(name, child)], child };
  }
  const done = { type: 'done', name, kind, startedMs, finishedMs: nowMs, messages: state.messageCount } as const;
  const failed = allSettled ? [] : outcomes.flatMap((outcome, index) => (outcome?.error === undefined ? [] : index));
  const [first] = failed;
  if (first === undefined) return done;
  const others = failed.length > 1 ? ` (${failed.length} of ${outcomes.length} children have failed)` : '';
  const message = `job ${children?.ids[first]} of ${children?.queue}: ${outcomes[first]?.error}${others}; redrive that job before its parent`;
  return { ...done, error: { name: 'JobFailedError', message } };
}

/** The entry after a step has thrown. A `RetryLaterError` uses no attempt. `chance` is from 0 to below 1. */
export function entryOfFailure(
  { name, kind, attempts: attemptsMax, backoff }: StepCall,
  attempt: { readonly number: number; readonly startedMs: number; readonly thrown: unknown },
  { nowMs, chance }: { readonly nowMs: number; readonly chance: number },
): Begun | Done {
  const { number: attempts, startedMs, thrown } = attempt;
  const common = { name, kind, startedMs };
  const postponedMs = postponementMsOf(thrown);
  if (postponedMs !== undefined)
    return { ...common, type: 'begun', attempts: attempts - 1, untilMs: nowMs + postponedMs };
  const error = { name: isError(thrown) ? thrown.name : 'Error', message: reasonOf(thrown), stack: stackOf(thrown) };
  if (isRejection(thrown) || attempts >= attemptsMax)
    return { ...common, type: 'done', attempts, error, finishedMs: nowMs };
  return { ...common, type: 'begun', attempts, error, untilMs: nowMs + retryDelayMs(backoff, attempts, chance) };
}

/** What the call returns to the handler. Throws the `StepFailedError` of a call that has failed. */
export function resultOf(state: RunState, call: Call, { name, error, value, lost, messages }: Done): unknown {
  if (error !== undefined) throw new StepFailedError(name, errorOf(error));
  if (call.kind !== 'children') return guardLostParts(`step ${name}`, value, lost);
  const settled = state.childOutcomes(name, messages).map((outcome, index): PromiseSettledResult<unknown> => {
    if (outcome !== undefined && outcome.error === undefined)
      return {
        status: 'fulfilled',
        value: guardLostParts(`child ${index} of step ${name}`, outcome.value, outcome.lost),
      };
    return { status: 'rejected', reason: new JobFailedError('failed', outcome?.error ?? 'its outcome is lost') };
  });
  if (call.allSettled) return settled;
  return settled.map((one) => {
    // The outcome was stored by a handler that passed `allSettled`.
    if (one.status === 'rejected') throw new StepFailedError(name, one.reason as Error);
    return one.value;
  });
}

function errorOf({ name, message, stack = `${name}: ${message}` }: StoredError): Error {
  return Object.defineProperties(new Error(message), {
    name: { value: name, writable: true, configurable: true },
    stack: { value: stack, writable: true, configurable: true },
  });
}
