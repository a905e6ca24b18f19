/** The calls of the `Balancer` service. */
import { balancerService } from '@ottla/rpc';
import { replyOf } from '../proto-values.ts';
import { type Calls, unaryCalls } from '../unary-call.ts';

export const balancerCalls: Calls = unaryCalls(balancerService, {
  describeBalancer: ({ services }, caller) => replyOf(services.balancer.describe(caller)),
  async adoptTopic({ services }, caller, { topic }) {
    const partitions = await replyOf(services.balancer.adopt(caller, topic));
    return { partitions };
  },
});
