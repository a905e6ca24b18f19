/** kcat with both servers, in turn: the throughput of writes and reads, and the cost for the server. */
import { execFileSync } from 'node:child_process';
import { inTurn, type Pairs } from '../lib/pace.ts';
import { median, ratiosOf, spreadOf } from '../lib/statistics.ts';
import { nothing, type ScenarioResult } from '../report/result.ts';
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
  readonly cpuWanted: string;
  readonly runs: Pairs<KcatRun>;
}

/** One partition, and the defaults of both servers. */
export async function measureThroughput(match: Match, inputs: readonly Input[]): Promise<ScenarioResult> {
  const rows: Row[] = [];
  for (const input of inputs) {
    const size = `${input.recordBytes} B`;
    if (!match.isChosen(size)) continue;
    const both = [
      () => writeAndRead(match, match.kafka, input),
      () => writeAndRead(match, match.ottla, input),
    ] as const;
    // A second unmeasured round, until Java has compiled its code.
    if (rows.length === 0) await inTurn(0, ...both);
    const { first, second } = await inTurn(match.pairs, ...both);
    const runsOf = (work: keyof Round): Pairs<KcatRun> => ({
      first: first.map((round) => round[work]),
      second: second.map((round) => round[work]),
    });
    rows.push(
      {
        label: `produce ${size}, acks=all, Ottla synced`,
        wanted: '>= 1.2',
        cpuWanted: '<= 0.6',
        runs: runsOf('written'),
      },
      { label: `consume ${size}`, wanted: '>= 0.9', cpuWanted: '<= 0.9', runs: runsOf('read') },
    );
  }
  return report(rows);
}

type Round = Readonly<Record<'written' | 'read', KcatRun>>;

/** Before each run, the disk writes what the input file or Kafka has left in the page cache. */
async function writeAndRead({ progress }: Match, to: Candidate, input: Input): Promise<Round> {
  const topic = 'throughput';
  progress(`${to.name}, ${input.recordBytes} B`);
  await makeTopic(to, topic, {});
  execFileSync('sync');
  const written = await produceAll(to, topic, input, 'all');
  execFileSync('sync');
  const read = await consumeAll(to, topic, input);
  await dropTopic(to, topic);
  return { written, read };
}

type Pick = (run: KcatRun) => number;
const rateOf: Pick = ({ mbPerSecond }) => mbPerSecond;
const cpuOf: Pick = ({ cpuSecondsPerGb }) => cpuSecondsPerGb;

function report(rows: readonly Row[]): ScenarioResult {
  return {
    ...nothing,
    measures: rows.flatMap(({ label, wanted, cpuWanted, runs }) => [
      { name: label, unit: 'of Kafka', value: ratio(runs, rateOf), wanted },
      { name: `${label}: CPU s/GB`, unit: 'of Kafka', value: ratio(runs, cpuOf), wanted: cpuWanted },
    ]),
    tables: [table(rows)],
  };
}

function table(rows: readonly Row[]): ScenarioResult['tables'][number] {
  return {
    title: 'kcat, one partition, alternating runs',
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
