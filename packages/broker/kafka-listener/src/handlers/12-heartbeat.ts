/** Heartbeat (12), versions 0 to 4: a member of a group is alive, and learns whether it must join again. */
import { ErrorCode } from '@ottla/base';
import { heartbeatApi } from '@ottla/kafka-protocol';
import { type ApiHandler, defineHandler } from './handler.ts';

export const heartbeatHandler: ApiHandler = defineHandler(heartbeatApi, {
  versions: [0, 4],
  handle(call, request, respond) {
    call.listener.services.groups.ask(call.caller, 'heartbeat', { request }, (result) =>
      call.resume(() => respond({ errorCode: result.ok ? result.reply : whileLoading(result.outcome.code) })),
    );
  },
});

/** Old clients do not know the error of a loading coordinator. The load extends all sessions, so nothing is lost. */
function whileLoading(error: ErrorCode): ErrorCode {
  return error === ErrorCode.COORDINATOR_LOAD_IN_PROGRESS ? ErrorCode.NONE : error;
}
