/** The first step of a compaction run: reads the uncompacted records and remembers the latest offset of each key. */
import { batchBaseOffset, batchEndOffset, batchIsControl, forEachBatch } from '@ottla/record-batch';
import { abortedBetween } from '../../checkpoints/transaction-index.ts';
import { OffsetMap } from './offset-map.ts';
import type { CompactionRange } from './range.ts';
import type { CompactionRun } from './run.ts';
import { Transactions } from './transactions.ts';

/** The latest offsets of all keys in the uncompacted records below `endOffset`. */
export interface LatestOffsets {
  readonly map: OffsetMap;
  /** It is below the end of the range if the map became full. The next run continues there. */
  readonly endOffset: number;
}

export async function findLatestOffsets(
  run: CompactionRun,
  range: CompactionRange,
  keysMax: number,
): Promise<LatestOffsets> {
  const { dirtyOffset, endOffset } = range;
  const map = new OffsetMap(Math.min(keysMax, endOffset - dirtyOffset), dirtyOffset);
  const dirty = range.segments.filter((segment) => segment.endOffset > dirtyOffset);
  const aborted = await abortedBetween(run.core, dirty[0]?.baseOffset ?? dirtyOffset, endOffset);
  const transactions = new Transactions(aborted);
  let fullAt: number | undefined;
  for (const segment of dirty) {
    await run.readSegment(segment, async (batches) => {
      const keys = await run.keysOf(batches, committedBatches(batches, transactions, dirtyOffset));
      await run.forEachKey(keys, batchBaseOffset(batches, 0), (at, offset) => {
        if (offset >= dirtyOffset && !map.put(keys.rows, at, offset)) fullAt = offset;
        return fullAt === undefined;
      });
      return fullAt === undefined;
    });
    if (fullAt !== undefined) break;
  }
  return { map, endOffset: fullAt ?? endOffset };
}

/** The positions of batches whose records readers see. */
function committedBatches(batches: Uint8Array, transactions: Transactions, dirtyOffset: number): number[] {
  const positions: number[] = [];
  forEachBatch(batches, (at) => {
    if (batchIsControl(batches, at)) transactions.noteMarker(batches, at);
    else if (!transactions.noteBatch(batches, at) && batchEndOffset(batches, at) > dirtyOffset) positions.push(at);
  });
  return positions;
}
