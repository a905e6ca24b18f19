/** Promotes a job with steps. Waking it is not enough, because the journal has the end of each backoff. */
import type { JobStatus } from '@ottla/admin';
import type { AbortOptions } from '@ottla/client-core';
import { isConflict } from '../journal/journal.ts';
import type { Journals } from '../journal/journals.ts';
import { runIdOf } from '../records/step-values.ts';
import { changeEach } from './change-each.ts';
import { describeLog, type RunDescription } from './describe-run.ts';
import { RunLog } from './run-log.ts';

export interface Promotion {
  readonly wasDelayed: boolean;
  /** Set if the job only continues to wait: the words that follow "waits for". */
  readonly waitsInSteps?: string | undefined;
}

export async function promoteRun(journals: Journals, queue: string, id: string): Promise<Promotion> {
  const jobs = journals.parts.admin.queues.jobs(queue, queue);
  const job = await jobs.get(id, { record: false });
  // Behind an open transaction, a delayed job is unknown or ready, and `promote` waits for it.
  if (job?.state !== 'delayed') return { wasDelayed: await jobs.promote(id) };
  return promoteDelayed(journals, queue, job, { wakesIdle: true });
}

async function promoteDelayed(
  journals: Journals,
  queue: string,
  job: JobStatus,
  { wakesIdle }: { readonly wakesIdle: boolean },
): Promise<Promotion> {
  const { admin, platform } = journals.parts;
  const jobs = admin.queues.jobs(queue, queue);
  const log = new RunLog(journals.of(queue), runIdOf(jobs.knownLife, job.id));
  // The job's own `waitsInSteps` is missing or outdated if its partition had no room for the checkpoint.
  const run = await describeLog(log, job, { listsSignals: false });
  const { steps, waitsInSteps } = run;
  const untilMs = platform.clock.wallMs();
  const retries = steps.flatMap(({ name, kind, state }) =>
    kind === 'step' && state === 'waiting' ? (log.state.begun(name) ?? []) : [],
  );
  if (!wakesIdle && retries.length === 0 && log.state.endsWithWait && isIdle(run, untilMs))
    return { wasDelayed: true, waitsInSteps };
  for (const begun of retries) log.write({ ...begun, untilMs, promoted: true });
  try {
    await log.stored;
  } catch (error) {
    if (!isConflict(error)) throw error;
    // A worker has the job now.
    return { wasDelayed: false };
  }
  return { wasDelayed: await jobs.promote(log.runId), waitsInSteps: retries.length > 0 ? undefined : waitsInSteps };
}

/** Whether nothing has happened to the waits of a job, so that a worker would only replay and postpone it. */
function isIdle({ steps, waitsInSteps, unusedSignals }: RunDescription, nowMs: number): boolean {
  const hasEvent = steps.some(
    ({ state, until, children }) =>
      state === 'waiting' && ((until?.getTime() ?? Infinity) <= nowMs || (children?.ended ?? 0) > 0),
  );
  return waitsInSteps !== undefined && unusedSignals.length === 0 && !hasEvent;
}

/** Promotes all delayed jobs. Resolves with their number, without those that continue to wait in their steps. */
export function promoteRuns(journals: Journals, queue: string, options: AbortOptions = {}): Promise<number> {
  const promote = async (job: JobStatus): Promise<boolean> => {
    const { wasDelayed, waitsInSteps } = await promoteDelayed(journals, queue, job, { wakesIdle: false });
    return wasDelayed && waitsInSteps === undefined;
  };
  return changeEach(journals.parts.admin.queues.jobs(queue, queue), 'delayed', promote, options);
}
