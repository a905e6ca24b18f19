/**
 * Limits the number of concurrent reads with long responses. A short message can contain many such reads. No read
 * begins while the client does not accept the responses that it has.
 */
import { coordinationLongReadsMax } from '../limits.ts';

export class LongReads {
  readonly #mayBegin: () => boolean;
  #waiting: (() => void)[] = [];
  #running = 0;

  /** `mayBegin` returns whether responses can be sent. */
  constructor(mayBegin: () => boolean) {
    this.#mayBegin = mayBegin;
  }

  /** Starts the read immediately or when it is its turn. */
  add(begin: () => void): void {
    this.#waiting.push(begin);
    this.startWaiting();
  }

  /** A read has finished. */
  finished(): void {
    this.#running -= 1;
    this.startWaiting();
  }

  /** Responses can be sent again. */
  startWaiting(): void {
    while (this.#waiting.length > 0 && this.#running < coordinationLongReadsMax && this.#mayBegin()) {
      this.#running += 1;
      this.#waiting.shift()?.();
    }
  }

  /** The client is gone: removes all waiting reads. */
  drop(): void {
    this.#waiting = [];
  }
}
