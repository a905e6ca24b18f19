/** Four readers that cost almost nothing, so that the broker is the limit. Each reads the whole topic. Records have 1 KiB. */
import { execFileSync } from 'node:child_process';
import { cpuSecondsOf } from '../../test-e2e/support/process-stat.ts';
import { inTurn, type Pairs } from '../lib/pace.ts';
import { prepareBatch } from '../lib/prepared-batches.ts';
import { type Program, startProgram } from '../lib/programs.ts';
import { median, ratiosOf, spreadOf } from '../lib/statistics.ts';
import type { LoadOutcome, ProduceLoad } from '../loads/load.ts';
import type { TopicLoad } from '../loads/read-topic.ts';
import { nothing, type ScenarioResult } from '../report/result.ts';
import { short, spreadText } from '../report/text.ts';
import type { BenchContext } from '../scenarios/scenario.ts';
import { type Candidate, dropTopic, makeTopic, sumOf } from './candidate.ts';
import type { Match } from './throughput.ts';

interface Load {
  readonly label: string;
  readonly batchBytes: number;
  readonly partitions: number;
  /** There is no backlog: the readers follow a writer that is as fast as it can be. */
  readonly follows: boolean;
}

interface Clients {
  readonly writer: Program;
  readonly readers: readonly Program[];
  /** The size of the topic. */
  readonly bytes: number;
}

interface Run {
  readonly mbPerSecond: number;
  readonly serverSecondsPerGb: number;
  readonly clientSecondsPerGb: number;
}

const loads: readonly Load[] = [
  { label: 'batches of 256 KiB, 1 partition', batchBytes: 262_144, partitions: 1, follows: false },
  { label: 'batches of 16 KiB, 100 partitions', batchBytes: 16_384, partitions: 100, follows: false },
  { label: 'following a writer, Ottla synced', batchBytes: 262_144, partitions: 4, follows: true },
];
const readerCount = 4;
const recordBytes = 1024;
/** With `--gigabytes 1`. */
const topicBytes = { usual: 500e6, quick: 4e6 };
/** A run reads a backlog this often, so that it lasts several seconds. */
const backlogPasses = 2;
const topic = 'reads';

export async function measureReads(match: Match, { options }: BenchContext): Promise<ScenarioResult> {
  const clients: Clients = {
    writer: startProgram('loads/produce-kafka.ts'),
    readers: Array.from({ length: readerCount }, () => startProgram('loads/read-topic.ts')),
    bytes: options.quick ? topicBytes.quick : topicBytes.usual * options.gigabytes,
  };
  const rows = new Map<string, Pairs<Run>>();
  try {
    for (const load of loads.filter(({ label }) => match.isChosen(label))) {
      match.progress(load.label);
      const withBacklog = load.follows ? [] : [match.kafka, match.ottla];
      for (const to of withBacklog) {
        await makeTopic(to, topic, {}, load.partitions);
        await write(clients, load, to);
      }
      const both = [() => runOnce(clients, load, match.kafka), () => runOnce(clients, load, match.ottla)] as const;
      // A second unmeasured round, until Java has compiled its code.
      if (!options.quick) await inTurn(0, ...both);
      rows.set(load.label, await inTurn(match.pairs, ...both));
      for (const to of withBacklog) await dropTopic(to, topic);
    }
  } finally {
    await Promise.all([clients.writer, ...clients.readers].map((program) => program.stop()));
  }
  return report(rows, clients.bytes);
}

function contentOf({ bytes }: Clients, { batchBytes }: Load): { batches: number; records: number; bytes: number } {
  const batch = prepareBatch(batchBytes, recordBytes);
  const batches = Math.ceil(bytes / batch.bytes.length);
  return { batches, records: batches * batch.records, bytes: batches * batch.bytes.length };
}

function write(clients: Clients, load: Load, { port }: Candidate): Promise<LoadOutcome> {
  const { batchBytes, partitions } = load;
  const limits = { inFlight: 5, seconds: 600, requestsMax: contentOf(clients, load).batches };
  const produce: ProduceLoad = { port, topic, partitions, acks: -1, batchBytes, recordBytes, ...limits };
  return clients.writer.call(produce);
}

async function runOnce(clients: Clients, load: Load, to: Candidate): Promise<Run> {
  const { partitions, follows } = load;
  if (follows) await makeTopic(to, topic, {}, partitions);
  execFileSync('sync');
  const { records, bytes } = contentOf(clients, load);
  const reading: TopicLoad = { port: to.port, topic, partitions, records };
  const clientPids = [clients.writer, ...clients.readers].map(({ pid }) => pid);
  const [serverBefore, clientBefore] = [sumOf(to.pids, cpuSecondsOf), sumOf(clientPids, cpuSecondsOf)];
  const started = performance.now();
  const passes = follows ? 1 : backlogPasses;
  const read = async (reader: Program): Promise<void> => {
    for (let pass = 0; pass < passes; pass += 1) await reader.call(reading);
  };
  await Promise.all([...clients.readers.map(read), ...(follows ? [write(clients, load, to)] : [])]);
  const gigabytes = (passes * readerCount * bytes) / 1e9;
  const run = {
    mbPerSecond: (gigabytes * 1e6) / (performance.now() - started),
    serverSecondsPerGb: (sumOf(to.pids, cpuSecondsOf) - serverBefore) / gigabytes,
    clientSecondsPerGb: (sumOf(clientPids, cpuSecondsOf) - clientBefore) / gigabytes,
  };
  if (follows) await dropTopic(to, topic);
  return run;
}

function report(rows: ReadonlyMap<string, Pairs<Run>>, bytes: number): ScenarioResult {
  const all = (runs: readonly Run[], figure: keyof Run): number[] => runs.map((run) => run[figure]);
  const measures = [...rows].map(([name, { first, second }]) => ({
    ...{ name, unit: 'of Kafka', wanted: '>= 1.0' },
    value: ratiosOf(all(second, 'mbPerSecond'), all(first, 'mbPerSecond')),
  }));
  return {
    ...nothing,
    measures,
    tables: [
      {
        title: `Four readers of a topic of ${short(bytes / 1e6)} MB, alternating runs`,
        note: 'MB/s is what all readers receive. The last two columns are for Kafka and for Ottla, CPU in seconds for a GB of that. The followed writer sends batches of 256 KiB to 4 partitions, with acks=all',
        columns: ['load', 'Kafka MB/s', 'Ottla MB/s', 'CPU of the server', 'CPU of the clients'],
        rows: [...rows].map(([label, { first, second }]) => [
          label,
          ...[first, second].map((runs) => spreadText(spreadOf(all(runs, 'mbPerSecond')))),
          ...(['serverSecondsPerGb', 'clientSecondsPerGb'] as const).map((figure) =>
            [first, second].map((runs) => short(median(all(runs, figure)))).join(' / '),
          ),
        ]),
      },
    ],
  };
}
