/**
 * Reads a large request only when the server has memory for all of it. A handler can pause its call only between requests. So if 1,000
 * producers each began a request of 1 MiB, the server would collect 1,000 MiB before the first handler could object.
 *
 *   free ── a large request begins ──▶ waiting ── granted ──▶ reserved ── too slow ──▶ expired
 *
 * Each state returns to free when the request is complete or the call ends.
 */
import type { Http2Stream } from 'node:http2';
import type { RpcUploadMemory, Timer, Timers } from '@ottla/base';
import { requestReservationMsMax, unreservedRequestBytesMax } from '../limits.ts';

export interface Reserving {
  readonly memory: Pick<RpcUploadMemory, 'reserve'>;
  readonly timers: Timers;
}

interface Decoder {
  /** The size of the incomplete message, once its header has arrived. */
  readonly messageBytes: number | undefined;
  write(bytes: Buffer): Buffer[];
}

export class ReservingDecoder {
  readonly #decoder: Decoder;
  readonly #stream: Http2Stream;
  readonly #reserving: Reserving;
  #state: 'free' | 'waiting' | 'reserved' | 'expired' = 'free';
  /** Defined while it is waiting or reserved. */
  #release: (() => void) | undefined;
  #expiry: Timer | undefined;

  constructor(decoder: Decoder, stream: Http2Stream, reserving: Reserving) {
    this.#decoder = decoder;
    this.#stream = stream;
    this.#reserving = reserving;
    stream.once('close', () => this.#giveBack('free'));
  }

  write(bytes: Buffer): Buffer[] {
    const messages = this.#decoder.write(bytes);
    // After a message, the library reads on only when the handler asks. So a call that its quota has paused reserves nothing.
    if (messages.length > 0) this.#giveBack('free');
    else if (this.#state === 'free') this.#reserve(this.#decoder.messageBytes ?? 0);
    if (this.#state === 'waiting') this.#stream.pause();
    return messages;
  }

  #reserve(messageBytes: number): void {
    if (messageBytes <= unreservedRequestBytesMax) return;
    const { memory, timers } = this.#reserving;
    this.#state = 'waiting';
    this.#release = memory.reserve(messageBytes, () => {
      this.#state = 'reserved';
      this.#expiry = timers.after(requestReservationMsMax, () => this.#giveBack('expired'));
      this.#stream.resume();
    });
  }

  #giveBack(state: 'free' | 'expired'): void {
    const release = this.#release;
    this.#release = undefined;
    this.#state = state;
    this.#expiry?.cancel();
    release?.();
  }
}
