/**
 * Makes a cluster of one node from a member whose majority is lost forever. The member keeps its id, its cluster id and its
 * records. Its metadata log is replaced by a new one, which has all entries of the old log.
 */

import { resolve } from 'node:path';
import { type DirectoryLock, type FileSystem, messageOf } from '@ottla/base';
import type { MetadataImage } from '@ottla/metadata-core';
import { foundRestoredLog, MetadataLogError, readStoredMetadata } from '@ottla/metadata-service';
import {
  nodeCrc32c as crc32c,
  createNodeFileSystem,
  createNodeRandomness,
  levelKeyValueStores as stores,
} from '@ottla/platform-node';
import { takeDataDirectory } from '../node/data-directory.ts';
import { dataEntries } from '../node/data-entries.ts';
import { brokerDirectoryAt, furtherBrokersIn } from '../node/further-brokers.ts';
import {
  amendIdentity,
  matchingIdentity,
  type NodeIdentity,
  randomId,
  takeIdentity,
} from '../node/identity/identity.ts';
import { beforeRecoveryName } from '../node/kept-directories.ts';
import { NodeError } from '../node-error.ts';
import { brokerIdAt } from '../settings/host-settings.ts';

export interface RecoverNodeOptions {
  readonly dataDir: string;
  /** Without it, nothing is changed. */
  readonly execute: boolean;
}

/** What the member has, and what is lost with the other members. */
export interface RecoveredNode {
  readonly nodeId: number;
  readonly clusterId: string;
  /** The brokers of the directory, if it has several. They are recovered together, and count as this node below. */
  readonly brokers?: readonly number[];
  /** All members, this one included. */
  readonly members: readonly number[];
  /** The last entry. Of several members, recover the one with the largest term, then the largest position. */
  readonly term: number;
  readonly position: number;
  readonly partitions: number;
  /** Partitions without a replica on this node. */
  readonly partitionsElsewhere: number;
  /** Partitions whose replica on this node was not in sync. It may lack the newest records. */
  readonly partitionsBehind: number;
  /** The directory with the old metadata log; undefined if nothing was changed. */
  readonly oldMetadata: string | undefined;
}

/** Throws a `NodeError` if the node runs, or if its metadata cannot be read. Nothing is changed then. */
export async function recoverNode({ dataDir, execute }: RecoverNodeOptions): Promise<RecoveredNode> {
  const files = createNodeFileSystem();
  const directory = resolve(dataDir);
  if ((await files.stat(`${directory}/node.json`)) === undefined)
    throw new NodeError(
      'foreignDirectory',
      `${directory} is not the data directory of a node, and nothing was changed; name the directory with which the node was started`,
    );
  const locks = [await takeDataDirectory(files, directory)];
  try {
    const identity = await takeIdentity(files, createNodeRandomness(), directory, {
      nodeId: undefined,
      clusterId: undefined,
    });
    return await recoverLocked(files, { directory, execute, identity, locks });
  } catch (error) {
    if (!(error instanceof MetadataLogError)) throw error;
    throw new NodeError('metadata', `${messageOf(error)} Nothing was changed.`, { cause: error });
  } finally {
    for (const lock of locks) await lock.release();
  }
}

interface Recovery {
  readonly directory: string;
  readonly execute: boolean;
  readonly identity: NodeIdentity;
  /** They are released at the end. */
  readonly locks: DirectoryLock[];
}

async function recoverLocked(files: FileSystem, recovery: Recovery): Promise<RecoveredNode> {
  const { directory, execute, identity } = recovery;
  const { nodeId, clusterId } = identity;
  const path = `${directory}/metadata`;
  await finishInterrupted(files, directory);
  const { image, ...stored } = await readStoredMetadata({ stores, path, crc32c, clusterId, nodeId });
  const further = await lockFurtherBrokers(files, recovery, stored.members);
  const host = [nodeId, ...further.keys()];
  const brokers = further.size === 0 ? {} : { brokers: host };
  const found = { nodeId, clusterId, ...brokers, ...stored, ...partitionsOf(image, host) };
  if (!execute) return { ...found, oldMetadata: undefined };
  const bootstrapId = randomId(createNodeRandomness());
  const log = {
    stores,
    crc32c,
    clusterId,
    bootstrapId,
    host,
    position: stored.position,
    saved: { image },
    nowMs: Date.now(),
  };
  // The first broker comes last, so that an interrupted recovery can be repeated from its old log.
  for (const [id, subdirectory] of further) await replaceLog(files, subdirectory, { ...log, nodeId: id });
  return { ...found, oldMetadata: await replaceLog(files, directory, { ...log, nodeId }) };
}

/** The subdirectories of the further brokers that have joined the cluster, by id. */
async function lockFurtherBrokers(
  files: FileSystem,
  { directory, identity, locks }: Recovery,
  members: readonly number[],
): Promise<ReadonlyMap<number, string>> {
  const found = new Map<number, string>();
  for (const index of await furtherBrokersIn(files, directory)) {
    const subdirectory = brokerDirectoryAt(directory, index);
    const nodeId = brokerIdAt(identity.nodeId, index);
    locks.push(await takeDataDirectory(files, subdirectory));
    const own = await matchingIdentity(files, subdirectory, { nodeId, clusterId: identity.clusterId });
    await finishInterrupted(files, subdirectory);
    if (own?.initialised === true && members.includes(nodeId)) found.set(nodeId, subdirectory);
  }
  return found;
}

/** Returns the directory of the old log. */
async function replaceLog(
  files: FileSystem,
  directory: string,
  log: Omit<Parameters<typeof foundRestoredLog>[0], 'path'>,
): Promise<string> {
  const path = `${directory}/metadata`;
  const newLogPath = `${directory}/${newName}`;
  await files.removeDirectory(newLogPath);
  await foundRestoredLog({ ...log, path: newLogPath });
  const oldMetadata = await freeName(files, `${directory}/${beforeRecoveryName}`);
  await files.rename(path, oldMetadata);
  await files.rename(newLogPath, path);
  await files.syncDirectory(directory);
  // The terms of the new log begin again, and the nodes of the earlier cluster are no longer its peers.
  await amendIdentity(files, directory, {
    joinedAt: undefined,
    bootstrapId: undefined,
    createdAtMs: undefined,
    peers: undefined,
  });
  return oldMetadata;
}

const newName = dataEntries.recoveredMetadata;

/** Completes an earlier recovery that ended between its two renames. */
async function finishInterrupted(files: FileSystem, directory: string): Promise<void> {
  const [newLogPath, path] = [`${directory}/${newName}`, `${directory}/metadata`];
  if ((await files.stat(path)) !== undefined || (await files.stat(newLogPath)) === undefined) return;
  await files.rename(newLogPath, path);
  await files.syncDirectory(directory);
}

async function freeName(files: FileSystem, wanted: string): Promise<string> {
  for (let number = 1; ; number += 1) {
    const name = number === 1 ? wanted : `${wanted}-${number}`;
    if ((await files.stat(name)) === undefined) return name;
  }
}

function partitionsOf(
  { topics }: MetadataImage,
  host: readonly number[],
): Pick<RecoveredNode, 'partitions' | 'partitionsElsewhere' | 'partitionsBehind'> {
  const found = { partitions: 0, partitionsElsewhere: 0, partitionsBehind: 0 };
  const isHere = (id: number): boolean => host.includes(id);
  for (const topic of topics.values()) {
    for (const { replicas, isr, eligibleLeaders } of topic.partitions) {
      found.partitions += 1;
      if (!replicas.some(isHere)) found.partitionsElsewhere += 1;
      else if (![...isr, ...eligibleLeaders].some(isHere)) found.partitionsBehind += 1;
    }
  }
  return found;
}
