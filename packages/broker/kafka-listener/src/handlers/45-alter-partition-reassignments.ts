/**
 * AlterPartitionReassignments (45), versions 0 and 1: begins to move replicas, or cancels it. The response does not wait
 * until the replicas are copied.
 */
import { type BrokerId, ErrorCode } from '@ottla/base';
import { alterPartitionReassignmentsApi } from '@ottla/kafka-protocol';
import { type ApiHandler, defineHandler, errorFields } from './handler.ts';
import { byTopic } from './partition-topics.ts';

export const alterPartitionReassignmentsHandler: ApiHandler = defineHandler(alterPartitionReassignmentsApi, {
  versions: [0, 1],
  exclusive: true,
  async respond(call, { topics, allowReplicationFactorChange }) {
    const partitions = topics.flatMap(({ name: topic, partitions: all }) =>
      all.map(({ partitionIndex: partition, replicas }) => ({
        topic,
        partition,
        replicas: (replicas ?? undefined) as readonly BrokerId[] | undefined,
      })),
    );
    const request = { partitions, allowReplicationFactorChange, placement: 'manual' } as const;
    const results = await call.listener.services.replicas.reassign(call.caller, request);
    const base = { allowReplicationFactorChange };
    if (!results.ok) return { ...base, ...errorFields(results.outcome), responses: [] };
    const responses = byTopic(results.reply).map(([name, ofTopic]) => ({
      name,
      partitions: ofTopic.map(({ partition: partitionIndex, outcome }) => ({
        partitionIndex,
        ...errorFields(outcome),
      })),
    }));
    return { ...base, errorCode: ErrorCode.NONE, errorMessage: null, responses };
  },
});
