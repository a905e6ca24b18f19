/** The metrics that are computed at each scrape. The counters of requests are in `bucket/bucket.ts`. */
import { declareValue } from '@ottla/base';
import { whyNoBackupPoints } from '@ottla/metadata-core';
import type { StoredPartition } from '@ottla/rpc';
import type { StorageContext } from './context.ts';

export function declareReadings(
  context: StorageContext,
  partitions: () => readonly StoredPartition[],
  isUsable: () => boolean,
  damagedPartitions: () => number,
): void {
  const { metrics, metadata, clock, cache } = context;
  const single = (name: string, help: string, value: () => number | undefined): void =>
    declareValue(metrics, name, help, value);
  const byTopic = (name: string, help: string, value: (partition: StoredPartition) => number): void =>
    metrics.reading({ name, help, labels: ['topic'] }, (report) => {
      const sums = new Map<string, number>();
      for (const one of partitions()) sums.set(one.topic, (sums.get(one.topic) ?? 0) + value(one));
      for (const [topic, sum] of sums) report(sum, topic);
    });
  single(
    'ottla_remote_bucket_usable',
    '1 if this node can reach the bucket and its cluster owns the bucket. If it is 0, `ottla doctor` gives the reason.',
    () => Number(isUsable()),
  );
  single(
    'ottla_remote_damaged_partitions',
    'Partitions in which sweeps or backup verification have found missing or damaged objects. One node of the cluster reports them.',
    damagedPartitions,
  );
  single(
    'ottla_backup_damaged_points',
    'Recovery points with missing or damaged objects.',
    () => metadata.image().bucket.points.filter(({ damage }) => damage !== undefined).length,
  );
  single('ottla_remote_cache_bytes', 'Memory used by chunks downloaded from the bucket.', () => cache.bytes);
  byTopic(
    'ottla_remote_stored_bytes',
    'Bytes of batches stored in the bucket for the partitions that this node leads.',
    (one) => one.remoteBytes,
  );
  byTopic(
    'ottla_remote_pending_bytes',
    'An estimate of the bytes that this node has yet to upload.',
    (one) => one.pendingBytes,
  );
  byTopic(
    'ottla_remote_failing_partitions',
    'Partitions whose last upload or download on this node has failed.',
    (one) => Number(one.problem !== ''),
  );
  const startedMs = clock.wallMs();
  const ifEnabled = (ms: number): number | undefined =>
    context.config().backupEnable && whyNoBackupPoints(metadata.image().standby) === undefined ? ms / 1000 : undefined;
  single(
    'ottla_backup_interval_seconds',
    'The backup.interval.ms setting, in seconds. Absent on a standby, and when backup is disabled.',
    () => ifEnabled(context.config().backupIntervalMs),
  );
  single(
    'ottla_backup_age_seconds',
    'The age of the newest complete recovery point, or the process uptime if there is none. Absent on a standby, and when backup is disabled.',
    () =>
      ifEnabled(
        clock.wallMs() -
          (metadata.image().bucket.points.findLast(({ isComplete }) => isComplete)?.takenAtMs ?? startedMs),
      ),
  );
}
