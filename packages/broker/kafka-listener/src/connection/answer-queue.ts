import type { MemoryBudget } from '@ottla/admission';
import { type BufferRef, type ByteConnection, type Clock, releaseAll, type Sendable } from '@ottla/base';
import { gatheredAnswerBytesMax } from '../limits.ts';
import type { Answer } from './answer.ts';

/**
 * The responses of a connection, in the order of their requests. It writes the completed ones at the front: small
 * responses together, large ones alone. It stops while the socket's send buffer is full.
 */
export class AnswerQueue {
  readonly #bytes: ByteConnection;
  readonly #responseMemory: MemoryBudget;
  readonly #clock: Clock;
  readonly #answers: Answer[] = [];
  /** Written to the socket, but still in its send buffer. */
  #untaken: Answer[] = [];
  /** Response memory of data in the socket's send buffer. */
  #undrainedBytes = 0;

  constructor(bytes: ByteConnection, responseMemory: MemoryBudget, clock: Clock) {
    this.#clock = clock;
    this.#bytes = bytes;
    this.#responseMemory = responseMemory;
  }

  get length(): number {
    return this.#answers.length;
  }

  /** Whether a request is in flight behind which no other request may begin. */
  get lastIsExclusive(): boolean {
    const last = this.#answers.at(-1);
    return last?.exclusive === true && last.chunks === undefined;
  }

  /** Requests in flight that may wait for an event, for example for new records. */
  get waiting(): number {
    let count = 0;
    for (const { waits, chunks } of this.#answers) if (waits && chunks === undefined) count += 1;
    return count;
  }

  /** Whether the client still has to read a response that holds response memory. */
  get holdsResponses(): boolean {
    return this.#undrainedBytes > 0 || this.#answers.some(({ heldResponseBytes }) => heldResponseBytes > 0);
  }

  /** The client has closed its write side: requests that wait for an event are answered now. */
  answerWaiting(): void {
    for (const answer of [...this.#answers]) answer.onEnded?.();
  }

  push(answer: Answer): void {
    this.#answers.push(answer);
  }

  /**
   * Writes the completed responses at the front. False: the socket's send buffer is full; call again after `drained`.
   */
  write(): boolean {
    let gathered: Sendable[] = [];
    let gatheredBytes = 0;
    let heldBytes = 0;
    let bufferRefs: BufferRef[] = [];
    for (let first = this.#answers[0]; first?.chunks !== undefined; first = this.#answers[0]) {
      this.#answers.shift();
      if (first.chunks.length > 0) this.#untaken.push(first);
      for (const chunk of first.chunks) {
        gathered.push(chunk);
        gatheredBytes += chunk.byteLength;
      }
      heldBytes += first.heldResponseBytes;
      for (const bufferRef of first.bufferRefs) bufferRefs.push(bufferRef);
      if (gatheredBytes < gatheredAnswerBytesMax) continue;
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
    this.#taken();
  }

  /** The connection is closed: cancels the work on its responses. Returns the request memory that they still held. */
  abandon(): number {
    let requestBytes = 0;
    let responseBytes = this.#undrainedBytes;
    for (const answer of this.#answers) {
      requestBytes += answer.heldRequestBytes;
      answer.heldRequestBytes = 0;
      responseBytes += answer.heldResponseBytes;
      releaseAll(answer.bufferRefs);
      answer.bufferRefs = [];
      answer.abandon();
    }
    this.#answers.length = 0;
    this.#untaken = [];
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
      this.#taken();
      return true;
    }
    this.#undrainedBytes += heldBytes;
    return false;
  }

  #taken(): void {
    const nowMs = this.#clock.monotonicMs();
    for (const answer of this.#untaken) answer.timing?.sent(nowMs);
    this.#untaken = [];
  }
}
