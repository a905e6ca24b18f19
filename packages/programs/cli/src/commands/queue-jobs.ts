/** `ottla queue jobs, job, cancel, promote, drain, remove-dead, signal`. */

import {
  type DrainableJobState,
  drainableJobStates,
  drainedStatesOf,
  type JobAdmin,
  type JobDescription,
  jobWaitReasons,
  type ListableJobState,
  listableJobStates,
  type QueueDescription,
} from '@ottla/admin';
import { counted, stringifyWithBigints } from '@ottla/base';
import type { StepInfo } from '@ottla/queue';
import { type Command, InvalidArgumentError, Option } from 'commander';
import { wholeNumber } from '../input/typed-values.ts';
import { durationText } from '../output/duration-text.ts';
import { notice, printJson, printLines } from '../output/print.ts';
import { UsageError } from '../usage-error.ts';
import { type ClientFlags, type Columns, clientCommand, print, printOutcome, withAdmin } from './client-options.ts';
import {
  changeRun,
  detailsOf,
  drainRuns,
  promoteRuns,
  type ShownSteps,
  type SignalFlags,
  sendSignal,
  stepsOf,
} from './queue-steps.ts';

interface JobFlags extends ClientFlags {
  readonly topic?: string;
}

interface ListFlags extends JobFlags {
  readonly state?: readonly ListableJobState[];
  readonly newest?: boolean;
  readonly lastFinished?: boolean;
  readonly limit?: number;
  readonly cursor?: string;
}

interface BulkFlags extends JobFlags {
  readonly state?: readonly DrainableJobState[];
  readonly delayed?: boolean;
  readonly execute?: boolean;
}

interface BulkResult {
  readonly group: string;
  readonly jobs: number;
  readonly executed: boolean;
}

interface ChangeFlags extends JobFlags {
  readonly active?: boolean;
  readonly cleanUp?: boolean;
}

export function addJobCommands(queue: Command): void {
  const command = (name: string, description: string): Command =>
    clientCommand(queue, name)
      .description(description)
      .option('--topic <name>', "the queue's topic; required if the group reads several topics");
  command('jobs <group>', 'list jobs, and show when each one ran, or why and until when it is waiting')
    .addOption(stateOption('list the jobs in these states (default: ready, or all with --newest)', listableJobStates))
    .option('--newest', 'start with the job that was added last')
    .addOption(
      new Option('--last-finished', 'list dead and completed jobs, starting with the one that finished last').conflicts(
        'newest',
      ),
    )
    .option('--limit <count>', 'the maximum number of jobs to list, up to 1000 (default: 100)', wholeNumber(1))
    .option('--cursor <cursor>', 'continue from the cursor that an earlier listing printed')
    .action(list);
  command(
    'job <group> <id>',
    'show one job, with its steps, failed attempts and stack trace; <id> is a job id such as 0-42, or a customId',
  ).action(show);
  clientCommand(queue, 'signal <group> <id> <name>')
    .description('send a signal to a job with steps')
    .option('--value <json>', 'the value of the signal')
    .option('--id <id>', 'the job gets only the first signal with this id and name, so you can repeat the command')
    .action(signal);
  command('cancel <group> <id>', 'cancel a ready, delayed, blocked or dead job')
    .option(
      '--active',
      'cancel the job even if it is running: its signal is aborted, and it is cancelled once its handler stops',
    )
    .option('--clean-up', 'for a job with steps: let its handler undo its work first')
    .action((group: string, id: string, flags: ChangeFlags) => change('cancel', group, id, flags));
  command('promote <group> [id]', 'run a delayed job now, instead of waiting for its delay or backoff')
    .addOption(
      stateOption('in place of an id: count the jobs in this state, and promote them with --execute', ['delayed']),
    )
    .option('--execute', 'promote the jobs')
    .action(promote);
  command('drain <group>', 'count the ready and blocked jobs, and cancel them with --execute')
    .option('--delayed', 'include delayed jobs')
    .addOption(stateOption('remove the jobs in exactly these states', drainableJobStates).conflicts('delayed'))
    .option('--execute', 'cancel the jobs')
    .action(drain);
  command(
    'remove-dead <group>',
    'count the dead jobs, and remove them with --execute; their dead-letter records are kept',
  )
    .option('--execute', 'remove the jobs')
    .action(removeDead);
}

/** Several states are separated by commas, or the option is repeated. */
function stateOption(description: string, allowed: readonly string[]): Option {
  return new Option('--state <states>', `${description}: ${allowed.join(', ')}`).argParser(
    (text, earlier: readonly string[] | undefined) => {
      const states = text.split(',');
      if (states.every((state) => allowed.includes(state))) return [...new Set([...(earlier ?? []), ...states])];
      throw new InvalidArgumentError(`Allowed choices are ${allowed.join(', ')}.`);
    },
  );
}

function withJobs<Result>(
  group: string,
  flags: JobFlags,
  use: (jobs: JobAdmin, queue: QueueDescription) => Promise<Result>,
): Promise<Result> {
  return withAdmin(flags, async ({ queues }) => {
    const [queue, other] =
      flags.topic === undefined ? await queues.describe(group) : [await queues.describeTopic(group, flags.topic)];
    if (queue === undefined || other !== undefined)
      throw new UsageError(`group ${group} reads several topics; name one with --topic`);
    return use(queues.jobs(group, queue.topic), queue);
  });
}

const waitOf = ({ waitsFor, waitsInSteps }: JobDescription): string | undefined =>
  waitsInSteps ?? (waitsFor && jobWaitReasons[waitsFor]);

const waitColumns: Columns<JobDescription> = {
  'waits for': (job) => oneLine(waitOf(job) ?? '-'),
  until: ({ until }) => until?.toISOString() ?? '-',
  'last error': ({ error = '-' }) => oneLine(error),
};

const completedColumns: Columns<JobDescription> = {
  completed: ({ finishedAt }) => finishedAt?.toISOString() ?? '-',
  result: ({ result, error = '-' }) => oneLine(result === undefined ? error : stringifyWithBigints(result)),
};

const timeColumns: Columns<JobDescription> = {
  state: ({ state }) => state,
  added: ({ addedAt }) => addedAt?.toISOString() ?? '-',
  started: ({ startedAt }) => startedAt?.toISOString() ?? '-',
  ran: ({ startedAt, finishedAt }) => spanText(startedAt, finishedAt),
  details: (job) => {
    const { result, error } = job;
    const wait = job.waitsFor && `waits for ${waitOf(job)}`;
    return oneLine(error ?? wait ?? (result === undefined ? '-' : stringifyWithBigints(result)));
  },
};

function spanText(start: Date | undefined, end: Date | undefined): string {
  if (start === undefined || end === undefined) return '-';
  const ms = end.getTime() - start.getTime();
  return ms < 10_000 ? `${ms} ms` : durationText(ms);
}

async function list(group: string, flags: ListFlags): Promise<void> {
  const { newest = false, lastFinished = false, state: states = defaultStates(flags) } = flags;
  const stateColumns = states[0] === 'completed' ? completedColumns : waitColumns;
  const { jobs, cursor } = await withJobs(group, flags, (admin) =>
    admin.list(states, {
      cursor: flags.cursor,
      limit: flags.limit,
      newestFirst: newest,
      lastFinishedFirst: lastFinished,
    }),
  );
  if (flags.json === true) {
    printJson({ jobs: jobs.map(jsonOf), cursor: cursor ?? null });
    return;
  }
  const which = states === listableJobStates ? '' : `${states.join(' or ')} `;
  if (jobs.length === 0) printLines(`there are no ${flags.cursor === undefined ? '' : 'further '}${which}jobs`);
  else
    print<JobDescription>(flags, jobs, {
      id: ({ id }) => id,
      name: ({ name = '-' }) => oneLine(name),
      key: ({ record }) => oneLine(textOf(record?.key) ?? '-'),
      attempts: ({ attempts, attemptsMax }) => `${attempts}/${attemptsMax}`,
      ...(lastFinished && { finished: ({ finishedAt }) => finishedAt?.toISOString() ?? '-' }),
      ...(newest || lastFinished || states.length > 1 ? timeColumns : stateColumns),
    });
  if (cursor !== undefined) notice(`more may follow; continue with --cursor ${cursor}`);
}

function defaultStates({ newest, lastFinished }: ListFlags): readonly ListableJobState[] {
  if (lastFinished === true) return ['dead', 'completed'];
  return newest === true ? listableJobStates : ['ready'];
}

async function show(group: string, id: string, flags: JobFlags): Promise<void> {
  const [job, run] = await withJobs(group, flags, async (jobs, { hasSteps }): Promise<[JobDescription, ShownSteps]> => {
    const found = await existing(jobs, group, id);
    // The checkpoint of a job with steps is the length of its journal.
    return hasSteps === true ? [{ ...found, checkpoint: undefined }, await stepsOf(flags, group, found)] : [found, {}];
  });
  const { stack: _stack, failures: _failures, ...brief } = job;
  const { steps = [], waitsInSteps, ...aboutSteps } = run;
  const fields = Object.entries<unknown>({
    ...jsonOf(brief),
    waitsFor: job.waitsFor && jobWaitReasons[job.waitsFor],
    // The delay of such a job ends at its next check of its signals, and its steps show how long it really waits.
    ...(waitsInSteps !== undefined && { waitsFor: waitsInSteps, until: undefined }),
    ...aboutSteps,
  });
  const lines = fields.flatMap(([name, value]) =>
    value === undefined || value === null ? [] : [`${name.padEnd(12)} ${lineOf(value)}`],
  );
  printOutcome(flags, [...lines, ...failureLines(job)], { ...jsonOf(job), ...run });
  if (flags.json !== true && job.state === 'finished')
    notice('this job has ended, and the queue keeps no outcome of it; keep.completed keeps outcomes and attempts');
  if (flags.json === true || steps.length === 0) return;
  printLines('');
  print<StepInfo>(flags, steps, {
    step: ({ name }) => oneLine(name),
    kind: ({ kind }) => kind,
    state: ({ state }) => (state === 'timedOut' ? 'timed out' : state),
    started: ({ startedAt }) => startedAt.toISOString(),
    took: ({ startedAt, finishedAt }) => spanText(startedAt, finishedAt),
    details: (step) => oneLine(detailsOf(step), 100),
  });
}

async function signal(group: string, id: string, name: string, flags: SignalFlags): Promise<void> {
  await withAdmin(flags, async (admin) => {
    if (await sendSignal(admin, group, id, name, flags)) return;
    const { state } = await existing(admin.queues.jobs(group, group), group, id);
    throw new Error(
      ['active', 'delayed', 'ready'].includes(state)
        ? `job ${id} has stopped accepting signals`
        : `job ${id} is ${state}, so it takes no more signals`,
    );
  });
  printOutcome(flags, `sent signal ${name} to job ${id} of ${group}`, { group, id, name, signalled: true });
}

function failureLines({ failures = [], stack }: JobDescription): string[] {
  const attempts = failures.map(({ attempt, startedAt, at, worker = 'an unknown worker', error }) => {
    const ran = startedAt === undefined ? '' : `after ${spanText(startedAt, at)} `;
    return lineOf(`  ${attempt}  ${at.toISOString()}  ${ran}on ${worker}: ${error}`);
  });
  return [
    ...(attempts.length === 0 ? [] : ['', 'failed attempts', ...attempts]),
    ...(stack === undefined ? [] : ['', 'stack trace', ...stack.split('\n').map((line) => lineOf(`  ${line}`))]),
  ];
}

async function change(action: 'cancel' | 'promote', group: string, id: string, flags: ChangeFlags): Promise<void> {
  const [done, states] =
    action === 'cancel' ? ['cancelled', 'ready, delayed, blocked or dead'] : ['promoted', 'delayed'];
  await withJobs(group, flags, async (jobs, { hasSteps }) => {
    if (flags.cleanUp === true && hasSteps !== true)
      throw new UsageError(`--clean-up needs a queue with steps, and ${group} has none`);
    const changeJob = (): Promise<boolean> =>
      action === 'cancel' ? jobs.cancel(id, { active: flags.active }) : jobs.promote(id);
    if (await (hasSteps === true ? changeRun(action, group, id, flags) : changeJob())) {
      if (flags.active === true && (await jobs.get(id, { record: false }))?.state === 'active')
        notice(`job ${id} stays active until its handler stops`);
      if (flags.cleanUp === true) notice(`job ${id} is cancelled when its handler has cleaned up`);
      return;
    }
    const { state } = await existing(jobs, group, id);
    const advice = action === 'cancel' && state === 'active' ? '; add --active to abort its handler' : '';
    throw new Error(`job ${id} is ${state}; only a ${states} job can be ${done}${advice}`);
  });
  printOutcome(flags, `${done} job ${id} of ${group}`, { group, id, [done]: true });
}

async function promote(group: string, id: string | undefined, flags: BulkFlags): Promise<void> {
  const { state, execute: executed = false } = flags;
  if ((id === undefined) === (state === undefined))
    throw new UsageError('either give the id of a job, or pass --state delayed for all delayed jobs');
  if (id !== undefined) return change('promote', group, id, flags);
  const jobs = await withJobs(group, flags, async (admin, { delayed, hasSteps }) => {
    if (!executed) return delayed;
    return hasSteps === true ? promoteRuns(group, flags) : admin.promote({ state: 'delayed' });
  });
  printBulk(flags, { group, jobs, executed }, ['promote', 'promoted']);
}

async function drain(group: string, flags: BulkFlags): Promise<void> {
  const { delayed, state, execute: executed = false } = flags;
  const [verb, done] = state === undefined ? ['cancel', 'cancelled'] : ['remove', 'removed'];
  const onProgress = (count: number): void => notice(`${done} ${counted(count, 'job')} so far`);
  const options = { delayed, state, onProgress };
  const jobs = await withJobs(group, flags, async (admin, queue) => {
    if (!executed) return drainedStatesOf(options).reduce((sum, one) => sum + (queue[one] ?? 0), 0);
    return queue.hasSteps === true ? drainRuns(group, flags, options) : admin.drain(options);
  });
  printBulk(flags, { group, jobs, executed }, [verb, done]);
}

async function removeDead(group: string, flags: JobFlags & { readonly execute?: boolean }): Promise<void> {
  const { execute: executed = false } = flags;
  const jobs = await withJobs(group, flags, (admin, { dead }) =>
    executed ? admin.removeDead() : Promise.resolve(dead),
  );
  printBulk(flags, { group, jobs, executed }, ['remove', 'removed'], 'dead job');
}

function printBulk(flags: JobFlags, result: BulkResult, [verb, done]: readonly [string, string], noun = 'job'): void {
  const what = `${counted(result.jobs, noun)} of ${result.group}`;
  const text = result.executed ? `${done} ${what}` : `nothing was changed; add --execute to ${verb} ${what}`;
  printOutcome(flags, text, result);
}

async function existing(jobs: JobAdmin, group: string, id: string): Promise<JobDescription> {
  const job = await jobs.get(id);
  if (job === undefined)
    throw new Error(
      (await jobs.whyGone(id)) ??
        `queue ${group} has no job ${id}; "ottla queue jobs ${group}" lists its jobs. If the job has ended, the queue keeps no outcome of it; keep.completed sets how long it does`,
    );
  return job;
}

function jsonOf({ record, ...status }: JobDescription): object {
  const headers = record && Object.fromEntries(record.headers.map(({ key, value }) => [key, textOf(value)]));
  return { ...status, key: textOf(record?.key), value: textOf(record?.value), valueBytes: record?.valueBytes, headers };
}

function textOf(bytes: Uint8Array | null = null): string | null {
  return bytes && new TextDecoder().decode(bytes);
}

function lineOf(value: unknown): string {
  if (value instanceof Date) return value.toISOString();
  return typeof value === 'string' ? value.replace(/\p{Cc}+/gu, ' ') : stringifyWithBigints(value);
}

function oneLine(text: string, charsMax = 60): string {
  return lineOf(text.length > charsMax ? `${text.slice(0, charsMax - 1)}…` : text);
}
