/** Lists the logs of a broker for its report to the balancer, in several turns of the event loop. */
import { type BackgroundPorts, type BrokerId, backgroundStep, type TopicId } from '@ottla/base';
import type { LogManager, PartitionLog } from '@ottla/log';
import {
  type DiskReport,
  type MetadataAccess,
  partitionOf,
  type ReportedTopic,
  reportedLogsMax,
} from '@ottla/metadata-core';
import { logsReportedPerTurnMax } from '../limits.ts';

type LogName = Pick<PartitionLog, 'topicId' | 'partition'>;

export interface ReportedLogs extends Pick<LogManager, 'offline'> {
  readonly setAsideLogs: Pick<LogManager['setAsideLogs'], 'has'>;
  readonly logs: ReadonlyMap<string, LogName & Pick<PartitionLog, 'sizeBytes' | 'deletedFileBytes' | 'damage'>>;
}

interface Options extends BackgroundPorts {
  readonly nodeId: BrokerId;
  readonly metadata: Pick<MetadataAccess, 'image'>;
  readonly logManager: ReportedLogs;
}

interface Entry extends LogName {
  readonly sizeBytes: number;
  readonly deletedFileBytes: number;
  readonly isDamaged: boolean;
}

/** The logs to report, by topic, without empty ones and former replicas. If too many remain, it keeps the damaged ones and the largest. */
export async function reportedTopics(options: Options): Promise<Pick<DiskReport, 'topics' | 'deletedFileBytes'>> {
  const { nodeId, metadata, logManager } = options;
  await backgroundStep(options);
  const image = metadata.image();
  let entries: Entry[] = [];
  let count = 0;
  let deletedFileBytes = 0;
  for (const entry of entriesOf(logManager)) {
    const { topicId, partition, sizeBytes, isDamaged } = entry;
    if ((sizeBytes > 0 || isDamaged) && partitionOf(image, topicId, partition)?.replicas.includes(nodeId) === true)
      entries.push(entry);
    deletedFileBytes += entry.deletedFileBytes;
    count += 1;
    if (count % logsReportedPerTurnMax !== 0) continue;
    entries = mostImportant(entries);
    await backgroundStep(options);
  }
  return { topics: byTopic(mostImportant(entries)), deletedFileBytes };
}

function* entriesOf({ logs, offline, setAsideLogs }: ReportedLogs): Generator<Entry> {
  for (const [key, { topicId, partition, sizeBytes, deletedFileBytes, damage }] of logs)
    yield { topicId, partition, sizeBytes, deletedFileBytes, isDamaged: damage !== undefined || setAsideLogs.has(key) };
  for (const { topicId, partition, isDamaged } of offline)
    yield { topicId, partition, sizeBytes: 0, deletedFileBytes: 0, isDamaged };
}

function mostImportant(entries: Entry[]): Entry[] {
  if (entries.length <= reportedLogsMax) return entries;
  return entries
    .sort((one, other) => Number(other.isDamaged) - Number(one.isDamaged) || other.sizeBytes - one.sizeBytes)
    .slice(0, reportedLogsMax);
}

function byTopic(entries: readonly Entry[]): ReportedTopic[] {
  const topics = new Map<TopicId, { topicId: TopicId; partitions: number[]; bytes: number[]; damaged: number[] }>();
  for (const { topicId, partition, sizeBytes, isDamaged } of entries) {
    const topic = topics.getOrInsert(topicId, { topicId, partitions: [], bytes: [], damaged: [] });
    topic.partitions.push(partition);
    topic.bytes.push(sizeBytes);
    if (isDamaged) topic.damaged.push(partition);
  }
  return [...topics.values()];
}
