/** ConsumerGroupDescribe (69), versions 0 and 1: groups with server-side assignment, their members and partitions. */
import { describeError, ErrorCode } from '@ottla/base';
import { type ConsumerGroupDescribeResponseDescribedGroupInput, consumerGroupDescribeApi } from '@ottla/kafka-protocol';
import { type ApiHandler, defineHandler } from './handler.ts';

export const consumerGroupDescribeHandler: ApiHandler = defineHandler(consumerGroupDescribeApi, {
  versions: [0, 1],
  handle(call, { groupIds, includeAuthorizedOperations }, respond) {
    const { groups } = call.listener.services;
    const described: ConsumerGroupDescribeResponseDescribedGroupInput[] = [];
    // The coordinator responds immediately.
    for (const groupId of groupIds)
      groups.describeConsumers(call.caller, groupId, (result) => {
        if (!result.ok) described.push(failed(groupId, result.outcome.code));
        else if (result.reply === undefined) described.push(failed(groupId, ErrorCode.GROUP_ID_NOT_FOUND));
        else if (!includeAuthorizedOperations) described.push(result.reply);
        else
          described.push({
            ...result.reply,
            authorizedOperations: groups.authorizedOperations(call.caller, groupId),
          });
      });
    respond({ groups: described });
  },
});

function failed(groupId: string, errorCode: ErrorCode): ConsumerGroupDescribeResponseDescribedGroupInput {
  return {
    errorCode,
    errorMessage: describeError(errorCode).sentence,
    groupId,
    groupState: '',
    groupEpoch: 0,
    assignmentEpoch: 0,
    assignorName: '',
    members: [],
  };
}
