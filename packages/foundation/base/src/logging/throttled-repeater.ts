/**
 * Decides which occurrences of a repeated problem are reported: the first one, reminders at growing intervals, and the
 * end. It is pure: callers pass the time and write the log.
 *
 *     no problem ──happened──▶ problem (reported: immediately, then after each interval; the last interval repeats) ──over──▶ no problem (reported)
 */

/** A problem so far. */
export interface Repetition {
  /** The number of occurrences, including the first one. */
  readonly count: number;
  /** Milliseconds since the first occurrence. */
  readonly forMs: number;
}

/** The intervals between reports, in milliseconds; the last one repeats. */
const intervalsMsDefault: readonly number[] = [1_000, 10_000, 60_000];

export class ThrottledRepeater {
  readonly #intervalsMs: readonly number[];
  #beganAtMs: number | undefined;
  #count = 0;
  #reported = 0;
  #reportAtMs = 0;

  constructor(intervalsMs: readonly number[] = intervalsMsDefault) {
    this.#intervalsMs = intervalsMs;
  }

  get isFaulty(): boolean {
    return this.#beganAtMs !== undefined;
  }

  /** The problem occurred. Returns what to report; undefined if no report is due. */
  happened(nowMs: number): Repetition | undefined {
    if (this.#beganAtMs === undefined) {
      this.#beganAtMs = nowMs;
      this.#count = 0;
      this.#reported = 0;
      this.#reportAtMs = nowMs;
    }
    this.#count += 1;
    if (nowMs < this.#reportAtMs) return undefined;
    this.#reportAtMs = nowMs + (this.#intervalsMs[this.#reported] ?? this.#intervalsMs.at(-1) ?? Infinity);
    this.#reported += 1;
    return { count: this.#count, forMs: nowMs - this.#beganAtMs };
  }

  /** Ends the current interval, so that the next occurrence is reported. */
  reportNext(): void {
    this.#reportAtMs = -Infinity;
  }

  /** The problem is solved. Returns what to report; undefined if there was none. */
  over(nowMs: number): Repetition | undefined {
    if (this.#beganAtMs === undefined) return undefined;
    const was = { count: this.#count, forMs: nowMs - this.#beganAtMs };
    this.#beganAtMs = undefined;
    return was;
  }
}
