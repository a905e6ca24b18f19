/**
 * Moves old delayed jobs to the end of their partition, so that retention can delete the finished jobs behind them. This only writes the
 * copies. The leader replaces each original in one step, or drops the copy if the original has changed, so an interruption does no harm.
 */
import type { JobAdmin, JobDescription } from '@ottla/admin';
import { type Clock, counted, type JobPosition, jobIdOf, parseJobId, type TopicLife } from '@ottla/base';
import { RequestFailedError } from '@ottla/client-core';
import type { Producer } from '@ottla/producer';
import { requeuedJobs, requeueMarginMs } from './limits.ts';
import type { QueueParts } from './queue-parts.ts';
import { idHeaders, jobHeaders } from './records/job-headers.ts';

/** A job that `requeue` has found. With `validateOnly`, a job that can be moved has neither `newId` nor `keptBecause`. */
export interface RequeuedJob {
  readonly id: string;
  /** The job's id after the move. */
  readonly newId?: string | undefined;
  /** Why the job was not moved. */
  readonly keptBecause?: string | undefined;
}

interface RequeueParts extends Pick<QueueParts, 'admin' | 'jobs' | 'platform' | 'name' | 'group' | 'hasUniqueIds'> {
  /** Taken when the call begins. One that is created later could outlive the queue's `close`. */
  readonly producer: Producer;
}

const positionOf = (id: string): JobPosition => parseJobId(id) as JobPosition;
const dueSoon = 'it is due soon, and then frees the disk by itself';
const refused =
  'the leader has dropped its copy, because a later job has its key or its customId, or a limit on moves is reached';
const isDueSoon = (clock: Clock, until: Date | undefined): boolean =>
  until !== undefined && until.getTime() - clock.wallMs() < requeueMarginMs;

export async function requeue(
  parts: RequeueParts,
  validateOnly: boolean,
  signal: AbortSignal | undefined,
): Promise<RequeuedJob[]> {
  const { partitions, ordersByKey, hasSteps } = await parts.admin.queues.describeTopic(parts.group, parts.name);
  if (hasSteps === true)
    throw refusal(
      parts,
      ', because a job with steps would repeat them under a new id; give jobs that wait long their own queue',
    );
  const obstacle = partitions.find(({ error }) => error !== undefined)?.error ?? (await otherGroupProblem(parts));
  if (obstacle !== undefined) throw refusal(parts, `: ${obstacle}`);
  const pins = partitions.flatMap(({ pinned }) => pinned ?? []);
  if (pins.length === 0) return [];
  if (pins.every((pin) => pin.obstacle !== undefined)) throw refusal(parts, `, because ${pins[0]?.obstacle}`);
  if (!validateOnly && !(await parts.jobs.hasIdPeriods()))
    throw refusal(parts, ', because that needs feature level 13; run "ottla cluster upgrade --execute"');
  await whenAllRead(parts);
  const life = await parts.jobs.life();
  const results: RequeuedJob[] = [];
  for (const { partition, pinned } of partitions) {
    if (pinned === undefined) continue;
    if (pinned.obstacle !== undefined) {
      results.push({ id: pinned.jobId, keptBecause: pinned.obstacle });
      continue;
    }
    const found = await oldJobs(
      parts,
      { partition, endOffset: pinned.endOffset },
      ordersByKey === true,
      requeuedJobs.countMax,
    );
    // Each refused copy stays on disk behind its original.
    let isRefused = false;
    for (let from = 0; from < found.length; from += requeuedJobs.atOnce) {
      signal?.throwIfAborted();
      const batch = found.slice(from, from + requeuedJobs.atOnce);
      if (isRefused) {
        results.push(
          ...batch.map(({ id, keptBecause = 'the leader has refused to move the jobs before it' }) => ({
            id,
            keptBecause,
          })),
        );
        continue;
      }
      const moved = await Promise.all(
        batch.map(async (job) => (validateOnly || job.keptBecause !== undefined ? job : move(parts, life, job.id))),
      );
      results.push(...moved);
      isRefused = moved.some((job) => job.keptBecause === refused) && moved.every((job) => job.newId === undefined);
    }
  }
  return results;
}

function refusal({ name: topic }: RequeueParts, reason: string): RequestFailedError {
  return new RequestFailedError(`no job of ${topic} was moved${reason}`, { outcome: 'definitelyFailed' });
}

async function otherGroupProblem({ admin, name: topic, group }: RequeueParts): Promise<string | undefined> {
  const { uses, incompleteBecause } = await admin.uses.list([topic]);
  return uses.some(({ kind, role, name }) => kind === 'queue' && role === 'reads' && name !== group)
    ? 'another group of workers reads the topic, and would run the copies too; turn on tiered storage for the topic to free its disk space'
    : incompleteBecause;
}

/**
 * A leader that cannot read the end of the log, for example behind an open transaction, would not read the copies either. The lookup
 * of an unused `customId` succeeds only once all jobs are read.
 */
async function whenAllRead({ jobs, name: topic }: RequeueParts): Promise<void> {
  try {
    await jobs.get('ottla-requeue', { record: false });
  } catch (cause) {
    throw new RequestFailedError(
      `no job of ${topic} was moved, because its newest jobs could not be read; try again later, and look for an open transaction with "ottla transaction list --blocking"`,
      { cause, outcome: 'definitelyFailed' },
    );
  }
}

/** The delayed jobs below `endOffset`. One more entry stands for all those after the first `countMax`. */
export async function oldJobs(
  { jobs, platform: { clock } }: Pick<RequeueParts, 'jobs' | 'platform'>,
  { partition, endOffset }: { readonly partition: number; readonly endOffset: number },
  ordersByKey: boolean,
  countMax: number,
): Promise<RequeuedJob[]> {
  const found = new Map<string, RequeuedJob>();
  const lastOfKey = new Map<string, string>();
  let excess: { readonly id: string; count: number } | undefined;
  for (const state of ['delayed', 'blocked'] as const) {
    for await (const { id, attempts, checkpoint, record, until } of listed(jobs, state, partition)) {
      const key = ordersByKey && record?.key ? Buffer.from(record.key).toString('latin1') : undefined;
      const earlier = key === undefined ? undefined : lastOfKey.get(key);
      if (earlier !== undefined)
        found.set(earlier, { id: earlier, keptBecause: `job ${id} with the same key would overtake it` });
      if (state !== 'delayed' || positionOf(id).offset >= endOffset) {
        if (lastOfKey.size === 0) break;
      } else if (found.size >= countMax) {
        excess ??= { id, count: 0 };
        excess.count += 1;
      } else if (isDueSoon(clock, until)) found.set(id, { id, keptBecause: dueSoon });
      else if (checkpoint !== undefined) found.set(id, { id, keptBecause: 'a copy would lose its checkpoint' });
      else {
        found.set(id, attempts === 0 ? { id } : { id, keptBecause: 'a copy would get its used attempts back' });
        if (key !== undefined) lastOfKey.set(key, id);
      }
    }
  }
  if (excess === undefined) return [...found.values()];
  const keptBecause = `one call moves at most ${counted(countMax, 'job')} of a partition; repeat it for the ${counted(excess.count, 'job')} from this one on`;
  return [...found.values(), { id: excess.id, keptBecause }];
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

async function move(
  { jobs, producer, platform: { clock }, name: topic, hasUniqueIds }: RequeueParts,
  life: TopicLife,
  id: string,
): Promise<RequeuedJob> {
  const { state, record, until } = (await jobs.get(id)) ?? {};
  if (state !== 'delayed') return { id, keptBecause: 'it is no longer delayed' };
  if (isDueSoon(clock, until)) return { id, keptBecause: dueSoon };
  if (record === undefined || until === undefined) return { id, keptBecause: 'its record cannot be read' };
  if (record.headers.some(({ key }) => key === jobHeaders.parent))
    return { id, keptBecause: 'a job with steps waits for it, and knows it by its id' };
  const { partition, offset } = positionOf(id);
  const headers = record.headers
    .filter(({ key }) => key === jobHeaders.customId || (key !== jobHeaders.dueMs && !idHeaders.includes(key)))
    .map(({ key, value }) => [key, value] as const);
  headers.push([jobHeaders.dueMs, Buffer.from(String(until.getTime()))]);
  headers.push([jobHeaders.copyOf, Buffer.from(`${jobIdOf(life, partition, offset, true)} ${until.getTime()}`)]);
  const sent = await producer.send({ topic, partition, key: record.key, value: record.value, headers });
  const newId = jobIdOf(life, partition, sent.offset, hasUniqueIds);
  const copy = await jobs.get(newId, { record: false });
  if (copy === undefined || copy.waitsFor === 'transaction' || copy.waitsFor === 'read')
    return { id, keptBecause: `the leader has yet to read its copy ${newId}, and will then keep only one of the two` };
  if (copy.state !== 'duplicate' && copy.state !== 'finished') return { id, newId };
  if ((await jobs.get(id, { record: false }))?.state !== 'delayed')
    return { id, keptBecause: 'it has changed or ended meanwhile' };
  return { id, keptBecause: refused };
}
