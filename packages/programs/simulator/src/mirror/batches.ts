/** Writes and reads batches directly on a replica. This is cheaper than clients, and can leave any transaction open. */
import { type Offset, type ProducerId, releaseAll } from '@ottla/base';
import type { Partition, WriteOutcome } from '@ottla/partitions';
import { createNodeCompression, nodeCrc32c } from '@ottla/platform-node';
import {
  batchIsControl,
  batchIsTransactional,
  batchLastOffset,
  batchProducerId,
  buildEndTransactionBatch,
  forEachBatch,
  noProducer,
  RecordBatchBuilder,
  readControlBatch,
  readRecords,
} from '@ottla/record-batch';

const tools = { compression: createNodeCompression(), crc32c: nodeCrc32c };

export interface NewBatch {
  readonly records: readonly (readonly [key: string, value: string])[];
  readonly timestampMs: number;
  readonly producerId?: number | undefined;
  readonly transactional?: boolean;
  /** Default: the next one of the producer. */
  readonly baseSequence?: number;
}

export function appendRecords(leader: Partition, batch: NewBatch): WriteOutcome {
  const { records, timestampMs, producerId, transactional = false } = batch;
  const baseSequence =
    batch.baseSequence ?? (leader.log.producers.describeOne(producerId ?? -1)?.lastSequence ?? -1) + 1;
  const producer =
    producerId === undefined ? noProducer : { producerId: producerId as ProducerId, producerEpoch: 0, baseSequence };
  const builder = new RecordBatchBuilder({ producer, transactional });
  for (const [key, value] of records)
    builder.tryAppend({ key: Buffer.from(key), value: Buffer.from(value), timestampMs });
  return leader.append(builder.build(tools.compression, tools.crc32c), timestampMs);
}

export function appendMarker(
  leader: Partition,
  producerId: number,
  kind: 'commit' | 'abort',
  timestampMs: number,
): WriteOutcome {
  const producer = { producerId: producerId as ProducerId, producerEpoch: 0 };
  const marker = buildEndTransactionBatch({ kind, coordinatorEpoch: 3 }, producer, { ...tools, timestampMs });
  return leader.append(marker, timestampMs, { writer: 'coordinator' });
}

/** Appends a batch at the offsets that it has, so that a topic reaches high offsets without that many records. */
export function appendAtOffsets(leader: Partition, batch: Uint8Array, nowMs: number): WriteOutcome {
  const { mode } = leader;
  leader.takeMode({ kind: 'restoring' });
  const outcome = leader.append(batch, nowMs, { writer: 'restore' });
  leader.takeMode(mode);
  return outcome;
}

/** The committed part of a replica. */
export interface Contents {
  readonly startOffset: number;
  readonly stableOffset: number;
  readonly endOffset: number;
  /** By offset. The value of a marker is its kind. */
  readonly values: ReadonlyMap<number, string>;
  /** The offsets that a consumer with `read_committed` gets. */
  readonly visible: ReadonlySet<number>;
}

/** Reads all committed records of a replica. Undefined if a fault, a deletion or a compaction has disturbed the read. */
export async function readContents(replica: Partition): Promise<Contents | undefined> {
  const { records, log, highWatermark: endOffset } = replica;
  const { startOffset } = records;
  const { abortRemovals } = log;
  const stableOffset = replica.readEnd('readCommitted');
  const values = new Map<number, string>();
  const visible = new Set<number>();
  for (let offset: Offset = startOffset; offset < endOffset;) {
    const read = await records.read({
      startOffset: offset,
      endOffsetMax: endOffset,
      bytesMax: 2 ** 20,
      minOneBatch: true,
    });
    if (read.kind !== 'batches' || read.bytes === 0) return undefined;
    const bytes = Buffer.concat(read.chunks);
    releaseAll(read.bufferRefs);
    const aborted = await records.abortedTransactions(offset, read.nextOffset);
    forEachBatch(bytes, (at) => {
      const last = batchLastOffset(bytes, at);
      const isControl = batchIsControl(bytes, at);
      const isAborted =
        batchIsTransactional(bytes, at) &&
        aborted.some(
          (one) => one.producerId === batchProducerId(bytes, at) && one.startOffset <= last && last < one.markerOffset,
        );
      for (const record of readRecords(bytes, at, tools)) {
        if (record.offset < startOffset) continue;
        values.set(
          record.offset,
          isControl ? readControlBatch(bytes, at).kind : Buffer.from(record.value ?? []).toString(),
        );
        if (!isControl && !isAborted && record.offset < stableOffset) visible.add(record.offset);
      }
    });
    offset = read.nextOffset;
  }
  const isUndisturbed = log.abortRemovals === abortRemovals && replica.records.startOffset === startOffset;
  return isUndisturbed ? { startOffset, stableOffset, endOffset, values, visible } : undefined;
}
