/**
 * Reads requests into pooled memory. The gRPC library allocates a new buffer for each message, which the garbage
 * collector must free. For methods that request it, an interceptor replaces the library's decoder by one that uses
 * buffers of a pool. If the library's internals differ from the tested ones, nothing is replaced, which works but is
 * slower.
 */
import type { Http2Stream } from 'node:http2';
import type { ServerInterceptor } from '@grpc/grpc-js';
import { type BufferPool, type BufferRef, pooledBytesMin } from '@ottla/base';
import { serverStreamWindowBytes, unreservedRequestBytesMax } from '../limits.ts';
import { type Reserving, ReservingDecoder } from './reserved-requests.ts';
import { SocketReads } from './socket-reads.ts';

/** The pooled buffer of a message, by its memory. */
export type MessageBufferRefs = WeakMap<ArrayBufferLike, BufferRef>;

/** The internal parts of the library's call that are used. A test checks that they exist. */
export interface LibraryCall {
  decoder: { write(bytes: Buffer): Buffer[] };
  readonly maxReceiveMessageSize: number;
  readonly stream: Http2Stream;
}

/**
 * Lets the methods at `paths` read their messages into pooled memory. `bufferRefs` receives the references. With `reserving`, the large
 * requests of all methods wait for memory. Those of the other methods do so only above their window, which the call can fill anyway:
 * a job's result of 70 kB must not wait behind 1,000 producers, because the renewals of its worker's locks follow on the same stream.
 */
export function poolRequests(
  buffers: BufferPool | undefined,
  paths: ReadonlySet<string>,
  bufferRefs: MessageBufferRefs,
  reserving?: Reserving,
): ServerInterceptor {
  const interceptor = ({ path }: { readonly path: string }, call: LibraryCall): LibraryCall => {
    const pool = paths.has(path) ? buffers : undefined;
    const freeBytesMax = paths.has(path) ? unreservedRequestBytesMax : serverStreamWindowBytes;
    const reserves = reserving !== undefined && call.maxReceiveMessageSize > freeBytesMax;
    if ((pool === undefined && !reserves) || !hasTestedShape(call)) return call;
    const decoder = new PooledDecoder(pool, bufferRefs, call.maxReceiveMessageSize);
    call.decoder = reserves ? new ReservingDecoder(decoder, call.stream, reserving, freeBytesMax) : decoder;
    return call;
  };
  return interceptor as unknown as ServerInterceptor;
}

function hasTestedShape(call: Partial<LibraryCall>): boolean {
  return typeof call.decoder?.write === 'function' && typeof call.maxReceiveMessageSize === 'number';
}

/** One byte for the compression flag, and four for the length. */
export const headerBytes = 5;

/** The size of a message with its header. Throws if it is too large; -1 means no limit. */
export function messageBytesOf(header: Buffer, messageBytesMax: number): number {
  const length = header.readUInt32BE(1);
  if (messageBytesMax !== -1 && length > messageBytesMax)
    throw new Error(`Received message larger than max (${length} vs ${messageBytesMax})`);
  return headerBytes + length;
}

/**
 * Splits the received bytes into messages, each with its header. The memory of a message is taken when all of its bytes
 * have arrived, so that a length field alone allocates nothing. Without a pool, each message gets a buffer of its own.
 */
export class PooledDecoder {
  readonly #buffers: BufferPool | undefined;
  readonly #bufferRefs: MessageBufferRefs;
  readonly #messageBytesMax: number;
  readonly #reads = new SocketReads();
  /** The chunks that `#pieces` has views of. */
  #chunks: Buffer[] = [];
  #pieces: Buffer[] = [];
  #bytes = 0;
  /** The size of the message with its header; undefined until the header has arrived. */
  #messageBytes: number | undefined;

  constructor(buffers: BufferPool | undefined, bufferRefs: MessageBufferRefs, messageBytesMax: number) {
    this.#buffers = buffers;
    this.#bufferRefs = bufferRefs;
    this.#messageBytesMax = messageBytesMax;
  }

  /** The size of the incomplete message, once its header has arrived. */
  get messageBytes(): number | undefined {
    return this.#messageBytes;
  }

  /** The messages that these bytes complete. Like the library's decoder, it throws if a message is too large. */
  write(bytes: Buffer): Buffer[] {
    const messages: Buffer[] = [];
    for (let at = 0; at < bytes.length;) {
      const piece = bytes.subarray(at, at + (this.#messageBytes ?? headerBytes) - this.#bytes);
      this.#pieces.push(piece);
      this.#bytes += piece.length;
      at += piece.length;
      if (this.#messageBytes === undefined && this.#bytes === headerBytes) this.#messageBytes = this.#readHeader();
      if (this.#bytes === this.#messageBytes) messages.push(this.#join());
    }
    this.#chunks.push(bytes);
    if (messages.length > 0) this.#freeChunks();
    return messages;
  }

  /** After a join, only the last chunk can have bytes that are not copied. */
  #freeChunks(): void {
    const chunks = this.#chunks;
    this.#chunks = this.#bytes === 0 ? [] : chunks.splice(-1);
    for (const chunk of chunks) this.#reads.copied(chunk);
  }

  #readHeader(): number {
    return messageBytesOf(Buffer.concat(this.#pieces, headerBytes), this.#messageBytesMax);
  }

  #join(): Buffer {
    const pieces = this.#pieces;
    const bytes = this.#bytes;
    this.#pieces = [];
    this.#bytes = 0;
    this.#messageBytes = undefined;
    if (this.#buffers === undefined || bytes < pooledBytesMin) return Buffer.concat(pieces, bytes);
    const bufferRef = this.#buffers.take(bytes);
    const { buffer, byteOffset } = bufferRef.bytes;
    this.#bufferRefs.set(buffer, bufferRef);
    const message = Buffer.from(buffer, byteOffset, bytes);
    let at = 0;
    for (const piece of pieces) at += piece.copy(message, at);
    return message;
  }
}
