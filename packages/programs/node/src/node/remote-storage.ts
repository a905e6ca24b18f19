/** Loads the code for a bucket, if the node has one. */
import { type ObjectStore, ObjectStoreError, type Platform, type ResolvedSettings, settingValue } from '@ottla/base';
import type { BrokerOptions } from '@ottla/broker';
import { type MetadataImage, resourceOfKey, storageConfigs, topicConfigDeclarations } from '@ottla/metadata-core';
import { nodeObjectStoreTools } from '@ottla/platform-node';
import { NodeError } from '../node-error.ts';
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
    throw new NodeError('invalidSettings', 'backup.enable needs a bucket; set remote.storage.url too');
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
      throw new NodeError(
        'invalidSettings',
        `${owner} has ${name}=true, but this node has no bucket; start it with the remote.storage.url of the cluster`,
      );
    }
}

/** The error of a start for one of the bucket; any other error as it is. */
export function explainedStorageError(error: unknown): unknown {
  if (!(error instanceof ObjectStoreError)) return error;
  return new NodeError('invalidSettings', `remote.storage.url cannot be used: ${error.message}`, { cause: error });
}
