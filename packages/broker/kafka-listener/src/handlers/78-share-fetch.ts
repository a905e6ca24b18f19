/**
 * ShareFetch (78), versions 1 and 2: acknowledges records of a share group, and acquires others. The response never has
 * more than `maxRecords`, in either mode, and is sent as soon as it has one record.
 */
import { ErrorCode, outcome, type ProtocolOutcome } from '@ottla/base';
import { type ShareFetchRequest, type ShareFetchResponseInput, shareFetchApi } from '@ottla/kafka-protocol';
import type { Delivery, SessionPartition, Taken } from '@ottla/services';
import { sharePartitionsPerSessionMax, shareWaitMsMax } from '../limits.ts';
import type { ShareSession } from '../sessions/share-sessions.ts';
import { type ApiHandler, defineHandler, type KafkaCall } from './handler.ts';
import { nodeEndpoints } from './node-endpoints.ts';
import {
  type Acknowledged,
  acknowledge,
  byTopic,
  hasAcknowledgements,
  leaderOf,
  sentenceOrNull,
  sessionOf,
} from './share-requests.ts';

export const shareFetchHandler: ApiHandler = defineHandler(shareFetchApi, {
  versions: [1, 2],
  waits: true,
  respond(call, request) {
    const session = problemOf(request) ?? sessionOf(call, request);
    return 'code' in session ? refused(session) : serve(call, session, request);
  },
});

const noRecords: Taken = { deliveries: [], lockedAtMs: 0, bytes: 0, bufferRefs: [] };
const keyOf = ({ topicId, partition }: SessionPartition): string => `${topicId}:${partition}`;

function problemOf(request: ShareFetchRequest): ProtocolOutcome | undefined {
  const { shareSessionEpoch, isRenewAck, maxRecords, maxBytes, minBytes, maxWaitMs } = request;
  if (shareSessionEpoch === 0 && hasAcknowledgements(request))
    return outcome(ErrorCode.INVALID_REQUEST, 'The request that opens a session cannot acknowledge records.');
  if (isRenewAck && [maxRecords, maxBytes, minBytes, maxWaitMs].some((bound) => bound !== 0))
    return outcome(ErrorCode.INVALID_REQUEST, 'A request that renews locks must have 0 for its sizes and its wait.');
  return undefined;
}

function refused({ code, message }: ProtocolOutcome): ShareFetchResponseInput {
  return {
    errorCode: code,
    errorMessage: message,
    acquisitionLockTimeoutMs: 0,
    responses: [],
    nodeEndpoints: [],
  };
}

async function serve(
  call: KafkaCall,
  session: ShareSession,
  request: ShareFetchRequest,
): Promise<ShareFetchResponseInput> {
  const { partitions, worker } = session;
  for (const { topicId, partitions: added } of request.topics)
    for (const { partitionIndex: partition } of added) {
      const at = { topicId, partition };
      partitions.set(keyOf(at), at);
    }
  for (const { topicId, partitions: forgotten } of request.forgottenTopicsData)
    for (const partition of forgotten) partitions.delete(keyOf({ topicId, partition }));
  if (partitions.size > sharePartitionsPerSessionMax) {
    call.listener.shareSessions.close(session, 'closed');
    return refused(
      outcome(ErrorCode.INVALID_REQUEST, `A share session has at most ${sharePartitionsPerSessionMax} partitions.`),
    );
  }
  const client = { isGone: false };
  call.whenGone(() => {
    client.isGone = true;
  });
  // The acknowledgements and the new locks share one write.
  const acknowledging = acknowledge(call, session, request);
  if (request.shareSessionEpoch === -1) call.listener.shareSessions.close(session, 'closed');
  const [acknowledged, taken] = await Promise.all([acknowledging, waitForRecords(call, session, request)]);
  if (client.isGone) worker.putBack(taken);
  else call.holdResponse(taken.bytes, taken.bufferRefs);
  const listed = request.shareSessionEpoch === 0 ? [...partitions.values()] : [];
  return responseOf(call, worker.groupId, { listed, acknowledged, deliveries: client.isGone ? [] : taken.deliveries });
}

/** Acquires records for the member. If none are available, it waits up to `maxWaitMs`, and tries again whenever a queue changes. */
function waitForRecords(call: KafkaCall, session: ShareSession, request: ShareFetchRequest): Promise<Taken> {
  const { worker } = session;
  const { queues } = call.listener.services;
  const bytesMax = Math.min(request.maxBytes, call.fetchableBytes());
  if (request.maxRecords <= 0 || bytesMax <= 0 || worker.isClosed) return Promise.resolve(noRecords);
  const partitions = [...session.partitions.values()];
  const wanted = {
    partitions,
    recordsMax: request.maxRecords,
    bytesMax,
    mayGive: (bytes: number) => call.mayTake(bytes),
  };
  const taking = worker.take(call.caller, wanted);
  if (taking !== undefined || request.maxWaitMs <= 0 || queues.isStopping) return taking ?? Promise.resolve(noRecords);
  return new Promise((resolve) => {
    let isOver = false;
    const end = (taken: Taken | Promise<Taken> = noRecords): void => {
      if (isOver) return;
      isOver = true;
      timer.cancel();
      unfollow();
      resolve(taken);
    };
    const check = (): void => {
      if (isOver) return;
      const mustEnd =
        worker.isClosed || queues.isStopping || queues.groups.memberRefusal(call.caller, worker.groupId) !== undefined;
      const taken = mustEnd ? noRecords : worker.take(call.caller, wanted);
      if (taken !== undefined) end(taken);
    };
    const timer = call.listener.after(Math.min(request.maxWaitMs, shareWaitMsMax), () => end());
    const unfollow = queues.onChange(check);
    worker.changed = check;
    session.endWait = () => end();
    call.whenEnded(() => end());
  });
}

interface Results {
  /** These partitions are in the response also if nothing has happened to them. */
  readonly listed: readonly SessionPartition[];
  readonly acknowledged: readonly Acknowledged[];
  readonly deliveries: readonly Delivery[];
}

function responseOf(
  call: KafkaCall,
  groupId: string,
  { listed, acknowledged, deliveries }: Results,
): ShareFetchResponseInput {
  const keyed = <Item extends SessionPartition>(items: readonly Item[]): Map<string, Item> =>
    new Map(items.map((item) => [keyOf(item), item]));
  const [acknowledgedAt, deliveredAt] = [keyed(acknowledged), keyed(deliveries)];
  const all = keyed([...listed, ...acknowledged, ...deliveries]).values();
  const responses = byTopic(all, ({ topicId }) => topicId).map(([topicId, partitions]) => ({
    topicId,
    partitions: partitions.map((at) => {
      const { error = ErrorCode.NONE, batches = [], ranges = [], currentLeader } = deliveredAt.get(keyOf(at)) ?? {};
      const confirmation = acknowledgedAt.get(keyOf(at));
      return {
        partitionIndex: at.partition,
        errorCode: error,
        errorMessage: sentenceOrNull(error),
        acknowledgeErrorCode: confirmation?.error ?? ErrorCode.NONE,
        acknowledgeErrorMessage: sentenceOrNull(confirmation?.error ?? ErrorCode.NONE),
        currentLeader: leaderOf({ error, currentLeader: currentLeader ?? confirmation?.currentLeader }),
        records: batches,
        acquiredRecords: ranges.map(({ startOffset, endOffset, deliveries: deliveryCount }) => ({
          firstOffset: startOffset,
          lastOffset: endOffset - 1,
          deliveryCount,
        })),
      };
    }),
  }));
  return {
    errorCode: ErrorCode.NONE,
    errorMessage: null,
    acquisitionLockTimeoutMs: call.listener.services.queues.rulesOf(groupId).lockMs,
    responses,
    nodeEndpoints: nodeEndpoints(
      call,
      [...acknowledged, ...deliveries].map(({ currentLeader }) => currentLeader),
    ),
  };
}
