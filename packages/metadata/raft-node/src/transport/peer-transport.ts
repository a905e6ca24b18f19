/** The interface between `QuorumNode` and the network. */
import type { Membership, Message, NodeId } from '@ottla/raft-core';
import type { PeerState } from './failure-detector.ts';

/** The callbacks of the transport. They are called one at a time, and never during a call to the transport. */
export interface PeerReceiver {
  /** Messages from one node, in the order of sending. Cluster, sender and receiver are checked. `directoryId` is the sender's. */
  received(messages: readonly Message[], directoryId?: string): void;
  /** The transport has dropped messages to this node. */
  unreachable(id: NodeId): void;
  /** The connection to this node was opened or lost, or its process has ended. */
  peerChanged(id: NodeId, state: PeerState): void;
  /** The address in a member's label, `host:port`; undefined without one. */
  addressOf(id: NodeId): string | undefined;
}

export interface PeerTransport {
  start(receiver: PeerReceiver): Promise<void>;
  /** Sends, queues or drops messages. Raft tolerates lost messages. */
  send(messages: readonly Message[]): void;
  /** Sets the members. Links to other nodes are closed after a while, and links to old addresses immediately. */
  retain(membership: Membership): void;
  /** The known address of another node, `host:port`; undefined if there is none. */
  addressOf(id: NodeId): string | undefined;
  close(): Promise<void>;
}
