/**
 * A ring of small batches in shared memory. The event loop adds them, and any thread claims the oldest one, opens it and stores its
 * timestamps. No message is sent for a batch, because that would cost as much as opening it.
 *
 * Batches are numbered in 32 bits, which wrap. A slot is used again only when the thread that claimed its batch has finished it.
 */
import { BATCH_RING_SLOTS, MAIN_THREAD_BATCH_BYTES_MAX } from '../limits.ts';
import type { RecordTimes } from '../read/record-times.ts';

/** Positions of 32-bit words. The two counters have a cache line each, and so has each slot. */
const Word = { added: 0, claimed: 16, firstSlot: 32, perSlot: 16 } as const;
/** The words of a slot. `finished` is the number of its last finished batch, plus 1. The two timestamps take two words each. */
const SlotWord = { finished: 0, size: 1, needsKeys: 2, earliestMs: 4, latestMs: 6 } as const;
const headerWords = Word.firstSlot + BATCH_RING_SLOTS * Word.perSlot;
const headerBytes = 4 * headerWords;

export class BatchRing {
  readonly memory: Uint8Array;
  readonly #words: Int32Array;
  readonly #doubles: Float64Array;

  /** Without `memory`, the ring is new and empty. */
  constructor(memory?: Uint8Array) {
    this.memory =
      memory ?? new Uint8Array(new SharedArrayBuffer(headerBytes + BATCH_RING_SLOTS * MAIN_THREAD_BATCH_BYTES_MAX));
    this.#words = new Int32Array(this.memory.buffer, 0, headerWords);
    this.#doubles = new Float64Array(this.memory.buffer, 0, headerWords / 2);
    // Mark every slot as finished by an imaginary earlier batch, so that it counts as free.
    if (memory === undefined) for (let number = -BATCH_RING_SLOTS; number < 0; number += 1) this.finish(number);
  }

  /** The number of the batch that is added next. */
  get next(): number {
    return Atomics.load(this.#words, Word.added);
  }

  get unclaimed(): number {
    return (this.next - Atomics.load(this.#words, Word.claimed)) | 0;
  }

  get hasFreeSlot(): boolean {
    return this.isFinished(this.next - BATCH_RING_SLOTS);
  }

  /** The position in `memory` of the bytes of a batch. */
  startOf(number: number): number {
    return headerBytes + (number & (BATCH_RING_SLOTS - 1)) * MAIN_THREAD_BATCH_BYTES_MAX;
  }

  /** Publishes the batch that was copied to `startOf(next)`. Only one thread may add. */
  add(size: number, needsKeys: boolean): void {
    const slot = slotOf(this.next);
    this.#words[slot + SlotWord.size] = size;
    this.#words[slot + SlotWord.needsKeys] = needsKeys ? 1 : 0;
    Atomics.add(this.#words, Word.added, 1);
  }

  wakeOne(): void {
    Atomics.notify(this.#words, Word.added, 1);
  }

  /** Blocks the thread while the ring has nothing to claim. Returns false if nobody has woken it in that time. */
  awaitBatch(timeoutMs: number): boolean {
    const claimed = Atomics.load(this.#words, Word.claimed);
    return Atomics.wait(this.#words, Word.added, claimed, timeoutMs) !== 'timed-out';
  }

  /** The number of the oldest batch that nobody has claimed. The caller must `finish` it. */
  claim(): number | undefined {
    for (;;) {
      const number = Atomics.load(this.#words, Word.claimed);
      if (number === this.next) return undefined;
      if (Atomics.compareExchange(this.#words, Word.claimed, number, number + 1) === number) return number;
    }
  }

  read(number: number): { readonly batch: Uint8Array; readonly needsKeys: boolean } {
    const [slot, at] = [slotOf(number), this.startOf(number)];
    const batch = this.memory.subarray(at, at + (this.#words[slot + SlotWord.size] ?? 0));
    return { batch, needsKeys: this.#words[slot + SlotWord.needsKeys] === 1 };
  }

  finish(number: number, times?: RecordTimes): void {
    const slot = slotOf(number);
    this.#doubles[(slot + SlotWord.earliestMs) / 2] = times?.earliestMs ?? Number.NaN;
    this.#doubles[(slot + SlotWord.latestMs) / 2] = times?.latestMs ?? Number.NaN;
    Atomics.store(this.#words, slot + SlotWord.finished, number + 1);
  }

  isFinished(number: number): boolean {
    return Atomics.load(this.#words, slotOf(number) + SlotWord.finished) === ((number + 1) | 0);
  }

  /** The timestamps of a batch. Undefined while it is not finished, or if it was finished without timestamps. */
  timesOf(number: number): RecordTimes | undefined {
    if (!this.isFinished(number)) return undefined;
    const slot = slotOf(number);
    const earliestMs = this.#doubles[(slot + SlotWord.earliestMs) / 2] ?? Number.NaN;
    const latestMs = this.#doubles[(slot + SlotWord.latestMs) / 2] ?? Number.NaN;
    return Number.isNaN(latestMs) ? undefined : { earliestMs, latestMs };
  }
}

function slotOf(number: number): number {
  return Word.firstSlot + (number & (BATCH_RING_SLOTS - 1)) * Word.perSlot;
}
