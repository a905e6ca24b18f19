/**
 * The local segments of one log, oldest first. The last one is active and takes the appends. Files are created and removed
 * elsewhere.
 *
 * INV-PLOG-13: a recovered log has at least one segment, and no segment begins below the end of the one before it.
 */
import { assert } from '@ottla/base';
import { newSegment, type Segment } from '../segments/segment.ts';

export class SegmentList {
  #segments: Segment[] = [];
  /** The last of them. Each append reads it several times. */
  #active: Segment | undefined;
  #abortRemovals = 0;

  /** All segments. A caller that waits while it iterates may meet segments that were removed meanwhile. */
  get all(): readonly Segment[] {
    return this.#segments;
  }

  get active(): Segment {
    const active = this.#active;
    assert(active !== undefined, 'a recovered log has a segment');
    return active;
  }

  get sizeBytes(): number {
    let bytes = 0;
    for (const segment of this.#segments) bytes += segment.sizeBytes;
    return bytes;
  }

  /** Estimates the bytes from an offset to the end. Assumes that the records of a segment have equal sizes. */
  sizeFrom(offset: number): number {
    let bytes = 0;
    for (const { baseOffset, endOffset, sizeBytes } of this.from(offset))
      if (endOffset > Math.max(offset, baseOffset))
        bytes += sizeBytes * Math.min(1, (endOffset - offset) / (endOffset - baseOffset));
    return Math.ceil(bytes);
  }

  /** How often retention or compaction has removed aborted transactions. */
  get abortRemovals(): number {
    return this.#abortRemovals;
  }

  /** False after the segment was deleted or compacted. */
  has(segment: Segment): boolean {
    return this.#segments.includes(segment);
  }

  /** The last segment that starts at or below an offset, or else the first one. */
  at(offset: number): Segment {
    return this.#segments[this.#indexOf(offset)] ?? this.active;
  }

  /** A copy of the list from `at(offset)` on. */
  from(offset: number): Segment[] {
    return this.#segments.slice(this.#indexOf(offset));
  }

  /** Adds a segment that recovery has found. Its offsets come from the disk, so recovery checks them. */
  restore(segment: Segment): void {
    this.#segments.push(segment);
    this.#active = this.#segments.at(-1);
  }

  /** Recovery has added all segments. */
  restored(): void {
    assert(this.#segments.length > 0, 'a recovered log has a segment');
    // The copy has no spare capacity. Most logs never need more.
    this.#segments = this.#segments.slice();
  }

  /** Replaces all segments by an empty one. */
  beginAt(baseOffset: number): void {
    this.#segments = [newSegment(baseOffset)];
    this.#active = this.#segments.at(-1);
  }

  /** Adds an empty segment, which is then the active one. */
  roll(baseOffset: number): void {
    assert(baseOffset >= this.active.endOffset, 'a new segment begins at or after the end of the active one');
    this.#segments.push(newSegment(baseOffset));
    this.#active = this.#segments.at(-1);
  }

  /** The segment before the active one becomes active. */
  removeActive(): void {
    assert(this.#segments.length > 1, 'the only segment of a log is not removed');
    this.#segments.pop();
    this.#active = this.#segments.at(-1);
  }

  /** The closed segments without a record at or above an offset. */
  below(offset: number): Segment[] {
    const { active } = this;
    return this.#segments.filter((segment) => segment !== active && segment.endOffset <= offset);
  }

  /** Removes and returns the segments `below` an offset. */
  removeBelow(offset: number): Segment[] {
    const gone = this.below(offset);
    if (gone.length === 0) return gone;
    if (gone.some(({ abortedCount }) => abortedCount > 0)) this.#abortRemovals += 1;
    this.#segments = this.#segments.filter((segment) => !gone.includes(segment));
    return gone;
  }

  /**
   * Replaces the compacted segments with the result of their compaction. The last of them may be the active one: a log that fails
   * while the partition file is written drops its segments without durable records.
   */
  replace(replaced: readonly Segment[], cleaned: Segment): void {
    const first = this.#segments.findIndex((segment) => segment === replaced[0]);
    const areSuccessive = first >= 0 && replaced.every((segment, index) => segment === this.#segments[first + index]);
    assert(areSuccessive, 'compaction replaces successive segments of the log');
    assert(cleaned.baseOffset === replaced[0]?.baseOffset, 'a compacted segment begins where its first source began');
    assert(cleaned.endOffset === replaced.at(-1)?.endOffset, 'a compacted segment ends where its last source ended');
    this.#segments = this.#segments.toSpliced(first, replaced.length, cleaned);
    this.#active = this.#segments.at(-1);
    if (replaced.reduce((sum, { abortedCount }) => sum + abortedCount, 0) > cleaned.abortedCount)
      this.#abortRemovals += 1;
  }

  #indexOf(offset: number): number {
    let low = 0;
    let high = this.#segments.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if ((this.#segments[middle]?.baseOffset ?? 0) <= offset) low = middle + 1;
      else high = middle;
    }
    return Math.max(0, low - 1);
  }
}
