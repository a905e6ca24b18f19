/** DeleteGroups (42), versions 0 to 2: deletes groups without members, and their committed offsets. */
import { type DeleteGroupsResponse, deleteGroupsApi } from '@ottla/kafka-protocol';
import { type ApiHandler, defineHandler, type KafkaCall } from './handler.ts';

export const deleteGroupsHandler: ApiHandler = defineHandler(deleteGroupsApi, {
  versions: [0, 2],
  exclusive: true,
  async respond(call, { groupsNames }) {
    const deletions = [...new Set(groupsNames)].map((groupId) => deleteOne(call, groupId));
    return { results: await Promise.all(deletions) };
  },
});

function deleteOne(call: KafkaCall, groupId: string): Promise<DeleteGroupsResponse['results'][number]> {
  return new Promise((resolve) => {
    call.listener.services.groups.delete(call.caller, groupId, (result) =>
      resolve({ groupId, errorCode: result.ok ? result.reply : result.outcome.code }),
    );
  });
}
