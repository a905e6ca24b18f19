/** The settings of a node as defaults for its topics and logs. */
import { type BrokerId, formatSetting, type PartitionIndex, type ResolvedSettings, type TopicId } from '@ottla/base';
import type { LogSettings } from '@ottla/log';
import { brokerConfigsByName, type MetadataAccess, type NodeDefaults } from '@ottla/metadata-core';
import { rememberedSettings } from '@ottla/partitions';
import { brokerSettings } from './settings.ts';

/** The settings that the node was started with, as far as they are defaults for topics. */
export function nodeDefaults(settings: ResolvedSettings, nodeId: BrokerId): NodeDefaults {
  const texts = new Map<string, string>();
  for (const [name, { value, source }] of settings.values) {
    const isDefault = brokerConfigsByName.has(name) || /^group\.(consumer|share)\./.test(name);
    if (source !== undefined && isDefault) texts.set(name, formatSetting(value));
  }
  return { brokerId: nodeId, texts, keyBytesMax: brokerSettings(settings).memory.coordinationBytes };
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
