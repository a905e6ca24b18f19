/**
 * Sends ranges of files, and the bytes between and behind them, to one socket in order. Cached pages go by `sendfile`.
 * Everything else is copied in pieces: pages that must come from the disk, and all bytes for TLS.
 *
 * `sendfile` passes Node's stream by, so it is called only while that stream has nothing queued. Node does not report
 * when a full socket has room again. So a small piece is written through the stream then, and its callback continues.
 */
import type { Socket } from 'node:net';
import { type FileRange, isFileRange, messageOf, NetworkError, rangePieceBytes, type Sendable } from '@ottla/base';
import { linuxCalls } from '../files/linux-calls.ts';
import { NodeFilePages } from '../files/node-file-pages.ts';
import { fullSocketPieceBytes, rangeBytesPerTurnMax } from '../limits.ts';

interface Queued {
  readonly part: Sendable;
  readonly taken: (() => void) | undefined;
}

/** The internal part of Node that is used. */
interface SocketInternals {
  readonly _handle: { readonly fd?: number } | null;
}

export class RangeSender {
  readonly #socket: Socket;
  readonly #isPlain: boolean;
  readonly #onEmpty: () => void;
  #queue: Queued[] = [];
  #headIndex = 0;
  /** Bytes of the first part that have left the queue. */
  #doneBytes = 0;
  #queuedBytes = 0;
  /** Writes of the socket and reads of a file that have not ended, and the wait for the next turn. */
  #pendingWaits = 0;
  #isSending = false;
  /** The memory for copies. It is dropped when the queue is empty. */
  #copyBuffer: Uint8Array | undefined;

  /** `isPlain` is false with TLS. `emptied` is called in a later turn, after the queue has become empty. */
  constructor(socket: Socket, isPlain: boolean, emptied: () => void) {
    this.#socket = socket;
    this.#isPlain = isPlain;
    this.#onEmpty = emptied;
    socket.once('close', () => this.#drop());
  }

  get isEmpty(): boolean {
    return this.#headIndex === this.#queue.length;
  }

  /** Bytes that neither the socket nor the operating system has yet. */
  get queuedBytes(): number {
    return this.#queuedBytes;
  }

  /** Queues the parts, and sends as much as possible. */
  add(parts: readonly Sendable[], taken: (() => void) | undefined): void {
    for (const part of parts) {
      if (part.byteLength > 0) this.#queue.push({ part, taken: undefined });
      this.#queuedBytes += part.byteLength;
    }
    this.#queue.push({ part: nothing, taken });
    this.#send();
  }

  #send(): void {
    if (this.#isSending || this.#next() === undefined) return;
    this.#isSending = true;
    // Otherwise the few bytes before and behind each range would be packets of their own, and each would wake the reader.
    this.#cork(true);
    const turnEnd = this.#queuedBytes - rangeBytesPerTurnMax;
    for (let next = this.#next(); next !== undefined; next = this.#next()) {
      if (this.#queuedBytes <= turnEnd) setImmediate(this.#wait());
      else if (isFileRange(next.part)) this.#sendRange(next.part);
      else this.#write(next.part, next.taken);
    }
    this.#cork(false);
    this.#isSending = false;
  }

  #cork(isCorked: boolean): void {
    const calls = linuxCalls();
    if (this.#descriptor >= 0 && typeof calls !== 'string') calls.cork(this.#descriptor, isCorked);
  }

  /** The file descriptor of the socket. It is -1 with TLS, and after the socket was closed. */
  get #descriptor(): number {
    return this.#isPlain ? ((this.#socket as unknown as SocketInternals)._handle?.fd ?? -1) : -1;
  }

  #next(): Queued | undefined {
    return this.#pendingWaits > 0 || this.#socket.destroyed ? undefined : this.#queue[this.#headIndex];
  }

  #sendRange(range: FileRange): void {
    if (this.#socket.writableLength > 0) {
      this.#socket.write(nothing, this.#wait());
      return;
    }
    if (!range.isIntact()) {
      this.#fail(range, 'it was changed');
      return;
    }
    const { pages } = range.file;
    const socket = this.#descriptor;
    const isDirect = socket >= 0 && pages instanceof NodeFilePages;
    const position = range.position + this.#doneBytes;
    const length = Math.min(range.byteLength - this.#doneBytes, isDirect ? rangeBytesPerTurnMax : rangePieceBytes);
    const cached = pages?.cachedBytes(position, length) ?? 0;
    if (cached === 0) {
      this.#readAndWrite(range, position, Math.min(length, rangePieceBytes));
      return;
    }
    const result = isDirect ? pages.sendTo(socket, position, cached) : -1;
    const sent = Math.max(result, 0);
    if (sent > 0) {
      range.sentDirectly(sent);
      this.#advance(sent);
    }
    // If the socket has failed, this write reports the error.
    const pieceBytes = result < 0 ? rangePieceBytes : fullSocketPieceBytes;
    if (sent < cached) this.#copyCached(range, position + sent, Math.min(cached - sent, pieceBytes));
  }

  #copyCached(range: FileRange, position: number, length: number): void {
    const piece = this.#copyBufferOf(length);
    if (range.file.pages?.read(piece, position) === length) this.#write(piece, undefined);
    else this.#readAndWrite(range, position, length);
  }

  #copyBufferOf(length: number): Uint8Array {
    if (this.#copyBuffer === undefined || this.#copyBuffer.length < length)
      this.#copyBuffer = Buffer.allocUnsafeSlow(length);
    return this.#copyBuffer.subarray(0, length);
  }

  #readAndWrite(range: FileRange, position: number, length: number): void {
    const piece = this.#copyBufferOf(length);
    const ended = this.#wait();
    range.file
      .read(piece, position)
      .then((count) => {
        if (count < length || !range.isIntact()) this.#fail(range, 'it was changed');
        else if (!this.#socket.destroyed) this.#write(piece, undefined);
      })
      .catch((error: unknown) => this.#fail(range, messageOf(error)))
      .finally(ended);
  }

  /** Nothing more is sent until the operating system has these bytes, so the piece can then be filled again. */
  #write(bytes: Uint8Array, taken: (() => void) | undefined): void {
    let ended: (() => void) | undefined;
    if (bytes.length === 0 && this.#socket.writableLength === 0) taken?.();
    else
      this.#socket.write(bytes, () => {
        taken?.();
        ended?.();
      });
    if (this.#socket.writableLength > 0) ended = this.#wait();
    this.#advance(bytes.length);
  }

  #advance(bytes: number): void {
    this.#queuedBytes -= bytes;
    this.#doneBytes += bytes;
    if (this.#doneBytes < (this.#queue[this.#headIndex]?.part.byteLength ?? 0)) return;
    this.#doneBytes = 0;
    this.#headIndex += 1;
    if (this.#headIndex * 2 > this.#queue.length) {
      this.#queue = this.#queue.slice(this.#headIndex);
      this.#headIndex = 0;
    }
    if (!this.isEmpty) return;
    this.#copyBuffer = undefined;
    queueMicrotask(this.#onEmpty);
  }

  /** Stops sending until the returned function is called. */
  #wait(): () => void {
    this.#pendingWaits += 1;
    return () => {
      this.#pendingWaits -= 1;
      this.#send();
    };
  }

  /** Closes the connection. The size of the response was sent already, so an error cannot replace the missing bytes. */
  #fail(range: FileRange, reason: string): void {
    const { file } = range;
    // A read also fails if the file was closed after the connection.
    if (!this.#socket.destroyed) range.failed();
    this.#socket.destroy(new NetworkError('io', `cannot send the rest of a response from ${file.path}: ${reason}`));
  }

  #drop(): void {
    const dropped = this.#queue.slice(this.#headIndex);
    this.#queue = [];
    this.#headIndex = 0;
    this.#queuedBytes = 0;
    for (const { taken } of dropped) taken?.();
  }
}

const nothing = new Uint8Array(0);
