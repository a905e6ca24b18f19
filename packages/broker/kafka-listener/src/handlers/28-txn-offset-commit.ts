/**
 * TxnOffsetCommit (28), versions 0 to 5. From version 3 on, the group fences a producer whose consumer has lost its
 * partitions (KIP-447). From version 5 on, the request also adds the offsets to the transaction (KIP-890).
 */

import { ErrorCode } from '@ottla/base';
import {
  ApiKey,
  decodeTxnOffsetCommitRequest,
  encodeTxnOffsetCommitResponse,
  type TxnOffsetCommitRequest,
  type TxnOffsetCommitResponse,
} from '@ottla/kafka-protocol';
import { topicNamed } from '@ottla/partitions';
import { type AnyApiHandler, type ApiHandler, answerLater, type KafkaCall, sealed } from './handler.ts';
import { abortableIn } from './transaction-errors.ts';

const handler: ApiHandler<TxnOffsetCommitRequest, TxnOffsetCommitResponse> = {
  key: ApiKey.TxnOffsetCommit,
  minVersion: 0,
  maxVersion: 5,
  decode: decodeTxnOffsetCommitRequest,
  encode: encodeTxnOffsetCommitResponse,
  handle(call, request, answer) {
    answerLater(call, respond(call, request), answer);
  },
};

/** TxnOffsetCommit. */
export const txnOffsetCommitHandler: AnyApiHandler = sealed(handler);

async function respond(call: KafkaCall, request: TxnOffsetCommitRequest): Promise<TxnOffsetCommitResponse> {
  const { transactionalId, producerId, producerEpoch, groupId, memberId } = request;
  const offsets = request.topics.flatMap(({ name, partitions }) => {
    const topic = topicNamed(name);
    return partitions.map(({ partitionIndex, committedOffset, committedLeaderEpoch, committedMetadata }) => ({
      topic,
      partition: partitionIndex,
      offset: committedOffset,
      leaderEpoch: committedLeaderEpoch,
      metadata: committedMetadata ?? '',
    }));
  });
  const result = await call.listener.services.transactions.commitOffsets(
    call.caller,
    { transactionalId, producerId, producerEpoch, verifyOnly: call.version < 5 },
    { groupId, memberId, instanceId: request.groupInstanceId, generation: request.generationId, offsets },
  );
  const codes = (result.ok ? result.reply : offsets.map(() => result.error)).values();
  const topics = request.topics.map(({ name, partitions }) => ({
    name,
    partitions: partitions.map(({ partitionIndex }) => ({
      partitionIndex,
      errorCode: inVersion(call.version, codes.next().value ?? ErrorCode.NONE),
    })),
  }));
  return { throttleTimeMs: 0, topics };
}

/** Producers know neither the errors of server-side assignment, nor, before version 2, that a coordinator loads. */
function inVersion(version: number, code: ErrorCode): ErrorCode {
  if (code === ErrorCode.GROUP_ID_NOT_FOUND || code === ErrorCode.STALE_MEMBER_EPOCH)
    return ErrorCode.ILLEGAL_GENERATION;
  if (code === ErrorCode.COORDINATOR_LOAD_IN_PROGRESS && version < 2) return ErrorCode.COORDINATOR_NOT_AVAILABLE;
  return abortableIn(version, 4, code);
}
