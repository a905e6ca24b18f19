/** DescribeShareGroupOffsets (90), versions 0 and 1: the first unfinished record of each partition, and the number of unfinished ones. */
import { ErrorCode, noTopicId } from '@ottla/base';
import { describeShareGroupOffsetsApi } from '@ottla/kafka-protocol';
import { type ApiHandler, defineHandler } from './handler.ts';
import { byTopic, sentenceOrNull } from './share-requests.ts';

export const describeShareGroupOffsetsHandler: ApiHandler = defineHandler(describeShareGroupOffsetsApi, {
  versions: [0, 1],
  async respond(call, request) {
    const groups = [];
    // Groups are described one at a time, because each lookup may send a request to every broker.
    for (const { groupId, topics } of request.groups) {
      const wanted = topics?.flatMap(({ topicName: topic, partitions }) =>
        partitions.map((partition) => ({ topic, partition })),
      );
      const result = await call.listener.services.queues.groups.offsets(call.caller, groupId, wanted);
      groups.push({
        groupId,
        errorCode: result.ok ? ErrorCode.NONE : result.outcome.code,
        errorMessage: result.ok ? null : result.outcome.message,
        topics: byTopic(result.ok ? result.reply : [], ({ topic }) => topic).map(([topicName, offsets]) => ({
          topicName,
          topicId: offsets[0]?.topicId ?? noTopicId,
          partitions: offsets.map(({ partition, startOffset, leaderEpoch, lag, error }) => ({
            partitionIndex: partition,
            startOffset,
            leaderEpoch,
            lag,
            errorCode: error,
            errorMessage: sentenceOrNull(error),
          })),
        })),
      });
    }
    return { groups };
  },
});
