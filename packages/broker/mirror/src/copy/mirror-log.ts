/** A leader's reads and writes on a mirror partition, which is copied from another cluster and keeps the offsets of its source. */
import { type BufferRef, type Offset, type ProducerId, releaseAll } from '@ottla/base';
import type { Partition } from '@ottla/partitions';
import {
  batchBaseOffset,
  batchHeaderBytes,
  batchIsControl,
  buildEndTransactionBatch,
  forEachBatch,
  readControlKind,
  setBatchLeaderEpoch,
} from '@ottla/record-batch';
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
  write: { readonly writer: 'mirror' | 'mirrorMarker'; readonly bufferRef?: BufferRef },
): Promise<void> {
  const { leaderEpoch } = partition;
  // Our followers and consumers compare logs by our epochs. The field is outside of the CRC.
  forEachBatch(batches, (at) => setBatchLeaderEpoch(batches, at, leaderEpoch));
  const { promise: written, resolve } = Promise.withResolvers<void>();
  const end = (): void => resolve();
  const waiter = { acknowledged: end, rejected: end };
  const outcome = partition.append(batches, clock.wallMs(), { ...write, acks: 'leader', waiter });
  if (outcome.kind === 'refused') throw new Error(outcome.message);
  return written;
}

/** Appends a marker that aborts a producer's open transaction. Throws if the log refuses it. */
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
  void appendCopied(context, partition, marker, { writer: 'mirrorMarker' });
}

/**
 * Whether the log contains `from`, and has an abort marker at each offset from there on, as a promotion writes them. A marker behind a gap is
 * not one of these: the copy writes it to skip what the source has deleted.
 */
export async function endsInAborts({ log, records }: Partition, from: Offset): Promise<boolean> {
  const { endOffset } = log;
  if (from < records.startOffset || from > endOffset) return false;
  for (let startOffset = from; startOffset < endOffset; startOffset++) {
    const read = await records.read({ startOffset, endOffsetMax: endOffset, bytesMax: 1, minOneBatch: true });
    if (read.kind === 'damaged') throw new Error(read.message);
    if (read.kind === 'outOfRange' || read.bytes === 0) throw new Error('the log has changed meanwhile');
    const batch = read.chunks[0] as Uint8Array;
    const isAbort =
      batchBaseOffset(batch, 0) === startOffset && batchIsControl(batch, 0) && readControlKind(batch, 0) === 'abort';
    releaseAll(read.bufferRefs);
    if (!isAbort) return false;
  }
  return true;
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
