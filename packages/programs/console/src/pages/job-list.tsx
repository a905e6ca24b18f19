/** The jobs of a queue, in all states or in one. The address has the state, the order, the page and the opened job. */

import { type ReactNode, useState } from 'react';
import { go, linkWith, queryOf, useAddress } from '../address.ts';
import { type Reading, useApi } from '../api.ts';
import { cellCharsMax, pageRows } from '../limits.ts';
import { keyOf } from '../records/record.ts';
import type { RestResponse } from '../rest-types.ts';
import { visible } from '../text/bytes.ts';
import { count, second, sumOf, unknown } from '../text/format.ts';
import { zoned } from '../time-zone.ts';
import { Preview } from '../ui/code.tsx';
import { Form, Menu } from '../ui/fields.tsx';
import { Badge, Empty, Loaded } from '../ui/states.tsx';
import { type Column, Table } from '../ui/table.tsx';
import { JobDrawer, JobState, untilTitle } from './job.tsx';
import { type Job, JobActions, type QueueName, queueTarget } from './job-actions.tsx';
import { repeated } from './summaries.ts';

const completedMeaning =
  'are listed and counted only within the limits of keep.completed, and up to 16 MiB in each partition. The oldest go first';

const states = {
  ready: { title: 'Ready', meaning: 'wait for a worker' },
  active: { title: 'Active', meaning: 'are held by workers' },
  delayed: { title: 'Delayed', meaning: 'wait for their time, or for the end of a back-off' },
  blocked: { title: 'Blocked', meaning: 'wait for an earlier job with their key or id, or for a limit of their key' },
  dying: { title: 'Dying', meaning: 'have failed permanently, and their dead letters are not written yet' },
  dead: { title: 'Dead', meaning: 'have failed permanently, and can run again until keep.dead drops them' },
  completed: { title: 'Completed', meaning: completedMeaning },
};
type State = keyof typeof states;
const stateNames = Object.keys(states) as State[];

type JobPage = RestResponse<'listJobs'>;

interface JobListProps {
  readonly queue: RestResponse<'listQueues'>['queues'][number];
  /** False if the numbers of the queue lack a partition. */
  readonly hasCounts: boolean;
}

const orders = [
  ['finished', 'Last finished first'],
  ['added', 'Last added first'],
  ['partition', 'Oldest first, by partition'],
] as const;

export function JobList({ queue, hasCounts }: JobListProps): ReactNode {
  const { query } = useAddress();
  const state = stateNames.find((name) => name === query.get('state'));
  const hasEnded = state === 'dead' || state === 'completed';
  const offeredOrders = orders.filter(([name]) => hasEnded || name !== 'finished');
  const defaultOrder = hasEnded ? 'finished' : 'added';
  const order = offeredOrders.find(([name]) => name === query.get('order'))?.[0] ?? defaultOrder;
  const cursor = query.get('cursor') ?? undefined;
  const opened = query.get('job');
  const parameters = queryOf({
    newestFirst: String(order === 'added'),
    lastFinishedFirst: order === 'finished' ? 'true' : undefined,
    cursor,
    limit: pageRows,
  });
  const listed = repeated('state', state === undefined ? stateNames : [state]);
  const page = useJobPage(`${queueTarget(queue)}/jobs${parameters}&${listed}`);
  const next = page.data?.cursor;
  // A job is dying only for a moment, unless dead letters cannot be written.
  const isHidden: Partial<Record<State, boolean>> = {
    dying: queue.dying === 0,
    completed: queue.completed === undefined,
  };
  const offered = stateNames.filter((name) => name === state || isHidden[name] !== true);
  const tabOf = (name: State | undefined, title: string, jobs: number | undefined): ReactNode => (
    <button
      key={title}
      type="button"
      aria-pressed={name === state}
      onClick={() => go(linkWith({ state: name, cursor: undefined }))}
    >
      {title} <span className="count">{count(hasCounts ? jobs : undefined)}</span>
    </button>
  );
  return (
    <>
      <div className="toolbar" role="group" aria-label="States">
        {tabOf(undefined, 'All', sumOf(stateNames.map((name) => queue[name] ?? 0)))}
        {offered.map((name) => tabOf(name, states[name].title, queue[name]))}
      </div>
      <Form className="toolbar" run={(values) => go(linkWith({ job: values('job').trim() }))}>
        <input type="search" name="job" aria-label="Id of a job" placeholder="0-42, or a custom id" required />
        <button type="submit">Find</button>
        <Menu
          label="Order"
          className="last"
          value={order}
          choices={offeredOrders}
          onChoose={(next) => go(linkWith({ order: next, cursor: undefined }))}
        />
      </Form>
      {state !== undefined && (
        <p className="remark">
          {states[state].title} jobs {states[state].meaning}.
        </p>
      )}
      {state === undefined && (
        <p className="remark">
          Completed jobs{' '}
          {queue.completed === undefined ? 'are listed if the queue has the keep.completed option' : completedMeaning}.
        </p>
      )}
      <Loaded query={page}>
        {({ jobs }) =>
          jobs.length === 0 ? (
            <Empty
              title={`No ${cursor === undefined ? '' : 'further '}${state === undefined ? '' : `${state} `}jobs`}
            />
          ) : (
            <Table label="jobs" rows={jobs} keyOf={({ id }) => id} columns={columnsOf(queue, state)} />
          )
        }
      </Loaded>
      {(cursor ?? next) !== undefined && (
        <div className="toolbar foot">
          <button
            type="button"
            className="last"
            disabled={cursor === undefined}
            onClick={() => go(linkWith({ cursor: undefined }))}
          >
            First
          </button>
          <button type="button" disabled={next === undefined} onClick={() => go(linkWith({ cursor: next }))}>
            Next
          </button>
        </div>
      )}
      {opened !== null && <JobDrawer queue={queue} id={opened} />}
    </>
  );
}

/** New jobs push older ones off the page. The dialog of a row would close with it, so the page stands still while a dialog is open. */
function useJobPage(target: string): Reading<JobPage> {
  const reading = useApi<JobPage>(target);
  const [data, setData] = useState(reading.data);
  const isHeld = data !== undefined && document.querySelector('dialog[open]:not(.drawer)') !== null;
  if (data !== reading.data && !isHeld) setData(reading.data);
  return { ...reading, data };
}

function columnsOf(queue: QueueName, state: State | undefined): Column<Job>[] {
  const progressColumn: Column<Job> = ['Progress', ({ progress }) => shortened(JSON.stringify(progress)), 'wide'];
  const waitColumn: Column<Job> = ['Waits for', ({ waitsForText = unknown }) => waitsForText, 'wide'];
  const endColumn: Column<Job> = [zoned('Ended'), ({ finishedMs = -1 }) => second(finishedMs), 'number'];
  const actionsColumn: Column<Job> = ['Actions', (job) => <JobActions queue={queue} job={job} />, 'actions'];
  const first: Column<Job>[] = [
    ['Job', (job) => <JobName job={job} />, 'wide'],
    ['Data', (job) => <JobData job={job} />, 'wide'],
    ['Attempts', ({ attempts, attemptsMax }) => `${attempts} of ${attemptsMax}`, 'number'],
  ];
  if (state === undefined)
    return [
      ...first,
      ['State', (job) => <JobState state={job.state} />],
      ['Latest', (job) => shortened(latestOf(job)), 'wide'],
      [zoned('Added'), ({ addedMs = -1 }) => second(addedMs), 'number'],
      actionsColumn,
    ];
  if (state === 'completed')
    return [...first, ['Result', (job) => shortened(latestOf(job)), 'wide'], endColumn, actionsColumn];
  const errorColumn: Column<Job> = ['Last error', ({ error }) => shortened(error), 'wide'];
  if (state === 'dead') return [...first, errorColumn, endColumn, actionsColumn];
  return [
    ...first,
    errorColumn,
    state === 'active' ? progressColumn : waitColumn,
    [untilTitle(state), ({ untilMs = -1 }) => second(untilMs), 'number'],
    actionsColumn,
  ];
}

/** The error of a job, or else its result, its progress or the reason why it waits. */
function latestOf({ error, result, progress, waitsForText }: Job): string | undefined {
  const value = result === undefined ? progress : result;
  if (error !== undefined) return error;
  return value === undefined ? waitsForText && `waits for ${waitsForText}` : JSON.stringify(value);
}

function JobName({ job: { id, name, customId, priority, waitsFor } }: { readonly job: Job }): ReactNode {
  return (
    <>
      <div>
        <a className="name" href={linkWith({ job: id })}>
          {id}
        </a>{' '}
        {priority !== 'normal' && <Badge>{shortened(priority)}</Badge>}
        {waitsFor === 'cancellation' && <Badge tone="warning">cancelling</Badge>}
      </div>
      <small>{shortened([name, customId].filter(Boolean).join(' · '))}</small>
    </>
  );
}

function JobData({ job: { record } }: { readonly job: Job }): ReactNode {
  if (record === undefined) return unknown;
  return (
    <>
      <div>
        <Preview data={record} />
      </div>
      {record.key !== null && (
        <small>
          key <Preview data={keyOf(record)} />
        </small>
      )}
    </>
  );
}

function shortened(text: string = unknown): string {
  return visible(text.length > cellCharsMax ? `${text.slice(0, cellCharsMax)}…` : text);
}
