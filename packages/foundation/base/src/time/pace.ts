/** Spreads work evenly over time. Unlike a rate that is measured over some seconds, it allows no burst after a pause. */
export class Pace {
  readonly #slackMs: number;
  #nextMs = Number.NEGATIVE_INFINITY;

  /** `slackMs`: unused time that may be made up for, because timers fire late. */
  constructor(slackMs: number) {
    this.#slackMs = slackMs;
  }

  /** Milliseconds until the work so far is within its rate. */
  delayMs(nowMs: number): number {
    return Math.max(0, Math.ceil(this.#nextMs - nowMs));
  }

  record(amount: number, perSecond: number, nowMs: number): void {
    this.#nextMs = Math.max(this.#nextMs, nowMs - this.#slackMs) + (amount / perSecond) * 1000;
  }
}
