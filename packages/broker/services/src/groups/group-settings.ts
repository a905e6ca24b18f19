import {
  type EnumSetting,
  type NumberSetting,
  type ResolvedSettings,
  type SettingDeclaration,
  settingValue,
} from '@ottla/base';
import { type GroupSettings, groupSettingsDefault, type MigrationPolicy } from '@ottla/coordinators';
import { groupConfigs, shareNodeConfigs } from '@ottla/metadata-core';
import type { InternalTopicSettings } from '../coordinators/internal-topic.ts';

/** The settings of consumer groups and their committed offsets, with Kafka's names. */

const sessionTimeoutMsMin: NumberSetting = {
  kind: 'duration',
  name: 'group.min.session.timeout.ms',
  documentation: 'The smallest session timeout that a member of a consumer group may request.',
  default: groupSettingsDefault.sessionTimeoutMsMin,
  min: 1,
  applies: 'restart',
};
const sessionTimeoutMsMax: NumberSetting = {
  kind: 'duration',
  name: 'group.max.session.timeout.ms',
  documentation: 'The largest session timeout that a member of a consumer group may request.',
  default: groupSettingsDefault.sessionTimeoutMsMax,
  min: 1,
  applies: 'restart',
};
const initialRebalanceDelayMs: NumberSetting = {
  kind: 'duration',
  name: 'group.initial.rebalance.delay.ms',
  documentation: 'How long the first member of an empty consumer group waits for more members.',
  default: groupSettingsDefault.initialRebalanceDelayMs,
  min: 0,
  applies: 'restart',
};
const membersMax: NumberSetting = {
  kind: 'int',
  name: 'group.max.size',
  documentation: 'The maximum number of members in a consumer group.',
  default: groupSettingsDefault.membersMax,
  min: 1,
  applies: 'restart',
};
const consumerSessionTimeoutMs: NumberSetting = {
  kind: 'duration',
  name: 'group.consumer.session.timeout.ms',
  documentation:
    'How long a member of a consumer group with server-side assignment can go without sending a heartbeat before its partitions are reassigned to other members.',
  default: groupSettingsDefault.consumerSessionTimeoutMs,
  min: 1,
  applies: 'restart',
};
const consumerHeartbeatMs: NumberSetting = {
  kind: 'duration',
  name: 'group.consumer.heartbeat.interval.ms',
  documentation:
    'The interval at which members of consumer groups with server-side assignment send heartbeats. It must be smaller than their session timeout.',
  default: groupSettingsDefault.consumerHeartbeatMs,
  min: 1,
  applies: 'restart',
};
const consumerMembersMax: NumberSetting = {
  kind: 'int',
  name: 'group.consumer.max.size',
  documentation: 'The maximum number of members in a consumer group with server-side assignment.',
  default: groupSettingsDefault.consumerMembersMax,
  min: 1,
  applies: 'restart',
};
const shareMembersMax: NumberSetting = {
  kind: 'int',
  name: 'group.share.max.size',
  documentation: 'The maximum number of members in a share group.',
  default: groupSettingsDefault.shareMembersMax,
  min: 1,
  max: 10_000,
  boundReason: 'each heartbeat examines all members',
  applies: 'restart',
};
const shareDefaults = Object.values(shareNodeConfigs).map(
  (config): NumberSetting => ({
    ...config,
    name: `group.${config.name}`,
    documentation: `${config.documentation} This is the default for the ${config.name} group config.`,
    applies: 'restart',
  }),
);
const migrationPolicy: EnumSetting<MigrationPolicy> = {
  kind: 'enum',
  name: 'group.consumer.migration.policy',
  documentation:
    'Whether a consumer group can switch protocols while it has members. "upgrade" lets it switch to server-side assignment when the first member with group.protocol=consumer joins. "downgrade" lets it switch back to the classic protocol when the last such member leaves. "bidirectional" allows both, and "disabled" allows neither.',
  default: groupSettingsDefault.migrationPolicy,
  allowed: ['bidirectional', 'upgrade', 'downgrade', 'disabled'],
  applies: 'restart',
};
const offsetMetadataCharsMax: NumberSetting = {
  kind: 'int',
  name: 'offset.metadata.max.bytes',
  documentation: 'The maximum length of the metadata string that a client can store with a committed offset.',
  default: groupSettingsDefault.offsetMetadataCharsMax,
  min: 0,
  max: 32_767,
  boundReason: 'the protocol has no longer strings',
  applies: 'restart',
};
const retentionMinutes: NumberSetting = {
  kind: 'int',
  name: 'offsets.retention.minutes',
  documentation:
    'How long committed offsets are retained after the last member has left the consumer group. If the group never had members, or no longer subscribes to the topic, the time is counted from the commit instead.',
  default: groupSettingsDefault.offsetsRetentionMs / 60_000,
  min: 1,
  applies: 'restart',
};
const retentionCheckMs: NumberSetting = {
  kind: 'duration',
  name: 'offsets.retention.check.interval.ms',
  documentation: 'How often the broker checks for expired offsets.',
  default: groupSettingsDefault.offsetsCheckMs,
  min: 1,
  applies: 'restart',
};
const topicPartitions: NumberSetting = {
  kind: 'int',
  name: 'offsets.topic.num.partitions',
  documentation:
    'The number of partitions in the __consumer_offsets topic. It applies only when that topic is created, which happens when the first consumer group is used.',
  default: 50,
  min: 1,
  max: 10_000,
  boundReason: 'each partition has files of its own',
  applies: 'restart',
};
const topicReplicationFactor: NumberSetting = {
  kind: 'int',
  name: 'offsets.topic.replication.factor',
  documentation:
    'The replication factor that the __consumer_offsets topic is created with. -1 means the same default as for other topics.',
  default: -1,
  min: -1,
  max: 32_767,
  applies: 'restart',
};

/** The settings of consumer groups. */
export const groupSettingDeclarations: readonly SettingDeclaration[] = Object.freeze([
  sessionTimeoutMsMin,
  sessionTimeoutMsMax,
  initialRebalanceDelayMs,
  membersMax,
  consumerSessionTimeoutMs,
  consumerHeartbeatMs,
  ...Object.values(groupConfigs).flatMap(({ min, max }) => [min, max]),
  consumerMembersMax,
  migrationPolicy,
  shareMembersMax,
  ...shareDefaults,
  offsetMetadataCharsMax,
  retentionMinutes,
  retentionCheckMs,
  topicPartitions,
  topicReplicationFactor,
]);

/** Selects the settings of the coordinators. */
export function groupSettings(resolved: ResolvedSettings): GroupSettings {
  return Object.freeze({
    sessionTimeoutMsMin: settingValue(resolved, sessionTimeoutMsMin),
    sessionTimeoutMsMax: settingValue(resolved, sessionTimeoutMsMax),
    initialRebalanceDelayMs: settingValue(resolved, initialRebalanceDelayMs),
    membersMax: settingValue(resolved, membersMax),
    consumerSessionTimeoutMs: settingValue(resolved, consumerSessionTimeoutMs),
    consumerHeartbeatMs: settingValue(resolved, consumerHeartbeatMs),
    consumerMembersMax: settingValue(resolved, consumerMembersMax),
    shareMembersMax: settingValue(resolved, shareMembersMax),
    shareTimesOf: groupSettingsDefault.shareTimesOf,
    migrationPolicy: settingValue(resolved, migrationPolicy),
    offsetMetadataCharsMax: settingValue(resolved, offsetMetadataCharsMax),
    offsetsRetentionMs: settingValue(resolved, retentionMinutes) * 60_000,
    offsetsCheckMs: settingValue(resolved, retentionCheckMs),
  });
}

/** Selects the size of `__consumer_offsets`. */
export function offsetsTopicSettings(resolved: ResolvedSettings): InternalTopicSettings {
  return {
    partitions: settingValue(resolved, topicPartitions),
    replicationFactor: settingValue(resolved, topicReplicationFactor),
  };
}
