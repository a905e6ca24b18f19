/** DeleteShareGroupOffsets (92), version 0: makes a share group without members forget these topics. */
import { ErrorCode, noTopicId } from '@ottla/base';
import {
  ApiKey,
  type DeleteShareGroupOffsetsRequest,
  type DeleteShareGroupOffsetsResponseInput,
  decodeDeleteShareGroupOffsetsRequest,
  encodeDeleteShareGroupOffsetsResponse,
} from '@ottla/kafka-protocol';
import { type AnyApiHandler, type ApiHandler, answerLater, type KafkaCall, sealed } from './handler.ts';
import { sentenceOrNull } from './share-requests.ts';

const handler: ApiHandler<DeleteShareGroupOffsetsRequest, DeleteShareGroupOffsetsResponseInput> = {
  key: ApiKey.DeleteShareGroupOffsets,
  minVersion: 0,
  maxVersion: 0,
  exclusive: true,
  decode: decodeDeleteShareGroupOffsetsRequest,
  encode: encodeDeleteShareGroupOffsetsResponse,
  handle: (call, request, answer) => answerLater(call, serve(call, request), answer),
};

/** DeleteShareGroupOffsets. */
export const deleteShareGroupOffsetsHandler: AnyApiHandler = sealed(handler);

async function serve(
  call: KafkaCall,
  request: DeleteShareGroupOffsetsRequest,
): Promise<DeleteShareGroupOffsetsResponseInput> {
  const topics = request.topics.map(({ topicName }) => topicName);
  const result = await call.listener.services.queues.groups.deleteOffsets(call.caller, request.groupId, topics);
  if (!result.ok)
    return { throttleTimeMs: 0, errorCode: result.outcome.code, errorMessage: result.outcome.message, responses: [] };
  const responses = result.reply.map(({ topic, topicId = noTopicId, error }) => ({
    topicName: topic,
    topicId,
    errorCode: error,
    errorMessage: sentenceOrNull(error),
  }));
  return { throttleTimeMs: 0, errorCode: ErrorCode.NONE, errorMessage: null, responses };
}
