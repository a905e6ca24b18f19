/** The REST operations for the balancer, which moves replicas by itself. Its mode and its pause are configs of the cluster. */
import { integer, members, type Operation, sdkObject } from './operation.ts';

export const balancerOperations: readonly Operation[] = [
  {
    id: 'describeBalancer',
    method: 'get',
    path: '/cluster/balancer',
    rights: ['describe cluster'],
    summary:
      'Describes the moves, plan and obstacles of the balancer, as `balancer.status` of the admin SDK does. The configs `balancer.mode` and `balancer.paused` of the cluster control it.',
    response: sdkObject('BalancerStatus'),
    run: ({ c }) => c.var.clients.admin.balancer.status(),
  },
  {
    id: 'adoptTopic',
    method: 'post',
    path: '/topics/{topic}/adopt',
    rights: ['alter cluster'],
    summary: 'Lets the balancer move the partitions of a topic that were placed by hand.',
    response: members({ partitions: integer('Their number.') }),
    run: async ({ c, param }) => ({ partitions: await c.var.clients.admin.balancer.adopt(param('topic')) }),
  },
];
