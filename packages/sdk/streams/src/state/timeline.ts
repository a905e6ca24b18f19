/**
 * Entries of a store by key and time. An id is the start of a segment of time, the key, the time and a suffix. So the entries of a key
 * are close together, and so are those that expire together.
 */
import { sizedId, timeAt, timeChars, timeId } from '../encoding/ids.ts';
import { indexedIdBytes } from '../limits.ts';
import { SegmentIndex } from './segment-index.ts';
import { firstFrom } from './sorted-ids.ts';
import type { Entry, Store } from './store.ts';

export class Timeline {
  readonly #store: Store;
  readonly #segmentMs: number;
  readonly #prefix: string;
  #index: SegmentIndex | undefined;

  /** Timelines with different prefixes of one length can share a store. */
  constructor(store: Store, segmentMs: number, prefix = '') {
    this.#prefix = prefix;
    this.#store = store;
    this.#segmentMs = segmentMs;
  }

  /** A timeline with faster look-ups. All its entries must come through `put` of this one object, each with a new id. */
  static indexed(store: Store, segmentMs: number, prefix: string): Timeline {
    const timeline = new Timeline(store, segmentMs, prefix);
    timeline.#index = new SegmentIndex((segment) => timeline.#segmentAfter(segment - 1, segment) === Infinity);
    return timeline;
  }

  /** The id must begin with `idOf` for this key and time. */
  put(id: string, packedKey: string, value: unknown, timeMs: number): void {
    this.#index?.trim(this.#store.cacheBytes / indexedIdBytes);
    this.#index?.add(this.#segmentOf(timeMs), packedKey, id);
    this.#store.put(id, value, timeMs);
  }

  idOf(packedKey: string, timeMs: number): string {
    return this.#prefix + timelineId(this.#segmentMs, packedKey, timeMs);
  }

  /** The entries of a key from one time to another, both included, in the order of time. */
  between(packedKey: string, fromMs: number, toMs: number): Entry[] {
    this.#index?.trim(this.#store.cacheBytes / indexedIdBytes);
    let found: Entry[] = [];
    for (let segment = this.#segmentOf(fromMs); segment <= toMs; segment += this.#segmentMs) {
      const entries = this.#entriesIn(segment, packedKey, fromMs, toMs);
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

  #entriesIn(segment: number, packedKey: string, fromMs: number, toMs: number): Entry[] {
    const ids = this.#index?.idsOf(segment, packedKey);
    if (ids?.length === 0) return [];
    if (ids === undefined) {
      const prefix = this.#prefix + timeId(segment) + sizedId(packedKey);
      return this.#store.list(prefix + timeId(fromMs), prefix + timeId(toMs + 1));
    }
    const timeOfId = (id: string): number => timeAt(id, this.#prefix.length + timeChars + 2 + packedKey.length);
    const first = fromMs <= segment || ids.length === 1 ? 0 : firstFrom(ids, this.idOf(packedKey, fromMs));
    const entries: Entry[] = [];
    for (let at = first; at < ids.length; at += 1) {
      const id = ids[at] as string;
      const timeMs = timeOfId(id);
      if (timeMs > toMs) break;
      const entry = timeMs < fromMs ? undefined : this.#store.get(id);
      if (entry !== undefined) entries.push(entry);
    }
    return entries;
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
