/**
 * Decides when a stream with incoming data is read. It is paused while the client does not read its responses, too many
 * of its requests are in flight, the request memory is used up, the disk is behind, or the client exceeds a quota.
 */

import { type Admission, Throttle } from '@ottla/admission';
import type { Clock, RpcStream, Timers } from '@ottla/base';
import { streamRequestsInFlightMax } from './limits.ts';
import type { GrpcListenerParts } from './listener-parts.ts';

export interface GateOptions {
  readonly inFlightMax?: number | undefined;
  /** Whether the requests append to logs. Other streams are read while the disk is behind. */
  readonly appends?: boolean;
}

export class ReadingGate {
  readonly #stream: Pick<RpcStream<never>, 'pause' | 'resume'>;
  readonly #admission: Admission;
  readonly #throttle: Throttle;
  readonly #appends: boolean;
  readonly #inFlightMax: number;
  #paused = false;
  #writable = true;
  #heldBytes = 0;
  #inFlight = 0;
  readonly #memory = { waiting: false, leave: (): void => undefined };
  #waitsForDisk = false;
  #closed = false;

  constructor(
    stream: Pick<RpcStream<never>, 'pause' | 'resume'>,
    parts: Pick<GrpcListenerParts, 'admission'> & {
      readonly platform: { readonly clock: Clock; readonly timers: Timers };
    },
    { inFlightMax = streamRequestsInFlightMax, appends = false }: GateOptions = {},
  ) {
    this.#appends = appends;
    this.#inFlightMax = inFlightMax;
    this.#stream = stream;
    this.#admission = parts.admission;
    this.#throttle = new Throttle(parts.platform, () => this.#evaluate());
  }

  /** The number of requests without a response. */
  get inFlight(): number {
    return this.#inFlight;
  }

  /** Whether the stream accepts more data, as far as is known. */
  get isWritable(): boolean {
    return this.#writable;
  }

  /** A request of this size has arrived. */
  entered(bytes: number): void {
    this.#inFlight += 1;
    this.#heldBytes += bytes;
    this.#admission.requestMemory.charge(bytes);
    this.#evaluate();
  }

  /** A request got its response. `writable` is the return value of `write`. */
  responded(bytes: number, writable: boolean): void {
    this.#inFlight -= 1;
    this.#heldBytes -= bytes;
    this.#writable = this.#writable && writable;
    this.#admission.requestMemory.give(bytes);
    this.#evaluate();
  }

  /** Responses were sent later than they were completed. `writable` is the return value of `write`. */
  wrote(writable: boolean): void {
    this.#writable = this.#writable && writable;
    this.#evaluate();
  }

  /**
   * The client exceeds a quota: the stream is paused for this many milliseconds, or longer if an earlier pause lasts
   * longer.
   */
  throttle(ms: number): void {
    if (!this.#closed && this.#throttle.extend(ms)) this.#evaluate();
  }

  /** The stream accepts data again. */
  drained(): void {
    this.#writable = true;
    this.#evaluate();
  }

  /** The stream has ended: releases its resources. */
  close(): void {
    if (this.#closed) return;
    this.#closed = true;
    this.#throttle.cancel();
    if (this.#memory.waiting) this.#memory.leave();
    this.#admission.requestMemory.give(this.#heldBytes);
    this.#heldBytes = 0;
  }

  #evaluate(): void {
    if (this.#closed) return;
    const hold =
      !this.#writable ||
      this.#throttle.isActive ||
      this.#inFlight >= this.#inFlightMax ||
      this.#mustWaitForMemory() ||
      this.#mustWaitForDisk();
    if (hold === this.#paused) return;
    this.#paused = hold;
    if (hold) this.#stream.pause();
    else this.#stream.resume();
  }

  #mustWaitForMemory(): boolean {
    if (this.#memory.waiting) return true;
    const { requestMemory } = this.#admission;
    if (requestMemory.freeBytes > 0) return false;
    const line = this.#memory;
    line.waiting = true;
    line.leave = requestMemory.take(1, () => {
      requestMemory.give(1);
      line.waiting = false;
      this.#evaluate();
    });
    return line.waiting;
  }

  #mustWaitForDisk(): boolean {
    if (this.#waitsForDisk) return true;
    if (!this.#appends || !this.#admission.writeBacklog.isHigh) return false;
    this.#waitsForDisk = true;
    this.#admission.writeBacklog.whenLow(() => {
      this.#waitsForDisk = false;
      this.#evaluate();
    });
    return true;
  }
}
