/**
 * DescribeTopicPartitions (75), version 0: topics in the order of their names, a bounded number of partitions, and a
 * cursor for the next request. An empty list of topics means all topics.
 */
import { ErrorCode, noTopicId } from '@ottla/base';
import {
  type DescribeTopicPartitionsRequest,
  type DescribeTopicPartitionsResponseCursor,
  type DescribeTopicPartitionsResponseInput,
  type DescribeTopicPartitionsResponseTopicInput,
  describeTopicPartitionsApi,
} from '@ottla/kafka-protocol';
import { topicNamed } from '@ottla/partitions';
import type { PartitionDescription, TopicDescription } from '@ottla/services';
import { describedPartitionsMax } from '../limits.ts';
import { type ApiHandler, defineHandler } from './handler.ts';

export const describeTopicPartitionsHandler: ApiHandler = defineHandler(describeTopicPartitionsApi, {
  versions: [0, 0],

  /** Builds one page: the partitions from the cursor on, up to the limit. `nextCursor` names the first one that did not fit. */
  respond(call, request) {
    const names = [...new Set(request.topics.map(({ name }) => name))].sort();
    if (!isValidCursor(request.cursor, names)) return refusedOf(names);
    const { topics } = call.listener.services;
    const from = request.cursor?.topicName ?? '';
    const described =
      names.length === 0 ? topics.describe(call.caller, 'all') : topics.describe(call.caller, names.map(topicNamed));
    let left = Math.min(Math.max(request.responsePartitionLimit, 1), describedPartitionsMax);
    const wanted = described.filter(({ name }) => (name ?? '') >= from);
    // Unauthorized topics do not count against the partition limit, so each page lists all of them.
    const included = wanted.filter(isRefused).map((topic) => topicResponse(topic, []));
    let nextCursor: DescribeTopicPartitionsResponseCursor | null = null;
    for (const topic of wanted.filter((one) => !isRefused(one))) {
      const first = topic.name === from ? Math.max(request.cursor?.partitionIndex ?? 0, 0) : 0;
      if (left === 0) {
        nextCursor = { topicName: topic.name ?? '', partitionIndex: first };
        break;
      }
      const partitions = topic.partitions.slice(first, first + left);
      included.push({
        ...topicResponse(topic, partitions),
        topicAuthorizedOperations: topics.authorizedOperations(call.caller, topic.name ?? ''),
      });
      left -= partitions.length;
      if (first + partitions.length < topic.partitions.length) {
        nextCursor = { topicName: topic.name ?? '', partitionIndex: first + partitions.length };
        break;
      }
    }
    return { topics: included, nextCursor };
  },
});

function isRefused({ outcome }: TopicDescription): boolean {
  return outcome.code === ErrorCode.TOPIC_AUTHORIZATION_FAILED;
}

/** Whether the cursor is valid: it must name a partition of a requested topic. */
function isValidCursor(cursor: DescribeTopicPartitionsRequest['cursor'], names: readonly string[]): boolean {
  if (cursor === null) return true;
  return cursor.partitionIndex >= 0 && (names.length === 0 || names.includes(cursor.topicName));
}

function refusedOf(names: readonly string[]): DescribeTopicPartitionsResponseInput {
  const what = { errorCode: ErrorCode.INVALID_REQUEST, topicId: noTopicId, isInternal: false, partitions: [] };
  return { topics: names.map((name) => ({ ...what, name })), nextCursor: null };
}

function topicResponse(
  topic: TopicDescription,
  partitions: readonly PartitionDescription[],
): DescribeTopicPartitionsResponseTopicInput {
  return {
    errorCode: topic.outcome.code,
    name: topic.name ?? null,
    topicId: topic.topicId,
    isInternal: topic.internal,
    partitions: partitions.map((partition) => ({
      errorCode: partition.error,
      partitionIndex: partition.index,
      leaderId: partition.leaderId,
      leaderEpoch: partition.leaderEpoch,
      replicaNodes: partition.replicas,
      isrNodes: partition.isr,
      eligibleLeaderReplicas: partition.eligibleLeaders,
      lastKnownElr: [],
      offlineReplicas: partition.offlineReplicas,
    })),
  };
}
