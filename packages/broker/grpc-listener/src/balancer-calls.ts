/** The calls of the `Balancer` service. */
import type { RpcRegistration } from '@ottla/base';
import { balancerService } from '@ottla/rpc';
import type { GrpcListenerParts } from './listener-parts.ts';
import { failureOf } from './proto-values.ts';
import { unary } from './unary-call.ts';

export function balancerRegistrations(parts: GrpcListenerParts): RpcRegistration[] {
  return [
    unary(parts, balancerService.describeBalancer, async ({ services }, caller) => {
      const status = await services.balancer.describe(caller);
      if ('code' in status) throw failureOf(status.code, status.message);
      return status;
    }),
    unary(parts, balancerService.adoptTopic, async ({ services }, caller, { topic }) => {
      const partitions = await services.balancer.adopt(caller, topic);
      if (typeof partitions !== 'number') throw failureOf(partitions.code, partitions.message);
      return { partitions };
    }),
  ];
}
