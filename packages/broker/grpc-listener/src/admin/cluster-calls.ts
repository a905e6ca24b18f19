/** The calls of the `Cluster` service: the nodes, and the leaders of partitions. */

import { awaitsSharedEnd, ErrorCode } from '@ottla/base';
import type { Caller } from '@ottla/login';
import { pairIdOf, whyNotPrimary } from '@ottla/metadata-core';
import { topicNamed } from '@ottla/partitions';
import { clusterService, type DescribeClusterResponse, type Node, type TopicMetadata } from '@ottla/rpc';
import type { NodeDescription, TopicDescription } from '@ottla/services';
import { identityOf } from '../cluster-identity.ts';
import type { GrpcListenerParts } from '../listener-parts.ts';
import { itemError } from '../proto-values.ts';
import { type Calls, unaryCalls } from '../unary-call.ts';

export const clusterCalls: Calls = unaryCalls(clusterService, {
  async getMetadata(parts, caller, request) {
    const requested = request.allTopics ? ('all' as const) : request.topics.map(topicNamed);
    const outcomes =
      request.allowAutoCreate && requested !== 'all'
        ? await parts.services.topics.ensure(caller, requested)
        : undefined;
    const { clusterId, controllerId, nodes, version } = nodesFor(parts, caller);
    const described = parts.services.topics.describeForRouting(caller, requested);
    const topics = described.map((topic) => {
      const creation = topic.name === undefined ? undefined : outcomes?.get(topic.name);
      const why = creation === undefined || creation.code === 0 ? topic.outcome : creation;
      return { ...metadataOf(topic, why), created: creation?.isNew === true ? true : undefined };
    });
    return { clusterId, controllerId, nodes, topics, version, identity: identityOf(parts.metadata.image()) };
  },

  async describeCluster(parts, caller) {
    const image = parts.metadata.image();
    const { originClusterId } = image.cluster;
    const pairId = pairIdOf(image);
    return {
      ...nodesFor(parts, caller),
      identity: identityOf(image),
      ...(originClusterId !== undefined && { originClusterId }),
      ...(pairId !== undefined && { pairId }),
      ...(image.standby?.phase.startsWith('drill') === true && { inDrill: true }),
      ...(whyNotPrimary(image) !== undefined && { notPrimary: true }),
    };
  },
});

/** The nodes with their addresses for the caller. If it came `through` a named listener, only nodes with that listener are listed. */
function nodesFor({ services }: GrpcListenerParts, { through }: Caller): DescribeClusterResponse {
  const { nodes, ...cluster } = services.cluster.describe('grpc', { through });
  const reachable = through === undefined ? nodes : nodes.filter(({ port }) => port !== undefined);
  return { ...cluster, nodes: reachable.map(nodeOf) };
}

/**
 * A node without a known address has an empty host. The client then continues to use the address that it is connected
 * to.
 */
function nodeOf(node: NodeDescription): Node {
  return { id: node.id, host: node.host ?? '', port: node.port ?? 0, rack: node.rack ?? '' };
}

function metadataOf(topic: TopicDescription, why: TopicDescription['outcome']): TopicMetadata {
  return {
    error: itemError(why.code, why.message),
    name: topic.name ?? '',
    topicId: topic.topicId,
    life: topic.life,
    internal: topic.internal,
    partitions: topic.partitions.map((partition) => ({
      error: itemError(partition.error),
      partition: partition.index,
      leaderId: partition.leaderId,
      leaderEpoch: partition.leaderEpoch,
      replicaIds: partition.replicas,
      inSyncReplicaIds: partition.isr,
      offlineReplicaIds: partition.offlineReplicas,
      // After a start from copied data, hide the leader until it has reported where the copy ends, or a new job could get the id of a lost
      // one.
      ...(awaitsSharedEnd(topic.life, partition.index) && {
        error: itemError(ErrorCode.LEADER_NOT_AVAILABLE),
        leaderId: -1,
      }),
    })),
  };
}
