/** `ottla restore`: creates the data directory of a new cluster from the backup in a bucket. */
import { counted } from '@ottla/base';
import {
  type BackupLocation,
  type ListedBackupPoint,
  listBackupPoints,
  type RestoredBackup,
  restoreBackup,
} from '@ottla/node';
import type { Command } from 'commander';
import { pathOption } from '../input/home-path.ts';
import { pointIdOrName, wholeNumber } from '../input/typed-values.ts';
import { noticeInterruption, printJson, printLines, progressOutput } from '../output/print.ts';
import { sizeText } from '../output/size-text.ts';
import { UsageError } from '../usage-error.ts';
import { bucketLocation } from './bucket-location.ts';
import { print, say } from './client-options.ts';

interface RestoreFlags {
  readonly dataDir?: string;
  readonly nodes?: readonly number[];
  readonly point?: number | string;
  readonly takeOver?: boolean;
  readonly force?: boolean;
  readonly skipLost?: boolean;
  readonly list?: boolean;
  readonly json?: boolean;
}

export function addRestoreCommand(program: Command): void {
  program
    .command('restore')
    .description('create the data directory of a new cluster from the backup in a bucket')
    .argument(
      '<url>',
      'the remote.storage.url of the cluster; the keys come from OTTLA_REMOTE_STORAGE_ACCESS_KEY_ID and OTTLA_REMOTE_STORAGE_SECRET_ACCESS_KEY, or from the usual places of AWS',
    )
    .option(
      '--data-dir <directory>',
      'the data directory to create; it must be empty or absent',
      pathOption('--data-dir'),
    )
    .option(
      '--take-over',
      'the old cluster is gone: continue in its bucket, and leave tiered records there. Without it, the bucket is only read',
    )
    .option(
      '--nodes <ids>',
      'the brokers of the new cluster, such as 1,2,3; the first gets the directory; default: 1',
      (text) => text.split(',').map(wholeNumber(0)),
    )
    .option(
      '--force',
      'take over although the old cluster has just used the bucket, or has uploaded tiered records long after the point',
    )
    .option('--skip-lost', 'if objects of a partition are lost, give up its records up to the last of them')
    .option('--point <id>', 'the id or the name of the backup point; default: the newest', pointIdOrName)
    .option('--list', 'only list the points')
    .option('--json', 'print JSON for programs')
    .action(restore);
}

async function restore(url: string, flags: RestoreFlags): Promise<void> {
  const { dataDir, nodes = [1], point, takeOver, force, skipLost, json = false } = flags;
  const location = bucketLocation(url);
  if (flags.list === true) return list(location, json);
  if (dataDir === undefined) throw new UsageError('give --data-dir for the new node, or --list to see the points');
  const output = progressOutput();
  let shownMs = performance.now();
  const onProgress = (bytes: number, allBytes: number): void => {
    if (performance.now() - shownMs < (output.isTerminal ? 250 : 10_000)) return;
    shownMs = performance.now();
    output.write(`copied ${sizeText(bytes)} of ${sizeText(allBytes)}${output.isTerminal ? '   \r' : '\n'}`);
  };
  process.once('SIGINT', () => {
    noticeInterruption(`${dataDir} is incomplete; repeat the command`);
    process.exit(130);
  });
  const restored = await restoreBackup({
    ...location,
    dataDir,
    nodeIds: nodes,
    point,
    takeOver,
    force,
    skipLost,
    onProgress,
  });
  say({ bootstrapServer: '', json }, report(restored, { dataDir, url, nodes }), { ...restored, dataDir });
}

async function list(location: BackupLocation, json: boolean): Promise<void> {
  const points = await listBackupPoints(location);
  if (json) printJson(points);
  else if (points.length === 0) printLines('the bucket has no backup point');
  else
    print<ListedBackupPoint>({ bootstrapServer: '' }, points, {
      point: ({ id }) => String(id),
      taken: ({ takenAtMs }) => new Date(takenAtMs).toISOString(),
      'kept until': ({ keptUntilMs, name }) => {
        if (name !== undefined) return `"${name}" is released`;
        return keptUntilMs === 0 ? 'soon' : new Date(keptUntilMs).toISOString();
      },
      cluster: ({ clusterId }) => clusterId,
    });
}

function report(
  restored: RestoredBackup,
  { dataDir, url, nodes }: { readonly dataDir: string; readonly url: string; readonly nodes: readonly number[] },
): string[] {
  const { id, takenAtMs, clusterId, nodeId, partitions, tookOver, tieredTopics } = restored;
  const topics = new Set(partitions.map(({ topic }) => topic)).size;
  const defaults = Object.entries(restored.defaults).map((pair) => pair.join('='));
  const discarded = restored.discarded.reduce((sum, one) => sum + one.endOffset - one.startOffset, 0);
  const others = nodes.slice(1);
  const flags = [`--data-dir ${dataDir}`, ...(tookOver ? [`--remote-storage-url '${url}' --backup-enable true`] : [])];
  if (others.length > 0) flags.push(`--metadata-nodes ${nodeId}@HOST:PEER_PORT`);
  return [
    `${dataDir} has cluster ${clusterId} as it was at ${new Date(takenAtMs).toISOString()} (point ${id}); everything later is lost`,
    `${counted(topics, 'topic')}, ${counted(partitions.length, 'partition')}, ${sizeText(restored.copiedBytes)} copied`,
    `transactions in progress: ${restored.committedTransactions} committed, ${restored.abortedTransactions} aborted`,
    ...restored.skipped.map(
      (one) => `LOST: offsets ${one.startOffset} to ${one.endOffset - 1} of partition ${one.partition} of ${one.topic}`,
    ),
    ...(discarded === 0 ? [] : [`tiered records after the point, which the bucket had and will lose: ${discarded}`]),
    ...(defaults.length === 0
      ? []
      : [`settings of the old nodes that are now configs of all brokers: ${defaults.join(', ')}`]),
    ...(tookOver || tieredTopics.length === 0
      ? []
      : [`copied whole, and no longer tiered: ${tieredTopics.join(', ')}`]),
    tookOver
      ? 'the new cluster owns the bucket; never start a node of the old one again'
      : 'the bucket was only read; the new cluster has no backup until it gets a URL of its own',
    others.length === 0
      ? 'each partition has one replica'
      : `the partitions get their other replicas when these nodes join with empty directories: ${others.join(', ')}`,
    `restart all clients, and run: ottla start ${flags.join(' ')}`,
  ];
}
