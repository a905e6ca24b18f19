/** The groups and queues that read a topic. */
import type { ReactNode } from 'react';
import { path, useApi } from '../api.ts';
import { sumOf } from '../text/format.ts';
import { Card, NameLink } from '../ui/page.tsx';
import { Loaded } from '../ui/states.tsx';
import { LoadedList, numberColumn } from '../ui/table.tsx';
import { GroupState } from './groups.tsx';
import { HistoryChart, useHistory } from './history.tsx';
import { QueueList, type Queues } from './queues.tsx';
import { type GroupLag, incompleteLags, type Lags, lagColumnsOf } from './summaries.ts';

/** The refresh interval. It is long, because each request visits every group. */
const slowMs = 5_000;

export function Consumers({ topic }: { readonly topic: string }): ReactNode {
  const history = useHistory({ topic });
  const lags = useApi<Lags>(path`api/v1/topics/${topic}/consumers`, slowMs);
  const all = useApi<Queues>('api/v1/queues', slowMs);
  const queues = all.data?.queues.filter((queue) => queue.topic === topic) ?? [];
  return (
    <>
      <div className="columns">
        <Card title="Throughput">
          <HistoryChart history={history} figure="recordsPerSecond" />
        </Card>
        <Card title="Lag">
          <HistoryChart
            history={history}
            figure="lag"
            now={lags.data && sumOf(lags.data.groups.map(({ lag }) => lag))}
          />
        </Card>
      </div>
      <Card title="Consumer groups">
        <LoadedList
          noun="groups"
          query={lags}
          rowsOf={({ groups }) => groups}
          incompleteOf={incompleteLags}
          textOf={({ groupId }) => groupId}
          hint="A group is listed when it has a member or a committed offset in this topic."
          columns={[
            ['Name', ({ groupId }) => <NameLink to="groups" name={groupId} />, 'wide', ({ groupId }) => groupId],
            ['State', ({ state }) => <GroupState state={state} />, undefined, ({ state }) => state],
            numberColumn<GroupLag>('Members', ({ memberCount }) => memberCount),
            ...lagColumnsOf<GroupLag>((group) => group),
          ]}
        />
      </Card>
      {(queues.length > 0 || all.error !== null) && (
        <Card title="Queues">
          <Loaded query={all}>{() => <QueueList queues={queues} />}</Loaded>
        </Card>
      )}
    </>
  );
}
