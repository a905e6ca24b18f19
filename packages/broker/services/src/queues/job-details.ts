/** Describes jobs for clients, by joining their delivery state with their records from the log. */
import { ErrorCode, type Offset, releaseAll } from '@ottla/base';
import type { Partition } from '@ottla/partitions';
import type { JobStatus } from '@ottla/queue-core';
import { type BatchRecord, batchProducerId } from '@ottla/record-batch';
import type { JobContent, JobDetails } from '@ottla/rpc';
import { deliveryBytesMax, jobResponseBytesMax } from '../limits.ts';
import type { QueuesContext } from './context.ts';
import { dueMsOf, optionsOf } from './job-headers.ts';
import type { LedQueue } from './led-queue.ts';
import { readRanges } from './read-ranges.ts';
import { recordsIn } from './scan-log.ts';

/** Describes as many of `jobs`, which are sorted by offset, as fit into one response, and at least one. */
export async function readDetails(
  context: QueuesContext,
  queue: LedQueue,
  jobs: readonly JobStatus[],
  valueBytesMax: number,
): Promise<JobDetails[]> {
  const { partition, bytesPerOffset } = queue;
  const offsets = jobs.map(({ offset }) => offset).filter((offset) => offset >= partition.records.startOffset);
  const ranges = offsets.map((offset) => ({ startOffset: offset, endOffset: offset + 1, deliveries: 0 }));
  const read = await readRanges(context, partition, ranges, { bytesMax: deliveryBytesMax, bytesPerOffset });
  try {
    const details: JobDetails[] = [];
    const wanted = new Set(offsets);
    const contents = new Map<number, JobContent>();
    let bytes = 0;
    let endOffset = read.error === ErrorCode.NONE ? (read.left[0]?.startOffset ?? Infinity) : Infinity;
    // One batch is open at a time, because a compressed one can be many times its size.
    for (const batch of read.batches) {
      for (const [offset, record] of await recordsIn(context, [batch], wanted)) {
        if (bytes >= jobResponseBytesMax) endOffset = Math.min(endOffset, offset);
        else contents.set(offset, contentOf(record, valueBytesMax));
        bytes += sizeOf(contents.get(offset));
      }
    }
    let textChars = 0;
    for (const job of jobs) {
      if (details.length > 0 && (job.offset >= endOffset || textChars >= jobResponseBytesMax / 2)) break;
      details.push(detailsOf(queue, job, contents.get(job.offset)));
      textChars += charsOf(job);
    }
    return details;
  } finally {
    releaseAll(read.bufferRefs);
  }
}

/** Like `readDetails`, for jobs in any order. The log is read upwards, so a read that does not fit is repeated without the last jobs. */
export async function readUnsortedDetails(
  context: QueuesContext,
  queue: LedQueue,
  jobs: readonly JobStatus[],
  valueBytesMax: number,
): Promise<JobDetails[]> {
  for (let count = jobs.length; ;) {
    const wanted = jobs.slice(0, count);
    const ascending = wanted.toSorted((one, other) => one.offset - other.offset);
    const details = await readDetails(context, queue, ascending, valueBytesMax);
    if (details.length === count) return wanted.map((job) => details[ascending.indexOf(job)] as JobDetails);
    count = details.length;
  }
}

export function detailsOf({ rules }: LedQueue, job: JobStatus, record: JobContent | undefined): JobDetails {
  const headers = record?.headers.map(({ key, value = null }) => ({ key, value })) ?? [];
  const options = rules.readsOptions ? optionsOf(headers, () => undefined) : undefined;
  const dueMs = job.waitsFor === 'time' ? dueMsOf(headers) : undefined;
  const untilMs = job.untilMs ?? (Number.isSafeInteger(dueMs) ? dueMs : undefined);
  const attemptsMax = options?.deliveriesMax ?? rules.deliveriesMax;
  return { ...job, untilMs, attemptsMax, keepsFailures: rules.keepsFailures, record };
}

/** Whether the record belongs to a transaction that has no marker yet. */
export async function isInOpenTransaction({ records, log }: Partition, offset: number): Promise<boolean> {
  const range = { startOffset: offset as Offset, endOffsetMax: log.writtenEndOffset };
  const read = await records.read({ ...range, bytesMax: 1, minOneBatch: true });
  if (read.kind !== 'batches') return false;
  const producerId = read.chunks[0] === undefined ? -1 : batchProducerId(read.chunks[0], 0);
  releaseAll(read.bufferRefs);
  const openFrom = log.producers.describeOne(producerId)?.transactionStartOffset ?? -1;
  return openFrom >= 0 && openFrom <= offset;
}

/** Copies the bytes, because the buffers of the read are released. */
function contentOf({ key, value, headers, timestampMs }: BatchRecord, valueBytesMax: number): JobContent {
  const copy = (bytes: Uint8Array | null, bytesMax = Infinity): Uint8Array | undefined =>
    bytes === null ? undefined : new Uint8Array(bytes.subarray(0, bytesMax));
  return {
    key: copy(key),
    value: copy(value, valueBytesMax),
    valueBytes: value?.length ?? 0,
    headers: headers.map((header) => ({ key: header.key, value: copy(header.value) })),
    timestampMs,
  };
}

function charsOf({ progress = '', checkpoint = '', error = '', result = '', failures }: JobStatus): number {
  const ofAttempts = failures?.attempts.flatMap((one) => [one.worker, one.error]) ?? [];
  return [progress, checkpoint, error, result, failures?.stack ?? '', ...ofAttempts].reduce(
    (sum, { length }) => sum + length,
    0,
  );
}

function sizeOf(content: JobContent | undefined): number {
  const parts = content === undefined ? [] : [content, ...content.headers];
  return parts.reduce((sum, { key, value }) => sum + 8 + (key?.length ?? 0) + (value?.length ?? 0), 0);
}
