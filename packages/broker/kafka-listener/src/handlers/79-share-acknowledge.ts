/** ShareAcknowledge (79), versions 1 and 2: accepts, releases, rejects or renews records of a share group. */
import { ErrorCode, outcome } from '@ottla/base';
import { shareAcknowledgeApi } from '@ottla/kafka-protocol';
import { type ApiHandler, defineHandler, respondLater } from './handler.ts';
import { nodeEndpoints } from './node-endpoints.ts';
import { acknowledge, byTopic, leaderOf, sentenceOrNull, sessionOf } from './share-requests.ts';

const cannotOpen = outcome(ErrorCode.INVALID_SHARE_SESSION_EPOCH, 'Only ShareFetch opens a share session.');

export const shareAcknowledgeHandler: ApiHandler = defineHandler(shareAcknowledgeApi, {
  versions: [1, 2],
  handle(call, request, respond) {
    const { services, shareSessions } = call.listener;
    const session = request.shareSessionEpoch === 0 ? cannotOpen : sessionOf(call, request);
    const empty = { acquisitionLockTimeoutMs: 0, responses: [], nodeEndpoints: [] };
    if ('code' in session) {
      respond({ ...empty, errorCode: session.code, errorMessage: session.message });
      return;
    }
    const response = acknowledge(call, session, request).then((results) => ({
      ...empty,
      errorCode: ErrorCode.NONE,
      errorMessage: null,
      acquisitionLockTimeoutMs: services.queues.rulesOf(session.worker.groupId).lockMs,
      responses: byTopic(results, ({ topicId }) => topicId).map(([topicId, partitions]) => ({
        topicId,
        partitions: partitions.map((one) => ({
          partitionIndex: one.partition,
          errorCode: one.error,
          errorMessage: sentenceOrNull(one.error),
          currentLeader: leaderOf(one),
        })),
      })),
      nodeEndpoints: nodeEndpoints(
        call,
        results.map(({ currentLeader }) => currentLeader),
      ),
    }));
    if (request.shareSessionEpoch === -1) shareSessions.close(session, 'closed');
    respondLater(call, response, respond);
  },
});
