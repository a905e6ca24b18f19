/**
 * Prepares the batches of a backup point for a new topic in the same cluster. Offsets, timestamps and records stay. The leader epoch and the
 * producer change, because their old values still mean something in this cluster.
 */
import type { Crc32c, LeaderEpoch, Offset, ProducerId } from '@ottla/base';
import type { EndingMarker } from '@ottla/coordinators';
import {
  batchBaseSequence,
  batchEndOffset,
  batchIsTransactional,
  batchProducerEpoch,
  batchProducerId,
  buildEndTransactionBatch,
  forEachBatch,
  noProducer,
  setBatchBaseOffset,
  setBatchLeaderEpoch,
  setBatchProducer,
  storedBatchRules,
  validateBatch,
} from '@ottla/record-batch';

/** A cluster allocates ids below the time in microseconds, which reaches this number in the year 2112. */
const firstRetiredId = 2 ** 52;

/** The id under which the transactions of a producer are restored. No running producer has it. */
export function retiredId(producerId: number): ProducerId {
  return (firstRetiredId + (producerId % firstRetiredId)) as ProducerId;
}

/** The batches that end above `startOffset`, and at or below `endOffset`. They share the memory of the chunk. */
export function batchesWithin(chunk: Uint8Array, startOffset: number, endOffset: number): Uint8Array {
  let from = 0;
  let to = 0;
  forEachBatch(chunk, (at, size) => {
    if (batchEndOffset(chunk, at) <= startOffset) from = at + size;
    if (batchEndOffset(chunk, at) <= endOffset) to = at + size;
  });
  return chunk.subarray(from, to);
}

/**
 * Copies the batches with this leader epoch, and without their producer ids. A producer may have written sequence 0 to the old topic, and
 * now writes sequence 0 to the new one, which would be dropped as a duplicate. Transactional batches get a `retiredId`, to match their
 * markers.
 */
export function restoredBatches(batches: Uint8Array, leaderEpoch: LeaderEpoch, crc32c: Crc32c): Uint8Array {
  const bytes = new Uint8Array(batches);
  const rules = storedBatchRules(crc32c, { batchBytesMax: bytes.length });
  forEachBatch(bytes, (at) => {
    setBatchLeaderEpoch(bytes, at, leaderEpoch);
    if (batchProducerId(bytes, at) < 0) return;
    // The new checksum must not hide damage.
    const fault = validateBatch(bytes, at, bytes.length, rules);
    if (fault !== undefined)
      throw new Error(`the batch before offset ${batchEndOffset(bytes, at)} is damaged: ${fault.text}`);
    const retired = {
      producerId: retiredId(batchProducerId(bytes, at)),
      producerEpoch: batchProducerEpoch(bytes, at),
      baseSequence: batchBaseSequence(bytes, at),
    };
    setBatchProducer(bytes, at, batchIsTransactional(bytes, at) ? retired : noProducer, crc32c);
  });
  return bytes;
}

/** The end of a transaction, as a batch with this offset. */
export function markerAt(offset: number, marker: EndingMarker, timestampMs: number, crc32c: Crc32c): Uint8Array {
  const { kind, coordinatorEpoch, producerId, producerEpoch } = marker;
  const producer = { producerId: producerId as ProducerId, producerEpoch };
  const batch = buildEndTransactionBatch({ kind, coordinatorEpoch }, producer, { timestampMs, crc32c });
  setBatchBaseOffset(batch, 0, offset as Offset);
  return batch;
}
