/**
 * The identity of a data directory: `node.json` with node id, cluster id and directory id. It is written atomically.
 * These ids never change once it has a log. The directory of another cluster or node is refused.
 */

import { assert, type FileSystem, FileSystemError, type Randomness } from '@ottla/base';
import type { EntryId } from '@ottla/raft-core';
import { writeFileAtomically } from '@ottla/raft-node';
import { NodeError } from '../../node-error.ts';
import { dataEntries } from '../data-entries.ts';
import { furtherBrokersIn } from '../further-brokers.ts';

/** The content of `node.json`. */
export interface NodeIdentity {
  readonly nodeId: number;
  /** 22 characters of URL-safe base64, as in Kafka. */
  readonly clusterId: string;
  /** Created at random for each directory, so that a wiped disk is not taken for the earlier one. */
  readonly directoryId: string;
  /** The metadata log was written. From then on an empty log means that data was lost. */
  readonly initialised: boolean;
  /** The committed entry at which the node has joined a running cluster (`RaftOptions.joinedAt`). */
  readonly joinedAt?: EntryId | undefined;
  /** The id of the cluster's bootstrap. The metadata has it too, but peers call before that is read. */
  readonly bootstrapId?: string | undefined;
  /** When a start has created the directory, in milliseconds since 1970. Missing after a restore or a recovery. */
  readonly createdAtMs?: number | undefined;
  /** The peer addresses of other members, or those through which the node joins. */
  readonly peers?: readonly string[] | undefined;
  /** The node has come with `join`, so it gets a vote if the cluster needs one. */
  readonly wantsVote?: true | undefined;
  /** The protections of the cluster from which the directory was restored, until a start has had them all. */
  readonly protections?: readonly string[] | undefined;
}

/** The identity in the settings; undefined accepts the identity of the directory. */
export interface WantedIdentity {
  readonly nodeId: number | undefined;
  readonly clusterId: string | undefined;
  /** Whether the caller is the restore from a bucket that has filled the directory. */
  readonly endsRestore?: boolean;
  /** For the identity of a directory that a start creates. */
  readonly origin?: Pick<NodeIdentity, 'createdAtMs' | 'peers' | 'wantsVote'>;
  /** For the identity of a restored directory. */
  readonly protections?: readonly string[] | undefined;
}

/** The folder in which a restore from a bucket builds the logs and the metadata. */
export const unfinishedRestoreName: string = dataEntries.unfinishedRestore;

const fileName = dataEntries.identity;
const formatVersion = 1;
export const defaultNodeId = 1;

/**
 * Reads the identity of a directory, or writes a new one into an empty directory. `prepare` runs before the directory
 * gets an identity. Fails with a `NodeError`.
 */
export async function takeIdentity(
  files: FileSystem,
  randomness: Randomness,
  directory: string,
  wanted: WantedIdentity,
  prepare: () => Promise<void> = () => Promise.resolve(),
): Promise<NodeIdentity> {
  const there = await matchingIdentity(files, directory, wanted);
  if (there !== undefined) return there;
  if (wanted.endsRestore !== true && (await files.stat(`${directory}/${unfinishedRestoreName}`)) !== undefined)
    throw new NodeError(
      'foreignDirectory',
      `a restore into ${directory} has not ended; run "ottla restore" again, or empty the directory to begin without data`,
    );
  await mustBeFresh(files, directory);
  const made: NodeIdentity = {
    nodeId: wanted.nodeId ?? defaultNodeId,
    clusterId: wanted.clusterId ?? randomId(randomness),
    directoryId: randomId(randomness),
    initialised: false,
    ...wanted.origin,
    ...(wanted.protections !== undefined && { protections: wanted.protections }),
  };
  await prepare();
  await writeIdentity(files, directory, made);
  return made;
}

/** The identity of a directory, if it has one. Throws a `NodeError` if it is not the wanted one. */
export async function matchingIdentity(
  files: FileSystem,
  directory: string,
  wanted: WantedIdentity,
): Promise<NodeIdentity | undefined> {
  const there = await readIdentity(files, directory);
  if (there !== undefined) mustMatch(directory, there, wanted);
  else if ((await furtherBrokersIn(files, directory)).length > 0)
    throw new NodeError(
      'foreignDirectory',
      `the directory ${directory} has additional brokers in brokers/, but no ${fileName} of the first one; nothing was changed; restore the whole directory from a backup, or name another directory with --data-dir`,
    );
  return there;
}

/** Records that the metadata log was written. */
export async function markInitialised(files: FileSystem, directory: string, identity: NodeIdentity): Promise<void> {
  if (!identity.initialised) await amendIdentity(files, directory, { initialised: true });
}

/** Whether no start has got so far that the directory is tied to its ids. A node stores `joinedAt` before it creates its log. */
export function hasNoLog({ initialised, joinedAt }: NodeIdentity): boolean {
  return !initialised && joinedAt === undefined;
}

/** Changes what a directory with an identity records. Its ids may change only if `hasNoLog`. */
export async function amendIdentity(
  files: FileSystem,
  directory: string,
  change: Partial<Omit<NodeIdentity, 'directoryId'>>,
): Promise<void> {
  const identity = await readIdentity(files, directory);
  assert(identity !== undefined, 'a directory has an identity before it has a metadata log');
  await writeIdentity(files, directory, { ...identity, ...change });
}

async function writeIdentity(files: FileSystem, directory: string, identity: NodeIdentity): Promise<void> {
  const text = `${JSON.stringify({ version: formatVersion, ...identity }, undefined, 2)}\n`;
  await writeFileAtomically(files, directory, fileName, new TextEncoder().encode(text));
}

export async function readIdentity(files: FileSystem, directory: string): Promise<NodeIdentity | undefined> {
  const path = `${directory}/${fileName}`;
  let bytes: Uint8Array;
  try {
    bytes = await files.readFile(path);
  } catch (error) {
    if (error instanceof FileSystemError && error.code === 'notFound') return undefined;
    throw error;
  }
  const identity = parseIdentity(new TextDecoder().decode(bytes));
  if (identity === undefined) {
    throw new NodeError(
      'foreignDirectory',
      `${path} is not a node identity that this version can read, so nothing in ${directory} was touched; restore the file from a backup or name another directory with --data-dir`,
    );
  }
  return identity;
}

function parseIdentity(text: string): NodeIdentity | undefined {
  let value: unknown;
  try {
    value = JSON.parse(text);
  } catch {
    // Not JSON: the caller reports it with the path.
    return undefined;
  }
  if (typeof value !== 'object' || value === null) return undefined;
  const { version, nodeId, clusterId, directoryId, initialised, joinedAt, protections } = value as Record<
    string,
    unknown
  >;
  if (version !== formatVersion || !Number.isSafeInteger(nodeId)) return undefined;
  if (typeof clusterId !== 'string' || typeof directoryId !== 'string') return undefined;
  if (protections !== undefined && !Array.isArray(protections)) return undefined;
  const identity = {
    nodeId: nodeId as number,
    clusterId,
    directoryId,
    initialised: initialised === true,
    ...learnedIn(value as Record<string, unknown>),
    ...(protections !== undefined && { protections: protections.map(String) }),
  };
  if (joinedAt === undefined) return identity;
  return isEntryId(joinedAt) ? { ...identity, joinedAt } : undefined;
}

/** Versions before 0.8.0 ignore these fields. */
function learnedIn({ bootstrapId, createdAtMs, peers, wantsVote }: Record<string, unknown>): Partial<NodeIdentity> {
  return {
    ...(typeof bootstrapId === 'string' && { bootstrapId }),
    ...(Number.isSafeInteger(createdAtMs) && { createdAtMs: createdAtMs as number }),
    ...(Array.isArray(peers) && { peers: peers.map(String) }),
    ...(wantsVote === true && { wantsVote }),
  };
}

function isEntryId(value: unknown): value is EntryId {
  const { index, term } = (value ?? {}) as Record<string, unknown>;
  return Number.isSafeInteger(index) && Number.isSafeInteger(term);
}

function mustMatch(directory: string, there: NodeIdentity, wanted: WantedIdentity): void {
  if (wanted.clusterId !== undefined && !namesCluster(wanted.clusterId, there.clusterId)) {
    throw new NodeError(
      'foreignDirectory',
      `the directory ${directory} belongs to cluster ${there.clusterId}, not to ${wanted.clusterId}; nothing was touched; name the right directory with --data-dir, or leave cluster.id out`,
    );
  }
  if (wanted.nodeId !== undefined && wanted.nodeId !== there.nodeId) {
    throw new NodeError(
      'foreignDirectory',
      `the directory ${directory} belongs to node ${there.nodeId}, not to node ${wanted.nodeId}; nothing was touched; name the right directory with --data-dir, or leave --node-id out`,
    );
  }
}

/**
 * Whether a setting matches the cluster id of a directory. The first release read `cluster.id: 007` in a YAML file as
 * the number 7, so its directories belong to cluster `7`. They open with both values.
 */
function namesCluster(wanted: string, there: string): boolean {
  return wanted === there || (wanted.trim() !== '' && String(Number(wanted)) === there);
}

/** A directory with logs but without an identity has lost its identity. A new identity could mix two clusters. */
async function mustBeFresh(files: FileSystem, directory: string): Promise<void> {
  for (const name of ['logs', 'metadata']) {
    if ((await files.stat(`${directory}/${name}`)) === undefined) continue;
    if (await isNewVolume(files, `${directory}/${name}`)) continue;
    throw new NodeError(
      'foreignDirectory',
      `the directory ${directory} has ${name}/ but no ${fileName}, so the owner of the data is unknown; nothing was changed; restore ${fileName} from a backup or name another directory with --data-dir`,
    );
  }
}

/** A new ext4 file system that is mounted there has only this directory. */
async function isNewVolume(files: FileSystem, path: string): Promise<boolean> {
  const entries = await files.list(path);
  return entries.length === 1 && entries[0]?.name === 'lost+found';
}

/** 128 bits as 22 characters of URL-safe base64. It never starts with `-`, so that it is not parsed as a flag. */
export function randomId(randomness: Randomness): string {
  const alphabet = 'ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_';
  const bytes = new Uint8Array(22);
  randomness.fill(bytes);
  const text = Array.from(bytes, (byte) => alphabet.charAt(byte % 64)).join('');
  return text.startsWith('-') ? `A${text.slice(1)}` : text;
}
