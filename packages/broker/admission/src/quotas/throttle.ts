import type { Clock, Timer, Timers } from '@ottla/base';

/** The time for which a client that exceeds a quota is not read (KIP-219). */
export class Throttle {
  readonly #platform: { readonly clock: Clock; readonly timers: Timers };
  readonly #ended: () => void;
  #timer: Timer | undefined;
  #untilMs = 0;

  constructor(platform: { readonly clock: Clock; readonly timers: Timers }, ended: () => void) {
    this.#platform = platform;
    this.#ended = ended;
  }

  get isActive(): boolean {
    return this.#timer !== undefined;
  }

  /** Lasts for `ms` milliseconds from now, or longer if it did so already. Returns whether its end has moved. */
  extend(ms: number): boolean {
    if (ms <= 0) return false;
    const untilMs = this.#platform.clock.monotonicMs() + ms;
    if (this.isActive && untilMs <= this.#untilMs) return false;
    this.#timer?.cancel();
    this.#untilMs = untilMs;
    this.#timer = this.#platform.timers.after(ms, () => {
      this.#timer = undefined;
      this.#ended();
    });
    return true;
  }

  /** The client is gone. */
  cancel(): void {
    this.#timer?.cancel();
  }
}
