/** Decompresses batches in a broker: small ones immediately, large ones in the worker pool. */
import { CodecId, type Platform } from '@ottla/base';
import { DECOMPRESSION_LIMITS, MAIN_THREAD_BATCH_BYTES_MAX, MAIN_THREAD_OPENED_BYTES_MAX } from '../limits.ts';
import { RecordBatchError } from '../record-batch-error.ts';
import { batchCodec } from '../view/batch-view.ts';
import { type OpenRecordsOutput, openRecordsTask } from './open-records-task.ts';

/** The records of a batch, without compression. Throws, or rejects with, a `RecordBatchError`. */
export function openBatch(
  ports: Pick<Platform, 'compression' | 'crc32c' | 'workerPool'>,
  batch: Uint8Array,
): Uint8Array | Promise<Uint8Array> {
  const input = { batch, ...DECOMPRESSION_LIMITS };
  if (batchCodec(batch, 0) === CodecId.none || batch.length <= MAIN_THREAD_BATCH_BYTES_MAX) {
    const opened = openRecordsTask.run({ ...input, outputBytesMax: MAIN_THREAD_OPENED_BYTES_MAX }, ports);
    if (opened.faultCode !== 'tooLarge') return recordsOf(opened);
  }
  return ports.workerPool.run(openRecordsTask, input).then(recordsOf);
}

function recordsOf({ records, faultCode = 'malformed', faultMessage = '' }: OpenRecordsOutput): Uint8Array {
  if (records === undefined) throw new RecordBatchError(faultCode, faultMessage);
  return records;
}
