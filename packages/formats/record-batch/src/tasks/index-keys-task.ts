/**
 * A worker task for the index by key: one row for each record with a key. Files and buckets store these rows, so neither their layout nor
 * the hash may change.
 *
 *     row = hash:uint32 check:uint32 offset:float64      little-endian; the lowest bit of `check` marks a record of a transaction
 */
import type { WorkerTask } from '@ottla/base';
import { hashKey, keyHashWords } from '../encoding/key-hash.ts';
import { RecordCursor } from '../read/record-cursor.ts';
import { RecordBatchError } from '../record-batch-error.ts';
import {
  batchBaseOffset,
  batchEndOffset,
  batchIsControl,
  batchIsTransactional,
  batchRecordCount,
} from '../view/batch-view.ts';
import { forEachBatch } from '../view/walk.ts';

export const indexRowBytes = 16;

/** 63 bits of a key's hash. Rows are ordered by `hash`, and `check` separates the keys that share it. */
export interface KeyHash {
  readonly hash: number;
  /** Always even. */
  readonly check: number;
}

export interface IndexKeysInput {
  /** Complete successive batches with valid checksums. */
  readonly batches: Uint8Array;
  /** Records below it get no row. */
  readonly startOffset: number;
  readonly rowsMax: number;
  readonly outputBytesMax: number;
  readonly ratioMax: number;
}

export interface IndexKeysOutput {
  /** In the order of their offsets. */
  readonly rows: Uint8Array;
  /** The rows are complete below this offset. It lies inside the batches if they have more than `rowsMax` keys. */
  readonly endOffset: number;
  /** The base offsets of batches whose records cannot be decoded. */
  readonly unreadable: readonly number[];
}

const words = new Uint32Array(keyHashWords);

export function keyHashOf(key: Uint8Array): KeyHash {
  hashKey(key, 0, key.length, words, 0);
  return { hash: words[0] as number, check: ((words[1] as number) & ~1) >>> 0 };
}

export const indexKeysTask: WorkerTask<IndexKeysInput, IndexKeysOutput> = {
  name: 'record-batch.index-keys',
  run({ batches, startOffset, rowsMax, ...limits }, { compression }) {
    let records = 0;
    forEachBatch(batches, (at) => void (records += batchRecordCount(batches, at)));
    const rows = new DataView(new ArrayBuffer(Math.min(records, rowsMax) * indexRowBytes));
    const unreadable: number[] = [];
    let used = 0;
    let endOffset = startOffset;
    const addBatch = (at: number): boolean => {
      const cursor = new RecordCursor(batches, at, { compression, limits, ownership: 'borrowed' });
      const flag = Number(batchIsTransactional(batches, at));
      while (cursor.next()) {
        const key = cursor.offset < startOffset ? null : cursor.key();
        if (key === null) continue;
        if (used === rows.byteLength) {
          endOffset = cursor.offset;
          return false;
        }
        const { hash, check } = keyHashOf(key);
        rows.setUint32(used, hash, true);
        rows.setUint32(used + 4, check + flag, true);
        rows.setFloat64(used + 8, cursor.offset, true);
        used += indexRowBytes;
      }
      return true;
    };
    forEachBatch(batches, (at) => {
      endOffset = batchEndOffset(batches, at);
      try {
        return batchIsControl(batches, at) || addBatch(at);
      } catch (thrown) {
        if (!(thrown instanceof RecordBatchError)) throw thrown;
        unreadable.push(batchBaseOffset(batches, at));
        return true;
      }
    });
    return { rows: new Uint8Array(rows.buffer, 0, used), endOffset, unreadable };
  },
};
