/** OffsetForLeaderEpoch (23), versions 2 to 4: the end offset of a leader epoch in this log (KIP-320). */
import { offsetForLeaderEpochApi } from '@ottla/kafka-protocol';
import { topicNamed } from '@ottla/partitions';
import { type ApiHandler, defineHandler } from './handler.ts';

export const offsetForLeaderEpochHandler: ApiHandler = defineHandler(offsetForLeaderEpochApi, {
  versions: [2, 4],
  respond(call, request) {
    const requested = request.topics.flatMap(({ topic, partitions }) =>
      partitions.map((item) => ({ ...item, topic: topicNamed(topic) })),
    );
    const results = call.listener.services.offsets.epochEnds(call.caller, requested).values();
    return {
      topics: request.topics.map(({ topic, partitions }) => ({
        topic,
        partitions: partitions.map(({ partition }) => {
          const { value } = results.next();
          const { error: errorCode = 0, leaderEpoch = -1, endOffset = -1 } = value ?? {};
          return { errorCode, partition, leaderEpoch, endOffset };
        }),
      })),
    };
  },
});
