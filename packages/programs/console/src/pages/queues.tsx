/** Queues: share groups, with the numbers of their jobs. */

import type { ReactNode } from 'react';
import { go, link, useAddress } from '../address.ts';
import { path, send, useApi } from '../api.ts';
import { journalTopicOf } from '../generated/dead-letter-name.ts';
import type { RestInput, RestResponse } from '../rest-types.ts';
import { count, counted, duration, sentence, unknown } from '../text/format.ts';
import { Action, QuickAction } from '../ui/dialog.tsx';
import { Field, Select, type Values } from '../ui/fields.tsx';
import { Card, NameLink, Page, Tabs } from '../ui/page.tsx';
import { Badge, Loaded, Notice, type Tone } from '../ui/states.tsx';
import { type Column, List, numberColumn } from '../ui/table.tsx';
import { JobCharts } from './history.tsx';
import { AddJob, changesJobs, queueTarget } from './job-actions.tsx';
import { JobList } from './job-list.tsx';
import { QueueOptions } from './queue-options.tsx';

type Counts = Queue | Queue['partitions'][number];

type Queue = Queues['queues'][number];

export type Queues = RestResponse<'listQueues'>;

const tabs = { jobs: 'Jobs', configs: 'Options' };

const errorOf = ({ partitions }: Queue): string | undefined => partitions.find(({ error }) => error)?.error;
const oldestReadyMsOf = ({ ready, oldestReadyMs }: Counts): number | undefined =>
  ready === 0 ? undefined : oldestReadyMs;

/** The columns with the numbers of jobs. They show no number unless `isKnown`, because a sum that lacks a partition would mislead. */
function figureColumns<Row extends Counts>(isKnown: (row: Row) => boolean): Column<Row>[] {
  const states = { Ready: 'ready', Active: 'active', Delayed: 'delayed', Blocked: 'blocked', Dead: 'dead' } as const;
  return [
    ...Object.entries(states).map(([title, state]) =>
      numberColumn<Row>(title, (row) => (isKnown(row) ? row[state] : undefined)),
    ),
    numberColumn('Oldest ready', (row) => (isKnown(row) ? oldestReadyMsOf(row) : undefined), duration),
  ];
}

function stateOf(queue: Queue): { readonly text: string; readonly tone: Tone } {
  if (queue.paused) return { text: 'paused', tone: 'neutral' };
  if (errorOf(queue) !== undefined) return { text: 'unavailable', tone: 'bad' };
  if (queue.full) return { text: 'full', tone: 'bad' };
  return queue.workers === 0 ? { text: 'no workers', tone: 'warning' } : { text: 'running', tone: 'good' };
}

function State({ queue }: { readonly queue: Queue }): ReactNode {
  const { text, tone } = stateOf(queue);
  return <Badge tone={tone}>{text}</Badge>;
}

export function QueuesPage(): ReactNode {
  const query = useApi<Queues>('api/v1/queues');
  return (
    <Page title="Queues">
      <Card>
        <Loaded query={query}>{({ queues }) => <QueueList queues={queues} />}</Loaded>
      </Card>
    </Page>
  );
}

export function QueueList({ queues }: Queues): ReactNode {
  return (
    <List
      noun="queues"
      rows={queues}
      textOf={({ group, topic }) => `${group} ${topic}`}
      hint="A queue appears with its first job or worker. You see those whose group and topic you may describe."
      columns={[
        [
          'Name',
          ({ group, topic }) => <NameLink to="queues" name={group} parameters={topic === group ? {} : { topic }} />,
          'wide',
          ({ group }) => group,
        ],
        ['Topic', ({ topic }) => <NameLink to="topics" name={topic} />, undefined, ({ topic }) => topic],
        ['State', (queue) => <State queue={queue} />, undefined, (queue) => stateOf(queue).text],
        numberColumn<Queue>('Workers', ({ workers }) => workers),
        ...figureColumns<Queue>((queue) => errorOf(queue) === undefined),
      ]}
    />
  );
}

export function QueuePage({ name, view }: { readonly name: string; readonly view: string }): ReactNode {
  const query = useApi<Queues>(path`api/v1/queues/${name}`, 1_500);
  const configs = path`api/v1/groups/${name}/configs`;
  const first = query.data?.queues[0];
  const setPaused = (isPaused: boolean) => async (): Promise<string> => {
    await send('PATCH', configs, { body: { 'share.paused': isPaused || null } });
    return isPaused ? `Paused queue ${name}. Its active jobs continue.` : `Resumed queue ${name}.`;
  };
  const actions = first && (
    <>
      <QuickAction
        label={first.paused ? 'Resume' : 'Pause'}
        needs={[['alterConfigs', 'group', name]]}
        run={setPaused(!first.paused)}
      />
      <DeleteQueue group={name} />
    </>
  );
  const badge = first && (
    <>
      <State queue={first} />
      {first.workers > 0 && <span className="muted">{counted(first.workers, 'worker')}</span>}
    </>
  );
  return (
    <Page title={name} parent={['Queues', 'queues']} badge={badge} actions={actions}>
      <Loaded query={query}>
        {({ queues }) => (
          <>
            <Tabs base={['queues', name]} tabs={tabs} current={view} />
            {view === 'configs' ? <QueueOptions group={name} queues={queues} /> : <ChosenTopic queues={queues} />}
          </>
        )}
      </Loaded>
    </Page>
  );
}

/** A group that reads several topics has a queue on each. */
function ChosenTopic({ queues }: Queues): ReactNode {
  const { query } = useAddress();
  const queue = queues.find(({ topic }) => topic === query.get('topic')) ?? queues[0];
  if (queue === undefined) return undefined;
  return (
    <>
      {queues.length > 1 && (
        <Select
          label="Topic"
          value={queue.topic}
          choices={queues.map(({ topic }) => topic)}
          onChange={({ target }) => go(link(['queues', queue.group], { topic: target.value }))}
        />
      )}
      <Jobs key={queue.topic} queue={queue} />
    </>
  );
}

function Jobs({ queue }: { readonly queue: Queue }): ReactNode {
  const { topic, deadLetterTopic, lost, dying, uncommitted } = queue;
  const error = errorOf(queue);
  const actions = (
    <>
      <a href={link(['topics', topic])}>Records</a>
      {deadLetterTopic !== undefined && <a href={link(['topics', deadLetterTopic])}>Dead letters</a>}
      <Redrive queue={queue} />
      <Drain queue={queue} />
      <AddJob queue={queue} />
    </>
  );
  return (
    <>
      {error !== undefined && <Notice tone="bad">The numbers of a partition are unknown. {sentence(error)}</Notice>}
      {queue.full && (
        <Notice tone="bad">A node has no memory for more unfinished jobs, so newer ones are not delivered.</Notice>
      )}
      {lost > 0 && (
        <Notice>
          Topic {topic} has deleted {counted(lost, 'unfinished job')}.
        </Notice>
      )}
      {dying > 0 && <Notice>Dying jobs, whose dead letters are not written yet: {count(dying)}.</Notice>}
      {uncommitted > 0 && (
        <Notice>An open transaction holds back up to {counted(uncommitted, 'job')}. The lists leave them out.</Notice>
      )}
      <JobCharts
        queue={queue}
        waiting={error === undefined ? queue.ready + queue.delayed + queue.blocked : undefined}
      />
      <Card title={`Jobs in ${topic}`} actions={actions}>
        <JobList queue={queue} hasCounts={error === undefined} />
      </Card>
      <Card title="Partitions">
        <List
          noun="partitions"
          rows={queue.partitions}
          textOf={({ partition }) => String(partition)}
          hint=""
          columns={[
            ['Partition', ({ partition }) => partition],
            [
              'First unfinished',
              ({ partition, startOffset: at, error: problem }) =>
                problem === undefined && at >= 0 ? (
                  <a href={link(['topics', topic, 'records'], { partition, from: 'offset', at })}>{count(at)}</a>
                ) : (
                  unknown
                ),
              'number',
            ],
            ...figureColumns<Queue['partitions'][number]>((one) => one.error === undefined),
          ]}
        />
      </Card>
    </>
  );
}

function DeleteQueue({ group }: { readonly group: string }): ReactNode {
  const run = async (): Promise<string> => {
    const { keptTopics } = await send<RestResponse<'deleteQueue'>>('DELETE', path`api/v1/queues/${group}`);
    go(link(['queues']));
    const kept = keptTopics.map(({ topic, reason }) => ` Topic ${topic} is kept, because ${reason}.`);
    return `Deleted queue ${group}.${kept.join('')}`;
  };
  return (
    <Action
      label="Delete queue"
      needs={[['delete', 'group', group]]}
      variant="danger"
      title={`Delete queue ${group}`}
      submit="Delete"
      loss={`This deletes the queue's options and job states. It also deletes the topic named ${group}, its default dead-letter topic and, if it has steps, ${journalTopicOf(group)}, with all their jobs and schedules, unless another group or application uses them.`}
      confirmWith={group}
      run={run}
    />
  );
}

function Redrive({ queue: { group, topic, dead } }: { readonly queue: Queue }): ReactNode {
  const run = async (values: Values): Promise<string> => {
    const job = values('job').trim();
    const body: RestInput<'redrive'> = job === '' ? { topic } : { topic, job };
    const { redriven } = await send<RestResponse<'redrive'>>('POST', path`api/v1/queues/${group}/redrive`, { body });
    if (redriven === 0) throw new Error(job === '' ? 'The queue has no dead job.' : `Job ${job} is not dead.`);
    return `Gave ${counted(redriven, 'dead job')} back to ${group}.`;
  };
  return (
    <Action label="Redrive" needs={changesJobs({ group, topic })} title={`Redrive the dead jobs of ${group}`} run={run}>
      <p>
        The workers get the {counted(dead, 'dead job')} in {topic} again, with all attempts. Other groups do not notice
        it, and the dead letters stay.
      </p>
      <Field
        label="Only this job"
        name="job"
        placeholder="0-42"
        hint="Partition and offset, as in the list of dead jobs."
      />
    </Action>
  );
}

function Drain({ queue }: { readonly queue: Queue }): ReactNode {
  const { group, topic, ready, blocked, delayed } = queue;
  const run = async (values: Values): Promise<string> => {
    const body = { delayed: values('delayed') === 'cancel' } satisfies RestInput<'drainJobs'>;
    const { drained } = await send<RestResponse<'drainJobs'>>('POST', `${queueTarget(queue)}/drain`, { body });
    return `Cancelled ${counted(drained, 'job')} of ${group}.`;
  };
  return (
    <Action
      label="Drain"
      needs={changesJobs(queue)}
      variant="danger"
      title={`Drain queue ${group}`}
      loss={`This cancels all ready and blocked jobs in ${topic}, now ${count(ready + blocked)}. They cannot be redriven. Active and dead jobs stay.`}
      confirmWith={group}
      run={run}
    >
      <Select
        label="Delayed jobs"
        name="delayed"
        choices={[
          ['keep', 'Keep them'],
          ['cancel', `Cancel them too, now ${count(delayed)}`],
        ]}
      />
    </Action>
  );
}
