/**
 * DescribeGroups (15), versions 0 to 6: groups with their members. A group that does not exist is described as Dead; from
 * version 6 on, the error is GROUP_ID_NOT_FOUND.
 */
import { describeError, ErrorCode } from '@ottla/base';
import {
  type DescribeGroupsRequest,
  type DescribeGroupsResponseDescribedGroupInput,
  describeGroupsApi,
} from '@ottla/kafka-protocol';
import { type ApiHandler, defineHandler, type KafkaCall } from './handler.ts';

export const describeGroupsHandler: ApiHandler = defineHandler(describeGroupsApi, {
  versions: [0, 6],
  handle(call, request, respond) {
    const groups: DescribeGroupsResponseDescribedGroupInput[] = [];
    // The coordinator responds immediately.
    for (const groupId of request.groups)
      call.listener.services.groups.ask(call.caller, 'describe', { groupId }, (result) => {
        const described = result.ok
          ? (result.reply ?? missing(call, groupId))
          : failed(call, groupId, result.outcome.code);
        groups.push({ ...described, ...operationsOf(call, request, described) });
      });
    respond({ groups });
  },
});

function operationsOf(
  call: KafkaCall,
  request: DescribeGroupsRequest,
  { errorCode, groupId }: DescribeGroupsResponseDescribedGroupInput,
): { readonly authorizedOperations?: number } {
  if (!request.includeAuthorizedOperations || errorCode !== ErrorCode.NONE) return {};
  return { authorizedOperations: call.listener.services.groups.authorizedOperations(call.caller, groupId) };
}

function missing(call: KafkaCall, groupId: string): DescribeGroupsResponseDescribedGroupInput {
  const errorCode = call.version >= 6 ? ErrorCode.GROUP_ID_NOT_FOUND : ErrorCode.NONE;
  return { ...failed(call, groupId, errorCode), groupState: 'Dead' };
}

function failed(call: KafkaCall, groupId: string, errorCode: ErrorCode): DescribeGroupsResponseDescribedGroupInput {
  const errorMessage = call.version >= 6 ? { errorMessage: describeError(errorCode).sentence } : {};
  return { errorCode, ...errorMessage, groupId, groupState: '', protocolType: '', protocolData: '', members: [] };
}
