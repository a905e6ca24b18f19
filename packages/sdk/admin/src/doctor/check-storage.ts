/** The bucket, the uploads and the backup. */
import { bucketFlags, counted } from '@ottla/base';
import type { BucketProblemCode, StorageDescription } from '../storage/storage-admin.ts';
import type { BrokerConfigs } from './check-replication.ts';
import { type Finding, fine } from './finding.ts';

/** Returns no finding for a cluster without a bucket. A standby takes no backup points, so their age is not checked there. */
export function checkStorage(storage: StorageDescription, isStandby = false): readonly Finding[] {
  return storage.url === ''
    ? []
    : [checkBucket, checkUploads, ...(isStandby ? [] : [checkBackup]), checkPoints, checkRestores].flatMap((check) =>
        check(storage),
      );
}

/** The configs of the broker with the most bucket and backup flags, which the other brokers should match. */
export function modelConfigs(configs: BrokerConfigs): ReadonlyMap<string, string> {
  const [model] = [...configs.values()].sort((one, other) => bucketFlags(other).length - bucketFlags(one).length);
  return model ?? new Map();
}

/** Finds brokers that lack the bucket or backup settings of the others. A `StorageDescription` cannot show this: it comes from one node. */
export function checkStorageSettings(configs: BrokerConfigs): readonly Finding[] {
  const flags = bucketFlags(modelConfigs(configs));
  const remedy = `restart it with ${flags.join(' ')}`;
  return [...configs].flatMap(([node, own]): Finding | [] => {
    if (bucketFlags(own).length === flags.length) return [];
    if (bucketFlags(own).length === 0)
      return {
        level: 'problem',
        check: 'bucket',
        node,
        found: 'it has no remote.storage.url, unlike other brokers',
        remedy,
      };
    const found = 'backup.enable is false, unlike on other brokers, so the backup stops when this node coordinates it';
    return { level: 'warning', check: 'backup', node, found, remedy };
  });
}

function checkBucket({ url, nodes }: StorageDescription): Finding[] {
  const findings = nodes.flatMap(({ id, problem, problemCode }): Finding[] =>
    problem === undefined
      ? []
      : [{ level: 'problem', check: 'bucket', node: id, found: problem, remedy: bucketRemedy(problemCode) }],
  );
  return findings.length > 0 ? findings : [fine('bucket', undefined, `${url} is usable`)];
}

function bucketRemedy(code: BucketProblemCode | undefined): string {
  if (code === 'damage')
    return 'put the objects back, or wait until the points that need them expire; release those that are kept';
  if (code === 'lifecycleRule') return 'remove the rule, or limit it to other prefixes or to noncurrent versions';
  if (code === 'contested') return 'until then, the bucket keeps expired and deleted records too';
  return 'while a node cannot use the bucket, tiered topics keep their new records on the disks, and the backup grows old';
}

function checkRestores({ restores }: StorageDescription): Finding[] {
  return restores.map(({ topic, point, copiedOffsets, offsets, problem }) => ({
    level: problem === undefined ? 'warning' : 'problem',
    check: 'restore',
    node: undefined,
    found: `clients cannot use ${topic} until it is restored from point ${point.id}: ${problem ?? `${copiedOffsets} of ${offsets} offsets are copied`}`,
    remedy: `the nodes continue by themselves; to cancel, run "ottla topic delete ${topic}"`,
  }));
}

function checkUploads({ partitions }: StorageDescription): Finding[] {
  const failing = partitions.filter(({ problem }) => problem !== undefined);
  const bytes = partitions.reduce((sum, { pendingBytes }) => sum + pendingBytes, 0);
  const pending = `${bytes < 2 ** 20 ? `${bytes} bytes` : `${Math.round(bytes / 2 ** 20)} MiB`} are not uploaded`;
  const [first] = failing;
  if (first === undefined) return partitions.length === 0 ? [] : [fine('uploads', undefined, pending)];
  const found = `${pending}; failures in ${counted(failing.length, 'partition')}, such as ${first.partition} of ${first.topic}: ${first.problem}`;
  const remedy = 'the nodes try again by themselves; watch the free space of their disks meanwhile';
  return [{ level: 'problem', check: 'uploads', node: undefined, found, remedy }];
}

function checkBackup({ backup: { enabled, ageMs, intervalMs, problem } }: StorageDescription): Finding[] {
  if (!enabled) return [];
  const age =
    ageMs === undefined ? 'no point is complete yet' : `the newest point is ${Math.round(ageMs / 1000)} s old`;
  if (ageMs !== undefined && ageMs <= intervalMs) return [fine('backup', undefined, age)];
  const level = problem !== undefined || (ageMs ?? 0) > 2 * intervalMs ? 'problem' : 'warning';
  const remedy =
    problem === undefined
      ? 'wait for the uploads, which "ottla storage status" shows'
      : 'a point needs the leaders of all partitions, and the bucket';
  return [
    { level, check: 'backup', node: undefined, found: problem === undefined ? age : `${age}: ${problem}`, remedy },
  ];
}

function checkPoints({ backup: { points } }: StorageDescription): Finding[] {
  const damaged = points.filter(({ damage }) => damage !== undefined);
  const [first] = damaged;
  if (first === undefined) return [];
  const found = `damage in ${damaged.length} of ${counted(points.length, 'point')}; point ${first.id} lacks ${first.damage}`;
  const remedy = `"ottla backup verify URL --point ${first.id}" lists its lost objects; put them back if the bucket keeps versions, or use another point`;
  return [{ level: 'problem', check: 'backup', node: undefined, found, remedy }];
}
