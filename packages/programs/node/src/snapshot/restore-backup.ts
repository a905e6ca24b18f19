/** Creates the data directory of a node from the backup in a bucket. */
import { resolve } from 'node:path';
import type { BrokerId, Platform } from '@ottla/base';
import { openLogManager } from '@ottla/log';
import {
  ConfigResourceType,
  configOf,
  type MetadataImage,
  resourceOfKey,
  topicConfigDeclarations,
} from '@ottla/metadata-core';
import { foundRestoredLog } from '@ottla/metadata-service';
import type { Backup, OpenPoint, PointSecurity } from '@ottla/tiers';
import { takeDataDirectory } from '../node/data-directory.ts';
import { markInitialised, randomId, takeIdentity, unfinishedRestoreName } from '../node/identity/identity.ts';
import { invalidSettings } from '../node-error.ts';
import { protectionTitles, securityInMetadata } from '../settings/protections.ts';
import { type BackupLocation, withBackup } from './backup-location.ts';
import { beginRestore, removeIfUnused } from './unfinished-restore.ts';

export interface RestoreBackupOptions extends BackupLocation {
  /** Must be empty or absent, or have an unfinished restore, which is then continued. */
  readonly dataDir: string;
  /** The brokers of the new cluster. The first one gets the directory, and the others copy their replicas when they join. Default: [1]. */
  readonly nodeIds?: readonly number[] | undefined;
  /** The id of a point, or the name under which it is kept. Default: the newest, or that of an unfinished copy in the directory. */
  readonly point?: number | string | undefined;
  /**
   * Makes the new cluster the owner of the bucket, where the records of tiered topics then stay. The old cluster must be gone. Default:
   * false, so the bucket is only read, and all records are copied.
   */
  readonly takeOver?: boolean | undefined;
  /** Takes over although the old cluster has used the bucket in the last minutes, or has written later points, or records long after this one. */
  readonly force?: boolean | undefined;
  /**
   * The caller starts the node next, so it counts as running from the take-over on.
   *
   * @internal
   */
  readonly startsNode?: boolean | undefined;
  /** Lets a partition with lost objects begin after the last of them. Default: false, so the restore fails. */
  readonly skipLost?: boolean | undefined;
  /** Lets retention apply at once. Default: false, so it is paused in topics whose records are about to expire. */
  readonly expire?: boolean | undefined;
  /** Gets the bytes that were copied so far, and an estimate of all. */
  readonly onProgress?: ((bytes: number, allBytes: number) => void) | undefined;
  /** Gets a sentence for each lost object, and one about an unfinished restore in the directory. */
  readonly onNotice?: ((sentence: string) => void) | undefined;
}

export interface ListedBackupPoint {
  readonly id: number;
  readonly takenAtMs: number;
  readonly clusterId: string;
  /** Until when a running cluster keeps the point. With 0, only a name or being one of the two newest points keeps it. */
  readonly keptUntilMs: number;
  /** In a listing: the name under which it is kept beyond that, until it is released. */
  readonly name?: string | undefined;
}

export interface RestoredBackup extends ListedBackupPoint {
  readonly nodeId: number;
  readonly tookOver: boolean;
  readonly copiedBytes: number;
  /** The bytes that an unfinished restore had copied before. They are not in `copiedBytes`. */
  readonly resumedBytes: number;
  readonly security: RestoredSecurity;
  /** The transactions that were in progress at the point, by the outcome that they got. */
  readonly committedTransactions: number;
  readonly abortedTransactions: number;
  /** The topics that were tiered. Without a take-over they no longer are. */
  readonly tieredTopics: readonly string[];
  /** Settings of the old nodes about retention, which are now configs of all brokers. */
  readonly defaults: Readonly<Record<string, string>>;
  /** The configs of single old brokers that the new cluster does not have. */
  readonly removedConfigs?: readonly { readonly nodeId: number; readonly name: string; readonly value: string }[];
  /** The topics whose records were about to expire, each with its retention and the configs that were set to pause it. */
  readonly pausedRetention: readonly {
    readonly topic: string;
    readonly retentionMs: number;
    readonly configs: Readonly<Record<string, string>>;
  }[];
  /** The offsets at the point. The markers of the transactions above follow them. */
  readonly partitions: readonly RestoredOffsets[];
  /** The offsets that `skipLost` has given up. */
  readonly skipped: readonly RestoredOffsets[];
  /** The offsets after the point that a take-over has given up, also of later topics. Ranges overlap if two clusters have written them. */
  readonly discarded: readonly RestoredOffsets[];
  /** The later points that a take-over has given up. The first sweep deletes those without a name. */
  readonly discardedPoints: readonly number[];
}

/** How the old nodes protected their records. */
export interface RestoredSecurity {
  /** Such as `TLS`. The restored node does not start without them, unless it has `restore.allow.open`. */
  readonly protections: readonly string[];
  /** The settings behind them, without secrets and files. */
  readonly settings: Readonly<Record<string, string>>;
  /** False for a point of version 0.4.0, which shows only the protocols of the listeners, and not whether ACLs were enforced. */
  readonly isRecorded: boolean;
  /** The number of restored ACLs. */
  readonly acls: number;
}

export interface RestoredOffsets {
  readonly topic: string;
  readonly partition: number;
  readonly startOffset: number;
  readonly endOffset: number;
}

/** The complete points, the newest first. Throws a `NodeError`. */
export function listBackupPoints(location: BackupLocation): Promise<ListedBackupPoint[]> {
  return withBackup(location, 'the points cannot be listed', async (backup) =>
    (await backup.pointsWithRetention())
      .map(({ id, takenAtMs, clusterId, keptUntilMs, name }) => ({ id, takenAtMs, clusterId, keptUntilMs, name }))
      .reverse(),
  );
}

/** The node has the old cluster id. Throws a `NodeError`. A restore that has failed or was interrupted continues when it is repeated. */
export function restoreBackup(options: RestoreBackupOptions): Promise<RestoredBackup> {
  return withBackup(options, 'the backup cannot be restored', async (backup, platform) => {
    const directory = resolve(options.dataDir);
    const lock = await takeDataDirectory(platform.files, directory);
    try {
      return await restoreInto(directory, backup, platform, options);
    } catch (error) {
      await removeIfUnused(platform.files, directory);
      throw error;
    } finally {
      await lock.release();
    }
  });
}

/** Logs and metadata are built in a folder of their own, and the identity is written last. So a node never starts on a part of them. */
export async function restoreInto(
  directory: string,
  backup: Backup,
  platform: Platform,
  options: RestoreBackupOptions,
): Promise<RestoredBackup> {
  const { files, crc32c, keyValueStores: stores } = platform;
  const {
    takeOver: takesOver = false,
    force: isForced,
    startsNode,
    expire: expires,
    skipLost: skipsLost,
    nodeIds = [1],
    onProgress: progressed,
    onNotice: noticed,
  } = options;
  const [nodeId] = nodeIds;
  if (
    nodeId === undefined ||
    new Set(nodeIds).size < nodeIds.length ||
    !nodeIds.every((id) => Number.isInteger(id) && id >= 0)
  )
    throw invalidSettings('name each node of the new cluster once, by its id');
  const unfinished = `${directory}/${unfinishedRestoreName}`;
  const { restoredImage, restoredLogSettings } = await import('@ottla/tiers');
  const open = await beginRestore(files, directory, backup, options);
  const { protections } = securityOf(open);
  const { id, takenAtMs, clusterId, position, keptUntilMs } = open.point;
  const logs = await openLogManager({
    ports: platform,
    directory: `${unfinished}/logs`,
    settingsOf: () => restoredLogSettings,
  });
  const resumedBytes = logs.sizeBytes;
  const freeBytes = await files.freeBytes(directory);
  const restored = await backup
    .restore(open, logs, { takesOver, isForced, startsNode, skipsLost, expires, freeBytes, progressed, noticed })
    .finally(() => logs.close());
  const amend = (sole: MetadataImage): MetadataImage =>
    restoredImage(sole, open, restored, nodeIds as readonly BrokerId[]);
  // The sole member keeps the internal topics only if it was a broker.
  const [broker] = open.image.brokers.values();
  const brokers =
    broker === undefined
      ? open.image.brokers
      : open.image.brokers.set(nodeId as BrokerId, { ...broker, id: nodeId as BrokerId });
  const saved = { image: { ...open.image, brokers } };
  await foundRestoredLog({
    stores,
    path: `${unfinished}/metadata`,
    crc32c,
    clusterId,
    bootstrapId: randomId(platform.randomness),
    nodeId,
    position,
    saved,
    amend,
    nowMs: platform.clock.wallMs(),
  });
  const identity = await takeIdentity(
    files,
    platform.randomness,
    directory,
    { nodeId, clusterId, endsRestore: true, protections: protections.length > 0 ? protections : undefined },
    async () => {
      for (const name of ['logs', 'metadata']) await files.rename(`${unfinished}/${name}`, `${directory}/${name}`);
      await files.syncDirectory(directory);
    },
  );
  await markInitialised(files, directory, identity);
  await files.removeDirectory(unfinished);
  const names = new Map([...open.image.topics.values()].map((topic) => [topic.id as string, topic.name]));
  const isTiered = (name: string): boolean =>
    configOf(open.image, { type: ConfigResourceType.topic, name })
      .get(topicConfigDeclarations.remoteStorageEnable.name)
      ?.toLowerCase() === 'true';
  return {
    ...{ id, takenAtMs, clusterId, keptUntilMs, nodeId, tookOver: takesOver, copiedBytes: restored.bytes },
    ...{ committedTransactions: restored.committed, abortedTransactions: restored.aborted },
    skipped: restored.skipped,
    discarded: restored.discarded,
    discardedPoints: restored.discardedPoints,
    resumedBytes,
    pausedRetention: [...restored.pauses]
      .map(([topic, pause]) => ({ topic, ...pause }))
      .sort((left, right) => left.topic.localeCompare(right.topic)),
    security: securityReport(open),
    tieredTopics: [...names.values()].filter(isTiered).sort(),
    defaults: Object.fromEntries(open.defaults),
    removedConfigs: removedConfigsOf(open),
    partitions: open.partitions.map(({ topicId, partition, startOffset, endOffset }) => ({
      topic: names.get(topicId) ?? '',
      partition,
      startOffset,
      endOffset,
    })),
  };
}

function removedConfigsOf({ image, defaults }: OpenPoint): NonNullable<RestoredBackup['removedConfigs']> {
  const kept = new Map(defaults);
  return [...image.configs].flatMap(([key, values]) => {
    const resource = resourceOfKey(key);
    if (resource.type !== ConfigResourceType.broker || resource.name === '') return [];
    return [...values]
      .filter(([name, value]) => kept.get(name) !== value)
      .map(([name, value]) => ({ nodeId: Number(resource.name), name, value }));
  });
}

function securityOf({ security, image }: OpenPoint): PointSecurity {
  return security ?? securityInMetadata(image);
}

function securityReport(open: OpenPoint): RestoredSecurity {
  const { protections, settings } = securityOf(open);
  return {
    protections: protectionTitles(protections),
    settings: Object.fromEntries(settings),
    isRecorded: open.security !== undefined,
    acls: open.image.acls.size,
  };
}
