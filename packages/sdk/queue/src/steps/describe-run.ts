/** The steps of a job for `getJob`. */
import type { JobState } from '@ottla/admin';
import { counted } from '@ottla/base';
import type { Begun, Done } from '../journal/entries.ts';
import type { Journal } from '../journal/journal.ts';
import type { StepInfo, StepJobInfo } from '../step-job.ts';
import { RunLog } from './run-log.ts';
import type { RunState } from './run-state.ts';

/** The waits that a sentence names. It counts the others. */
const namedWaitsMax = 3;

export async function describeRun(
  journal: Journal,
  runId: string,
  jobState: JobState,
): Promise<Pick<StepJobInfo, 'steps' | 'version' | 'waitsInSteps'>> {
  const log = new RunLog(journal, runId, 0);
  // A failed step that a redrive would repeat is still shown as failed, until it has another entry.
  const latest = new Map<string, Begun | Done>();
  await log.readJournal((entry) => 'name' in entry && latest.set(entry.name, entry));
  if ([...latest.values()].some(({ kind }) => kind === 'children')) await log.readInbox();
  const steps = [...latest.values()].map((entry) => infoOf(log.state, entry));
  const waits = jobState === 'delayed' ? steps.filter(({ state }) => state === 'waiting').map(wordsOf) : [];
  const others = waits.length > namedWaitsMax ? [`${waits.length - namedWaitsMax} more`] : [];
  const waitsInSteps = waits.length === 0 ? undefined : [...waits.slice(0, namedWaitsMax), ...others].join(', and ');
  return { steps, version: log.state.versions.first, waitsInSteps };
}

function infoOf(state: RunState, entry: Begun | Done): StepInfo {
  const { name, kind, attempts, error } = entry;
  const { signals, children } = state.begun(name) ?? {};
  const ended = state.childOutcomes(name).filter((outcome) => outcome !== undefined).length;
  const common = {
    name,
    kind,
    startedAt: new Date(entry.startedMs),
    ...(attempts !== undefined && { attempts }),
    ...(error !== undefined && { error: error.message, stack: error.stack }),
    ...(signals !== undefined && { signals }),
    ...(children !== undefined && {
      children: {
        queue: children.queue,
        ids: children.ids,
        ended: entry.type === 'done' ? children.ids.length : ended,
      },
    }),
  };
  if (entry.type === 'begun')
    return { ...common, state: 'waiting', ...(entry.untilMs !== undefined && { until: new Date(entry.untilMs) }) };
  const lost = entry.lost?.find(({ primitive }) => primitive === undefined);
  const hasTimedOut = kind === 'waitFor' && entry.used === undefined;
  return {
    ...common,
    state: error !== undefined ? 'failed' : hasTimedOut ? 'timedOut' : 'completed',
    finishedAt: new Date(entry.finishedMs),
    ...(entry.value !== undefined && { result: entry.value }),
    ...(lost !== undefined && { error: `its result is not kept in full: ${lost.reason}` }),
  };
}

function wordsOf({ name, kind, signals, children }: StepInfo): string {
  if (signals !== undefined) return `the signal ${signals.join(' or ')}`;
  if (children !== undefined)
    return `${children.ids.length - children.ended} of ${counted(children.ids.length, 'job')} in ${children.queue}`;
  return kind === 'sleep' ? `the end of the sleep ${name}` : `the next attempt of step ${name}`;
}
