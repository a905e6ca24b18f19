/**
 * Reads the log to find the jobs of a share group. The result is a list of runs: ranges of offsets that can be scheduled alike. Batches are
 * decompressed only for groups that need the keys or headers of records.
 */
import { CodecId, isJobOf, type Offset, releaseAll } from '@ottla/base';
import type { ReadDamaged } from '@ottla/log';
import { levelProblem, lifeOf } from '@ottla/metadata-core';
import type { Partition } from '@ottla/partitions';
import { type FinishedRead, type RecordRun, readsKeys, type WantedRead } from '@ottla/queue-core';
import {
  type BatchRecord,
  batchBaseOffset,
  batchCodec,
  batchEndOffset,
  batchIsControl,
  batchIsTransactional,
  batchProducerId,
  batchRecordCount,
  DECOMPRESSION_LIMITS,
  forEachBatch,
  hashKey,
  keyHashWords,
  MAIN_THREAD_BATCH_BYTES_MAX,
  MAIN_THREAD_OPENED_BYTES_MAX,
  openRecordsTask,
  RecordBatchError,
  RecordCursor,
  recordAt,
} from '@ottla/record-batch';
import type { ShareRules } from '../groups/share-rules.ts';
import { delayMsMax, queueScanBytesMax } from '../limits.ts';
import type { QueuesContext } from './context.ts';
import { delayHeader, dueMsOf, optionsOf, originalOf } from './job-headers.ts';
import type { ScannedBatches } from './scanned-batches.ts';

/** The result of a scan, and the average size of its records. */
export interface Scan extends FinishedRead {
  readonly bytesPerOffset: number;
}

/** Reads the wanted part of the log into runs of records. Undefined if the log has changed meanwhile, or has nothing to read yet. */
export async function scanLog(
  context: QueuesContext,
  partition: Partition,
  rules: ShareRules,
  wanted: WantedRead & { readonly bytesPerOffset: number; readonly scanned: ScannedBatches },
): Promise<Scan | ReadDamaged | undefined> {
  const { log, records } = partition;
  const { abortRemovals } = log;
  const isNew = wanted.pass === 'new';
  const startOffset = Math.max(wanted.startOffset, records.startOffset) as Offset;
  // Any other pass reads records again that the queue already tracks. They are committed, even if a new leader does not know that yet.
  const endOffsetMax = isNew ? partition.readEnd(rules.isolation) : log.writtenEndOffset;
  const bytesMax = Math.min(queueScanBytesMax, Math.ceil(wanted.length * wanted.bytesPerOffset));
  const readAhead = bytesMax === queueScanBytesMax;
  const read = await records.read({ startOffset, endOffsetMax, bytesMax, minOneBatch: true, readAhead });
  if (read.kind === 'damaged') return read;
  if (read.kind === 'outOfRange') return undefined;
  try {
    const hidesAborted = isNew && rules.isolation === 'readCommitted';
    const aborted = hidesAborted ? await records.abortedTransactions(startOffset, read.nextOffset) : [];
    const runs: RecordRun[] = [];
    let removed = read.nextOffset - startOffset;
    for (const batch of batchesIn(read.chunks)) {
      const [baseOffset, endOffset] = [batchBaseOffset(batch, 0), batchEndOffset(batch, 0)];
      const producerId = batchIsTransactional(batch, 0) ? batchProducerId(batch, 0) : -1;
      const isAborted = aborted.some(
        (one) => one.producerId === producerId && one.startOffset <= baseOffset && baseOffset < one.markerOffset,
      );
      const isHidden = isAborted || batchIsControl(batch, 0);
      const isDense = batchRecordCount(batch, 0) === endOffset - baseOffset;
      const isWhole = isHidden || (isDense && !readsKeys(rules) && !rules.readsDelays);
      const found = isWhole ? [{ startOffset: baseOffset, endOffset }] : await runsOf(context, partition, rules, batch);
      for (const run of found) {
        removed -= Math.max(0, run.endOffset - Math.max(run.startOffset, startOffset));
        if (!isHidden) runs.push(run);
      }
    }
    if (hidesAborted && log.abortRemovals !== abortRemovals) return undefined;
    // If retention has deleted unread records, return nothing, so that the queue counts them as lost first.
    if (read.nextOffset <= wanted.startOffset || (isNew && startOffset > wanted.startOffset)) return undefined;
    // The first batch may begin before the wanted offset.
    const [first] = read.chunks;
    const offsets = first === undefined ? 0 : read.nextOffset - batchBaseOffset(first, 0);
    const bytesPerOffset = offsets > 0 ? Math.max(1, read.bytes / offsets) : wanted.bytesPerOffset;
    // Cache only large reads. A smaller one has reached the end of the log, which is in memory anyway.
    if (isNew && 2 * read.bytes > queueScanBytesMax) wanted.scanned.keep(startOffset, read);
    return { ...wanted, endOffset: read.nextOffset, runs, removed, bytesPerOffset };
  } finally {
    releaseAll(read.bufferRefs);
  }
}

/** Views of the batches. */
export function batchesIn(chunks: readonly Uint8Array[]): Uint8Array[] {
  const batches: Uint8Array[] = [];
  for (const chunk of chunks) forEachBatch(chunk, (at, size) => void batches.push(chunk.subarray(at, at + size)));
  return batches;
}

/** A cursor over the records of a batch. A large one is decompressed in a worker thread. Throws a `RecordBatchError`. */
export async function openBatch(context: QueuesContext, batch: Uint8Array): Promise<RecordCursor> {
  const { compression } = context;
  if (batchCodec(batch, 0) === CodecId.none) return new RecordCursor(batch, 0, { compression });
  const input = { batch, ...DECOMPRESSION_LIMITS };
  const isSmall = batch.length <= MAIN_THREAD_BATCH_BYTES_MAX;
  const openedHere = isSmall
    ? openRecordsTask.run({ ...input, outputBytesMax: MAIN_THREAD_OPENED_BYTES_MAX }, context)
    : {};
  const output = openedHere.records === undefined ? await context.workerPool.run(openRecordsTask, input) : openedHere;
  if (output.records !== undefined) return new RecordCursor(batch, 0, { compression, opened: output.records });
  throw new RecordBatchError(output.faultCode ?? 'tooLarge', output.faultMessage ?? '');
}

/** The records at these offsets, as views of the batches. */
export async function recordsIn(
  context: QueuesContext,
  batches: readonly Uint8Array[],
  offsets: ReadonlySet<number>,
): Promise<Map<number, BatchRecord>> {
  const records = new Map<number, BatchRecord>();
  for (const batch of batches) {
    try {
      for (const cursor = await openBatch(context, batch); cursor.next();)
        if (offsets.has(cursor.offset)) records.set(cursor.offset, recordAt(cursor));
    } catch (error) {
      // The caller reports the missing records as unreadable.
      if (!(error instanceof RecordBatchError)) throw error;
    }
  }
  return records;
}

const hash = new Uint32Array(keyHashWords);

/** A hash of 52 bits. A collision is harmless: the jobs of the two keys would only wait for each other. */
function hashOf(key: Uint8Array): number {
  hashKey(key, 0, key.length, hash, 0);
  return (hash[0] as number) * 2 ** 20 + ((hash[1] as number) >>> 12);
}

/** Splits a batch into runs by key, delay and options. An unreadable batch is one run, so that its records fail where users see it. */
async function runsOf(
  context: QueuesContext,
  partition: Partition,
  rules: ShareRules,
  batch: Uint8Array,
): Promise<RecordRun[]> {
  const { topicName: topic, index } = partition;
  const warn = (event: string, offset: number, reason: string): void =>
    context.problems.warn(`${event}:${topic}`, event, { topic, partition: index, offset, reason });
  const runs: (Omit<RecordRun, 'endOffset'> & { endOffset: number })[] = [];
  if (batchRecordCount(batch, 0) === 0) return runs;
  const lowLevel = levelProblem(context.metadata.image(), 'jobIdPeriods');
  try {
    for (const cursor = await openBatch(context, batch); cursor.next();) {
      const { offset, timestampMs } = cursor;
      const key = readsKeys(rules) && cursor.hasKey ? hashOf(cursor.key() as Uint8Array) : undefined;
      const headers = rules.readsDelays ? cursor.headers() : [];
      const hasOptions = rules.readsOptions && headers.length > 0;
      let options = hasOptions
        ? optionsOf(headers, (reason) => warn('queue.option.invalid', offset, reason))
        : undefined;
      if (options?.customId !== undefined && timestampMs >= 0) options = { ...options, addedMs: timestampMs };
      let dueMs = dueMsOf(headers);
      // A job that has run, and that a tool sends again with all its headers, is a new job.
      const copyOf =
        hasOptions && dueMs !== undefined && dueMs > timestampMs
          ? copiedOffset(context, partition, headers)
          : undefined;
      if (copyOf !== undefined && copyOf < offset) options = { ...options, copyOf };
      if (lowLevel !== undefined && (options?.periodMs ?? options?.debounces ?? options?.copyOf) !== undefined) {
        warn('queue.option.invalid', offset, lowLevel.message);
        options = { ...options, periodMs: undefined, debounces: undefined, copyOf: undefined };
      }
      if (dueMs !== undefined && !(dueMs <= timestampMs + delayMsMax)) {
        const latestMs = Math.max(timestampMs, context.clock.wallMs()) + delayMsMax;
        if (!(dueMs <= latestMs)) warn('queue.delay.invalid', offset, Number.isNaN(dueMs) ? noNumber : tooLate);
        dueMs = Number.isNaN(dueMs) ? undefined : Math.min(dueMs, latestMs);
      }
      const last = runs[runs.length - 1];
      if (
        last?.endOffset === offset &&
        (key ?? options ?? last.key ?? last.options) === undefined &&
        last.dueMs === dueMs
      )
        last.endOffset += 1;
      else runs.push({ startOffset: offset, endOffset: offset + 1, key, dueMs, options });
    }
    return runs;
  } catch (error) {
    if (!(error instanceof RecordBatchError)) throw error;
    const startOffset = batchBaseOffset(batch, 0);
    warn('queue.batch.unreadable', startOffset, error.message);
    partition.log.noteUnreadable({ offset: startOffset, endOffset: batchEndOffset(batch, 0), reason: error.message });
    return [{ startOffset, endOffset: startOffset + Math.min(batchRecordCount(batch, 0), batch.length) }];
  }
}

/**
 * The offset of the job that this record is a copy of. Undefined if `ottla-copy-of` refers to another topic or partition, as it does in a
 * dead letter or a forwarded record.
 */
function copiedOffset(
  { metadata }: QueuesContext,
  { topicId, index }: Partition,
  headers: BatchRecord['headers'],
): number | undefined {
  const original = originalOf(headers);
  if (original?.lifeTag === undefined || original.partition !== index) return undefined;
  const topic = metadata.image().topics.get(topicId);
  return topic !== undefined && isJobOf(lifeOf(topic), original) ? original.offset : undefined;
}

const noNumber = `the header ${delayHeader} must have milliseconds since the epoch in decimal digits; the record is delivered at once`;
const tooLate = `the header ${delayHeader} is more than 366 days ahead; the record waits for at least 366 days`;
