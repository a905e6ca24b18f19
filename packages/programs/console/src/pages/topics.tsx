/** The list of topics. */

import type { ReactNode } from 'react';
import { go, link, linkWith, useAddress } from '../address.ts';
import { send, useApi } from '../api.ts';
import type { RestAnswer, RestInput } from '../generated/rest-types.ts';
import { topicsPath } from '../request.ts';
import { refuseShortRetention } from '../text/configs.ts';
import { count, size, unknown } from '../text/format.ts';
import { propertiesOf } from '../text/properties.ts';
import { Action } from '../ui/dialog.tsx';
import { Field, numberIn, Row, Select, TextArea, type Values } from '../ui/fields.tsx';
import { Card, NameLink, Page } from '../ui/page.tsx';
import { Badge, Loaded } from '../ui/states.tsx';
import { Listing, Table } from '../ui/table.tsx';
import { repeated, type TopicUsage, type Usage } from './summaries.ts';

type Topic = RestAnswer<'listTopics'>['topics'][number];

const owners = { streams: 'Streams', connect: 'Connect' };

export function TopicsPage(): ReactNode {
  const withInternal = useAddress().query.has('internal');
  const query = useApi<RestAnswer<'listTopics'>>(topicsPath(withInternal), 10_000);
  const hidden = withInternal ? 0 : (query.data?.topics.filter(({ usedBy }) => usedBy !== undefined).length ?? 0);
  const tools = (
    <label className="check">
      <input
        type="checkbox"
        checked={withInternal}
        onChange={() => go(linkWith({ internal: withInternal ? undefined : 1 }))}
      />
      Internal topics{hidden > 0 && `, also ${count(hidden)} of Streams and Connect`}
    </label>
  );
  return (
    <Page title="Topics" actions={<CreateTopic />}>
      <Card>
        <Loaded query={query}>
          {({ topics }) => (
            <Listing
              noun="topics"
              rows={topics.filter(({ usedBy }) => withInternal || usedBy === undefined)}
              textOf={({ name }) => name}
              tools={tools}
              hint="Create one, or write a record with any client. You see only topics that you have a right to."
            >
              {(rows) => <TopicTable topics={rows} />}
            </Listing>
          )}
        </Loaded>
      </Card>
    </Page>
  );
}

/** Only the leaders of the topics on this page are asked. */
function TopicTable({ topics }: RestAnswer<'listTopics'>): ReactNode {
  const names = topics.map(({ name }) => name);
  const usage = useApi<Usage>(`api/v1/cluster/usage?${repeated('topic', names)}`).data;
  const of = (topic: Topic): TopicUsage | undefined => usage?.topics.find(({ name }) => name === topic.name);
  const complete = (topic: Topic): TopicUsage | undefined => (of(topic)?.unavailable === 0 ? of(topic) : undefined);
  return (
    <Table
      label="topics"
      rows={topics}
      keyOf={({ name }) => name}
      columns={[
        [
          'Name',
          ({ name, internal, usedBy }) => (
            <>
              <NameLink to="topics" name={name} />{' '}
              {(internal || usedBy !== undefined) && <Badge>{usedBy ? owners[usedBy] : 'internal'}</Badge>}
            </>
          ),
          'wide',
        ],
        ['State', (topic) => stateOf(of(topic))],
        ['Partitions', ({ partitions }) => count(partitions), 'number'],
        ['Replicas', ({ replicationFactor }) => replicationFactor, 'number'],
        ['Records (estimate)', (topic) => count(complete(topic)?.offsets), 'number'],
        ['Size', (topic) => size(complete(topic)?.sizeBytes), 'number'],
      ]}
    />
  );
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
    <Action label="Create topic" look="primary" title="Create a topic" submit="Create" run={create}>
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
