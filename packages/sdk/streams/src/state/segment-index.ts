/**
 * The ids in the recent segments of a timeline, by key. With it, a look-up needs no range of the store partition, which takes ten times as long as
 * a `get`. It has a segment only if it has seen it empty, so that it knows all its ids. It may also have ids that were deleted or taken back.
 */
import { firstFrom } from './sorted-ids.ts';

interface Segment {
  /** Each list is sorted. */
  readonly ids: Map<string, string[]>;
  count: number;
}

const none: readonly string[] = [];

export class SegmentIndex {
  readonly #isEmpty: (startMs: number) => boolean;
  /** By their start. Null: the segment has entries that are not known here. */
  readonly #segments = new Map<number, Segment | null>();
  /** Ids and segments. */
  #count = 0;

  /** `isEmpty` asks the store. */
  constructor(isEmpty: (startMs: number) => boolean) {
    this.#isEmpty = isEmpty;
  }

  /** Undefined if the store must be searched. */
  idsOf(startMs: number, packedKey: string): readonly string[] | undefined {
    const segment = this.#segment(startMs);
    return segment === null ? undefined : (segment.ids.get(packedKey) ?? none);
  }

  /** Call it before the store gets the entry. */
  add(startMs: number, packedKey: string, id: string): void {
    const segment = this.#segment(startMs);
    if (segment === null) return;
    const ids = segment.ids.get(packedKey);
    if (ids === undefined) segment.ids.set(packedKey, [id]);
    else ids.splice(firstFrom(ids, id), 0, id);
    segment.count += 1;
    this.#count += 1;
  }

  /** If it has more ids, it forgets its oldest segments until a quarter of the room is free. */
  trim(countMax: number): void {
    if (this.#count <= countMax) return;
    for (const [startMs, segment] of [...this.#segments].sort(([one], [other]) => one - other)) {
      if (this.#count <= 0.75 * countMax) return;
      this.#count -= 1 + (segment?.count ?? 0);
      this.#segments.delete(startMs);
    }
  }

  #segment(startMs: number): Segment | null {
    let segment = this.#segments.get(startMs);
    if (segment === undefined) {
      segment = this.#isEmpty(startMs) ? { ids: new Map(), count: 0 } : null;
      this.#segments.set(startMs, segment);
      this.#count += 1;
    }
    return segment;
  }
}
