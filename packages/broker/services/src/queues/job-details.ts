/** Completes the state of jobs with their records from the log. */
import { ErrorCode, releaseAll } from '@ottla/base';
import type { JobStatus } from '@ottla/queue-core';
import type { BatchRecord } from '@ottla/record-batch';
import type { JobContent, JobDetails } from '@ottla/rpc';
import { deliveryBytesMax, jobResponseBytesMax } from '../limits.ts';
import type { QueuesContext } from './context.ts';
import { dueMsOf, optionsOf } from './job-headers.ts';
import type { LedQueue } from './led-queue.ts';
import { readRanges } from './read-ranges.ts';
import { recordsIn } from './scan-log.ts';

/** The first of these ascending jobs that fit into a response, and at least one. */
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
      textChars += (job.progress?.length ?? 0) + (job.error?.length ?? 0);
    }
    return details;
  } finally {
    releaseAll(read.bufferRefs);
  }
}

export function detailsOf({ rules }: LedQueue, job: JobStatus, record: JobContent | undefined): JobDetails {
  const headers = record?.headers.map(({ key, value = null }) => ({ key, value })) ?? [];
  const options = rules.readsOptions ? optionsOf(headers, () => undefined) : undefined;
  const dueMs = job.waitsFor === 'time' ? dueMsOf(headers) : undefined;
  const untilMs = job.untilMs ?? (Number.isSafeInteger(dueMs) ? dueMs : undefined);
  return { ...job, untilMs, attemptsMax: options?.deliveriesMax ?? rules.deliveriesMax, record };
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

function sizeOf(content: JobContent | undefined): number {
  const parts = content === undefined ? [] : [content, ...content.headers];
  return parts.reduce((sum, { key, value }) => sum + 8 + (key?.length ?? 0) + (value?.length ?? 0), 0);
}
