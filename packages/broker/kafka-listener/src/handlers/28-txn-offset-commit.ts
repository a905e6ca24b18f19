/**
 * TxnOffsetCommit (28), versions 0 to 5. From version 3 on, the group fences a producer whose consumer has lost its
 * partitions (KIP-447). From version 5 on, the request also adds the offsets to the transaction (KIP-890).
 */

import { ErrorCode } from '@ottla/base';
import { txnOffsetCommitApi } from '@ottla/kafka-protocol';
import { topicNamed } from '@ottla/partitions';
import { type ApiHandler, defineHandler } from './handler.ts';
import { abortableIn } from './transaction-errors.ts';

export const txnOffsetCommitHandler: ApiHandler = defineHandler(txnOffsetCommitApi, {
  versions: [0, 5],
  async respond(call, request) {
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
    const codes = (result.ok ? result.reply : offsets.map(() => result.outcome.code)).values();
    const topics = request.topics.map(({ name, partitions }) => ({
      name,
      partitions: partitions.map(({ partitionIndex }) => ({
        partitionIndex,
        errorCode: inVersion(call.version, codes.next().value ?? ErrorCode.NONE),
      })),
    }));
    return { topics };
  },
});

/** Replaces error codes that producers do not know: those of KIP-848 groups, and COORDINATOR_LOAD_IN_PROGRESS before version 2. */
function inVersion(version: number, code: ErrorCode): ErrorCode {
  if (code === ErrorCode.GROUP_ID_NOT_FOUND || code === ErrorCode.STALE_MEMBER_EPOCH)
    return ErrorCode.ILLEGAL_GENERATION;
  if (code === ErrorCode.COORDINATOR_LOAD_IN_PROGRESS && version < 2) return ErrorCode.COORDINATOR_NOT_AVAILABLE;
  return abortableIn(version, 4, code);
}
