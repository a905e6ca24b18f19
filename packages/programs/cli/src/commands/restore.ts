/** `ottla restore`: creates the data directory of a new cluster from the backup in a bucket. */
import { counted, shellWord } from '@ottla/base';
import { type BackupLocation, listBackupPoints, type RestoredBackup, restoreBackup } from '@ottla/node';
import type { Command } from 'commander';
import { pathOption } from '../input/home-path.ts';
import { pointIdOrName, wholeNumber } from '../input/typed-values.ts';
import { notice, noticeInterruption, progressOutput } from '../output/print.ts';
import { sizeText } from '../output/size-text.ts';
import { UsageError } from '../usage-error.ts';
import { bucketLocation } from './bucket-location.ts';
import { printList, printOutcome } from './client-options.ts';
import { kafkaStreamsAdvice } from './streams-state.ts';
import { lostLines } from './topic-restore.ts';
import { pauseLine } from './topic-retention.ts';

interface RestoreFlags {
  readonly dataDir?: string;
  readonly nodes?: readonly number[];
  readonly point?: number | string;
  readonly takeOver?: boolean;
  readonly force?: boolean;
  readonly skipLost?: boolean;
  readonly expire?: boolean;
  readonly list?: boolean;
  readonly json?: boolean;
}

export function addRestoreCommand(program: Command): void {
  program
    .command('restore')
    .description('restore the backup in a bucket into the data directory of a new cluster')
    .argument(
      '<url>',
      "the old cluster's remote.storage.url; credentials come from OTTLA_REMOTE_STORAGE_ACCESS_KEY_ID and OTTLA_REMOTE_STORAGE_SECRET_ACCESS_KEY, or from the usual AWS credential sources",
    )
    .option(
      '--data-dir <directory>',
      'the data directory to create; if it exists, it must be empty or contain an unfinished restore to resume',
      pathOption('--data-dir'),
    )
    .option(
      '--take-over',
      'take over the bucket of an old cluster that is gone, and leave tiered records there; without this flag, the bucket is only read',
    )
    .option(
      '--nodes <ids>',
      'the broker ids of the new cluster, such as 1,2,3; the first one gets the restored directory (default: 1)',
      (text) => text.split(',').map(wholeNumber(0)),
    )
    .option(
      '--force',
      'take over even if the old cluster used the bucket very recently, or if the bucket has recovery points newer than the chosen one, or records written long after it',
    )
    .option(
      '--skip-lost',
      "if some of a partition's objects are lost, restore only the records after the last lost object",
    )
    .option(
      '--expire',
      'apply retention immediately; by default, it is paused for topics whose records are about to expire',
    )
    .option('--point <id>', 'the id or name of the recovery point (default: the newest)', pointIdOrName)
    .option('--list', 'list the recovery points without restoring anything')
    .option('--json', 'print the output as JSON')
    .action(restore);
}

async function restore(url: string, flags: RestoreFlags): Promise<void> {
  const { dataDir, nodes = [1], point, takeOver, force, skipLost, json = false } = flags;
  const location = bucketLocation(url);
  if (flags.list === true) return list(location, json);
  if (dataDir === undefined) throw new UsageError('give --data-dir for the new node, or --list to see the points');
  // As the first process of a container, it would ignore SIGTERM without a handler.
  for (const [signal, code] of Object.entries({ SIGINT: 130, SIGTERM: 143 }))
    process.once(signal, () => {
      noticeInterruption(`${dataDir} is incomplete; repeat the command to continue`);
      process.exit(code);
    });
  const restored = await restoreBackup({
    ...location,
    dataDir,
    nodeIds: nodes,
    point,
    takeOver,
    force,
    skipLost,
    expire: flags.expire,
    onProgress: progressPrinter(),
    onNotice: notice,
  });
  printOutcome({ json }, report(restored, { dataDir, url, nodes }), { ...restored, dataDir });
}

/** The rate counts from the first call, which has the bytes of an unfinished restore. */
function progressPrinter(): (bytes: number, allBytes: number) => void {
  const output = progressOutput();
  let first: { readonly bytes: number; readonly atMs: number } | undefined;
  let shownMs = performance.now();
  return (bytes, allBytes) => {
    const nowMs = performance.now();
    first ??= { bytes, atMs: nowMs };
    if (bytes === first.bytes || nowMs - shownMs < (output.isTerminal ? 250 : 10_000)) return;
    shownMs = nowMs;
    const perSecond = Math.ceil((1000 * (bytes - first.bytes)) / (nowMs - first.atMs));
    const seconds = Math.ceil((allBytes - bytes) / perSecond);
    const left = seconds < 120 ? `${seconds} s` : `${Math.round(seconds / 60)} min`;
    const line = `copied ${sizeText(bytes)} of ${sizeText(allBytes)}, ${sizeText(perSecond)}/s, about ${left} left`;
    output.write(`${line}${output.isTerminal ? '     \r' : '\n'}`);
  };
}

async function list(location: BackupLocation, json: boolean): Promise<void> {
  const points = await listBackupPoints(location);
  printList({ json }, points, 'the bucket has no backup point', {
    point: ({ id }) => String(id),
    taken: ({ takenAtMs }) => new Date(takenAtMs).toISOString(),
    'kept until': ({ id, keptUntilMs, name }) => {
      if (name !== undefined) return `you release "${name}"`;
      if (keptUntilMs > 0) return new Date(keptUntilMs).toISOString();
      return points.slice(0, 2).some((newest) => newest.id === id) ? 'two newer points exist' : 'the next cleanup';
    },
    cluster: ({ clusterId }) => clusterId,
  });
}

function report(
  restored: RestoredBackup,
  { dataDir, url, nodes }: { readonly dataDir: string; readonly url: string; readonly nodes: readonly number[] },
): string[] {
  const { id, takenAtMs, clusterId, partitions, tookOver, tieredTopics } = restored;
  const topics = new Set(partitions.map(({ topic }) => topic)).size;
  const defaults = Object.entries(restored.defaults).map((pair) => pair.join('='));
  const discarded = restored.discarded.reduce((sum, one) => sum + one.endOffset - one.startOffset, 0);
  const others = nodes.slice(1);
  const flags = tookOver ? [`--remote-storage-url '${url}' --backup-enable true`] : [];
  if (restored.security.protections.length > 0) flags.push('--config SECURITY_SETTINGS');
  const resumed =
    restored.resumedBytes === 0 ? '' : ` after ${sizeText(restored.resumedBytes)} of an unfinished restore`;
  return [
    `${dataDir} has cluster ${clusterId} as it was at ${new Date(takenAtMs).toISOString()} (point ${id}); everything later is lost`,
    `${counted(topics, 'topic')}, ${counted(partitions.length, 'partition')}, ${sizeText(restored.copiedBytes)} copied${resumed}`,
    `transactions in progress: ${restored.committedTransactions} committed, ${restored.abortedTransactions} aborted`,
    ...lostLines(restored.skipped),
    ...restored.pausedRetention.map((pause) => pauseLine(pause.topic, pause)),
    ...(discarded === 0 ? [] : [`records after the point, which the bucket had and will lose: ${discarded}`]),
    ...(restored.discardedPoints.length === 0
      ? []
      : [`later points that are given up: ${restored.discardedPoints.join(', ')}`]),
    ...(defaults.length === 0
      ? []
      : [`settings of the old nodes that are now configs of all brokers: ${defaults.join(', ')}`]),
    ...(restored.removedConfigs ?? []).map(
      (one) => `removed a config of the old node ${one.nodeId}: ${one.name}=${one.value}`,
    ),
    ...(tookOver || tieredTopics.length === 0
      ? []
      : [`copied whole, and no longer tiered: ${tieredTopics.join(', ')}`]),
    tookOver
      ? 'the new cluster owns the bucket; never start a node of the old one again'
      : 'the bucket was only read; the new cluster has no backup until it gets a URL of its own',
    others.length === 0
      ? 'each partition has one replica'
      : `the partitions get their other replicas when these nodes join with empty directories: ${others.join(', ')}`,
    'groups and queues list their old members and workers until those sessions time out',
    kafkaStreamsAdvice,
    ...securityLines(restored),
    ...(others.length === 0
      ? []
      : [
          `start this node without the old metadata.nodes and join, and the others with ${['--join HOST', ...flags].join(' ')}; if they are on other machines, add --host 0.0.0.0 --advertised-host HOST to the command below`,
        ]),
    'if the node was embedded, start its application instead of the command below',
    `restart all clients, and run: ottla start ${['--data-dir', shellWord(dataDir), ...flags].join(' ')}`,
  ];
}

function securityLines({ security, nodeId }: RestoredBackup): string[] {
  const { protections, isRecorded, acls } = security;
  const settings = Object.entries(security.settings).map((pair) => `  ${pair.join('=')}`);
  if (protections.length === 0 && (isRecorded || acls === 0)) return [];
  if (protections.length === 0)
    return [
      `SECURITY: the old nodes had no TLS and no logins, but ${counted(acls, 'ACL')}. A point of version 0.4.0 does not say whether ACLs were enforced; set super.users if they were`,
    ];
  return [
    `SECURITY: the old nodes had ${protections.join(', ')}`,
    ...settings,
    ...(isRecorded
      ? []
      : [
          'that is concluded from listeners and ACLs: a point of version 0.4.0 does not have super.users or ssl.client.auth',
        ]),
    `users and ACLs are restored, but settings and certificates are not. SECURITY_SETTINGS is the file of the old nodes, or DIR/node.yaml after "ottla security init DIR --node ${nodeId}"; the old passwords stay valid`,
    'with less protection the node starts only with --set restore.allow.open=true',
  ];
}
