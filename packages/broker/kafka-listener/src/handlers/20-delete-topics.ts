/** DeleteTopics (20), versions 1 to 6. From version 6 on, topics can be given by id. */
import { ErrorCode, noTopicId } from '@ottla/base';
import { deleteTopicsApi } from '@ottla/kafka-protocol';
import type { DeletedTopic, TopicReference } from '@ottla/metadata-core';
import { topicNamed } from '@ottla/partitions';
import { type ApiHandler, defineHandler, messageOrNull } from './handler.ts';

export const deleteTopicsHandler: ApiHandler = defineHandler(deleteTopicsApi, {
  versions: [1, 6],
  exclusive: true,
  async respond(call, request) {
    const topics: readonly TopicReference[] =
      call.version < 6
        ? request.topicNames.map(topicNamed)
        : request.topics.map(({ name, topicId }) => ({
            name: name ?? undefined,
            topicId: topicId === noTopicId ? undefined : topicId,
          }));
    const deleted = await call.listener.services.topics.delete(call.caller, topics);
    return {
      responses: eachOnce(deleted).map(({ name, topicId, outcome }) => ({
        name: name ?? (call.version >= 6 ? null : ''),
        topicId: call.version >= 6 ? topicId : noTopicId,
        errorCode: codeFor(call.version, outcome.code),
        errorMessage: call.version >= 5 ? messageOrNull(outcome) : null,
      })),
    };
  },
});

/** A topic that is given several times has one result. */
function eachOnce(deleted: readonly DeletedTopic[]): readonly DeletedTopic[] {
  const seen = new Set<string>();
  return deleted.filter(({ name, topicId, outcome }) => {
    const key = `${name ?? ''}:${topicId}`;
    const isNew = !seen.has(key);
    seen.add(key);
    return isNew || outcome.code !== ErrorCode.INVALID_REQUEST;
  });
}

/** Clients before version 3 do not know the error code for disabled topic deletion. */
function codeFor(version: number, code: ErrorCode): ErrorCode {
  return code === ErrorCode.TOPIC_DELETION_DISABLED && version < 3 ? ErrorCode.INVALID_REQUEST : code;
}
