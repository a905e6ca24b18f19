import type { BufferRef, Sendable } from '@ottla/base';
import type { RequestTiming } from '@ottla/services';

export interface ResponseOwner {
  /** The response is filled. This may happen in the middle of another request's work. */
  responseFilled(pending: PendingResponse): void;
}

const noBufferRefs: readonly BufferRef[] = Object.freeze([]);

/**
 * The response to one request, and its position in the order of the connection. It is filled once, at any time and from
 * anywhere: with bytes, or with nothing for acks=0. The connection writes the responses in the order of the requests.
 */
export class PendingResponse {
  /** When the frame was complete, and when its request began, on the monotonic clock. */
  readonly arrivedMs: number;
  readonly begunMs: number;
  /** Measures the request once its API is known. */
  timing: RequestTiming | undefined;
  /** No later request of the connection begins before this one has its response. */
  exclusive = false;
  /** The request may wait for an event. A connection may have only a few of these in flight. */
  waits = false;
  /**
   * The request's bytes are still used after the handler was called, by the log or by a later step. They count as request
   * memory until the request has its response.
   */
  keepsFrame = false;
  /** Why the records of the request were skipped; undefined if they are there. */
  recordsRefused: string | undefined;
  /** Cancels the work if the client disconnects before the response. `fill` removes it. */
  onGone: (() => void) | undefined;
  /** Called when the client closes its write side: the request stops waiting. `fill` removes it. */
  onEnded: (() => void) | undefined;
  /** Called once, when the response is filled or the client has disconnected. */
  onOver: (() => void) | undefined;
  /** Request memory in bytes, returned when the response is filled or the connection is closed. */
  heldRequestBytes = 0;
  /** The pooled memory of the request, if it has any. With `keepsFrame` it is released after the response. */
  frameRef: BufferRef | undefined;
  /** The pooled memory behind the chunks, released when the socket has sent them. */
  bufferRefs: readonly BufferRef[] = noBufferRefs;
  /** Response memory in bytes, returned when the socket has sent the response. */
  heldResponseBytes = 0;
  #chunks: readonly Sendable[] | undefined;
  #owner: ResponseOwner | undefined;

  constructor(arrivedMs: number, begunMs: number, owner: ResponseOwner) {
    this.arrivedMs = arrivedMs;
    this.begunMs = begunMs;
    this.#owner = owner;
  }

  /** The bytes to write; undefined until the response is filled. */
  get chunks(): readonly Sendable[] | undefined {
    return this.#chunks;
  }

  /** Completes the response. An empty list means that no response is sent. Only the first call has an effect. */
  fill(chunks: readonly Sendable[]): void {
    if (this.#chunks !== undefined) return;
    this.#chunks = chunks;
    this.onGone = undefined;
    this.onEnded = undefined;
    this.#end();
    this.#owner?.responseFilled(this);
  }

  /** The client has disconnected: cancels the work on this response. */
  abandon(): void {
    const onGone = this.onGone;
    this.onGone = undefined;
    this.onEnded = undefined;
    this.#owner = undefined;
    onGone?.();
    this.#end();
  }

  #end(): void {
    const onOver = this.onOver;
    this.onOver = undefined;
    onOver?.();
  }
}
