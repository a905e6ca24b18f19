import { assert, nextMultipleMs } from '@ottla/base';
import { leaderCheckMs } from '../limits.ts';

/** Decides when a worker asks for the leaders of its topic, and which failures it reports. It has no clock or timer. */
export class LeaderRefresh {
  #isNeeded = true;
  #isInFlight = false;
  /** The pause before the next request counts from here. Undefined: there is no pause. */
  #pauseFromMs: number | undefined;
  /** The first failure since the last response or report. */
  #failingSinceMs: number | undefined;

  /** Whether the known leaders may be wrong. */
  get isNeeded(): boolean {
    return this.#isNeeded;
  }

  request(): void {
    this.#isNeeded = true;
  }

  skipPause(): void {
    this.#pauseFromMs = undefined;
  }

  /** `isSilent`: a node is late with a confirmation. */
  isDue(nowMs: number, isSilent: boolean): boolean {
    if (this.#isInFlight) return false;
    if (this.#pauseFromMs === undefined) return true;
    if (this.#isNeeded || isSilent) return nowMs >= this.#pauseFromMs + leaderCheckMs.failing;
    // Workers wake and ask at the same moments, so those of one client share one request for the leaders.
    return nowMs >= nextMultipleMs(this.#pauseFromMs, leaderCheckMs.usual);
  }

  begin(): void {
    assert(!this.#isInFlight, 'one request for the leaders is in flight at a time');
    this.#isInFlight = true;
    this.#isNeeded = false;
  }

  end(nowMs: number): void {
    assert(this.#isInFlight, 'only a request in flight ends');
    this.#isInFlight = false;
    this.#pauseFromMs = Math.max(this.#pauseFromMs ?? nowMs, nowMs);
  }

  noteResponse(): void {
    this.#failingSinceMs = undefined;
  }

  /** Returns whether to report it. Restarts and elections are reported only if they last, and a refusal is not repeated at once. */
  noteFailure(nowMs: number, isRetriable: boolean): boolean {
    this.#failingSinceMs ??= nowMs;
    if (isRetriable && nowMs - this.#failingSinceMs < leaderCheckMs.usual) return false;
    this.#failingSinceMs = nowMs;
    if (!isRetriable) this.#pauseFromMs = nowMs + leaderCheckMs.usual;
    return true;
  }
}
