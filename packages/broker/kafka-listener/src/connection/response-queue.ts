import type { MemoryBudget } from '@ottla/admission';
import { type BufferRef, type ByteConnection, type Clock, releaseAll, type Sendable } from '@ottla/base';
import { gatheredResponseBytesMax } from '../limits.ts';
import type { PendingResponse } from './pending-response.ts';

/**
 * The responses of a connection, in the order of their requests. It writes the completed ones at the front: small
 * responses together, large ones alone. It stops while the socket's send buffer is full.
 */
export class ResponseQueue {
  readonly #bytes: ByteConnection;
  readonly #responseMemory: MemoryBudget;
  readonly #clock: Clock;
  readonly #responses: PendingResponse[] = [];
  /** Written to the socket, but still in its send buffer. */
  #inSendBuffer: PendingResponse[] = [];
  /** Response memory of data in the socket's send buffer. */
  #undrainedBytes = 0;

  constructor(bytes: ByteConnection, responseMemory: MemoryBudget, clock: Clock) {
    this.#clock = clock;
    this.#bytes = bytes;
    this.#responseMemory = responseMemory;
  }

  get length(): number {
    return this.#responses.length;
  }

  /** Whether a request is in flight behind which no other request may begin. */
  get lastIsExclusive(): boolean {
    const last = this.#responses.at(-1);
    return last?.exclusive === true && last.chunks === undefined;
  }

  /** Requests in flight that may wait for an event, for example for new records. */
  get waiting(): number {
    let count = 0;
    for (const { waits, chunks } of this.#responses) if (waits && chunks === undefined) count += 1;
    return count;
  }

  /** Whether the client still has to read a response that holds response memory. */
  get holdsResponses(): boolean {
    return this.#undrainedBytes > 0 || this.#responses.some(({ heldResponseBytes }) => heldResponseBytes > 0);
  }

  /** The client has closed its write side: requests that wait for an event complete now. */
  endWaiting(): void {
    for (const pending of [...this.#responses]) pending.onEnded?.();
  }

  push(pending: PendingResponse): void {
    this.#responses.push(pending);
  }

  /**
   * Writes the completed responses at the front. False: the socket's send buffer is full; call again after `drained`.
   */
  write(): boolean {
    let gathered: Sendable[] = [];
    let gatheredBytes = 0;
    let heldBytes = 0;
    let bufferRefs: BufferRef[] = [];
    for (let first = this.#responses[0]; first?.chunks !== undefined; first = this.#responses[0]) {
      this.#responses.shift();
      if (first.chunks.length > 0) this.#inSendBuffer.push(first);
      for (const chunk of first.chunks) {
        gathered.push(chunk);
        gatheredBytes += chunk.byteLength;
      }
      heldBytes += first.heldResponseBytes;
      for (const bufferRef of first.bufferRefs) bufferRefs.push(bufferRef);
      if (gatheredBytes < gatheredResponseBytesMax) continue;
      if (!this.#send(gathered, heldBytes, bufferRefs)) return false;
      gathered = [];
      gatheredBytes = 0;
      heldBytes = 0;
      bufferRefs = [];
    }
    return this.#send(gathered, heldBytes, bufferRefs);
  }

  /** The socket's send buffer is empty. */
  drained(): void {
    this.#responseMemory.give(this.#undrainedBytes);
    this.#undrainedBytes = 0;
    this.#noteSent();
  }

  /** The connection is closed: cancels the work on its responses. Returns the request memory that they still held. */
  abandon(): number {
    let requestBytes = 0;
    let responseBytes = this.#undrainedBytes;
    for (const pending of this.#responses) {
      requestBytes += pending.heldRequestBytes;
      pending.heldRequestBytes = 0;
      responseBytes += pending.heldResponseBytes;
      releaseAll(pending.bufferRefs);
      pending.bufferRefs = [];
      pending.abandon();
    }
    this.#responses.length = 0;
    this.#inSendBuffer = [];
    this.#undrainedBytes = 0;
    this.#responseMemory.give(responseBytes);
    return requestBytes;
  }

  #send(chunks: readonly Sendable[], heldBytes: number, bufferRefs: readonly BufferRef[]): boolean {
    if (chunks.length === 0) return true;
    const taken =
      bufferRefs.length === 0
        ? undefined
        : () => {
            releaseAll(bufferRefs);
          };
    if (this.#bytes.write(chunks, taken)) {
      if (heldBytes > 0) this.#responseMemory.give(heldBytes);
      this.#noteSent();
      return true;
    }
    this.#undrainedBytes += heldBytes;
    return false;
  }

  #noteSent(): void {
    const nowMs = this.#clock.monotonicMs();
    for (const pending of this.#inSendBuffer) pending.timing?.sent(nowMs);
    this.#inSendBuffer = [];
  }
}
