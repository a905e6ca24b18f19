/** Limits the rate at which a mirror fetches from its source. */
import { assert } from '@ottla/base';
import { fetchBytesMax, rateWindowMs } from '../limits.ts';

/** One request may ask for the bytes that the rate allows in this time. An idle mirror saves up no more than that. */
const burstMs = 250;

/**
 * A broker's part of the rate of a mirror. Each broker that leads partitions has an equal share, and those that need more divide what the
 * others have left in their last window. A response counts after its arrival, because one batch may exceed any requested size.
 */
export class RateLimit {
  /** In bytes per second, like the other rates. 0 means no limit. */
  share = 0;
  #borrowed = 0;
  #spare = 0;
  /** The time by which the rate covers all bytes received so far. The next fetch waits until then. */
  #paidUntilMs = -Infinity;
  #window: { readonly startMs: number; bytes: number; hasWaited: boolean };

  constructor(nowMs: number) {
    this.#window = { startMs: nowMs, bytes: 0, hasWaited: false };
  }

  /** The rate that this broker has left in its last window. */
  get spare(): number {
    return this.#spare;
  }

  get requestBytesMax(): number {
    if (this.share === 0) return fetchBytesMax;
    return Math.min(fetchBytesMax, Math.ceil(((this.share + this.#borrowed) * burstMs) / 1000));
  }

  waitMs(nowMs: number): number {
    return Math.max(0, this.#paidUntilMs - nowMs);
  }

  noteReceived(bytes: number, nowMs: number): void {
    if (this.share === 0) return;
    assert(this.share > 0, 'a limited mirror has a rate');
    this.#paidUntilMs = Math.max(this.#paidUntilMs, nowMs - burstMs) + (1000 * bytes) / (this.share + this.#borrowed);
    this.#window.bytes += bytes;
    this.#window.hasWaited ||= this.#paidUntilMs > nowMs;
  }

  /** Ends the window and its loan if they are due. Returns whether the caller should now ask the other brokers, and call `borrow`. */
  tick(nowMs: number): boolean {
    const { startMs, bytes, hasWaited } = this.#window;
    if (this.share === 0 || nowMs - startMs < rateWindowMs) return false;
    this.#spare = hasWaited ? 0 : Math.max(0, Math.floor(this.share - (1000 * bytes) / (nowMs - startMs)));
    this.#borrowed = 0;
    this.#window = { startMs: nowMs, bytes: 0, hasWaited: this.#paidUntilMs > nowMs };
    return this.#spare === 0;
  }

  /** `spares` has the unused rate of each other broker. Their sum is divided between this broker and those that have none to spare. */
  borrow(spares: readonly number[]): void {
    const borrowers = 1 + spares.filter((spare) => spare === 0).length;
    this.#borrowed = spares.reduce((sum, spare) => sum + Math.min(spare, this.share), 0) / borrowers;
  }
}
