/** LeaveGroup (13), versions 0 to 5. From version 3 on, one request removes several members. */
import { ErrorCode } from '@ottla/base';
import {
  ApiKey,
  decodeLeaveGroupRequest,
  encodeLeaveGroupResponse,
  type LeaveGroupRequest,
  type LeaveGroupResponseInput,
} from '@ottla/kafka-protocol';
import { type AnyApiHandler, type ApiHandler, sealed } from './handler.ts';

const handler: ApiHandler<LeaveGroupRequest, LeaveGroupResponseInput> = {
  key: ApiKey.LeaveGroup,
  minVersion: 0,
  maxVersion: 5,
  decode: decodeLeaveGroupRequest,
  encode: encodeLeaveGroupResponse,
  handle(call, request, answer) {
    const { groupId, memberId } = request;
    const isSingle = call.version < 3;
    const members = isSingle ? [{ memberId, groupInstanceId: null, reason: null }] : request.members;
    call.listener.services.groups.ask(call.caller, 'leave', { groupId, members }, (result) =>
      call.resume(() => {
        if (!result.ok) answer({ errorCode: result.error });
        else if (isSingle) answer({ errorCode: result.reply[0]?.errorCode ?? ErrorCode.NONE });
        else answer({ errorCode: ErrorCode.NONE, members: result.reply });
      }),
    );
  },
};

/** LeaveGroup. */
export const leaveGroupHandler: AnyApiHandler = sealed(handler);
