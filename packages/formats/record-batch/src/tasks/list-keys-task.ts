/** A worker task for compaction: the hashes of the keys in successive stored batches. It also checks the batches. */
import type { WorkerTask } from '@ottla/base';
import { hashKey, keyHashWords } from '../encoding/key-hash.ts';
import { RecordCursor } from '../read/record-cursor.ts';
import { RecordBatchError } from '../record-batch-error.ts';
import { storedBatchRules } from '../validate/batch-rules.ts';
import { validateBatch } from '../validate/validate-batch.ts';
import { batchBaseOffset, batchRecordCount } from '../view/batch-view.ts';
import { forEachBatch } from '../view/walk.ts';

export interface ListKeysInput {
  /** Complete successive batches. */
  readonly batches: Uint8Array;
  /** The positions of the batches whose keys are needed, ascending. */
  readonly positions: readonly number[];
  /** The maximum size of one batch's decompressed records, in bytes. */
  readonly outputBytesMax: number;
  readonly ratioMax: number;
}

export interface ListKeysOutput {
  /**
   * Rows of `keyRowWords` words of 32 bits, one for each record with a key: its offset relative to the first batch, and
   * the hash.
   */
  readonly keys: Uint8Array;
  /** Whether a record has no key or no value, so that compaction may remove it even if its key is not written again. */
  readonly hasRemovable: boolean;
  /** Why a batch is invalid, with its offset; empty if all are valid. */
  readonly fault: string;
}

/** The number of 32-bit words in a row of `ListKeysOutput.keys`. */
export const keyRowWords: number = 1 + keyHashWords;

export const listKeysTask: WorkerTask<ListKeysInput, ListKeysOutput> = {
  name: 'record-batch.list-keys',
  run({ batches, positions, ...limits }, { compression, crc32c }) {
    const rules = storedBatchRules(crc32c);
    let fault = '';
    const end = forEachBatch(batches, (at, size) => {
      const found = validateBatch(batches, at, at + size, rules);
      if (found !== undefined) fault = `offset ${batchBaseOffset(batches, at)}: ${found.text}`;
      return found === undefined;
    });
    if (fault === '' && end !== batches.length) fault = 'the bytes are not complete batches';
    if (fault !== '') return { keys: new Uint8Array(0), hasRemovable: false, fault };
    const firstOffset = batches.length === 0 ? 0 : batchBaseOffset(batches, 0);
    const records = positions.reduce((sum, at) => sum + batchRecordCount(batches, at), 0);
    const rows = new Uint32Array(records * keyRowWords);
    let used = 0;
    let hasRemovable = false;
    for (const position of positions) {
      try {
        const cursor = new RecordCursor(batches, position, { compression, limits, ownership: 'borrowed' });
        while (cursor.next()) {
          if (!cursor.hasKey || !cursor.hasValue) hasRemovable = true;
          const key = cursor.key();
          if (key === null) continue;
          rows[used] = cursor.offset - firstOffset;
          hashKey(key, 0, key.length, rows, used + 1);
          used += keyRowWords;
        }
      } catch (thrown) {
        if (!(thrown instanceof RecordBatchError)) throw thrown;
        return {
          keys: new Uint8Array(0),
          hasRemovable,
          fault: `offset ${batchBaseOffset(batches, position)}: ${thrown.message}`,
        };
      }
    }
    return { keys: new Uint8Array(rows.buffer, 0, used * rows.BYTES_PER_ELEMENT), hasRemovable, fault };
  },
};
