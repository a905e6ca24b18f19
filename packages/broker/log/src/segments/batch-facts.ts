/**
 * The facts that the log records about a batch, read from its header. Appends, scans and recovery all use these
 * functions.
 */
import {
  batchBaseOffset,
  batchBaseTimestamp,
  batchEndOffset,
  batchHasDeleteHorizon,
  batchIsControl,
  batchLeaderEpoch,
  batchMaxTimestamp,
  batchProducerId,
  batchTimestampType,
  TimestampType,
} from '@ottla/record-batch';
import type { AbortedTransaction } from '../outcomes/read-outcome.ts';
import type { ProducerStates } from '../producers/producer-states.ts';
import { producerFields } from '../producers/sequence-check.ts';
import { readTransactionMarker } from '../producers/transaction-marker.ts';
import type { EpochCache } from './epoch-cache.ts';

/** The largest timestamp in the header. Some clients state a maximum below the base timestamp. */
export function largestTimestamp(bytes: Uint8Array, at: number): number {
  const max = batchMaxTimestamp(bytes, at);
  const hasOwnBase = batchHasDeleteHorizon(bytes, at) || batchTimestampType(bytes, at) === TimestampType.logAppendTime;
  return hasOwnBase ? max : Math.max(max, batchBaseTimestamp(bytes, at));
}

/**
 * Updates epochs and producer states with a batch that has its offsets. `previousEnd` is the end offset of the batch
 * before. Returns the transaction that the batch aborts, if any.
 *
 * If compaction removed batches before this one, a new epoch may have begun with any of them. It then starts at
 * `previousEnd`. With a later start, a replica could keep records of the old epoch that the new leader has replaced.
 */
export function noteBatch(
  states: { readonly epochs: EpochCache; readonly producers: ProducerStates },
  bytes: Uint8Array,
  at: number,
  { previousEnd, nowMs }: { readonly previousEnd: number; readonly nowMs: number },
): AbortedTransaction | undefined {
  const startOffset = batchBaseOffset(bytes, at);
  states.epochs.note(batchLeaderEpoch(bytes, at), Math.min(startOffset, previousEnd));
  if (startOffset > previousEnd) states.producers.noteMissingBatches();
  if (batchProducerId(bytes, at) < 0) return undefined;
  if (batchIsControl(bytes, at)) return noteMarkerBatch(states.producers, bytes, at, nowMs);
  const position = { startOffset, endOffset: batchEndOffset(bytes, at), nowMs };
  states.producers.note(producerFields(bytes, at), position);
  return undefined;
}

function noteMarkerBatch(
  producers: ProducerStates,
  bytes: Uint8Array,
  at: number,
  nowMs: number,
): AbortedTransaction | undefined {
  const marker = readTransactionMarker(bytes, at);
  if (marker === undefined) return undefined;
  const startOffset = producers.noteMarker(marker, nowMs);
  if (startOffset === undefined || !marker.aborted) return undefined;
  const lastStableOffset = producers.firstOpenTransaction ?? marker.offset + 1;
  return {
    producerId: marker.producerId,
    startOffset: startOffset as never,
    markerOffset: marker.offset as never,
    lastStableOffset: lastStableOffset as never,
  };
}
