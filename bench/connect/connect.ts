/** The PostgreSQL source beside Debezium on Kafka Connect, with the same node and tables. Then the sinks, on a backlog and with live traffic. */
import { debeziumConfig, type Engine, startDebezium, startOurs } from '../../test-e2e/connect/sql/debezium.ts';
import { type Server, withServer } from '../../test-e2e/connect/sql/servers.ts';
import { debeziumVersion, findDebezium } from '../../test-e2e/support/programs/kafka-distribution.ts';
import { findPostgres } from '../../test-e2e/support/programs/postgres.ts';
import { makeFolder, removeFolder } from '../lib/cleanup.ts';
import { type BenchNode, withNode } from '../lib/nodes.ts';
import { median, ratiosOf, spreadOf } from '../lib/statistics.ts';
import { type Measure, nothing, type ScenarioResult } from '../report/result.ts';
import type { BenchContext, Scenario } from '../scenarios/scenario.ts';
import { type Capture, runCapture } from './capture.ts';
import { measureLiveSinks } from './live-sinks.ts';
import type { Setup } from './setup.ts';
import { measureSinkBacklog } from './sink-backlog.ts';

/** Kafka's start script allows a heap of 2 GiB, which one connector does not need. With few cores, the serial collector costs least. */
const javaFlags = ['-Xms256M', '-Xmx512M', '-XX:+UseSerialGC'];
/** The usual advice for Debezium's throughput and delay. Our source has its defaults. */
const tuning = {
  'producer.override.batch.size': '524288',
  'max.batch.size': '4096',
  'max.queue.size': '16384',
  'poll.interval.ms': '10',
};
/** With the default of a minute, a killed Debezium would repeat its snapshot. */
const workerTuning = { 'offset.flush.interval.ms': '1000' };

export const connectScenario: Scenario = {
  name: 'connect',
  about: 'the PostgreSQL source beside Debezium, the sink beside COPY, and sinks with live traffic',
  peer: `Debezium ${debeziumVersion.replace('.Final', '')}`,
  run: async (context) => {
    const { options, progress } = context;
    const only = process.env['OTTLA_BENCH_CONNECT_ONLY'];
    const jars = only === undefined ? await findDebezium(progress) : undefined;
    if (jars !== undefined && 'missing' in jars) return { ...nothing, skipped: [jars.missing] };
    if ('missing' in findPostgres()) return { ...nothing, skipped: ['PostgreSQL is not installed'] };
    const rows = options.quick ? 20_000 : Number(process.env['OTTLA_BENCH_CONNECT_ROWS'] ?? 150_000);
    const folder = makeFolder('connect');
    const measure = async (server: Server, node: BenchNode): Promise<ScenarioResult> => {
      const setup = { server, node, environment: { node: node.process, folder } };
      const measures = jars === undefined ? [] : await compareSources(context, setup, rows, jars.found);
      progress('the sinks');
      if (only !== 'live') measures.push(...(await measureSinkBacklog(setup, 2 * rows)));
      const tables = only === 'sink' ? [] : [await measureLiveSinks(setup, options.quick ? 3 : 8)];
      return { ...nothing, measures, tables };
    };
    try {
      return await withServer('postgres', (server) => withNode((node) => measure(server, node)));
    } finally {
      removeFolder(folder);
    }
  },
};

async function compareSources(
  { options, progress }: BenchContext,
  setup: Setup,
  rows: number,
  classPath: string,
): Promise<Measure[]> {
  const { server, environment } = setup;
  const liveSeconds = options.quick ? 1 : 4;
  const startOttla = (name: string): Engine => startOurs(debeziumConfig(server, name, name, environment), environment);
  const startPeer = (name: string): Engine => {
    const config = { ...debeziumConfig(server, name, name, environment), ...tuning };
    return startDebezium(['java', ...javaFlags, '-cp', classPath], [config], environment, workerTuning);
  };
  const small = await runCapture(setup, { name: 'small', rows: rows / 10, liveSeconds: 0, start: startOttla });
  const ours: Capture[] = [];
  const theirs: Capture[] = [];
  for (let pair = 0; pair < (options.quick ? 1 : options.pairs); pair++) {
    progress(`Ottla and Debezium, pair ${pair + 1}`);
    ours.push(await runCapture(setup, { name: `ottla${pair}`, rows, liveSeconds, start: startOttla }));
    theirs.push(await runCapture(setup, { name: `debezium${pair}`, rows, liveSeconds, start: startPeer }));
  }
  if (ours.some(({ repeats }) => repeats > 0)) throw new Error('Ottla has published an event twice');
  const beside = (name: string, unit: string, figure: keyof Capture, wanted?: string): Measure[] => {
    const own = ours.map((run) => run[figure]);
    const other = theirs.map((run) => run[figure]);
    return [
      { name: `${name}, Ottla`, unit, value: spreadOf(own) },
      { name: `${name}, Debezium`, unit, value: spreadOf(other) },
      { name: `${name}, Ottla to Debezium`, unit: 'times', value: ratiosOf(own, other), ...(wanted && { wanted }) },
    ];
  };
  const growth = median(ours.map(({ peakMiB }) => peakMiB)) / small.peakMiB;
  return [
    ...beside('snapshot', 'rows/s', 'snapshotRate', '>= 1.5'),
    ...beside('backlog of changes', 'rows/s', 'changeRate', '>= 1.5'),
    ...beside('CPU per change', 'µs', 'cpuUs'),
    ...beside('peak memory', 'MiB', 'peakMiB', '<= 0.3'),
    { name: 'peak memory, Ottla to a tenth of the rows', unit: 'times', value: spreadOf([growth]), wanted: '<= 1.2' },
    ...beside('live delay, p50', 'ms', 'delayMs', '<= 0.7'),
    ...beside('live delay, p99', 'ms', 'delayP99Ms'),
    ...beside('CPU of the node with live traffic', '% of a core', 'nodePercent'),
    ...beside('gap after a kill', 'ms', 'gapMs'),
    { name: 'repeats after a kill, Debezium', unit: 'events', value: spreadOf(theirs.map(({ repeats }) => repeats)) },
  ];
}
