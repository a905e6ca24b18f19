/** ShareGroupDescribe (77), version 1: share groups with their members. */
import { ErrorCode } from '@ottla/base';
import { shareGroupDescribeApi } from '@ottla/kafka-protocol';
import { type ApiHandler, defineHandler } from './handler.ts';

export const shareGroupDescribeHandler: ApiHandler = defineHandler(shareGroupDescribeApi, {
  versions: [1, 1],
  async respond(call, request) {
    const { queues, groups } = call.listener.services;
    const described = request.groupIds.map(async (groupId) => {
      const result = await queues.groups.describe(call.caller, groupId);
      if (!result.ok) {
        const { code: errorCode, message: errorMessage } = result.outcome;
        return {
          errorCode,
          errorMessage,
          groupId,
          groupState: '',
          groupEpoch: 0,
          assignmentEpoch: 0,
          assignorName: '',
          members: [],
        };
      }
      const { state, epoch, members } = result.reply;
      return {
        errorCode: ErrorCode.NONE,
        errorMessage: null,
        groupId,
        groupState: state,
        groupEpoch: epoch,
        assignmentEpoch: epoch,
        assignorName: 'simple',
        members: members.map(({ id, epoch: memberEpoch, rackId, clientId, clientHost, topics, assigned }) => ({
          memberId: id,
          rackId,
          memberEpoch,
          clientId,
          clientHost,
          subscribedTopicNames: topics,
          assignment: {
            topicPartitions: assigned.map(({ topicId, name, partitions }) => ({
              topicId,
              topicName: name,
              partitions: [...Array(partitions).keys()],
            })),
          },
        })),
        ...(request.includeAuthorizedOperations
          ? { authorizedOperations: groups.authorizedOperations(call.caller, groupId) }
          : {}),
      };
    });
    return { groups: await Promise.all(described) };
  },
});
