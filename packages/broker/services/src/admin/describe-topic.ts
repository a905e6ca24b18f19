import { ErrorCode, success } from '@ottla/base';
import {
  awaitedReplicas,
  isInternalTopic,
  lifeOf,
  type MetadataImage,
  type PartitionState,
  type TopicState,
} from '@ottla/metadata-core';
import type { ServiceContext } from '../service-context.ts';
import type { PartitionDescription, TopicDescription } from './topics-types.ts';

interface Context extends ServiceContext<'nodeId' | 'partitions'> {
  readonly image: MetadataImage;
}

/** A topic in the form that clients see. */
export function describeTopic(topic: TopicState, context: Context): TopicDescription {
  // A topic's "life" is its incarnation. A restore begins a new one, and only then is it reported.
  const life = lifeOf(topic);
  return {
    outcome: success,
    name: topic.name,
    topicId: topic.id,
    life: life.continues.length > 0 || life.originId !== life.id ? life : undefined,
    internal: isInternalTopic(topic.name),
    partitions: topic.partitions.map((state, index) => describePartition({ topic, state, index }, context)),
  };
}

/**
 * Describes a partition. The leader is reported as soon as the metadata contains it, even while it is still opening the log. Some clients
 * fail if a new topic has no leader, but all clients retry after NOT_LEADER_OR_FOLLOWER. A leader whose log cannot be opened is not
 * reported.
 */
function describePartition(
  of: { readonly topic: TopicState; readonly state: PartitionState; readonly index: number },
  context: Context,
): PartitionDescription {
  const { topic, state, index } = of;
  const isOffline = state.leader === context.nodeId && context.partitions.isOffline(topic.id, index);
  const leaderId = isOffline ? -1 : state.leader;
  return {
    error: leaderId < 0 ? ErrorCode.LEADER_NOT_AVAILABLE : ErrorCode.NONE,
    index,
    leaderId,
    leaderEpoch: state.leaderEpoch,
    replicas: state.replicas,
    isr: state.isr,
    offlineReplicas: state.replicas.filter((id) => context.image.brokers.get(id)?.fenced ?? true),
    eligibleLeaders: state.eligibleLeaders,
    ...(state.comparison !== undefined && { awaitedReplicas: awaitedReplicas(state, context.image.brokers) }),
  };
}
