/** ListPartitionReassignments (46), version 0: the partitions whose replicas are being moved. */
import { ErrorCode } from '@ottla/base';
import { listPartitionReassignmentsApi } from '@ottla/kafka-protocol';
import { type ApiHandler, defineHandler, errorFields } from './handler.ts';
import { byTopic } from './partition-topics.ts';

export const listPartitionReassignmentsHandler: ApiHandler = defineHandler(listPartitionReassignmentsApi, {
  versions: [0, 0],
  respond(call, request) {
    const found = call.listener.services.replicas.reassignments(call.caller);
    if (!found.ok) return { ...errorFields(found.outcome), topics: [] };
    const wanted = request.topics === null ? undefined : new Map(request.topics.map((topic) => [topic.name, topic]));
    const listed = found.reply.filter(
      ({ topic, partition }) =>
        wanted === undefined || wanted.get(topic)?.partitionIndexes.includes(partition) === true,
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
    return { errorCode: ErrorCode.NONE, errorMessage: null, topics };
  },
});
