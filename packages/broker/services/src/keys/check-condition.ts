/** Compares the condition of an append with the committed records of its key. */
import { ErrorCode } from '@ottla/base';
import { type KeyIndex, type KeyRecord, readKey } from '@ottla/log';
import { type KeyHash, TIMESTAMP_MS_MAX } from '@ottla/record-batch';
import { appendedKeysBytesMax, appendIdBytesMax, keyAppendsPerRequestMax } from '../limits.ts';
import {
  appendIdHeader,
  type KeyAppend,
  type KeyAppendResult,
  KeyRefusal,
  keyFailure,
  noPosition,
} from './keys-types.ts';

/** Throws a `KeyRefusal` if a request is too large. */
export function checkRequestSize(appends: readonly KeyAppend[]): void {
  if (appends.length > keyAppendsPerRequestMax)
    throw new KeyRefusal(ErrorCode.INVALID_REQUEST, `A request has at most ${keyAppendsPerRequestMax} appends.`);
  // Each record repeats its key, so a request of a megabyte could otherwise make the broker build a gigabyte of batches.
  const bytes = appends.reduce((sum, { key, records }) => sum + key.length * records.length, 0);
  if (bytes > appendedKeysBytesMax)
    throw new KeyRefusal(
      ErrorCode.MESSAGE_TOO_LARGE,
      `The keys of the request's records have ${bytes} bytes, more than ${appendedKeysBytesMax}; send several requests.`,
    );
}

/** Why an append is invalid; undefined if it is valid. */
export function appendProblem({ expectedPosition, records, id }: KeyAppend): string | undefined {
  if (expectedPosition === undefined || expectedPosition < noPosition)
    return "An append needs expected_position: the position of the key's last record, or -1 if the key must be new.";
  if (records.length === 0) return 'An append needs at least one record.';
  if (id.length > appendIdBytesMax) return `The id of an append has at most ${appendIdBytesMax} bytes.`;
  const hasValidTimes = records.every(({ timestampMs }) => timestampMs >= 0 && timestampMs <= TIMESTAMP_MS_MAX);
  return hasValidTimes ? undefined : 'A timestamp is a number of milliseconds since 1970.';
}

/**
 * Whether the index alone shows that the condition holds at its current end. No record is read for that, so a key whose last record is in
 * the bucket needs no download. A row of another key would need the same 63 bits of hash, and exactly the expected offset.
 */
export function holdsByIndex(
  index: KeyIndex,
  key: KeyHash,
  { expectedPosition }: KeyAppend,
): boolean | Promise<boolean> {
  const { log, records } = index.source;
  if (log.firstUnstableOffset !== undefined) return false;
  const startOffset = Math.max(records.startOffset, expectedPosition ?? 0);
  const rows = index.find({ key, startOffset, endOffset: index.endOffset, backwards: true, rowsMax: 1 });
  const holds = ([last]: Awaited<typeof rows>): boolean => {
    if (last === undefined) return expectedPosition === noPosition;
    // The key may be deleted. If compaction removes its record 5 and its tombstone 9 before the index reads 9, row 5 remains the last one.
    if (last.offset < log.removedTombstonesEnd) return false;
    return !last.isTransactional && last.offset === expectedPosition;
  };
  return rows instanceof Promise ? rows.then(holds) : holds(rows);
}

/** The result of an append that must not be written; undefined if its condition holds. */
export async function checkByRecords(index: KeyIndex, append: KeyAppend): Promise<KeyAppendResult | undefined> {
  const { key, expectedPosition = noPosition, isFirstAttempt } = append;
  const page = await readKey(index, {
    key,
    startOffset: 0,
    endOffset: Infinity,
    backwards: true,
    recordsMax: 1,
    readsCommitted: true,
  });
  const position = page.records[0]?.offset ?? noPosition;
  if (position === expectedPosition && !page.isBlocked) return undefined;
  const stored = isFirstAttempt ? undefined : await positionOfRepeated(index, append);
  if (stored !== undefined) return { kind: 'repeated', position: stored };
  if (page.isBlocked) return inTransaction;
  const { log, records } = index.source;
  const mayBeRemoved = log.settings.compacted || log.compactedOffset > 0 || records.startOffset > expectedPosition + 1;
  return { kind: 'conflict', position, mayBeCommitted: !isFirstAttempt && (mayBeRemoved || append.id.length === 0) };
}

const inTransaction = keyFailure(
  ErrorCode.CONCURRENT_TRANSACTIONS,
  'The position of the key depends on a transaction that is still open; try again when it has ended.',
);

/** If an earlier attempt was stored, its records are the first ones of the key after the expected position. */
async function positionOfRepeated(index: KeyIndex, append: KeyAppend): Promise<number | undefined> {
  const { key, id, expectedPosition = noPosition } = append;
  let startOffset = expectedPosition + 1;
  for (let recordsMax = append.records.length; recordsMax > 0 && id.length > 0; ) {
    const { records } = await readKey(index, {
      key,
      startOffset,
      endOffset: Infinity,
      backwards: false,
      recordsMax,
      readsCommitted: true,
    });
    const own = records.find((record) => hasId(record, id));
    const last = records.at(-1);
    if (own !== undefined || last === undefined) return own?.offset;
    startOffset = last.offset + 1;
    recordsMax -= records.length;
  }
  return undefined;
}

function hasId({ headers }: KeyRecord, id: Uint8Array): boolean {
  const { key, value } = headers.at(-1) ?? {};
  return key === appendIdHeader && value?.length === id.length && value.every((byte, at) => byte === id[at]);
}
