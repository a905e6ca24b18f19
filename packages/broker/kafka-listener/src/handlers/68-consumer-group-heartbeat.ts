/**
 * ConsumerGroupHeartbeat (68), versions 0 and 1: a member of a group with server-side assignment joins, stays or leaves,
 * and receives its partitions. From version 1 on, clients choose their member ids.
 */
import { describeError, ErrorCode } from '@ottla/base';
import { type ConsumerGroupHeartbeatResponseInput, consumerGroupHeartbeatApi } from '@ottla/kafka-protocol';
import { type ApiHandler, defineHandler } from './handler.ts';

export const consumerGroupHeartbeatHandler: ApiHandler = defineHandler(consumerGroupHeartbeatApi, {
  versions: [0, 1],
  handle(call, request, respond) {
    if (call.version >= 1 && request.memberId === '') {
      respond(refused(ErrorCode.INVALID_REQUEST, 'The client must choose a member id.'));
      return;
    }
    const { clientId, host } = call.caller;
    const input = { request, clientId: clientId ?? '', clientHost: `/${host}` };
    const cancel = call.listener.services.groups.heartbeat(call.caller, input, (result) =>
      call.resume(() => respond(result.ok ? result.reply : refused(asInKafka(result.outcome.code)))),
    );
    call.whenGone(cancel);
  },
});

function refused(
  errorCode: ErrorCode,
  errorMessage: string = describeError(errorCode).sentence,
): ConsumerGroupHeartbeatResponseInput {
  return { errorCode, errorMessage, memberEpoch: 0, heartbeatIntervalMs: 0 };
}

/** Kafka treats an empty group id as an invalid request here. */
function asInKafka(error: ErrorCode): ErrorCode {
  return error === ErrorCode.INVALID_GROUP_ID ? ErrorCode.INVALID_REQUEST : error;
}
