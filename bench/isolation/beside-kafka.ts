/** How much the work of one client delays the small writes of another, on Kafka and on Ottla. */
import { join } from 'node:path';
import { makeFolder, removeFolder } from '../lib/cleanup.ts';
import { withNode } from '../lib/nodes.ts';
import { isChosen } from '../lib/options.ts';
import { withProgram } from '../lib/programs.ts';
import { nothing, type ScenarioResult } from '../report/result.ts';
import type { BenchContext, Scenario } from '../scenarios/scenario.ts';
import { oneNode } from '../versus/candidate.ts';
import { besideKafka } from '../versus/kafka-scenario.ts';
import { startKafka } from '../versus/kafka-server.ts';
import { firstWrites, otherWork, type Round } from './other-work.ts';
import { Probe } from './probe.ts';

type Side = Pick<Round, 'probe' | 'logsDirectory'>;

const settings = [
  // By default Kafka removes files after a minute and compacts after 15 s, which would be during a measurement of Ottla.
  'log.segment.delete.delay.ms=500',
  'log.initial.task.delay.ms=500',
  'log.cleaner.backoff.ms=1000',
  // Otherwise Kafka is idle for much of the time in which its rebalances are measured.
  'group.initial.rebalance.delay.ms=0',
];

export const kafkaIsolationScenario: Scenario = besideKafka(
  { name: 'kafka-isolation', part: 'isolation' },
  async (context, classPath) => {
    const { seconds } = context.options;
    const folder = makeFolder('kafka');
    const kafka = await startKafka(classPath, folder, { settings });
    try {
      return await withNode(({ process: { pid, ports }, dataDir }) =>
        withProgram('loads/awaited-writes.ts', (writer) =>
          measure(
            context,
            {
              probe: new Probe(oneNode('Kafka', kafka.port, kafka.pid), writer, seconds),
              logsDirectory: join(folder, 'data'),
            },
            {
              probe: new Probe(oneNode('Ottla', ports.kafka, pid), writer, seconds),
              logsDirectory: join(dataDir, 'logs'),
            },
          ),
        ),
      );
    } finally {
      await kafka.stop();
      removeFolder(folder);
    }
  },
);

async function measure({ options, progress }: BenchContext, kafka: Side, ottla: Side): Promise<ScenarioResult> {
  const sides = [kafka, ottla];
  progress('warming up');
  await Promise.all(sides.map(({ probe }) => probe.warmUp(options.quick ? 100 : 20_000)));
  for (const { probe } of sides) await probe.during('none', () => Promise.resolve());
  for (const [label, work] of Object.entries(otherWork).filter(([one]) => isChosen(options, one)))
    for (let index = 0; index < options.pairs; index += 1) {
      progress(`${label}, round ${index + 1}`);
      for (const side of sides) await work({ ...side, index, scale: options.quick ? 0.1 : 1 });
    }
  const measures = [...ottla.probe.samples.keys()]
    .filter((name) => name !== 'none')
    .map((name) =>
      ottla.probe.compared(name, kafka.probe.values(name), 'of Kafka', name === firstWrites ? '<= 2' : '<= 1.5'),
    );
  return { ...nothing, measures, tables: sides.map(({ probe }) => probe.table()) };
}
