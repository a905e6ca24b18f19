/** kcat with both servers, in turn: the throughput of writes and reads, and the cost for the server. */
import { inTurn, type Pairs } from '../lib/pace.ts';
import { median, ratiosOf, spreadOf } from '../lib/statistics.ts';
import type { ScenarioResult } from '../report/result.ts';
import { short, spreadText } from '../report/text.ts';
import { type Candidate, consumeAll, dropTopic, type KcatRun, makeTopic, produceAll } from './candidate.ts';
import type { Input } from './inputs.ts';

/** Both servers. Ours is always the second one of a pair. */
export interface Match {
  readonly ottla: Candidate;
  readonly kafka: Candidate;
  readonly pairs: number;
  readonly progress: (line: string) => void;
  /** Whether the case with this label is selected. */
  readonly isChosen: (label: string) => boolean;
}

interface Row {
  readonly label: string;
  readonly wanted: string;
  readonly cpuWanted: string | undefined;
  readonly runs: Pairs<KcatRun>;
}

/** The cases to measure. */
export interface ThroughputPlan {
  /** Begins the ids of the pictures. */
  readonly id: string;
  /** The target of producing, by `acks`. */
  readonly produce: ReadonlyArray<{ readonly acks: '1' | 'all'; readonly wanted: string }>;
  readonly consumes: boolean;
  /** The target of consuming. Default: `>= 0.9`. */
  readonly consumeWanted?: string;
  /** The targets of CPU for a GB. Default: `<= 1.3`. */
  readonly cpuWanted?: { readonly produce: string; readonly consume: string };
  /** Describes the topics in titles. */
  readonly topics: string;
}

/** The cases for two single servers. */
export const singleServers: ThroughputPlan = {
  id: 'kafka',
  produce: [
    { acks: '1', wanted: '>= 1.3' },
    { acks: 'all', wanted: '>= 1.2' },
  ],
  consumes: true,
  cpuWanted: { produce: '<= 0.6', consume: '<= 0.9' },
  topics: 'one partition',
};

const unsynced = { 'flush.policy': 'os' };
/** The settings of a topic that only has the defaults of Kafka. */
const defaults = {};
const warmRuns = 2;

/** All measurements with kcat. Each row follows two full runs that do not count, and the first row two more. */
export async function measureThroughput(
  match: Match,
  inputs: readonly Input[],
  plan: ThroughputPlan = singleServers,
): Promise<ScenarioResult> {
  await warm(match, inputs, plan);
  const rows: Row[] = [];
  for (const { acks, wanted } of plan.produce)
    for (const input of inputs) {
      const label = `produce ${input.recordBytes} B, acks=${acks}${acks === '1' ? ', flush.policy=os' : ', Ottla synced'}`;
      if (!match.isChosen(label)) continue;
      match.progress(label);
      const measureOne = (to: Candidate): Promise<KcatRun> => produceOnce(to, input, acks);
      const runs = await inTurn(
        match.pairs,
        () => measureOne(match.kafka),
        () => measureOne(match.ottla),
      );
      rows.push({ label, wanted, cpuWanted: plan.cpuWanted?.produce, runs });
    }
  const reads = [
    ...inputs.map((input) => ({ input, hasDefaultQueue: false })),
    ...inputs.slice(0, 1).map((input) => ({ input, hasDefaultQueue: true })),
  ];
  for (const { input, hasDefaultQueue } of plan.consumes ? reads : []) {
    const label = `consume ${input.recordBytes} B${hasDefaultQueue ? ", kcat's default queue" : ''}`;
    if (!match.isChosen(label)) continue;
    match.progress(label);
    const topic = `consume-${rows.length}`;
    for (const to of [match.kafka, match.ottla]) {
      await makeTopic(to, topic, settingsOf(to, '1'));
      await produceAll(to, topic, input, '1');
    }
    const runs = await inTurn(
      match.pairs,
      () => consumeAll({ ...match.kafka, hasDefaultQueue }, topic, input),
      () => consumeAll({ ...match.ottla, hasDefaultQueue }, topic, input),
    );
    for (const to of [match.kafka, match.ottla]) await dropTopic(to, topic);
    rows.push({ label, wanted: plan.consumeWanted ?? '>= 0.9', cpuWanted: plan.cpuWanted?.consume, runs });
  }
  return report(rows, plan);
}

async function warm(match: Match, inputs: readonly Input[], { produce }: ThroughputPlan): Promise<void> {
  const acks = produce[0]?.acks ?? 'all';
  for (let run = 0; run < warmRuns; run += 1)
    for (const to of [match.kafka, match.ottla])
      for (const input of inputs) {
        match.progress(`warming ${to.name}, ${input.recordBytes} B`);
        await makeTopic(to, 'warm', settingsOf(to, acks));
        await produceAll(to, 'warm', input, acks);
        await consumeAll(to, 'warm', input);
        await dropTopic(to, 'warm');
      }
}

/** Ours does not sync with acks=1, like Kafka, and has its default otherwise. */
function settingsOf({ name }: Candidate, acks: 'all' | '1'): Readonly<Record<string, string>> {
  return name === 'Ottla' && acks === '1' ? unsynced : defaults;
}

async function produceOnce(to: Candidate, input: Input, acks: 'all' | '1'): Promise<KcatRun> {
  await makeTopic(to, 'produce', settingsOf(to, acks));
  const run = await produceAll(to, 'produce', input, acks);
  await dropTopic(to, 'produce');
  return run;
}

type Pick = (run: KcatRun) => number;
const rateOf: Pick = ({ mbPerSecond }) => mbPerSecond;
const cpuOf: Pick = ({ cpuSecondsPerGb }) => cpuSecondsPerGb;

function report(rows: readonly Row[], { id, topics }: ThroughputPlan): ScenarioResult {
  return {
    measures: rows.flatMap(({ label, wanted, cpuWanted = '<= 1.3', runs }) => [
      { name: label, unit: 'of Kafka', value: ratio(runs, rateOf), wanted },
      { name: `${label}: CPU s/GB`, unit: 'of Kafka', value: ratio(runs, cpuOf), wanted: cpuWanted },
    ]),
    tables: [table(rows, topics)],
    figures: [
      {
        kind: 'bars',
        id: `${id}-throughput`,
        title: `Throughput with kcat, ${topics}`,
        unit: 'MB/s',
        series: ['Kafka', 'Ottla'],
        groups: rows.map(({ label, runs }) => ({
          label,
          values: [middle(runs.first, rateOf), middle(runs.second, rateOf)],
        })),
      },
      {
        kind: 'bars',
        id: `${id}-cpu`,
        title: `CPU of the server with kcat, ${topics}`,
        unit: 's/GB',
        series: ['Kafka', 'Ottla'],
        groups: rows.map(({ label, runs }) => ({
          label,
          values: [middle(runs.first, cpuOf), middle(runs.second, cpuOf)],
        })),
      },
    ],
    skipped: [],
  };
}

function table(rows: readonly Row[], topics: string): ScenarioResult['tables'][number] {
  return {
    title: `kcat, ${topics}, alternating runs`,
    columns: ['run', 'Kafka MB/s', 'Ottla MB/s', 'Ottla records/s', 'Kafka CPU s/GB', 'Ottla CPU s/GB'],
    rows: rows.map(({ label, runs }) => [
      label,
      spreadText(spreadOf(runs.first.map(rateOf))),
      spreadText(spreadOf(runs.second.map(rateOf))),
      short(middle(runs.second, ({ recordsPerSecond }) => recordsPerSecond)),
      spreadText(spreadOf(runs.first.map(cpuOf))),
      spreadText(spreadOf(runs.second.map(cpuOf))),
    ]),
  };
}

const middle = (runs: readonly KcatRun[], pick: Pick): number => median(runs.map(pick));
const ratio = ({ first, second }: Pairs<KcatRun>, pick: Pick): ReturnType<typeof ratiosOf> =>
  ratiosOf(second.map(pick), first.map(pick));
