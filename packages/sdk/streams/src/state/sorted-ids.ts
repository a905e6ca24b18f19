/** A sorted set of strings, in chunks, so that an insertion moves few of them. */
import { chunkIdsMax } from '../limits.ts';

export class SortedIds {
  /** None is empty. */
  readonly #chunks: string[][] = [];

  constructor(distinctIds: Iterable<string>) {
    const sorted = [...distinctIds].sort();
    for (let at = 0; at < sorted.length; at += chunkIdsMax / 2)
      this.#chunks.push(sorted.slice(at, at + chunkIdsMax / 2));
  }

  add(id: string): void {
    const index = this.#chunkOf(id);
    const chunk = this.#chunks[index];
    if (chunk === undefined) {
      this.#chunks.push([id]);
      return;
    }
    const at = firstFrom(chunk, id);
    if (chunk[at] === id) return;
    chunk.splice(at, 0, id);
    if (chunk.length > chunkIdsMax) this.#chunks.splice(index + 1, 0, chunk.splice(chunkIdsMax / 2));
  }

  delete(id: string): void {
    const index = this.#chunkOf(id);
    const chunk = this.#chunks[index] ?? [];
    const at = firstFrom(chunk, id);
    if (chunk[at] !== id) return;
    chunk.splice(at, 1);
    if (chunk.length === 0) this.#chunks.splice(index, 1);
  }

  /** The first `limit` ids with `from <= id < to`. */
  range(from: string, to: string, limit: number): string[] {
    const found: string[] = [];
    let index = this.#chunkOf(from);
    let at = firstFrom(this.#chunks[index] ?? found, from);
    for (let chunk = this.#chunks[index]; chunk !== undefined; chunk = this.#chunks[index]) {
      for (; at < chunk.length; at += 1) {
        const id = chunk[at] as string;
        if (id >= to || found.length === limit) return found;
        found.push(id);
      }
      index += 1;
      at = 0;
    }
    return found;
  }

  /** The last chunk that begins at or before the id, or else the first one. */
  #chunkOf(id: string): number {
    let low = 0;
    for (let high = this.#chunks.length - 1; low < high;) {
      const middle = (low + high + 1) >> 1;
      if ((this.#chunks[middle]?.[0] as string) <= id) low = middle;
      else high = middle - 1;
    }
    return low;
  }
}

/** The index of the first id that is not before this one. */
export function firstFrom(sorted: readonly string[], id: string): number {
  let low = 0;
  for (let high = sorted.length; low < high;) {
    const middle = (low + high) >> 1;
    if ((sorted[middle] as string) < id) low = middle + 1;
    else high = middle;
  }
  return low;
}
