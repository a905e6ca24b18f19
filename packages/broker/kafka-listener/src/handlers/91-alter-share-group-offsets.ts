/** AlterShareGroupOffsets (91), version 0: makes a share group without members begin again at these offsets. */
import { ErrorCode, noTopicId } from '@ottla/base';
import {
  type AlterShareGroupOffsetsRequest,
  type AlterShareGroupOffsetsResponseInput,
  ApiKey,
  decodeAlterShareGroupOffsetsRequest,
  encodeAlterShareGroupOffsetsResponse,
} from '@ottla/kafka-protocol';
import { type AnyApiHandler, type ApiHandler, answerLater, type KafkaCall, sealed } from './handler.ts';
import { byTopic, sentenceOrNull } from './share-requests.ts';

const handler: ApiHandler<AlterShareGroupOffsetsRequest, AlterShareGroupOffsetsResponseInput> = {
  key: ApiKey.AlterShareGroupOffsets,
  minVersion: 0,
  maxVersion: 0,
  exclusive: true,
  decode: decodeAlterShareGroupOffsetsRequest,
  encode: encodeAlterShareGroupOffsetsResponse,
  handle: (call, request, answer) => answerLater(call, serve(call, request), answer),
};

/** AlterShareGroupOffsets. */
export const alterShareGroupOffsetsHandler: AnyApiHandler = sealed(handler);

async function serve(
  call: KafkaCall,
  request: AlterShareGroupOffsetsRequest,
): Promise<AlterShareGroupOffsetsResponseInput> {
  const items = request.topics.flatMap(({ topicName: topic, partitions }) =>
    partitions.map(({ partitionIndex: partition, startOffset: offset }) => ({ topic, partition, offset })),
  );
  const result = await call.listener.services.queues.groups.setOffsets(call.caller, request.groupId, items);
  if (!result.ok)
    return { throttleTimeMs: 0, errorCode: result.outcome.code, errorMessage: result.outcome.message, responses: [] };
  const responses = byTopic(result.reply, ({ topic }) => topic).map(([topicName, results]) => ({
    topicName,
    topicId: results.find(({ topicId }) => topicId !== undefined)?.topicId ?? noTopicId,
    partitions: results.map(({ partition, error }) => ({
      partitionIndex: partition,
      errorCode: error,
      errorMessage: sentenceOrNull(error),
    })),
  }));
  return { throttleTimeMs: 0, errorCode: ErrorCode.NONE, errorMessage: null, responses };
}
