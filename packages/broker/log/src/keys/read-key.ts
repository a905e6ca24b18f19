/** Reads a page of the history of one key. */
import { type KeyHash, keyHashOf, type NewRecord } from '@ottla/record-batch';
import { KEY_PAGE_BYTES_MAX, KEY_PAGE_RECORDS_MAX } from '../limits.ts';
import type { KeyIndex } from './key-index.ts';
import { type KeyRecord, KeyRecords } from './key-records.ts';
import { firstUndecided, type OwnTransaction } from './undecided-record.ts';

export interface KeyRead {
  readonly key: Uint8Array;
  readonly startOffset: number;
  /** May be infinite. */
  readonly endOffset: number;
  readonly backwards: boolean;
  readonly recordsMax: number;
  readonly readsCommitted: boolean;
  /** The records of this open transaction count as committed. */
  readonly transaction?: OwnTransaction | undefined;
}

export interface KeyPage {
  /** In the order of the read. Empty only if the range has no record. */
  readonly records: readonly KeyRecord[];
  /** The approximate size of the records. */
  readonly bytes: number;
  /** Whether the range may have further records beyond the last one of the page. */
  readonly isFull: boolean;
  /** The end of what the reader may see of this key now. */
  readonly endOffset: number;
  /** Whether the key has a record at `endOffset` whose transaction may still be open. */
  readonly isBlocked: boolean;
  /** The producer of that record. */
  readonly blockingProducerId: number | undefined;
}

/** Reads below the current end of the index. Throws a `KeyIndexError`, or the error of a disk or bucket. */
export async function readKey(index: KeyIndex, read: KeyRead): Promise<KeyPage> {
  const key = keyHashOf(read.key);
  const { log } = index.source;
  for (;;) {
    const indexEnd = index.endOffset;
    const unstableOffset = log.firstUnstableOffset;
    const undecided = read.readsCommitted ? await firstUndecided(index, key, read.transaction) : undefined;
    const endOffset = undecided?.offset ?? indexEnd;
    const found = await readRange(index, key, { ...read, endOffset: Math.min(read.endOffset, endOffset) });
    index.ensureCurrent();
    const page = { ...found, endOffset, isBlocked: undecided !== undefined, blockingProducerId: undecided?.producerId };
    if (found.records.length > 0 || !log.settings.compacted || read.endOffset <= endOffset) return page;
    // The key had offset 5 when the read began. If 9 was written since and compaction has removed 5, "no record" was never true.
    for (const { committedEnd } = index; index.endOffset < committedEnd;) await index.advance();
    const later = await index.find({
      key,
      startOffset: endOffset,
      endOffset: index.endOffset,
      backwards: true,
      rowsMax: 1,
    });
    if (later.length === 0 || (page.isBlocked && log.firstUnstableOffset === unstableOffset)) return page;
  }
}

/** The approximate size of a record without its key. It is never too low. */
export function keyRecordBytes({ value, headers = [] }: Pick<NewRecord, 'value' | 'headers'>): number {
  return headers.reduce(
    (sum, one) => sum + 10 + 3 * one.key.length + (one.value?.length ?? 0),
    40 + (value?.length ?? 0),
  );
}

/** Reads one page of a key's records through the index. `isFull` means that the reader must ask for another page. */
async function readRange(
  index: KeyIndex,
  key: KeyHash,
  read: KeyRead,
): Promise<Pick<KeyPage, 'records' | 'bytes' | 'isFull'>> {
  const { backwards } = read;
  const recordsMax = Math.min(read.recordsMax, KEY_PAGE_RECORDS_MAX);
  const records: KeyRecord[] = [];
  let startOffset = Math.max(read.startOffset, index.source.records.startOffset);
  let { endOffset } = read;
  let bytes = 0;
  let hasSkipped = false;
  // A further round is needed only if rows have no visible record.
  for (let rowsMax = recordsMax; startOffset < endOffset; rowsMax = KEY_PAGE_RECORDS_MAX) {
    const rows = await index.find({ key, startOffset, endOffset, backwards, rowsMax });
    const stored = new KeyRecords(index, read.key, rows, read.readsCommitted);
    for (const { offset } of rows) {
      if (backwards) endOffset = offset;
      else startOffset = offset + 1;
      const record = await stored.at(offset);
      hasSkipped ||= record === undefined;
      if (record === undefined) continue;
      records.push(record);
      bytes += keyRecordBytes(record);
      if (records.length === recordsMax || bytes >= KEY_PAGE_BYTES_MAX) return { records, bytes, isFull: true };
    }
    if (rows.length < rowsMax) break;
  }
  // The key had 2 and 5. If 9 is written after 2 was read, and compaction removes 5, the history must not end at 2.
  const mayBeOvertaken = hasSkipped && !backwards && index.source.log.settings.compacted;
  return { records, bytes, isFull: mayBeOvertaken && records.length > 0 };
}
