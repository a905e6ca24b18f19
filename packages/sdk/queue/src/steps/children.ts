/** Adds the children of a job, and finds those that have ended without telling it. */

import type { JobStatus } from '@ottla/admin';
import { stringifyWithBigints } from '@ottla/base';
import { hasError, InvalidOptionError } from '@ottla/client-core';
import type { HeldJob } from '../delivery/held-job.ts';
import type { AddedJobs, Begun, ParentHeader } from '../journal/entries.ts';
import { childMessageOf, type Journals } from '../journal/journals.ts';
import { keepResult, lostResult } from '../journal/kept-results.ts';
import { parentKey } from '../records/job-headers.ts';
import { childSubject } from '../records/step-values.ts';
import type { ChildrenCall } from './calls.ts';
import type { RunLog } from './run-log.ts';

export interface Parent {
  readonly journals: Journals;
  readonly queue: string;
  readonly job: HeldJob;
  readonly log: RunLog;
}

const unfinished: readonly string[] = ['ready', 'active', 'delayed', 'blocked'];
/** The children that are looked up at once, after one of them has ended without a report. */
const lookupsMax = 100;

/** One transaction has the children and the entry with their ids. So neither a crash nor a second worker adds them twice. */
export async function addChildren(parent: Parent, call: ChildrenCall, nowMs: number): Promise<void> {
  const { name, kind, queue, jobs } = call;
  const { log } = parent;
  const begun = (ids: readonly string[]): Begun => {
    const flags = { detached: call.detached || undefined, cleanUp: call.cleanUp || undefined };
    const children = { queue: queue.name, group: queue.group, ids, ...flags };
    return { type: 'begun', name, kind, startedMs: nowMs, children };
  };
  if (jobs.length === 0) {
    log.write(begun([]));
    return;
  }
  if (queue.name === parent.queue) await refuseDeadlock(parent, call);
  const marked = jobs.map((job, index) => {
    if (kind === 'start') return job;
    const header: ParentHeader = [parent.queue, log.runId, childSubject(name, index), queue.group];
    return { ...job, [parentKey]: JSON.stringify(header) };
  });
  await log.writeWith(parent.journals, async (transaction) =>
    begun(await queue.addMany(marked, { transaction, ids: true })),
  );
}

/** A waiting job keeps its key and its `customId`. A child that needs one of them would wait for its parent forever. */
async function refuseDeadlock({ job, queue: name }: Parent, { kind, queue, jobs }: ChildrenCall): Promise<void> {
  if (job.customId !== undefined && jobs.some(({ customId }) => customId === job.customId))
    throw new InvalidOptionError(
      'a child has the queue and the customId of its parent, so it would be dropped as a duplicate; add a counter to its customId',
    );
  if (kind === 'start') return;
  const key = stringifyWithBigints(job.key ?? null);
  const sharesKey = key !== 'null' && jobs.some((child) => stringifyWithBigints(child.key) === key);
  if (sharesKey && (await queue.describe()).ordersByKey === true)
    throw new InvalidOptionError(
      `a child has the key of its parent, and would wait behind it in queue ${name} forever; give the child another key or queue, or set orderByKey: false`,
    );
}

/**
 * Stores the outcomes of children that could not report, from this one downwards: those that were cancelled while they waited, duplicates,
 * and the jobs of older workers. Resolves with whether it has found any.
 */
export async function findSilentChildren(parent: Parent, name: string, child: number): Promise<boolean> {
  const { log } = parent;
  const children = log.state.begun(name)?.children as AddedJobs;
  const jobs = parent.journals.parts.admin.queues.jobs(children.group, children.queue);
  const find = async (index: number): Promise<boolean> => {
    let job: JobStatus | undefined;
    try {
      for (let id = children.ids[index]; id !== undefined; id = job?.duplicateOf)
        job = await jobs.get(id, { record: false });
    } catch (error) {
      // The topic was made beforehand, or only the group was deleted. The next worker creates the group, and then runs the child.
      if (hasError(error, 'GROUP_ID_NOT_FOUND')) return false;
      if (!hasError(error, 'UNKNOWN_TOPIC_OR_PARTITION')) throw error;
      job = undefined;
    }
    if (job !== undefined && unfinished.includes(job.state)) return false;
    const { randomness } = parent.journals.parts.platform;
    // The error of a completed job is the reason why its result was not kept.
    const result = job?.error === undefined ? keepResult(job?.result, randomness) : lostResult(job.error);
    const message = childMessageOf(
      childSubject(name, index),
      failureOf(job, children.queue),
      result,
      job?.finishedAt?.getTime(),
    );
    await log.journal.store(log.runId, [message]);
    return true;
  };
  if (!(await find(child))) return false;
  const missing = log.state.childOutcomes(name).flatMap((outcome, index) => (outcome || index === child ? [] : index));
  await Promise.all(missing.slice(-lookupsMax).map(find));
  return true;
}

function failureOf(job: JobStatus | undefined, queue: string): string | undefined {
  if (job === undefined) return 'its queue was deleted';
  if (job.state === 'completed') return undefined;
  if (job.state === 'cancelled') return 'it was cancelled';
  if (job.state !== 'finished' && job.state !== 'duplicate') return job.error ?? 'it has failed';
  return `it has ended without telling its parent, and its outcome is unknown; it may have been cancelled, a duplicate, or run by an older worker. Give queue ${queue} the option keep.completed`;
}
