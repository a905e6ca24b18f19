/** AlterShareGroupOffsets (91), version 0: makes a share group without members begin again at these offsets. */
import { ErrorCode, noTopicId } from '@ottla/base';
import { alterShareGroupOffsetsApi } from '@ottla/kafka-protocol';
import { type ApiHandler, defineHandler } from './handler.ts';
import { byTopic, sentenceOrNull } from './share-requests.ts';

export const alterShareGroupOffsetsHandler: ApiHandler = defineHandler(alterShareGroupOffsetsApi, {
  versions: [0, 0],
  exclusive: true,
  async respond(call, request) {
    const items = request.topics.flatMap(({ topicName: topic, partitions }) =>
      partitions.map(({ partitionIndex: partition, startOffset: offset }) => ({ topic, partition, offset })),
    );
    const result = await call.listener.services.queues.groups.setOffsets(call.caller, request.groupId, items);
    if (!result.ok) return { errorCode: result.outcome.code, errorMessage: result.outcome.message, responses: [] };
    const responses = byTopic(result.reply, ({ topic }) => topic).map(([topicName, results]) => ({
      topicName,
      topicId: results.find(({ topicId }) => topicId !== undefined)?.topicId ?? noTopicId,
      partitions: results.map(({ partition, error }) => ({
        partitionIndex: partition,
        errorCode: error,
        errorMessage: sentenceOrNull(error),
      })),
    }));
    return { errorCode: ErrorCode.NONE, errorMessage: null, responses };
  },
});
