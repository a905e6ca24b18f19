/** The rows of the index by key, and the questions about them. `indexKeysTask` has their layout. */
import { concatBytes, type Platform } from '@ottla/base';
import {
  DECOMPRESSION_LIMITS,
  type IndexKeysOutput,
  indexKeysTask,
  indexRowBytes,
  type KeyHash,
  MAIN_THREAD_OPENED_BYTES_MAX,
} from '@ottla/record-batch';
import { KEY_SCAN_MAIN_THREAD_BYTES_MAX } from '../limits.ts';

/** A record that had the hash of a key. It may have another key, be aborted, or have been removed since. */
export interface KeyRow {
  readonly offset: number;
  readonly isTransactional: boolean;
}

export interface RowQuery {
  readonly key: KeyHash;
  readonly startOffset: number;
  readonly endOffset: number;
  readonly backwards: boolean;
  readonly rowsMax: number;
  readonly onlyTransactional?: boolean;
}

export function viewOf(bytes: Uint8Array): DataView {
  return new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
}

export function hashAt(rows: DataView, row: number): number {
  return rows.getUint32(row * indexRowBytes, true);
}

/** The lowest bit of a row's second word marks a transactional record, and is not part of the hash. */
export function keyAt(rows: DataView, row: number): KeyHash {
  return { hash: hashAt(rows, row), check: (rows.getUint32(row * indexRowBytes + 4, true) & ~1) >>> 0 };
}

export function offsetAt(rows: DataView, row: number): number {
  return rows.getFloat64(row * indexRowBytes + 8, true);
}

export function copyRow(from: DataView, row: number, to: DataView, position: number): void {
  for (let at = 0; at < indexRowBytes; at += 4)
    to.setUint32(position + at, from.getUint32(row * indexRowBytes + at, true), true);
}

/** The row, if it matches the query. */
export function matchAt(rows: DataView, row: number, query: RowQuery): KeyRow | undefined {
  const check = rows.getUint32(row * indexRowBytes + 4, true);
  if (hashAt(rows, row) !== query.key.hash || check >>> 1 !== query.key.check >>> 1) return undefined;
  const offset = offsetAt(rows, row);
  if (offset < query.startOffset || offset >= query.endOffset) return undefined;
  const isTransactional = (check & 1) === 1;
  return isTransactional || query.onlyTransactional !== true ? { offset, isTransactional } : undefined;
}

/** The rows of successive batches. The chunks must not change before the result. Much work goes to the worker pool. */
export function keyRowsOf(
  ports: Pick<Platform, 'compression' | 'crc32c' | 'workerPool'>,
  chunks: readonly Uint8Array[],
  bounds: { readonly startOffset: number; readonly rowsMax: number },
): IndexKeysOutput | Promise<IndexKeysOutput> {
  const batches = chunks.length === 1 ? (chunks[0] as Uint8Array) : concatBytes(chunks);
  const input = { batches, ...bounds, ...DECOMPRESSION_LIMITS };
  if (batches.length <= KEY_SCAN_MAIN_THREAD_BYTES_MAX) {
    const found = indexKeysTask.run({ ...input, outputBytesMax: MAIN_THREAD_OPENED_BYTES_MAX }, ports);
    if (found.unreadable.length === 0) return found;
  }
  return ports.workerPool.run(indexKeysTask, input);
}
