import type { NodeId } from '@ottla/raft-core';
import { IdentityLoop, type IdentityLoopOptions, type NodeFacts } from '../../src/index.ts';

/** A node of `cluster-a` with a log, which listens at `nID:9094`. */
export function nodeFacts(id: number, change: Partial<NodeFacts> = {}): NodeFacts {
  return {
    clusterId: 'cluster-a',
    nodeId: id as NodeId,
    directoryId: `directory of ${id}`,
    processId: `process of ${id}`,
    address: `n${id}:9094`,
    isNew: false,
    initialVoters: [],
    hints: [],
    listenMs: 0,
    ...change,
  };
}

/** For a node that takes no part in a handshake of initial voters. */
export function identityLoopOf(
  node: NodeFacts,
  options: Pick<IdentityLoopOptions, 'platform' | 'member'>,
): IdentityLoop {
  const memory = { lost: 'it has no file', directoryOf: () => undefined, remember: () => Promise.resolve() };
  return new IdentityLoop({ ...options, node: () => node, memory, rememberJoin: () => Promise.resolve() });
}
