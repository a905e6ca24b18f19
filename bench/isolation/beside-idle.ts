/** How much the work that Kafka lacks delays small writes, compared with the same node without work. */
import { pathToFileURL } from 'node:url';
import { KeyedTopic, serdes } from '@ottla/keys';
import { makeFolder, removeFolder } from '../lib/cleanup.ts';
import { type BenchNode, withNode } from '../lib/nodes.ts';
import { type Program, withProgram } from '../lib/programs.ts';
import { nothing, type ScenarioResult } from '../report/result.ts';
import type { BenchContext, Scenario } from '../scenarios/scenario.ts';
import { oneNode } from '../versus/candidate.ts';
import { Probe } from './probe.ts';
import { keyedFrames, sendRepeatedly } from './writes.ts';

export const isolationScenario: Scenario = {
  name: 'isolation',
  about: 'small synced writes during a backup, the restore of a topic and the build of an index by key',
  run: async (context) => {
    const bucket = makeFolder('bucket');
    try {
      return await withNode(
        (node) => withProgram('loads/awaited-writes.ts', (writer) => measure(context, node, writer)),
        ['--remote-storage-url', pathToFileURL(bucket).href],
      );
    } finally {
      removeFolder(bucket);
    }
  },
};

async function measure({ options, progress }: BenchContext, node: BenchNode, writer: Program): Promise<ScenarioResult> {
  const probe = new Probe(oneNode('Ottla', node.process.ports.kafka, node.process.pid), writer, options.seconds);
  await probe.warmUp(options.quick ? 100 : 8000);
  // These come first, because the node is not idle while it removes the files of a round.
  for (let round = 0; round < options.pairs; round += 1) await probe.during('none', () => Promise.resolve());
  for (let round = 1; round <= options.pairs; round += 1) {
    progress(`round ${round}`);
    await measureRound(node, probe, `keys-${round}`, options.quick ? 1000 : 500_000);
  }
  const measures = [...probe.samples.keys()]
    .filter((name) => name !== 'none')
    .map((name) => probe.compared(name, probe.values('none'), 'of an idle node', '<= 5'));
  return { ...nothing, measures, tables: [probe.table()] };
}

async function measureRound(node: BenchNode, probe: Probe, name: string, keys: number): Promise<void> {
  const { admin } = node;
  const copy = `${name}-restored`;
  const enableBackup = (value: string): Promise<void> =>
    admin.alterConfigs({ type: 'broker', name: '' }, [{ name: 'backup.enable', operation: 'set', value }]);
  await node.createTopic({ name, partitions: 1, flushPolicy: 'group' });
  await sendRepeatedly(probe.server, keyedFrames(name, keys), 4);
  await probe.during('a backup', () => enableBackup('true').then(() => admin.storage.backUp()));
  await probe.during('the restore of a topic', () => admin.storage.restoreTopic(name, { as: copy }));
  if ((await node.recordsIn(copy, 1)) !== 4 * keys) throw new Error(`${copy} lacks records`);
  await enableBackup('false');
  const keyed = new KeyedTopic(name, {
    bootstrapServers: `127.0.0.1:${node.process.ports.grpc}`,
    serde: serdes.string,
  });
  try {
    await probe.during('the build of an index by key', async () => {
      await admin.alterConfigs({ type: 'topic', name }, [
        { name: 'key.index.enable', operation: 'set', value: 'true' },
      ]);
      if ((await keyed.last(`key-${keys - 1}`)) === undefined) throw new Error('the index lacks the last key');
    });
  } finally {
    await keyed.close();
  }
  for (const topic of [name, copy]) await node.deleteTopic(topic);
}
