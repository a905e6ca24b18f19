/** One job of a queue: its details, and the actions on it. */

import type { ReactNode } from 'react';
import { go, link, linkWith } from '../address.ts';
import { path, send, useApi } from '../api.ts';
import type { RestAnswer, RestInput } from '../generated/rest-types.ts';
import { keyOf } from '../records/record.ts';
import { Headers } from '../records/record-table.tsx';
import { visible } from '../text/bytes.ts';
import { second, sentence, unknown } from '../text/format.ts';
import { Code, DataView } from '../ui/code.tsx';
import { Action, Dialog, QuickAction } from '../ui/dialog.tsx';
import { Facts } from '../ui/page.tsx';
import { Loaded, Notice } from '../ui/states.tsx';
import { Table } from '../ui/table.tsx';

export interface QueueName {
  readonly group: string;
  readonly topic: string;
}

export type Job = RestAnswer<'getJob'>;

interface JobProps {
  readonly queue: QueueName;
  readonly job: Job;
}

export const queueTarget = ({ group, topic }: QueueName): string => path`api/v1/queues/${group}/topics/${topic}`;
const jobTarget = (queue: QueueName, id: string): string => queueTarget(queue) + path`/jobs/${id}`;

/** The meaning of `untilMs` in this state. */
export function untilTitle(state: string): string {
  if (state === 'active') return 'Locked until (UTC)';
  return state === 'dead' ? 'Kept until (UTC)' : 'Until (UTC)';
}

/** `id` can also be a `customId`. */
export function JobDrawer({ queue, id }: { readonly queue: QueueName; readonly id: string }): ReactNode {
  const query = useApi<Job>(jobTarget(queue, id));
  return (
    <Dialog title={`Job ${id}`} kind="drawer" onClose={() => go(linkWith({ job: undefined }))}>
      <div className="fields">
        <Loaded query={query}>{(job) => <JobDetails key={job.id} queue={queue} job={job} />}</Loaded>
      </div>
    </Dialog>
  );
}

function JobDetails({ queue, job }: JobProps): ReactNode {
  const { id, state, record, duplicateOf } = job;
  const facts = Object.entries<ReactNode>({
    Id: id,
    'Custom id': job.customId && visible(job.customId),
    Name: job.name && visible(job.name),
    'Waits for': job.waitsForText,
    [untilTitle(state)]: job.untilMs && second(job.untilMs),
    'Last error': job.error && visible(job.error),
    'Duplicate of': duplicateOf && <a href={linkWith({ job: duplicateOf })}>{duplicateOf}</a>,
    'Added (UTC)': job.addedMs && second(job.addedMs),
    'Ended (UTC)': job.finishedMs && second(job.finishedMs),
  });
  return (
    <>
      <Facts
        of={{ State: state, Attempts: `${job.attempts} of ${job.attemptsMax}`, Priority: visible(job.priority) }}
      />
      <Facts look="lines" of={Object.fromEntries(facts.filter(([, value]) => value !== undefined))} />
      <div className="toolbar">
        {record && (
          <a href={link(['topics', queue.topic, 'records'], { record: id.replace('-', ':') })}>Record in the topic</a>
        )}
        <span className="last">
          <JobActions queue={queue} job={job} />
        </span>
      </div>
      <Failures job={job} />
      {job.progress !== undefined && <DataView title="Progress" data={{ value: JSON.stringify(job.progress) }} />}
      {job.checkpoint !== undefined && <DataView title="Checkpoint" data={{ value: JSON.stringify(job.checkpoint) }} />}
      {job.result !== undefined && <DataView title="Result" data={{ value: JSON.stringify(job.result) }} />}
      {record === undefined ? (
        <Notice>The topic does not have the record of this job any more, or cannot read it.</Notice>
      ) : (
        <>
          <DataView title="Key" data={keyOf(record)} />
          <DataView title="Data" data={record} />
          <Headers headers={record.headers} />
        </>
      )}
    </>
  );
}

function Failures({ job: { stack, failures, failuresOmitted } }: { readonly job: Job }): ReactNode {
  return (
    <>
      {failuresOmitted !== undefined && <Notice>{sentence(failuresOmitted)}</Notice>}
      {stack !== undefined && (
        <section className="data" aria-label="Stack trace">
          <header>
            <h3>Stack trace</h3>
          </header>
          <Code text={stack} />
        </section>
      )}
      {failures !== undefined && (
        <section className="data" aria-label="Failed attempts">
          <header>
            <h3>Failed attempts</h3>
          </header>
          <Table
            label="attempts"
            rows={[...failures.entries()]}
            keyOf={([index]) => index}
            columns={[
              ['Attempt', ([, { attempt }]) => attempt, 'number'],
              ['Time (UTC)', ([, { atMs }]) => second(atMs), 'number'],
              ['Worker', ([, { worker = unknown }]) => visible(worker), 'wide'],
              ['Error', ([, { error }]) => visible(error), 'wide'],
            ]}
          />
        </section>
      )}
    </>
  );
}

/** The actions that the state of the job allows. That state may have changed since it was read. */
export function JobActions({ queue, job: { id, state, waitsFor } }: JobProps): ReactNode {
  const target = jobTarget(queue, id);
  const change =
    (done: 'promoted' | 'redriven' | 'cancelled', route: string, body?: RestInput<'redrive'>) =>
    async (): Promise<string> => {
      const response = await send<RestAnswer<'cancelJob'> & RestAnswer<'promoteJob'> & RestAnswer<'redrive'>>(
        'POST',
        route,
        { body },
      );
      if (response[done]) return `Job ${id} was ${done}.`;
      throw new Error(`Job ${id} was not ${done}, because it is ${(await send<Job>('GET', target)).state} now.`);
    };
  const redrive = change('redriven', path`api/v1/queues/${queue.group}/redrive`, { topic: queue.topic, job: id });
  const about = `job ${id}`;
  return (
    <>
      {state === 'delayed' && (
        <QuickAction label="Promote" about={about} look="quiet" run={change('promoted', `${target}/promote`)} />
      )}
      {state === 'dead' && <QuickAction label="Redrive" about={about} look="quiet" run={redrive} />}
      {['ready', 'delayed', 'blocked', 'dead'].includes(state) && (
        <Action
          label="Cancel"
          about={about}
          look="quiet danger"
          title={`Cancel job ${id}`}
          submit="Cancel the job"
          dismiss="Keep the job"
          loss={`No worker of ${queue.group} gets this job, and it cannot be redriven. Its record stays in the topic.`}
          run={change('cancelled', `${target}/cancel`)}
        />
      )}
      {state === 'active' && waitsFor !== 'cancellation' && (
        <Action
          label="Cancel"
          about={about}
          look="quiet danger"
          title={`Cancel job ${id}`}
          submit="Cancel the job"
          dismiss="Keep the job"
          loss="This aborts the signal of its handler, and the job ends as cancelled when the handler stops. What it has done so far is not undone."
          run={change('cancelled', `${target}/cancel?active=true`)}
        />
      )}
    </>
  );
}
