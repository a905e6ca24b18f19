/** Each usual load with both servers, in turn. Beside its rate stand the costs of server and client and the rate of the disk. */

import { cpuSecondsOf, endedChildrenCpuSeconds } from '../../test-e2e/lib/process-stat.ts';
import { withAdmin } from '../../test-e2e/lib/topics.ts';
import { makeFolder, removeFolder } from '../lib/cleanup.ts';
import { inTurn, type Pairs } from '../lib/pace.ts';
import { median, ratiosOf, spreadOf } from '../lib/statistics.ts';
import { syncedRate } from '../limits/synced-disk.ts';
import { nothing, type ScenarioResult } from '../report/result.ts';
import { short, spreadText } from '../report/text.ts';
import type { BenchContext } from '../scenarios/scenario.ts';
import { dropTopic, makeTopic, sumOf } from './candidate.ts';
import { writeInput } from './inputs.ts';
import { withJavaClient } from './java-client.ts';
import type { Match } from './throughput.ts';
import { type Load, type Parties, writeBacklog } from './usual-loads.ts';

export interface Run {
  readonly mbPerSecond: number;
  readonly serverSecondsPerGb: number;
  readonly clientSecondsPerGb: number;
  /** Measured after the run. */
  readonly diskMbPerSecond: number;
}

interface Row {
  readonly load: Load;
  readonly runs: Pairs<Run>;
}

/** With `--gigabytes 1`. */
const recordsOfRun = 250_000;
const quickRecords = 2_000;
/** Runs of the first load with each server, until Java has compiled their code. Three nodes share the processors for that. */
const warmRuns = { oneNode: 3, cluster: 10 };

export const inputRecords = ({ quick, gigabytes }: BenchContext['options']): number =>
  quick ? quickRecords : Math.round(gigabytes * recordsOfRun);

export async function measureLoads(
  match: Match,
  { options }: BenchContext,
  { classPath, loads }: { readonly classPath: string; readonly loads: readonly Load[] },
): Promise<ScenarioResult> {
  const folder = makeFolder('input');
  const input = writeInput(folder, 1024, inputRecords(options));
  const rows: Row[] = [];
  await withJavaClient(classPath, 'PerformanceTools', async (java) => {
    const [kafka, ottla] = [match.kafka, match.ottla].map((to) => ({ java, input, to })) as [Parties, Parties];
    for (const load of loads.filter(({ label }) => match.isChosen(label))) {
      match.progress(load.label);
      const withBacklog = load.readsBacklog === true ? [kafka, ottla] : [];
      for (const parties of withBacklog) {
        await makeTopic(parties.to, 'backlog', {}, load.partitions);
        await writeBacklog(parties);
      }
      const both = [() => runOnce(load, kafka), () => runOnce(load, ottla)] as const;
      if (rows.length === 0 && !options.quick)
        await inTurn(warmRuns[match.kafka.pids.length > 1 ? 'cluster' : 'oneNode'] - 1, ...both);
      rows.push({ load, runs: await inTurn(match.pairs, ...both) });
      for (const { to } of withBacklog) await dropTopic(to, 'backlog');
    }
  }).finally(() => removeFolder(folder));
  return report(rows, input.records);
}

/** A load that writes gets a new topic with these configs. */
export async function runOnce(
  { run, partitions, bytesPerSync, copies = 1 }: Load,
  parties: Parties,
  configs: Readonly<Record<string, string>> = {},
): Promise<Run> {
  const { to, java, input } = parties;
  if (bytesPerSync !== undefined) await makeTopic(to, 'live', configs, partitions);
  const ofServer = (): number => sumOf(to.pids, cpuSecondsOf);
  const ofClient = (): number => cpuSecondsOf(java.pid) + endedChildrenCpuSeconds();
  const [serverBefore, clientBefore] = [ofServer(), ofClient()];
  const seconds = await run(parties);
  const gigabytes = (copies * input.bytes) / 1e9;
  const measured = {
    mbPerSecond: (gigabytes * 1e3) / seconds,
    serverSecondsPerGb: (ofServer() - serverBefore) / gigabytes,
    clientSecondsPerGb: (ofClient() - clientBefore) / gigabytes,
  };
  if (bytesPerSync === undefined) return { ...measured, diskMbPerSecond: Number.NaN };
  const ends = await withAdmin(`127.0.0.1:${to.port}`, (admin) => admin.fetchTopicOffsets('live'));
  const stored = ends.reduce((sum, { high }) => sum + Number(high), 0);
  if (stored !== input.records && to.name !== 'the bare server')
    throw new Error(`${to.name} has ${stored} of ${input.records} records`);
  await dropTopic(to, 'live');
  return { ...measured, diskMbPerSecond: syncedRate(bytesPerSync) };
}

function report(rows: readonly Row[], records: number): ScenarioResult {
  const all = (runs: readonly Run[], figure: keyof Run): number[] => runs.map((run) => run[figure]);
  const middle = (runs: readonly Run[], figure: keyof Run): string => short(median(all(runs, figure)));
  return {
    ...nothing,
    measures: rows.map(({ load: { label, wanted }, runs: { first, second } }) => ({
      ...{ name: label, unit: 'of Kafka', ...(wanted === undefined ? {} : { wanted }) },
      value: ratiosOf(all(second, 'mbPerSecond'), all(first, 'mbPerSecond')),
    })),
    tables: [
      {
        title: `${short(records)} records of 1 KiB, acks=all, alternating runs`,
        note: 'CPU is in s/GB, with Kafka and with Ottla. The disk appends to one file, and syncs after 80 KiB (Java) or 5 MB (kcat)',
        columns: ['load', 'Kafka MB/s', 'Ottla MB/s', 'disk, synced MB/s', 'CPU of the server', 'CPU of the client'],
        rows: rows.map(({ load, runs: { first, second } }) => [
          load.label,
          ...[first, second].map((runs) => spreadText(spreadOf(all(runs, 'mbPerSecond')))),
          load.bytesPerSync === undefined ? '' : middle([...first, ...second], 'diskMbPerSecond'),
          ...(['serverSecondsPerGb', 'clientSecondsPerGb'] as const).map(
            (figure) => `${middle(first, figure)} / ${middle(second, figure)}`,
          ),
        ]),
      },
    ],
  };
}
