/**
 * Frees the buffers into which Node's HTTP/2 reads from a socket. Node allocates one for each read, and gives the streams views of the
 * DATA frames in it. Left to the garbage collector, these buffers cause full collections of the application's heap.
 *
 *   one read:  │ payload of call A │ header │ payload of call B │ header │ payload of call A │
 *
 * A buffer is freed only if both conditions hold:
 *
 * 1. No stream needs it. The copied views cover it, except for gaps of at most 9 bytes. Between the payloads of two frames lies a header of
 *    9 bytes, so a gap beside a copied view has no room for another payload. A call that is paused or has another decoder leaves a larger gap.
 * 2. Node has parsed all of it. A session parses one read at a time, so this is known when the same stream gets a view of a later read.
 *
 * Any other buffer is left to the garbage collector.
 */
import { freedReadBytesMin } from '../limits.ts';

/** RFC 9113, section 4.1. */
const frameHeaderBytes = 9;

/** Bun and Deno have their own HTTP/2, which may use a buffer again. */
const canFree = !('Bun' in globalThis) && !('Deno' in globalThis);

/** For each buffer, the position before which all payloads are copied. All streams share it. */
const copiedEnds = new WeakMap<ArrayBufferLike, number>();

/** The reads of one HTTP/2 stream. */
export class SocketReads {
  /** The buffer that this stream has completed. It meets condition 1, and waits for condition 2. */
  #completed: ArrayBuffer | undefined;

  /** Call it for each chunk of the stream, in order. The caller must keep no view of the chunk. */
  copied({ buffer, byteOffset, length }: Uint8Array): void {
    if (!canFree) return;
    if (this.#completed !== buffer) this.#completed?.transfer(0);
    this.#completed = undefined;
    if (buffer.byteLength < freedReadBytesMin) return;
    const gapBytes = byteOffset - (copiedEnds.get(buffer) ?? 0);
    if (gapBytes > frameHeaderBytes) return;
    const end = byteOffset + length;
    if (buffer.byteLength - end <= frameHeaderBytes) this.#completed = buffer as ArrayBuffer;
    else copiedEnds.set(buffer, end);
  }
}
