/** What three nodes cost under many small services, when idle and under a light load: beside Apache Kafka, or beside another commit. */
import { join } from 'node:path';
import { findVersion } from '../../test-e2e/support/programs/earlier-version.ts';
import { makeFolder, removeFolder } from '../lib/cleanup.ts';
import { inTurn, type Pairs } from '../lib/pace.ts';
import { ratiosOf, spreadOf } from '../lib/statistics.ts';
import { merged, nothing, type ScenarioResult } from '../report/result.ts';
import { spreadText } from '../report/text.ts';
import type { BenchContext, Scenario } from '../scenarios/scenario.ts';
import { besideKafka } from '../versus/kafka-scenario.ts';
import { type Cluster, ottlaCluster, whileRunning, withClusters } from '../versus/three-nodes.ts';
import { type Fleet, findFleet, startFleet, type Turn } from './fleet.ts';

/** `other` is the first of each pair. */
interface Match {
  readonly other: Cluster;
  readonly ours: Cluster;
  readonly names: readonly [other: string, ours: string];
  readonly wanted?: string;
}

const loads = [
  { label: 'idle', recordsPerSecond: 0 },
  { label: '100 records/s', recordsPerSecond: 100 },
] as const;
const warmUpRecordsPerSecond = 400;

/** The clients repeat their fetches and commits every 5 s, so a turn of that length has one round of each. */
const sizes = {
  usual: { topics: 40, turnSeconds: 5, warmUpSeconds: { Kafka: 90, Ottla: 30 } },
  quick: { topics: 3, turnSeconds: 1, warmUpSeconds: { Kafka: 1, Ottla: 1 } },
};

export const manyServicesScenario: Scenario = besideKafka(
  { name: 'kafka-many-services', part: 'many-services', findClient: findFleet },
  (context, classPath, program) =>
    withClusters(classPath, context, ({ kafka, ottla }) =>
      compare(context, program, { other: kafka, ours: ottla, names: ['Kafka', 'Ottla'], wanted: '<= 0.7' }),
    ),
);

export const manyServicesCommitScenario = (revision: string): Scenario => ({
  name: 'many-services',
  about: `40 producers of single records and 80 groups on three nodes, beside the commit ${revision}`,
  run: async (context) => {
    const version = await findVersion(revision);
    if ('missing' in version) throw new Error(`${version.missing}: name one that \`git log\` shows`);
    const program = await findFleet();
    if ('missing' in program) return { ...nothing, skipped: [program.missing] };
    const folder = makeFolder('services');
    try {
      const other = await ottlaCluster(join(folder, 'other'), { nodes: 3, program: version.found });
      const ours = await ottlaCluster(join(folder, 'ours'), { nodes: 3 });
      const match: Match = { other, ours, names: [revision, 'this build'] };
      return await whileRunning([other, ours], () => compare(context, program.found, match));
    } finally {
      removeFolder(folder);
    }
  },
});

async function compare({ options, progress }: BenchContext, program: string, match: Match): Promise<ScenarioResult> {
  const { topics, turnSeconds, warmUpSeconds } = sizes[options.quick ? 'quick' : 'usual'];
  const fleets: Fleet[] = [];
  const warmedUp = async (cluster: Cluster): Promise<Fleet> => {
    const fleet = await startFleet(program, cluster, topics);
    fleets.push(fleet);
    progress(`warming up ${cluster.name} for ${warmUpSeconds[cluster.name]} s`);
    await fleet.run(warmUpRecordsPerSecond, warmUpSeconds[cluster.name]);
    return fleet;
  };
  try {
    const other = await warmedUp(match.other);
    const ours = await warmedUp(match.ours);
    const results: ScenarioResult[] = [];
    for (const load of loads) {
      progress(load.label);
      const run = (fleet: Fleet) => () => fleet.run(load.recordsPerSecond, turnSeconds);
      results.push(report(load, await inTurn(options.pairs, run(other), run(ours)), match));
    }
    return merged(results);
  } finally {
    for (const fleet of fleets) fleet.stop();
  }
}

function report(
  { label, recordsPerSecond }: (typeof loads)[number],
  { first, second }: Pairs<Turn>,
  { other, names, wanted }: Match,
): ScenarioResult {
  const text = (turns: readonly Turn[], figure: keyof Turn): string =>
    spreadText(spreadOf(turns.map((turn) => turn[figure])));
  const row = (title: string, figure: keyof Turn): string[] => [title, text(first, figure), text(second, figure)];
  const cpuOf = (turns: readonly Turn[]): number[] => turns.map(({ corePercent }) => corePercent);
  const rows = [row('CPU, % of a core', 'corePercent')];
  if (other.name === 'Kafka') {
    rows.push(['of it, event loops', '–', text(second, 'eventLoopPercent')]);
    rows.push(["not counted: the JVM's compilers", text(first, 'compilerPercent'), '–']);
  } else rows.push(row('of it, event loops', 'eventLoopPercent'));
  rows.push(row('wake-ups of threads in a second', 'wakeUpsPerSecond'));
  if (recordsPerSecond > 0)
    rows.push(row('send to consumer, p50, ms', 'p50Ms'), row('send to consumer, p99, ms', 'p99Ms'));
  const measure = { name: `CPU, ${label}`, unit: `of ${names[0]}`, value: ratiosOf(cpuOf(second), cpuOf(first)) };
  const note =
    '40 topics with three partitions, 40 producers and 80 groups. The figures are those of all three nodes together';
  return {
    ...nothing,
    measures: [wanted === undefined ? measure : { ...measure, wanted }],
    tables: [{ title: `Many small services, ${label}`, note, columns: ['figure', ...names], rows }],
  };
}
