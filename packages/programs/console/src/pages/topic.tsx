/** One topic: its records, partitions and configs. */
import type { ReactNode } from 'react';
import { go, link } from '../address.ts';
import { path, send, useApi } from '../api.ts';
import { Produce } from '../records/produce.tsx';
import { Records } from '../records/records.tsx';
import { count, counted, duration, size, sumOf } from '../text/format.ts';
import { Action } from '../ui/dialog.tsx';
import { Field, type Values } from '../ui/fields.tsx';
import { Card, Facts, Page, Tabs } from '../ui/page.tsx';
import { Badge, Loaded } from '../ui/states.tsx';
import { List } from '../ui/table.tsx';

interface Partition {
  readonly partition: number;
  readonly leaderId: number;
  readonly replicaIds: readonly number[];
  readonly inSyncReplicaIds: readonly number[];
  readonly logStartOffset: number;
  readonly highWatermark: number;
  readonly sizeBytes: number;
}

interface Topic {
  readonly name: string;
  readonly partitions: readonly Partition[];
}

interface Config {
  readonly name: string;
  readonly value?: string;
  readonly source: string;
  readonly readOnly: boolean;
  readonly documentation: string;
}

const tabs = { records: 'Records', partitions: 'Partitions', configs: 'Configs' };

/** An upper bound of the records, and their bytes; undefined while a leader does not answer. */
function totalsOf({ partitions }: Topic): { readonly offsets: number; readonly bytes: number } | undefined {
  if (partitions.some(({ highWatermark }) => highWatermark < 0)) return undefined;
  const offsets = sumOf(partitions.map((one) => one.highWatermark - one.logStartOffset));
  return { offsets, bytes: sumOf(partitions.map(({ sizeBytes }) => sizeBytes)) };
}

export function TopicPage({ name, view }: { readonly name: string; readonly view: string }): ReactNode {
  const query = useApi<Topic>(path`api/v1/topics/${name}`);
  const actions = query.data && (
    <>
      <DeleteTopic topic={query.data} />
      <Produce topic={name} partitions={query.data.partitions.length} />
    </>
  );
  return (
    <Page title={name} parent={['Topics', 'topics']} actions={actions}>
      <Loaded query={query}>
        {(topic) => (
          <>
            <Facts
              of={{
                Partitions: count(topic.partitions.length),
                Replicas: count(topic.partitions[0]?.replicaIds.length),
                'Records (estimate)': count(totalsOf(topic)?.offsets),
                Size: size(totalsOf(topic)?.bytes),
              }}
            />
            <Tabs base={['topics', name]} tabs={tabs} current={view} />
            <Card>
              {view === 'partitions' && <Partitions topic={topic} />}
              {view === 'configs' && <Configs topic={name} />}
              {view !== 'partitions' && view !== 'configs' && (
                <Records topic={name} partitions={topic.partitions.length} />
              )}
            </Card>
          </>
        )}
      </Loaded>
    </Page>
  );
}

function DeleteTopic({ topic }: { readonly topic: Topic }): ReactNode {
  const { name, partitions } = topic;
  const totals = totalsOf(topic);
  const records = totals ? `up to ${counted(totals.offsets, 'record')} (${size(totals.bytes)})` : 'all records';
  const remove = async (): Promise<string> => {
    await send('DELETE', path`api/v1/topics/${name}`);
    go(link(['topics']));
    return `Deleted topic ${name}.`;
  };
  const loss = `This deletes ${records} in ${counted(partitions.length, 'partition')}, the configs of the topic, and the offsets of groups in it. It cannot be undone.`;
  return (
    <Action
      label="Delete topic"
      look="danger"
      title={`Delete topic ${name}`}
      submit="Delete"
      loss={loss}
      confirmWith={name}
      run={remove}
    />
  );
}

function Partitions({ topic: { name, partitions } }: { readonly topic: Topic }): ReactNode {
  const grow = async (values: Values): Promise<string> => {
    await send('PATCH', path`api/v1/topics/${name}`, { body: { partitions: Number(values('total')) } });
    return `Topic ${name} has ${values('total')} partitions.`;
  };
  const loss =
    'Partitions cannot be removed again. A key may go to another partition afterwards, so its new records can be read before its old ones.';
  const tools = (
    <Action label="Add partitions" title={`Add partitions to ${name}`} submit="Add" loss={loss} run={grow}>
      <Field
        label="New total"
        name="total"
        type="number"
        min={partitions.length + 1}
        defaultValue={partitions.length + 1}
        required
      />
    </Action>
  );
  return (
    <List
      noun="partitions"
      rows={partitions}
      textOf={({ partition }) => String(partition)}
      hint=""
      tools={tools}
      columns={[
        [
          'Partition',
          ({ partition }) => (
            <a className="name" href={link(['topics', name, 'records'], { partition })}>
              {partition}
            </a>
          ),
        ],
        ['Leader', ({ leaderId }) => (leaderId < 0 ? <Badge tone="bad">none</Badge> : `Node ${leaderId}`)],
        [
          'Replicas',
          ({ replicaIds, inSyncReplicaIds }) =>
            replicaIds.map((id) => (
              <Badge key={id} tone={inSyncReplicaIds.includes(id) ? 'good' : 'warning'}>
                {inSyncReplicaIds.includes(id) ? id : `${id} out of sync`}
              </Badge>
            )),
        ],
        ['First offset', ({ logStartOffset }) => count(logStartOffset), 'number'],
        ['End offset', ({ highWatermark }) => count(highWatermark), 'number'],
        ['Size', ({ sizeBytes }) => size(sizeBytes), 'number'],
      ]}
    />
  );
}

function Configs({ topic }: { readonly topic: string }): ReactNode {
  const query = useApi<{ readonly configs: readonly Config[] }>(path`api/v1/topics/${topic}/configs`);
  const isOwn = ({ source }: Config): number => Number(source === 'topic');
  return (
    <Loaded query={query}>
      {({ configs }) => (
        <List
          noun="configs"
          rows={configs.toSorted((one, other) => isOwn(other) - isOwn(one))}
          textOf={({ name }) => name}
          hint=""
          columns={[
            ['Name', ({ name, documentation }) => <code title={documentation}>{name}</code>],
            ['Value', (config) => <ConfigValue config={config} />],
            [
              'Set by',
              ({ source }) =>
                source === 'topic' ? <Badge tone="accent">topic</Badge> : <span className="muted">{source}</span>,
            ],
            ['Actions', (config) => !config.readOnly && <EditConfig topic={topic} config={config} />, 'actions'],
          ]}
        />
      )}
    </Loaded>
  );
}

function ConfigValue({ config: { name, value = 'hidden' } }: { readonly config: Config }): ReactNode {
  if (value === '') return <Badge>empty</Badge>;
  const number = Number(value);
  const format = name.endsWith('.ms') ? duration : name.endsWith('.bytes') ? size : undefined;
  const readable = number >= Number.MAX_SAFE_INTEGER ? 'unlimited' : number >= 1024 ? format?.(number) : undefined;
  return (
    <>
      <code>{value}</code> {readable !== undefined && <span className="muted">({readable})</span>}
    </>
  );
}

function EditConfig({ topic, config }: { readonly topic: string; readonly config: Config }): ReactNode {
  const { name, value, documentation, source } = config;
  const save = async (values: Values): Promise<string> => {
    const typed = values('value').trim();
    await send('PATCH', path`api/v1/topics/${topic}/configs`, { body: { [name]: typed === '' ? null : typed } });
    return `Changed ${name}.`;
  };
  const loss = /^(retention\.|cleanup\.policy)/.test(name)
    ? {
        loss: 'Records that the new value does not keep are deleted for good. A number without a unit means milliseconds or bytes.',
      }
    : {};
  return (
    <Action label="Edit" about={name} look="quiet" title={`Edit ${name}`} submit="Save" run={save} {...loss}>
      <p>{documentation}</p>
      <Field
        label="Value"
        name="value"
        defaultValue={source === 'topic' ? value : ''}
        placeholder={source === 'topic' ? 'Default' : value}
        hint="Times and sizes take units, such as 7d or 1GB. An empty value means the default."
      />
    </Action>
  );
}
