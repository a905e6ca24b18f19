/** A node that is only a broker: its peer port opens first, because the leader probes it before it creates its log. */
import type { RpcRegistration } from '@ottla/base';
import {
  openPeerListener,
  type PeerListener,
  type PeerListenerOptions,
  type PeerTransport,
  type RpcPeerTransport,
} from '@ottla/raft-node';
import { expect } from 'vitest';
import type { BootstrapGate, IdentityLoopOptions, NodeFacts } from '../../src/index.ts';
import { identityLoopOf } from '../identity/node-facts.ts';

export interface JoiningNode {
  readonly gate: BootstrapGate;
  /** The transport closes the listener, and stops the check of the address. */
  around(transport: RpcPeerTransport): PeerTransport;
  listen(options: Omit<PeerListenerOptions, 'registrations'>, own: readonly RpcRegistration[]): Promise<void>;
}

export function joiningNode(node: NodeFacts, options: Pick<IdentityLoopOptions, 'platform' | 'member'>): JoiningNode {
  const loop = identityLoopOf(node, options);
  let listener: PeerListener | undefined;
  return {
    gate: loop,
    around: (transport) => ({
      start: (receiver) => {
        loop.noteStarted();
        loop.watch({ removed: () => undefined, refused: ({ message }) => expect.fail(message) });
        return transport.start(receiver);
      },
      send: (messages) => transport.send(messages),
      addressOf: (id) => transport.addressOf(id),
      retain: (membership) => transport.retain(membership),
      close: async () => {
        loop.close();
        await transport.close();
        await listener?.close();
      },
    }),
    listen: async (where, registrations) => {
      listener = await openPeerListener({ ...where, registrations });
    },
  };
}
