/** The steps of a job for `getJob`. */
import type { JobState, JobStatus } from '@ottla/admin';
import { counted } from '@ottla/base';
import type { Begun, Done, UnreadablePart } from '../journal/entries.ts';
import type { Journal } from '../journal/journal.ts';
import { unreadablePart } from '../journal/kept-results.ts';
import type { StepInfo, StepJobInfo } from '../step-job.ts';
import { RunLog } from './run-log.ts';
import type { RunState } from './run-state.ts';

/** The waits that a sentence names. It counts the others. */
const namedWaitsMax = 3;

export type RunDescription = Pick<StepJobInfo, 'steps' | 'version' | 'waitsInSteps' | 'unusedSignals'>;

export function describeRun(
  journal: Journal,
  runId: string,
  job: Pick<JobStatus, 'state' | 'waitsFor'>,
): Promise<RunDescription> {
  return describeLog(new RunLog(journal, runId), job, { listsSignals: true });
}

/** Reads the journal and the inbox of a new `RunLog`. Without `listsSignals`, it reads the inbox only if a step depends on it. */
export async function describeLog(
  log: RunLog,
  { state: jobState, waitsFor }: Pick<JobStatus, 'state' | 'waitsFor'>,
  { listsSignals }: { readonly listsSignals: boolean },
): Promise<RunDescription> {
  // A failed step that a redrive would repeat is still shown as failed, until it has another entry.
  const latest = new Map<string, Begun | Done>();
  await log.readJournal((entry) => 'name' in entry && latest.set(entry.name, entry));
  if (listsSignals || log.state.usesInbox) await log.readInbox();
  const steps = [...latest.values()].map((entry) => infoOf(log.state, entry, jobState));
  // After an error of its handler, a job waits for its own backoff.
  const waits =
    jobState === 'delayed' && waitsFor !== 'backoff'
      ? steps.filter(({ state }) => state === 'waiting').map(wordsOfWait)
      : [];
  const others = waits.length > namedWaitsMax ? [`${waits.length - namedWaitsMax} more`] : [];
  const waitsInSteps = waits.length === 0 ? undefined : [...waits.slice(0, namedWaitsMax), ...others].join(', and ');
  return { steps, version: log.state.versions.first, waitsInSteps, unusedSignals: log.state.unusedSignals() };
}

function stateOfOpenCall({ running }: Begun, jobState: JobState): StepInfo['state'] {
  if (jobState === 'cancelled') return 'cancelled';
  if (jobState === 'completed' || jobState === 'failed' || jobState === 'finished') return 'abandoned';
  if (running === undefined) return 'waiting';
  return jobState === 'active' ? 'running' : 'abandoned';
}

function infoOf(state: RunState, entry: Begun | Done, jobState: JobState): StepInfo {
  const { name, kind } = entry;
  const isCancelled = entry.type === 'done' && entry.cancelled === true;
  const error = isCancelled ? undefined : entry.error;
  const attempts = (entry.type === 'begun' ? entry.running : undefined) ?? entry.attempts;
  const { signals, children } = state.begun(name) ?? {};
  const ended = state.childOutcomes(name).filter((outcome) => outcome !== undefined).length;
  const common = {
    name,
    kind,
    startedAt: new Date(entry.startedMs),
    ...(attempts !== undefined && { attempts }),
    ...(error !== undefined && { error: error.message, stack: error.stack }),
    ...(signals !== undefined && { signals }),
    ...(kind === 'start' && children !== undefined && { started: { queue: children.queue, ids: children.ids } }),
    ...(kind !== 'start' &&
      children !== undefined && {
        children: {
          queue: children.queue,
          ids: children.ids,
          ended: entry.type === 'done' && !isCancelled ? children.ids.length : ended,
        },
      }),
  };
  if (entry.type === 'begun') {
    const openState = stateOfOpenCall(entry, jobState);
    const untilMs = openState === 'waiting' ? entry.untilMs : undefined;
    return { ...common, state: openState, ...(untilMs !== undefined && { until: new Date(untilMs) }) };
  }
  if (isCancelled) return { ...common, state: 'cancelled', finishedAt: new Date(entry.finishedMs) };
  const lost = unreadablePart(entry.lost);
  const hasTimedOut = kind === 'waitFor' && entry.used === undefined;
  return {
    ...common,
    state: error !== undefined ? 'failed' : hasTimedOut ? 'timedOut' : 'completed',
    finishedAt: new Date(entry.finishedMs),
    ...(entry.value !== undefined && { result: entry.value }),
    ...(lost !== undefined && { error: whyNotListed(lost) }),
  };
}

function whyNotListed({ string, reason }: UnreadablePart): string {
  if (string === undefined) return `its result is not kept in full: ${reason}`;
  return `its result is a string of ${string.chars} characters, which only the handler gets`;
}

/** The words that follow "waits for". */
export function wordsOfWait({
  name,
  kind,
  signals,
  children,
}: Pick<StepInfo, 'name' | 'kind' | 'signals' | 'children'>): string {
  if (signals !== undefined) return `the signal ${signals.join(' or ')}`;
  if (children !== undefined)
    return `${children.ids.length - children.ended} of ${counted(children.ids.length, 'job')} in ${children.queue}`;
  return kind === 'sleep' ? `the end of the sleep ${name}` : `the next attempt of step ${name}`;
}
