/** The reads and writes of a leader on the log of its mirror partition. */
import { type BufferRef, type Offset, type ProducerId, releaseAll } from '@ottla/base';
import type { Partition } from '@ottla/partitions';
import { batchHeaderBytes, buildEndTransactionBatch, forEachBatch, setBatchLeaderEpoch } from '@ottla/record-batch';
import type { MirrorContext } from '../context.ts';
import type { MarkedProducer } from '../core/sealing.ts';

/**
 * Appends batches that have their offsets, as a follower does, so no limit of the topic on sizes or timestamps applies. Throws if the log
 * refuses them. The promise resolves when they no longer wait for the local disk.
 */
export function appendCopied(
  { clock }: MirrorContext,
  partition: Partition,
  batches: Uint8Array,
  bufferRef?: BufferRef,
): Promise<void> {
  const { leaderEpoch } = partition;
  // Our followers and consumers compare logs by our epochs. The field is outside of the CRC.
  forEachBatch(batches, (at) => setBatchLeaderEpoch(batches, at, leaderEpoch));
  const outcome = partition.append(batches, clock.wallMs(), { origin: 'replica', bufferRef });
  // That origin makes the log forget that it leads.
  partition.log.startEpoch(leaderEpoch);
  if (outcome.kind === 'refused') throw new Error(outcome.message);
  return new Promise((resolve) => {
    partition.noteAppended(outcome, 'leader', { acknowledged: () => resolve(), rejected: () => resolve() }, 0);
  });
}

/** Throws if the log refuses the marker. */
export function appendAbort(
  context: MirrorContext,
  partition: Partition,
  { producerId, producerEpoch }: MarkedProducer,
  offset: number,
): void {
  const marker = buildEndTransactionBatch(
    { kind: 'abort', coordinatorEpoch: 0 },
    { producerId: producerId as ProducerId, producerEpoch },
    { timestampMs: context.clock.wallMs(), crc32c: context.crc32c, baseOffset: offset as Offset },
  );
  void appendCopied(context, partition, marker);
}

/** The header of the last batch, from the bucket if necessary; undefined if the partition has no records. */
export async function readLastHeader({ log, records }: Partition): Promise<Uint8Array | undefined> {
  const { endOffset } = log;
  if (records.startOffset >= endOffset) return undefined;
  const read = await records.read({
    startOffset: (endOffset - 1) as Offset,
    endOffsetMax: endOffset,
    bytesMax: 1,
    minOneBatch: true,
    readAhead: false,
  });
  if (read.kind === 'damaged') throw new Error(read.message);
  if (read.kind === 'outOfRange') throw new Error('it was deleted meanwhile');
  const header = read.chunks[0] && new Uint8Array(read.chunks[0].subarray(0, batchHeaderBytes));
  releaseAll(read.bufferRefs);
  if (header === undefined) throw new Error('it is not written yet');
  return header;
}

/** Why the leader should not append now; undefined if it can. */
export function whyNoAppends({ diskSpace }: MirrorContext, partition: Partition): string | undefined {
  if (!partition.hasEnoughReplicas)
    return 'The partition has fewer in-sync replicas than min.insync.replicas; see "ottla doctor".';
  return diskSpace.refusal ?? partition.tiers?.whyNoAppends;
}
