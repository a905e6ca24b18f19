/** Small batches for 100 partitions: a node beside the least work that gives the same files with the same durability. */
import { makeFolder, removeFolder } from '../lib/cleanup.ts';
import { withNode } from '../lib/nodes.ts';
import { type BenchOptions, isChosen } from '../lib/options.ts';
import { inTurn, type Pairs } from '../lib/pace.ts';
import { type Program, withProgram } from '../lib/programs.ts';
import type { FloorOrder } from '../limits/produce-floor.ts';
import { merged, nothing, type ScenarioResult } from '../report/result.ts';
import type { Scenario } from '../scenarios/scenario.ts';
import { oneNode } from '../versus/candidate.ts';
import {
  cheapRuns,
  measured,
  partitions,
  ratioOf,
  runsTable,
  secondsOf,
  type WriteRun,
  writeCheaply,
} from './write-runs.ts';

const cases = [
  { label: 'synced', isSynced: true, wanted: '>= 0.9' },
  { label: 'flush.policy=os', isSynced: false, wanted: '>= 0.8' },
] as const;

/** V8 optimizes the code that runs once for a request only after some 5,000 requests. */
const warmRuns = 2;

export const writeFloorScenario: Scenario = {
  name: 'write-floor',
  about: 'batches of 16 KiB for 100 partitions, beside a server that only stores them',
  run: async ({ options, progress }) => {
    const results: ScenarioResult[] = [];
    for (const { label, isSynced, wanted } of cases.filter((one) => isChosen(options, one.label))) {
      progress(label);
      const runs = await withProgram('loads/write-topic.ts', (writer) => compare(writer, isSynced, options));
      const unit = 'of the floor';
      results.push({
        ...nothing,
        measures: [
          { name: `${label}: event loop for a batch`, unit, value: ratioOf(runs, 'loopMicros'), wanted: '<= 1.7' },
          { name: `${label}: throughput`, unit, value: ratioOf(runs, 'mbPerSecond'), wanted },
        ],
        tables: [runsTable(`Four writers, 100 partitions, ${label}`, { floor: runs.first, Ottla: runs.second })],
      });
    }
    return merged(results);
  },
};

function compare(writer: Program, isSynced: boolean, options: BenchOptions): Promise<Pairs<WriteRun>> {
  const folder = makeFolder('floor');
  const seconds = secondsOf(options);
  return withProgram('limits/produce-floor.ts', (server) =>
    withNode(async ({ process: { ports, pid } }) => {
      const port = await server.call<number>({ folder, isSynced } satisfies FloorOrder);
      const floor = oneNode('the bare server', port, server.pid);
      const leaders = [{ port, partitions: Array.from({ length: partitions }, (_, index) => index) }];
      const runOttla = await cheapRuns(writer, oneNode('Ottla', ports.kafka, pid), isSynced);
      await writeCheaply(writer, { topic: 'floor', leaders, seconds: warmRuns * seconds });
      await runOttla(warmRuns * seconds);
      return inTurn(
        options.pairs,
        () => measured(floor, () => writeCheaply(writer, { topic: 'floor', leaders, seconds })),
        () => runOttla(seconds),
      );
    }),
  ).finally(() => removeFolder(folder));
}
