/**
 * DescribeGroups (15), versions 0 to 6: groups with their members. A group that does not exist is described as Dead; from
 * version 6 on, the error is GROUP_ID_NOT_FOUND.
 */
import { describeError, ErrorCode } from '@ottla/base';
import {
  ApiKey,
  type DescribeGroupsRequest,
  type DescribeGroupsResponseDescribedGroupInput,
  type DescribeGroupsResponseInput,
  decodeDescribeGroupsRequest,
  encodeDescribeGroupsResponse,
} from '@ottla/kafka-protocol';
import { type AnyApiHandler, type ApiHandler, type KafkaCall, sealed } from './handler.ts';

const handler: ApiHandler<DescribeGroupsRequest, DescribeGroupsResponseInput> = {
  key: ApiKey.DescribeGroups,
  minVersion: 0,
  maxVersion: 6,
  decode: decodeDescribeGroupsRequest,
  encode: encodeDescribeGroupsResponse,
  handle(call, request, answer) {
    const groups: DescribeGroupsResponseDescribedGroupInput[] = [];
    // The coordinator answers immediately.
    for (const groupId of request.groups)
      call.listener.services.groups.ask(call.caller, 'describe', { groupId }, (result) => {
        const described = result.ok ? (result.reply ?? missing(call, groupId)) : failed(call, groupId, result.error);
        groups.push({ ...described, ...operationsOf(call, request, described) });
      });
    answer({ groups });
  },
};

/** DescribeGroups. */
export const describeGroupsHandler: AnyApiHandler = sealed(handler);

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
