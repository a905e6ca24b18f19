/**
 * Reads a large request only when the server has memory for all of it. A handler can pause its call only between requests. So if 1,000
 * producers each began a request of 1 MiB, the server would collect 1,000 MiB before the first handler could object.
 *
 *   free ── a large request begins ──▶ waiting ── granted ──▶ reserved ── too slow ──▶ expired
 *
 * Each state returns to free when the handler gets the request, or the call ends.
 */
import type { Http2Stream } from 'node:http2';
import type { RpcUploadMemory, Timer, Timers } from '@ottla/base';
import { reservationCheckMs, reservationChecksMax, reservedProgressBytesMin } from '../limits.ts';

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
  readonly #freeBytesMax: number;
  #state: 'free' | 'waiting' | 'reserved' | 'expired' = 'free';
  /** Defined while it is waiting or reserved. */
  #release: (() => void) | undefined;
  #check: Timer | undefined;
  #bytesSinceCheck = 0;

  /** Requests up to `freeBytesMax` need no reservation. */
  constructor(decoder: Decoder, stream: Http2Stream, reserving: Reserving, freeBytesMax: number) {
    this.#decoder = decoder;
    this.#stream = stream;
    this.#reserving = reserving;
    this.#freeBytesMax = freeBytesMax;
    stream.once('close', () => this.#giveBack('free'));
  }

  write(bytes: Buffer): Buffer[] {
    const messages = this.#decoder.write(bytes);
    this.#bytesSinceCheck += bytes.length;
    // After a message, the library reads on only when the handler asks. So a call that its quota has paused reserves nothing.
    if (messages.length === 0 && this.#state === 'free') this.#reserve(this.#decoder.messageBytes ?? 0);
    if (this.#state === 'waiting') this.#stream.pause();
    return messages;
  }

  /** The handler has got a request, and counts it from now on. That is later than its last byte if the call was paused meanwhile. */
  delivered(): void {
    this.#giveBack('free');
  }

  #reserve(messageBytes: number): void {
    if (messageBytes <= this.#freeBytesMax) return;
    this.#state = 'waiting';
    this.#release = this.#reserving.memory.reserve(messageBytes, () => {
      this.#state = 'reserved';
      this.#checkLater(Math.max(reservedProgressBytesMin, messageBytes / reservationChecksMax));
      this.#stream.resume();
    });
  }

  #checkLater(progressBytesMin: number): void {
    this.#bytesSinceCheck = 0;
    this.#check = this.#reserving.timers.after(reservationCheckMs, () => {
      if (this.#bytesSinceCheck < progressBytesMin) this.#giveBack('expired');
      else this.#checkLater(progressBytesMin);
    });
  }

  #giveBack(state: 'free' | 'expired'): void {
    const release = this.#release;
    this.#release = undefined;
    this.#state = state;
    this.#check?.cancel();
    release?.();
  }
}
