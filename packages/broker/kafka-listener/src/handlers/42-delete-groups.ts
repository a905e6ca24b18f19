/** DeleteGroups (42), versions 0 to 2: deletes groups without members, and their committed offsets. */
import {
  ApiKey,
  type DeleteGroupsRequest,
  type DeleteGroupsResponse,
  decodeDeleteGroupsRequest,
  encodeDeleteGroupsResponse,
} from '@ottla/kafka-protocol';
import { type AnyApiHandler, type ApiHandler, answerLater, type KafkaCall, sealed } from './handler.ts';

const handler: ApiHandler<DeleteGroupsRequest, DeleteGroupsResponse> = {
  key: ApiKey.DeleteGroups,
  minVersion: 0,
  maxVersion: 2,
  exclusive: true,
  decode: decodeDeleteGroupsRequest,
  encode: encodeDeleteGroupsResponse,
  handle(call, { groupsNames }, answer) {
    const deletions = [...new Set(groupsNames)].map((groupId) => deleteOne(call, groupId));
    answerLater(
      call,
      Promise.all(deletions).then((results) => ({ throttleTimeMs: 0, results })),
      answer,
    );
  },
};

/** DeleteGroups. */
export const deleteGroupsHandler: AnyApiHandler = sealed(handler);

function deleteOne(call: KafkaCall, groupId: string): Promise<DeleteGroupsResponse['results'][number]> {
  return new Promise((resolve) => {
    call.listener.services.groups.delete(call.caller, groupId, (result) =>
      resolve({ groupId, errorCode: result.ok ? result.reply : result.error }),
    );
  });
}
