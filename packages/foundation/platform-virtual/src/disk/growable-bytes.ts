/** A byte sequence that grows when it is written. Unwritten bytes are zero. */
export class GrowableBytes {
  private store: Uint8Array;
  private length: number;

  constructor(content: Uint8Array = new Uint8Array(0)) {
    this.store = content;
    this.length = content.length;
  }

  get size(): number {
    return this.length;
  }

  /** Copies bytes from `position` into `target`. Returns their number. */
  read(target: Uint8Array, position: number): number {
    const count = Math.max(0, Math.min(target.length, this.length - position));
    target.set(this.store.subarray(position, position + count));
    return count;
  }

  write(bytes: Uint8Array, position: number): void {
    this.reserve(position + bytes.length);
    this.store.set(bytes, position);
    this.length = Math.max(this.length, position + bytes.length);
  }

  /** Shortens the content, or extends it with zeros. */
  resize(size: number): void {
    this.reserve(size);
    if (size < this.length) this.store.fill(0, size, this.length);
    this.length = size;
  }

  /** A copy of `length` bytes from `position`, with zeros after the end. */
  slice(position: number, length: number): Uint8Array {
    const copy = new Uint8Array(length);
    this.read(copy, position);
    return copy;
  }

  clone(): GrowableBytes {
    return new GrowableBytes(this.store.slice(0, this.length));
  }

  private reserve(size: number): void {
    if (size <= this.store.length) return;
    const larger = new Uint8Array(Math.max(size, 2 * this.store.length));
    larger.set(this.store.subarray(0, this.length));
    this.store = larger;
  }
}

/** A copy, so that later changes of the caller's chunks have no effect. */
export function joined(chunks: readonly Uint8Array[]): Uint8Array {
  const bytes = new Uint8Array(chunks.reduce((sum, chunk) => sum + chunk.length, 0));
  let at = 0;
  for (const chunk of chunks) {
    bytes.set(chunk, at);
    at += chunk.length;
  }
  return bytes;
}
