import { ErrorCode as Code, describeError, type ErrorCode } from '@ottla/base';
import type { AcceptedWrite, Acks, AppendWaiter, Deadline, Partition } from '@ottla/partitions';
import type { WaitId } from '@ottla/replication';
import type { ProduceResult } from './produce-types.ts';

/**
 * A produce request between its appends and its acknowledgements. It counts the partitions that it waits for, and responds once: when none
 * is left, or at the timeout. In both cases it removes itself from the partitions. A slot is the index of a partition in the request.
 */
export class DelayedProduce implements AppendWaiter, Deadline {
  #atMs = Number.POSITIVE_INFINITY;
  #awaitsFollowers = false;
  heapIndex = -1;
  readonly results: ProduceResult[];
  readonly #waitingSlots: ({ readonly partition: Partition; wait: WaitId | undefined } | undefined)[] = [];
  #waitingCount = 0;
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
    return this.#waitingCount > 0;
  }

  /** Marks a slot as waiting. Call this before the append, which may report its result at once. */
  beginWait(slot: number, partition: Partition, acks: Acks): void {
    if (acks === 'all' && partition.state.isr.length > 1) this.#awaitsFollowers = true;
    this.#waitingSlots[slot] = { partition, wait: undefined };
    this.#waitingCount += 1;
  }

  isWaiting(slot: number): boolean {
    return this.#waitingSlots[slot] !== undefined;
  }

  /** Sets the final result of a slot, unless it has one already. */
  finish(slot: number, result: ProduceResult): void {
    if (this.#waitingSlots[slot] === undefined) return;
    this.results[slot] = result;
    this.#close(slot);
  }

  accepted(slot: number, outcome: AcceptedWrite, wait: WaitId | undefined): void {
    const open = this.#waitingSlots[slot];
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

  /** Call this when every slot has started its append. Then the last result, or the deadline `atMs`, triggers the response. */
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
    for (let slot = 0; slot < this.#waitingSlots.length; slot += 1) {
      if (this.#waitingSlots[slot] !== undefined) this.#fail(slot, Code.REQUEST_TIMED_OUT);
    }
    this.abandon();
    this.#respond(this);
  }

  /** Stops waiting without a response. */
  abandon(): void {
    for (const open of this.#waitingSlots) {
      if (open?.wait !== undefined) open.partition.forget(open.wait);
    }
    this.#waitingSlots.length = 0;
    this.#waitingCount = 0;
    this.#sealed = false;
  }

  #close(slot: number): void {
    if (this.#waitingSlots[slot] === undefined) return;
    this.#waitingSlots[slot] = undefined;
    this.#waitingCount -= 1;
    if (this.#sealed && this.#waitingCount === 0) {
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
      currentLeader:
        code === Code.NOT_LEADER_OR_FOLLOWER ? this.#waitingSlots[slot]?.partition.currentLeader : undefined,
      mayBeCommitted: true,
    };
  }
}
