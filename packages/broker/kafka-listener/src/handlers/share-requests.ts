/** The parts that ShareFetch and ShareAcknowledge have in common: the session, and the acknowledgements. */
import { describeError, ErrorCode, outcome, type ProtocolOutcome, type TopicId } from '@ottla/base';
import type { Acknowledgement, PartitionFailure, SessionPartition, Verdict } from '@ottla/services';
import { shareMemberIdCharsMax } from '../limits.ts';
import type { ShareSession } from '../sessions/share-sessions.ts';
import type { KafkaCall } from './handler.ts';

interface AcknowledgementBatch {
  readonly firstOffset: number;
  readonly lastOffset: number;
  readonly acknowledgeTypes: readonly number[];
}

export interface ShareRequest {
  readonly groupId: string | null;
  readonly memberId: string | null;
  readonly shareSessionEpoch: number;
  readonly isRenewAck: boolean;
  readonly topics: readonly {
    readonly topicId: string;
    readonly partitions: readonly {
      readonly partitionIndex: number;
      readonly acknowledgementBatches: readonly AcknowledgementBatch[];
    }[];
  }[];
}

export type Acknowledged = SessionPartition & PartitionFailure;

/** The acknowledge types, indexed by their numbers in Kafka's protocol. */
const verdicts: readonly Verdict[] = ['gap', 'accept', 'release', 'reject', 'renew'];

export function sessionOf(call: KafkaCall, request: ShareRequest): ShareSession | ProtocolOutcome {
  const { groupId, memberId, shareSessionEpoch: epoch } = request;
  if (!groupId || !memberId || memberId.length > shareMemberIdCharsMax)
    return outcome(ErrorCode.INVALID_REQUEST, 'The request needs the ids of a group and of a member.');
  const { services, shareSessions } = call.listener;
  const session =
    services.queues.groups.memberRefusal(call.caller, groupId) ??
    shareSessions.enter({ groupId, memberId, epoch, connection: call.connection });
  if (epoch === 0 && typeof session === 'object' && 'worker' in session) session.worker.identify(call.caller);
  return typeof session === 'number' ? outcome(session, describeError(session).sentence) : session;
}

export function hasAcknowledgements({ topics }: ShareRequest): boolean {
  return topics.some(({ partitions }) => partitions.some((one) => one.acknowledgementBatches.length > 0));
}

/** Applies the acknowledgements at once. Resolves with a result for each partition that has some, when they are replicated. */
export function acknowledge(call: KafkaCall, { worker }: ShareSession, request: ShareRequest): Promise<Acknowledged[]> {
  const results = request.topics.flatMap(({ topicId, partitions }) =>
    partitions
      .filter(({ acknowledgementBatches }) => acknowledgementBatches.length > 0)
      .map(async ({ partitionIndex: partition, acknowledgementBatches }) => {
        const at = { topicId: topicId as TopicId, partition };
        const all = acknowledgementsOf(acknowledgementBatches, request.isRenewAck);
        return {
          ...at,
          ...(all === undefined
            ? { error: ErrorCode.INVALID_REQUEST }
            : await worker.acknowledge(call.caller, at, all)),
        };
      }),
  );
  return Promise.all(results);
}

/**
 * Converts the batches to ranges with one verdict each. Undefined if they overlap or descend, or have the wrong number or kind of types.
 */
function acknowledgementsOf(
  batches: readonly AcknowledgementBatch[],
  mayRenew: boolean,
): Acknowledgement[] | undefined {
  const all: { startOffset: number; endOffset: number; verdict: Verdict }[] = [];
  for (const { firstOffset, lastOffset, acknowledgeTypes: types } of batches) {
    const count = lastOffset - firstOffset + 1;
    if (count < 1 || firstOffset < (all.at(-1)?.endOffset ?? 0) || (types.length !== 1 && types.length !== count))
      return undefined;
    for (const [index, type] of types.entries()) {
      const verdict = verdicts[type];
      if (verdict === undefined || (verdict === 'renew' && !mayRenew)) return undefined;
      const startOffset = firstOffset + index;
      const endOffset = types.length === 1 ? lastOffset + 1 : startOffset + 1;
      const last = all.at(-1);
      if (last?.verdict === verdict && last.endOffset === startOffset) last.endOffset = endOffset;
      else all.push({ startOffset, endOffset, verdict });
    }
  }
  return all;
}

/** Groups the items by a topic, in the order of their first occurrence. */
export function byTopic<Item, Topic>(items: Iterable<Item>, topicOf: (item: Item) => Topic): [Topic, Item[]][] {
  return [...Map.groupBy(items, topicOf)];
}

export function sentenceOrNull(error: ErrorCode): string | null {
  return error === ErrorCode.NONE ? null : describeError(error).sentence;
}

/** The `currentLeader` field of a response. As in Kafka, it has zeros unless the error is about the leader. */
export function leaderOf({ error, currentLeader }: PartitionFailure): { leaderId: number; leaderEpoch: number } {
  return (
    currentLeader ??
    (error === ErrorCode.NOT_LEADER_OR_FOLLOWER ? { leaderId: -1, leaderEpoch: -1 } : { leaderId: 0, leaderEpoch: 0 })
  );
}
