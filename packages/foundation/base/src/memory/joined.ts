import type { BufferPool } from './buffer-pool.ts';
import type { BufferRef } from './buffer-ref.ts';

/** Contiguous bytes, and their pooled memory if they were copied into one. */
export interface JoinedBytes {
  readonly bytes: Uint8Array;
  /** Undefined if nothing had to be copied. */
  readonly bufferRef: BufferRef | undefined;
}

/** Joins the chunks into contiguous bytes. A single chunk is not copied. */
export function joined(buffers: BufferPool, chunks: readonly Uint8Array[], bytes: number): JoinedBytes {
  const [only] = chunks;
  if (chunks.length === 1 && only !== undefined) return { bytes: only, bufferRef: undefined };
  const bufferRef = buffers.take(bytes);
  let at = 0;
  for (const chunk of chunks) {
    bufferRef.bytes.set(chunk, at);
    at += chunk.length;
  }
  return { bytes: bufferRef.bytes, bufferRef };
}

/** Copies the chunks into one new array, which shares its memory with nothing. */
export function concatBytes(chunks: readonly Uint8Array[]): Uint8Array<ArrayBuffer> {
  const bytes = new Uint8Array(chunks.reduce((sum, { length }) => sum + length, 0));
  let at = 0;
  for (const chunk of chunks) {
    bytes.set(chunk, at);
    at += chunk.length;
  }
  return bytes;
}
