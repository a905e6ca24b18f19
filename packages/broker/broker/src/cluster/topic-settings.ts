import {
  type BrokerId,
  CodecId,
  formatSetting,
  type PartitionIndex,
  type ResolvedSettings,
  type TopicId,
} from '@ottla/base';
import type { LogSettings } from '@ottla/log';
import {
  brokerConfigsByName,
  type MetadataAccess,
  type MetadataImage,
  type NodeDefaults,
  resolveTopicConfig,
} from '@ottla/metadata-core';
import { type SchemaRule, schemaRuleOf } from '../schemas/record-validation.ts';
import { brokerSettings } from '../settings.ts';

const storedCodecs = {
  producer: undefined,
  uncompressed: CodecId.none,
  gzip: CodecId.gzip,
  snappy: CodecId.snappy,
  lz4: CodecId.lz4,
  zstd: CodecId.zstd,
} as const;

/** The settings of a topic, in the form that its partitions use. */
export interface TopicSettings {
  readonly log: LogSettings;
  readonly minInsyncReplicas: number;
  readonly schemaRule: SchemaRule | undefined;
}

/** The settings of a node that apply to all of its logs. */
interface NodeLogSettings extends Pick<LogSettings, 'producerIdExpirationMs' | 'retentionCheckIntervalMs'> {
  readonly defaults: NodeDefaults;
}

/** The settings that the node was started with, as far as they are defaults for topics. */
export function nodeDefaults(settings: ResolvedSettings, nodeId: BrokerId): NodeDefaults {
  const texts = new Map<string, string>();
  for (const [name, { value, source }] of settings.values) {
    const isDefault = brokerConfigsByName.has(name) || name.startsWith('group.consumer.');
    if (source !== undefined && isDefault) texts.set(name, formatSetting(value));
  }
  return { brokerId: nodeId, texts, keyBytesMax: brokerSettings(settings).memory.coordinationBytes };
}

/** The effective settings of a topic on this node. */
export function topicSettings(image: MetadataImage, topic: string, node: NodeLogSettings): TopicSettings {
  const config = resolveTopicConfig(image, topic, node.defaults);
  const log: LogSettings = Object.freeze({
    segmentBytes: config.segmentBytes,
    segmentMs: config.segmentMs,
    segmentIndexBytes: config.segmentIndexBytes,
    indexIntervalBytes: config.indexIntervalBytes,
    retentionMs: config.cleanupPolicy.includes('delete') ? config.retentionMs : -1,
    retentionCheckIntervalMs: node.retentionCheckIntervalMs,
    retentionBytes: config.cleanupPolicy.includes('delete') ? config.retentionBytes : -1,
    maxMessageBytes: config.maxMessageBytes,
    compressionCodec: storedCodecs[config.compressionType],
    messageTimestampType: config.messageTimestampType,
    messageTimestampBeforeMaxMs: config.messageTimestampBeforeMaxMs,
    messageTimestampAfterMaxMs: config.messageTimestampAfterMaxMs,
    flushPolicy: config.flushPolicy,
    flushMessages: config.flushMessages,
    flushMs: config.flushMs,
    fileDeleteDelayMs: config.fileDeleteDelayMs,
    producerIdExpirationMs: node.producerIdExpirationMs,
    compacted: config.cleanupPolicy.includes('compact'),
    minCleanableDirtyRatio: config.minCleanableDirtyRatio,
    minCompactionLagMs: config.minCompactionLagMs,
    maxCompactionLagMs: config.maxCompactionLagMs,
    deleteRetentionMs: config.deleteRetentionMs,
  });
  return { log, minInsyncReplicas: config.minInsyncReplicas, schemaRule: schemaRuleOf(topic, config) };
}

/** `topicSettings` with a cache for the last topic, because successive partitions often belong to the same topic. */
export function rememberedSettings(node: NodeLogSettings): (image: MetadataImage, topic: string) => TopicSettings {
  let last: { readonly image: MetadataImage; readonly topic: string; readonly settings: TopicSettings } | undefined;
  return (image, topic) => {
    if (last?.image !== image || last.topic !== topic)
      last = { image, topic, settings: topicSettings(image, topic, node) };
    return last.settings;
  };
}

/** The `settingsOf` option for the log manager: the settings of logs that are found on the disk. */
export function logSettingsOf(
  metadata: MetadataAccess,
  settings: ResolvedSettings,
  nodeId: BrokerId,
): (topicId: TopicId, partition: PartitionIndex) => LogSettings {
  const node = { defaults: nodeDefaults(settings, nodeId), ...brokerSettings(settings) };
  const settingsOf = rememberedSettings(node);
  return (topicId) => {
    const image = metadata.image();
    return settingsOf(image, image.topics.get(topicId)?.name ?? '').log;
  };
}
