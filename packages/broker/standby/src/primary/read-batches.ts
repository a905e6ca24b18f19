/**
 * Sends the standby the batches of a recovery point. The point has a range of offsets in each partition, called its cut.
 *
 * INV-STANDBY-3: a standby gets a batch only while the log still has every record of the cut that the standby lacks. If compaction has used
 * a record or a commit marker after the cut, the point would lack the last value of a key.
 */
import {
  type BufferRef,
  backgroundStep,
  joined,
  type LeaderEpoch,
  type Offset,
  type RpcStream,
  releaseAll,
  type TopicId,
} from '@ottla/base';
import type { Partition } from '@ottla/partitions';
import { type Divergence, type EpochHistory, findDivergence } from '@ottla/replication';
import type { ReadSiteBatchesResponse, SiteBatches, SiteCut, SiteRead } from '@ottla/rpc';
import type { StandbyContext } from '../context.ts';
import { readBytesMax, responseBytesMax } from '../limits.ts';

/** A result, and the pooled memory of its batches. */
type Piece = Partial<SiteBatches> & { readonly bufferRefs?: readonly BufferRef[] };

const nothing = { batches: new Uint8Array(), removedTombstonesEnd: 0, problem: '' };
const deleted = { problem: 'records of the point were deleted before their copy' };
const moved = { problem: 'it has another leader since the point' };

/** Streams the requested batches. It ignores backpressure, because `readBytesMax` bounds what the stream must queue. */
export async function sendBatches(
  context: StandbyContext,
  reads: readonly SiteRead[],
  stream: RpcStream<ReadSiteBatchesResponse>,
): Promise<void> {
  const results: SiteBatches[] = [];
  const held: BufferRef[] = [];
  let heldBytes = 0;
  let sentBytes = 0;
  const send = (): void => {
    const bufferRefs = held.splice(0);
    stream.write({ results: results.splice(0) }, () => releaseAll(bufferRefs));
    sentBytes += heldBytes;
    heldBytes = 0;
  };
  for (const [read, copy] of reads.entries())
    for await (const { bufferRefs = [], ...result } of piecesOf(context, copy, () => responseBytesMax - heldBytes)) {
      results.push({ ...nothing, ...result, read });
      held.push(...bufferRefs);
      heldBytes += result.batches?.length ?? 0;
      if (heldBytes >= responseBytesMax / 2) send();
      if (sentBytes >= readBytesMax) return;
    }
  if (results.length > 0) send();
}

function leads(partition: Partition | undefined, cut: SiteCut): partition is Partition {
  return partition?.isLeader === true && partition.leaderEpoch === cut.leaderEpoch;
}

/** Yields the batches of one partition in order, or the reason why there are none. It always yields at least one piece. */
async function* piecesOf(
  context: StandbyContext,
  copy: SiteRead,
  roomBytes: () => number,
): AsyncGenerator<Piece, void, void> {
  await backgroundStep(context);
  const { cut } = copy;
  const partition = cut && context.partitions.get(cut.topicId as TopicId, cut.partition);
  if (cut === undefined || !leads(partition, cut)) return yield moved;
  const { log, records, highWatermark } = partition;
  const { removedTombstonesEnd } = log;
  let startOffset = Math.max(copy.endOffset, cut.startOffset) as Offset;
  if (startOffset < records.startOffset) return yield deleted;
  const divergence = divergenceOf(partition, copy);
  if (divergence !== undefined) return yield { divergence };
  if (startOffset >= cut.endOffset) return yield {};
  if (startOffset >= highWatermark)
    return yield partition.hasEnoughReplicas ? {} : { problem: 'it has too few in-sync replicas' };
  const endOffsetMax = Math.min(highWatermark, cut.endOffset) as Offset;
  while (startOffset < endOffsetMax) {
    const read = await records.read({
      startOffset,
      endOffsetMax,
      bytesMax: roomBytes(),
      minOneBatch: true,
      readAhead: false,
    });
    if (read.kind === 'outOfRange') return yield deleted;
    if (read.kind === 'damaged') return yield { problem: read.message };
    const { bufferRefs } = read;
    if (!leads(partition, cut)) return yield { ...moved, bufferRefs };
    if (log.compactionEndOffset > cut.stableOffset)
      return yield { problem: 'it was compacted since the point', bufferRefs };
    // The next request compares the logs with the tombstones that were removed during this read.
    if (log.removedTombstonesEnd !== removedTombstonesEnd || read.bytes === 0) return yield { bufferRefs };
    const { bytes: batches, bufferRef } = joined(context.buffers, read.chunks, read.bytes);
    if (bufferRef !== undefined) releaseAll(bufferRefs);
    yield { batches, removedTombstonesEnd, bufferRefs: bufferRef === undefined ? bufferRefs : [bufferRef] };
    startOffset = read.nextOffset;
    await backgroundStep(context);
  }
}

/** The standby keeps the epochs of our batches, so its log is compared like that of a follower. */
function divergenceOf({ log, records }: Partition, copy: SiteRead): Divergence | undefined {
  // No comparison is needed if the standby's log ends before ours starts, because the next point deletes all of its records.
  if (copy.endOffset <= records.startOffset) return undefined;
  const history: EpochHistory = {
    startOffset: records.startOffset,
    endOffset: log.endOffset,
    removedTombstonesEnd: log.removedTombstonesEnd,
    epochOfOffset: (offset) => log.epochOfOffset(offset),
    endOffsetForEpoch: (epoch) => log.endOffsetForEpoch(epoch),
  };
  return findDivergence(history, {
    endOffset: copy.endOffset as Offset,
    lastEpoch: copy.lastEpoch as LeaderEpoch,
    removedTombstonesEnd: copy.removedTombstonesEnd as Offset,
  });
}
