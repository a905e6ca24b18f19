import { ErrorCode as Code, describeError, type ErrorCode } from '@ottla/base';
import type { AcceptedWrite, Acks, AppendWaiter, Deadline, Partition } from '@ottla/partitions';
import type { WaitId } from '@ottla/replication';
import type { ProduceResult } from './produce-types.ts';

/**
 * A produce request between its appends and its acknowledgements. It counts the partitions that it waits for, and
 * responds once: when none is left, or at the timeout. In both cases it removes itself from the partitions.
 */
export class DelayedProduce implements AppendWaiter, Deadline {
  #atMs = Number.POSITIVE_INFINITY;
  #awaitsFollowers = false;
  heapIndex = -1;
  readonly results: ProduceResult[];
  readonly #open: ({ readonly partition: Partition; wait: WaitId | undefined } | undefined)[] = [];
  #openCount = 0;
  #sealed = false;
  readonly #respond: (delayed: DelayedProduce) => void;

  constructor(results: ProduceResult[], respond: (delayed: DelayedProduce) => void) {
    this.results = results;
    this.#respond = respond;
  }

  get atMs(): number {
    return this.#atMs;
  }

  /** Whether an append waits for other replicas, not only for the leader's disk. */
  get awaitsFollowers(): boolean {
    return this.#awaitsFollowers;
  }

  get isOpen(): boolean {
    return this.#openCount > 0;
  }

  /** A slot begins to wait. Call this before the partition receives the waiter. */
  beginWait(slot: number, partition: Partition, acks: Acks): void {
    if (acks === 'all' && partition.state.isr.length > 1) this.#awaitsFollowers = true;
    this.#open[slot] = { partition, wait: undefined };
    this.#openCount += 1;
  }

  /** Whether this slot is still waiting. */
  isWaiting(slot: number): boolean {
    return this.#open[slot] !== undefined;
  }

  /** The slot has its final result. */
  finish(slot: number, result: ProduceResult): void {
    if (this.#open[slot] === undefined) return;
    this.results[slot] = result;
    this.#close(slot);
  }

  accepted(slot: number, outcome: AcceptedWrite, wait: WaitId | undefined): void {
    const open = this.#open[slot];
    if (open === undefined) return;
    open.wait = wait;
    this.results[slot] = {
      error: Code.NONE,
      message: '',
      baseOffset: outcome.startOffset,
      logAppendTimeMs: outcome.logAppendTimeMs,
      logStartOffset: open.partition.tiers?.records?.startOffset ?? outcome.logStartOffset,
      currentLeader: undefined,
    };
    if (wait === undefined) this.#close(slot);
  }

  /** All slots have begun. From this moment on, the last result or the deadline triggers the response. */
  seal(atMs: number): void {
    this.#atMs = atMs;
    this.#sealed = true;
  }

  acknowledged(slot: number): void {
    this.#close(slot);
  }

  rejected(slot: number, code: ErrorCode): void {
    this.#fail(slot, code);
    this.#close(slot);
  }

  expire(): void {
    for (let slot = 0; slot < this.#open.length; slot += 1) {
      if (this.#open[slot] !== undefined) this.#fail(slot, Code.REQUEST_TIMED_OUT);
    }
    this.abandon();
    this.#respond(this);
  }

  /** Stops waiting without a response. */
  abandon(): void {
    for (const open of this.#open) {
      if (open?.wait !== undefined) open.partition.forget(open.wait);
    }
    this.#open.length = 0;
    this.#openCount = 0;
    this.#sealed = false;
  }

  #close(slot: number): void {
    if (this.#open[slot] === undefined) return;
    this.#open[slot] = undefined;
    this.#openCount -= 1;
    if (this.#sealed && this.#openCount === 0) {
      this.#sealed = false;
      this.#respond(this);
    }
  }

  #fail(slot: number, code: ErrorCode): void {
    this.results[slot] = {
      error: code,
      message: describeError(code).sentence,
      baseOffset: -1,
      logAppendTimeMs: -1,
      logStartOffset: -1,
      currentLeader: code === Code.NOT_LEADER_OR_FOLLOWER ? this.#open[slot]?.partition.currentLeader : undefined,
      mayBeCommitted: true,
    };
  }
}
