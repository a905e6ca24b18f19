/** A node of Apache Kafka and one of Ottla, for a comparison. */
import { makeFolder, removeFolder } from '../lib/cleanup.ts';
import { withNode } from '../lib/nodes.ts';
import { isChosen } from '../lib/options.ts';
import type { BenchContext } from '../scenarios/scenario.ts';
import { oneNode } from './candidate.ts';
import { startKafka } from './kafka-server.ts';
import type { Match } from './throughput.ts';

/** By default Kafka removes the files of a deleted topic after a minute, which would be during a later measurement. */
export const promptDeletion: readonly string[] = ['log.segment.delete.delay.ms=500', 'log.initial.task.delay.ms=500'];

/** Runs a function with both servers. */
export async function withServers<Result>(
  classPath: string,
  { options, progress }: BenchContext,
  use: (match: Match) => Promise<Result>,
): Promise<Result> {
  const folder = makeFolder('kafka');
  try {
    const kafka = await startKafka(classPath, folder, { settings: promptDeletion });
    try {
      return await withNode(({ process: { pid, ports } }) =>
        use({
          kafka: oneNode('Kafka', kafka.port, kafka.pid),
          ottla: oneNode('Ottla', ports.kafka, pid),
          pairs: options.pairs,
          progress,
          isChosen: (label) => isChosen(options, label),
        }),
      );
    } finally {
      await kafka.stop();
    }
  } finally {
    removeFolder(folder);
  }
}
