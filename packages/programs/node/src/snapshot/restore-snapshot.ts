/** Creates the data directory of a single node from a saved snapshot. */
import { resolve } from 'node:path';
import { messageOf, type Platform } from '@ottla/base';
import { foundRestoredLog, MetadataLogError } from '@ottla/metadata-service';
import {
  nodeCrc32c as crc32c,
  createNodeFileSystem,
  createNodeRandomness,
  levelKeyValueStores,
  nodeClock,
} from '@ottla/platform-node';
import { takeDataDirectory } from '../node/data-directory.ts';
import { markInitialised, takeIdentity } from '../node/identity.ts';
import { NodeError } from '../node-error.ts';
import { readSnapshotFile } from './snapshot-file.ts';

export interface RestoreSnapshotOptions {
  readonly file: string;
  /** Must be empty or absent. */
  readonly dataDir: string;
  readonly nodeId: number;
}

/** The content of the restored snapshot, and the id of its node. */
export interface RestoredSnapshot {
  readonly clusterId: string;
  readonly nodeId: number;
  readonly position: number;
  readonly savedAtMs: number;
  readonly records: number;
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
  { file, dataDir, nodeId }: RestoreSnapshotOptions,
): Promise<RestoredSnapshot> {
  const directory = resolve(dataDir);
  const content = await files.readFile(resolve(file));
  const { clusterId, position, savedAtMs, parts, recordCount } = readSnapshotFile(file, content);
  const lock = await takeDataDirectory(files, directory);
  try {
    const found = { isRestored: false };
    // Write the store before the identity: a directory with a store but without an identity is refused.
    const restore = async (): Promise<void> => {
      const path = `${directory}/metadata`;
      await foundRestoredLog({
        stores: keyValueStores,
        path,
        crc32c,
        clusterId,
        nodeId,
        position,
        saved: { parts },
        nowMs: clock.wallMs(),
      });
      found.isRestored = true;
    };
    const identity = await takeIdentity(files, randomness, directory, { nodeId, clusterId }, restore);
    if (!found.isRestored)
      throw new NodeError(
        'foreignDirectory',
        `the directory ${directory} has the data of node ${identity.nodeId} already, and nothing was changed; restore into an empty one`,
      );
    await markInitialised(files, directory, identity);
    return { clusterId, nodeId, position, savedAtMs, records: recordCount };
  } catch (error) {
    throw error instanceof MetadataLogError ? new NodeError('snapshot', messageOf(error), { cause: error }) : error;
  } finally {
    await lock.release();
  }
}
