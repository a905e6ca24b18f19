/** Creates the metadata log of a node, with the loop that decides whether its directory may act as that node. */
import type { Platform } from '@ottla/base';
import { brokerSettings } from '@ottla/broker';
import { hasCapability, type MetadataImage } from '@ottla/metadata-core';
import { IdentityLoop, type NodeFacts, type OwnAddress, QuorumLog } from '@ottla/metadata-service';
import {
  type Membership,
  membershipOf,
  membersOf,
  type NodeId,
  type RaftLimits,
  type StoredState,
} from '@ottla/raft-core';
import { type KnownDirectories, noPeers } from '@ottla/raft-node';
import { NodeError } from '../node-error.ts';
import { closedBecause, expectsPeers, isLoopbackAddress, localPeerAddress } from '../settings/peer-port.ts';
import { markInitialised } from './identity/identity.ts';
import { type OwnFactsOptions, trackOwnFacts } from './identity/own-facts.ts';
import { closedPeerServices, createPeerTransport, openPeerServices, type PeerServices } from './quorum-peers.ts';

/** The log before its start, with everything around it. */
export interface NodeQuorum extends PeerServices {
  readonly log: QuorumLog;
  readonly identityLoop: IdentityLoop;
  readonly facts: () => NodeFacts;
  readonly address: OwnAddress;
}

export interface QuorumOptions extends OwnFactsOptions {
  /** The directory ids of the other initial voters. */
  readonly memory: KnownDirectories;
  /** For simulations, whose short logs need low limits to be sent as snapshots of several chunks. */
  readonly raftLimits?: Partial<RaftLimits> | undefined;
}

/**
 * Builds the facts, the identity loop, the transport and the log, each from the earlier ones. The only reference in the other
 * direction is the loop's `member`. `image` returns undefined until the service on this log exists.
 */
export function makeQuorum(
  platform: Platform,
  options: QuorumOptions,
  image: () => MetadataImage | undefined,
): NodeQuorum {
  const { directory, identity, settings, memory } = options;
  const facts = trackOwnFacts(platform, options, image);
  const { current, address, rememberJoin } = facts;
  const { clusterId, nodeId, directoryId, initialVoters } = facts.atStart;
  const identityLoop = new IdentityLoop({ platform, node: current, member: () => log.member, memory, rememberJoin });
  const peerParts = { platform, settings, facts, identityLoop };
  const transport = createPeerTransport(peerParts);
  const checkStored = async (stored: StoredState): Promise<void> => {
    const { membership } = stored.entries.findLast((entry) => entry.kind === 'membership') ?? stored.snapshot;
    mustBeReachable(options, membership);
    await address.choose(membership);
    await identityLoop.checkStored(stored);
  };
  const isOpen = closedBecause(settings) === undefined;
  const labels = settings.initialVoters as ReadonlyMap<NodeId, string>;
  const log: QuorumLog = new QuorumLog({
    platform,
    storage: {
      stores: platform.keyValueStores,
      path: `${directory}/metadata`,
      crc32c: platform.crc32c,
      owner: { clusterId, nodeId },
      expectExisting: identity.initialised,
    },
    initialVoters: membershipOf({ voters: initialVoters.map(({ id }) => id), learners: [], labels }),
    bootstrap: identityLoop,
    ...((isOpen || expectsPeers(settings)) && { checkStored }),
    joinedAt: () => identityLoop.requiredEntry,
    remember: () => markInitialised(platform.files, directory, identity),
    transport: isOpen ? transport : noPeers,
    directories: { own: directoryId, mayRecord: () => hasBootstrapIds(image()) },
    // The memory for slow followers. The other half of its share is for the entries after the last snapshot.
    raft: {
      limits: {
        retainedBytesMax: brokerSettings(settings.resolved).memory.metadataLogBytes / 2,
        ...options.raftLimits,
      },
    },
  });
  const services = isOpen ? openPeerServices(peerParts, transport) : closedPeerServices(peerParts, transport);
  return { log, identityLoop, facts: current, address, ...services };
}

function hasBootstrapIds(image: MetadataImage | undefined): boolean {
  return image !== undefined && hasCapability(image, 'bootstrapIds');
}

/** A member that is started without any of its flags listens on 127.0.0.1. That must not count as a move. */
function mustBeReachable({ settings, identity: { nodeId }, directory }: QuorumOptions, membership: Membership): void {
  const label = membership.labels.get(nodeId as NodeId);
  if (settings.initialVoters.size > 0 || label === undefined || membersOf(membership).length < 2) return;
  if (isLoopbackAddress(label) || !isLoopbackAddress(localPeerAddress(settings))) return;
  throw new NodeError(
    'invalidSettings',
    `the directory ${directory} is that of node ${nodeId} of a cluster of several nodes, which know it at ${label}, but it would have the address ${localPeerAddress(settings)}; nothing was changed; start the node with its usual flags, or with --host 0.0.0.0 and the name of its machine in --advertised-host`,
  );
}
