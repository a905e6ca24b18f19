/**
 * Decides how a node without a log starts one. An initial voter bootstraps the cluster with the others. Any other node
 * becomes a new member, if the cluster does not know its id as a voter. That includes an initial voter with a new data
 * directory whose id was removed from the quorum.
 */
import type { BootstrapGate, WipedDiskCheck } from '@ottla/metadata-service';
import type { Place } from '@ottla/raft-core';
import { type Bootstrap, BootstrapError, type InitialVoter } from '@ottla/raft-node';
import type { NodeIdentity } from './identity.ts';

export interface BootstrapGateOptions {
  readonly bootstrap: Bootstrap;
  readonly wipedDiskCheck: WipedDiskCheck;
  readonly identity: NodeIdentity;
  readonly initialVoters: readonly InitialVoter[];
  /** Stores the committed entry at which this node becomes a new member. */
  readonly rememberJoin: (place: Place) => Promise<void>;
}

/** The gate, and the entry at which the node has joined: in this start or in an earlier one. */
export function bootstrapGate(options: BootstrapGateOptions): {
  readonly gate: BootstrapGate;
  readonly joinedAt: () => Place | undefined;
} {
  const { bootstrap, wipedDiskCheck, identity, initialVoters, rememberJoin } = options;
  const isInitialVoter = initialVoters.some(({ id }) => id === identity.nodeId);
  let { joinedAt } = identity;
  const gate: BootstrapGate = {
    begin: (bootstrappedWith) => bootstrap.begin(bootstrappedWith),
    permitted: async () => {
      const place = await (isInitialVoter ? permitInitialVoter(options) : permitNewMember(options));
      if (place === undefined) return;
      await rememberJoin(place);
      joinedAt = place;
    },
    close: () => {
      bootstrap.close();
      wipedDiskCheck.close();
    },
  };
  return { gate, joinedAt: () => joinedAt };
}

async function permitNewMember({ bootstrap, wipedDiskCheck }: BootstrapGateOptions): Promise<Place | undefined> {
  await bootstrap.permitted();
  return await wipedDiskCheck.permitted();
}

async function permitInitialVoter({ bootstrap, wipedDiskCheck }: BootstrapGateOptions): Promise<Place | undefined> {
  try {
    await bootstrap.permitted();
    return undefined;
  } catch (error) {
    const wasHere = error instanceof BootstrapError && (error.code === 'otherDirectory' || error.code === 'noMemory');
    const place = wasHere ? await wipedDiskCheck.removedAt() : undefined;
    if (place === undefined) throw error;
    bootstrap.becomeNewMember();
    return place;
  }
}
