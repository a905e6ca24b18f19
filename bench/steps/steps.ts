/** Jobs with steps beside DBOS on PostgreSQL and the flows of BullMQ on Redis. All three servers sync each write. */
import { hasProgram } from '../../test-e2e/support/processes.ts';
import { bullmqVersion } from '../../test-e2e/support/programs/bullmq.ts';
import { findPostgres, Postgres } from '../../test-e2e/support/programs/postgres.ts';
import { withNode } from '../lib/nodes.ts';
import { startProgram } from '../lib/programs.ts';
import { syncedRedis, withRedis } from '../lib/redis.ts';
import { ratiosOf, spreadOf } from '../lib/statistics.ts';
import { type Measure, nothing } from '../report/result.ts';
import type { BenchContext, Scenario } from '../scenarios/scenario.ts';
import type { Load, LoadOutcome } from './application.ts';
import { dbosVersion } from './workflows.ts';

type System = Load['system'];

interface Figure {
  readonly name: string;
  readonly unit: string;
  readonly load: Omit<Load, 'system' | 'port'>;
  /** How the first round differs, which does not count. The JavaScript of all sides needs thousands of runs to become fast. */
  readonly warmUp: Partial<Pick<Load, 'size' | 'durationMs'>>;
  readonly valueOf: (outcome: LoadOutcome) => number;
  /** The targets of the ratios. */
  readonly wanted: Readonly<Partial<Record<System, string>>>;
}

const peers = ['DBOS', 'BullMQ'] as const;
const systems = ['Ottla', ...peers] as const;
const longChain = 500;

const figures: readonly Figure[] = [
  {
    name: 'runs of five steps',
    unit: 'runs/s',
    load: { workflow: 'chain', size: 5, isConcurrent: true, durationMs: 1_500 },
    warmUp: { durationMs: 8_000 },
    valueOf: ({ runsPerSecond }) => runsPerSecond,
    wanted: { DBOS: '>= 2', BullMQ: '>= 2' },
  },
  {
    name: 'one step',
    unit: 'ms',
    load: { workflow: 'chain', size: longChain, isConcurrent: false, durationMs: 600 },
    warmUp: {},
    valueOf: ({ medianMs }) => medianMs / longChain,
    wanted: { DBOS: '<= 1', BullMQ: '<= 1' },
  },
  {
    name: '1,000 children',
    unit: 'ms',
    load: { workflow: 'fanOut', size: 1_000, isConcurrent: false, durationMs: 600 },
    warmUp: { size: 200, durationMs: 1_000 },
    valueOf: ({ medianMs }) => medianMs,
    wanted: { BullMQ: '<= 1.5' },
  },
];

export const stepsScenario: Scenario = {
  name: 'steps',
  about: 'jobs with steps and with children beside DBOS on PostgreSQL and the flows of BullMQ, all with syncs',
  peer: `DBOS ${dbosVersion} and BullMQ ${bullmqVersion}`,
  run: async (context) => {
    const programs = findPostgres();
    if ('missing' in programs) return { ...nothing, skipped: [programs.missing] };
    if (!hasProgram('redis-server')) return { ...nothing, skipped: ['there is no redis-server on the path'] };
    const postgres = await Postgres.started(programs.found, ['fsync=on', 'synchronous_commit=on']);
    const measures = await withNode(({ process: { ports } }) =>
      withRedis(['--save', '', ...syncedRedis], (redis) =>
        compare({ Ottla: ports.grpc, DBOS: postgres.port, BullMQ: redis }, context),
      ),
    ).finally(() => postgres.close());
    return { ...nothing, measures };
  },
};

async function compare(ports: Record<System, number>, { options, progress }: BenchContext): Promise<Measure[]> {
  const applications = systems.map((system) => ({ system, program: startProgram('steps/application.ts') }));
  const results = figures.map((figure) => {
    const values: Record<System, number[]> = { Ottla: [], DBOS: [], BullMQ: [] };
    return { figure, values };
  });
  try {
    for (let round = 0; round <= options.pairs; round += 1) {
      progress(`round ${round} of ${options.pairs}`);
      for (const { figure, values } of results)
        for (const { system, program } of applications) {
          const sizes = options.quick ? { size: 5, durationMs: 10 } : round === 0 ? figure.warmUp : {};
          const load: Load = { ...figure.load, ...sizes, system, port: ports[system] };
          const outcome = await program.call<LoadOutcome>(load);
          if (round > 0) values[system].push(figure.valueOf(outcome));
        }
    }
  } finally {
    await Promise.all(applications.map(({ program }) => program.stop()));
  }
  return results.flatMap(({ figure, values }) => measuresOf(figure, values));
}

function measuresOf({ name, unit, wanted }: Figure, values: Record<System, number[]>): Measure[] {
  return [
    ...systems.map((system) => ({ name: `${name}, ${system}`, unit, value: spreadOf(values[system]) })),
    ...peers.map((peer) => ({
      name: `${name}, Ottla to ${peer}`,
      unit: '×',
      value: ratiosOf(values.Ottla, values[peer]),
      ...(wanted[peer] && { wanted: wanted[peer] }),
    })),
  ];
}
