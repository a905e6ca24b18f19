/** Turns a refusal of `decideIdentity` into the error of the node, and stores what the next start must know of it. */
import { messageOf, type Platform } from '@ottla/base';
import type { IdentityError } from '@ottla/metadata-service';
import { NodeError } from '../../node-error.ts';
import type { NodeSettings } from '../../settings/node-settings.ts';
import { RestartNeeded } from '../restart-needed.ts';
import { claimError, recordClaim } from './directory-guards.ts';
import { amendIdentity, type NodeIdentity } from './identity.ts';

interface RefusedNode {
  readonly directory: string;
  readonly identity: NodeIdentity;
  readonly settings: NodeSettings;
}

/** Stores what the next start needs, and returns the error to report. Never rejects. */
export async function afterRefusal(platform: Platform, node: RefusedNode, cause: IdentityError): Promise<NodeError> {
  const { code, message, call } = cause;
  const { directory, identity, settings } = node;
  const remember = (change: Parameters<typeof amendIdentity>[2]): Promise<boolean> =>
    tryStore(platform, amendIdentity(platform.files, directory, change));
  const peers = call && [...new Set([call.address, ...(identity.peers ?? [])])];
  if (code === 'claimed')
    return call ? afterClaim(platform, directory, message) : claimError(directory, message, { isStored: false });
  if (code === 'forked' && peers !== undefined) await remember({ peers });
  if (code === 'called' && call !== undefined) {
    // The directory takes the ids by which it is called. It then returns like any member with an empty disk.
    const { nodeId = call.to, clusterId = call.clusterId } = settings;
    const fits = nodeId === call.to && clusterId === call.clusterId;
    if (fits && (await remember({ nodeId, clusterId, peers }))) return new RestartNeeded(message);
  }
  if (code === 'duplicate' || code === 'forked') return new NodeError('duplicateNode', message, { cause });
  if (code === 'ownCluster' || code === 'olderPeer') return new NodeError('invalidSettings', message, { cause });
  return new NodeError('refusedByFounder', `this node was refused during the bootstrap: ${message}`, { cause });
}

/** Records that another cluster claims this node, and returns the error. Never rejects. `reason` has no final full stop. */
export async function afterClaim(platform: Platform, directory: string, reason: string): Promise<NodeError> {
  await tryStore(platform, recordClaim(platform.files, directory, reason));
  return claimError(directory, reason);
}

/** Resolves with whether the write succeeded. A failure is only logged, because the node must also stop if its disk is full. */
async function tryStore({ logger }: Platform, write: Promise<void>): Promise<boolean> {
  try {
    await write;
    return true;
  } catch (error) {
    logger.error('node.refusal_not_stored', { reason: messageOf(error) });
    return false;
  }
}
