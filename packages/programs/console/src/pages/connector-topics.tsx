/** The topics of a connector, and how far a sink is behind them. */
import type { ReactNode } from 'react';
import { link } from '../address.ts';
import { path, type Reading, statusOf, useApi } from '../api.ts';
import type { ConnectorGroup, ConnectorTopicLists } from '../generated/connect-types.ts';
import { visible } from '../text/bytes.ts';
import { count, duration, sentence, sumOf, unknown } from '../text/format.ts';
import { Card, NameLink } from '../ui/page.tsx';
import { Badge, Incomplete } from '../ui/states.tsx';
import { type Column, LoadedList } from '../ui/table.tsx';
import type { Config } from './connector-form.tsx';
import type { Group } from './groups.tsx';

interface TopicsProps {
  readonly name: string;
  readonly config: Config;
  readonly isSink: boolean;
}

export function ConnectorTopics({ name, config, isSink }: TopicsProps): ReactNode {
  const target = path`connect/connectors/${name}`;
  const active = useApi<ConnectorTopicLists>(`${target}/topics`);
  const named = useApi<ConnectorGroup>(isSink ? `${target}/group` : undefined, 30_000);
  const groupId = named.data?.group_id ?? undefined;
  const group = useApi<Group>(groupId && path`api/v1/groups/${groupId}`);
  const deadLetters = config['errors.deadletterqueue.topic.name']?.trim() ?? '';
  const configured = isSink ? (config['topics']?.split(',').map((topic) => topic.trim()) ?? []) : [];
  // The filter drops placeholders for a file or a variable. The topic behind one is listed when the connector has used it.
  const topicsOf = (used: readonly string[]): string[] =>
    [...new Set([...configured, ...used, deadLetters])].filter((topic) => /^[\w.-]+$/.test(topic));
  const purposeOf = (topic: string): ReactNode =>
    topic === deadLetters ? <Badge tone="warning">dead letters</Badge> : isSink ? 'read' : 'written';
  const groupLink = groupId !== undefined && group.data && (
    <a href={link(['groups', groupId])}>Group {visible(groupId)}</a>
  );
  // A missing group is no failure, because the group is created only at the first start of a task.
  const failure = named.error ?? (statusOf(group.error) === 404 ? null : group.error);
  return (
    <Card title="Topics" actions={groupLink}>
      <Incomplete because={failure === null ? undefined : `The lag is unknown. ${sentence(failure.message)}`} />
      <LoadedList
        noun="topics"
        query={active}
        rowsOf={(all) => topicsOf(all[name]?.topics ?? [])}
        textOf={(topic) => topic}
        hint="A topic is listed when the connector has used it."
        columns={[
          ['Topic', (topic) => <NameLink to="topics" name={topic} />, 'wide'],
          ['Use', purposeOf],
          ...(isSink ? lagColumns(group) : []),
        ]}
      />
    </Card>
  );
}

/** A partition without a committed offset has no lag yet, so the sum is unknown until one partition has. */
function lagColumns({ data }: Reading<Group>): Column<string>[] {
  const of =
    (show: (offsets: Group['offsets']) => string) =>
    (topic: string): string => {
      const offsets = data?.offsets.filter((one) => one.topic === topic) ?? [];
      const isKnown = offsets.some(({ lag }) => lag >= 0) && offsets.every((one) => one.unknownBecause === undefined);
      return isKnown ? show(offsets) : unknown;
    };
  return [
    ['Lag', of((offsets) => count(sumOf(offsets.map(({ lag }) => lag)))), 'number'],
    ['Behind by', of((offsets) => duration(offsets.reduce((most, { lagMs }) => Math.max(most, lagMs), 0))), 'number'],
  ];
}
