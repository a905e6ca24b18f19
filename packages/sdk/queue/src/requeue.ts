/**
 * Moves old delayed jobs to the end of their partition, so that retention can delete the finished jobs behind them. The copy is stored
 * before the original ends. An interruption can therefore leave a job without a `customId` twice, but loses none.
 */
import type { Admin, JobAdmin, JobDescription } from '@ottla/admin';
import { type Clock, type JobPosition, jobIdOf, parseJobId } from '@ottla/base';
import { RequestFailedError } from '@ottla/client-core';
import type { Producer } from '@ottla/producer';
import { idHeaders, jobHeaders } from './job-headers.ts';
import { requeuedJobs, requeueMarginMs } from './limits.ts';

/** A job that `requeue` has found. With `validateOnly`, a job that can be moved has neither `newId` nor `keptBecause`. */
export interface RequeuedJob {
  readonly id: string;
  /** The job's id after the move. */
  readonly newId?: string | undefined;
  /** Why the job was not moved. */
  readonly keptBecause?: string | undefined;
}

interface RequeueParts {
  readonly admin: Admin;
  readonly jobs: JobAdmin;
  readonly producer: Producer;
  readonly clock: Clock;
  readonly topic: string;
  readonly group: string;
  readonly hasUniqueIds: boolean;
}

const positionOf = (id: string): JobPosition => parseJobId(id) as JobPosition;
const notDelayed = 'it is no longer delayed';
const isDueSoon = (clock: Clock, until: Date | undefined): boolean =>
  until !== undefined && until.getTime() - clock.wallMs() < requeueMarginMs;

export async function requeue(
  parts: RequeueParts,
  validateOnly: boolean,
  signal: AbortSignal | undefined,
): Promise<RequeuedJob[]> {
  const { partitions, ordersByKey } = await parts.admin.queues.describeTopic(parts.group, parts.topic);
  const obstacle = partitions.find(({ error }) => error !== undefined)?.error ?? (await otherGroupProblem(parts));
  if (obstacle !== undefined)
    throw new RequestFailedError(`no job of ${parts.topic} was moved: ${obstacle}`, { outcome: 'definitelyFailed' });
  if (ordersByKey === true && partitions.some(({ pinned }) => pinned !== undefined)) await whenAllRead(parts);
  const results: RequeuedJob[] = [];
  for (const { partition, pinned } of partitions) {
    if (pinned === undefined) continue;
    const found = await oldJobs(parts, partition, pinned.endOffset, ordersByKey === true);
    for (let from = 0; from < found.length; from += requeuedJobs.atOnce) {
      signal?.throwIfAborted();
      const moves = found
        .slice(from, from + requeuedJobs.atOnce)
        .map(async (job) => (validateOnly || job.keptBecause !== undefined ? job : move(parts, job.id)));
      // After one failure the caller may exit, which would interrupt the other moves.
      await Promise.allSettled(moves);
      results.push(...(await Promise.all(moves)));
    }
  }
  return results;
}

async function otherGroupProblem({ admin, topic, group }: RequeueParts): Promise<string | undefined> {
  const { uses, incompleteBecause } = await admin.uses.list([topic]);
  return uses.some(({ kind, role, name }) => kind === 'queue' && role === 'reads' && name !== group)
    ? 'another group of workers reads the topic, and would run the copies too; turn on tiered storage for the topic to free its disk space'
    : incompleteBecause;
}

/**
 * Listings omit the jobs that the leader has not read, such as those behind an open transaction, and one of them could overtake a moved
 * job with its key. The lookup of an unused `customId` succeeds only once all jobs are read.
 */
async function whenAllRead({ jobs, topic }: RequeueParts): Promise<void> {
  try {
    await jobs.get('ottla-requeue', { record: false });
  } catch (cause) {
    throw new RequestFailedError(
      `no job of ${topic} was moved, because the keys of its newest jobs could not be checked; try again later, and look for an open transaction with "ottla transaction list --blocking"`,
      { cause, outcome: 'definitelyFailed' },
    );
  }
}

/** The delayed jobs below `endOffset`. */
async function oldJobs(
  { jobs, clock }: RequeueParts,
  partition: number,
  endOffset: number,
  ordersByKey: boolean,
): Promise<RequeuedJob[]> {
  const found = new Map<string, RequeuedJob>();
  const lastOfKey = new Map<string, string>();
  for (const state of ['delayed', 'blocked'] as const) {
    for await (const { id, attempts, record, until } of listed(jobs, state, partition)) {
      const key = ordersByKey && record?.key ? Buffer.from(record.key).toString('latin1') : undefined;
      const earlier = key === undefined ? undefined : lastOfKey.get(key);
      if (earlier !== undefined)
        found.set(earlier, { id: earlier, keptBecause: `job ${id} with the same key would overtake it` });
      if (state === 'delayed' && positionOf(id).offset < endOffset && found.size < requeuedJobs.countMax) {
        if (isDueSoon(clock, until)) continue;
        found.set(id, attempts === 0 ? { id } : { id, keptBecause: 'a copy would get its used attempts back' });
        if (key !== undefined) lastOfKey.set(key, id);
      } else if (lastOfKey.size === 0) break;
    }
  }
  return [...found.values()];
}

async function* listed(
  jobs: JobAdmin,
  state: 'delayed' | 'blocked',
  partition: number,
): AsyncGenerator<JobDescription> {
  let cursor: string | undefined = `${partition}-0`;
  while (cursor !== undefined && positionOf(cursor).partition === partition) {
    const page = await jobs.list(state, { cursor, limit: 1_000 });
    yield* page.jobs.filter(({ id }) => positionOf(id).partition === partition);
    ({ cursor } = page);
  }
}

async function move({ jobs, producer, clock, topic, hasUniqueIds }: RequeueParts, id: string): Promise<RequeuedJob> {
  const { state, record, until, customId } = (await jobs.get(id)) ?? {};
  if (state !== 'delayed') return { id, keptBecause: notDelayed };
  if (isDueSoon(clock, until)) return { id, keptBecause: 'it is due soon' };
  if (record === undefined || until === undefined) return { id, keptBecause: 'its record cannot be read' };
  const { partition, offset } = positionOf(id);
  const headers = record.headers
    .filter(({ key }) => key === jobHeaders.customId || (key !== jobHeaders.dueMs && !idHeaders.includes(key)))
    .map(({ key, value }) => [key, value] as const);
  headers.push([jobHeaders.dueMs, Buffer.from(String(until.getTime()))]);
  // Nodes ignore the id of a dead letter.
  const hasId = customId !== undefined && !headers.some(([name]) => name === '__dlq.errors.topic');
  if (hasId && !(await jobs.hasIdPeriods()))
    return { id, keptBecause: 'a job with a customId needs feature level 13; run "ottla cluster upgrade --execute"' };
  if (hasId) headers.push([jobHeaders.copyOf, Buffer.from(String(offset))]);
  const life = jobs.knownLife ?? (await jobs.life());
  const sent = await producer.send({ topic, partition, key: record.key, value: record.value, headers });
  const newId = jobIdOf(life, partition, sent.offset, hasUniqueIds);
  // The leader exchanges two jobs with one id by itself, or drops the copy if the id has passed to another job.
  if (hasId) {
    const copy = await jobs.get(newId, { record: false });
    return copy?.state === 'duplicate' || copy?.state === 'finished' ? { id, keptBecause: notDelayed } : { id, newId };
  }
  if (await jobs.cancel(id)) return { id, newId };
  await jobs.cancel(newId);
  return { id, keptBecause: notDelayed };
}
