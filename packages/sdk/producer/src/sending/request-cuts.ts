/**
 * Divides the records of one turn of the event loop into several requests, in the order of the calls.
 *
 * Without cuts, five calls with 1 MB each for six partitions would share six batches. Each call would wait for all of them, so the
 * calls would stay in step: the client, the network and the broker would work one after the other, and the sixth request would need a
 * second round trip.
 */
import type { Accumulator } from '../batching/accumulator.ts';
import type { ProducerSettings } from '../options.ts';

type CutSettings = Pick<ProducerSettings, 'lingerMs' | 'minInFlight' | 'maxRequestSize'>;

export class RequestCuts {
  readonly #accumulator: Accumulator;
  readonly #settings: CutSettings;
  /** `appendedBytes` at the last cut, or after the last round of requests. */
  #startBytes = 0;
  /** The number of cuts since the last round of requests. */
  #cuts = 0;
  #hasBacklog = false;

  constructor(accumulator: Accumulator, settings: CutSettings) {
    this.#accumulator = accumulator;
    this.#settings = settings;
  }

  /** The sender has sent all that it could. */
  roundEnded(): void {
    this.#startBytes = this.#accumulator.appendedBytes;
    this.#cuts = 0;
    this.#hasBacklog = false;
    for (const { waiting } of this.#accumulator.active) this.#hasBacklog ||= waiting.length > 0;
  }

  /** Closes the open batches if they fill half a request. Records that must wait anyway are better off in larger batches. */
  callBegins(requestsInFlight: number): void {
    const { lingerMs, minInFlight, maxRequestSize } = this.#settings;
    const { appendedBytes, active } = this.#accumulator;
    if (appendedBytes - this.#startBytes < maxRequestSize / 2) return;
    // Cut only if two more requests may be in flight: one for the records before the cut, and one for those after it.
    if (lingerMs > 0 || this.#hasBacklog || requestsInFlight + this.#cuts + 2 > minInFlight) return;
    for (const { open } of active) if (open !== undefined) open.closed = true;
    this.#startBytes = appendedBytes;
    this.#cuts += 1;
  }
}
