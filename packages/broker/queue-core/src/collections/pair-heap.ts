import { assert } from '@ottla/base';

const chunkBits = 12;
const chunkPairs = 1 << chunkBits;
const chunkMask = chunkPairs - 1;

/**
 * A binary min-heap of offsets with a rank, in 16 bytes each. Its memory is a list of chunks, so growth copies nothing
 * large, and a heap that shrinks returns its memory.
 */
export class PairHeap {
  readonly #chunks: Float64Array[] = [new Float64Array(16)];
  #size = 0;

  get size(): number {
    return this.#size;
  }

  get bytes(): number {
    return this.#chunks.length * this.#chunk(0).byteLength;
  }

  /** Infinity if the heap is empty. */
  get firstRank(): number {
    return this.#size === 0 ? Infinity : this.#rank(0);
  }

  /** The highest rank among the pairs whose offset passes the test; -Infinity if there is none. It reads all pairs. */
  lastRank(test: (offset: number) => boolean): number {
    let rank = -Infinity;
    for (let index = this.#size - 1; index >= 0; index -= 1)
      if (this.#rank(index) > rank && test(this.#offset(index))) rank = this.#rank(index);
    return rank;
  }

  push(rank: number, offset: number): void {
    this.#grow();
    let index = this.#size;
    this.#size += 1;
    while (index > 0) {
      const parent = (index - 1) >> 1;
      if (this.#rank(parent) <= rank) break;
      this.#put(index, this.#rank(parent), this.#offset(parent));
      index = parent;
    }
    this.#put(index, rank, offset);
  }

  /** Removes the pair with the lowest rank, and returns its offset. The heap must not be empty. */
  pop(): number {
    assert(this.#size > 0, 'a heap has a pair to remove');
    const first = this.#offset(0);
    this.#size -= 1;
    const size = this.#size;
    const rank = this.#rank(size);
    let index = 0;
    for (let child = 1; child < size; child = 2 * index + 1) {
      if (child + 1 < size && this.#rank(child + 1) < this.#rank(child)) child += 1;
      if (this.#rank(child) >= rank) break;
      this.#put(index, this.#rank(child), this.#offset(child));
      index = child;
    }
    this.#put(index, rank, this.#offset(size));
    if (this.#chunks.length > (size >> chunkBits) + 2) this.#chunks.pop();
    return first;
  }

  /** Removes the pairs whose offset fails the test. */
  retain(test: (offset: number, rank: number) => boolean): void {
    const size = this.#size;
    this.#size = 0;
    // A push writes only to indexes up to the one that was just read.
    for (let index = 0; index < size; index += 1)
      if (test(this.#offset(index), this.#rank(index))) this.push(this.#rank(index), this.#offset(index));
    this.#chunks.splice((this.#size >> chunkBits) + 2);
  }

  #grow(): void {
    const first = this.#chunk(0);
    if (this.#size < chunkPairs && 2 * this.#size === first.length) {
      const larger = new Float64Array(2 * first.length);
      larger.set(first);
      this.#chunks[0] = larger;
    } else if (this.#size >> chunkBits === this.#chunks.length) {
      this.#chunks.push(new Float64Array(2 * chunkPairs));
    }
  }

  #chunk(index: number): Float64Array {
    return this.#chunks[index >> chunkBits] as Float64Array;
  }

  #rank(index: number): number {
    return this.#chunk(index)[2 * (index & chunkMask)] as number;
  }

  #offset(index: number): number {
    return this.#chunk(index)[2 * (index & chunkMask) + 1] as number;
  }

  #put(index: number, rank: number, offset: number): void {
    const chunk = this.#chunk(index);
    chunk[2 * (index & chunkMask)] = rank;
    chunk[2 * (index & chunkMask) + 1] = offset;
  }
}
