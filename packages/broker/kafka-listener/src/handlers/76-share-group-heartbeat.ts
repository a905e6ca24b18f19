/** ShareGroupHeartbeat (76), version 1: a member of a share group joins, stays or leaves. It gets all partitions of its topics. */
import { ErrorCode } from '@ottla/base';
import { shareGroupHeartbeatApi } from '@ottla/kafka-protocol';
import { type ApiHandler, defineHandler } from './handler.ts';

export const shareGroupHeartbeatHandler: ApiHandler = defineHandler(shareGroupHeartbeatApi, {
  versions: [1, 1],
  async respond(call, request) {
    const { groupId, memberId, memberEpoch, rackId, subscribedTopicNames: topics } = request;
    const result = await call.listener.services.queues.groups.heartbeat(call.caller, {
      groupId,
      memberId,
      memberEpoch,
      rackId,
      topics,
    });
    const empty = { memberId: null, memberEpoch: 0, heartbeatIntervalMs: 0, assignment: null };
    if (!result.ok) {
      const { code, message } = result.outcome;
      // Kafka treats an empty group id as an invalid request here.
      return {
        ...empty,
        errorCode: code === ErrorCode.INVALID_GROUP_ID ? ErrorCode.INVALID_REQUEST : code,
        errorMessage: message,
      };
    }
    const { error, message = null, assignment, ...reply } = result.reply;
    if (error !== ErrorCode.NONE) return { ...empty, errorCode: error, errorMessage: message };
    const topicPartitions = assignment?.map(({ topicId, partitions }) => ({
      topicId,
      partitions: [...Array(partitions).keys()],
    }));
    return {
      ...empty,
      errorCode: error,
      errorMessage: null,
      memberId,
      memberEpoch: reply.memberEpoch,
      heartbeatIntervalMs: reply.heartbeatMs,
      assignment: topicPartitions === undefined ? null : { topicPartitions },
    };
  },
});
