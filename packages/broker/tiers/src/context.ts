import type { Budget, Platform, ThrottledLog } from '@ottla/base';
import type { storageConfigs } from '@ottla/metadata-core';
import type { RemoteStorageParts } from '@ottla/services';
import type { Bucket } from './bucket/bucket.ts';
import type { PointSecurity } from './bucket/catalog.ts';
import type { ChunkCache } from './reading/chunk-cache.ts';
import type { TierRules } from './rules.ts';

export type StoragePorts = Pick<
  Platform,
  'clock' | 'timers' | 'randomness' | 'compression' | 'crc32c' | 'workerPool' | 'logger' | 'metrics'
>;

export type StorageConfig = {
  readonly [Name in keyof typeof storageConfigs]: (typeof storageConfigs)[Name]['default'];
};

export interface StorageContext extends RemoteStorageParts, StoragePorts {
  readonly bucket: Bucket;
  readonly security?: PointSecurity | undefined;
  readonly rules: TierRules;
  readonly cache: ChunkCache;
  readonly uploadMemory: Budget;
  /** Limits the number of concurrent uploads. */
  readonly uploadTurns: Budget;
  readonly problems: ThrottledLog;
  config(): StorageConfig;
  /** The objects in a partition's folder that the cluster has found missing or damaged, each by the random part of its name. */
  lostObjects(folder: string): readonly number[] | undefined;
  /** Why this node must not write to the bucket; undefined if it may. */
  whyNotOwner(): string | undefined;
  /** Why clients must not write to this cluster; undefined unless another one has taken its bucket over. */
  whyReplaced(): string | undefined;
}
