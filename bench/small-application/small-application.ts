/** What the servers of an application with many queues and little traffic cost, and how long its single calls take. */
import { preciseCpuSecondsOf, residentBytesOf, wakeUpsOf } from '../../test-e2e/support/process-stat.ts';
import { hasProgram } from '../../test-e2e/support/processes.ts';
import { bullmqVersion } from '../../test-e2e/support/programs/bullmq.ts';
import { inTurn, sleep } from '../lib/pace.ts';
import { median, ratiosOf, spreadOf } from '../lib/statistics.ts';
import { type Measure, nothing } from '../report/result.ts';
import type { BenchContext, Scenario } from '../scenarios/scenario.ts';
import { sumOf } from '../versus/candidate.ts';
import { type Application, withBullMq, withOttla } from './applications.ts';

const sizes = {
  usual: { warmJobs: 3_000, jobs: 60, counts: 10, settleMs: 45_000, idleMs: 30_000 },
  quick: { warmJobs: 30, jobs: 3, counts: 1, settleMs: 0, idleMs: 500 },
};
export const fewQueues = 30;
const manyQueues = 300;
/** Between two timed calls, so that all threads have gone to sleep, as they do in an application with little traffic. */
export const pauseMs = 25;

type Size = (typeof sizes)['usual'];

/** A figure of both systems, with the target for Ottla's own value or for its ratio. */
interface Compared {
  readonly name: string;
  readonly unit: string;
  readonly ottla: readonly number[];
  readonly bullMq: readonly number[];
  readonly wanted?: string | undefined;
  readonly wantedRatio?: string | undefined;
}

interface IdleCase {
  readonly label: string;
  readonly ottla: Application;
  readonly bullMq: Application;
  readonly wanted: {
    readonly wakeUps: string;
    readonly cpu?: string;
    readonly cpuRatio?: string;
    readonly memory?: string;
  };
}

export const smallApplicationScenario: Scenario = {
  name: 'small-application',
  about: 'the idle cost of 30 and 300 queues with workers, and the time of single calls, beside BullMQ',
  peer: `BullMQ ${bullmqVersion}`,
  run: async (context) => {
    if (!hasProgram('redis-server')) return { ...nothing, skipped: ['there is no redis-server on the path'] };
    return { ...nothing, measures: (await compare(context)).flatMap(measuresOf) };
  },
};

function compare({ options, progress }: BenchContext): Promise<Compared[]> {
  const size = sizes[options.quick ? 'quick' : 'usual'];
  return withBullMq(fewQueues, (bullMq) =>
    withOttla({ nodes: 1, queues: fewQueues }, async (ottla) => {
      progress('single calls');
      for (const application of [bullMq, ottla]) await warmUp(application, size.warmJobs);
      const calls = await timeCalls({ ottla, bullMq }, options.pairs, size);
      // The other servers start only now, so that they do not disturb the timed calls.
      const idle = await withOttla({ nodes: 3, queues: fewQueues }, (three) =>
        withOttla({ nodes: 1, queues: manyQueues }, (many) =>
          withBullMq(manyQueues, async (manyBullMq) => {
            progress('idle servers');
            for (const application of [three, many, manyBullMq]) await warmUp(application, size.warmJobs / 10);
            return measureIdle(size, [
              { label: 'one node', ottla, bullMq, wanted: { wakeUps: '<= 30', cpuRatio: '<= 2', memory: '<= 120' } },
              { label: '300 queues', ottla: many, bullMq: manyBullMq, wanted: { wakeUps: '<= 30' } },
              { label: 'three nodes', ottla: three, bullMq, wanted: { wakeUps: '<= 211', cpu: '<= 6.8' } },
            ]);
          }),
        ),
      );
      return [...idle, ...calls];
    }),
  );
}

async function warmUp(application: Application, jobs: number): Promise<void> {
  for (let job = 0; job < jobs; job += 1) {
    await application.runJob();
    if (job % 90 === 0) await application.countAll();
  }
}

async function timeCalls(
  { ottla, bullMq }: Pick<IdleCase, 'ottla' | 'bullMq'>,
  pairs: number,
  size: Size,
): Promise<Compared[]> {
  const inPairs = async (call: 'runJob' | 'countAll', count: number): Promise<Pick<Compared, 'ottla' | 'bullMq'>> => {
    const medianMs = async (application: Application): Promise<number> => {
      const timesMs: number[] = [];
      while (timesMs.length < count) timesMs.push(await sleep(pauseMs).then(() => application[call]()));
      return median(timesMs);
    };
    const { first, second } = await inTurn(
      pairs,
      () => medianMs(bullMq),
      () => medianMs(ottla),
    );
    return { ottla: second, bullMq: first };
  };
  return [
    { name: 'counts of all queues', unit: 'ms', ...(await inPairs('countAll', size.counts)), wantedRatio: '<= 1.5' },
    { name: 'from add to handler', unit: 'ms', ...(await inPairs('runJob', size.jobs)), wantedRatio: '<= 1' },
  ];
}

/** All servers are measured in the same period, which is long enough to include their rare timers. */
async function measureIdle({ settleMs, idleMs }: Size, cases: readonly IdleCase[]): Promise<Compared[]> {
  await sleep(settleMs);
  const meters = cases.map((each) => ({ ...each, ours: startMeter(each.ottla), theirs: startMeter(each.bullMq) }));
  await sleep(idleMs);
  return meters.flatMap(({ label, wanted, ours, theirs }) => {
    const [ottla, bullMq] = [ours(), theirs()];
    const both = (figure: keyof typeof ottla) => ({ ottla: [ottla[figure]], bullMq: [bullMq[figure]] });
    return [
      { name: `idle wake-ups, ${label}`, unit: 'a second', ...both('wakeUps'), wanted: wanted.wakeUps },
      {
        name: `idle CPU, ${label}`,
        unit: '% of a core',
        ...both('cpu'),
        wanted: wanted.cpu,
        wantedRatio: wanted.cpuRatio,
      },
      { name: `idle memory, ${label}`, unit: 'MiB', ...both('memory'), wanted: wanted.memory },
    ];
  });
}

function startMeter({ pids }: Application): () => Record<'wakeUps' | 'cpu' | 'memory', number> {
  const beganMs = performance.now();
  const wakeUpsBefore = sumOf(pids, wakeUpsOf);
  const cpuBefore = sumOf(pids, preciseCpuSecondsOf);
  return () => {
    const seconds = (performance.now() - beganMs) / 1_000;
    return {
      wakeUps: (sumOf(pids, wakeUpsOf) - wakeUpsBefore) / seconds,
      cpu: (100 * (sumOf(pids, preciseCpuSecondsOf) - cpuBefore)) / seconds,
      memory: sumOf(pids, residentBytesOf) / 2 ** 20,
    };
  };
}

export function measuresOf({ name, unit, ottla, bullMq, wanted, wantedRatio }: Compared): Measure[] {
  return [
    { name: `${name}, Ottla`, unit, value: spreadOf(ottla), ...(wanted && { wanted }) },
    { name: `${name}, BullMQ`, unit, value: spreadOf(bullMq) },
    {
      name: `${name}, Ottla to BullMQ`,
      unit: '×',
      value: ratiosOf(ottla, bullMq),
      ...(wantedRatio && { wanted: wantedRatio }),
    },
  ];
}
