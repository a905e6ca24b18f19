/** Small batches for 100 partitions, beside Apache Kafka. Each topic serves all runs of its case, so its files exist. */
import { peakBytesOf } from '../../test-e2e/lib/process-stat.ts';
import type { BenchOptions } from '../lib/options.ts';
import { inTurn } from '../lib/pace.ts';
import { type Program, withProgram } from '../lib/programs.ts';
import { spreadOf } from '../lib/statistics.ts';
import { merged, nothing, type ScenarioResult } from '../report/result.ts';
import type { Scenario } from '../scenarios/scenario.ts';
import { type Candidate, makeTopic, sumOf, syncConfigs } from '../versus/candidate.ts';
import { findJavaClient, type JavaClient, withJavaClient } from '../versus/java-client.ts';
import { besideKafka } from '../versus/kafka-scenario.ts';
import type { Match } from '../versus/throughput.ts';
import { withServers } from '../versus/two-servers.ts';
import { produceWithJava } from '../versus/usual-loads.ts';
import {
  cheapRuns,
  measured,
  partitions,
  ratioOf,
  recordBytes,
  runsTable,
  secondsOf,
  type WriteRun,
} from './write-runs.ts';

const unit = 'of Kafka';
/** Runs of each load until Java has compiled Kafka's code. */
const warmRuns = 3;
const firstRecords = { usual: 300_000, quick: 2000 };
/** The Java producer takes a count. It gets that of the last run's rate, with this reserve, so that it runs long enough. */
const reserve = 1.2;

export const manyPartitionsScenario: Scenario = besideKafka(
  { name: 'kafka-many-partitions', part: 'many-partitions', findClient: () => findJavaClient('PerformanceTools') },
  (context, kafka, classPath) => withServers(kafka, context, (match) => compare(match, context.options, classPath)),
);

async function compare(match: Match, options: BenchOptions, classPath: string): Promise<ScenarioResult> {
  const results: ScenarioResult[] = [];
  // The cheap writers come first: they send several times the requests of the Java producer, which warms both servers for it.
  if (match.isChosen('cheap writers'))
    results.push(
      await withProgram('loads/write-topic.ts', (writer) => cheapWriters(match, writer, secondsOf(options))),
    );
  if (match.isChosen('Java producer'))
    results.push(await withJavaClient(classPath, 'PerformanceTools', (java) => javaProducer(match, java, options)));
  const value = spreadOf([sumOf(match.ottla.pids, peakBytesOf) / sumOf(match.kafka.pids, peakBytesOf)]);
  return merged([
    ...results,
    { ...nothing, measures: [{ name: 'peak of resident memory', unit, value, wanted: '<= 0.25' }] },
  ]);
}

async function cheapWriters(match: Match, writer: Program, seconds: number): Promise<ScenarioResult> {
  match.progress('cheap writers');
  const runKafka = await cheapRuns(writer, match.kafka, false);
  const runOttla = await cheapRuns(writer, match.ottla, false);
  await runKafka((warmRuns - 1) * seconds);
  const runs = await inTurn(
    match.pairs,
    () => runKafka(seconds),
    () => runOttla(seconds),
  );
  return {
    ...nothing,
    measures: [{ name: 'cheap writers, neither synced', unit, value: ratioOf(runs, 'mbPerSecond'), wanted: '>= 0.9' }],
    tables: [runsTable('Four writers, 100 partitions', { Kafka: runs.first, 'Ottla, os': runs.second })],
  };
}

async function javaProducer(match: Match, java: JavaClient, options: BenchOptions): Promise<ScenarioResult> {
  match.progress('Java producer');
  const runKafka = await javaRuns(java, match.kafka, false, options);
  const runSynced = await javaRuns(java, match.ottla, true, options);
  const runUnsynced = await javaRuns(java, match.ottla, false, options);
  for (let run = 0; run < warmRuns; run += 1) await runKafka();
  for (const run of [runSynced, runUnsynced, runSynced, runUnsynced]) await run();
  const kafka: WriteRun[] = [];
  const synced: WriteRun[] = [];
  const unsynced: WriteRun[] = [];
  while (kafka.length < match.pairs) {
    synced.push(await runSynced());
    kafka.push(await runKafka());
    unsynced.push(await runUnsynced());
  }
  const defaults = { first: kafka, second: synced };
  const neither = { first: kafka, second: unsynced };
  return {
    ...nothing,
    measures: [
      { name: 'Java producer, defaults', unit, value: ratioOf(defaults, 'mbPerSecond'), wanted: '>= 0.85' },
      { name: 'Java producer, neither synced', unit, value: ratioOf(neither, 'mbPerSecond'), wanted: '>= 0.95' },
      { name: 'Java producer, defaults: CPU for a GB', unit, value: ratioOf(defaults, 'cpuMicros'), wanted: '<= 1.5' },
    ],
    tables: [runsTable('Java producer, 100 partitions', { Kafka: kafka, Ottla: synced, 'Ottla, os': unsynced })],
  };
}

async function javaRuns(
  java: JavaClient,
  to: Candidate,
  isSynced: boolean,
  options: BenchOptions,
): Promise<() => Promise<WriteRun>> {
  const topic = isSynced ? 'synced' : 'unsynced';
  await makeTopic(to, topic, syncConfigs(to, isSynced), partitions);
  let nextRecords = firstRecords[options.quick ? 'quick' : 'usual'];
  return () =>
    measured(to, async () => {
      const records = nextRecords;
      const seconds = await produceWithJava({ java, to, input: { records, recordBytes } }, topic);
      nextRecords = Math.ceil((records / seconds) * secondsOf(options) * reserve);
      return { records, bytes: records * recordBytes, seconds };
    });
}
