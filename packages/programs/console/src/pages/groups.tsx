/** Consumer groups. */

import { useQuery } from '@tanstack/react-query';
import type { ReactNode } from 'react';
import { link } from '../address.ts';
import { path, send, useApi } from '../api.ts';
import { pageRows, sortedRefreshMs } from '../limits.ts';
import type { RestResponse } from '../rest-types.ts';
import { visible } from '../text/bytes.ts';
import { count, counted, duration, sumOf, unknown } from '../text/format.ts';
import { DeleteAction } from '../ui/dialog.tsx';
import { Card, Facts, NameLink, Page } from '../ui/page.tsx';
import { useSorting } from '../ui/sorting.ts';
import { Badge, Incomplete, Loaded, Notice, SortFailure } from '../ui/states.tsx';
import { type Column, List, Listing, numberColumn, Table } from '../ui/table.tsx';
import { HistoryChart, useHistory } from './history.tsx';
import { ResetOffsets, type ResetPartition } from './offset-reset.tsx';
import { behindText, type GroupLag, type Lags, lagColumnsOf, lagText, repeated } from './summaries.ts';

type GroupSummary = RestResponse<'listGroups'>['groups'][number];
export type Group = RestResponse<'describeGroup'>;
type Offset = Group['offsets'][number];

export function GroupState({ state }: { readonly state: string }): ReactNode {
  return <Badge tone={state === 'Stable' ? 'good' : state === 'Empty' ? 'neutral' : 'warning'}>{state}</Badge>;
}

const isQueue = ({ protocolType }: GroupSummary): boolean => protocolType === 'share';

/** The columns whose values need a description of each group. */
const describedColumns = ['topics', 'members', 'lag', 'behind-by'];

export function GroupsPage(): ReactNode {
  const query = useApi<RestResponse<'listGroups'>>('api/v1/groups');
  const sortsByLags = describedColumns.includes(useSorting('groups').name);
  const ids = query.data?.groups.map(({ groupId }) => groupId) ?? [];
  const lags = useQuery({
    queryKey: ['lags of all groups'],
    queryFn: ({ signal }) => lagsOf(ids, signal),
    enabled: sortsByLags && query.data !== undefined,
    refetchInterval: sortedRefreshMs,
  });
  const columns = columnsOf(lags.data);
  return (
    <Page title="Groups">
      <Card>
        <SortFailure error={sortsByLags ? lags.error : null} />
        <Loaded query={query}>
          {({ groups, incompleteBecause }) => (
            <>
              <Incomplete because={incompleteBecause} />
              <Listing
                noun="groups"
                rows={groups}
                textOf={({ groupId, state }) => `${groupId} ${state}`}
                columns={columns}
                hint="A group appears when a consumer joins it, or commits an offset."
              >
                {(rows) => <GroupTable groups={rows} columns={sortsByLags ? columns : undefined} />}
              </Listing>
            </>
          )}
        </Loaded>
      </Card>
    </Page>
  );
}

const lagsPath = (ids: readonly string[]): string => `api/v1/cluster/lags?${repeated('group', ids)}`;

/** One response has a limited number of groups, so this asks for one page after the other. */
async function lagsOf(ids: readonly string[], signal: AbortSignal): Promise<readonly GroupLag[]> {
  const all: GroupLag[] = [];
  for (let start = 0; start < ids.length; start += pageRows) {
    const { groups, incompleteBecause } = await send<Lags>('GET', lagsPath(ids.slice(start, start + pageRows)), {
      signal,
    });
    if (incompleteBecause !== undefined && groups.length === 0) throw new Error(incompleteBecause);
    all.push(...groups);
  }
  return all;
}

interface GroupTableProps {
  readonly groups: readonly GroupSummary[];
  /** With the lags of all groups. Without them, only the groups on this page are described. */
  readonly columns: readonly Column<GroupSummary>[] | undefined;
}

function GroupTable({ groups, columns }: GroupTableProps): ReactNode {
  const lags = useApi<Lags>(columns ? undefined : lagsPath(groups.map(({ groupId }) => groupId))).data;
  return (
    <Table label="groups" rows={groups} keyOf={({ groupId }) => groupId} columns={columns ?? columnsOf(lags?.groups)} />
  );
}

function columnsOf(lags: readonly GroupLag[] | undefined): Column<GroupSummary>[] {
  const byId = new Map(lags?.map((one) => [one.groupId, one]));
  const of = ({ groupId }: GroupSummary): GroupLag | undefined => byId.get(groupId);
  const topicsOf = (group: GroupSummary): string | undefined => {
    const topics = of(group)?.topics;
    return topics && [...topics.slice(0, 5), ...(topics.length > 5 ? ['…'] : [])].join(', ');
  };
  return [
    ['Name', ({ groupId }) => <NameLink to="groups" name={groupId} />, undefined, ({ groupId }) => groupId],
    [
      'State',
      (group) => (
        <>
          <GroupState state={group.state} />
          {isQueue(group) && <Badge tone="accent">queue</Badge>}
        </>
      ),
      undefined,
      ({ state }) => state,
    ],
    ['Topics', topicsOf, 'wide', topicsOf],
    numberColumn('Members', (group) => of(group)?.memberCount),
    ...lagColumnsOf<GroupSummary>((group) => (isQueue(group) ? undefined : of(group))),
  ];
}

export function GroupPage({ name }: { readonly name: string }): ReactNode {
  const target = path`api/v1/groups/${name}`;
  const query = useApi<Group>(target);
  const group = query.data;
  const actions = group && (
    <>
      <DeleteAction
        noun="group"
        name={name}
        needs={[['delete', 'group', name]]}
        target={target}
        next={link(['groups'])}
        loss={
          isQueue(group)
            ? 'This deletes which jobs are finished, delayed and dead. A worker that returns may skip jobs or run them again.'
            : `This deletes ${counted(group.offsets.length, 'committed offset')}. A consumer that returns may skip records or read them again.`
        }
      />
      {!isQueue(group) && <ResetOffsets group={name} partitions={group.offsets} />}
    </>
  );
  return (
    <Page
      title={name}
      parent={['Groups', 'groups']}
      badge={group && <GroupState state={group.state} />}
      actions={actions}
    >
      <Loaded query={query}>
        {(data) => (
          <>
            {isQueue(data) ? (
              <Notice tone="accent">
                This is a share group. <a href={link(['queues', name])}>Its queue</a> has the numbers of its jobs.
              </Notice>
            ) : (
              <Offsets group={data} />
            )}
            <Members group={data} />
          </>
        )}
      </Loaded>
    </Page>
  );
}

function Offsets({ group: { groupId, members, offsets, protocol } }: { readonly group: Group }): ReactNode {
  const history = useHistory({ group: groupId });
  const nameOf = ({ topic, partition }: ResetPartition): string => `${topic}-${partition}`;
  const owners = new Map(
    members.flatMap(({ clientId, partitions }) =>
      partitions.map((topicPartition) => [nameOf(topicPartition), clientId] as const),
    ),
  );
  const unknownBecause = offsets.find((one) => one.unknownBecause)?.unknownBecause;
  const total = unknownBecause === undefined ? sumOf(offsets.map(({ lag }) => lag)) : undefined;
  const lagMs = offsets.reduce((most, one) => Math.max(most, one.lagMs), 0);
  const sums = {
    lag: total ?? 0,
    lagMs,
    unknownBecause,
    expired: sumOf(offsets.map(({ expired = 0 }) => expired)),
    uncommitted: offsets.filter(({ offset }) => offset < 0).length,
  };
  const next = ({ topic, partition, offset }: Offset): ReactNode =>
    offset < 0 ? (
      unknown
    ) : (
      <a href={link(['topics', topic, 'records'], { partition, from: 'offset', at: offset })}>{count(offset)}</a>
    );
  return (
    <>
      <Facts
        of={{
          Members: count(members.length),
          Lag: lagText(sums),
          'Behind by': behindText(sums),
          Assignor: protocol || unknown,
        }}
      />
      {sums.expired > 0 && (
        <Notice>
          Up to {counted(sums.expired, 'record')} expired before the group read them. The lag leaves them out.
        </Notice>
      )}
      <Card title="Lag">
        <HistoryChart history={history} figure="lag" now={total} />
      </Card>
      <Card title="Offsets">
        <Incomplete because={unknownBecause} />
        <List
          noun="offsets"
          rows={offsets}
          textOf={nameOf}
          hint="The group has committed none."
          columns={[
            ['Topic', ({ topic }) => <NameLink to="topics" name={topic} />, undefined, ({ topic }) => topic],
            numberColumn<Offset>('Partition', ({ partition }) => partition, String),
            ['Client', (topicPartition) => visible(owners.get(nameOf(topicPartition)) ?? unknown)],
            ['Committed', next, 'number'],
            numberColumn<Offset>('End', ({ endOffset }) => endOffset),
            numberColumn<Offset>('Lag', ({ lag }) => lag),
            numberColumn<Offset>('Behind by', ({ lagMs: ms }) => ms, duration),
            [
              'Actions',
              (topicPartition) => <ResetOffsets group={groupId} partitions={offsets} only={topicPartition} />,
              'actions',
            ],
          ]}
        />
      </Card>
    </>
  );
}

function Members({ group: { members } }: { readonly group: Group }): ReactNode {
  return (
    <Card title="Members">
      <List
        noun="members"
        rows={members}
        textOf={({ memberId, clientId, clientHost }) => `${memberId} ${clientId} ${clientHost}`}
        hint="No consumer of this group is running."
        columns={[
          ['Client', ({ clientId }) => visible(clientId)],
          ['Host', ({ clientHost }) => <code>{clientHost}</code>],
          ['Member id', ({ memberId }) => <code>{visible(memberId)}</code>, 'wide'],
          ['Partitions', ({ partitions }) => count(partitions.length), 'number'],
        ]}
      />
    </Card>
  );
}
