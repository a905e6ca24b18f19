/**
 * Reads the batches of a point for the standby.
 *
 * INV-STANDBY-3: a standby gets a batch only while the log still has every record of the cut that the standby lacks. If compaction has used
 * a record or a commit marker after the cut, the point would lack the last value of a key.
 */
import { backgroundStep, type LeaderEpoch, type Offset, releaseAll, type TopicId } from '@ottla/base';
import type { Partition } from '@ottla/partitions';
import { type Divergence, type EpochHistory, findDivergence } from '@ottla/replication';
import type { SiteBatches, SiteCut, SiteRead } from '@ottla/rpc';
import type { StandbyContext } from '../context.ts';
import { readBytesMax } from '../limits.ts';

const nothing: SiteBatches = { batches: new Uint8Array(), removedTombstonesEnd: 0, problem: '' };
const deleted = { problem: 'records of the point were deleted before their copy' };
const moved = { problem: 'it has another leader since the point' };

export async function readBatches(context: StandbyContext, reads: readonly SiteRead[]): Promise<SiteBatches[]> {
  const results: SiteBatches[] = [];
  let leftBytes = readBytesMax;
  for (const read of reads) {
    if (leftBytes <= 0) break;
    await backgroundStep(context);
    const { cut } = read;
    const partition = cut && context.partitions.get(cut.topicId as TopicId, cut.partition);
    const result = cut !== undefined && leads(partition, cut) ? await readOne(partition, cut, read, leftBytes) : moved;
    const whole = { ...nothing, ...result };
    results.push(whole);
    leftBytes -= whole.batches.length;
  }
  return results;
}

function leads(partition: Partition | undefined, cut: SiteCut): partition is Partition {
  return partition?.isLeader === true && partition.leaderEpoch === cut.leaderEpoch;
}

async function readOne(
  partition: Partition,
  cut: SiteCut,
  copy: SiteRead,
  bytesMax: number,
): Promise<Partial<SiteBatches>> {
  const { log, records, highWatermark } = partition;
  const { removedTombstonesEnd } = log;
  const startOffset = Math.max(copy.endOffset, cut.startOffset) as Offset;
  if (startOffset < records.startOffset) return deleted;
  const divergence = divergenceOf(partition, copy);
  if (divergence !== undefined) return { divergence };
  if (startOffset >= cut.endOffset) return {};
  if (startOffset >= highWatermark)
    return partition.hasEnoughReplicas ? {} : { problem: 'it has too few in-sync replicas' };
  const endOffsetMax = Math.min(highWatermark, cut.endOffset) as Offset;
  const read = await records.read({ startOffset, endOffsetMax, bytesMax, minOneBatch: true, readAhead: false });
  if (read.kind === 'outOfRange') return deleted;
  if (read.kind === 'damaged') return { problem: read.message };
  const batches = Buffer.concat(read.chunks);
  releaseAll(read.bufferRefs);
  if (!leads(partition, cut)) return moved;
  if (log.compactionEndOffset > cut.stableOffset) return { problem: 'it was compacted since the point' };
  // The next request compares the logs with the tombstones that were removed during this read.
  return log.removedTombstonesEnd === removedTombstonesEnd ? { batches, removedTombstonesEnd } : {};
}

/** The standby keeps the epochs of our batches, so its log is compared like that of a follower. */
function divergenceOf({ log, records }: Partition, copy: SiteRead): Divergence | undefined {
  // The next point deletes all that the standby has.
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
