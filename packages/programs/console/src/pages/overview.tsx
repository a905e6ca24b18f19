/** The cluster at a glance. */

import { type ReactNode, useState } from 'react';
import { type Reading, useApi } from '../api.ts';
import type { RestResponse } from '../rest-types.ts';
import { count, counted, sentence, size, sumOf, unknown } from '../text/format.ts';
import { Card, Facts, NameLink, Page } from '../ui/page.tsx';
import { Badge, Incomplete, Loaded, Notice } from '../ui/states.tsx';
import { Table } from '../ui/table.tsx';
import { HistoryChart, useHistory } from './history.tsx';
import { NodesCard, useNodes } from './nodes.tsx';
import { BackupAge, useStorage } from './storage.tsx';
import { behindText, incompleteLags, type Lags, lagText, type Usage } from './summaries.ts';

const topRows = 4;

export function OverviewPage(): ReactNode {
  const { cluster, health } = useNodes();
  const [everyMs, setEveryMs] = useState(2_000);
  const usage = useApi<Usage>('api/v1/cluster/usage', everyMs);
  const lags = useApi<Lags>('api/v1/cluster/lags', everyMs);
  const topics = usage.data?.topics.filter(({ internal }) => !internal);
  const partitions = sumOf(topics?.map((topic) => topic.partitions) ?? []);
  // Refresh less often in a large cluster, because each request visits every partition.
  const wantedMs = Math.max(2_000, partitions * 2, (lags.data?.groups.length ?? 0) * 50);
  if (wantedMs !== everyMs) setEveryMs(wantedMs);
  const backup = useStorage().data?.backup;
  const brokers = health.data?.brokers;
  return (
    <Page title="Overview" badge={cluster && <code className="muted">{cluster.clusterId}</code>}>
      <Facts
        of={{
          'Brokers in service': brokers
            ? `${brokers.filter(({ fenced }) => !fenced).length} of ${brokers.length}`
            : count(cluster?.nodes.length),
          Topics: count(topics?.filter(({ usedBy }) => usedBy === undefined).length),
          Partitions: topics ? count(partitions) : unknown,
          'Under-replicated': count(topics && sumOf(topics.map((topic) => topic.underReplicated))),
          Stored: size(topics && sumOf(topics.map((topic) => topic.sizeBytes))),
          Groups: count(lags.data?.groups.length),
          ...(backup?.enabled === true && { 'Age of the backup': <BackupAge {...backup} /> }),
        }}
      />
      <div className="columns">
        <Throughput usage={usage.data} />
        <Lag lags={lags} />
      </div>
      <Findings />
      <NodesCard />
    </Page>
  );
}

function Throughput({ usage }: { readonly usage: Usage | undefined }): ReactNode {
  const history = useHistory();
  return (
    <Card title="Throughput">
      <HistoryChart history={history} figure="recordsPerSecond" />
      <Table
        label="Busiest topics"
        rows={history.data?.busiestTopics.slice(0, topRows) ?? []}
        keyOf={({ topic }) => topic}
        columns={[
          ['Busiest topics', ({ topic }) => <NameLink to="topics" name={topic} />],
          ['Records/s', ({ recordsPerSecond }) => count(recordsPerSecond), 'number'],
          ['Size', ({ topic }) => size(usage?.topics.find(({ name }) => name === topic)?.sizeBytes), 'number'],
        ]}
      />
    </Card>
  );
}

function Lag({ lags }: { readonly lags: Reading<Lags> }): ReactNode {
  const history = useHistory();
  return (
    <Card title="Lag">
      <HistoryChart history={history} figure="lag" now={lags.data && sumOf(lags.data.groups.map(({ lag }) => lag))} />
      <Loaded query={lags}>
        {(data) => (
          <>
            <Incomplete because={incompleteLags(data)} />
            <Table
              label="Slowest groups"
              rows={data.groups
                .filter(({ protocolType }) => protocolType !== 'share')
                .sort((one, other) => other.lag - one.lag)
                .slice(0, topRows)}
              keyOf={({ groupId }) => groupId}
              columns={[
                ['Slowest groups', ({ groupId }) => <NameLink to="groups" name={groupId} />],
                ['Lag', lagText, 'number'],
                ['Behind by', behindText, 'number'],
              ]}
            />
          </>
        )}
      </Loaded>
    </Card>
  );
}

/** The findings of `ottla doctor`. Its checks sync the disk of each node, so they run only once a minute. */
function Findings(): ReactNode {
  const query = useApi<RestResponse<'diagnose'>>('api/v1/cluster/findings', 60_000);
  const again = (
    <button type="button" aria-busy={query.isFetching} onClick={() => void query.refetch()}>
      Check again
    </button>
  );
  return (
    <Card title="Doctor" actions={again}>
      <Loaded query={query}>
        {({ findings }) => {
          const open = findings.filter(({ level }) => level !== 'ok');
          const passed = findings.filter(({ level }) => level === 'ok');
          return (
            <>
              {open.length === 0 && <Notice tone="good">No problems and no warnings.</Notice>}
              {open.map(({ level, check, node, found, remedy }, index) => (
                <div key={index} className="finding">
                  <Badge tone={level === 'problem' ? 'bad' : 'warning'}>{level}</Badge>
                  <div>
                    <strong>{node === undefined ? check : `${check} of node ${node}`}</strong>: {found}
                    {remedy !== undefined && <p className="muted">{sentence(remedy)}</p>}
                  </div>
                </div>
              ))}
              <details>
                <summary>{counted(passed.length, 'check')} passed</summary>
                <Table
                  label="Passed checks"
                  rows={passed}
                  keyOf={(finding) => passed.indexOf(finding)}
                  columns={[
                    ['Check', ({ check }) => check],
                    ['Node', ({ node }) => node ?? unknown],
                    ['Found', ({ found }) => found, 'wide'],
                  ]}
                />
              </details>
            </>
          );
        }}
      </Loaded>
    </Card>
  );
}
