/** Reads one partition of a fetch. */

import { CodecId, ErrorCode, releaseAll } from '@ottla/base';
import type { AbortedTransaction, ReadBatches, ReadOutcome } from '@ottla/log';
import type { Caller } from '@ottla/login';
import { findPermitted, type Partition } from '@ottla/partitions';
import type { ServiceContext } from '../service-context.ts';
import type { ReadRoom } from './fetch-memory.ts';
import { failedFetch, foundFetch, type Reading, type ReplicaSelection, readingAt, unreadAt } from './fetch-results.ts';
import type { FetchedAbort, FetchPartition, FetchRequest, FetchResult } from './fetch-types.ts';

/** The parts of the broker that a read uses. */
export type ReadContext = ReplicaSelection & ServiceContext<'partitions' | 'admission'>;

/** Checks the caller's permission, and reads the partition. The result is a promise only if the read must wait. */
export function readPartition(
  context: ReadContext,
  { caller, request }: { readonly caller: Caller; readonly request: FetchRequest },
  item: FetchPartition,
  room: ReadRoom,
): FetchResult | Promise<FetchResult> {
  const found = findPermitted(context, caller, 'read', item);
  const { partition } = found;
  if (partition === undefined) return failedFetch(found.error, found.currentLeader);
  if (request.knowsZstd === false && partition.log.settings.compressionCodec === CodecId.zstd)
    return failedFetch(ErrorCode.UNSUPPORTED_COMPRESSION_TYPE);
  const { isolation, rack } = request;
  const reading = readingAt(partition, item, { isolation, rack, caller }, context);
  if ('error' in reading) return reading;
  const bytesMax = Math.max(0, Math.min(item.bytesMax, room.bytesMax));
  const { minOneBatch } = room;
  const reader = request.rangeReader;
  const bytesEnough = request.minBytes;
  const range = reader && { reader, bytesEnough, bytesMax: Math.max(0, Math.min(item.bytesMax, room.rangeBytesMax)) };
  // With no memory left nothing is read, but an offset out of range is still reported.
  const endOffsetMax = (range?.bytesMax ?? bytesMax) === 0 && !minOneBatch ? reading.startOffset : reading.endOffsetMax;
  const { abortRemovals } = partition.log;
  const resultOf = (outcome: ReadOutcome): FetchResult | Promise<FetchResult> => {
    if (outcome.kind !== 'batches') return unreadAt(partition, reading, outcome.errorCode as ErrorCode, context);
    if (isolation === 'readUncommitted' || outcome.bytes === 0)
      return foundFetch(partition, outcome, undefined, reading);
    return withAborts(partition, reading, outcome).then((result) => {
      if (partition.log.abortRemovals === abortRemovals) return result;
      releaseAll(result.bufferRefs);
      return readPartition(context, { caller, request }, item, room);
    });
  };
  const outcome = partition.records.read({
    startOffset: reading.startOffset,
    endOffsetMax,
    bytesMax,
    minOneBatch,
    range,
    hidesEmptyBatches: true,
    waitsForBucket: false,
  });
  return outcome instanceof Promise ? outcome.then(resultOf) : resultOf(outcome);
}

async function withAborts(partition: Partition, reading: Reading, outcome: ReadBatches): Promise<FetchResult> {
  let aborted: readonly AbortedTransaction[];
  try {
    aborted = await partition.records.abortedTransactions(reading.startOffset, outcome.nextOffset);
  } catch (error) {
    releaseAll(outcome.bufferRefs);
    throw error;
  }
  const aborts: FetchedAbort[] = aborted.map((one) => ({ producerId: one.producerId, firstOffset: one.startOffset }));
  return foundFetch(partition, outcome, aborts, reading);
}
