/** ListPartitionReassignments (46), version 0: the partitions whose replicas are being moved. */
import { ErrorCode } from '@ottla/base';
import {
  type ListPartitionReassignmentsRequest,
  type ListPartitionReassignmentsResponse,
  listPartitionReassignmentsApi,
} from '@ottla/kafka-protocol';
import { type ApiHandler, defineHandler, type KafkaCall, messageOrNull } from './handler.ts';
import { byTopic } from './partition-topics.ts';

export const listPartitionReassignmentsHandler: ApiHandler = defineHandler(listPartitionReassignmentsApi, {
  versions: [0, 0],
  respond: list,
});

function list(call: KafkaCall, request: ListPartitionReassignmentsRequest): ListPartitionReassignmentsResponse {
  const found = call.listener.services.replicas.reassignments(call.caller);
  const base = { throttleTimeMs: 0 };
  if (!found.ok)
    return { ...base, errorCode: found.outcome.code, errorMessage: messageOrNull(found.outcome), topics: [] };
  const wanted = request.topics === null ? undefined : new Map(request.topics.map((topic) => [topic.name, topic]));
  const listed = found.reply.filter(
    ({ topic, partition }) => wanted === undefined || wanted.get(topic)?.partitionIndexes.includes(partition) === true,
  );
  const topics = byTopic(listed).map(([name, partitions]) => ({
    name,
    partitions: partitions.map(({ partition: partitionIndex, state }) => ({
      partitionIndex,
      replicas: state.replicas,
      addingReplicas: state.reassignment?.adding ?? [],
      removingReplicas: state.reassignment?.removing ?? [],
    })),
  }));
  return { ...base, errorCode: ErrorCode.NONE, errorMessage: null, topics };
}
