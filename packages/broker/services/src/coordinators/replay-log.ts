/** Reads the log of a coordinator's partition, in turns that let other work run. */
import { type Compression, messageOf, nextTurn, releaseAll, type Timers, wait } from '@ottla/base';
import type { CoordinatorMachine } from '@ottla/coordinators';
import type { PartitionLog } from '@ottla/log';
import {
  batchIsControl,
  batchIsTransactional,
  batchProducerEpoch,
  batchProducerId,
  forEachBatch,
  RecordBatchError,
  readControlKind,
  readRecords,
} from '@ottla/record-batch';
import { coordinatorReadBytesMax, coordinatorReadPauseMs } from '../limits.ts';

/** What a load has read, or why it ended early. */
export interface ReplayedLog {
  readonly records: number;
  /** Records that the coordinator could not read, or does not know. */
  readonly skipped: number;
  /** Undefined if the end of the log was reached. */
  readonly problem: string | undefined;
}

/** The parts of the broker that a load uses. */
export interface ReplayContext {
  readonly compression: Compression;
  readonly timers: Timers;
  /** False when the result is no longer needed. */
  readonly isWanted: () => boolean;
}

/** Applies all records and markers of the log to the machine, also those above the high watermark. */
export async function replayLog(
  log: PartitionLog,
  machine: Parameters<typeof replayBatches>[1],
  { compression, timers, isWanted }: ReplayContext,
): Promise<ReplayedLog> {
  const count = { records: 0, skipped: 0 };
  let offset = log.startOffset;
  while (offset < log.endOffset && isWanted()) {
    const read = await log.read({
      startOffset: offset,
      endOffsetMax: log.endOffset,
      bytesMax: coordinatorReadBytesMax,
      minOneBatch: true,
    });
    if (read.kind === 'outOfRange') return { ...count, problem: `offset ${offset} is not in the log` };
    if (read.kind === 'damaged') return { ...count, problem: read.message };
    try {
      for (const chunk of read.chunks) replayBatches(chunk, machine, compression, count);
    } catch (error) {
      if (!(error instanceof RecordBatchError)) throw error;
      return { ...count, problem: `a batch behind offset ${offset} cannot be read: ${messageOf(error)}` };
    } finally {
      releaseAll(read.bufferRefs);
    }
    // Records that were appended by an earlier leadership may not be written yet.
    await (read.nextOffset === offset ? wait(timers, coordinatorReadPauseMs) : nextTurn(timers));
    offset = read.nextOffset;
  }
  return { ...count, problem: undefined };
}

/** Applies the records and markers of whole batches, and adds to `count`. */
export function replayBatches(
  chunk: Uint8Array,
  machine: Pick<CoordinatorMachine<never, unknown, unknown>, 'replay' | 'transactionEnded'>,
  compression: Compression,
  count: { records: number; skipped: number },
): void {
  forEachBatch(chunk, (at) => {
    const producerId = batchProducerId(chunk, at);
    if (batchIsControl(chunk, at)) {
      const kind = readControlKind(chunk, at);
      if (kind === 'commit' || kind === 'abort') machine.transactionEnded?.({ producerId, commit: kind === 'commit' });
      return;
    }
    const producer = batchIsTransactional(chunk, at)
      ? { producerId, producerEpoch: batchProducerEpoch(chunk, at) }
      : undefined;
    for (const { key, value } of readRecords(chunk, at, { compression })) {
      count.records += 1;
      if (key === null || !machine.replay({ key, value: value ?? undefined, producer })) count.skipped += 1;
    }
  });
}
