/**
 * The calls of `mapAsync` that one task has not resumed, oldest first.
 *
 * A commit must have all effects of a record or none. If a stage has effects only behind its calls (`Stage.finalCalls`), a record whose
 * calls all wait has had none. So the task can commit up to that record, and a slow call delays neither the commit nor other tasks.
 */
import { assert } from '@ottla/base';
import type { AsyncCall, Node } from '../graph/graph.ts';
import { heldCallsFactorMax, waitingCallsFactorMax } from '../limits.ts';
import type { InputRecord } from './input.ts';

export type CallOutcome = { readonly result: unknown } | { readonly thrown: unknown };

/** The input record that a task works on. */
export interface Cause {
  /** Undefined for a timer, a closed window and the like. */
  readonly record: InputRecord | undefined;
  /** Numbers the records of all inputs in the order in which the task has taken them. */
  readonly sequence: number;
}

export interface WaitingCall extends AsyncCall, Cause {
  hasStarted: boolean;
  outcome: CallOutcome | undefined;
}

export class CallQueue {
  readonly #calls: WaitingCall[] = [];
  readonly #finalCalls: readonly Node[];
  /** The highest of the operators that have made a call. */
  #concurrency = 1;
  /** The calls that have an outcome, and wait for an older one. */
  #endedCount = 0;
  /** No record with a higher sequence has had an effect. Used only with `#finalCalls`. */
  #affectedSequence = -1;

  constructor(finalCalls: readonly Node[]) {
    this.#finalCalls = finalCalls;
  }

  get all(): readonly WaitingCall[] {
    return this.#calls;
  }

  get length(): number {
    return this.#calls.length;
  }

  /** Whether the task must take no further record. Ended calls have their own limit, so that the task goes on behind a slow one. */
  get isFull(): boolean {
    return (
      this.length - this.#endedCount >= this.#concurrency * waitingCallsFactorMax ||
      this.length >= this.#concurrency * heldCallsFactorMax
    );
  }

  /** Whether each record has had either all its effects or none. */
  get allowsCommit(): boolean {
    if (this.#finalCalls.length === 0) return this.length === 0;
    return this.#calls.every(({ sequence }) => sequence > this.#affectedSequence);
  }

  add({ node, concurrency, orderingKey, start, finish }: AsyncCall, { record, sequence }: Cause): void {
    this.#concurrency = Math.max(this.#concurrency, concurrency);
    this.#calls.push({
      node,
      concurrency,
      orderingKey,
      start,
      finish,
      record,
      sequence,
      hasStarted: false,
      outcome: undefined,
    });
  }

  /** Takes back the latest calls, which have not started. */
  truncate(length: number): void {
    this.#calls.length = length;
  }

  /** The next calls to start. One record or a closed window can cause any number of calls, so these may not be all. */
  startable(): WaitingCall[] {
    const found: WaitingCall[] = [];
    for (const call of this.#calls) {
      if (!call.hasStarted) found.push(call);
      if (found.length >= this.#concurrency * waitingCallsFactorMax) break;
    }
    return found;
  }

  end(call: WaitingCall, outcome: CallOutcome): void {
    call.outcome = outcome;
    this.#endedCount += 1;
  }

  /** Removes the oldest call. */
  takeEnded(): WaitingCall & { readonly outcome: CallOutcome } {
    const call = this.#calls.shift();
    assert(call?.outcome !== undefined, 'a task is resumed only behind a call that has ended');
    this.#endedCount -= 1;
    if (this.#finalCalls.includes(call.node)) this.noteEffect(call);
    return call as WaitingCall & { readonly outcome: CallOutcome };
  }

  /** A commit must include this record from now on, and therefore all earlier ones. */
  noteEffect({ sequence }: Cause): void {
    this.#affectedSequence = Math.max(this.#affectedSequence, sequence);
  }

  /** The lowest offset of this input that has a call; `Infinity` if none has. With two operators in a row, it may not be the oldest call. */
  firstOffsetIn(topic: string): number {
    let offset = Infinity;
    for (const { record } of this.#calls) if (record?.topic === topic && record.offset < offset) offset = record.offset;
    return offset;
  }
}
