/** The end of a segment that is in the journal and in memory, but not yet in the segment's file. */
import { assert, type BufferRef, type FileHandle, releaseAll } from '@ottla/base';
import { HELD_CHUNK_OVERHEAD_BYTES } from '../limits.ts';

/** Appended bytes, with the references that keep their memory valid. */
export interface Group {
  readonly chunks: readonly Uint8Array[];
  readonly bufferRefs: readonly BufferRef[];
  readonly bytes: number;
}

export class HeldBytes {
  /** The sum of `memoryBytes` over all segments. */
  readonly #total: { memoryBytes: number };
  /** One reference for each chunk. */
  readonly #chunks: Uint8Array[] = [];
  readonly #bufferRefs: BufferRef[] = [];
  #start = 0;
  /** The position after the last byte. */
  end = 0;
  memoryBytes = 0;

  constructor(total: { memoryBytes: number }) {
    this.#total = total;
  }

  get isEmpty(): boolean {
    return this.#chunks.length === 0;
  }

  /** Takes over the references of the group, which continues the held bytes. */
  add(group: Group, position: number): void {
    if (this.isEmpty) this.#start = position;
    else assert(position === this.end, 'held bytes have no gap');
    for (const chunk of group.chunks) this.#chunks.push(chunk);
    for (const bufferRef of group.bufferRefs) this.#bufferRefs.push(bufferRef);
    assert(this.#chunks.length === this.#bufferRefs.length, 'each held chunk has a reference');
    this.end = position + group.bytes;
    // A borrowed buffer reports 0 bytes of memory, so count at least the group's own size.
    this.#charge(Math.max(group.bytes, memoryOf(group.bufferRefs)) + group.chunks.length * HELD_CHUNK_OVERHEAD_BYTES);
  }

  /** Writes what is held now, and releases it. One call at a time. After an error everything is still held. */
  async writeTo(file: FileHandle): Promise<void> {
    if (this.isEmpty) return;
    const { end, memoryBytes } = this;
    const chunks = this.#chunks.slice();
    await file.write(chunks, this.#start);
    this.#release(chunks.length, end, memoryBytes);
  }

  drop(): void {
    this.#release(this.#chunks.length, this.end, this.memoryBytes);
  }

  /** Reads like `file.read`, as if the held bytes were in the file. */
  async read(file: FileHandle, target: Uint8Array, position: number): Promise<number> {
    const fileBytes = Math.max(0, this.#start - position);
    if (this.isEmpty || fileBytes >= target.length) return file.read(target, position);
    const count = Math.max(0, Math.min(target.length, this.end - position));
    // Before the first wait, because the bytes may be released during it.
    this.#copy(target, position);
    const read = fileBytes === 0 ? 0 : await file.read(target.subarray(0, fileBytes), position);
    return read < fileBytes ? read : count;
  }

  #copy(target: Uint8Array, position: number): void {
    let at = this.#start - position;
    for (const chunk of this.#chunks) {
      if (at >= target.length) return;
      if (at + chunk.length > 0) target.set(chunk.subarray(Math.max(0, -at), target.length - at), Math.max(0, at));
      at += chunk.length;
    }
  }

  /** Releases the first chunks, which end at this position. */
  #release(count: number, end: number, memoryBytes: number): void {
    const bufferRefs = this.#bufferRefs.splice(0, count);
    this.#chunks.splice(0, count);
    this.#start = end;
    this.#charge(-memoryBytes);
    releaseAll(bufferRefs);
  }

  #charge(bytes: number): void {
    this.memoryBytes += bytes;
    this.#total.memoryBytes += bytes;
    assert((this.memoryBytes === 0) === this.isEmpty, 'held bytes count as memory until they are released');
  }
}

function memoryOf(bufferRefs: readonly BufferRef[]): number {
  let bytes = 0;
  for (const { memoryBytes } of bufferRefs) bytes += memoryBytes;
  return bytes;
}
