/** The cluster at a glance. */
import { type ReactNode, useState } from 'react';
import { type Reading, useApi } from '../api.ts';
import { count, counted, duration, sentence, size, sumOf, unknown } from '../text/format.ts';
import { Chart, useHistory } from '../ui/chart.tsx';
import { Card, Facts, NameLink, Page } from '../ui/page.tsx';
import { Badge, Incomplete, Loaded, Notice } from '../ui/states.tsx';
import { Table } from '../ui/table.tsx';
import { type Lags, ratesOf, type TimedUsage, type Usage } from './summaries.ts';

interface Cluster {
  readonly clusterId: string;
  readonly nodes: readonly { readonly id: number; readonly host: string; readonly port: number }[];
}

interface Health {
  readonly quorum?: {
    readonly leaderId: number;
    readonly term: number;
    readonly committedPosition: number;
    readonly members: readonly { readonly id: number; readonly role: string; readonly lastPosition?: number }[];
  };
  readonly noQuorumBecause?: string;
  readonly brokers: readonly {
    readonly id: number;
    readonly fenced: boolean;
    readonly shuttingDown: boolean;
    readonly rack?: string;
  }[];
}

interface Finding {
  readonly level: 'ok' | 'warning' | 'problem';
  readonly check: string;
  readonly node?: number;
  readonly found: string;
  readonly remedy?: string;
}

const topRows = 4;

export function OverviewPage(): ReactNode {
  const cluster = useApi<Cluster>('api/v1/cluster').data;
  const health = useApi<Health>('api/v1/cluster/quorum');
  const [everyMs, setEveryMs] = useState(2_000);
  const usage = useApi<Usage>('api/v1/cluster/usage', everyMs);
  const lags = useApi<Lags>('api/v1/cluster/lags', everyMs);
  const topics = usage.data?.topics.filter(({ internal }) => !internal);
  const partitions = sumOf(topics?.map((topic) => topic.partitions) ?? []);
  // Each request visits every partition, so a large cluster is asked seldom.
  const wantedMs = Math.max(2_000, partitions * 2, (lags.data?.groups.length ?? 0) * 50);
  if (wantedMs !== everyMs) setEveryMs(wantedMs);
  const brokers = health.data?.brokers;
  return (
    <Page title="Overview" badge={cluster && <code className="muted">{cluster.clusterId}</code>}>
      <Facts
        of={{
          'Brokers in service': brokers
            ? `${brokers.filter(({ fenced }) => !fenced).length} of ${brokers.length}`
            : count(cluster?.nodes.length),
          Topics: count(topics?.length),
          Partitions: topics ? count(partitions) : unknown,
          'Under-replicated': count(topics && sumOf(topics.map((topic) => topic.underReplicated))),
          Stored: size(topics && sumOf(topics.map((topic) => topic.sizeBytes))),
          Groups: count(lags.data?.groups.length),
        }}
      />
      <div className="columns">
        <Throughput usage={usage} />
        <Lag lags={lags} />
      </div>
      <Findings />
      <Card
        title="Nodes"
        actions={health.data?.quorum && <span className="muted">Quorum in term {count(health.data.quorum.term)}</span>}
      >
        <Loaded query={health}>{(data) => <Nodes health={data} cluster={cluster} />}</Loaded>
      </Card>
    </Page>
  );
}

function Throughput({ usage }: { readonly usage: Reading<Usage> }): ReactNode {
  const [[before, after], setSamples] = useState<readonly (TimedUsage | undefined)[]>([]);
  const timeMs = usage.dataUpdatedAt;
  // Data of an earlier visit is too old for a rate.
  if (usage.isFetchedAfterMount && usage.data && timeMs !== after?.timeMs)
    setSamples([after, { ...usage.data, timeMs }]);
  const rates = before && after ? [...ratesOf(before, after)].sort(([, one], [, other]) => other - one) : undefined;
  const points = useHistory(after && rates && { timeMs: after.timeMs, value: sumOf(rates.map(([, rate]) => rate)) });
  const sizes = new Map(after?.topics.map((topic) => [topic.name, topic.sizeBytes]));
  return (
    <Card title="Throughput">
      <Loaded query={usage}>
        {() => (
          <>
            <Chart unit="records/s written" points={points} />
            <Table
              label="Busiest topics"
              rows={rates?.slice(0, topRows) ?? []}
              keyOf={([name]) => name}
              columns={[
                ['Busiest topics', ([name]) => <NameLink to="topics" name={name} />],
                ['Records/s', ([, rate]) => count(Math.round(rate)), 'number'],
                ['Size', ([name]) => size(sizes.get(name)), 'number'],
              ]}
            />
          </>
        )}
      </Loaded>
    </Card>
  );
}

function Lag({ lags }: { readonly lags: Reading<Lags> }): ReactNode {
  const points = useHistory(
    lags.data && { timeMs: lags.dataUpdatedAt, value: sumOf(lags.data.groups.map(({ lag }) => lag)) },
  );
  return (
    <Card title="Lag">
      <Loaded query={lags}>
        {({ groups, incompleteBecause }) => (
          <>
            <Chart unit="records behind" points={points} />
            <Incomplete because={incompleteBecause ?? groups.find((group) => group.unknownBecause)?.unknownBecause} />
            <Table
              label="Slowest groups"
              rows={groups.toSorted((one, other) => other.lag - one.lag).slice(0, topRows)}
              keyOf={({ groupId }) => groupId}
              columns={[
                ['Slowest groups', ({ groupId }) => <NameLink to="groups" name={groupId} />],
                ['Lag', ({ lag }) => count(lag), 'number'],
                ['Behind by', ({ lagMs }) => duration(lagMs), 'number'],
              ]}
            />
          </>
        )}
      </Loaded>
    </Card>
  );
}

function Nodes({ health, cluster }: { readonly health: Health; readonly cluster: Cluster | undefined }): ReactNode {
  const { quorum, brokers, noQuorumBecause } = health;
  const ids = [...new Set([...brokers, ...(quorum?.members ?? [])].map(({ id }) => id))].sort(
    (one, other) => one - other,
  );
  const rows = ids.map((id) => ({
    id,
    broker: brokers.find((one) => one.id === id),
    member: quorum?.members.find((one) => one.id === id),
    node: cluster?.nodes.find((one) => one.id === id),
  }));
  const stateOf = (broker: Health['brokers'][number] | undefined): ReactNode => {
    if (broker === undefined) return <Badge>no broker</Badge>;
    if (broker.fenced) return <Badge tone="bad">out of service</Badge>;
    return broker.shuttingDown ? <Badge tone="warning">stopping</Badge> : <Badge tone="good">in service</Badge>;
  };
  const behind = (position: number | undefined): string =>
    quorum === undefined || position === undefined ? unknown : count(Math.max(0, quorum.committedPosition - position));
  return (
    <>
      {noQuorumBecause !== undefined && <Notice tone="bad">No quorum. {sentence(noQuorumBecause)}</Notice>}
      <Table
        label="Nodes"
        rows={rows}
        keyOf={({ id }) => id}
        columns={[
          ['Node', ({ id }) => id],
          ['Broker', ({ broker }) => stateOf(broker)],
          [
            'Quorum',
            ({ id, member }) =>
              id === quorum?.leaderId ? <Badge tone="accent">leader</Badge> : (member?.role ?? unknown),
          ],
          ['gRPC address', ({ node }) => (node ? <code>{`${node.host}:${node.port}`}</code> : unknown)],
          ['Rack', ({ broker }) => broker?.rack ?? unknown],
          ['Metadata entries behind', ({ member }) => behind(member?.lastPosition), 'number'],
        ]}
      />
    </>
  );
}

/** The checks sync the disk of each node, so they run seldom. */
function Findings(): ReactNode {
  const query = useApi<{ readonly findings: readonly Finding[] }>('api/v1/cluster/findings', 60_000);
  const again = (
    <button type="button" aria-busy={query.isFetching} onClick={() => void query.refetch()}>
      Check again
    </button>
  );
  return (
    <Card title="Doctor" actions={again}>
      <Loaded query={query}>
        {({ findings }) => {
          const [open, passed] = [
            findings.filter(({ level }) => level !== 'ok'),
            findings.filter(({ level }) => level === 'ok'),
          ];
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
