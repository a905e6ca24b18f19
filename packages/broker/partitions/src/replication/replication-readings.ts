/** Metrics of replication, read when they are scraped. The leader of a partition reports on all its replicas. */
import { type BrokerId, declareValue, type Metrics } from '@ottla/base';
import { countLed } from '../partition/led-partitions.ts';
import type { PartitionTable } from '../partition/partition-table.ts';
import type { SetAsideRecords } from './set-aside-records.ts';

export function declareReplicationReadings(
  metrics: Metrics,
  partitions: PartitionTable,
  nowMs: () => number,
  setAside: SetAsideRecords,
): void {
  const single = (name: string, help: string, read: () => number): void => declareValue(metrics, name, help, read);
  single(
    'ottla_partitions_under_replicated',
    'Partitions led by this node that have at least one replica out of sync.',
    () => countLed(partitions).underReplicated,
  );
  single(
    'ottla_partitions_under_min_isr',
    'Partitions led by this node that have fewer in-sync replicas than min.insync.replicas.',
    () => countLed(partitions).underMinIsr,
  );
  single(
    'ottla_partitions_damaged',
    'Replicas on this node that have damaged files and have not started to recover them from another replica.',
    () => [...partitions].filter(({ isDamaged }) => isDamaged).length,
  );
  single(
    'ottla_partitions_comparing_logs',
    'Replicas on this node whose partition has no leader until other replicas have reported their logs.',
    () => [...partitions].filter(({ state }) => state.comparison !== undefined).length,
  );
  single(
    'ottla_diverged_ranges',
    'Ranges of committed records that this node has but the partition leader does not. It counts files of set-aside records, and logs that are waiting for disk space to set such records aside.',
    () => setAside.files.filter(({ isCommitted }) => isCommitted).length + setAside.blocked.size,
  );
  const lag = (name: string, help: string, of: 'records' | 'seconds'): void => {
    metrics.reading({ name, help, labels: ['follower'] }, (report) => {
      for (const [follower, lags] of largestLags(partitions, nowMs())) report(lags[of], String(follower));
    });
  };
  lag(
    'ottla_replica_lag_records',
    'Records that a follower has not yet received from this leader, for the partition on which it is furthest behind.',
    'records',
  );
  lag(
    'ottla_replica_lag_seconds',
    'The longest time since a follower of this node was last caught up on a partition.',
    'seconds',
  );
}

interface Lag {
  records: number;
  seconds: number;
}

function largestLags(partitions: PartitionTable, nowMs: number): ReadonlyMap<BrokerId, Lag> {
  const found = new Map<BrokerId, Lag>();
  for (const { replicas, state } of partitions) {
    for (const { follower, records, sinceMs } of replicas?.lags(state.replicas) ?? []) {
      const largest = found.getOrInsert(follower, { records: 0, seconds: 0 });
      largest.records = Math.max(largest.records, records);
      if (records > 0) largest.seconds = Math.max(largest.seconds, (nowMs - sinceMs) / 1000);
    }
  }
  return found;
}
