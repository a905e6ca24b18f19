/** A cluster as it runs in production, beside Apache Kafka: three replicas, TLS, SCRAM, ACLs, zstd, and Kafka's Java clients. */
import { makeFolder, removeFolder } from '../lib/cleanup.ts';
import { type CpuUse, withCpuUse } from '../lib/cpu-use.ts';
import { writeJsonEvents } from '../lib/json-events.ts';
import { isChosen } from '../lib/options.ts';
import { inTurn, type Pairs } from '../lib/pace.ts';
import { median, ratiosOf, type Spread, spreadOf } from '../lib/statistics.ts';
import { merged, nothing, type ScenarioResult, type Table } from '../report/result.ts';
import { short, spreadText } from '../report/text.ts';
import type { BenchContext, Scenario } from '../scenarios/scenario.ts';
import { findJavaClient, type JavaClient, withJavaClient } from '../versus/java-client.ts';
import { besideKafka } from '../versus/kafka-scenario.ts';
import type { Cluster } from '../versus/three-nodes.ts';
import { type SecuredClusters, securedClusters } from './secured-clusters.ts';

/** A response of `ProductionLoad.java`, with its CPU time. */
interface Turn {
  readonly records: number;
  readonly seconds: number;
  readonly p50Ms: number;
  readonly p99Ms: number;
  readonly cpu: CpuUse;
}

type Figure = (turn: Turn) => number;

const sameRate = 'CPU and p99 at the same rate';
const highestRate = 'highest sustained rate';
const unlimited = 0;
/** Below this share of the requested rate, a cluster is overloaded. */
const rateShareMin = 0.95;
const unit = 'of Kafka';

const sizes = {
  usual: { recordsPerSecond: 20_000, turnSecondsMin: 4, warmUpSeconds: { Kafka: 110, Ottla: 25 } },
  quick: { recordsPerSecond: 2000, turnSecondsMin: 0.5, warmUpSeconds: { Kafka: 1, Ottla: 1 } },
};

/** On a slow machine, the JVM needs longer. Until it has compiled Kafka, the comparison favours Ottla. */
const furtherWarmUp = { seconds: 40, roundsMax: 6 };
const isCompiling = ({ cpu }: Turn): boolean => cpu.compilers > 0.25 * cpu.servers;

const rateOf: Figure = ({ records, seconds }) => records / seconds;
const microsOf =
  (part: keyof CpuUse): Figure =>
  ({ cpu, records }) =>
    (cpu[part] * 1e6) / records;

export const productionScenario: Scenario = besideKafka(
  { name: 'kafka-production', part: 'production', findClient: () => findJavaClient('ProductionLoad') },
  async (context, kafkaClassPath, clientClassPath) => {
    if (![sameRate, highestRate].some((label) => isChosen(context.options, label)))
      throw new Error(`--only matches neither "${sameRate}" nor "${highestRate}"`);
    const folder = makeFolder('production');
    const clusters = await securedClusters(kafkaClassPath, folder);
    try {
      return await withJavaClient(clientClassPath, 'ProductionLoad', async (java) => {
        const events = writeJsonEvents(folder);
        for (const cluster of [clusters.ottla, clusters.kafka]) {
          context.progress(`starting ${cluster.name}`);
          await Promise.all(cluster.nodes.map((node) => node.start()));
          java.order(['open', cluster.bootstrap, clusters.adminProperties, events].join('\t'));
          await java.nextLine();
        }
        return measure(context, java, clusters);
      });
    } finally {
      // The last node of Kafka would wait a minute for its lost quorum.
      await Promise.all([...clusters.kafka.nodes, ...clusters.ottla.nodes].map((node) => node.kill()));
      removeFolder(folder);
    }
  },
);

async function measure(context: BenchContext, java: JavaClient, clusters: SecuredClusters): Promise<ScenarioResult> {
  const { options, progress } = context;
  const { recordsPerSecond, turnSecondsMin, warmUpSeconds } = sizes[options.quick ? 'quick' : 'usual'];
  const turnSeconds = Math.max(options.seconds, turnSecondsMin);
  const send = (to: Cluster, rate: number, seconds: number, order = 'send'): Promise<Turn> =>
    withCpuUse(to.pids, java.pid, async () => {
      java.order([order, to.bootstrap, rate, seconds].join('\t'));
      return JSON.parse(await java.nextLine()) as Omit<Turn, 'cpu'>;
    });
  const warmUp = async (cluster: Cluster, seconds: number): Promise<Turn> => {
    progress(`warming up ${cluster.name} for ${seconds} s`);
    await send(cluster, recordsPerSecond / 4, 0.7 * seconds, 'warm');
    await send(cluster, unlimited, 0.1 * seconds);
    return send(cluster, recordsPerSecond, 0.2 * seconds);
  };
  let last = await warmUp(clusters.kafka, warmUpSeconds.Kafka);
  for (let round = 0; !options.quick && isCompiling(last) && round < furtherWarmUp.roundsMax; round += 1)
    last = await warmUp(clusters.kafka, furtherWarmUp.seconds);
  await warmUp(clusters.ottla, warmUpSeconds.Ottla);
  const compare = (label: string, rate: number): Promise<Pairs<Turn>> => {
    progress(label);
    return inTurn(
      options.pairs,
      () => send(clusters.kafka, rate, turnSeconds),
      () => send(clusters.ottla, rate, turnSeconds),
    );
  };
  const results: ScenarioResult[] = [];
  if (isChosen(options, sameRate))
    results.push(reportSameRate(await compare(sameRate, recordsPerSecond), recordsPerSecond, options.quick));
  if (isChosen(options, highestRate)) results.push(reportHighestRate(await compare(highestRate, unlimited)));
  return merged(results);
}

function reportSameRate(turns: Pairs<Turn>, recordsPerSecond: number, isQuick: boolean): ScenarioResult {
  const reached = Math.min(median(turns.first.map(rateOf)), median(turns.second.map(rateOf)));
  const isOverloaded = !isQuick && reached < rateShareMin * recordsPerSecond;
  return {
    ...nothing,
    measures: [
      { name: 'CPU for a record at the same rate', unit, value: ratioOf(turns, microsOf('servers')), wanted: '<= 1' },
      { name: 'p99 from send to consumer at the same rate', unit, value: ratioOf(turns, ({ p99Ms }) => p99Ms) },
    ],
    tables: [tableOf(`At the same rate, ${short(recordsPerSecond)} records/s`, turns)],
    skipped: isOverloaded ? [`a comparison at the same rate: a cluster reached only ${short(reached)} records/s`] : [],
  };
}

function reportHighestRate(turns: Pairs<Turn>): ScenarioResult {
  return {
    ...nothing,
    measures: [{ name: highestRate, unit, value: ratioOf(turns, rateOf) }],
    tables: [tableOf('At the highest rate, with the consumers at most 50,000 records behind', turns)],
  };
}

function ratioOf({ first, second }: Pairs<Turn>, figure: Figure): Spread {
  return ratiosOf(second.map(figure), first.map(figure));
}

function tableOf(title: string, { first, second }: Pairs<Turn>): Table {
  const text = (turns: readonly Turn[], figure: Figure): string => spreadText(spreadOf(turns.map(figure)));
  const row = (label: string, figure: Figure): string[] => [label, text(first, figure), text(second, figure)];
  return {
    title,
    note: 'JSON events without keys, 12 partitions. CPU is that of all three brokers, and only Ottla syncs',
    columns: ['figure', 'Kafka', 'Ottla'],
    rows: [
      row('records/s', rateOf),
      row('CPU for a record, µs', microsOf('servers')),
      ['of it, event loops', '–', text(second, microsOf('eventLoops'))],
      ["not counted: the JVM's compilers", text(first, microsOf('compilers')), '–'],
      row('CPU of the clients for a record, µs', microsOf('client')),
      row('p50, ms', ({ p50Ms }) => p50Ms),
      row('p99, ms', ({ p99Ms }) => p99Ms),
    ],
  };
}
