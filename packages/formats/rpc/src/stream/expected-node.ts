/**
 * A client names the node that it wants to reach, and any other node refuses the call. Two restarted nodes can swap their IP addresses. A
 * client that still has the old addresses then has a healthy connection to the wrong node, and would never look the name up again.
 */
import { ErrorCode, RpcError, type RpcRegistration, type RpcStreamHandler } from '@ottla/base';

/** The metadata key of the node id, a decimal number. A call without it is for any node. */
export const nodeIdKey = 'ottla-node-id';

const ignoring: RpcStreamHandler<unknown> = {
  message: () => undefined,
  drained: () => undefined,
  ended: () => undefined,
  failed: () => undefined,
};

/** The same services, which refuse calls for other nodes with REBOOTSTRAP_REQUIRED before they begin. */
export function onlyForNode(registrations: readonly RpcRegistration[], nodeId: number): readonly RpcRegistration[] {
  return registrations.map((registration) => ({
    ...registration,
    handler: (stream, call) => {
      const expected = call.metadata.get(nodeIdKey);
      if (expected === undefined || expected === String(nodeId)) return registration.handler(stream, call);
      const message = `The call is for node ${Number(expected)} and has reached node ${nodeId}.`;
      stream.abort(new RpcError('unavailable', message, { kafkaCode: ErrorCode.REBOOTSTRAP_REQUIRED }));
      return ignoring;
    },
  }));
}
