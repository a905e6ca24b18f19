/** ListPartitionReassignments (46), version 0: the partitions whose replicas are being moved. */
import { ErrorCode } from '@ottla/base';
import {
  ApiKey,
  decodeListPartitionReassignmentsRequest,
  encodeListPartitionReassignmentsResponse,
  type ListPartitionReassignmentsRequest,
  type ListPartitionReassignmentsResponse,
} from '@ottla/kafka-protocol';
import { type AnyApiHandler, type ApiHandler, type KafkaCall, messageOrNull, sealed } from './handler.ts';
import { byTopic } from './partition-topics.ts';

const handler: ApiHandler<ListPartitionReassignmentsRequest, ListPartitionReassignmentsResponse> = {
  key: ApiKey.ListPartitionReassignments,
  minVersion: 0,
  maxVersion: 0,
  decode: decodeListPartitionReassignmentsRequest,
  encode: encodeListPartitionReassignmentsResponse,
  handle(call, request, answer) {
    answer(list(call, request));
  },
};

/** ListPartitionReassignments. */
export const listPartitionReassignmentsHandler: AnyApiHandler = sealed(handler);

function list(call: KafkaCall, request: ListPartitionReassignmentsRequest): ListPartitionReassignmentsResponse {
  const found = call.listener.services.replicas.reassignments(call.caller);
  const base = { throttleTimeMs: 0 };
  if ('code' in found) return { ...base, errorCode: found.code, errorMessage: messageOrNull(found), topics: [] };
  const wanted = request.topics === null ? undefined : new Map(request.topics.map((topic) => [topic.name, topic]));
  const listed = found.filter(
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
