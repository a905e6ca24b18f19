/** Partitions with real logs, and without a broker around them. */
import type { BrokerId, LeaderEpoch, PartitionIndex, TopicId } from '@ottla/base';
import { defaultLogSettings } from '@ottla/log';
import { Partition } from '@ottla/partitions';
import { BrokerMetrics } from '@ottla/services';
import type { TestNode } from './test-node.ts';

export const testTopicId = 'a'.repeat(32) as TopicId;
export const [self, other] = [7, 8] as BrokerId[] as [BrokerId, BrokerId];

/** A partition of the broker `self`, with a replica on `other`. The leader's epoch is 1. */
export async function testPartition(node: TestNode, leader: BrokerId, index = 0): Promise<Partition> {
  const log = await node.settle(node.logManager.create(testTopicId, index as PartitionIndex, defaultLogSettings));
  const { traffic } = new BrokerMetrics(node.metrics, node.time.clock);
  const identity = {
    topicId: testTopicId,
    topicName: 'p',
    index: index as PartitionIndex,
    log,
    traffic: traffic.of('p'),
  };
  const replicas = [self, other];
  const epochs = { leaderEpoch: 1 as LeaderEpoch, partitionEpoch: 1 };
  const state = { replicas, isr: replicas, eligibleLeaders: [], leader, ...epochs, recovering: false };
  const partition = new Partition(identity, state, {
    nodeId: self,
    nowMs: () => node.time.clock.monotonicMs(),
    roleChanged: () => undefined,
  });
  partition.takeRole(state, 1);
  return partition;
}
