/**
 * Measures a rate in the way of Kafka's quotas and computes throttle times. It is pure arithmetic.
 *
 * Time is divided into samples of equal length. The window consists of the current sample and the complete ones before
 * it, so its length is `sampleMs * (samples - 1)` plus the elapsed part of the current sample. Older amounts are
 * dropped. The rate is the amount in the window divided by its length. A client above its limit is throttled for the
 * time by which the window is too short for its amount: `amount / limit - length`.
 *
 * INV-QUOTA-1: when a client continues after its throttle time, its window contains less than twice the amount that the
 * limit allows for one window.
 */
export interface RateWindowShape {
  /** Samples of a window, at least 2: `quota.window.num`. */
  readonly samples: number;
  /** Length of a sample in milliseconds: `quota.window.size.seconds`. */
  readonly sampleMs: number;
}

export class RateWindow {
  readonly #shape: RateWindowShape;
  /** Amounts by the number of the sample, modulo the number of samples. */
  readonly #amounts: number[];
  /** The number of the newest sample. */
  #newest = 0;

  constructor(shape: RateWindowShape) {
    this.#shape = shape;
    this.#amounts = new Array<number>(shape.samples).fill(0);
  }

  /** Adds an amount. */
  record(amount: number, nowMs: number): void {
    this.#forget(nowMs);
    const slot = this.#newest % this.#shape.samples;
    this.#amounts[slot] = (this.#amounts[slot] ?? 0) + amount;
  }

  /** The amount in the window. */
  amount(nowMs: number): number {
    this.#forget(nowMs);
    let sum = 0;
    for (const amount of this.#amounts) sum += amount;
    return sum;
  }

  /** The throttle time in milliseconds for a limit per second; 0 within the limit. */
  throttleMs(limit: number, nowMs: number): number {
    return Math.max(0, (this.amount(nowMs) / limit) * 1000 - this.#spanMs(nowMs));
  }

  /** What the limit per second still allows in the window; negative beyond the limit. */
  left(limit: number, nowMs: number): number {
    return (limit / 1000) * this.#spanMs(nowMs) - this.amount(nowMs);
  }

  #spanMs(nowMs: number): number {
    const { samples, sampleMs } = this.#shape;
    return sampleMs * (samples - 1) + (nowMs % sampleMs);
  }

  /** Clears the samples that are outside the window. */
  #forget(nowMs: number): void {
    const { samples, sampleMs } = this.#shape;
    const current = Math.floor(nowMs / sampleMs);
    if (current <= this.#newest) return;
    const passed = Math.min(samples, current - this.#newest);
    for (let back = 0; back < passed; back += 1) this.#amounts[(current - back) % samples] = 0;
    this.#newest = current;
  }
}
