/**
 * Hides batches without records from consumers. Compaction leaves such headers for recovery and for followers, but clients
 * fail on them: KafkaJS never gets past a response without a record, and kafka-go reads the second of two successive
 * headers as a record.
 *
 * Only a header at the end of the readable range is returned, as in Kafka. It moves the reader's position to that end.
 */
import { type Offset, releaseAll } from '@ottla/base';
import { batchBaseOffset, batchEndOffset, batchRecordCount, batchSizeBytes, forEachBatch } from '@ottla/record-batch';
import { EMPTY_BATCHES_SCAN_BYTES } from '../limits.ts';
import type { ReadBatches, ReadOutcome, ReadRequest } from '../outcomes/read-outcome.ts';

type Read = (request: ReadRequest) => ReadOutcome | Promise<ReadOutcome>;

/** The outcome of a request without its empty batches. If it has no others, `read` fetches those that follow. */
export function withoutEmptyBatches(
  outcome: ReadOutcome,
  request: ReadRequest,
  read: Read,
): ReadOutcome | Promise<ReadOutcome> {
  if (outcome.kind !== 'batches' || !outcome.chunks.some(hasEmptyBatch)) return outcome;
  const shown = shownBatches(outcome, request);
  const copy = shown.length === 0 ? undefined : joined(shown);
  releaseAll(outcome.bufferRefs);
  return copy ?? readAfter(outcome.nextOffset, request, read);
}

function hasEmptyBatch(chunk: Uint8Array): boolean {
  for (let at = 0; at < chunk.length; at += batchSizeBytes(chunk, at))
    if (batchRecordCount(chunk, at) === 0) return true;
  return false;
}

function shownBatches({ chunks }: ReadBatches, { endOffsetMax }: ReadRequest): Uint8Array[] {
  const shown: Uint8Array[] = [];
  for (const chunk of chunks)
    forEachBatch(chunk, (at, size) => {
      if (batchRecordCount(chunk, at) > 0 || batchEndOffset(chunk, at) >= endOffsetMax)
        shown.push(chunk.subarray(at, at + size));
    });
  return shown;
}

/** A copy, so that few batches do not keep a large buffer alive. */
function joined(batches: readonly Uint8Array[]): ReadBatches {
  const chunk = new Uint8Array(batches.reduce((sum, { length }) => sum + length, 0));
  let bytes = 0;
  let nextOffset = 0 as Offset;
  for (const batch of batches) {
    chunk.set(batch, bytes);
    bytes += batch.length;
    nextOffset = batchEndOffset(batch, 0);
  }
  return { kind: 'batches', chunks: [chunk], bufferRefs: [], bytes, nextOffset };
}

/** Searches the next batch to show, in steps that do not depend on the reader's limit, and repeats the request there. */
async function readAfter(emptyEnd: Offset, request: ReadRequest, read: Read): Promise<ReadOutcome> {
  const scan = {
    ...request,
    bytesMax: EMPTY_BATCHES_SCAN_BYTES,
    minOneBatch: true,
    readAhead: false,
    range: undefined,
  };
  for (let startOffset = emptyEnd; ;) {
    const scanned = await read({ ...scan, startOffset });
    if (scanned.kind !== 'batches') return scanned;
    if (scanned.bytes === 0) return { ...scanned, nextOffset: request.startOffset };
    const [first] = shownBatches(scanned, request);
    startOffset = first === undefined ? scanned.nextOffset : batchBaseOffset(first, 0);
    releaseAll(scanned.bufferRefs);
    if (first === undefined) continue;
    const outcome = await read({ ...request, startOffset });
    if (outcome.kind === 'batches' && outcome.bytes === 0) return { ...outcome, nextOffset: request.startOffset };
    return withoutEmptyBatches(outcome, request, read);
  }
}
