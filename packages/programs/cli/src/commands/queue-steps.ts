/** The steps in `ottla queue job`, and `ottla queue signal`. */
import type { Admin, JobAdmin, JobStatus } from '@ottla/admin';
import { counted, messageOf, readJson, stringifyWithBigints } from '@ottla/base';
import type { CancelRunOptions, loadSteps, StepClients, StepInfo, StepJobInfo } from '@ottla/queue';
import { UsageError } from '../usage-error.ts';
import { type ClientFlags, clientOptionsOf, withAdmin } from './client-options.ts';

export interface SignalFlags extends ClientFlags {
  readonly value?: string;
  readonly id?: string;
}

/** `stepsOmitted` explains why the journal could not be read. */
export type ShownSteps = Partial<Pick<StepJobInfo, 'steps' | 'version' | 'waitsInSteps' | 'unusedSignals'>> & {
  readonly stepsOmitted?: string;
};

type StepTask<Result> = (tools: Awaited<ReturnType<typeof loadSteps>>, clients: StepClients) => Promise<Result>;

/** A user without the permission for the journal still sees the rest of the job. */
export function stepsOf(flags: ClientFlags, queue: string, job: JobStatus): Promise<ShownSteps> {
  return withSteps(flags, async ({ stepsOfJob }, clients) => {
    const { steps, version, waitsInSteps, unusedSignals } = await stepsOfJob(clients, queue, job);
    return { steps, version, waitsInSteps, ...(unusedSignals.length > 0 && { unusedSignals }) };
  }).catch((error: unknown) => ({ stepsOmitted: messageOf(error) }));
}

/** Resolves with false if the job has finished, or if there is none. */
export function sendSignal(
  admin: Admin,
  queue: string,
  jobId: string,
  name: string,
  flags: SignalFlags,
): Promise<boolean> {
  const signal = { name, value: flags.value === undefined ? undefined : parsedValue(flags.value), id: flags.id };
  return withClients(flags, admin, ({ signalJob }, clients) => signalJob(clients, queue, jobId, signal));
}

/** Resolves with false if the state of the job does not allow the change. */
export function changeRun(
  action: 'cancel' | 'promote',
  queue: string,
  id: string,
  flags: ClientFlags & Pick<CancelRunOptions, 'active' | 'cleanUp'>,
): Promise<boolean> {
  return withSteps(flags, async ({ cancelJob, promoteJob }, clients) => {
    if (action === 'cancel') return cancelJob(clients, queue, id, flags);
    const { wasDelayed, waitsInSteps } = await promoteJob(clients, queue, id);
    if (waitsInSteps === undefined) return wasDelayed;
    throw new Error(`job ${id} still waits for ${waitsInSteps}; promote ends only a delay or a backoff`);
  });
}

/** Resolves with the number of jobs, without their children in other queues. */
export function drainRuns(
  queue: string,
  flags: ClientFlags,
  options: NonNullable<Parameters<JobAdmin['drain']>[0]>,
): Promise<number> {
  return withSteps(flags, ({ drainJobs }, clients) => drainJobs(clients, queue, options));
}

/** Resolves with the number of jobs, without those that continue to wait in their steps. */
export function promoteRuns(queue: string, flags: ClientFlags): Promise<number> {
  return withSteps(flags, ({ promoteJobs }, clients) => promoteJobs(clients, queue));
}

function parsedValue(text: string): unknown {
  try {
    return readJson(text);
  } catch (error) {
    throw new UsageError(`--value is not JSON (${messageOf(error)}); a text needs its own quotes, as in '"yes"'`);
  }
}

function withSteps<Result>(flags: ClientFlags, use: StepTask<Result>): Promise<Result> {
  return withAdmin(flags, (admin) => withClients(flags, admin, use));
}

async function withClients<Result>(flags: ClientFlags, admin: Admin, use: StepTask<Result>): Promise<Result> {
  const options = clientOptionsOf(flags);
  const producer = new (await import('@ottla/producer')).Producer(options);
  try {
    return await use(await (await import('@ottla/queue')).loadSteps(), { options, admin, producer });
  } finally {
    await producer.close(0);
  }
}

/** What a step waits for, or how it has ended. */
export function detailsOf({ state, attempts = 1, until, signals, children, error, result }: StepInfo): string {
  const parts = [
    state !== 'completed' && signals !== undefined && `signal ${signals.join(' or ')}`,
    children !== undefined && `${children.ended} of ${counted(children.ids.length, 'job')} in ${children.queue} ended`,
    attempts > 1 && counted(attempts, 'attempt'),
    until !== undefined && `until ${until.toISOString()}`,
    error ?? (result !== undefined && stringifyWithBigints(result)),
  ];
  return parts.filter((part) => part !== false).join('; ') || '-';
}
