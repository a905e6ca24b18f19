import { assert } from '@ottla/base';
import { endedIdsMax, estimatedBytes } from '../limits.ts';

/**
 * The unfinished records that have a custom id. It keeps whole ids, because a hash collision would drop a job as a
 * duplicate. An id has several records only if one was kept behind a held one, or was redriven. Only the first may be delivered.
 */
export class CustomIds {
  /** In the order in which the records were read, like the chains of keys, so the two cannot wait for each other. No list is empty. */
  readonly #offsets = new Map<string, readonly number[]>();
  /** The inverse of `#offsets`. */
  readonly #ids = new Map<number, string>();
  /** The debounced records that were read behind another record with their id. A subset of `#ids`. */
  readonly #debounced = new Set<number>();
  /**
   * Records that have ended while the log had unread records below `logEnd`. If record 5 ends while the read is at 1,000 and
   * the log ends at 9,000, then record 8,000 was added while 5 was unfinished.
   */
  readonly #ended = new Map<string, { readonly offset: number; readonly logEnd: number }>();
  /** The end of the log while ids below it are unread; otherwise 0. */
  #unreadBelow = 0;
  #bytes = 0;
  #endedBytes = 0;

  get size(): number {
    return this.#ids.size;
  }

  get bytes(): number {
    return this.#bytes + this.#endedBytes;
  }

  idOf(offset: number): string | undefined {
    return this.#ids.size === 0 ? undefined : this.#ids.get(offset);
  }

  offsetsOf(id: string): readonly number[] {
    return this.#offsets.get(id) ?? [];
  }

  /** Whether another record with its id comes first. */
  mustWait(offset: number): boolean {
    const id = this.idOf(offset);
    return id !== undefined && this.offsetsOf(id)[0] !== offset;
  }

  /** The newer debounced record that waits behind this one. */
  replacementOf(offset: number): number | undefined {
    const id = this.#debounced.size === 0 ? undefined : this.idOf(offset);
    return id === undefined ? undefined : this.offsetsOf(id).find((one) => one > offset && this.#debounced.has(one));
  }

  /** The finished record with this id that was unfinished when the record at `offset` was added. */
  endedAfter(id: string, offset: number): number | undefined {
    const ended = this.#ended.get(id);
    return ended !== undefined && offset < ended.logEnd ? ended.offset : undefined;
  }

  setUnreadBelow(offset: number): void {
    this.#unreadBelow = offset;
    if (this.#ended.size === 0 || (offset > 0 && this.#ended.size < endedIdsMax)) return;
    this.#ended.clear();
    this.#endedBytes = 0;
  }

  add(offset: number, id: string, debounces: boolean): void {
    assert(!this.#ids.has(offset), 'the id of a record is added once');
    if (debounces && this.#offsets.has(id)) this.#debounced.add(offset);
    this.#ids.set(offset, id);
    this.#offsets.set(id, this.offsetsOf(id).concat(offset));
    this.#bytes += bytesOf(id);
  }

  /** Returns the record that has become the first with the id. With `isLost`, unread records do not become duplicates of this one. */
  remove(offset: number, isLost: boolean): number | undefined {
    const id = this.idOf(offset);
    if (id === undefined) return undefined;
    const before = this.offsetsOf(id);
    this.#ids.delete(offset);
    this.#debounced.delete(offset);
    this.#bytes -= bytesOf(id);
    if (before.length > 1)
      this.#offsets.set(
        id,
        before.filter((other) => other !== offset),
      );
    else this.#offsets.delete(id);
    if (this.#unreadBelow > 0 && !isLost) {
      if (!this.#ended.has(id)) this.#endedBytes += bytesOf(id);
      this.#ended.set(id, { offset, logEnd: this.#unreadBelow });
    }
    return before[0] === offset ? before[1] : undefined;
  }
}

function bytesOf(id: string): number {
  return estimatedBytes.customId + 2 * id.length;
}
