/** Ordinary producers against both servers, each with and without syncs, and against the bare server. Records have 1 KiB. */
import { makeFolder, removeFolder } from '../lib/cleanup.ts';
import { median, ratiosOf, spreadOf } from '../lib/statistics.ts';
import { type Measure, nothing, type ScenarioResult } from '../report/result.ts';
import { short, spreadText } from '../report/text.ts';
import type { BenchContext } from '../scenarios/scenario.ts';
import { withBareServer } from './bare.ts';
import { type Candidate, syncConfigs } from './candidate.ts';
import { writeInput } from './inputs.ts';
import { withJavaClient } from './java-client.ts';
import { inputRecords, type Run, runOnce } from './loads.ts';
import type { Match } from './throughput.ts';
import { type Load, loadsOfDurability, type Parties } from './usual-loads.ts';

const servers = ['kafka', 'ottla', 'kafkaSynced', 'ottlaSynced', 'bare'] as const;
type Server = (typeof servers)[number];
type Candidates = Readonly<Record<'kafka' | 'ottla' | 'bare', Candidate>>;
type Round = Readonly<Record<Server, Run>>;

/** Runs of Kafka before each load, until Java has compiled its code. */
const warmRuns = 3;

export async function measureDurability(
  match: Match,
  { options }: BenchContext,
  classPath: string,
): Promise<ScenarioResult> {
  const folder = makeFolder('input');
  const input = writeInput(folder, 1024, inputRecords(options));
  const rows = new Map<string, Round[]>();
  await withBareServer((bare) =>
    withJavaClient(classPath, 'PerformanceTools', async (java) => {
      for (const load of loadsOfDurability.filter(({ label }) => match.isChosen(label))) {
        match.progress(load.label);
        const candidates = { ...match, bare };
        if (!options.quick) await warm(load, candidates, { java, input });
        const rounds: Round[] = [];
        while (rounds.length < match.pairs) rounds.push(await runRound(load, candidates, { java, input }));
        rows.set(load.label, rounds);
      }
    }),
  ).finally(() => removeFolder(folder));
  return report(rows, input.records);
}

async function warm(load: Load, { kafka, ottla, bare }: Candidates, clients: Omit<Parties, 'to'>): Promise<void> {
  for (let run = 0; run < warmRuns; run += 1) await runOnce(load, { ...clients, to: kafka });
  for (const to of [ottla, bare]) await runOnce(load, { ...clients, to });
}

async function runRound(load: Load, { kafka, ottla, bare }: Candidates, clients: Omit<Parties, 'to'>): Promise<Round> {
  const run = (to: Candidate, isSynced: boolean): Promise<Run> =>
    runOnce(load, { ...clients, to }, syncConfigs(to, isSynced));
  return {
    bare: await run(bare, true),
    ottlaSynced: await run(ottla, true),
    kafkaSynced: await run(kafka, true),
    kafka: await run(kafka, false),
    ottla: await run(ottla, false),
  };
}

function report(rows: ReadonlyMap<string, readonly Round[]>, records: number): ScenarioResult {
  const all = (rounds: readonly Round[], server: Server, figure: keyof Run): number[] =>
    rounds.map((runs) => runs[server][figure]);
  const compare = (
    what: string,
    [ours, other]: readonly [Server, Server],
    figure: keyof Run = 'mbPerSecond',
  ): Measure[] =>
    [...rows].map(([label, rounds]) => ({
      ...{ name: `${label}, ${what}`, unit: other === 'bare' ? 'of the bare server' : 'of Kafka' },
      value: ratiosOf(all(rounds, ours, figure), all(rounds, other, figure)),
    }));
  const wanting = (wanted: string, measures: readonly Measure[]): Measure[] =>
    measures.map((measure) => ({ ...measure, wanted }));
  const columns = ['load', 'Kafka', 'Ottla, os', 'Kafka, synced', 'Ottla, synced', 'bare server'];
  return {
    ...nothing,
    measures: [
      ...compare('defaults: only Ottla synced', ['ottlaSynced', 'kafka']),
      ...wanting('>= 2', compare('both synced', ['ottlaSynced', 'kafkaSynced'])),
      ...wanting('>= 0.95', compare('neither synced', ['ottla', 'kafka'])),
      ...wanting('>= 0.9', compare('synced', ['ottlaSynced', 'bare'])),
      ...compare('CPU for a GB, defaults', ['ottlaSynced', 'kafka'], 'serverSecondsPerGb'),
    ],
    tables: [
      {
        title: `${short(records)} records of 1 KiB, acks=all, MB/s, alternating runs`,
        note: 'The disk appends to one file, and syncs after 80 KiB (Java) or 5 MB (kcat)',
        columns: [...columns, 'disk, synced'],
        rows: [...rows].map(([label, rounds]) => [
          label,
          ...servers.map((server) => spreadText(spreadOf(all(rounds, server, 'mbPerSecond')))),
          short(median(all(rounds, 'ottlaSynced', 'diskMbPerSecond'))),
        ]),
      },
      {
        ...{ title: 'CPU of the servers, s/GB', columns },
        rows: [...rows].map(([label, rounds]) => [
          label,
          ...servers.map((server) => short(median(all(rounds, server, 'serverSecondsPerGb')))),
        ]),
      },
    ],
  };
}
