/** A node that is only a broker: its peer port opens first, because the leader probes it before it creates its log. */
import type { Platform, RpcRegistration } from '@ottla/base';
import {
  openPeerListener,
  type PeerListener,
  type PeerListenerOptions,
  type PeerTransport,
  type RpcPeerTransport,
} from '@ottla/raft-node';
import { type BootstrapGate, QuorumJoin, type QuorumJoinOptions, WipedDiskCheck } from '../../src/index.ts';

export interface JoiningNode {
  readonly gate: BootstrapGate;
  /** The transport closes the listener, and stops the check of the address. */
  around(transport: RpcPeerTransport): PeerTransport;
  listen(options: Omit<PeerListenerOptions, 'registrations'>, own: readonly RpcRegistration[]): Promise<void>;
}

export function joiningNode(
  options: QuorumJoinOptions & { readonly platform: Pick<Platform, 'randomness'> },
): JoiningNode {
  const join = new QuorumJoin(options);
  const check = new WipedDiskCheck({ ...options, join: (members) => join.join(members, true) });
  let listener: PeerListener | undefined;
  return {
    gate: {
      begin: () => join.begin(),
      permitted: async () => {
        await check.permitted();
      },
      close: () => check.close(),
    },
    around: (transport) => ({
      start: (receiver) => transport.start(receiver),
      send: (messages) => transport.send(messages),
      addressOf: (id) => transport.addressOf(id),
      retain: (membership) => transport.retain(membership),
      close: async () => {
        join.stop();
        await transport.close();
        await listener?.close();
      },
    }),
    listen: async (where, registrations) => {
      listener = await openPeerListener({ ...where, registrations });
    },
  };
}
