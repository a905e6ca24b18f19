/** ConsumerGroupDescribe (69), versions 0 and 1: groups with server-side assignment, their members and partitions. */
import { describeError, ErrorCode } from '@ottla/base';
import {
  ApiKey,
  type ConsumerGroupDescribeRequest,
  type ConsumerGroupDescribeResponseDescribedGroupInput,
  type ConsumerGroupDescribeResponseInput,
  decodeConsumerGroupDescribeRequest,
  encodeConsumerGroupDescribeResponse,
} from '@ottla/kafka-protocol';
import { type AnyApiHandler, type ApiHandler, sealed } from './handler.ts';

const handler: ApiHandler<ConsumerGroupDescribeRequest, ConsumerGroupDescribeResponseInput> = {
  key: ApiKey.ConsumerGroupDescribe,
  minVersion: 0,
  maxVersion: 1,
  decode: decodeConsumerGroupDescribeRequest,
  encode: encodeConsumerGroupDescribeResponse,
  handle(call, { groupIds, includeAuthorizedOperations }, answer) {
    const { groups } = call.listener.services;
    const described: ConsumerGroupDescribeResponseDescribedGroupInput[] = [];
    // The coordinator answers immediately.
    for (const groupId of groupIds)
      groups.describeConsumers(call.caller, groupId, (result) => {
        if (!result.ok) described.push(failed(groupId, result.error));
        else if (result.reply === undefined) described.push(failed(groupId, ErrorCode.GROUP_ID_NOT_FOUND));
        else if (!includeAuthorizedOperations) described.push(result.reply);
        else
          described.push({
            ...result.reply,
            authorizedOperations: groups.authorizedOperations(call.caller, groupId),
          });
      });
    answer({ throttleTimeMs: 0, groups: described });
  },
};

/** ConsumerGroupDescribe. */
export const consumerGroupDescribeHandler: AnyApiHandler = sealed(handler);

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
