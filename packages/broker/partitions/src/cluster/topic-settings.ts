import { type BrokerId, CodecId, ErrorCode } from '@ottla/base';
import type { LogSettings } from '@ottla/log';
import {
  ConfigResourceType,
  configOf,
  hasCapability,
  isInternalTopic,
  isRestoring,
  keepsUnfinished,
  type MetadataImage,
  type NodeDefaults,
  type PartitionState,
  pointEndsOf,
  type ResourceConfig,
  resolveTopicConfig,
  siblingAmong,
  type TopicConfig,
  type TopicState,
  topicByName,
  whyReadOnly,
  whySiteIsClosed,
} from '@ottla/metadata-core';
import { resolvedConfigsMax } from '../limits.ts';
import { schemaRuleOf } from '../partition/schema-rule.ts';
import type { PartitionMode } from '../partition/write-rule.ts';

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
  readonly mode: PartitionMode;
}

/** The settings of a node that apply to all of its logs. */
interface NodeLogSettings extends Pick<LogSettings, 'producerIdExpirationMs' | 'retentionCheckIntervalMs'> {
  readonly defaults: NodeDefaults;
}

/** The effective settings of a topic on this node. */
function topicSettings(image: MetadataImage, topic: string, config: TopicConfig, node: NodeLogSettings): TopicSettings {
  const state = topicByName(image, topic);
  const isSealed = state?.seal !== undefined;
  const pointEnds = state && pointEndsOf(image.standby, state.id);
  // A drill may change the configs, and must still leave the records of its point.
  const isInDrill = pointEnds !== undefined && image.standby?.phase.startsWith('drill') === true;
  const mode = standbyModeOf(image) ??
    copyingModeOf(state) ?? { kind: 'open', schemaRule: schemaRuleOf(topic, config), isSealed };
  // A new topic gets its configs with its first point. Until then, the default policy must not compact it.
  const isStaged = mode.kind === 'standby' && pointEnds === undefined;
  // A mirror follows the start of its source. Its segments end elsewhere, so the same limits would delete other records.
  const expires =
    config.cleanupPolicy.includes('delete') && mode.kind !== 'mirror' && mode.kind !== 'standby' && !isInDrill;
  const log: LogSettings = Object.freeze({
    segmentBytes: config.segmentBytes,
    segmentMs: config.segmentMs,
    segmentIndexBytes: config.segmentIndexBytes,
    indexIntervalBytes: config.indexIntervalBytes,
    retentionMs: expires && !config.retentionPaused ? config.retentionMs : -1,
    retentionCheckIntervalMs: node.retentionCheckIntervalMs,
    retentionBytes: expires ? config.retentionBytes : -1,
    ...(pointEnds && { pointEnds }),
    indexesKeys: config.keyIndexEnable,
    keepsUnfinished: keepsUnfinished(image, topic, node.defaults),
    tiers: config.remoteStorageEnable ? tiersOf(config) : undefined,
    maxMessageBytes: config.maxMessageBytes,
    compressionCodec: storedCodecs[config.compressionType],
    // The settings of a node can ask for it at any level.
    trustsProducers: config.batchValidation === 'relaxed' && hasCapability(image, 'trustedProducers'),
    messageTimestampType: config.messageTimestampType,
    messageTimestampBeforeMaxMs: config.messageTimestampBeforeMaxMs,
    messageTimestampAfterMaxMs: config.messageTimestampAfterMaxMs,
    flushPolicy: config.flushPolicy,
    flushMessages: config.flushMessages,
    flushMs: config.flushMs,
    fileDeleteDelayMs: config.fileDeleteDelayMs,
    producerIdExpirationMs: node.producerIdExpirationMs,
    // A tiered topic can get this policy only from a later default of the brokers.
    compacted: config.cleanupPolicy.includes('compact') && !config.remoteStorageEnable && !isInDrill && !isStaged,
    isReplayed: isInternalTopic(topic),
    minCleanableDirtyRatio: config.minCleanableDirtyRatio,
    minCompactionLagMs: config.minCompactionLagMs,
    maxCompactionLagMs: config.maxCompactionLagMs,
    deleteRetentionMs: config.deleteRetentionMs,
  });
  return {
    log,
    minInsyncReplicas: config.minInsyncReplicas,
    mode,
  };
}

function standbyModeOf({ standby }: MetadataImage): PartitionMode | undefined {
  const closed = whySiteIsClosed(standby);
  if (closed === undefined) return undefined;
  const errorCode = closed.isPassing ? ErrorCode.NOT_LEADER_OR_FOLLOWER : ErrorCode.POLICY_VIOLATION;
  return { kind: 'standby', message: closed.message, errorCode };
}

/** The mode of a topic that a restore or a mirror fills; undefined if it is open to clients. */
export function copyingModeOf(topic: TopicState | undefined): PartitionMode | undefined {
  if (isRestoring(topic)) return { kind: 'restoring' };
  const reason = whyReadOnly(topic);
  return reason === undefined ? undefined : { kind: 'mirror', whyReadOnly: reason };
}

/**
 * The new replica of a move within a host syncs before it confirms, also with `flush.policy=os`. The end of the move deletes the old
 * replica, so a power loss would otherwise take records that had been on this disk for days.
 */
export function replicaLogSettings(
  log: LogSettings,
  image: MetadataImage,
  { replicas, reassignment }: PartitionState,
  self: BrokerId,
): LogSettings {
  if (log.flushPolicy === 'group' || reassignment?.adding.includes(self) !== true) return log;
  return siblingAmong(image, replicas, self) === undefined ? log : { ...log, flushPolicy: 'group' };
}

function tiersOf(config: TopicConfig): LogSettings['tiers'] {
  const uploads = !config.remoteLogCopyDisable;
  const local = (own: number, configured: number): number => {
    const total = config.cleanupPolicy.includes('delete') ? configured : -1;
    // As in Kafka, -2 means that the local retention equals the total one, and -1 means no limit.
    return own === -2 || !uploads ? total : own;
  };
  const retentionMs = local(config.localRetentionMs, config.retentionMs);
  return { retentionMs, retentionBytes: local(config.localRetentionBytes, config.retentionBytes), uploads };
}

/** `topicSettings` with a cache for the last topic, because successive partitions often belong to the same topic. */
export function rememberedSettings(node: NodeLogSettings): (image: MetadataImage, topic: string) => TopicSettings {
  const configFor = rememberedConfigs(node.defaults);
  let last: { readonly image: MetadataImage; readonly topic: string; readonly settings: TopicSettings } | undefined;
  return (image, topic) => {
    if (last?.image !== image || last.topic !== topic)
      last = { image, topic, settings: topicSettings(image, topic, configFor(image, topic), node) };
    return last.settings;
  };
}

/**
 * `resolveTopicConfig` with a cache that lasts until any config changes. A failover changes partitions of every topic, and to parse all
 * configs again for each would take longer than to give them their roles.
 */
function rememberedConfigs(defaults: NodeDefaults): (image: MetadataImage, topic: string) => TopicConfig {
  let configs: MetadataImage['configs'] | undefined;
  const byOwnValues = new Map<ResourceConfig, TopicConfig>();
  return (image, name) => {
    if (configs !== image.configs || byOwnValues.size >= resolvedConfigsMax) byOwnValues.clear();
    configs = image.configs;
    const own = configOf(image, { type: ConfigResourceType.topic, name });
    return byOwnValues.getOrInsertComputed(own, () => resolveTopicConfig(image, name, defaults));
  };
}
