/** Creates the data directory of a single node from a saved snapshot. */
import { resolve } from 'node:path';
import { type BrokerId, messageOf, type Platform } from '@ottla/base';
import { foundRestoredLog, MetadataLogError, savedImageOf } from '@ottla/metadata-service';
import {
  nodeCrc32c as crc32c,
  createNodeFileSystem,
  createNodeRandomness,
  levelKeyValueStores,
  nodeClock,
} from '@ottla/platform-node';
import { brokersPerHostMax } from '../limits.ts';
import { takeDataDirectory } from '../node/data-directory.ts';
import { brokerDirectoryAt } from '../node/further-brokers.ts';
import { markInitialised, randomId, takeIdentity } from '../node/identity/identity.ts';
import { NodeError } from '../node-error.ts';
import { brokerIdAt } from '../settings/host-settings.ts';
import { readSnapshotFile } from './snapshot-file.ts';

export interface RestoreSnapshotOptions {
  readonly file: string;
  /** Must be empty or absent. */
  readonly dataDir: string;
  readonly nodeId: number;
  /** Whether the further brokers of this node get their subdirectories, and keep their replicas. Default: false. */
  readonly host?: boolean;
}

/** The content of the restored snapshot, and the id of its node. */
export interface RestoredSnapshot {
  readonly clusterId: string;
  readonly nodeId: number;
  readonly position: number;
  readonly savedAtMs: number;
  readonly records: number;
  /** The value of `--brokers` with which the old node ran, if it had further brokers. */
  readonly hostBrokers?: number;
  /** The topics with a partition that had no replica on the restored brokers, if there are any. */
  readonly topicsElsewhere?: readonly string[];
}

/**
 * A node that starts on the directory is a cluster of its own, with the old cluster id. Throws a `NodeError`. A
 * directory with the data of a node is not changed. An incompletely restored directory is refused at the start.
 */
export function restoreSnapshot(options: RestoreSnapshotOptions): Promise<RestoredSnapshot> {
  const ports = {
    files: createNodeFileSystem(),
    keyValueStores: levelKeyValueStores,
    randomness: createNodeRandomness(),
    clock: nodeClock,
  };
  return restoreSnapshotOn(ports, options);
}

export async function restoreSnapshotOn(
  { files, keyValueStores, randomness, clock }: Pick<Platform, 'files' | 'keyValueStores' | 'randomness' | 'clock'>,
  { file, dataDir, nodeId, host: isWholeHost = false }: RestoreSnapshotOptions,
): Promise<RestoredSnapshot> {
  const directory = resolve(dataDir);
  const content = await files.readFile(resolve(file));
  const { clusterId, position, savedAtMs, parts, recordCount } = readSnapshotFile(file, content);
  const lock = await takeDataDirectory(files, directory);
  try {
    const image = savedImageOf({ path: `${directory}/metadata`, clusterId, saved: { parts } });
    const indexes = [...Array.from({ length: brokersPerHostMax }).keys()].filter(
      (index) => image.brokers.get(brokerIdAt(nodeId, index) as BrokerId)?.hostId === nodeId,
    );
    const further = isWholeHost ? indexes : [];
    const host = [0, ...further].map((index) => brokerIdAt(nodeId, index));
    const log = {
      stores: keyValueStores,
      crc32c,
      clusterId,
      bootstrapId: randomId(randomness),
      host,
      position,
      saved: { image },
      nowMs: clock.wallMs(),
    };
    await restoreBroker({ files, randomness }, directory, { ...log, nodeId }, async () => {
      for (const index of further) {
        const subdirectory = brokerDirectoryAt(directory, index);
        const held = await takeDataDirectory(files, subdirectory);
        await restoreBroker({ files, randomness }, subdirectory, { ...log, nodeId: brokerIdAt(nodeId, index) }).finally(
          () => held.release(),
        );
      }
    });
    const topicsElsewhere = [...image.topics.values()]
      .filter(({ partitions }) => partitions.some(({ replicas }) => !replicas.some((id) => host.includes(id))))
      .map(({ name }) => name);
    return {
      clusterId,
      nodeId,
      position,
      savedAtMs,
      records: recordCount,
      ...(indexes.length > 0 && { hostBrokers: Math.max(...indexes) + 1 }),
      ...(topicsElsewhere.length > 0 && { topicsElsewhere }),
    };
  } catch (error) {
    throw error instanceof MetadataLogError ? new NodeError('snapshot', messageOf(error), { cause: error }) : error;
  } finally {
    await lock.release();
  }
}

/** The identity is written last, also after `restoreFurther`: a directory with a store but without an identity is refused. */
async function restoreBroker(
  { files, randomness }: Pick<Platform, 'files' | 'randomness'>,
  directory: string,
  log: Omit<Parameters<typeof foundRestoredLog>[0], 'path'>,
  restoreFurther?: () => Promise<void>,
): Promise<void> {
  const found = { isRestored: false };
  const identity = await takeIdentity(files, randomness, directory, log, async () => {
    await foundRestoredLog({ ...log, path: `${directory}/metadata` });
    await restoreFurther?.();
    found.isRestored = true;
  });
  if (!found.isRestored)
    throw new NodeError(
      'foreignDirectory',
      `the directory ${directory} has the data of node ${identity.nodeId} already, and nothing was changed; restore into an empty one`,
    );
  await markInitialised(files, directory, identity);
}
