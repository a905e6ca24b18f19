/**
 * Decides how many requests may be in flight to one node. It is pure: it has no clock and sends nothing.
 *
 * Five requests of 1 MiB allow 170 MB/s to a node that is 30 ms away, so the limit grows while large requests get quick responses. It
 * shrinks again in the two cases in which more requests do harm:
 * - The requests are small. Records that wait for a free request share a batch, which saves work on both sides.
 * - The responses are slow. With a quota of 1 MB/s, the last of 32 requests would wait at the node until it times out.
 */
import type { ProducerSettings } from '../options.ts';

type LimitSettings = Pick<ProducerSettings, 'minInFlight' | 'maxInFlight' | 'maxRequestSize' | 'requestTimeoutMs'>;

export interface RespondedRequest {
  readonly sizeBytes: number;
  /** The number of requests in flight when it was sent, including itself. */
  readonly inFlight: number;
  readonly tookMs: number;
}

export class InFlightLimit {
  readonly #settings: LimitSettings;
  /** minInFlight <= requests <= maxInFlight. */
  #requests: number;

  constructor(settings: LimitSettings) {
    this.#settings = settings;
    this.#requests = settings.minInFlight;
  }

  get requests(): number {
    return this.#requests;
  }

  responded({ sizeBytes, inFlight, tookMs }: RespondedRequest): void {
    const { minInFlight, maxInFlight, maxRequestSize, requestTimeoutMs } = this.#settings;
    const isSmall = sizeBytes < maxRequestSize / 4;
    const isSlow = tookMs > requestTimeoutMs / maxInFlight;
    if (isSmall || isSlow) this.#requests = Math.max(minInFlight, this.#requests - 1);
    // A producer that sends one request at a time has not shown that the node can take more.
    else if (2 * inFlight > this.#requests) this.#requests = Math.min(maxInFlight, this.#requests + 1);
  }

  failed(): void {
    this.#requests = this.#settings.minInFlight;
  }
}
