/** Loads the code for a bucket, if the node has one. */
import { type ObjectStore, ObjectStoreError, type Platform, type ResolvedSettings, settingValue } from '@ottla/base';
import type { BrokerOptions } from '@ottla/broker';
import {
  bucketFeature,
  isActive,
  type MetadataImage,
  resourceOfKey,
  storageConfigs,
  topicConfigDeclarations,
} from '@ottla/metadata-core';
import { nodeObjectStoreTools } from '@ottla/platform-node';
import { invalidSettings } from '../node-error.ts';
import type { NodeSettings } from '../settings/node-settings.ts';
import { securityOfNode } from '../settings/protections.ts';
import { storageSettings } from '../settings/storage-settings.ts';

/** Sends no request. Throws an `ObjectStoreError` if the settings are invalid. */
export async function openStore(resolved: ResolvedSettings): Promise<ObjectStore> {
  const { openObjectStore } = await import('@ottla/object-stores');
  return openObjectStore({
    url: settingValue(resolved, storageSettings.url),
    accessKeyId: settingValue(resolved, storageSettings.accessKeyId),
    secretAccessKey: settingValue(resolved, storageSettings.secretAccessKey),
    ...nodeObjectStoreTools,
  });
}

export async function remoteStorageOf(
  platform: Platform,
  settings: NodeSettings,
): Promise<BrokerOptions['remoteStorage']> {
  const { resolved } = settings;
  if (settingValue(resolved, storageSettings.url) === '') {
    if (!settingValue(resolved, storageConfigs.backupEnable)) return undefined;
    throw invalidSettings('backup.enable needs a bucket; set remote.storage.url too');
  }
  const [store, { NodeStorage }] = await Promise.all([openStore(resolved), import('@ottla/tiers')]);
  const cacheBytes = settingValue(resolved, storageSettings.cacheBytes);
  const requestTimeoutMs = settingValue(resolved, storageSettings.requestTimeoutMs);
  const security = securityOfNode(settings);
  return (parts) => new NodeStorage({ store, platform, cacheBytes, requestTimeoutMs, security }, parts);
}

/** A broker without the bucket would tell consumers that the older records of a tiered topic are deleted, and stop all backup points. */
export function mustNeedNoBucket({ configs }: MetadataImage): void {
  for (const [key, values] of configs)
    for (const { name } of [topicConfigDeclarations.remoteStorageEnable, storageConfigs.backupEnable]) {
      if (values.get(name)?.toLowerCase() !== 'true') continue;
      const owner = name === storageConfigs.backupEnable.name ? 'the cluster' : `topic ${resourceOfKey(key).name}`;
      throw invalidSettings(
        `${owner} has ${name}=true, but this node has no bucket; start it with the remote.storage.url of the cluster`,
      );
    }
}

/**
 * For a broker that lacks settings which the other brokers have in their own flags. It starts all the same, because an operator may be taking
 * the bucket away, one node after the other. A backup that was turned off leaves its last point, so only a new node is told about that.
 */
export function bucketWarnings(
  { brokers, bucket, configs }: MetadataImage,
  node: {
    readonly id: number;
    readonly isNew: boolean;
    readonly hasBucket: boolean;
    readonly resolved: ResolvedSettings;
  },
): readonly string[] {
  const others = [...brokers.values()].filter((broker) => broker.id !== node.id && isActive(broker));
  if (!others.some(({ features }) => features.some(({ name }) => name === bucketFeature))) return [];
  if (!node.hasBucket)
    return [
      'no bucket: other brokers have one, and the cluster can take no backup while this node has none; restart it with their --remote-storage-url and --backup-enable, which "ottla doctor" prints',
    ];
  const { name } = storageConfigs.backupEnable;
  const isChosen =
    node.resolved.values.get(name)?.source !== undefined || [...configs.values()].some((values) => values.has(name));
  if (!node.isNew || isChosen || bucket.points.length === 0) return [];
  return [
    'no backup: the cluster has recovery points, but this node would take none; if the backup is on, restart this node with --backup-enable true',
  ];
}

/** The error of a start for one of the bucket; any other error as it is. */
export function explainedStorageError(error: unknown): unknown {
  if (!(error instanceof ObjectStoreError)) return error;
  return invalidSettings(`remote.storage.url cannot be used: ${error.message}`, { cause: error });
}
