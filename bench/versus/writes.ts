/** Four writers that cost almost nothing, so that the broker is the limit. Both servers run with and without syncs. Records have 1 KiB. */

import { cpuSecondsOf } from '../../test-e2e/lib/process-stat.ts';
import { withAdmin } from '../../test-e2e/lib/topics.ts';
import { type Program, withProgram } from '../lib/programs.ts';
import { median, ratiosOf, spreadOf } from '../lib/statistics.ts';
import { syncedRate } from '../limits/synced-disk.ts';
import type { LoadOutcome } from '../loads/load.ts';
import type { WriteLoad } from '../loads/write-topic.ts';
import { nothing, type ScenarioResult } from '../report/result.ts';
import { short, spreadText } from '../report/text.ts';
import type { BenchContext } from '../scenarios/scenario.ts';
import { withBareServer } from './bare.ts';
import { type Candidate, dropTopic, makeTopic, sumOf, syncConfigs } from './candidate.ts';
import type { Match } from './throughput.ts';

interface Load {
  readonly label: string;
  readonly batchBytes: number;
  readonly partitions: number;
}

interface Parties {
  readonly match: Match;
  readonly writer: Program;
  readonly bare: Candidate;
  readonly seconds: number;
}

interface Run {
  readonly mbPerSecond: number;
  readonly serverSecondsPerGb: number;
}

const servers = ['kafka', 'ottla', 'kafkaSynced', 'ottlaSynced', 'bare'] as const;
type Server = (typeof servers)[number];

/** One run of each server, and the rate of the disk. */
type Round = Readonly<Record<Server, Run>> & { readonly diskMbPerSecond: number };

const loads: readonly Load[] = [
  { label: '16 KiB, 1 partition', batchBytes: 16_384, partitions: 1 },
  { label: '16 KiB, 100 partitions', batchBytes: 16_384, partitions: 100 },
  { label: '1 MB, 1 partition', batchBytes: 1_000_000, partitions: 1 },
];
const recordBytes = 1024;
const diskBytesPerSync = 4 * 1024 * 1024;
/** Runs of the first load that do not count, until Java has compiled its code. Later loads have two such runs. */
const warmRuns = { oneNode: 30, cluster: 200 };

export function measureWrites(match: Match, { options }: BenchContext): Promise<ScenarioResult> {
  const measure = async (writer: Program, bare: Candidate): Promise<ScenarioResult> => {
    const parties = { match, writer, bare, seconds: options.seconds };
    const rows = new Map<string, Round[]>();
    for (const load of loads.filter(({ label }) => match.isChosen(label))) {
      match.progress(load.label);
      const firstRuns = warmRuns[match.kafka.pids.length > 1 ? 'cluster' : 'oneNode'];
      if (!options.quick) await warm(parties, load, rows.size === 0 ? firstRuns : 2);
      const rounds: Round[] = [];
      for (let round = 0; round < match.pairs; round += 1) rounds.push(await runRound(parties, load));
      rows.set(load.label, rounds);
    }
    return report(rows, match.kafka.pids.length > 1);
  };
  return withProgram('loads/write-topic.ts', (writer) => withBareServer((bare) => measure(writer, bare)));
}

async function warm(parties: Parties, load: Load, runs: number): Promise<void> {
  const { kafka, ottla } = parties.match;
  await runOnce({ ...parties, seconds: runs * parties.seconds }, load, kafka, false);
  await runBare(parties, load);
  await runOnce(parties, load, ottla, false);
  await runOnce(parties, load, ottla, true);
  await Promise.all([dropTopic(kafka, 'unsynced'), dropTopic(ottla, 'unsynced'), dropTopic(ottla, 'synced')]);
}

/** The synced runs come first, while the page cache has nothing else to write. */
async function runRound(parties: Parties, load: Load): Promise<Round> {
  const { match } = parties;
  const diskMbPerSecond = syncedRate(diskBytesPerSync);
  const round = {
    diskMbPerSecond,
    bare: await runBare(parties, load),
    ottlaSynced: await runOnce(parties, load, match.ottla, true),
    kafkaSynced: await runOnce(parties, load, match.kafka, true),
    kafka: await runOnce(parties, load, match.kafka, false),
    ottla: await runOnce(parties, load, match.ottla, false),
  };
  const both = [match.kafka, match.ottla];
  await Promise.all(both.flatMap((from) => [dropTopic(from, 'unsynced'), dropTopic(from, 'synced')]));
  return round;
}

async function runBare(parties: Parties, load: Load): Promise<Run> {
  const { port, pids } = parties.bare;
  const leaders = [{ port, partitions: Array.from({ length: load.partitions }, (_, index) => index) }];
  return (await write(parties, load, { topic: 'limit', leaders, pids })).run;
}

async function runOnce(parties: Parties, load: Load, to: Candidate, isSynced: boolean): Promise<Run> {
  const topic = isSynced ? 'synced' : 'unsynced';
  await makeTopic(to, topic, syncConfigs(to, isSynced), load.partitions);
  const { run, records } = await write(parties, load, { topic, leaders: await leadersOf(to, topic), pids: to.pids });
  const ends = await withAdmin(`127.0.0.1:${to.port}`, (admin) => admin.fetchTopicOffsets(topic));
  const stored = ends.reduce((sum, { high }) => sum + Number(high), 0);
  if (stored !== records) throw new Error(`${to.name} has ${stored} of ${records} acknowledged records`);
  return run;
}

export function leadersOf({ port }: Candidate, topic: string): Promise<WriteLoad['leaders']> {
  return withAdmin(`127.0.0.1:${port}`, async (admin) => {
    const { brokers } = await admin.describeCluster();
    const partitions = (await admin.fetchTopicMetadata({ topics: [topic] })).topics[0]?.partitions ?? [];
    const ledBy = (nodeId: number): number[] =>
      partitions.filter(({ leader }) => leader === nodeId).map(({ partitionId }) => partitionId);
    return brokers
      .map((broker) => ({ port: broker.port, partitions: ledBy(broker.nodeId) }))
      .filter((leader) => leader.partitions.length > 0);
  });
}

async function write(
  { writer, seconds }: Parties,
  { batchBytes }: Load,
  { topic, leaders, pids }: Pick<WriteLoad, 'topic' | 'leaders'> & Pick<Candidate, 'pids'>,
): Promise<{ readonly run: Run; readonly records: number }> {
  const load: WriteLoad = { topic, leaders, batchBytes, recordBytes, seconds };
  const before = sumOf(pids, cpuSecondsOf);
  const outcome = await writer.call<LoadOutcome>(load);
  const serverSecondsPerGb = (sumOf(pids, cpuSecondsOf) - before) / (outcome.bytes / 1e9);
  return { run: { mbPerSecond: outcome.bytes / 1e6 / outcome.seconds, serverSecondsPerGb }, records: outcome.records };
}

function report(rows: ReadonlyMap<string, readonly Round[]>, isCluster: boolean): ScenarioResult {
  const rates = (rounds: readonly Round[], server: Server): number[] => rounds.map((runs) => runs[server].mbPerSecond);
  const compare = (what: string, ours: Server, unit: string, other: (round: Round) => number) =>
    [...rows].map(([label, rounds]) => ({
      ...{ name: `${label}, ${what}`, unit },
      value: ratiosOf(rates(rounds, ours), rounds.map(other)),
    }));
  const unsynced = compare('neither synced', 'ottla', 'of Kafka', ({ kafka }) => kafka.mbPerSecond);
  const mean = unsynced.reduce((product, { value }) => product * value.median, 1) ** (1 / unsynced.length);
  const copies = isCluster ? 3 : 1;
  const lower = ({ kafka, diskMbPerSecond }: Round): number => Math.min(kafka.mbPerSecond, diskMbPerSecond / copies);
  const ofLower = compare('Ottla synced', 'ottlaSynced', 'of the lower of Kafka and the disk', lower);
  const table = (title: string, note: string, cell: (runs: Run[]) => string) => ({
    ...{ title, note, columns: ['batches', 'Kafka', 'Ottla, os', 'Kafka, synced', 'Ottla, synced', 'bare server'] },
    rows: [...rows].map(([label, rounds]) => [label, ...servers.map((one) => cell(rounds.map((runs) => runs[one])))]),
  });
  const disk = spreadOf([...rows.values()].flat().map(({ diskMbPerSecond }) => diskMbPerSecond));
  return {
    ...nothing,
    measures: [
      ...unsynced.map((measure) => ({ ...measure, wanted: '>= 0.8' })),
      { name: 'neither synced, geometric mean', unit: 'of Kafka', value: spreadOf([mean]), wanted: '>= 1.1' },
      ...compare('defaults: only Ottla synced', 'ottlaSynced', 'of Kafka', ({ kafka }) => kafka.mbPerSecond),
      ...compare('both synced', 'ottlaSynced', 'of Kafka', ({ kafkaSynced }) => kafkaSynced.mbPerSecond),
      ...ofLower.map((measure) => ({ ...measure, wanted: '>= 0.8' })),
    ],
    tables: [
      table(
        'Four writers, MB/s, alternating runs',
        `The disk takes ${spreadText(disk)} MB/s with a sync after each 4 MiB${isCluster ? ', which three replicas share' : ''}. The bare server is one process that syncs one file`,
        (runs) => spreadText(spreadOf(runs.map(({ mbPerSecond }) => mbPerSecond))),
      ),
      table('CPU of the servers, s/GB', 'Work that the kernel does later for unsynced bytes is not included', (runs) =>
        short(median(runs.map(({ serverSecondsPerGb }) => serverSecondsPerGb))),
      ),
    ],
  };
}
