/** The address of the node that coordinates a group or a transactional id, for clients that asked another one. */
import { ErrorCode } from '@ottla/base';
import type { Caller } from '@ottla/login';
import { standbyRefusal } from '@ottla/metadata-core';
import type { Node } from '@ottla/rpc';
import type { GrpcListenerParts } from '../listener-parts.ts';
import { failureOf } from '../proto-values.ts';

/** The coordinator, or the reason why there is none. */
export type FoundCoordinator = { readonly node: Node } | { readonly error: ErrorCode; readonly message: string };

export async function coordinatorOf(
  { services, metadata }: Pick<GrpcListenerParts, 'services' | 'metadata'>,
  caller: Caller,
  id: string,
  of: 'groups' | 'transactions' = 'groups',
): Promise<FoundCoordinator> {
  // No node of a standby is a coordinator, so its client would be sent from node to node until its timeout.
  const closed = standbyRefusal(metadata.image());
  if (closed !== undefined) return { error: closed.code, message: closed.message };
  const { error, message, nodeId } = await services[of].findCoordinator(caller, id);
  if (error !== ErrorCode.NONE) return { error, message };
  const node = services.cluster.describe('grpc', { through: caller.through }).nodes.find((one) => one.id === nodeId);
  if (node?.port === undefined)
    return {
      error: ErrorCode.COORDINATOR_NOT_AVAILABLE,
      message: `node ${nodeId} coordinates the ${of === 'groups' ? 'group' : 'transaction'} and is down`,
    };
  return { node: { id: node.id, host: node.host ?? '', port: node.port, rack: node.rack ?? '' } };
}

/** A standby loads no group and no transaction, so its lists would be empty, and a client would look for the coordinator until its timeout. */
export function mustRunCoordinators(metadata: GrpcListenerParts['metadata']): void {
  const refusal = standbyRefusal(metadata.image());
  if (refusal !== undefined) throw failureOf(refusal.code, refusal.message);
}
