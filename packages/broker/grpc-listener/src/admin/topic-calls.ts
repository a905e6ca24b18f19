/** The calls of the `Admin` service about topics. */

import { type BrokerId, ErrorCode, type PartitionIndex } from '@ottla/base';
import type { Caller } from '@ottla/login';
import type { NewTopic as PlannedTopic, TopicReference } from '@ottla/metadata-core';
import {
  adminService,
  type NewTopic,
  type TopicReference as WireReference,
  type TopicDescription as WireTopic,
} from '@ottla/rpc';
import type { TopicDescription } from '@ottla/services';
import { adminWaitMsDefault } from '../limits.ts';
import type { GrpcListenerParts } from '../listener-parts.ts';
import { failureOf, itemError, topicReference } from '../proto-values.ts';
import { type Calls, unaryCalls } from '../unary-call.ts';

export const topicCalls: Calls = unaryCalls(adminService, {
  async createTopics(parts, caller, request) {
    const created = await parts.services.topics.create(caller, {
      topics: request.topics.map(plannedTopic),
      validateOnly: request.validateOnly,
      timeoutMs: request.timeoutMs > 0 ? request.timeoutMs : adminWaitMsDefault,
    });
    return {
      topics: created.map((topic) => ({
        name: topic.name,
        error: itemError(topic.outcome.code, topic.outcome.message),
        topicId: topic.topicId,
        numPartitions: topic.partitions,
        replicationFactor: topic.replicationFactor,
      })),
    };
  },

  async deleteTopics(parts, caller, request) {
    const deleted = await parts.services.topics.delete(caller, request.topics.map(referenceOf));
    return {
      topics: deleted.map(({ name, topicId, outcome }) => ({
        name: name ?? '',
        topicId,
        error: itemError(outcome.code, outcome.message),
      })),
    };
  },

  async listTopics(parts, caller, request) {
    const topics = parts.services.topics
      .describe(caller, 'all')
      .filter((topic) => request.includeInternal || !topic.internal)
      .map((topic) => ({
        name: topic.name ?? '',
        topicId: topic.topicId,
        internal: topic.internal,
        numPartitions: topic.partitions.length,
        replicationFactor: topic.partitions[0]?.replicas.length ?? 0,
      }));
    return { topics };
  },

  async describeTopics(parts, caller, request) {
    const isAll = request.topics.length === 0;
    const topics = parts.services.topics.describe(caller, isAll ? 'all' : request.topics.map(referenceOf));
    return { topics: topics.map((topic) => described(parts, caller, topic)) };
  },

  async createPartitions(parts, caller, request) {
    const grown = await parts.services.topics.grow(caller, {
      topics: request.topics.map((topic) => ({
        name: topic.topic,
        count: topic.totalCount,
        assignments:
          topic.assignments.length === 0
            ? undefined
            : topic.assignments.map(({ nodeIds }) => nodeIds as readonly BrokerId[]),
      })),
      validateOnly: request.validateOnly,
      timeoutMs: request.timeoutMs > 0 ? request.timeoutMs : adminWaitMsDefault,
    });
    return {
      topics: grown.map(({ name, outcome }) => ({ topic: name, error: itemError(outcome.code, outcome.message) })),
    };
  },
});

/** In /proto, 0 stands for an unset number. The defaults of the cluster then apply. */
function plannedTopic(topic: NewTopic): PlannedTopic {
  return {
    name: topic.name,
    partitions: topic.numPartitions === 0 ? -1 : topic.numPartitions,
    replicationFactor: topic.replicationFactor === 0 ? -1 : topic.replicationFactor,
    assignments: topic.assignments.map(({ nodeIds }, partition) => ({
      partition: partition as PartitionIndex,
      replicas: nodeIds as readonly BrokerId[],
    })),
    configs: new Map(topic.configs.map(({ name, value }) => [name, value])),
  };
}

function referenceOf(reference: WireReference): TopicReference {
  const { topic } = reference;
  if (topic === undefined) {
    throw failureOf(ErrorCode.INVALID_REQUEST, 'a topic of the request has neither name nor id; set one of them');
  }
  return topic.kind === 'name' ? topicReference(topic.value) : topicReference('', topic.value);
}

function described(parts: GrpcListenerParts, caller: Caller, topic: TopicDescription): WireTopic {
  // A caller who may not describe the topic gets no partitions.
  const source = topic.partitions.length > 0 ? parts.services.topics.replicationSourceOf(topic.topicId) : undefined;
  return {
    error: itemError(topic.outcome.code, topic.outcome.message),
    name: topic.name ?? '',
    topicId: topic.topicId,
    life: topic.life,
    defaultReplication: source && source === 'default',
    internal: topic.internal,
    partitions: topic.partitions.map((partition) => {
      const storage = parts.services.topics.storageOf(topic.topicId, partition.index);
      return {
        partition: partition.index,
        leaderId: partition.leaderId,
        leaderEpoch: partition.leaderEpoch,
        replicaIds: partition.replicas,
        inSyncReplicaIds: partition.isr,
        offlineReplicaIds: partition.offlineReplicas,
        eligibleLeaderReplicaIds: partition.eligibleLeaders,
        awaitedReplicaIds: partition.awaitedReplicas ?? [],
        logStartOffset: storage?.logStartOffset ?? -1,
        highWatermark: storage?.highWatermark ?? -1,
        sizeBytes: storage?.sizeBytes ?? -1,
      };
    }),
    configs: ownConfigs(parts, caller, topic),
  };
}

/** Only the configs that are set on the topic itself. DescribeConfigs returns the others. */
function ownConfigs(parts: GrpcListenerParts, caller: Caller, topic: TopicDescription): WireTopic['configs'] {
  if (topic.name === undefined || topic.outcome.code !== ErrorCode.NONE) return [];
  return parts.services.configs.setOnTopic(caller, topic.name).map(({ name, value }) => ({ name, value: value ?? '' }));
}
