/** The calls of the `Balancer` service. */
import type { RpcRegistration } from '@ottla/base';
import { balancerService } from '@ottla/rpc';
import type { GrpcListenerParts } from '../listener-parts.ts';
import { replyOf } from '../proto-values.ts';
import { unary } from '../unary-call.ts';

export function balancerRegistrations(parts: GrpcListenerParts): RpcRegistration[] {
  return [
    unary(parts, balancerService.describeBalancer, ({ services }, caller) =>
      replyOf(services.balancer.describe(caller)),
    ),
    unary(parts, balancerService.adoptTopic, async ({ services }, caller, { topic }) => {
      const partitions = await replyOf(services.balancer.adopt(caller, topic));
      return { partitions };
    }),
  ];
}
