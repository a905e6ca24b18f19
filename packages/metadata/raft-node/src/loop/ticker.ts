/**
 * Gives `RaftNode` its ticks with few wake-ups of the process. Ticks without an effect get no timer; they run before the next input.
 *
 * A follower whose heartbeats arrive in time sets its timer only to the next multiple of `quietTicksMax` ticks, where other periodic checks
 * run anyway (`alignedTimers`). A timer that each heartbeat postponed would save nothing, because Node also wakes for a cancelled timer.
 * Once a heartbeat is overdue, each tick has its timer, so the election timeout ends on time.
 *
 * A leader shifts its ticks towards multiples of their interval, also to share wake-ups. Followers do not, because nodes that
 * share a clock would campaign at the same moment.
 */
import { nextMultipleMs, type Platform, type Repeater, repeat, untilWoken } from '@ottla/base';
import type { RaftNode } from '@ottla/raft-core';
import { quietTicksMax, tickShortenedShareMax } from '../limits.ts';

export interface TickerOptions {
  readonly platform: Pick<Platform, 'clock' | 'timers'>;
  readonly node: Pick<RaftNode, 'ticksUntilNeeded' | 'isLeader'>;
  readonly tickMs: number;
  readonly tick: () => void;
}

export class Ticker {
  readonly #options: TickerOptions;
  readonly #timer: Repeater;
  /** The time of the last tick. */
  #tickedMs: number;
  /** `ticksUntilNeeded` at the last plan, less the ticks since then. */
  #awaitedTicks = 1;
  /** When the timer fires; Infinity if there is none. */
  #dueMs: number;

  constructor(options: TickerOptions) {
    this.#options = options;
    this.#tickedMs = this.#nowMs;
    this.#dueMs = this.#tickedMs + options.tickMs;
    this.#timer = repeat(options.platform.timers, options.tickMs, () => this.#onTimer());
  }

  /** Call it before each input, so that the input finds the right time. The last of the awaited ticks is left to the timer. */
  catchUp(): void {
    if (this.#awaitedTicks === 1 || this.#dueMs === Infinity || this.#isLate) return;
    const { tickMs, tick } = this.#options;
    while (this.#awaitedTicks > 1 && this.#tickedMs + tickMs <= this.#nowMs) {
      this.#tickedMs += tickMs;
      this.#awaitedTicks -= 1;
      tick();
    }
  }

  /** Call it after the inputs of a turn. They may have changed when the node needs its next tick. */
  plan(): void {
    if (this.#dueMs === Infinity) this.#tickedMs = this.#nowMs;
    this.#awaitedTicks = this.#options.node.ticksUntilNeeded;
    const dueMs = this.#nextDueMs();
    if (dueMs >= this.#dueMs) return;
    this.#dueMs = dueMs;
    this.#timer.reschedule(dueMs - this.#nowMs);
  }

  stop(): void {
    this.#timer.stop();
  }

  get #nowMs(): number {
    return this.#options.platform.clock.monotonicMs();
  }

  /** The process was paused, and has not read the messages of that time. So the whole pause counts as one tick. */
  get #isLate(): boolean {
    return this.#nowMs > this.#dueMs + this.#options.tickMs;
  }

  /** Runs the ticks that are due, and returns the pause until the next run. */
  #onTimer(): number {
    const { node, tick, tickMs } = this.#options;
    this.catchUp();
    // The timer may have been set for a multiple, and then fires between two ticks.
    const isDue = this.#awaitedTicks === 1 && this.#nowMs - this.#tickedMs > tickMs * (1 - 2 * tickShortenedShareMax);
    if (isDue || this.#isLate) {
      this.#tickedMs = this.#nowMs;
      tick();
    }
    this.#awaitedTicks = node.ticksUntilNeeded;
    this.#dueMs = this.#nextDueMs();
    return this.#dueMs === Infinity ? untilWoken : this.#dueMs - this.#nowMs;
  }

  /** When the timer must fire next: at the tick that the node needs, or earlier to share a wake-up (see the header). */
  #nextDueMs(): number {
    const { node, tickMs } = this.#options;
    const pauseMs = this.#awaitedTicks * tickMs;
    const neededMs = this.#tickedMs + pauseMs;
    if (neededMs === Infinity) return Infinity;
    if (node.isLeader) {
      const earliestMs = neededMs - tickMs * tickShortenedShareMax;
      return Math.min(neededMs, Math.max(earliestMs, nextMultipleMs(this.#tickedMs, pauseMs)));
    }
    return this.#awaitedTicks === 1
      ? neededMs
      : Math.min(neededMs, nextMultipleMs(this.#nowMs, quietTicksMax * tickMs));
  }
}
