/** The steps of a job in a queue with steps. */

import type { ReactNode } from 'react';
import { link } from '../address.ts';
import { linkedChildrenMax, pageRows } from '../limits.ts';
import type { RestResponse } from '../rest-types.ts';
import { visible } from '../text/bytes.ts';
import { count, counted, duration, second } from '../text/format.ts';
import { zoned } from '../time-zone.ts';
import { Code, Preview } from '../ui/code.tsx';
import { Badge, type Tone } from '../ui/states.tsx';
import { type Column, Listing, Table } from '../ui/table.tsx';

export type JobSteps = RestResponse<'getJobSteps'>;
type Step = JobSteps['steps'][number];

const tones: Readonly<Record<Step['state'], Tone>> = {
  waiting: 'warning',
  completed: 'good',
  failed: 'bad',
  timedOut: 'neutral',
};

export function Steps({ steps }: Pick<JobSteps, 'steps'>): ReactNode {
  const columns: readonly Column<Step>[] = [
    ['Step', ({ name }) => visible(name)],
    ['State', ({ state }) => <Badge tone={tones[state]}>{state === 'timedOut' ? 'timed out' : state}</Badge>],
    ['Took', ({ startedMs, finishedMs }) => duration(finishedMs && Math.max(0, finishedMs - startedMs)), 'number'],
    ['Details', (step) => <Details step={step} />, 'wide'],
  ];
  const table = (rows: readonly Step[]): ReactNode => (
    <Table label="steps" rows={rows} keyOf={({ name }) => name} columns={columns} />
  );
  return (
    <section className="data steps" aria-label="Steps">
      <header>
        <h3>Steps</h3>
      </header>
      {steps.length > 0 && steps.length <= pageRows ? (
        table(steps)
      ) : (
        <Listing noun="steps" rows={steps} textOf={({ name, state }) => `${name} ${state}`} hint={hint}>
          {table}
        </Listing>
      )}
    </section>
  );
}

const hint = 'A step is listed once its first attempt has ended.';

function Details({ step }: { readonly step: Step }): ReactNode {
  const { kind, attempts = 1, untilMs, signals, children, result, error, stack } = step;
  const json = result === undefined ? undefined : JSON.stringify(result);
  return (
    <>
      {kind === 'sleep' && <div>Sleep</div>}
      {signals !== undefined && <div>Signal {visible(signals.join(' or '))}</div>}
      {children !== undefined && <Children {...children} />}
      {attempts > 1 && <div>{counted(attempts, 'attempt')}</div>}
      {untilMs !== undefined && <div>{`${zoned(kind === 'step' ? 'Next attempt' : 'Until')} ${second(untilMs)}`}</div>}
      {error !== undefined && (
        <details>
          <summary>{visible(error)}</summary>
          <Code text={stack ?? error} />
        </details>
      )}
      {json !== undefined && (
        <details>
          <summary>
            <Preview data={{ value: json }} />
          </summary>
          <Code text={JSON.stringify(result, undefined, 2)} json />
        </details>
      )}
      {step.resultOmitted === true && <div>The result is too large for this page; use "ottla queue job --json".</div>}
    </>
  );
}

function Children({ queue, ids, ended }: NonNullable<Step['children']>): ReactNode {
  return (
    <div>
      {count(ended)} of {counted(ids.length, 'job')} in {queue} ended
      {ids.slice(0, linkedChildrenMax).map((id, index) => (
        <span key={index}>
          {index === 0 ? ': ' : ', '}
          <a href={link(['queues', queue], { job: id })}>{id}</a>
        </span>
      ))}
      {ids.length > linkedChildrenMax && ', …'}
    </div>
  );
}
