/** Combines the lists of a queue's partitions into pages. */
import { parseJobId } from '@ottla/base';
import { InvalidOptionError, shown } from '@ottla/client-core';
import type { JobDetails, ListJobsResponse } from '@ottla/rpc';
import { listedJobBytesMax } from '../limits.ts';
import { describedJob, type JobDescription, type JobPage } from './job-types.ts';

type PartitionPage = ListJobsResponse & { readonly idOf: (offset: number) => string };

/** The position of a job in the list of its partition. Only the order of the last finished jobs needs the time. */
interface Position {
  readonly offset: number;
  readonly finishedMs?: number | undefined;
}

interface PageRequest {
  readonly cursor: string | undefined;
  readonly limit: number;
  readonly partitionCount: () => Promise<number>;
  /** Lists one partition in the order of the page. */
  readonly list: (partition: number, start: Position, jobsMax: number) => Promise<PartitionPage>;
}

/** Lists one partition after the other, each from its oldest job on. The cursor is the id of the next job. */
export async function pageByPartition({ cursor = '0-0', limit, partitionCount, list }: PageRequest): Promise<JobPage> {
  const start = parseJobId(cursor);
  if (start === undefined) throw wrongCursor(cursor);
  let { partition, offset } = start;
  const count = await partitionCount();
  const jobs: JobDescription[] = [];
  let bytes = 0;
  while (partition < count && jobs.length < limit && bytes < listedJobBytesMax) {
    const page = await list(partition, { offset }, limit - jobs.length);
    for (const job of page.jobs) jobs.push(describedJob(page.idOf, job));
    bytes += page.jobs.reduce((sum, job) => sum + bytesOf(job), 0);
    if (page.nextOffset === undefined) partition += 1;
    offset = page.nextOffset ?? 0;
  }
  return { jobs, cursor: partition < count ? `${partition}-${offset}` : undefined };
}

/** The part of a partition that is not on the page yet. */
interface Remainder {
  readonly partition: number;
  /** Where it starts; undefined if it has no job. */
  start: Position | undefined;
  /** The last response, whose first `taken` jobs are on the page. */
  page: PartitionPage | undefined;
  taken: number;
}

/**
 * Merges the partitions by the times at which their jobs were added. Each partition stays in the order of its offsets, so a cursor
 * with one offset for each skips and repeats no job, even if the clocks of the producers disagree.
 */
export async function pageOfNewest(request: PageRequest): Promise<JobPage> {
  const { cursor, partitionCount } = request;
  if (cursor !== undefined && !/^n\d{1,15}(\.\d{1,15})*$/.test(cursor)) throw wrongCursor(cursor);
  const endOffsets =
    cursor?.slice(1).split('.').map(Number) ?? new Array<number>(await partitionCount()).fill(Number.MAX_SAFE_INTEGER);
  if (cursor !== undefined && endOffsets.length > (await partitionCount())) throw wrongCursor(cursor);
  const starts = endOffsets.map((endOffset) => (endOffset > 0 ? { offset: endOffset - 1 } : undefined));
  const { jobs, rest } = await merge(request, starts, addedMsOf);
  const left = rest.map((start) => 1 + (start?.offset ?? -1));
  return { jobs, cursor: left.some((endOffset) => endOffset > 0) ? `n${left.join('.')}` : undefined };
}

/** Merges the partitions by their jobs' finish times. The cursor is `f`, then the finish time, partition and offset of the next job. */
export async function pageOfLastFinished(request: PageRequest): Promise<JobPage> {
  const { cursor, partitionCount } = request;
  if (cursor !== undefined && !/^f\d{1,15}(\.\d{1,15}){2}$/.test(cursor)) throw wrongCursor(cursor);
  const top = Number.MAX_SAFE_INTEGER;
  const [finishedMs = top, partition = 0, offset = top] = cursor?.slice(1).split('.').map(Number) ?? [];
  // Of the jobs that ended in the same millisecond, those of lower partitions were on the earlier pages.
  const starts = Array.from({ length: await partitionCount() }, (_, index) => ({
    finishedMs: index < partition ? finishedMs - 1 : finishedMs,
    offset: index === partition ? offset : top,
  }));
  const { jobs, rest } = await merge(request, starts, (job) => job.finishedMs ?? 0);
  const [next] = rest
    .flatMap((start, index) =>
      start === undefined ? [] : [{ ms: start.finishedMs ?? 0, index, offset: start.offset }],
    )
    .sort((one, other) => other.ms - one.ms);
  return { jobs, cursor: next && `f${next.ms}.${next.index}.${next.offset}` };
}

/** Takes the job with the latest time, from the lowest partition that has one, until the page is full. Returns where each continues. */
async function merge(
  { limit, list }: PageRequest,
  starts: readonly (Position | undefined)[],
  timeMsOf: (job: JobDetails) => number,
): Promise<{ readonly jobs: JobDescription[]; readonly rest: (Position | undefined)[] }> {
  const all = starts.map((start, partition): Remainder => ({ partition, start, page: undefined, taken: 0 }));
  const headMsOf = (remainder: Remainder): number => timeMsOf(headOf(remainder) as JobDetails);
  const jobs: JobDescription[] = [];
  const fill = async (remainder: Remainder): Promise<void> => {
    // A partition begins with its share of the page, and gets twice as much each time that it runs out.
    const jobsMax = Math.min(limit - jobs.length, 2 * (remainder.page?.jobs.length ?? Math.ceil(limit / all.length)));
    remainder.page = await list(remainder.partition, remainder.start as Position, jobsMax);
    moveTo(remainder, 0);
  };
  for (let bytes = 0; jobs.length < limit && bytes < listedJobBytesMax;) {
    const open = all.filter(({ start }) => start !== undefined);
    if (open.length === 0) break;
    const exhausted = open.filter((remainder) => headOf(remainder) === undefined);
    if (exhausted.length > 0) {
      await Promise.all(exhausted.map(fill));
      continue;
    }
    const newest = open.reduce((one, other) => (headMsOf(other) > headMsOf(one) ? other : one));
    const job = headOf(newest) as JobDetails;
    jobs.push(describedJob((newest.page as PartitionPage).idOf, job));
    bytes += bytesOf(job);
    moveTo(newest, newest.taken + 1);
  }
  return { jobs, rest: all.map(({ start }) => start) };
}

function headOf({ page, taken }: Remainder): JobDetails | undefined {
  return page?.jobs[taken];
}

function moveTo(remainder: Remainder, taken: number): void {
  remainder.taken = taken;
  const { nextOffset, nextFinishedMs } = remainder.page as PartitionPage;
  const afterPage = nextOffset === undefined ? undefined : { offset: nextOffset, finishedMs: nextFinishedMs };
  remainder.start = headOf(remainder) ?? afterPage;
}

/** When the job was added. Falls back to its finish time if retention has deleted its record. */
function addedMsOf({ record, finishedMs }: JobDetails): number {
  return record?.timestampMs ?? finishedMs ?? 0;
}

function wrongCursor(cursor: string): Error {
  return new InvalidOptionError(`cursor is ${shown(cursor)}; it must be that of the last page`);
}

/** Estimates a job's size in a page. A listing truncates the value, but the key and headers can have a megabyte. */
function bytesOf({ record, progress = '', result = '', failures }: JobDetails): number {
  const textChars = progress.length + result.length + (failures === undefined ? 0 : JSON.stringify(failures).length);
  const parts = record === undefined ? [] : [record, ...record.headers];
  return parts.reduce((sum, { key, value }) => sum + 8 + (key?.length ?? 0) + (value?.length ?? 0), textChars);
}
