/**
 * Cancels a job with steps, its children and theirs.
 *
 * A child must not escape by adding a grandchild just after its journal was read. So the caller first appends an entry to the journal of a
 * running job. The transaction that adds children is conditional on the journal's last entry, and fails after that.
 */
import {
  type DrainableJobState,
  type DrainOptions,
  drainedStatesOf,
  type JobAdmin,
  type JobStatus,
  type QueueDescription,
} from '@ottla/admin';
import {
  type AbortOptions,
  hasError,
  InvalidStateError,
  isUnauthorized,
  JobFailedError,
  OttlaClientError,
  reasonOf,
  TimedOutError,
} from '@ottla/client-core';
import type { HeldJob } from '../delivery/held-job.ts';
import { type AddedJobs, type Entry, entryFormat, fenceVersion } from '../journal/entries.ts';
import { isConflict, type Journal } from '../journal/journal.ts';
import type { Journals } from '../journal/journals.ts';
import { cancelledAtOnceMax } from '../limits.ts';
import { runIdOf } from '../records/step-values.ts';
import { SetUp } from '../setup/set-up.ts';
import type { CancelRunOptions } from '../step-job.ts';
import { changeEach } from './change-each.ts';
import { RunLog } from './run-log.ts';
import type { RunState } from './run-state.ts';

type Options = Pick<CancelRunOptions, 'active' | 'cleanUp'>;

/** The admin client cannot reach the children of a job, so the functions here cancel them. */
const parentOnly = { keepChildren: true } as const;

/** Like `StepQueue.cancel`. */
export async function cancelRun(journals: Journals, queue: string, id: string, options: Options): Promise<boolean> {
  const jobs = journals.parts.admin.queues.jobs(queue, queue, parentOnly);
  const job = await jobs.get(id, { record: false });
  // Behind an open transaction, a job is unknown by its `customId`. It has not started, and `cancel` waits for it.
  if (job === undefined) return jobs.cancel(id, { active: options.active === true });
  return cancelKnownRun(journals, queue, job, options);
}

async function cancelKnownRun(journals: Journals, queue: string, job: JobStatus, options: Options): Promise<boolean> {
  const jobs = journals.parts.admin.queues.jobs(queue, queue, parentOnly);
  const journal = journals.of(queue);
  const runId = runIdOf(jobs.knownLife, job.id);
  if (options.cleanUp === true && ['ready', 'active', 'delayed', 'blocked'].includes(job.state)) {
    const isAccepted = await requestCleanUp(journals, journal, jobs, runId);
    if (isAccepted !== 'dead') return isAccepted;
  }
  const active = options.active === true;
  const isCancelled = await jobs.cancel(runId, { active });
  // A repeated call finishes the work of one that has failed halfway.
  if (!isCancelled && job.state !== 'cancelled') return false;
  try {
    if (active) await append(journal, runId, { type: 'stopped', version: 0 });
    const log = new RunLog(journal, runId);
    await log.readJournal();
    if (log.state.usesInbox) await log.readInbox();
    await cancelChildren(journals, log.state, options);
  } catch (cause) {
    const message = `job ${job.id} of ${queue} is cancelled, but its children may not be; repeat the call, or cancel them one by one: ${reasonOf(cause)}`;
    throw new InvalidStateError(message, { cause });
  }
  return isCancelled;
}

/** Like `StepQueue.drain`. */
export async function drainRuns(
  journals: Journals,
  queue: string,
  options: DrainOptions & AbortOptions & { readonly onProgress?: (jobs: number) => void },
): Promise<number> {
  const { signal, onProgress } = options;
  const jobs = journals.parts.admin.queues.jobs(queue, queue, parentOnly);
  const states = drainedStatesOf(options);
  const isFinished = (state: DrainableJobState): boolean => state === 'dead' || state === 'completed';
  const finished = states.filter(isFinished);
  const waiting = states.filter((state) => !isFinished(state));
  const removed = finished.length === 0 ? 0 : await jobs.drain({ state: finished, signal });
  if (waiting.length === 0) return removed;
  const cancel = (job: JobStatus): Promise<boolean> => cancelKnownRun(journals, queue, job, {});
  return (
    removed +
    (await changeEach(jobs, waiting, cancel, { signal, onProgress: (count) => onProgress?.(removed + count) }))
  );
}

/** With `onDenied`, it continues after a queue for which the ACLs do not allow that. */
export async function cancelChildren(
  journals: Journals,
  state: RunState,
  { cleanUp }: Options,
  onDenied?: (queue: string, error: unknown) => void,
): Promise<void> {
  for (const children of state.attachedChildren()) {
    if (cleanUp === true && children.cleanUp === true) continue;
    try {
      await cancelJobs(journals, children, cleanUp);
    } catch (error) {
      if (onDenied === undefined || !isDenied(error)) throw error;
      onDenied(children.queue, error);
    }
  }
}

function isDenied(error: unknown): boolean {
  return error instanceof OttlaClientError && (isUnauthorized(error) || isDenied(error.cause));
}

async function cancelJobs(
  journals: Journals,
  { queue, group, ids }: AddedJobs,
  cleanUp: Options['cleanUp'],
): Promise<void> {
  const { queues } = journals.parts.admin;
  const described = ids.length === 0 ? undefined : await describeQueue(journals, queue, group);
  if (described === undefined) return;
  const jobs = queues.jobs(group, queue, parentOnly);
  const cancel = (id: string): Promise<boolean> =>
    described.hasSteps === true
      ? cancelRun(journals, queue, id, { active: true, cleanUp })
      : jobs.cancel(id, { active: true });
  // The last ones come first, because the end of a running child would start the next one.
  for (let end = ids.length; end > 0; end -= cancelledAtOnceMax)
    await Promise.all(
      ids
        .slice(Math.max(0, end - cancelledAtOnceMax), end)
        .reverse()
        .map(cancel),
    );
}

/** Undefined if the topic was deleted. A queue that has had no worker yet gets its group, which must store the cancellations. */
async function describeQueue(journals: Journals, topic: string, group: string): Promise<QueueDescription | undefined> {
  const { admin, platform, timeoutMs } = journals.parts;
  try {
    return await admin.queues.describeTopic(group, topic);
  } catch (error) {
    if (!hasError(error, 'GROUP_ID_NOT_FOUND', 'UNKNOWN_TOPIC_OR_PARTITION')) throw error;
  }
  const noOptions = { partitions: undefined, chosen: {}, topicConfigs: {} };
  const setUp = new SetUp({ admin, platform, topic, group, timeoutMs, isClosed: () => false, ...noOptions });
  if (await setUp.isTopicMissing()) return undefined;
  await setUp.forJobs();
  return admin.queues.describeTopic(group, topic);
}

/** Ends a job whose handler has cleaned up. Resolves with the error that its worker must get. */
export async function endAsCancelled(journals: Journals, queue: string, job: HeldJob): Promise<Error> {
  const jobs = journals.parts.admin.queues.jobs(queue, queue, parentOnly);
  await jobs.cancel(runIdOf(job.lock.life, job.id), { active: true });
  job.lock.isCancelled = true;
  return new JobFailedError('cancelled', `job ${job.id} was cancelled`);
}

/** Resolves with true once the job is sure to get the request, and with false if it has finished first. */
async function requestCleanUp(
  journals: Journals,
  journal: Journal,
  jobs: JobAdmin,
  runId: string,
): Promise<boolean | 'dead'> {
  await append(journal, runId, { type: 'cancel', atMs: journals.parts.platform.clock.wallMs(), version: fenceVersion });
  const isAccepted = await journal.retry(async () => {
    if (await jobs.promote(runId)) return true;
    const state = (await jobs.get(runId, { record: false }))?.state;
    if (state === 'ready' || state === 'blocked' || state === 'cancelled') return true;
    if ((await journal.lastEntry(runId))?.type !== 'cancel') return true;
    if (state === 'dead') return state;
    return state === 'active' || state === 'delayed' || state === 'dying' ? undefined : false;
  });
  // The job's worker has died, and the next one finds the request.
  return isAccepted ?? true;
}

async function append(journal: Journal, runId: string, entry: Entry): Promise<void> {
  const isStored = await journal.retry(async () => {
    const last = await journal.last(runId);
    const { type, closed } = last === undefined ? ({} as Partial<Entry>) : (JSON.parse(last.value) as Entry);
    if (type === entry.type) return true;
    try {
      await journal.append(runId, [JSON.stringify({ ...entry, format: entryFormat, closed })], last);
      return true;
    } catch (error) {
      if (!isConflict(error)) throw error;
      return undefined;
    }
  });
  if (isStored === undefined)
    throw new TimedOutError(
      `the cancellation of job ${runId} could not be stored in topic ${journal.topic}; try again`,
    );
}
