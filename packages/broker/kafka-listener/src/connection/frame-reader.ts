import { ungrantedFrameBytesMax } from '@ottla/admission';
import { type BufferPool, type BufferRef, pooledBytesMin } from '@ottla/base';
import { ProduceOutline, ProtocolError } from '@ottla/kafka-protocol';
import { frameBytesMin } from '../limits.ts';

/**
 * Why there is no frame: more `bytes` must arrive, `memory` must be granted first, or the size is `refused` and the
 * rest of the stream cannot be read.
 */
export type FrameWant = 'bytes' | 'memory' | 'refused';

const nothing = new Uint8Array(0);
/** The first buffer for a frame that arrives in pieces, in bytes. */
const earlyBytesFirst = 512;
/**
 * When this much of a frame has arrived, its early buffer comes from the pool, in its final size. TLS delivers at most 16 KiB at a time, so
 * each larger request would otherwise allocate up to three buffers.
 */
const pooledEarlyBytesMin = 8 * 1024;
/** The socket reads directly into a frame if at least this much is missing. A smaller rest shares one read with the next frames. */
const lentBytesMin = 32 * 1024;

/**
 * Splits a byte stream into frames: four bytes of size, then the frame itself. The socket reuses its chunks, so each
 * frame is copied once into memory of its own, after that memory is granted. Large frames take their buffer from a
 * pool. The content of a frame is decoded elsewhere. In a Produce request above the size limit, the records are
 * skipped, so that its partitions can get an error.
 *
 * INV-FRAME-1: without a grant, the reader holds at most `ungrantedFrameBytesMax` and one chunk.
 */
export class FrameReader {
  readonly #frameBytesMax: number;
  readonly #buffers: BufferPool;
  #chunk: Uint8Array | undefined;
  #position = 0;
  /** How many of the four bytes of the size field were read; `#sizeValue` is their value so far. */
  #sizeBytes = 0;
  #sizeValue = 0;
  /** Size of the current frame; -1 between frames. */
  #size = -1;
  #granted = false;
  /** The "early" bytes, which arrived before the frame's memory was granted. The buffer grows by doubling. */
  #earlyBuffer: Uint8Array = nothing;
  #earlyRef: BufferRef | undefined;
  #body: Uint8Array | undefined;
  #bodyRef: BufferRef | undefined;
  #frameRef: BufferRef | undefined;
  #filled = 0;
  /** The socket may write into the body at any time, so the pool must not get it back. */
  #isLent = false;
  /** Reduces a Produce request above the size limit to its outline: the same request without its records. */
  #outline: ProduceOutline | undefined;
  #oversizedBytes = 0;
  #want: FrameWant = 'bytes';

  constructor(frameBytesMax: number, buffers: BufferPool) {
    this.#frameBytesMax = frameBytesMax;
    this.#buffers = buffers;
  }

  /** The pooled memory of the frame that `next` returned last, if it has any. The caller may release it, so that the pool can reuse it. */
  get frameRef(): BufferRef | undefined {
    return this.#frameRef;
  }

  /**
   * The size of the frame that `next` returned last, if it was above the limit and its records were skipped; 0 if it is
   * complete.
   */
  get oversizedBytes(): number {
    return this.#oversizedBytes;
  }

  /** Why `next` returned undefined. */
  get want(): FrameWant {
    return this.#want;
  }

  /** The size of the current frame; -1 before it is known. */
  get size(): number {
    return this.#size;
  }

  /** The last size that was read, valid or not. */
  get announcedSize(): number {
    return this.#sizeValue;
  }

  /** The first bytes behind an invalid size, so that an error message can describe the request. */
  get refusedStart(): Uint8Array {
    return this.#chunk?.subarray(this.#position) ?? nothing;
  }

  /** Bytes of the current frame that have arrived. */
  get filledBytes(): number {
    return this.#sizeBytes + (this.#outline?.readBytes ?? this.#filled);
  }

  /** Whether memory is granted for the current, incomplete frame. */
  get granted(): boolean {
    return this.#granted;
  }

  get inFrame(): boolean {
    return this.#size >= 0 || this.#sizeBytes > 0;
  }

  /** Whether a part of the last chunk is not read yet. */
  get hasRest(): boolean {
    return this.#chunk !== undefined;
  }

  /** Adds a chunk. Call it only when `next` wants bytes. */
  push(chunk: Uint8Array): void {
    this.#chunk = chunk;
    this.#position = 0;
    this.#isLent = false;
  }

  /** Lends the missing part of a large frame to the socket, which then reads into it without a copy. */
  lendRest(): Uint8Array | undefined {
    if (this.#body === undefined || this.#chunk !== undefined || this.#size - this.#filled < lentBytesMin)
      return undefined;
    this.#isLent = true;
    return this.#body.subarray(this.#filled);
  }

  /** Copies the unread rest of the chunk, because the socket reuses the chunk after this turn. */
  keepRest(): void {
    if (this.#chunk === undefined) return;
    this.#chunk = this.#chunk.slice(this.#position);
    this.#position = 0;
  }

  /** The memory of the current frame is granted. */
  grant(): void {
    this.#granted = true;
  }

  /** Drops the current frame and everything behind it. */
  drop(): void {
    if (!this.#isLent) this.#bodyRef?.release();
    this.#chunk = undefined;
    this.#setEarly(nothing);
    this.#want = 'bytes';
    this.#begin();
  }

  /** The next complete frame, without its size field; undefined if there is none, see `want`. */
  next(): Uint8Array | undefined {
    if (this.#size < 0 && this.#outline === undefined && !this.#readSize()) return undefined;
    if (this.#outline !== undefined && !this.#readOutline(this.#outline)) return undefined;
    const chunk = this.#chunk;
    const left = chunk === undefined ? 0 : chunk.length - this.#position;
    if (this.#body === undefined && this.#filled + left < Math.min(this.#size, ungrantedFrameBytesMax)) {
      this.#keepEarly();
      return undefined;
    }
    if (!this.#granted) {
      this.#want = 'memory';
      return undefined;
    }
    return this.#gather(chunk, left);
  }

  /** Reads the size field. False if it is incomplete or invalid. */
  #readSize(): boolean {
    const chunk = this.#chunk;
    while (chunk !== undefined && this.#sizeBytes < 4 && this.#position < chunk.length) {
      this.#sizeValue = (this.#sizeValue << 8) | (chunk[this.#position] ?? 0);
      this.#position += 1;
      this.#sizeBytes += 1;
    }
    if (this.#sizeBytes < 4) return this.#stopFor('bytes');
    if (this.#sizeValue < frameBytesMin) return this.#stopFor('refused');
    const isOversized = this.#sizeValue > this.#frameBytesMax;
    this.#oversizedBytes = isOversized ? this.#sizeValue : 0;
    if (isOversized) this.#outline = new ProduceOutline(this.#sizeValue);
    else this.#size = this.#sizeValue;
    return true;
  }

  /** Reads a frame above the size limit. At its end, the outline replaces the frame. */
  #readOutline(outline: ProduceOutline): boolean {
    try {
      if (this.#chunk !== undefined) this.#position += outline.push(this.#chunk.subarray(this.#position));
    } catch (error) {
      if (error instanceof ProtocolError) return this.#stopFor('refused');
      throw error;
    }
    if (outline.frame === undefined) return this.#stopFor('bytes');
    this.#outline = undefined;
    this.#earlyBuffer = outline.frame;
    this.#size = this.#earlyBuffer.length;
    this.#filled = this.#earlyBuffer.length;
    return true;
  }

  #stopFor(want: FrameWant): false {
    this.#want = want;
    if (want === 'bytes') this.#chunk = undefined;
    return false;
  }

  /** Keeps the first bytes of a frame for which no memory is requested yet. */
  #keepEarly(): void {
    const rest = this.#chunk?.subarray(this.#position) ?? nothing;
    if (this.#filled + rest.length > this.#earlyBuffer.length) this.#growEarly(this.#filled + rest.length);
    this.#earlyBuffer.set(rest, this.#filled);
    this.#filled += rest.length;
    this.#chunk = undefined;
    this.#want = 'bytes';
  }

  #growEarly(needed: number): void {
    const most = Math.min(this.#size, ungrantedFrameBytesMax);
    const ref = needed < pooledEarlyBytesMin ? undefined : this.#buffers.take(most);
    const grown =
      ref?.bytes ??
      Buffer.allocUnsafeSlow(Math.min(most, Math.max(needed, 2 * this.#earlyBuffer.length, earlyBytesFirst)));
    grown.set(this.#earlyBuffer.subarray(0, this.#filled));
    this.#setEarly(grown, ref);
  }

  #setEarly(bytes: Uint8Array, ref?: BufferRef): void {
    this.#earlyRef?.release();
    this.#earlyRef = ref;
    this.#earlyBuffer = bytes;
  }

  #gather(chunk: Uint8Array | undefined, left: number): Uint8Array | undefined {
    const body = (this.#body ??= this.#openBody());
    const taken = Math.min(left, this.#size - this.#filled);
    if (chunk !== undefined && taken > 0) {
      const isInPlace =
        chunk.buffer === body.buffer && chunk.byteOffset + this.#position === body.byteOffset + this.#filled;
      if (!isInPlace) body.set(chunk.subarray(this.#position, this.#position + taken), this.#filled);
      this.#position += taken;
      this.#filled += taken;
    }
    if (this.#filled === this.#size) {
      this.#frameRef = this.#bodyRef;
      this.#begin();
      return body;
    }
    this.#chunk = undefined;
    this.#want = 'bytes';
    return undefined;
  }

  #openBody(): Uint8Array {
    const earlyRef = this.#earlyRef;
    // The early buffer of a frame of up to 64 KiB already has the frame's size.
    if (earlyRef?.bytes.length === this.#size) {
      this.#bodyRef = earlyRef;
      this.#earlyRef = undefined;
      this.#earlyBuffer = nothing;
      return earlyRef.bytes;
    }
    const body = this.#frameMemory();
    if (this.#filled > 0) body.set(this.#earlyBuffer.subarray(0, this.#filled));
    this.#setEarly(nothing);
    return body;
  }

  #frameMemory(): Uint8Array {
    if (this.#size < pooledBytesMin) return smallFrame(this.#size);
    this.#bodyRef = this.#buffers.take(this.#size);
    return this.#bodyRef.bytes;
  }

  /** Resets the state for the next frame. */
  #begin(): void {
    this.#sizeBytes = 0;
    this.#sizeValue = 0;
    this.#size = -1;
    this.#granted = false;
    this.#body = undefined;
    this.#bodyRef = undefined;
    this.#filled = 0;
    this.#outline = undefined;
    if (this.#chunk !== undefined && this.#position === this.#chunk.length) this.#chunk = undefined;
  }
}

/**
 * Small frames share slabs. The result is no `Buffer`, because `Buffer.slice` shares memory and `Uint8Array.slice`
 * copies.
 */
function smallFrame(bytes: number): Uint8Array {
  const slice = Buffer.allocUnsafe(bytes);
  return new Uint8Array(slice.buffer, slice.byteOffset, bytes);
}
