/**
 * Reads the records of a segment, one chunk of complete batches at a time. The visitor may be asynchronous, for example
 * if it uses the worker pool. Scans that need only batch headers are in `batch-scan.ts`.
 */
import {
  batchCodec,
  batchPrefixBytes,
  batchSizeBytes,
  DECOMPRESSION_LIMITS,
  type FindRecordInput,
  type FindRecordOutput,
  findRecordTask,
  forEachBatch,
  MAIN_THREAD_BATCH_BYTES_MAX,
  MAIN_THREAD_OPENED_BYTES_MAX,
} from '@ottla/record-batch';
import { SCAN_CHUNK_BYTES, STORED_BATCH_BYTES_MAX } from '../limits.ts';
import type { LogCore } from '../log-core.ts';
import type { Segment } from '../segments/segment.ts';
import type { LogPorts } from '../settings.ts';

/**
 * Calls `visit` with complete batches until it returns false or no complete batch follows. The buffer is reused after
 * each call.
 */
export async function visitBatches(
  core: LogCore,
  segment: Segment,
  from: number,
  visit: (batches: readonly Uint8Array[]) => Promise<boolean>,
): Promise<void> {
  let buffer = new Uint8Array(Math.max(0, Math.min(SCAN_CHUNK_BYTES, segment.writtenBytes - from)));
  for (let position = from; position < segment.writtenBytes;) {
    const want = Math.min(buffer.length, segment.writtenBytes - position);
    const part = buffer.subarray(0, want);
    const got = await core.shared.filePool.use(core.pathOf(segment), (file) => file.read(part, position));
    const batches: Uint8Array[] = [];
    const read = part.subarray(0, got);
    const bytes = forEachBatch(read, (at, size) => void batches.push(read.subarray(at, at + size)));
    if (batches.length === 0) {
      const size = got < batchPrefixBytes ? 0 : batchSizeBytes(read, 0);
      if (size <= buffer.length || size > Math.min(STORED_BATCH_BYTES_MAX, segment.writtenBytes - position)) return;
      buffer = new Uint8Array(size);
      continue;
    }
    position += bytes;
    if (!(await visit(batches))) return;
  }
}

export type RecordPorts = Pick<LogPorts, 'compression' | 'crc32c' | 'workerPool'>;

/** What to find in one batch. */
export type RecordQuery = Pick<FindRecordInput, 'startOffset' | 'endOffset' | 'timestampMs'>;

/** Finds a record in a batch: immediately if that is quick, otherwise in the worker pool. */
export function findRecord(
  ports: RecordPorts,
  batch: Uint8Array,
  query: RecordQuery,
): FindRecordOutput | Promise<FindRecordOutput> {
  const input: FindRecordInput = { batch, ...query, ...DECOMPRESSION_LIMITS };
  const isCompressed = batchCodec(batch, 0) !== 0;
  if (batch.length <= (isCompressed ? MAIN_THREAD_BATCH_BYTES_MAX : SCAN_CHUNK_BYTES)) {
    const found = findRecordTask.run({ ...input, outputBytesMax: MAIN_THREAD_OPENED_BYTES_MAX }, ports);
    if (!found.isUnreadable || !isCompressed) return found;
  }
  return ports.workerPool.run(findRecordTask, input);
}
