/** What a node tells its peers about itself. The facts come from its directory and settings, and change when it joins or moves. */
import { type Platform, settingValue } from '@ottla/base';
import type { MetadataImage } from '@ottla/metadata-core';
import { type NodeFacts, OwnAddress, soleVoterWaitMs } from '@ottla/metadata-service';
import type { NodeId } from '@ottla/raft-core';
import { sortedInitialVoters } from '@ottla/raft-node';
import { firstNodeWaitMs } from '../../limits.ts';
import { isWildcard, peerHost } from '../../settings/client-listeners.ts';
import { joinTargets, namesPeers } from '../../settings/joining.ts';
import { type NodeSettings, nodeSettings } from '../../settings/node-settings.ts';
import { expectsPeers, isLoopbackAddress, localPeerAddress } from '../../settings/peer-port.ts';
import { amendIdentity, type NodeIdentity, randomId } from './identity.ts';

export interface OwnFactsOptions {
  readonly directory: string;
  readonly identity: NodeIdentity;
  readonly settings: NodeSettings;
  /** Set for the brokers of a host that is a cluster of its own. */
  readonly hostSecret?: string | undefined;
}

export interface OwnFacts {
  /** The facts before the metadata was read. Their ids and initial voters never change. */
  readonly atStart: NodeFacts;
  readonly current: () => NodeFacts;
  readonly address: OwnAddress;
  /** Adds the result of a join to the facts, and stores it in the directory. */
  readonly rememberJoin: (joined: Pick<NodeFacts, 'bootstrapId' | 'joinedAt'>) => Promise<void>;
}

/** `image` returns undefined until the metadata service exists. */
export function trackOwnFacts(
  platform: Platform,
  options: OwnFactsOptions,
  image: () => MetadataImage | undefined,
): OwnFacts {
  const atStart = startFacts(options, randomId(platform.randomness.stream('process-id')));
  let known = atStart;
  const current = (): NodeFacts => ({
    ...known,
    address: address.current,
    bootstrapId: image()?.cluster.bootstrapId ?? known.bootstrapId,
    wasNeverRestored: image()?.cluster.clusterId === atStart.clusterId && image()?.generation.number === 0,
  });
  const local = usableLocalAddress(options.settings, atStart.address);
  const address = new OwnAddress({ platform, node: current, configured: atStart.address, local });
  return {
    atStart,
    current,
    address,
    rememberJoin: (joined) => {
      known = { ...known, ...joined };
      return amendIdentity(platform.files, options.directory, joined);
    },
  };
}

function startFacts(options: OwnFactsOptions, processId: string): NodeFacts {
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

function joinsAs({ settings, identity }: OwnFactsOptions): NodeFacts['joinsAs'] {
  if (!settings.roles.includes('metadata')) return 'broker';
  if (settingValue(settings.resolved, nodeSettings.metadataStandby)) return 'standby';
  return identity.wantsVote || joinTargets(settings).length > 0 ? 'voter' : undefined;
}

/** How long the node waits for former peers before it leads as the only voter. */
function listenMs({ settings, hostSecret }: OwnFactsOptions, hasLog: boolean): number {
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
