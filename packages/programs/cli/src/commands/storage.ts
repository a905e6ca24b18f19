/** `ottla storage status, take-over` and `ottla backup status, now`. */
import type { BackupPoint, PartitionStorage, StorageDescription } from '@ottla/admin';
import type { Command } from 'commander';
import { durationText } from '../output/duration-text.ts';
import { notice, printJson, printLines } from '../output/print.ts';
import { sizeText } from '../output/size-text.ts';
import { addPointCommands, noticeDelay } from './backup-points.ts';
import { type ClientFlags, clientCommand, print, printOutcome, withAdmin } from './client-options.ts';

export function addStorageCommands(program: Command): void {
  const storage = program.command('storage').description("manage the cluster's bucket and the tiered topics in it");
  clientCommand(storage, 'status [topic]')
    .description('show what is on the disks and what is in the bucket')
    .action(status);
  clientCommand(storage, 'take-over')
    .description('take ownership of the bucket again after the metadata was restored from a copy')
    .option('--execute', 'take over the bucket; without this flag, nothing is changed')
    .action(takeOver);
}

export function addBackupCommands(program: Command): void {
  const backup = program.command('backup').description('manage the continuous backup and its recovery points');
  clientCommand(backup, 'status')
    .description(
      'list the recovery points and when each was verified; fails if the newest is too old or damaged, or if a kept one is damaged',
    )
    .action(backupStatus);
  clientCommand(backup, 'now').description('take a recovery point, and wait until it is complete').action(backUp);
  addPointCommands(backup);
}

async function describe(flags: ClientFlags): Promise<StorageDescription> {
  const storage = await withAdmin(flags, (admin) => admin.storage.describe());
  if (storage.url === '') throw new Error('the cluster has no bucket; start every broker with remote.storage.url');
  return storage;
}

async function status(topic: string | undefined, flags: ClientFlags): Promise<void> {
  const storage = await describe(flags);
  const partitions = storage.partitions.filter((one) => topic === undefined || one.topic === topic);
  if (topic !== undefined && partitions.length === 0)
    throw new Error(`the bucket has no topic ${topic}; check the name, and that it has remote.storage.enable=true`);
  if (flags.json === true) {
    printJson({ ...storage, nodes: storage.nodes.map(({ id, problem }) => ({ id, problem })), partitions });
    return;
  }
  printLines(
    `bucket ${storage.url}`,
    ...storage.nodes.flatMap(({ id, problem }) => (problem === undefined ? [] : `PROBLEM on node ${id}: ${problem}`)),
  );
  if (partitions.length === 0) printLines('no topic has remote.storage.enable=true, and the backup is off');
  else if (topic === undefined) printTopics(flags, partitions);
  else
    print<PartitionStorage>(flags, partitions, {
      partition: (one) => String(one.partition),
      start: (one) => String(one.startOffset),
      'local start': (one) => String(one.localStartOffset),
      'uploaded to': (one) => String(one.uploadedEndOffset),
      end: (one) => String(one.endOffset),
      'on leader': (one) => sizeText(one.localBytes),
      'in bucket': (one) => sizeText(one.remoteBytes),
      problem: (one) => one.problem ?? '-',
    });
}

function printTopics(flags: ClientFlags, partitions: readonly PartitionStorage[]): void {
  const topics = Map.groupBy(partitions, ({ topic }) => topic);
  const sum = (own: readonly PartitionStorage[], field: 'localBytes' | 'remoteBytes' | 'pendingBytes'): string =>
    sizeText(own.reduce((bytes, one) => bytes + one[field], 0));
  print<PartitionStorage[]>(flags, [...topics.values()], {
    topic: ([first]) => first?.topic ?? '',
    tiered: ([first]) => (first?.tiered === true ? 'yes' : 'no'),
    'on leaders': (own) => sum(own, 'localBytes'),
    'in bucket': (own) => sum(own, 'remoteBytes'),
    'not uploaded': (own) => sum(own, 'pendingBytes'),
    problem: (own) => own.find(({ problem }) => problem !== undefined)?.problem ?? '-',
  });
}

async function takeOver(flags: ClientFlags & { readonly execute?: boolean }): Promise<void> {
  const { url } = await describe(flags);
  if (flags.execute !== true) {
    const text = `this cluster would become the owner of ${url}, and delete the objects there that it does not need. Any other cluster that uses this URL would lose its tiered records. If there is none, repeat the command with --execute`;
    printOutcome(flags, text, { url, changed: false });
    return;
  }
  const changed = await withAdmin(flags, (admin) => admin.storage.takeOver());
  printOutcome(flags, `this cluster ${changed ? 'now owns' : 'already owns'} ${url}`, { url, changed });
}

async function backupStatus(flags: ClientFlags): Promise<void> {
  const storage = await describe(flags);
  const { url, backup, nodes } = storage;
  const { enabled, ageMs, intervalMs, points, problem, damage } = backup;
  if (flags.json === true) printJson({ url, ...backup });
  else {
    const age =
      ageMs === undefined
        ? 'no point is complete'
        : `the newest complete point is ${durationText(ageMs < 1000 ? ageMs : 1000 * Math.round(ageMs / 1000))} old`;
    printLines(`backup in ${url}: ${age}; the interval is ${durationText(intervalMs)}`);
    if (points.length > 0)
      print<BackupPoint>(flags, points, {
        point: ({ id }) => String(id),
        taken: ({ takenAt }) => takenAt.toISOString(),
        'kept as': ({ name }) => name ?? '-',
        proved: (point) => (point.damage === undefined ? (point.provedAt?.toISOString() ?? 'not yet') : 'DAMAGED'),
        'oldest check': ({ readSince }) => readSince?.toISOString() ?? '-',
      });
    if (points.length > 0) printLines(proofText(storage));
    for (const node of nodes) if (node.problem !== undefined) printLines(`PROBLEM on node ${node.id}: ${node.problem}`);
  }
  if (!enabled)
    throw new Error(
      'the backup is off; start the brokers with backup.enable=true, or run "ottla config set broker all backup.enable=true"',
    );
  if ((ageMs ?? Infinity) > 2 * intervalMs)
    throw new Error(`the backup is not current: ${problem ?? 'its uploads are not finished'}`);
  if (damage !== undefined) throw new Error(`the backup is incomplete: ${damage}`);
  const needed = points.find((one, index) => one.damage !== undefined && (index === 0 || one.name !== undefined));
  if (needed !== undefined)
    throw new Error(
      `point ${needed.name ?? needed.id} lacks ${needed.damage}; put the object back, or ${needed.name === undefined ? 'wait for the next point' : 'release the point'}`,
    );
  if (problem !== undefined) notice(`the next point is delayed: ${problem}`);
}

function proofText({ backup: { proofIntervalMs, whyNoProofs }, partitions }: StorageDescription): string {
  if (whyNoProofs !== undefined || proofIntervalMs === undefined)
    return `no node proves the points, so run "ottla backup verify" yourself: ${whyNoProofs ?? 'no interval is set'}`;
  const bytes = partitions.reduce((sum, { remoteBytes }) => sum + remoteBytes, 0);
  return `proofs download each new object, and about ${sizeText(bytes)} again after each ${durationText(proofIntervalMs)} (backup.verify.interval.ms)`;
}

async function backUp(flags: ClientFlags): Promise<void> {
  const point = await withAdmin(flags, (admin) => admin.storage.backUp({ onProblem: noticeDelay }));
  printOutcome(flags, `point ${point.id} is complete; it has everything up to ${point.takenAt.toISOString()}`, point);
}
