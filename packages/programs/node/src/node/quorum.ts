/** Creates the metadata log of a node, with the loop that decides whether its directory may act as that node. */
import { type Platform, type RpcRegistration, settingValue } from '@ottla/base';
import { brokerSettings } from '@ottla/broker';
import { hasCapability, type MetadataImage } from '@ottla/metadata-core';
import {
  IdentityLoop,
  introductionServer,
  type MetadataPeers,
  type NodeFacts,
  OwnAddress,
  QuorumLog,
  soleVoterWaitMs,
} from '@ottla/metadata-service';
import {
  type Membership,
  membershipOf,
  membersOf,
  type NodeId,
  type RaftLimits,
  type StoredState,
} from '@ottla/raft-core';
import { type KnownDirectories, noPeers, RpcPeerTransport, sortedInitialVoters } from '@ottla/raft-node';
import { firstNodeWaitMs } from '../limits.ts';
import { NodeError } from '../node-error.ts';
import { isWildcard, peerHost } from '../settings/client-listeners.ts';
import { joinTargets, namesPeers } from '../settings/joining.ts';
import { type NodeSettings, nodeSettings } from '../settings/node-settings.ts';
import {
  closedBecause,
  expectsPeers,
  hearsPeers,
  hearsUnverifiedPeers,
  isLoopbackAddress,
  localPeerAddress,
} from '../settings/peer-port.ts';
import { amendIdentity, markInitialised, type NodeIdentity, randomId } from './identity/identity.ts';

/** The log before its start, with everything around it. */
export interface NodeQuorum {
  readonly log: QuorumLog;
  readonly identityLoop: IdentityLoop;
  readonly facts: () => NodeFacts;
  readonly address: OwnAddress;
  /** The connections to other members. Undefined if no other node can join. */
  readonly peers: MetadataPeers | undefined;
  /** The services for the peer port. */
  readonly registrations: readonly RpcRegistration[];
}

export interface QuorumOptions {
  readonly directory: string;
  readonly identity: NodeIdentity;
  readonly settings: NodeSettings;
  /** The directory ids of the other initial voters. */
  readonly memory: KnownDirectories;
  /** Set for the brokers of a host that is a cluster of its own. */
  readonly hostSecret?: string | undefined;
  /** For simulations, whose short logs need low limits to be sent as snapshots of several chunks. */
  readonly raftLimits?: Partial<RaftLimits> | undefined;
}

/** `image` is undefined until the service on this log exists. */
export function makeQuorum(
  platform: Platform,
  options: QuorumOptions,
  image: () => MetadataImage | undefined,
): NodeQuorum {
  const { directory, identity, settings, memory } = options;
  let known = startFacts(options, randomId(platform.randomness.stream('process-id')));
  const { clusterId, nodeId, directoryId } = known;
  const facts = (): NodeFacts => ({
    ...known,
    address: address.current,
    bootstrapId: image()?.cluster.bootstrapId ?? known.bootstrapId,
    wasNeverRestored: image()?.cluster.clusterId === clusterId && image()?.generation.number === 0,
  });
  const local = usableLocalAddress(settings, known.address);
  const address = new OwnAddress({ platform, node: facts, configured: known.address, local });
  const identityLoop = new IdentityLoop({
    platform,
    node: facts,
    member: () => log.member,
    memory,
    rememberJoin: (joined) => {
      known = { ...known, ...joined };
      return amendIdentity(platform.files, directory, joined);
    },
  });
  const labels = settings.initialVoters as ReadonlyMap<NodeId, string>;
  const transport = new RpcPeerTransport({
    platform,
    clusterId,
    id: nodeId,
    address: () => address.current,
    hints: labels,
    announcesTo: () => identityLoop.unaskedVoters,
    identity: () => ({ bootstrapId: facts().bootstrapId, directoryId, directoryCreatedAtMs: known.createdAtMs }),
    admits: (hello, { security }) => {
      const isUnverified = hearsUnverifiedPeers(settings) && security?.certificateNames === undefined;
      return identityLoop.admits({ ...hello, isUnverified });
    },
  });
  const checkStored = async (stored: StoredState): Promise<void> => {
    const { membership } = stored.entries.findLast((entry) => entry.kind === 'membership') ?? stored.snapshot;
    mustBeReachable(options, membership);
    await address.choose(membership);
    await identityLoop.checkStored(stored);
  };
  const isOpen = closedBecause(settings) === undefined;
  const log: QuorumLog = new QuorumLog({
    platform,
    storage: {
      stores: platform.keyValueStores,
      path: `${directory}/metadata`,
      crc32c: platform.crc32c,
      owner: { clusterId, nodeId },
      expectExisting: identity.initialised,
    },
    initialVoters: membershipOf({ voters: known.initialVoters.map(({ id }) => id), learners: [], labels }),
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
  const parts = { log, identityLoop, facts, address };
  if (isOpen) {
    const registrations = [identityLoop.registration, ...transport.registrations];
    return { ...parts, peers: peersOf(platform, parts), registrations };
  }
  const details = () => ({ closedBecause: closedBecause(settings) });
  const alone = introductionServer({ clusterId, nodeId, status: () => 'alone', details });
  // This transport never starts, so it only passes the hellos of other clusters on.
  return {
    ...parts,
    peers: undefined,
    registrations: [alone, ...(hearsPeers(settings) ? transport.registrations : [])],
  };
}

function hasBootstrapIds(image: MetadataImage | undefined): boolean {
  return image !== undefined && hasCapability(image, 'bootstrapIds');
}

function peersOf(
  { rpc }: Platform,
  { facts, identityLoop }: Pick<NodeQuorum, 'facts' | 'identityLoop'>,
): MetadataPeers {
  const { clusterId, processId, joinsAs } = facts();
  return {
    clusterId,
    processId,
    rpc,
    get address() {
      return facts().address;
    },
    removal: () => identityLoop.removal,
    onlyBroker: joinsAs === 'broker',
    details: (request) => identityLoop.introduce(request),
  };
}

function startFacts(options: QuorumOptions, processId: string): NodeFacts {
  const { identity, settings } = options;
  const { nodeId, initialised, peers = [] } = identity;
  const address = settings.initialVoters.get(nodeId) ?? localPeerAddress(settings);
  const targets = joinTargets(settings);
  const listed = settings.initialVoters.size > 0 ? settings.initialVoters : new Map([[nodeId, address]]);
  // A directory that has learned of a cluster never creates another one, even if its next start lacks `join`.
  const mayBootstrap = listed.has(nodeId) && targets.length === 0 && (initialised || peers.length === 0);
  const voters = [...listed].map(([id, at]) => ({ id: id as NodeId, address: at }));
  return {
    ...identity,
    nodeId: nodeId as NodeId,
    isNew: !initialised,
    processId,
    address,
    initialVoters: mayBootstrap ? sortedInitialVoters(voters) : [],
    hints: [...new Set([...targets, ...settings.initialVoters.values(), ...peers])],
    joinsAs: joinsAs(options),
    listenMs: listenMs(options, initialised),
    listensAtRestart: listenMs(options, true) > 0,
  };
}

function joinsAs({ settings, identity }: QuorumOptions): NodeFacts['joinsAs'] {
  if (!settings.roles.includes('metadata')) return 'broker';
  if (settingValue(settings.resolved, nodeSettings.metadataStandby)) return 'standby';
  return identity.wantsVote || joinTargets(settings).length > 0 ? 'voter' : undefined;
}

function listenMs({ settings, hostSecret }: QuorumOptions, hasLog: boolean): number {
  if (hostSecret !== undefined) return 0;
  const given = settingValue(settings.resolved, nodeSettings.bootstrapWaitMs);
  // The directory may be a snapshot from before other nodes joined.
  if (hasLog) return namesPeers(settings) || (expectsPeers(settings) && given !== 0) ? soleVoterWaitMs : 0;
  if (given >= 0) return given;
  return expectsPeers(settings) ? firstNodeWaitMs : 0;
}

/** A container may advertise `localhost` to its clients, and still have a name in `metadata.nodes`. */
function usableLocalAddress(settings: NodeSettings, configured: string): string | undefined {
  const local = localPeerAddress(settings);
  return isWildcard(peerHost(settings)) || (isLoopbackAddress(local) && !isLoopbackAddress(configured))
    ? undefined
    : local;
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
