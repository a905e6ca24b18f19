/** The list of topics. */

import type { ReactNode } from 'react';
import { go, link, useAddress } from '../address.ts';
import { send, useApi } from '../api.ts';
import { sortedRefreshMs } from '../limits.ts';
import { onCluster } from '../permissions.ts';
import { topicsPath } from '../request.ts';
import type { RestInput, RestResponse } from '../rest-types.ts';
import { count, size, unknown } from '../text/format.ts';
import { propertiesOf, refuseShortRetention } from '../text/properties.ts';
import { Action } from '../ui/dialog.tsx';
import { Field, InternalSwitch, numberIn, Row, Select, TextArea, type Values } from '../ui/fields.tsx';
import { Card, NameLink, Page } from '../ui/page.tsx';
import { useSorting } from '../ui/sorting.ts';
import { Badge, Loaded, SortFailure } from '../ui/states.tsx';
import { type Column, Listing, numberColumn, Table } from '../ui/table.tsx';
import { repeated, type TopicUsage, type Usage } from './summaries.ts';

type Topic = RestResponse<'listTopics'>['topics'][number];

const owners = { streams: 'Streams', connect: 'Connect' };

/** The columns whose values the leaders of the partitions report. */
const usageColumns = ['state', 'records', 'size'];

export function TopicsPage(): ReactNode {
  const withInternal = useAddress().query.has('internal');
  const query = useApi<RestResponse<'listTopics'>>(topicsPath(withInternal), 10_000);
  const sortsByUsage = usageColumns.includes(useSorting('topics').name);
  const usage = useApi<Usage>(sortsByUsage ? 'api/v1/cluster/usage' : undefined, sortedRefreshMs);
  const columns = columnsOf(usage.data);
  const hidden = withInternal ? 0 : (query.data?.topics.filter(({ usedBy }) => usedBy !== undefined).length ?? 0);
  const label = `Internal topics${hidden > 0 ? `, also ${count(hidden)} of Streams and Connect` : ''}`;
  return (
    <Page title="Topics" actions={<CreateTopic />}>
      <Card>
        <SortFailure error={usage.error} />
        <Loaded query={query}>
          {({ topics }) => (
            <Listing
              noun="topics"
              rows={topics.filter(({ usedBy }) => withInternal || usedBy === undefined)}
              textOf={({ name }) => name}
              tools={<InternalSwitch label={label} />}
              columns={columns}
              hint="Create one, or write a record with any client. You see only topics that you have a right to."
            >
              {(rows) => <TopicTable topics={rows} columns={sortsByUsage ? columns : undefined} />}
            </Listing>
          )}
        </Loaded>
      </Card>
    </Page>
  );
}

interface TopicTableProps {
  readonly topics: readonly Topic[];
  /** With the usage of all topics. Without them, only the leaders of the topics on this page are asked. */
  readonly columns: readonly Column<Topic>[] | undefined;
}

function TopicTable({ topics, columns }: TopicTableProps): ReactNode {
  const names = topics.map(({ name }) => name);
  const usage = useApi<Usage>(columns ? undefined : `api/v1/cluster/usage?${repeated('topic', names)}`).data;
  return <Table label="topics" rows={topics} keyOf={({ name }) => name} columns={columns ?? columnsOf(usage)} />;
}

function columnsOf(usage: Usage | undefined): Column<Topic>[] {
  const byName = new Map(usage?.topics.map((one) => [one.name, one]));
  const of = ({ name }: Topic): TopicUsage | undefined => byName.get(name);
  const complete = (topic: Topic): TopicUsage | undefined => (of(topic)?.unavailable === 0 ? of(topic) : undefined);
  return [
    [
      'Name',
      ({ name, internal, usedBy }) => (
        <>
          <NameLink to="topics" name={name} />{' '}
          {(internal || usedBy !== undefined) && <Badge>{usedBy ? owners[usedBy] : 'internal'}</Badge>}
        </>
      ),
      'wide',
      ({ name }) => name,
    ],
    ['State', (topic) => stateOf(of(topic)), undefined, (topic) => healthOf(of(topic))],
    numberColumn('Partitions', ({ partitions }) => partitions),
    numberColumn('Replicas', ({ replicationFactor }) => replicationFactor),
    numberColumn('Records (estimate)', (topic) => complete(topic)?.offsets),
    numberColumn('Size', (topic) => complete(topic)?.sizeBytes, size),
  ];
}

/** The worst state is the lowest, so it is first in ascending order. */
function healthOf(usage: TopicUsage | undefined): number | undefined {
  if (usage === undefined) return undefined;
  if (usage.unavailable > 0) return 0;
  return usage.underReplicated > 0 ? 1 : 2;
}

function stateOf(usage: TopicUsage | undefined): ReactNode {
  if (usage === undefined) return unknown;
  if (usage.unavailable > 0) return <Badge tone="bad">{usage.unavailable} unavailable</Badge>;
  if (usage.underReplicated > 0) return <Badge tone="warning">{usage.underReplicated} under-replicated</Badge>;
  return <Badge tone="good">in sync</Badge>;
}

function CreateTopic(): ReactNode {
  const create = async (values: Values): Promise<string> => {
    const name = values('name').trim();
    const chosen = ['cleanup.policy', 'retention.ms'].filter((config) => values(config).trim() !== '');
    const configs = {
      ...Object.fromEntries(chosen.map((config) => [config, values(config)])),
      ...propertiesOf(values('configs')),
    };
    refuseShortRetention(configs);
    const counts = {
      partitions: numberIn(values('partitions')),
      replicationFactor: numberIn(values('replicas')),
    } satisfies Partial<RestInput<'createTopic'>>;
    await send('POST', 'api/v1/topics', { body: { name, ...counts, configs } satisfies RestInput<'createTopic'> });
    go(link(['topics', name]));
    return `Created topic ${name}.`;
  };
  return (
    <Action
      label="Create topic"
      needs={[['create', 'topic']]}
      orNeeds={onCluster('create')}
      variant="primary"
      title="Create a topic"
      submit="Create"
      run={create}
    >
      <Field label="Name" name="name" required />
      <Row>
        <Field label="Partitions" name="partitions" type="number" min={1} placeholder="Default" />
        <Field label="Replicas" name="replicas" type="number" min={1} placeholder="Default" />
      </Row>
      <Row>
        <Select
          label="Cleanup"
          name="cleanup.policy"
          choices={[
            ['', 'Default'],
            ['delete', 'Delete old records'],
            ['compact', 'Keep the last of each key'],
            ['compact,delete', 'Both'],
          ]}
        />
        <Field
          label="Retention"
          name="retention.ms"
          placeholder="Default"
          hint="With a unit, such as 7d; -1 keeps all."
        />
      </Row>
      <TextArea label="Further configs" name="configs" rows={2} hint="One name=value on each line." />
    </Action>
  );
}
