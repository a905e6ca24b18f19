/** `ottla snapshot save | restore`: saves all metadata of a cluster to a file, and creates a new node from it. */

import type { Admin } from '@ottla/admin';
import { counted, topicsText } from '@ottla/base';
import { restoreSnapshot, type SnapshotWriter, snapshotWriter } from '@ottla/node';
import type { Command } from 'commander';
import { type Append, replaceFile } from '../files/replace-file.ts';
import { pathOption } from '../input/home-path.ts';
import { wholeNumber } from '../input/typed-values.ts';
import { notice, progressOutput } from '../output/print.ts';
import { startProgress } from '../output/progress.ts';
import { type ClientFlags, clientCommand, printOutcome, withAdmin } from './client-options.ts';
import { kafkaStreamsAdvice } from './streams-state.ts';

export function addSnapshotCommands(program: Command): void {
  const snapshot = program
    .command('snapshot')
    .description('save or restore all cluster metadata as a file: topics, settings, quotas and keys, but no records');
  clientCommand(snapshot, 'save')
    .description('save the metadata of the running cluster')
    .argument(
      '<file>',
      'the file to write; an existing file is replaced only when the snapshot is complete',
      pathOption('<file>'),
    )
    .action(save);
  snapshot
    .command('restore')
    .description('restore a saved snapshot into the data directory of a new single-node cluster')
    .argument('<file>', 'the file that `ottla snapshot save` wrote', pathOption('<file>'))
    .requiredOption(
      '--data-dir <directory>',
      'the data directory to create; if it exists, it must be empty',
      pathOption('--data-dir'),
    )
    .option('--node-id <id>', 'the id of the node', wholeNumber(0), 1)
    .option('--host', "also restore this node's additional brokers; you then copy in their logs as well")
    .option('--json', 'print the output as JSON')
    .action(restore);
}

interface Saved {
  readonly file: string;
  readonly clusterId: string;
  readonly position: number;
  readonly records: number;
  readonly bytes: number;
}

async function save(file: string, flags: ClientFlags): Promise<void> {
  const saved = await withAdmin(flags, (admin) => saveTo(file, admin));
  const { clusterId, position, records, bytes } = saved;
  printOutcome(
    flags,
    `${file} has the metadata of cluster ${clusterId} up to position ${position}: ${counted(records, 'record')}, ${bytes} bytes`,
    saved,
  );
}

async function saveTo(file: string, admin: Admin): Promise<Saved> {
  const progress = startProgress('saved');
  const writeSnapshot = async (append: Append): Promise<Saved> => {
    let writer: SnapshotWriter | undefined;
    let bytes = 0;
    const write = async (chunk: Uint8Array): Promise<void> => {
      await append(chunk);
      bytes += chunk.byteLength;
    };
    let at = { clusterId: '', position: 0 };
    for await (const { clusterId, position, records, recordCount } of admin.saveSnapshot()) {
      if (writer === undefined) {
        at = { clusterId, position };
        writer = snapshotWriter({ ...at, savedAtMs: Date.now() });
        await write(writer.head);
      }
      await write(writer.part(records, recordCount));
      progress.add(recordCount, records.byteLength);
    }
    if (writer === undefined) throw new Error('the server sent no snapshot; nothing was saved');
    await write(writer.end());
    return { file, ...at, records: writer.recordCount, bytes };
  };
  // The snapshot has the credentials of all users.
  const saved = await replaceFile(file, writeSnapshot, { isPrivate: true });
  if (progressOutput().isTerminal) progress.finish();
  return saved;
}

interface RestoreFlags {
  readonly dataDir: string;
  readonly nodeId: number;
  readonly host?: boolean;
  readonly json?: boolean;
}

async function restore(file: string, { dataDir, nodeId, host = false, json = false }: RestoreFlags): Promise<void> {
  const restored = await restoreSnapshot({ file, dataDir, nodeId, host });
  const { clusterId, records, savedAtMs, hostBrokers, topicsElsewhere = [] } = restored;
  if (hostBrokers !== undefined && !host)
    notice(
      `node ${nodeId} had additional brokers, whose partitions and committed offsets this directory lacks. If their logs have survived, restore into another directory with --host`,
    );
  if (!json) noticeMissingReplicas(nodeId, topicsElsewhere);
  const count = hostBrokers !== undefined && host ? ` --brokers ${hostBrokers}` : '';
  const saved = new Date(savedAtMs).toISOString();
  printOutcome(
    { json },
    `${dataDir} has the metadata of cluster ${clusterId} as it was at ${saved}: ${counted(records, 'record')}. ${kafkaStreamsAdvice}. Stop every node of the old cluster and never start one again. Keep their flags for security and the bucket; then run: ottla start --data-dir ${dataDir}${count}`,
    { ...restored, dataDir },
  );
}

function noticeMissingReplicas(nodeId: number, topics: readonly string[]): void {
  if (topics.length === 0) return;
  const offsets = topics.includes('__consumer_offsets') ? ', and groups lose their committed offsets' : '';
  notice(
    `partitions of ${topicsText(topics)} had no replica on node ${nodeId}, so its logs do not bring their records back${offsets}. If the logs of another node have survived, restore into another directory with its --node-id`,
  );
}
