import type { Clock, Timers } from '@ottla/base';
import { largeRequestRestMsMax, requestElementBytes } from './limits.ts';

/** The memory that is counted for the decoded objects of one request. */
export interface HeldObjects {
  /** Replaces the estimate by the real size. Has no effect after `release`. */
  correct(bytes: number): void;
  release(): void;
}

interface Waiting {
  readonly bytes: number;
  readonly begin: (held: HeldObjects) => void;
  isGone: boolean;
}

/**
 * Limits large requests without records, such as a request for thousands of topics. Their decoded objects need many
 * times the memory of their bytes, and one request can take as long as thousands of small ones. They begin one at a time,
 * and only when there is memory for their objects. Each runs in several steps, such as decoding and encoding. After each
 * step, other work has the event loop for as long as the step took. Steps of running requests go before queued requests.
 *
 *   queued ── first, enough memory, no step running ──▶ step ── pause as long as it took ──▶ next step … responded
 */
export class LargeRequests {
  readonly #platform: { readonly clock: Clock; readonly timers: Timers };
  readonly #bytesMax: number;
  readonly #queuedRequests: Waiting[] = [];
  /** The next steps of running requests. */
  readonly #steps: (() => void)[] = [];
  #heldBytes = 0;
  #isBusy = false;

  constructor(platform: { readonly clock: Clock; readonly timers: Timers }, bytesMax: number) {
    this.#platform = platform;
    this.#bytesMax = bytesMax;
  }

  /** Bytes that are counted for the objects of pending requests. */
  get heldBytes(): number {
    return this.#heldBytes;
  }

  /**
   * Calls `begin` when it is the request's turn. `bytes` count as used from then on. Returns a function that leaves the
   * queue.
   */
  enter(bytes: number, begin: (held: HeldObjects) => void): () => void {
    const waiter = { bytes, begin, isGone: false };
    this.#queuedRequests.push(waiter);
    this.#advance();
    return () => {
      waiter.isGone = true;
      const index = this.#queuedRequests.indexOf(waiter);
      if (index >= 0) this.#queuedRequests.splice(index, 1);
    };
  }

  /** Queues the next step of a running request. It runs in its own turn of the event loop. */
  queueStep(step: () => void): void {
    this.#steps.push(step);
    this.#advance();
  }

  #advance(): void {
    if (this.#isBusy) return;
    const step = this.#steps.shift() ?? this.#beginNext();
    if (step === undefined) return;
    this.#isBusy = true;
    this.#platform.timers.soon(() => this.#run(step));
  }

  /** The first step of the first queued request, if there is memory for its objects. */
  #beginNext(): (() => void) | undefined {
    const first = this.#queuedRequests[0];
    if (first === undefined) return undefined;
    if (this.#heldBytes > 0 && this.#heldBytes + first.bytes > this.#bytesMax) return undefined;
    this.#queuedRequests.shift();
    const held = this.#hold(first.bytes);
    return () => {
      // The client may have gone in the turn before this one.
      if (first.isGone) held.release();
      else first.begin(held);
    };
  }

  #hold(bytes: number): HeldObjects {
    let heldBytes = bytes;
    let isReleased = false;
    const correct = (actualBytes: number): void => {
      if (isReleased) return;
      this.#heldBytes += actualBytes - heldBytes;
      heldBytes = actualBytes;
      this.#advance();
    };
    this.#heldBytes += bytes;
    return {
      correct,
      release: () => {
        correct(0);
        isReleased = true;
      },
    };
  }

  #run(step: () => void): void {
    const { clock, timers } = this.#platform;
    const startMs = clock.monotonicMs();
    step();
    const restMs = Math.min(largeRequestRestMsMax, clock.monotonicMs() - startMs);
    timers.after(restMs, () => {
      this.#isBusy = false;
      this.#advance();
    });
  }
}

/** The memory that is counted for this many elements of a request. */
export function elementsBytes(elements: number): number {
  return elements * requestElementBytes;
}
