/** DeleteShareGroupOffsets (92), version 0: makes a share group without members forget these topics. */
import { ErrorCode, noTopicId } from '@ottla/base';
import { deleteShareGroupOffsetsApi } from '@ottla/kafka-protocol';
import { type ApiHandler, defineHandler } from './handler.ts';
import { sentenceOrNull } from './share-requests.ts';

export const deleteShareGroupOffsetsHandler: ApiHandler = defineHandler(deleteShareGroupOffsetsApi, {
  versions: [0, 0],
  exclusive: true,
  async respond(call, request) {
    const topics = request.topics.map(({ topicName }) => topicName);
    const result = await call.listener.services.queues.groups.deleteOffsets(call.caller, request.groupId, topics);
    if (!result.ok) return { errorCode: result.outcome.code, errorMessage: result.outcome.message, responses: [] };
    const responses = result.reply.map(({ topic, topicId = noTopicId, error }) => ({
      topicName: topic,
      topicId,
      errorCode: error,
      errorMessage: sentenceOrNull(error),
    }));
    return { errorCode: ErrorCode.NONE, errorMessage: null, responses };
  },
});
