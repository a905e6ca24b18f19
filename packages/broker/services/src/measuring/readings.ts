/** Metrics whose values are read only when they are scraped: sizes of logs, memory, connections, and waiting requests. */

import type { Admission, DiskSpace } from '@ottla/admission';
import { declareValue, type Metrics } from '@ottla/base';
import type { LogManager } from '@ottla/log';
import type { PartitionTable, Purgatory } from '@ottla/partitions';

export interface Readable {
  readonly logManager: LogManager;
  readonly partitions: PartitionTable;
  readonly waiting: Purgatory;
  readonly admission: Admission;
  readonly diskSpace: DiskSpace;
  readonly connections: ReadonlyMap<string, () => number>;
  readonly brokers: () => Iterable<{ readonly fenced: boolean }>;
  /** Undefined if the node is no broker. */
  readonly isReady: () => boolean | undefined;
  readonly withoutLeader: () => number;
}

export function declareReadings(metrics: Metrics, of: Readable): void {
  const single: Single = (name, help, read) => declareValue(metrics, name, help, read);
  single('ottla_log_bytes', 'Total size of all partition logs on this node.', () => of.logManager.sizeBytes);
  single('ottla_log_pending_bytes', 'Appended bytes that are not durable yet.', () => of.logManager.pendingBytes);
  single('ottla_partitions_offline', 'Partitions whose log could not be opened.', () => of.logManager.offline.length);
  single(
    'ottla_partitions_without_leader',
    "Partitions in the whole cluster that have no leader, according to this node's metadata. They cannot be written or read.",
    of.withoutLeader,
  );
  single('ottla_disk_free_bytes', 'Free bytes on the log volume; -1 if unknown.', () => of.diskSpace.freeBytes);
  single(
    'ottla_disk_min_free_bytes',
    'The minimum free space on the log volume. Clients cannot write while less than this is free.',
    () => of.diskSpace.minBytes,
  );
  single(
    'ottla_waiting_requests',
    'Requests that are waiting for replicas, records or readiness.',
    () => of.waiting.size,
  );
  metrics.reading(
    { name: 'ottla_door_connections', help: 'Open connections, by listener.', labels: ['door'] },
    (report) => {
      for (const [door, count] of of.connections) report(count(), door);
    },
  );
  declareBrokers(single, of);
  declareMemory(single, of.admission);
  declarePartitions(metrics, single, of.partitions);
}

type Single = (name: string, help: string, read: () => number | undefined) => void;

function declareBrokers(single: Single, { brokers, isReady }: Readable): void {
  const count = (fenced: boolean): number => [...brokers()].filter((broker) => broker.fenced === fenced).length;
  single(
    'ottla_broker_ready',
    '1 if this broker is registered, not fenced and in contact with the metadata quorum, otherwise 0. Absent if the node is not a broker.',
    () => {
      const ready = isReady();
      return ready === undefined ? undefined : Number(ready);
    },
  );
  single('ottla_brokers_active', "Registered brokers that are not fenced, according to this node's metadata.", () =>
    count(false),
  );
  single('ottla_brokers_fenced', "Registered brokers that are fenced, according to this node's metadata.", () =>
    count(true),
  );
}

function declareMemory(single: Single, { requestMemory, responseMemory }: Admission): void {
  const budgets = [
    ['request', 'requests that have not been answered yet', requestMemory],
    ['response', 'responses that have not been sent yet', responseMemory],
  ] as const;
  for (const [name, what, budget] of budgets) {
    single(`ottla_${name}_memory_bytes`, `Memory used by ${what}.`, () => budget.usedBytes);
    single(`ottla_${name}_memory_max_bytes`, `The memory limit for ${what}.`, () => budget.totalBytes);
    single(
      `ottla_${name}_memory_waiting`,
      `Requests waiting for memory that is held by ${what}.`,
      () => budget.waiting,
    );
  }
}

function declarePartitions(metrics: Metrics, single: Single, partitions: PartitionTable): void {
  const count = (
    counts: (state: { readonly isLeader: boolean; readonly log: { readonly state: string } }) => boolean,
  ) => {
    let found = 0;
    for (const partition of partitions) if (counts(partition)) found += 1;
    return found;
  };
  single('ottla_partitions', 'Partitions stored on this node.', () => count(() => true));
  single('ottla_partitions_leading', 'Partitions that this node leads.', () => count(({ isLeader }) => isLeader));
  single('ottla_partitions_failed', 'Partitions whose log stopped after a failed write or sync.', () =>
    count(({ log }) => log.state === 'failed'),
  );
  single('ottla_partitions_no_space', 'Partitions that accept no writes because their volume is full.', () =>
    count(({ log }) => log.state === 'noSpace'),
  );
  declareLogs(metrics, partitions);
}

function declareLogs(metrics: Metrics, partitions: PartitionTable): void {
  const byTopic = (name: string, help: string, of: 'sizeBytes' | 'segmentCount'): void => {
    metrics.reading({ name, help, labels: ['topic'] }, (report) => {
      for (const topic of partitions.topics()) {
        let sum = 0;
        for (const partition of topic.partitions) sum += partition?.log.describe()[of] ?? 0;
        report(sum, topic.name);
      }
    });
  };
  const byPartition = (name: string, help: string, of: 'startOffset' | 'durableEndOffset'): void => {
    metrics.reading({ name, help, labels: ['topic', 'partition'] }, (report) => {
      for (const { topicName, index, log } of partitions) report(log[of], topicName, String(index));
    });
  };
  byTopic('ottla_topic_log_bytes', "Total size of a topic's logs on this node.", 'sizeBytes');
  byTopic('ottla_topic_segments', "Segment files in a topic's logs on this node.", 'segmentCount');
  byPartition('ottla_partition_start_offset', 'The first offset that can be read.', 'startOffset');
  byPartition('ottla_partition_end_offset', 'The offset after the last durable record.', 'durableEndOffset');
}
