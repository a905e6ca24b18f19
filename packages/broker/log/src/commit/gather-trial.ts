/**
 * Decides whether appends may wait for further ones. That is harmless for writers with a rate of their own, but writers who await each
 * response would only become slower. A broker cannot ask them, so it compares the rate of their bytes with and without the wait.
 *
 * ```
 *   measuring --enough requests--> gathering --the rate has held--> measuring
 *                                            --it has fallen, or requests wait alone--> resting, twice as long each time --> measuring
 * ```
 */
import {
  GATHER_LONELY_WAITS_MAX,
  GATHER_RATE_SHARE_MIN,
  GATHER_REST_WINDOWS_MAX,
  GATHER_WINDOW_BUSY_MS_MIN,
  GATHER_WINDOW_MS,
  GATHER_WINDOWS,
} from '../limits.ts';

export class GatherTrial {
  #phase: 'measuring' | 'gathering' | 'resting' = 'resting';
  #phaseStartMs = 0;
  #phaseBytes = 0;
  #decisionMs = -Infinity;
  /** The milliseconds of this phase that had an append. A request to many partitions counts once. */
  #busyMs = 0;
  #lastBusyMs = -Infinity;
  /** Bytes for each millisecond, while nothing waited. */
  #rateWithoutWaits = 0;
  #restWindows = 1;
  #lonelyWaits = 0;

  /** Counts an append, and returns whether it may wait. */
  admits(bytes: number, nowMs: number): boolean {
    if (nowMs >= this.#decisionMs) this.#decide(nowMs);
    this.#phaseBytes += bytes;
    if (nowMs >= this.#lastBusyMs + 1) {
      this.#busyMs += 1;
      this.#lastBusyMs = nowMs;
    }
    return this.#phase === 'gathering';
  }

  /** Notes a wait that ran its full time. Too many in a row without another append make the trial rest. */
  noteWait(startMs: number, nowMs: number): void {
    this.#lonelyWaits = this.#lastBusyMs > startMs ? 0 : this.#lonelyWaits + 1;
    if (this.#lonelyWaits >= GATHER_LONELY_WAITS_MAX) this.#rest(nowMs);
  }

  #decide(nowMs: number): void {
    const windows = (nowMs - this.#phaseStartMs) / GATHER_WINDOW_MS;
    const rate = this.#phaseBytes / (nowMs - this.#phaseStartMs);
    const wasIdle = nowMs - this.#lastBusyMs >= GATHER_WINDOW_MS;
    if (this.#phase === 'resting' || wasIdle) this.#begin('measuring', nowMs);
    else if (this.#phase === 'measuring') {
      this.#rateWithoutWaits = rate;
      this.#begin(this.#busyMs >= windows * GATHER_WINDOW_BUSY_MS_MIN ? 'gathering' : 'measuring', nowMs);
    } else if (rate < GATHER_RATE_SHARE_MIN * this.#rateWithoutWaits) {
      this.#rest(nowMs);
    } else if (windows >= GATHER_WINDOWS) {
      this.#restWindows = 1;
      this.#begin('measuring', nowMs);
    } else this.#decisionMs = nowMs + GATHER_WINDOW_MS;
  }

  #rest(nowMs: number): void {
    this.#begin('resting', nowMs, this.#restWindows);
    this.#restWindows = Math.min(2 * this.#restWindows, GATHER_REST_WINDOWS_MAX);
  }

  #begin(phase: 'measuring' | 'gathering' | 'resting', nowMs: number, windows = 1): void {
    this.#phase = phase;
    this.#phaseStartMs = nowMs;
    this.#phaseBytes = 0;
    this.#busyMs = 0;
    this.#lonelyWaits = 0;
    this.#decisionMs = nowMs + windows * GATHER_WINDOW_MS;
  }
}
