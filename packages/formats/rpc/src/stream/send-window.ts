/**
 * Counts the queued bytes of one side of a call, and decides when the writer must pause and when it may continue. It
 * contains no queue.
 */
import { streamQueueBytesMax } from '../limits.ts';

/** INV-SEND-1: `drained` fires once after each time `take` returned false, when at most half of the mark is left. */
export class SendWindow {
  readonly #drained: () => void;
  #queuedBytes = 0;
  #held = false;

  constructor(drained: () => void) {
    this.#drained = drained;
  }

  /** Adds queued bytes. False: pause until `drained`. */
  take(bytes: number): boolean {
    this.#queuedBytes += bytes;
    if (this.#queuedBytes >= streamQueueBytesMax) this.#held = true;
    return !this.#held;
  }

  /** Removes sent bytes. */
  give(bytes: number): void {
    this.#queuedBytes -= bytes;
    if (!this.#held || this.#queuedBytes > streamQueueBytesMax / 2) return;
    this.#held = false;
    this.#drained();
  }
}
