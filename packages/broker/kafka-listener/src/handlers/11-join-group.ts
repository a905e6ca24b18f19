/**
 * JoinGroup (11), versions 0 to 9. The response is sent when all members of the generation have joined, or at the
 * rebalance timeout.
 */
import { ErrorCode } from '@ottla/base';
import {
  ApiKey,
  decodeJoinGroupRequest,
  encodeJoinGroupResponse,
  type JoinGroupRequest,
  type JoinGroupResponseInput,
} from '@ottla/kafka-protocol';
import { type AnyApiHandler, type ApiHandler, sealed } from './handler.ts';

const handler: ApiHandler<JoinGroupRequest, JoinGroupResponseInput> = {
  key: ApiKey.JoinGroup,
  minVersion: 0,
  maxVersion: 9,
  waits: true,
  decode: decodeJoinGroupRequest,
  encode: encodeJoinGroupResponse,
  handle(call, request, answer) {
    const { caller, version } = call;
    const join = {
      request,
      clientId: caller.clientId ?? '',
      clientHost: `/${caller.host}`,
      asksForMemberId: version >= 4,
      maySkipAssignment: version >= 9,
    };
    const cancel = call.listener.services.groups.ask(caller, 'join', join, (result) =>
      call.resume(() => answer(inVersion(version, result.ok ? result.reply : refused(request, result.error)))),
    );
    call.whenGone(cancel);
    call.whenEnded(() => {
      cancel();
      answer(inVersion(version, refused(request, ErrorCode.REBALANCE_IN_PROGRESS)));
    });
  },
};

/** JoinGroup. */
export const joinGroupHandler: AnyApiHandler = sealed(handler);

function refused({ memberId }: JoinGroupRequest, errorCode: ErrorCode): JoinGroupResponseInput {
  const isDenied = errorCode === ErrorCode.GROUP_AUTHORIZATION_FAILED;
  return { errorCode, memberId: isDenied ? '' : memberId, protocolName: null, leader: '', members: [] };
}

/** The name of the protocol can be null from version 7 on. */
function inVersion(version: number, response: JoinGroupResponseInput): JoinGroupResponseInput {
  return version >= 7 ? response : { ...response, protocolName: response.protocolName ?? '' };
}
