/**
 * Sets a forked or damaged metadata store aside, so that the next start copies the metadata from the leader. The records in `logs/` stay.
 * The old store goes into a subdirectory of `metadata/`, because that directory may be a mount point, which cannot be renamed.
 */
import { type FileSystem, messageOf, type Platform, wait } from '@ottla/base';
import { isSameCluster, MetadataLogError, queryMembers } from '@ottla/metadata-service';
import { type EntryId, type LogIndex, type NodeId, raftRules, type Term } from '@ottla/raft-core';
import { resetStore } from '@ottla/raft-node';
import { damagedStoreRetryMs, setAsideStoresMax } from '../limits.ts';
import { NodeError } from '../node-error.ts';
import { amendIdentity, type NodeIdentity } from './identity/identity.ts';
import type { NodeMetadata } from './metadata.ts';
import { RestartNeeded } from './restart-needed.ts';
import type { StartWatch } from './start-watch.ts';

interface RepairContext {
  readonly directory: string;
  readonly identity: NodeIdentity;
  readonly watch: StartWatch;
  readonly made: NodeMetadata;
}

const asidePrefix = 'set-aside-';

/** The paths of the stores that this node has set aside. */
export async function setAsideStores(files: FileSystem, directory: string): Promise<readonly string[]> {
  const path = `${directory}/metadata`;
  const entries = (await files.stat(path)) === undefined ? [] : await files.list(path);
  return entries.filter(({ name }) => name.startsWith(asidePrefix)).map(({ name }) => `${path}/${name}`);
}

export function differsText(reason: string): string {
  return `the metadata of this node differs from that of its cluster: ${reason}`;
}

/** For a store that the other members have overruled. Throws `RestartNeeded` after a success. */
export async function replaceForkedStore(platform: Platform, context: RepairContext, reason: string): Promise<never> {
  await context.made.service.stop();
  return await replaceStore(platform, context, { reason: differsText(reason), isDamaged: false });
}

/** For a failed start. Throws `RestartNeeded` if it was the damaged store of a node without a vote, and otherwise `error`. */
export async function replaceDamagedStore(platform: Platform, context: RepairContext, error: unknown): Promise<never> {
  const { made, watch } = context;
  const cause = error instanceof NodeError ? error.cause : error;
  const isDamaged = cause instanceof MetadataLogError && (cause.code === 'damaged' || cause.code === 'missing');
  if (!isDamaged || made.peers === undefined || watch.isGivenUp) throw error;
  await made.service.stop();
  const entryId = await watch.waitFor(
    () =>
      'its metadata store is damaged; it copies the metadata as soon as a node of metadata.nodes runs and has a leader',
    entryIdAsLearner(platform, context),
  );
  if (entryId === undefined) throw error;
  await amendIdentity(platform.files, context.directory, { joinedAt: entryId });
  const reason = cause.fault.replace(/\.$/, '');
  return await replaceStore(platform, context, { reason, isDamaged });
}

/**
 * A committed entry at which this node has no vote; undefined if it may have one. Only the others know that: a standby may have got a
 * vote. A node that is set up as a voter does not wait for them, because they may need it for a majority.
 */
async function entryIdAsLearner(
  { rpc, timers }: Platform,
  { made, watch }: RepairContext,
): Promise<EntryId | undefined> {
  const own = made.facts();
  const { nodeId, clusterId, hints, joinsAs } = own;
  const joinsByItself = joinsAs === 'broker' || joinsAs === 'standby';
  while (!watch.isGivenUp) {
    const members = (await queryMembers(rpc, clusterId, hints)).filter((member) => isSameCluster(member, own));
    if (members.some(({ voters }) => voters.includes(nodeId))) return undefined;
    const [latest] = members.filter((one) => one.settled && one.commitTerm > 0).sort((a, b) => b.commit - a.commit);
    if (latest !== undefined && (joinsByItself || latest.members.includes(nodeId)))
      return { index: latest.commit as LogIndex, term: latest.commitTerm as Term };
    if (!joinsByItself) return undefined;
    await wait(timers, damagedStoreRetryMs);
  }
  return undefined;
}

async function replaceStore(
  { files, keyValueStores: stores, crc32c, logger }: Platform,
  { directory, identity }: RepairContext,
  { reason, isDamaged }: { readonly reason: string; readonly isDamaged: boolean },
): Promise<never> {
  const path = `${directory}/metadata`;
  const asidePath = await freeAsidePath(files, directory, reason);
  const owner = { clusterId: identity.clusterId, nodeId: identity.nodeId as NodeId };
  const rememberLast = async (last: EntryId): Promise<void> => {
    if (raftRules.isUpToDate(last, identity.joinedAt ?? last))
      await amendIdentity(files, directory, { joinedAt: last });
  };
  try {
    await files.makeDirectory(asidePath);
    // LevelDB may refuse to open a damaged store.
    for (const { name, kind } of isDamaged ? await files.list(path) : [])
      if (kind === 'file') await files.rename(`${path}/${name}`, `${asidePath}/${name}`);
    for (const changed of [asidePath, path, directory]) await files.syncDirectory(changed);
    await resetStore({ stores, path, crc32c, owner, asidePath, rememberLast });
  } catch (error) {
    const message = `${reason}; the store cannot be set aside in ${asidePath}: ${messageOf(error)}; check the disk, and start the node again`;
    throw new NodeError('metadata', message, { cause: error });
  }
  logger.warn('metadata.set_aside', { path: asidePath, reason });
  throw new RestartNeeded(`the metadata store was set aside in ${asidePath}`);
}

async function freeAsidePath(files: FileSystem, directory: string, reason: string): Promise<string> {
  const used = await setAsideStores(files, directory);
  const prefix = `${directory}/metadata/${asidePrefix}`;
  for (let number = 1; number <= setAsideStoresMax; number += 1)
    if (!used.includes(`${prefix}${number}`)) return `${prefix}${number}`;
  throw new NodeError(
    'metadata',
    `${reason}; this node has set ${setAsideStoresMax} stores aside already, so check its disk; then move ${prefix}* away, and start it again`,
  );
}
