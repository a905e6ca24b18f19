/** The life of a job as steps: how long it waited, and how long each attempt ran. */
import type { RestResponse } from '../rest-types.ts';

type Job = Pick<RestResponse<'getJob'>, 'state' | 'attempts' | 'addedMs' | 'startedMs' | 'finishedMs' | 'failures'>;

export interface Step {
  readonly kind: 'wait' | 'run' | 'failure';
  readonly title: string;
  readonly startMs: number | undefined;
  /** Undefined if the start or the end is unknown. */
  readonly ms: number | undefined;
  readonly worker?: string | undefined;
  readonly error?: string;
}

interface Attempt extends Omit<Step, 'ms'> {
  readonly number: number;
  readonly endMs: number | undefined;
}

/** The producer, the node and the browser have their own clocks, so an end can be before its start. */
function between(startMs: number | undefined, endMs: number | undefined): number | undefined {
  return startMs === undefined || endMs === undefined ? undefined : Math.max(0, endMs - startMs);
}

export function timelineOf(job: Job, nowMs: number): Step[] {
  const steps: Step[] = [];
  let previous = { number: 0, endMs: job.addedMs };
  const addWait = (title: string, endMs: number | undefined): void => {
    const ms = between(previous.endMs, endMs);
    if (ms !== undefined) steps.push({ kind: 'wait', title, startMs: previous.endMs, ms });
  };
  for (const { number, endMs, ...attempt } of attemptsOf(job, nowMs)) {
    // A node keeps only the last failed attempts. The time of the others must not look like a wait.
    addWait(number > previous.number + 1 ? 'Earlier attempts and waits' : 'Waited', attempt.startMs);
    steps.push({ ...attempt, ms: between(attempt.startMs, endMs) });
    previous = { number, endMs };
  }
  const hasGap = job.attempts > previous.number;
  if (['ready', 'delayed', 'blocked'].includes(job.state))
    addWait(hasGap ? 'Earlier attempts and waits' : 'Waiting', nowMs);
  return steps;
}

function attemptsOf({ state, attempts, startedMs, finishedMs, failures = [] }: Job, nowMs: number): Attempt[] {
  const failed = failures.map(
    ({ attempt, startedMs: startMs, atMs, worker, error }): Attempt => ({
      kind: 'failure',
      title: `Attempt ${attempt} failed`,
      number: attempt,
      startMs,
      endMs: atMs,
      worker,
      error,
    }),
  );
  const last = { kind: 'run', number: attempts, startMs: startedMs } as const;
  if (state === 'active') return [...failed, { ...last, title: `Attempt ${attempts} is running`, endMs: nowMs }];
  if (state === 'completed') return [...failed, { ...last, title: `Attempt ${attempts} completed`, endMs: finishedMs }];
  // The last attempt of any other job is among the failures, unless it was cancelled or the node has dropped them.
  const isUnlisted = startedMs !== undefined && finishedMs !== undefined && startedMs > (failures.at(-1)?.atMs ?? 0);
  return isUnlisted ? [...failed, { ...last, title: `Attempt ${attempts}`, endMs: finishedMs }] : failed;
}
