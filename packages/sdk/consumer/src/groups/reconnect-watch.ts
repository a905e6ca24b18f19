/**
 * Notices that the partitions may have moved before the session has timed out. The coordinator moves them if the member's stream breaks
 * and is not back within the reconnect timeout. The member cannot tell that from a cluster that is down, so it keeps its
 * partitions, and only waits. A request without a response counts like a break, because a proxy may close just the coordinator's side.
 *
 *   confirmed ── request | break ──▶ waiting ── timeout ──▶ overdue        A response, or the end of the session, leads back.
 *                                       └── the coordinator is gone ──▶ off, until the next coordinator responds
 */
import type { Timer, Timers } from '@ottla/base';

export class ReconnectWatch {
  readonly #timers: Timers;
  readonly #changed: (isOverdue: boolean) => void;
  #timeoutMs: number | undefined;
  #timer: Timer | undefined;
  #isOverdue = false;

  constructor(timers: Timers, changed: (isOverdue: boolean) => void) {
    this.#timers = timers;
    this.#changed = changed;
  }

  /** Undefined unless the member has a session at a coordinator that applies the timeout. */
  get timeoutMs(): number | undefined {
    return this.#timeoutMs;
  }

  /** Whether the member has such a timeout, and it has not passed. */
  get isInTime(): boolean {
    return this.#timeoutMs !== undefined && !this.#isOverdue;
  }

  /** A request was sent, or the stream broke. */
  wait(): void {
    if (this.#timeoutMs === undefined || this.#timer !== undefined) return;
    this.#timer = this.#timers.after(this.#timeoutMs, () => {
      // After a blocked event loop, timers run before the response is read. A second timer runs after it.
      this.#timer = this.#timers.after(1, () => this.#setOverdue(true));
    });
  }

  /** The coordinator has responded with this timeout. Without one, the watch is off. */
  reset(timeoutMs?: number): void {
    this.#timeoutMs = timeoutMs;
    this.#timer?.cancel();
    this.#timer = undefined;
    this.#setOverdue(false);
  }

  /**
   * A node reports that the coordinator stops or is being replaced. Its successor gives each member the whole session timeout. Once the
   * member is overdue, this news changes nothing, because the coordinator may have moved the partitions before it went.
   */
  coordinatorGone(): void {
    if (!this.#isOverdue) this.reset();
  }

  #setOverdue(isOverdue: boolean): void {
    if (this.#isOverdue === isOverdue) return;
    this.#isOverdue = isOverdue;
    this.#changed(isOverdue);
  }
}
