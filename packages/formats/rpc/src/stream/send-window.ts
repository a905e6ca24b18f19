/**
 * Counts the queued bytes of one side of a call, and decides when the writer must pause and when it may continue. It
 * contains no queue.
 */
import { streamQueueBytesMax } from '../limits.ts';

/** INV-SEND-1: `drained` fires once after each time `take` returned false, when at most half of `streamQueueBytesMax` is left. */
export class SendWindow {
  readonly #drained: () => void;
  #queuedBytes = 0;
  #mustPause = false;

  constructor(drained: () => void) {
    this.#drained = drained;
  }

  /** Adds queued bytes. False: pause until `drained`. */
  take(bytes: number): boolean {
    this.#queuedBytes += bytes;
    if (this.#queuedBytes >= streamQueueBytesMax) this.#mustPause = true;
    return !this.#mustPause;
  }

  /** Removes sent bytes. */
  give(bytes: number): void {
    this.#queuedBytes -= bytes;
    if (!this.#mustPause || this.#queuedBytes > streamQueueBytesMax / 2) return;
    this.#mustPause = false;
    this.#drained();
  }
}
