/** SyncGroup (14), versions 0 to 5. The response is sent when the leader has sent the assignment and it is committed. */
import { ErrorCode } from '@ottla/base';
import {
  ApiKey,
  decodeSyncGroupRequest,
  encodeSyncGroupResponse,
  type SyncGroupRequest,
  type SyncGroupResponseInput,
} from '@ottla/kafka-protocol';
import { type AnyApiHandler, type ApiHandler, sealed } from './handler.ts';

const handler: ApiHandler<SyncGroupRequest, SyncGroupResponseInput> = {
  key: ApiKey.SyncGroup,
  minVersion: 0,
  maxVersion: 5,
  waits: true,
  decode: decodeSyncGroupRequest,
  encode: encodeSyncGroupResponse,
  handle(call, request, answer) {
    const cancel = call.listener.services.groups.ask(call.caller, 'sync', { request }, (result) =>
      call.resume(() => answer(result.ok ? result.reply : refused(result.error))),
    );
    call.whenGone(cancel);
    call.whenEnded(() => {
      cancel();
      answer(refused(ErrorCode.REBALANCE_IN_PROGRESS));
    });
  },
};

/** SyncGroup. */
export const syncGroupHandler: AnyApiHandler = sealed(handler);

/** A load forgets the rebalance. Clients do not know the error of a loading coordinator here, so they join again. */
function refused(error: ErrorCode): SyncGroupResponseInput {
  const isLoading = error === ErrorCode.COORDINATOR_LOAD_IN_PROGRESS;
  return { errorCode: isLoading ? ErrorCode.REBALANCE_IN_PROGRESS : error, assignment: new Uint8Array(0) };
}
