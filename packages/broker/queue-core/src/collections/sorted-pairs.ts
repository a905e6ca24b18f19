import { assert, countWhile } from '@ottla/base';

export type Pair = readonly [major: number, minor: number];

/** A larger chunk is split, so a change moves few numbers. */
const chunkPairsMax = 256;

/** A set of pairs of numbers, sorted by the first and then by the second. Unlike a heap, it can be read from any position on. */
export class SortedPairs {
  /** The sorted pairs in flat chunks: `[major, minor, major, minor, …]`. No chunk is empty. */
  readonly #chunks: number[][] = [];

  get first(): Pair | undefined {
    const [chunk] = this.#chunks;
    return chunk && pairAt(chunk, 0);
  }

  add(major: number, minor: number): void {
    const { chunk, chunkIndex, count } = this.#find(major, minor);
    if (this.#chunks.length === 0) this.#chunks.push(chunk);
    chunk.splice(2 * count, 0, major, minor);
    if (chunk.length <= 2 * chunkPairsMax) return;
    this.#chunks.splice(chunkIndex, 1, chunk.slice(0, chunkPairsMax), chunk.slice(chunkPairsMax));
  }

  delete(major: number, minor: number): void {
    const { chunk, chunkIndex, count } = this.#find(major, minor);
    const at = 2 * (count - 1);
    assert(chunk[at] === major && chunk[at + 1] === minor, 'a deleted pair is in its set');
    chunk.splice(at, 2);
    if (chunk.length === 0) this.#chunks.splice(chunkIndex, 1);
  }

  /** The pairs up to this one, descending. The set must not change meanwhile. */
  *downFrom(major: number, minor: number): Generator<Pair> {
    const start = this.#find(major, minor);
    for (let index = start.chunkIndex; index >= 0; index -= 1) {
      const chunk = this.#chunks[index] ?? [];
      const count = index === start.chunkIndex ? start.count : chunk.length / 2;
      for (let position = count - 1; position >= 0; position -= 1) yield pairAt(chunk, position);
    }
  }

  /** The chunk to which a pair belongs, and the number of its pairs up to that one. */
  #find(major: number, minor: number): { chunk: number[]; chunkIndex: number; count: number } {
    const chunks = this.#chunks;
    const isAtMost = (chunk: readonly number[], at: number): boolean =>
      chunk[at] === major ? (chunk[at + 1] as number) <= minor : (chunk[at] as number) < major;
    const chunkIndex = Math.max(0, countWhile(chunks.length, (index) => isAtMost(chunks[index] as number[], 0)) - 1);
    const chunk = chunks[chunkIndex] ?? [];
    return { chunk, chunkIndex, count: countWhile(chunk.length / 2, (position) => isAtMost(chunk, 2 * position)) };
  }
}

function pairAt(chunk: readonly number[], position: number): Pair {
  return [chunk[2 * position] as number, chunk[2 * position + 1] as number];
}
