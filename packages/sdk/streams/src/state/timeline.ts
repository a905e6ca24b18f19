/**
 * Entries of a store by key and time. An id is the start of a segment of time, the key, the time and a suffix. So the entries of a key
 * are close together, and so are those that expire together.
 */
import { sizedId, timeAt, timeChars, timeId } from '../encoding/ids.ts';
import type { Entry, Store } from './store.ts';

export class Timeline {
  readonly #store: Store;
  readonly #segmentMs: number;
  readonly #prefix: string;

  /** Timelines with different prefixes of one length can share a store. */
  constructor(store: Store, segmentMs: number, prefix = '') {
    this.#prefix = prefix;
    this.#store = store;
    this.#segmentMs = segmentMs;
  }

  idOf(packedKey: string, timeMs: number): string {
    return this.#prefix + timelineId(this.#segmentMs, packedKey, timeMs);
  }

  /** The entries of a key from one time to another, both included, in the order of time. */
  between(packedKey: string, fromMs: number, toMs: number): Entry[] {
    const key = sizedId(packedKey);
    let found: Entry[] = [];
    for (let segment = this.#segmentOf(fromMs); segment <= toMs; segment += this.#segmentMs) {
      const prefix = this.#prefix + timeId(segment) + key;
      const entries = this.#store.list(prefix + timeId(fromMs), prefix + timeId(toMs + 1));
      found = found.length === 0 ? entries : found.concat(entries);
      if (toMs - segment > 2 * this.#segmentMs) segment = this.#segmentAfter(segment, toMs) - this.#segmentMs;
    }
    return found;
  }

  /** Call it when the oldest necessary time has moved. Deletes the segments that it has left. */
  expire(previousMs: number, oldestMs: number): void {
    const segment = this.#segmentOf(oldestMs);
    if (segment <= this.#segmentOf(previousMs)) return;

    for (const { id } of this.#store.scan(this.#prefix, this.#prefix + timeId(segment))) this.#store.delete(id);
  }

  /** The next segment with entries. Most are empty if one input is far ahead of another. */
  #segmentAfter(segment: number, toMs: number): number {
    const first = this.#store.scan(this.#prefix + timeId(segment + 1), this.#prefix + timeId(toMs + 1)).next().value;
    return first === undefined ? Infinity : timeAt(first.id, this.#prefix.length);
  }

  #segmentOf(timeMs: number): number {
    return Math.floor(timeMs / this.#segmentMs) * this.#segmentMs;
  }
}

export function timelineId(segmentMs: number, packedKey: string, timeMs: number): string {
  return timeId(Math.floor(timeMs / segmentMs) * segmentMs) + sizedId(packedKey) + timeId(timeMs);
}

/** The time in an id of a timeline. */
export function timeOf(id: string, packedKey: string): number {
  return timeAt(id, timeChars + 2 + packedKey.length);
}
