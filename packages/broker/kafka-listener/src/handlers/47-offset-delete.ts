/** OffsetDelete (47), version 0: deletes committed offsets of topics that the group does not subscribe to. */
import { ErrorCode } from '@ottla/base';
import { type OffsetDeleteRequest, type OffsetDeleteResponseInput, offsetDeleteApi } from '@ottla/kafka-protocol';
import { topicNamed } from '@ottla/partitions';
import { type ApiHandler, defineHandler } from './handler.ts';

export const offsetDeleteHandler: ApiHandler = defineHandler(offsetDeleteApi, {
  versions: [0, 0],
  exclusive: true,
  handle(call, request, respond) {
    const partitions = request.topics.flatMap(({ name, partitions: requested }) => {
      const topic = topicNamed(name);
      return requested.map(({ partitionIndex: partition }) => ({ topic, partition }));
    });
    const deletion = { groupId: request.groupId, partitions };
    const cancel = call.listener.services.groupOffsets.delete(call.caller, deletion, (result) =>
      call.resume(() => {
        if (result.ok) respond(responseOf(request, result.reply));
        else respond({ errorCode: result.outcome.code, topics: [] });
      }),
    );
    call.whenGone(cancel);
  },
});

function responseOf(request: OffsetDeleteRequest, codes: readonly ErrorCode[]): OffsetDeleteResponseInput {
  const inOrder = codes.values();
  const topics = request.topics.map(({ name, partitions }) => ({
    name,
    partitions: partitions.map(({ partitionIndex }) => ({
      partitionIndex,
      errorCode: inOrder.next().value ?? ErrorCode.NONE,
    })),
  }));
  return { errorCode: ErrorCode.NONE, topics };
}
