/**
 * The offsets of one log. Each change asserts their order. All ends are exclusive.
 *
 * INV-PLOG-1: start <= localStart <= durableEnd <= writtenEnd <= end, syncedEnd <= writtenEnd, and
 * start <= highWatermark <= end.
 */
import { assert } from '@ottla/base';

export class LogOffsets {
  #start = 0;
  #localStart = 0;
  #highWatermark = 0;
  #durableEnd = 0;
  #syncedEnd = 0;
  #writtenEnd = 0;
  #end = 0;

  /** The first offset that clients may read. */
  get start(): number {
    return this.#start;
  }

  /**
   * The first offset that the files of this replica must have. Segments below it are deleted. A log whose records are all
   * in these files has `localStart` = `start`.
   */
  get localStart(): number {
    return this.#localStart;
  }

  get highWatermark(): number {
    return this.#highWatermark;
  }

  /** Appends below it may be acknowledged. It follows `syncedEnd` or `writtenEnd`, as the flush policy requires. */
  get durableEnd(): number {
    return this.#durableEnd;
  }

  /** Records below it are on stable storage, in their segment or in the journal. */
  get syncedEnd(): number {
    return this.#syncedEnd;
  }

  /** Records below it can be read. */
  get writtenEnd(): number {
    return this.#writtenEnd;
  }

  /** The offset of the next append. */
  get end(): number {
    return this.#end;
  }

  /** The log has exactly these records, all of them in its files and synced. None is known to be committed. */
  reset(start: number, end: number): void {
    this.#start = this.#localStart = this.#highWatermark = start;
    this.#durableEnd = this.#syncedEnd = this.#writtenEnd = this.#end = end;
    this.#check();
  }

  noteAppended(end: number): void {
    assert(end > this.#end, 'an append raises the end of the log');
    this.#end = end;
  }

  noteWritten(end: number): void {
    assert(end >= this.#writtenEnd, 'groups are written in the order of their offsets');
    this.#writtenEnd = end;
    this.#check();
  }

  /** Syncs of segments and of the journal may end in any order, so a lower offset changes nothing. */
  noteSynced(end: number): void {
    this.#syncedEnd = Math.max(this.#syncedEnd, end);
    this.#check();
  }

  noteDurable(end: number): void {
    assert(end > this.#durableEnd, 'only a truncation lowers the durable end');
    this.#durableEnd = end;
    this.#check();
  }

  /** An offset above the end of the log is lowered to that end. */
  raiseHighWatermark(offset: number): void {
    this.#highWatermark = Math.max(this.#highWatermark, Math.min(offset, this.#end));
  }

  /** The records below `offset` are deleted for all readers. The caller has made that durable (INV-PLOG-8). */
  raiseStart(offset: number): void {
    assert(offset >= this.#start, 'the start of a log does not go back');
    this.#start = offset;
    this.#localStart = Math.max(this.#localStart, offset);
    this.#highWatermark = Math.max(this.#highWatermark, offset);
    this.#check();
  }

  /** The records from `end` on are removed. Those below it are written. */
  truncateAt(end: number): void {
    assert(end <= this.#writtenEnd, 'a truncation keeps only written records');
    this.#end = this.#writtenEnd = end;
    this.#syncedEnd = Math.min(this.#syncedEnd, end);
    this.#durableEnd = Math.min(this.#durableEnd, end);
    // New records at these offsets are not committed yet, so neither retention nor compaction may use them.
    this.#highWatermark = Math.min(this.#highWatermark, end);
    this.#check();
  }

  #check(): void {
    assert(this.#start <= this.#localStart, 'the local files begin at or after the start of the log');
    assert(this.#localStart <= this.#durableEnd, 'only durable records leave the local files');
    assert(this.#durableEnd <= this.#writtenEnd, 'durable records are written');
    assert(this.#syncedEnd <= this.#writtenEnd, 'synced records are written');
    assert(this.#writtenEnd <= this.#end, 'written records were appended');
    assert(this.#start <= this.#highWatermark, 'the high watermark is not below the start of the log');
    assert(this.#highWatermark <= this.#end, 'the high watermark is not above the end of the log');
  }
}
