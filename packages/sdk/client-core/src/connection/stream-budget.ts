/**
 * Decides when a stream of requests is drained and replaced. There are two reasons:
 *
 * - A proxy counts all requests of a stream as one body, and nginx resets the stream after 1 MiB by default. Retries alone do not help: a
 *   producer with 5 MiB in flight would lose every response, on every stream.
 * - A stream that sends much becomes an upload, which needs another connection.
 */
import { limitedStreamBytesMax, limitedStreamsMax, sharedInFlightBytesMax, uploadRetryBytes } from '../limits.ts';

export interface StreamBudgetOptions<Request> {
  /** The encoded size of a request, or a little more. */
  readonly bytesOf: (request: Request) => number;
  /**
   * Draining costs a round trip. So requests that can be repeated are limited only after a stream broke at about that size. The
   * others are always limited, because a single reset would reach the application.
   */
  readonly applies: 'always' | 'afterBreak';
  /** Whether the stream may move to a connection for uploads. Only for a stream whose responses are always small. */
  readonly mayUpload?: boolean;
}

export class StreamBudget {
  /** The bytes that were sent and acknowledged on the current stream. acknowledged <= sent. */
  #sentBytes = 0;
  #acknowledgedBytes = 0;
  /** The number of streams that are still limited, including the current one. */
  #limitedStreams: number;
  /** possible → due → current. While it is due, the stream drains. */
  #upload: 'never' | 'possible' | 'due' | 'current';
  #bytesUntilUpload = 0;

  constructor(options: Omit<StreamBudgetOptions<unknown>, 'bytesOf'> | undefined) {
    this.#limitedStreams = options?.applies === 'always' ? Infinity : 0;
    this.#upload = options?.mayUpload === true ? 'possible' : 'never';
  }

  get isUpload(): boolean {
    return this.#upload === 'current';
  }

  /** Call it for each new request, before `fits`. */
  offered(bytes: number): void {
    if (this.#bytesUntilUpload > 0) this.#bytesUntilUpload -= bytes;
    else if (this.#upload === 'possible' && this.#sentBytes - this.#acknowledgedBytes + bytes > sharedInFlightBytesMax)
      this.#upload = 'due';
  }

  /** The first request after `startNext` always fits. */
  fits(bytes: number): boolean {
    if (this.#upload === 'due') return false;
    return this.#limitedStreams === 0 || this.#sentBytes === 0 || this.#sentBytes + bytes <= limitedStreamBytesMax;
  }

  sent(bytes: number): void {
    this.#sentBytes += bytes;
  }

  responded(bytes: number): void {
    this.#acknowledgedBytes += bytes;
  }

  /** Limits the next streams if this one broke near a proxy's limit. Sizes are estimates, so only twice the limit rules that out. */
  broke(): void {
    if (this.#sentBytes > limitedStreamBytesMax && this.#acknowledgedBytes < 2 * limitedStreamBytesMax)
      this.#limitedStreams = Math.max(this.#limitedStreams, limitedStreamsMax + 1);
  }

  /** Returns to the shared connection if an upload ended without a response. A node at `max.connections` rejects a second one. */
  failed(): void {
    if (this.#upload !== 'current' || this.#sentBytes === 0 || this.#acknowledgedBytes > 0) return;
    this.#upload = 'possible';
    this.#bytesUntilUpload = uploadRetryBytes;
  }

  /** The next request opens another stream. */
  startNext(): void {
    if (this.#upload === 'due') this.#upload = 'current';
    this.#limitedStreams = Math.max(0, this.#limitedStreams - 1);
    this.#sentBytes = 0;
    this.#acknowledgedBytes = 0;
  }
}
