/** Warns about a sink task that writes all the time, and still falls further behind. */
import { type PluginContext, warn } from '@ottla/connect';
import { busyShareMin, growingLagsMin, lagCheckMs } from '../limits.ts';

export interface LagSource {
  /** The records of the task's partitions that the sink has not been given. */
  lag(): Promise<number>;
  /** Whole sentences, which name the settings that would help. */
  advice(): string;
}

export class LagWatch {
  readonly #context: PluginContext;
  readonly #source: LagSource;
  #checkedMs: number;
  /** Since the last check: the time in the sink's calls that have ended. */
  #busyMs = 0;
  /** The start of the running call, or the last check if that is later. */
  #callSinceMs: number | undefined;
  /** Whether the last attempt of a call has failed. More concurrency does not help in an outage. */
  #isFailing = false;
  /** The lags at the last checks in a row that found the task busy, each larger than the one before. */
  #lags: number[] = [];
  #warning: { readonly lag: number; readonly end: () => void } | undefined;

  constructor(context: PluginContext, source: LagSource) {
    this.#context = context;
    this.#source = source;
    this.#checkedMs = context.clock.monotonicMs();
  }

  /** Makes one attempt of a call of the sink. */
  async timed<Result>(call: () => Result | Promise<Result>): Promise<Result> {
    const { clock } = this.#context;
    this.#callSinceMs = clock.monotonicMs();
    try {
      const result = await call();
      this.#isFailing = false;
      return result;
    } catch (error) {
      this.#isFailing = true;
      throw error;
    } finally {
      this.#busyMs += clock.monotonicMs() - this.#callSinceMs;
      this.#callSinceMs = undefined;
    }
  }

  /**
   * Warns once the lag has grown at `growingLagsMin` checks in a row while the task was busy. The warning ends when the lag falls below its
   * value at that time. Call it often; it acts once per `lagCheckMs`.
   */
  async check(): Promise<void> {
    const nowMs = this.#context.clock.monotonicMs();
    if (nowMs - this.#checkedMs < lagCheckMs) return;
    const hasProgressed = this.#busyMs > 0 && !this.#isFailing;
    const busyMs = this.#busyMs + nowMs - (this.#callSinceMs ?? nowMs);
    const isBusy = hasProgressed && busyMs >= busyShareMin * (nowMs - this.#checkedMs);
    this.#checkedMs = nowMs;
    this.#busyMs = 0;
    if (this.#callSinceMs !== undefined) this.#callSinceMs = nowMs;
    if (!isBusy) this.#lags = [];
    if (!isBusy && this.#warning === undefined) return;
    const lag = await this.#source.lag();
    if (this.#warning !== undefined) {
      if (lag >= this.#warning.lag) return;
      this.#warning.end();
      this.#warning = undefined;
    }
    this.#lags = lag > (this.#lags.at(-1) ?? 0) ? [...this.#lags, lag] : [];
    if (this.#lags.length < growingLagsMin) return;
    const message = `The task falls behind, because records arrive faster than it can write them. ${this.#source.advice()}`;
    this.#warning = { lag, end: warn(this.#context, message.trim()) };
    this.#lags = [];
  }
}
