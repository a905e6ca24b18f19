import { KeyChains } from './key-chains.ts';
import { estimatedBytes, reasonBytesMax, recordsPerStepMax } from './limits.ts';
import { PairHeap } from './pair-heap.ts';
import { Flag, Phase, phaseMask, RecordTable } from './record-table.ts';
import type { Backoff, Cause, QueueRules, QueueTotals } from './types.ts';

const chainFlags = Flag.linked | Flag.blocked;

/**
 * The records of a queue and the changes of their phase. It keeps the table, the chains of the keys and the heaps in
 * step. An entry of a heap may be outdated, so it is checked when it is taken.
 */
export class Records {
  readonly table: RecordTable = new RecordTable();
  readonly chains: KeyChains = new KeyChains(this.table);
  /** Records that may have their first delivery, by offset. */
  readonly ready: PairHeap = new PairHeap();
  /** The same for further deliveries. */
  readonly retries: PairHeap = new PairHeap();
  /** The same for suspects that have used half of their deliveries. They are delivered apart from the others. */
  readonly suspects: PairHeap = new PairHeap();
  /** The causes of the dying records. */
  readonly causes: Map<number, Cause> = new Map();
  readonly totals: QueueTotals = { accepted: 0, retried: 0, expired: 0, failed: 0, lost: 0, forgotten: 0 };
  rules: QueueRules;
  readonly #waiting = new PairHeap();
  readonly #dead = new PairHeap();
  /** From 0 to below 1. */
  readonly #random: () => number;
  #causeBytes = 0;

  constructor(rules: QueueRules, random: () => number) {
    this.rules = rules;
    this.#random = random;
  }

  get bytes(): number {
    const heaps = this.ready.bytes + this.retries.bytes + this.suspects.bytes + this.#waiting.bytes + this.#dead.bytes;
    return this.table.bytes + this.chains.bytes + heaps + this.#causeBytes;
  }

  /** The most that the dead records can need: each may have a page of its own. */
  get deadBytes(): number {
    const pageBytes = estimatedBytes.page + estimatedBytes.column;
    return (
      Math.min(this.#dead.size * pageBytes, this.table.timedBytes) + (this.#dead.size === 0 ? 0 : this.#dead.bytes)
    );
  }

  /** The wall time of the next change that needs no input. */
  get nextDueMs(): number {
    return Math.min(this.#waiting.firstRank, this.#dead.firstRank);
  }

  isReady(offset: number): boolean {
    return (this.table.state(offset) & (phaseMask | Flag.unread | Flag.blocked)) === Phase.available;
  }

  /** One obstacle of the record is gone. It gets ready if it has no other one. */
  offer(offset: number): void {
    if (!this.isReady(offset)) return;
    const isSuspect = (this.table.state(offset) & Flag.suspect) !== 0;
    const deliveries = this.table.deliveries(offset);
    const isApart = isSuspect && 2 * deliveries >= this.rules.deliveriesMax;
    (isApart ? this.suspects : deliveries > 0 ? this.retries : this.ready).push(offset, offset);
  }

  /** Drops the outdated entries at the top of a heap, and returns its first offset. */
  first(heap: PairHeap): number {
    while (heap.size > 0 && !this.isReady(heap.firstRank)) heap.pop();
    return heap.firstRank;
  }

  wait(offset: number, untilMs: number): void {
    this.table.setPhase(offset, Phase.waiting);
    if (this.table.deliveries(offset) > 0) this.table.setTime(offset, untilMs);
    this.#waiting.push(untilMs, offset);
  }

  /** Ends the waits that are over, and forgets dead records that are too old. */
  advance(wallMs: number): void {
    const { table } = this;
    let left = recordsPerStepMax;
    for (; left > 0 && this.#waiting.firstRank <= wallMs; left -= 1) {
      const offset = this.#waiting.pop();
      if (table.phase(offset) !== Phase.waiting) continue;
      table.setPhase(offset, Phase.available);
      this.offer(offset);
    }
    for (; left > 0 && this.#dead.firstRank <= wallMs; left -= 1) {
      const offset = this.#dead.pop();
      if (table.phase(offset) === Phase.dead && table.time(offset) <= wallMs) this.finish(offset);
    }
  }

  /** Forgets the oldest dead records before their time. */
  forgetDead(count: number): void {
    for (let left = count; left > 0 && this.#dead.size > 0; ) {
      const untilMs = this.#dead.firstRank;
      const offset = this.#dead.pop();
      if (this.table.phase(offset) !== Phase.dead || this.table.time(offset) !== untilMs) continue;
      this.finish(offset);
      this.totals.forgotten += 1;
      left -= 1;
    }
  }

  finish(offset: number): void {
    this.#end(offset, Phase.finished);
  }

  /** The log does not have the record any more. */
  lose(offset: number): void {
    this.totals.lost += 1;
    this.finish(offset);
  }

  /** A delivery has failed. The record comes again, unless that was its last delivery. */
  retry(offset: number, how: { cause: Cause; isSuspect: boolean; backsOff: boolean }, wallMs: number): void {
    const { table, rules } = this;
    const deliveries = table.deliveries(offset);
    if (deliveries >= rules.deliveriesMax) {
      this.fail(offset, how.cause);
      return;
    }
    this.totals.retried += 1;
    const flags = (table.state(offset) & (chainFlags | Flag.unread)) | (how.isSuspect ? Flag.suspect : 0);
    table.setState(offset, Phase.available | flags);
    const waitMs = how.backsOff ? backoffMs(rules.backoff, deliveries, this.#random) : 0;
    if (waitMs > 0) this.wait(offset, Math.ceil(wallMs + waitMs));
    else this.offer(offset);
  }

  /** The record has failed for good. Its key stays blocked until the dead letter is written. */
  fail(offset: number, cause: Cause): void {
    this.totals.failed += 1;
    if (this.rules.hasDeadLetters) this.die(offset, cause);
    else this.finish(offset);
  }

  die(offset: number, cause: Cause): void {
    this.table.setPhase(offset, Phase.dying);
    this.causes.set(offset, cause);
    this.#causeBytes += estimatedBytes.cause + cause.reason.length;
  }

  /** The dead letter is written. The record can be redriven until `untilMs`. */
  bury(offset: number, untilMs: number): void {
    this.#end(offset, Phase.dead);
    this.table.setTime(offset, untilMs);
    this.#dead.push(untilMs, offset);
  }

  #end(offset: number, phase: number): void {
    const state = this.table.state(offset);
    if ((state & phaseMask) === Phase.dying) {
      this.#causeBytes -= estimatedBytes.cause + (this.causes.get(offset)?.reason.length ?? 0);
      this.causes.delete(offset);
    }
    this.table.setState(offset, phase | (state & chainFlags));
    const next = (state & Flag.linked) === 0 ? undefined : this.chains.ended(offset);
    if (next !== undefined) this.offer(next);
  }
}

const noReason = new Uint8Array(0);

/** Copies the reason, because it may be a view of a request. */
export function causeOf(kind: Cause['kind'], reason?: Uint8Array): Cause {
  if (reason === undefined) return { kind, reason: noReason };
  let length = Math.min(reason.length, reasonBytesMax);
  // The cut must not divide a character.
  while (length > 0 && ((reason[length] ?? 0) & 0xc0) === 0x80) length -= 1;
  return { kind, reason: Uint8Array.from(reason.subarray(0, length)) };
}

function backoffMs({ type, firstMs, maxMs, jitter }: Backoff, deliveries: number, random: () => number): number {
  const fullMs = type === 'fixed' ? firstMs : Math.min(firstMs * 2 ** (deliveries - 1), Math.max(firstMs, maxMs));
  return fullMs === 0 || jitter === 0 ? fullMs : fullMs * (1 - jitter * random());
}
