/** The records that the cluster writes at planned times. */

import { type ReactNode, useState } from 'react';
import { path, send, useApi } from '../api.ts';
import type { RestInput, RestResponse } from '../rest-types.ts';
import { base64Of, bytesOf, type Data } from '../text/bytes.ts';
import { exactDuration, second } from '../text/format.ts';
import { zoned, zoneName } from '../time-zone.ts';
import { Preview } from '../ui/code.tsx';
import { Action, FormDialog, Opener } from '../ui/dialog.tsx';
import { Field, Row, Select, TextArea, type Values } from '../ui/fields.tsx';
import { Card, NameLink, Page } from '../ui/page.tsx';
import { LoadedList } from '../ui/table.tsx';

type Schedule = RestResponse<'listSchedules'>['schedules'][number];

const headersExample = '{"ottla-priority": "high"}';
const targetOf = (topic: string, name: string): string => path`api/v1/topics/${topic}/schedules/${name}`;

export function SchedulesPage(): ReactNode {
  const query = useApi<RestResponse<'listSchedules'>>('api/v1/schedules', 10_000);
  const create = (
    <Opener label="Create schedule" needs={[['write', 'topic']]} variant="primary">
      {(close) => <ScheduleForm others={query.data?.schedules ?? []} onClose={close} />}
    </Opener>
  );
  return (
    <Page title="Schedules" actions={create}>
      <Card>
        <LoadedList
          noun="schedules"
          query={query}
          rowsOf={({ schedules }) => schedules}
          textOf={({ topic, name }) => `${topic} ${name}`}
          hint="A schedule adds a job to a queue, or a record to a topic, at planned times. You see those of topics that you may read."
          columns={[
            ['Name', ({ name }) => <span className="name">{name}</span>],
            ['Topic', ({ topic }) => <NameLink to="topics" name={topic} />],
            ['Times', (one) => <Times schedule={one} />],
            ['Value', (one) => <Preview data={one} />, 'wide'],
            [
              zoned('Next run'),
              ({ nextRunMs, lastRunMs }) => (
                <>
                  <div>{second(nextRunMs)}</div>
                  {lastRunMs !== undefined && <small>last: {second(lastRunMs)}</small>}
                </>
              ),
              'number',
            ],
            ['Actions', (one) => <Actions schedule={one} />, 'actions'],
          ]}
        />
      </Card>
    </Page>
  );
}

function Times({ schedule: { cron, timeZone, everyMs } }: { readonly schedule: Schedule }): ReactNode {
  if (cron === undefined) return `every ${exactDuration(everyMs ?? 0)}`;
  return (
    <>
      <code>{cron}</code> <span className="muted">{timeZone}</span>
    </>
  );
}

function Actions({ schedule }: { readonly schedule: Schedule }): ReactNode {
  const { topic, name } = schedule;
  const remove = async (): Promise<string> => {
    await send('DELETE', targetOf(topic, name));
    return `Deleted schedule ${name}.`;
  };
  return (
    <>
      <Opener label="Edit" needs={[['write', 'topic', topic]]} about={`${name} of ${topic}`} variant="quiet">
        {(close) => <ScheduleForm existing={schedule} others={[]} onClose={close} />}
      </Opener>
      <Action
        label="Delete"
        needs={[['write', 'topic', topic]]}
        about={`${name} of ${topic}`}
        variant="quiet danger"
        title={`Delete schedule ${name}`}
        loss="It adds no further records, until a program sets it again. The records of its earlier runs stay."
        run={remove}
      />
    </>
  );
}

interface FormProps {
  readonly existing?: Schedule;
  /** The schedules that a new one must not replace. */
  readonly others: readonly Schedule[];
  readonly onClose: () => void;
}

const kinds = [
  ['cron', 'By a cron expression'],
  ['every', 'At an interval'],
] as const;

function ScheduleForm({ existing, others, onClose }: FormProps): ReactNode {
  const [seen] = useState(existing);
  const [kind, setKind] = useState(seen?.everyMs === undefined ? 'cron' : 'every');
  const key = editable({ value: seen?.key ?? null, valueEncoding: seen?.keyEncoding });
  const value = editable(seen ?? { value: null });
  const run = async (values: Values): Promise<string> => {
    const [topic, name] = [seen?.topic ?? values('topic').trim(), seen?.name ?? values('name').trim()];
    if (others.some((one) => one.topic === topic && one.name === name))
      throw new Error(`Topic ${topic} has a schedule ${name}; edit it, or choose another name.`);
    const times: RestInput<'putSchedule'> =
      kind === 'cron'
        ? { cron: values('cron').trim(), timeZone: values('zone').trim() }
        : { everyMs: Math.round(Number(values('seconds')) * 1000) };
    // An empty field means null, unless it has shown an empty text.
    const typed = (field: string, shown: Data): string | null => values(field) || (shown.value === '' ? '' : null);
    const record: RestInput<'putSchedule'> = {
      key: typed('key', key),
      keyEncoding: key.valueEncoding,
      value: typed('value', value),
      valueEncoding: value.valueEncoding,
      headers: headersIn(values('headers')) as RestInput<'putSchedule'>['headers'],
      skipIfUnfinished: values('overlap') === 'skip',
    };
    const target = targetOf(topic, name) + (seen ? '?create=false' : '');
    const { nextRunMs } = await send<RestResponse<'putSchedule'>>('PUT', target, { body: { ...times, ...record } });
    return `Saved schedule ${name}. Its next run is at ${second(nextRunMs)} ${zoneName()}.`;
  };
  const labelOf = (title: string, { valueEncoding }: Data): string =>
    valueEncoding === 'base64' ? `${title} in Base64` : title;
  return (
    <FormDialog
      title={seen ? `Edit ${seen.name}` : 'Create a schedule'}
      kind="wide"
      submit="Save"
      run={run}
      onClose={onClose}
    >
      {seen === undefined && (
        <Row>
          <Field label="Name" name="name" required />
          <Field label="Topic" name="topic" required />
        </Row>
      )}
      <Row>
        <Select label="Runs" value={kind} onChange={({ target }) => setKind(target.value)} choices={kinds} />
        {kind === 'cron' ? (
          <>
            <Field label="Cron expression" name="cron" placeholder="30 2 * * 1-5" defaultValue={seen?.cron} required />
            <Field label="Time zone" name="zone" placeholder="UTC" defaultValue={seen?.timeZone} />
          </>
        ) : (
          <Field
            label="Seconds"
            name="seconds"
            type="number"
            min={1}
            step="any"
            defaultValue={seen?.everyMs && seen.everyMs / 1000}
            required
          />
        )}
      </Row>
      <TextArea
        label={labelOf('Key', key)}
        name="key"
        rows={1}
        defaultValue={key.value ?? ''}
        hint="With a key, a queue runs these jobs one at a time."
      />
      <TextArea
        label={labelOf('Value', value)}
        name="value"
        defaultValue={value.value ?? ''}
        hint="Workers of ottla/queue expect JSON."
      />
      <OptionFields schedule={seen} />
    </FormDialog>
  );
}

const overlaps = [
  ['add', 'Add the next run'],
  ['skip', 'Skip the next run'],
] as const;

/** As JSON, headers keep their line breaks and spaces. */
function OptionFields({ schedule }: { readonly schedule: Schedule | undefined }): ReactNode {
  return (
    <>
      <TextArea
        label="Headers"
        name="headers"
        rows={2}
        defaultValue={JSON.stringify(schedule?.headers)}
        hint={`The options of a job are headers too, such as ${headersExample}.`}
      />
      <Select
        label="While an earlier run is unfinished"
        name="overlap"
        defaultValue={schedule?.skipIfUnfinished === true ? 'skip' : 'add'}
        choices={overlaps}
      />
    </>
  );
}

/** Only parses the JSON. The node validates the shape of the headers. */
function headersIn(text: string): unknown {
  try {
    return JSON.parse(text.trim() || '{}');
  } catch {
    throw new Error(`The headers are not JSON; write them like ${headersExample}.`);
  }
}

/** Switches to base64 if the value has a carriage return, which a text field would drop. */
function editable(data: Data): Data {
  return data.value?.includes('\r') === true ? { value: base64Of(bytesOf(data)), valueEncoding: 'base64' } : data;
}
