/**
 * Decides which open call of a handler continues next. It does no I/O.
 *
 * The earlier event wins, however late a worker sees it. If an order was paid at 10:00 and its deadline was at 11:00, a worker that
 * returns at 12:00 finds both, and gives the handler the payment first. Signals have the order of the inbox among themselves. Everything
 * else compares the clock of the sender, or of the child's worker, with that of the job's worker.
 */
import type { Begun, Done } from '../journal/entries.ts';
import { childSubject, signalSubject } from '../records/step-values.ts';
import type { Call, ChildrenCall, WaitCall } from './calls.ts';
import type { RunState } from './run-state.ts';

/** The next thing that happens to an open call, as far as the worker knows. */
export interface CallEvent {
  readonly call: Call;
  /** Infinity if only a message can end the wait. */
  readonly atMs: number;
  /** The outcome at that time. Without one, a step starts its next attempt. */
  readonly entry?: Done | undefined;
  /** The result of a step. */
  readonly json?: string | undefined;
  /** The index in the inbox of the message that is the event. */
  readonly index?: number | undefined;
  /** A message with one of these subjects would change the event. */
  readonly subjects?: readonly string[] | undefined;
  /** For children: the index of the one that is awaited. */
  readonly child?: number | undefined;
}

/** For a call that has begun, and whose step does not run. */
export function eventOf(state: RunState, call: Call, nowMs: number): CallEvent {
  const begun = state.begun(call.name) as Begun;
  switch (call.kind) {
    case 'step':
      return { call, atMs: begun.untilMs ?? 0 };
    case 'start':
      return endAt(call, begun, Math.min(begun.startedMs, nowMs), { value: begun.children?.ids });
    case 'children':
      return eventOfChildren(state, call, begun, nowMs);
    case 'closeSignals':
      return { ...endAt(call, begun, Math.min(state.closed?.atMs ?? nowMs, nowMs)), index: state.closed?.index };
    case 'sleep':
    case 'waitFor':
      return eventOfWait(state, call, begun, nowMs);
  }
}

function endAt(call: Call, { name, kind, startedMs }: Begun, atMs: number, fields?: Partial<Done>): CallEvent {
  return {
    call,
    atMs,
    entry: { type: 'done', name, kind, startedMs, finishedMs: Math.max(startedMs, atMs), ...fields },
  };
}

function eventOfWait(state: RunState, call: WaitCall, begun: Begun, nowMs: number): CallEvent {
  const { untilMs = Infinity } = begun;
  const signal = state.nextSignal(call.signals ?? [], untilMs);
  if (signal === undefined)
    return {
      ...endAt(call, begun, untilMs),
      subjects: state.closed === undefined ? call.signals?.map(signalSubject) : undefined,
    };
  const { name, index, atMs, message } = signal;
  return {
    ...endAt(call, begun, Math.min(atMs, nowMs), { value: { name, value: message.value }, used: index }),
    index,
  };
}

/** Children mostly end in their order, and only the last missing one wakes the parent. So 1,000 children cause a few replays, not 1,000. */
function eventOfChildren(state: RunState, call: ChildrenCall, begun: Begun, nowMs: number): CallEvent {
  const { name, allSettled } = call;
  const outcomes = state.childOutcomes(name);
  const child = outcomes.lastIndexOf(undefined);
  if (child >= 0) return { call, atMs: Infinity, subjects: [childSubject(name, child)], child };
  const reports = outcomes.filter((outcome) => outcome !== undefined);
  const lastMs = reports.reduce((last, { atMs }) => Math.max(last, atMs), begun.startedMs);
  const index = reports.reduce((last, report) => Math.max(last, report.index), -1);
  const failed = allSettled ? [] : reports.flatMap(({ message }, at) => (message.error === undefined ? [] : at));
  const [first] = failed;
  const others = failed.length > 1 ? ` (${failed.length} of ${outcomes.length} children have failed)` : '';
  const error =
    first === undefined
      ? undefined
      : {
          name: 'JobFailedError',
          message: `job ${begun.children?.ids[first]} of ${begun.children?.queue}: ${reports[first]?.message.error}${others}; redrive that job before its parent`,
        };
  return { ...endAt(call, begun, Math.min(lastMs, nowMs), { messages: state.messageCount, error }), index };
}

/**
 * The earliest of these events, which have all happened. Others follow it only if they can share its write: the handler may react to the
 * first one with a wait whose signal is older than the second.
 */
export function earliestEvents(events: readonly CallEvent[]): CallEvent[] {
  const rankOf = ({ index = Number.MAX_SAFE_INTEGER }: CallEvent): number => index;
  const sorted = events.toSorted((one, other) => one.atMs - other.atMs || rankOf(one) - rankOf(other));
  const [first] = sorted;
  if (first === undefined) return [];
  if (isSignal(first))
    return [events.filter(isSignal).reduce((one, other) => (rankOf(other) < rankOf(one) ? other : one))];
  const end = sorted.findIndex((event) => event !== first && !isSimultaneous(first, event));
  return end < 0 ? sorted : sorted.slice(0, end);
}

function isSignal({ call, index }: CallEvent): boolean {
  return index !== undefined && call.kind !== 'children';
}

/** Steps that end during one write count as simultaneous. Otherwise 1,000 parallel steps would need 1,000 writes, one after another. */
function isSimultaneous(first: CallEvent, other: CallEvent): boolean {
  if (first.call.kind !== other.call.kind) return false;
  if (first.call.kind !== 'step') return first.call.kind === 'sleep' && first.atMs === other.atMs;
  if (first.entry === undefined) return other.entry === undefined;
  return (
    other.entry !== undefined &&
    (first.entry.unordered !== true || first.atMs === other.atMs) &&
    other.entry.unordered === first.entry.unordered
  );
}
