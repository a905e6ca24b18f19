/** The declarations of all topic configs: Kafka's names and defaults, and Ottla's own. */
import {
  type BooleanSetting,
  type EnumSetting,
  type ListSetting,
  longUnbounded,
  type NumberSetting,
  type SettingDeclaration,
} from '@ottla/base';
import { batchValidation } from './batch-validation-config.ts';
import { inertTopicConfigs } from './inert-topic-configs.ts';
import { keyIndexEnable } from './key-index-config.ts';
import { schemaConfigs } from './schema-configs.ts';
import { queueTopicConfigs } from './share-configs.ts';
import { type TierTopicConfigs, tierTopicConfigs } from './storage-configs.ts';
import { throttledReplicas } from './throttle-configs.ts';

const dayMs = 86_400_000;
const dynamic = 'dynamic' as const;

/** The declarations by the camelCase form of their names, so that code needs no strings. */
export interface TopicConfigDeclarations extends TierTopicConfigs {
  readonly batchValidation: EnumSetting<'strict' | 'relaxed'>;
  readonly cleanupPolicy: ListSetting<'delete' | 'compact'>;
  readonly compressionType: EnumSetting<'producer' | 'uncompressed' | 'gzip' | 'snappy' | 'lz4' | 'zstd'>;
  readonly deleteRetentionMs: NumberSetting;
  readonly fileDeleteDelayMs: NumberSetting;
  readonly flushMessages: NumberSetting;
  readonly flushMs: NumberSetting;
  readonly flushPolicy: EnumSetting<'group' | 'os'>;
  readonly indexIntervalBytes: NumberSetting;
  readonly keyIndexEnable: BooleanSetting;
  readonly keySchemaValidation: EnumSetting<'off' | 'id' | 'full'>;
  readonly valueSchemaValidation: EnumSetting<'off' | 'id' | 'full'>;
  readonly schemaSubjectStrategy: EnumSetting<'topic' | 'topic-record' | 'record'>;
  readonly retentionKeepUnfinished: BooleanSetting;
  readonly errorsDeadletterqueueGroupEnable: BooleanSetting;
  readonly maxCompactionLagMs: NumberSetting;
  readonly maxMessageBytes: NumberSetting;
  readonly messageTimestampType: EnumSetting<'CreateTime' | 'LogAppendTime'>;
  readonly messageTimestampBeforeMaxMs: NumberSetting;
  readonly messageTimestampAfterMaxMs: NumberSetting;
  readonly minCleanableDirtyRatio: NumberSetting;
  readonly minCompactionLagMs: NumberSetting;
  readonly minInsyncReplicas: NumberSetting;
  readonly preallocate: BooleanSetting;
  readonly retentionBytes: NumberSetting;
  readonly retentionMs: NumberSetting;
  readonly retentionPaused: BooleanSetting;
  readonly segmentBytes: NumberSetting;
  readonly segmentIndexBytes: NumberSetting;
  readonly segmentJitterMs: NumberSetting;
  readonly segmentMs: NumberSetting;
  readonly uncleanLeaderElectionEnable: BooleanSetting;
}

export const topicConfigDeclarations: TopicConfigDeclarations = {
  batchValidation,
  cleanupPolicy: {
    kind: 'list',
    name: 'cleanup.policy',
    documentation: 'How old segments are cleaned up: deleted by age and size, compacted by key, or both.',
    default: ['delete'],
    allowed: ['delete', 'compact'],
    itemsMin: 1,
    applies: dynamic,
  },
  compressionType: {
    kind: 'enum',
    name: 'compression.type',
    documentation: 'The compression codec for stored batches. "producer" keeps the codec that the producer used.',
    default: 'producer',
    allowed: ['producer', 'uncompressed', 'gzip', 'snappy', 'lz4', 'zstd'],
    applies: dynamic,
  },
  deleteRetentionMs: whole('long', 'delete.retention.ms', dayMs, { min: 0 }, [
    'How long a tombstone (a record with a null value) is retained in a compacted topic, so that consumers that started reading earlier still see it.',
  ]),
  fileDeleteDelayMs: whole('long', 'file.delete.delay.ms', 60_000, { min: 0 }, [
    'How long the files of a deleted segment remain on disk.',
  ]),
  flushMessages: whole('long', 'flush.messages', longUnbounded, { min: 1 }, [
    'If flush.policy is "os", the log is synced to disk after this many records.',
  ]),
  flushMs: whole('long', 'flush.ms', longUnbounded, { min: 0 }, [
    'If flush.policy is "os", the log is synced to disk after this many milliseconds.',
  ]),
  flushPolicy: {
    kind: 'enum',
    name: 'flush.policy',
    documentation:
      'When a write is acknowledged. With "group", it is acknowledged after it has been synced to disk. All writes that arrive during one sync share the next sync. With "os", it is acknowledged as soon as the operating system has it, as in Kafka.',
    default: 'group',
    allowed: ['group', 'os'],
    applies: dynamic,
  },
  indexIntervalBytes: whole('int', 'index.interval.bytes', 4096, { min: 0 }, [
    'The number of log bytes between index entries.',
  ]),
  keyIndexEnable,
  ...schemaConfigs,
  ...queueTopicConfigs,
  ...tierTopicConfigs,
  maxCompactionLagMs: whole('long', 'max.compaction.lag.ms', longUnbounded, { min: 1 }, [
    'The maximum time that a record in a compacted topic stays uncompacted.',
  ]),
  maxMessageBytes: whole('int', 'max.message.bytes', 1_048_588, { min: 0 }, [
    'The maximum size of a record batch in bytes, as the producer sends it.',
  ]),
  messageTimestampType: {
    kind: 'enum',
    name: 'message.timestamp.type',
    documentation: "Whether a record's timestamp is set by the producer (CreateTime) or by the broker (LogAppendTime).",
    default: 'CreateTime',
    allowed: ['CreateTime', 'LogAppendTime'],
    applies: dynamic,
  },
  messageTimestampBeforeMaxMs: whole('long', 'message.timestamp.before.max.ms', longUnbounded, { min: 0 }, [
    "How far a record's timestamp may be behind the broker's clock.",
  ]),
  messageTimestampAfterMaxMs: whole('long', 'message.timestamp.after.max.ms', 3_600_000, { min: 0 }, [
    "How far a record's timestamp may be ahead of the broker's clock.",
  ]),
  minCleanableDirtyRatio: {
    kind: 'double',
    name: 'min.cleanable.dirty.ratio',
    documentation: 'The fraction of a log that must be uncompacted before compaction runs.',
    default: 0.5,
    min: 0,
    max: 1,
    boundReason: 'it is a share',
    applies: dynamic,
  },
  minCompactionLagMs: whole('long', 'min.compaction.lag.ms', 0, { min: 0 }, [
    'The minimum time that a record in a compacted topic stays uncompacted.',
  ]),
  minInsyncReplicas: whole('int', 'min.insync.replicas', 1, { min: 1 }, [
    'The number of in-sync replicas, including the leader, that a write with acks=all requires.',
    'the leader counts as one',
  ]),
  preallocate: {
    kind: 'boolean',
    name: 'preallocate',
    documentation:
      'In Kafka, whether disk space for a whole segment is allocated in advance. It has no effect in Ottla.',
    default: false,
    applies: dynamic,
  },
  retentionBytes: whole('long', 'retention.bytes', -1, { min: -1 }, [
    'How large a partition can grow before its oldest segments are deleted. -1 means no limit.',
  ]),
  retentionMs: whole('long', 'retention.ms', 7 * dayMs, { min: -1 }, [
    'How long records are retained before their segment is deleted. -1 means no limit.',
  ]),
  retentionPaused: {
    kind: 'boolean',
    name: 'retention.paused',
    documentation:
      'Whether time-based retention is paused, so that records are kept beyond retention.ms. retention.bytes still applies. A restore sets this if the restored records are about to expire.',
    default: false,
    applies: dynamic,
  },
  segmentBytes: whole('int', 'segment.bytes', 2 ** 30, { min: 16_384 }, [
    'The size at which a segment is closed and a new one is created.',
    'smaller segments would create too many files',
  ]),
  segmentIndexBytes: whole('int', 'segment.index.bytes', 10_485_760, { min: 64 }, [
    "The maximum size of a segment's index. A segment with a full index is closed.",
    'an index must have room for a few entries',
  ]),
  segmentJitterMs: whole('long', 'segment.jitter.ms', 0, { min: 0 }, [
    'In Kafka, the maximum random time that is subtracted from segment.ms. It has no effect in Ottla.',
  ]),
  segmentMs: whole('long', 'segment.ms', 7 * dayMs, { min: 1 }, [
    'The age at which a segment is closed even if it is not full.',
  ]),
  uncleanLeaderElectionEnable: {
    kind: 'boolean',
    name: 'unclean.leader.election.enable',
    documentation:
      'Whether a replica that may be missing acknowledged records can become the leader if no other replica can.',
    default: false,
    applies: dynamic,
  },
};

/** All topic configs by their names in requests, including those without an effect. */
export const topicConfigsByName: ReadonlyMap<string, SettingDeclaration> = new Map(
  [
    ...(Object.values(topicConfigDeclarations) as SettingDeclaration[]),
    ...Object.values(throttledReplicas),
    ...inertTopicConfigs,
  ].map((declaration) => [declaration.name, declaration]),
);

function whole(
  kind: 'int' | 'long',
  name: string,
  initial: number,
  bounds: { readonly min: number },
  words: readonly [documentation: string, boundReason?: string],
): NumberSetting {
  const [documentation, boundReason] = words;
  const base = { kind, name, documentation, default: initial, min: bounds.min, applies: dynamic };
  return boundReason === undefined ? base : { ...base, boundReason };
}
