/** LeaveGroup (13), versions 0 to 5. From version 3 on, one request removes several members. */
import { ErrorCode } from '@ottla/base';
import { leaveGroupApi } from '@ottla/kafka-protocol';
import { type ApiHandler, defineHandler } from './handler.ts';

export const leaveGroupHandler: ApiHandler = defineHandler(leaveGroupApi, {
  versions: [0, 5],
  handle(call, request, respond) {
    const { groupId, memberId } = request;
    const isSingle = call.version < 3;
    const members = isSingle ? [{ memberId, groupInstanceId: null, reason: null }] : request.members;
    call.listener.services.groups.ask(call.caller, 'leave', { groupId, members }, (result) =>
      call.resume(() => {
        if (!result.ok) respond({ errorCode: result.outcome.code });
        else if (isSingle) respond({ errorCode: result.reply[0]?.errorCode ?? ErrorCode.NONE });
        else respond({ errorCode: ErrorCode.NONE, members: result.reply });
      }),
    );
  },
});
