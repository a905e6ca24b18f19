/** Connects a node to the other members of its quorum: the transport of Raft's messages, and the services of the peer port. */
import type { Platform, RpcRegistration } from '@ottla/base';
import { type IdentityLoop, introductionServer, type MetadataPeers } from '@ottla/metadata-service';
import type { NodeId } from '@ottla/raft-core';
import { RpcPeerTransport } from '@ottla/raft-node';
import type { NodeSettings } from '../settings/node-settings.ts';
import { closedBecause, hearsPeers, hearsUnverifiedPeers } from '../settings/peer-port.ts';
import type { OwnFacts } from './identity/own-facts.ts';

export interface PeerParts {
  readonly platform: Platform;
  readonly settings: NodeSettings;
  readonly facts: OwnFacts;
  readonly identityLoop: IdentityLoop;
}

export interface PeerServices {
  /** The connections to other members. Undefined if no other node can join. */
  readonly peers: MetadataPeers | undefined;
  /** The services for the peer port. */
  readonly registrations: readonly RpcRegistration[];
}

/** The identity loop decides which peers the transport admits. */
export function createPeerTransport({ platform, settings, facts, identityLoop }: PeerParts): RpcPeerTransport {
  const { clusterId, nodeId, directoryId, createdAtMs } = facts.atStart;
  return new RpcPeerTransport({
    platform,
    clusterId,
    id: nodeId,
    address: () => facts.address.current,
    hints: settings.initialVoters as ReadonlyMap<NodeId, string>,
    announcesTo: () => identityLoop.unaskedVoters,
    identity: () => ({ bootstrapId: facts.current().bootstrapId, directoryId, directoryCreatedAtMs: createdAtMs }),
    admits: (hello, { security }) => {
      const isUnverified = hearsUnverifiedPeers(settings) && security?.certificateNames === undefined;
      return identityLoop.admits({ ...hello, isUnverified });
    },
  });
}

/** For a node that other nodes can join. */
export function openPeerServices(
  { platform, facts, identityLoop }: PeerParts,
  transport: RpcPeerTransport,
): PeerServices {
  const { clusterId, processId, joinsAs } = facts.atStart;
  const peers: MetadataPeers = {
    clusterId,
    processId,
    rpc: platform.rpc,
    get address() {
      return facts.current().address;
    },
    removal: () => identityLoop.removal,
    onlyBroker: joinsAs === 'broker',
    details: (request) => identityLoop.introduce(request),
  };
  return { peers, registrations: [identityLoop.registration, ...transport.registrations] };
}

/** For a node that no other node can join. It tells callers the reason. */
export function closedPeerServices({ settings, facts }: PeerParts, transport: RpcPeerTransport): PeerServices {
  const { clusterId, nodeId } = facts.atStart;
  const details = () => ({ closedBecause: closedBecause(settings) });
  const alone = introductionServer({ clusterId, nodeId, status: () => 'alone', details });
  // This transport never starts, so it only passes the hellos of other clusters on.
  return { peers: undefined, registrations: [alone, ...(hearsPeers(settings) ? transport.registrations : [])] };
}
