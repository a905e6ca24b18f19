import type { Clock, Timers } from '@ottla/base';
import { parkedFetchesShare, parkedRequestsMax } from '../limits.ts';
import { type Deadline, Deadlines } from './deadlines.ts';
import { DelayedFetch } from './delayed-fetch.ts';

/**
 * All waiting requests of the broker (Kafka's purgatory). Their number is bounded, and one timer serves all their
 * deadlines.
 */
export class Purgatory {
  readonly #clock: Clock;
  readonly #deadlines: Deadlines;
  readonly #requestsMax: number;
  #readsEnd = false;

  constructor(platform: { readonly clock: Clock; readonly timers: Timers }, requestsMax: number = parkedRequestsMax) {
    this.#clock = platform.clock;
    this.#deadlines = new Deadlines(platform);
    this.#requestsMax = requestsMax;
  }

  /** The number of waiting requests. */
  get size(): number {
    return this.#deadlines.size;
  }

  get isFull(): boolean {
    return this.#deadlines.size >= this.#requestsMax;
  }

  /** Whether there is room for a waiting fetch. Some room is reserved for produce requests. */
  get hasRoomForReads(): boolean {
    return this.#deadlines.size < this.#requestsMax * parkedFetchesShare;
  }

  /** Whether a fetch may wait: there is room, and the broker is not stopping. */
  get takesReads(): boolean {
    return !this.#readsEnd && this.hasRoomForReads;
  }

  /** The time `delayMs` from this moment, on the monotonic clock. */
  after(delayMs: number): number {
    return this.#clock.monotonicMs() + delayMs;
  }

  enter(deadline: Deadline): void {
    this.#deadlines.add(deadline);
  }

  leave(deadline: Deadline): void {
    this.#deadlines.remove(deadline);
  }

  /**
   * The broker is stopping: waiting fetches complete with the available records, and no further fetch may wait.
   * Produce requests still may.
   */
  endReads(): void {
    this.#readsEnd = true;
    this.expireReads();
  }

  /** Repeats all waiting fetches and reads by key. Those that find nothing new keep their deadlines. */
  wakeReads(): void {
    this.#deadlines.wakeAll();
  }

  /** Ends the waits of all fetches as if they had timed out. */
  expireReads(): void {
    this.#deadlines.expireThose((deadline) => deadline instanceof DelayedFetch);
  }

  /** Ends all waits as if they had timed out. */
  close(): void {
    this.#deadlines.expireAll();
  }
}
