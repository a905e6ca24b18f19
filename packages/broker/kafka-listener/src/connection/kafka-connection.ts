import { Throttle, ungrantedFrameBytesMax } from '@ottla/admission';
import type { ByteConnection, ConnectionHandler } from '@ottla/base';
import {
  fetchesWaitingPerConnectionMax,
  requestBytesInFlightPerConnectionMax,
  requestsInFlightPerConnectionMax,
} from '../limits.ts';
import { ConnectionLogin } from './connection-login.ts';
import type { CloseReason, ConnectionParts } from './connection-parts.ts';
import { FrameReader } from './frame-reader.ts';
import { FrameWatch } from './frame-watch.ts';
import { Hold, mustPause } from './holds.ts';
import { overdue, type Pressure } from './overdue.ts';
import { PendingResponse, type ResponseOwner } from './pending-response.ts';
import { ReadAhead } from './read-ahead.ts';
import { ResponseQueue } from './response-queue.ts';

/**
 * One client's connection. Requests are served in the order of their arrival, and responses are sent in the same order.
 * Several requests can be in flight. The next one begins only while there is no reason to stop (`Hold`):
 *
 *   reading ──▶ paused by any of: too many in flight · socket buffer full · no request memory · disk behind ·
 *      ▲        a request that must be alone · too many waiting fetches · over a quota · finishing
 *      └──────────── no reason left ────────────┘            either ──▶ closed
 */
export class KafkaConnection implements ConnectionHandler, ResponseOwner {
  readonly #bytes: ByteConnection;
  readonly #parts: ConnectionParts<KafkaConnection>;
  readonly #reader: FrameReader;
  readonly #watch: FrameWatch;
  readonly #responses: ResponseQueue;
  readonly #ahead: ReadAhead;
  readonly #throttle: Throttle;
  readonly login: ConnectionLogin;
  /** Counts the file ranges that this connection has yet to send with `sendfile`. */
  readonly rangeReader: { ranges: number } = { ranges: 0 };
  /** The client has closed its write side. */
  inputEnded = false;
  /** The sum of `heldRequestBytes`. */
  #heldRequestBytes = 0;
  /** A bitmask of `Hold` values; 0 if nothing stops the reading. */
  #holds = 0;
  #paused = false;
  #advancing = false;
  /** True while a handler is called. It may still read its frame after it has filled the response. */
  #isInHandler = false;
  #isFlushScheduled = false;
  /** When the last bytes arrived. The difference to the start of a request is its waiting time. */
  #chunkMs = 0;
  #closed = false;
  #closeTasks: Set<() => void> | undefined;
  /** The broker has closed its write side, and further input is dropped. */
  #isEnded = false;
  #closeReason: CloseReason | undefined;
  #closeDetail: string | undefined;
  #cancelMemoryWait: (() => void) | undefined;

  constructor(bytes: ByteConnection, parts: ConnectionParts<KafkaConnection>) {
    this.#bytes = bytes;
    this.#parts = parts;
    this.#reader = new FrameReader(parts.frameBytesMax, parts.buffers);
    this.#watch = new FrameWatch(parts.clock.monotonicMs());
    this.#responses = new ResponseQueue(bytes, parts.admission.responseMemory, parts.clock);
    this.#ahead = new ReadAhead(parts.admission.readAheadMemory);
    this.#throttle = new Throttle(parts, () => {
      this.#watch.noteActivity(parts.clock.monotonicMs());
      this.#release(Hold.throttled);
    });
    const security = bytes.security ?? { protocol: parts.securityProtocol };
    this.login = new ConnectionLogin(
      parts,
      { listener: 'kafka', security, host: bytes.remote.host, port: bytes.remote.port },
      this,
    );
  }

  get local(): ByteConnection['local'] {
    return this.#bytes.local;
  }

  get remote(): ByteConnection['remote'] {
    return this.#bytes.remote;
  }

  /** Whether responses that the client has not read yet hold response memory. */
  get holdsResponses(): boolean {
    return this.#responses.holdsResponses;
  }

  data(chunk: Uint8Array): void {
    if (this.#closed || (this.#holds & Hold.finishing) !== 0) return;
    const nowMs = this.#parts.clock.monotonicMs();
    if (this.#holds !== 0) {
      this.#watch.noteActivity(nowMs);
      this.#ahead.keep(chunk, nowMs);
      this.#pauseOrResume();
      return;
    }
    this.#read(chunk, nowMs);
    this.#advance();
    this.#reader.keepRest();
  }

  nextMemory(): Uint8Array | undefined {
    return this.#holds === 0 && this.#ahead.isEmpty ? this.#reader.lendRest() : undefined;
  }

  drained(): void {
    this.#watch.noteActivity(this.#parts.clock.monotonicMs());
    this.#responses.drained();
    this.#release(Hold.output);
    this.#flush();
  }

  #read(chunk: Uint8Array, atMs: number): void {
    this.#chunkMs = atMs;
    this.#watch.noteBytes(atMs);
    this.#reader.push(chunk);
  }

  /**
   * The client has closed its write side. All its complete requests still get their responses. But fetches no longer
   * wait for records: most such clients have disconnected, and only a write shows that.
   */
  ended(): void {
    this.inputEnded = true;
    this.#responses.endWaiting();
    if (this.#holds === 0) this.#advance();
    else if (!this.#reader.hasRest && this.#ahead.isEmpty) this.finish();
  }

  closed(error: Error | undefined): void {
    if (this.#closed) return;
    this.#closed = true;
    this.#throttle.cancel();
    this.login.closed();
    this.#dropFrame();
    this.#parts.admission.requestMemory.give(this.#responses.abandon());
    for (const task of this.#closeTasks ?? []) task();
    this.#parts.gone(this, this.#closeReason, this.#closeDetail ?? error?.message);
  }

  /** Runs `task` when the connection closes. Returns the function that removes the task. */
  whenClosed(task: () => void): () => void {
    if (this.#closed) this.#parts.timers.soon(task);
    this.#closeTasks ??= new Set();
    this.#closeTasks.add(task);
    return () => void this.#closeTasks?.delete(task);
  }

  close(reason: CloseReason, detail?: string): void {
    if (this.#closed) return;
    this.#closeReason ??= reason;
    this.#closeDetail ??= detail;
    this.#bytes.destroy();
    this.closed(undefined);
  }

  /** Stops reading, completes the requests in flight, and then closes the connection. */
  finish(): void {
    if (this.#closed) return;
    this.#hold(Hold.finishing);
    this.#dropFrame();
    this.#endWhenDone();
  }

  /** The current frame will never be complete: releases its memory. */
  #dropFrame(): void {
    this.#cancelMemoryWait?.();
    this.#cancelMemoryWait = undefined;
    const bytes = this.#reader.granted ? this.#reader.size : 0;
    this.#reader.drop();
    this.#ahead.drop();
    this.#watch.frameEnded();
    if (bytes > 0) this.#parts.admission.frameMemory.dropped(bytes);
  }

  /**
   * Stops reading for `ms` milliseconds; requests in flight still get their responses (KIP-219). If several calls
   * overlap, the longest applies.
   */
  throttle(ms: number): void {
    if (!this.#closed && this.#throttle.extend(ms)) this.#hold(Hold.throttled);
  }

  /** Closes the connection if the client is too slow or idle for too long. */
  sweep(nowMs: number, pressure: Pressure): void {
    if (this.#closed) return;
    const state = {
      reader: this.#reader,
      watch: this.#watch,
      holds: this.#holds,
      inFlight: this.#responses.length,
      bufferedBytes: this.#bytes.bufferedBytes,
      idleMsMax: this.#parts.idleMsMax,
    };
    const found = overdue(state, nowMs, pressure);
    if (found !== undefined) this.close(found.reason, found.detail);
    else this.login.sweep(nowMs);
  }

  responseFilled(pending: PendingResponse): void {
    if (pending.keepsFrame && !this.#isInHandler) this.#releaseFrame(pending);
    if (this.#isFlushScheduled || this.#closed) return;
    this.#isFlushScheduled = true;
    this.#parts.timers.soon(() => {
      this.#isFlushScheduled = false;
      this.#flush();
    });
  }

  /** Serves complete frames until there is a reason to stop reading. */
  #advance(): void {
    if (this.#advancing) return;
    this.#advancing = true;
    while (this.#holds === 0 && !this.#closed) {
      const frame = this.#reader.next();
      if (frame !== undefined) this.#begin(frame);
      else if (!this.#canGoOn()) break;
    }
    this.#advancing = false;
    this.#pauseOrResume();
  }

  /**
   * Called when there is no complete frame: waits for bytes, requests memory, or closes the connection. Returns true if
   * reading can continue immediately.
   */
  #canGoOn(): boolean {
    if (this.#reader.want === 'bytes') {
      if (this.#refusesBeforeLogin(this.#reader.oversizedBytes)) return false;
      const next = this.#ahead.take();
      if (next !== undefined) {
        this.#read(next.bytes, next.atMs);
        return true;
      }
      if (this.inputEnded) this.finish();
      else if (this.#reader.inFrame) this.#watch.inFrame(this.#parts.clock.monotonicMs());
      return false;
    }
    if (this.#reader.want === 'refused') {
      const { announcedSize, refusedStart } = this.#reader;
      this.close('frameRefused', `${this.#parts.describe(refusedStart)}: ${this.#tooLarge(announcedSize)}`);
      return false;
    }
    return this.#askMemory(this.#reader.size);
  }

  #tooLarge(bytes: number): string {
    // The header of a TLS handshake, read as a size.
    if (bytes >>> 16 === 0x1603) return 'the client began a TLS handshake, and this port has no TLS';
    // "PRI ", with which HTTP/2 begins.
    if (bytes === 0x50524920) return 'a gRPC client is on the Kafka port; give the SDK the gRPC port, by default 9093';
    return `the request has ${bytes} bytes and socket.request.max.bytes is ${this.#parts.frameBytesMax}: send smaller batches, or raise the setting`;
  }

  #refusesBeforeLogin(bytes: number): boolean {
    if (bytes <= ungrantedFrameBytesMax || this.login.isLoggedIn) return false;
    const detail = `a frame of ${bytes} bytes before the login; at most ${ungrantedFrameBytesMax} are accepted`;
    this.close('frameRefused', detail);
    return true;
  }

  #askMemory(bytes: number): boolean {
    if (this.#refusesBeforeLogin(bytes)) return false;
    const { frameMemory } = this.#parts.admission;
    if (frameMemory.tryTake(bytes)) {
      this.#reader.grant();
      return true;
    }
    this.#cancelMemoryWait = frameMemory.wait(bytes, () => {
      this.#cancelMemoryWait = undefined;
      this.#reader.grant();
      this.#watch.granted(this.#parts.clock.monotonicMs());
      this.#release(Hold.memory);
    });
    this.#hold(Hold.memory);
    return false;
  }

  #begin(frame: Uint8Array): void {
    this.#watch.frameEnded();
    this.#parts.admission.frameMemory.finished(frame.length);
    const pending = new PendingResponse(this.#chunkMs, this.#parts.clock.monotonicMs(), this);
    pending.heldRequestBytes = frame.length;
    this.#heldRequestBytes += frame.length;
    pending.frameRef = this.#reader.frameRef;
    const { oversizedBytes } = this.#reader;
    if (oversizedBytes > 0) pending.recordsRefused = this.#tooLarge(oversizedBytes);
    this.#responses.push(pending);
    this.#isInHandler = true;
    this.#parts.serve(this, frame, pending);
    this.#isInHandler = false;
    if (pending.keepsFrame) this.#holdForDisk();
    if (!pending.keepsFrame) this.#giveRequestMemory(pending);
    else if (pending.chunks !== undefined) this.#releaseFrame(pending);
    if (pending.exclusive && pending.chunks === undefined) this.#hold(Hold.exclusive);
    if (pending.waits && this.#responses.waiting >= fetchesWaitingPerConnectionMax) this.#hold(Hold.waits);
    if (!this.#mayBeginNext()) this.#hold(Hold.inFlight);
  }

  /** Whether another request may begin. After a half-close only one is in flight, so that a failed write shows a disconnect early. */
  #mayBeginNext(): boolean {
    const inFlightMax = this.inputEnded ? 1 : requestsInFlightPerConnectionMax;
    return this.#responses.length < inFlightMax && this.#heldRequestBytes < requestBytesInFlightPerConnectionMax;
  }

  /** The request has its response, so the connection releases the frame. The log may still retain parts of it. */
  #releaseFrame(pending: PendingResponse): void {
    this.#giveRequestMemory(pending);
    pending.frameRef?.release();
    pending.frameRef = undefined;
  }

  #giveRequestMemory(pending: PendingResponse): void {
    const bytes = pending.heldRequestBytes;
    pending.heldRequestBytes = 0;
    this.#heldRequestBytes -= bytes;
    if (bytes > 0 && !this.#closed) this.#parts.admission.requestMemory.give(bytes);
  }

  #holdForDisk(): void {
    const { writeBacklog } = this.#parts.admission;
    if (!writeBacklog.isHigh || (this.#holds & Hold.disk) !== 0) return;
    this.#hold(Hold.disk);
    writeBacklog.whenLow(() => this.#release(Hold.disk));
  }

  #hold(hold: Hold): void {
    this.#holds |= hold;
    if (!this.#advancing) this.#pauseOrResume();
  }

  #release(hold: Hold): void {
    if ((this.#holds & hold) === 0) return;
    this.#holds &= ~hold;
    this.#watch.noteResumed();
    if (this.#holds === 0) this.#advance();
  }

  #pauseOrResume(): void {
    const pause = mustPause(this.#holds, this.#ahead.isFull);
    if (this.#closed || this.#isEnded || pause === this.#paused) return;
    this.#paused = pause;
    if (pause) this.#bytes.pause();
    else this.#bytes.resume();
  }

  #flush(): void {
    if (this.#closed || (this.#holds & Hold.output) !== 0) return;
    if (!this.#responses.write()) this.#hold(Hold.output);
    if (this.#mayBeginNext()) this.#release(Hold.inFlight);
    if (!this.#responses.lastIsExclusive) this.#release(Hold.exclusive);
    if ((this.#holds & Hold.waits) !== 0 && this.#responses.waiting < fetchesWaitingPerConnectionMax)
      this.#release(Hold.waits);
    this.#endWhenDone();
  }

  #endWhenDone(): void {
    if ((this.#holds & Hold.finishing) === 0 || this.#responses.length > 0 || this.#closed || this.#isEnded) return;
    this.#isEnded = true;
    this.#bytes.end();
    // A paused socket does not notice that the client closes its side.
    this.#bytes.resume();
  }
}
