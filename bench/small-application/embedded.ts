/** The single calls of an application with an embedded node, beside BullMQ on a Redis that syncs each write. */
import { hasProgram } from '../../test-e2e/support/processes.ts';
import { bullmqVersion, installBullMq } from '../../test-e2e/support/programs/bullmq.ts';
import { makeFolder, removeFolder } from '../lib/cleanup.ts';
import { inTurn } from '../lib/pace.ts';
import { type Program, withProgram } from '../lib/programs.ts';
import { syncedRedis, withRedis } from '../lib/redis.ts';
import { type Measure, nothing } from '../report/result.ts';
import type { BenchContext, Scenario } from '../scenarios/scenario.ts';
import type { ApplicationCall, Backend } from './embedded-application.ts';
import { fewQueues, measuresOf, pauseMs } from './small-application.ts';

const sizes = {
  usual: { warmJobs: 3_000, warmCounts: 200, warmAdds: 8_000, adds: 1_000, jobs: 60, counts: 20 },
  quick: { warmJobs: 30, warmCounts: 1, warmAdds: 10, adds: 10, jobs: 3, counts: 1 },
};
const program = 'small-application/embedded-application.ts';

export const embeddedScenario: Scenario = {
  name: 'embedded',
  about: 'single adds, jobs and counts of an application with an embedded node, beside BullMQ',
  peer: `BullMQ ${bullmqVersion}`,
  run: async (context) => {
    if (!hasProgram('redis-server')) return { ...nothing, skipped: ['there is no redis-server on the path'] };
    await installBullMq();
    const dataDir = makeFolder('embedded');
    try {
      const measures = await withRedis(['--save', '', ...syncedRedis], (redisPort) =>
        withApplication(context, { redisPort }, (bullMq) =>
          withApplication(context, { dataDir }, (ottla) => compare(context, bullMq, ottla)),
        ),
      );
      return { ...nothing, measures };
    } finally {
      removeFolder(dataDir);
    }
  },
};

function withApplication<Result>(
  { options }: BenchContext,
  backend: Backend,
  use: (application: Program) => Promise<Result>,
): Promise<Result> {
  const { warmJobs, warmCounts, warmAdds } = sizes[options.quick ? 'quick' : 'usual'];
  return withProgram(program, async (application) => {
    await application.call({ kind: 'open', backend, queues: fewQueues, warmJobs } satisfies ApplicationCall);
    // V8 optimizes a function only after thousands of calls. The jobs above use other paths than adds without a worker.
    await application.call({ kind: 'adds', count: warmAdds } satisfies ApplicationCall);
    await application.call({ kind: 'countAll', count: warmCounts, pauseMs: 0 } satisfies ApplicationCall);
    return use(application);
  });
}

async function compare({ options, progress }: BenchContext, bullMq: Program, ottla: Program): Promise<Measure[]> {
  const size = sizes[options.quick ? 'quick' : 'usual'];
  const inPairs = async (
    name: string,
    unit: string,
    wantedRatio: string,
    call: ApplicationCall,
  ): Promise<Measure[]> => {
    progress(name);
    const { first, second } = await inTurn(
      options.pairs,
      () => bullMq.call<number>(call),
      () => ottla.call<number>(call),
    );
    return measuresOf({ name, unit, wantedRatio, bullMq: first, ottla: second });
  };
  return [
    ...(await inPairs('single adds', 'jobs/s', '>= 1', { kind: 'adds', count: size.adds })),
    ...(await inPairs('from add to handler', 'ms', '<= 1.2', { kind: 'runJob', count: size.jobs, pauseMs })),
    ...(await inPairs('counts of all queues', 'ms', '<= 1.5', { kind: 'countAll', count: size.counts, pauseMs })),
  ];
}
