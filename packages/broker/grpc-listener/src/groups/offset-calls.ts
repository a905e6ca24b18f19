/** `Membership.CommitOffsets` and `Membership.FetchOffsets`. */
import { ErrorCode } from '@ottla/base';
import type { Caller } from '@ottla/login';
import { membershipService } from '@ottla/rpc';
import { type OffsetResult, resultOf } from '@ottla/services';
import { lacking, type Rights } from '../lacking.ts';
import type { GrpcListenerParts } from '../listener-parts.ts';
import { failureOf, itemError, replyOf, topicReference } from '../proto-values.ts';
import { type Calls, unaryCalls } from '../unary-call.ts';
import { coordinatorOf } from './coordinator-node.ts';

export const offsetCalls: Calls = unaryCalls(membershipService, {
  async commitOffsets(parts, caller, request) {
    const { groupId, memberId, memberEpoch, instanceId } = request;
    const offsets = request.offsets.map((item) => ({ ...item, topic: topicReference(item.topic, item.topicId) }));
    const commit = {
      ...{ groupId, memberId, offsets },
      instanceId: instanceId === '' ? null : instanceId,
      generation: memberEpoch,
      retentionMs: -1,
    };
    const result = await resultOf<readonly ErrorCode[]>((respond) =>
      parts.services.groupOffsets.commit(caller, commit, respond),
    );
    if (!result.ok)
      return {
        coordinator: await coordinatorOrThrow(parts, caller, ['read', groupId], result.outcome.code),
        offsets: [],
      };
    return {
      offsets: request.offsets.map(({ topic, partition }, index) => {
        const code = result.reply[index] ?? ErrorCode.UNKNOWN_SERVER_ERROR;
        return { topic, partition, error: itemError(...lacking(parts, caller, code, { topic: ['read', topic] })) };
      }),
    };
  },

  async fetchOffsets(parts, caller, { groupId, partitions, requireStable }) {
    const requested = partitions.map(({ topic, partition }) => ({ topic: topicReference(topic), partition }));
    const result = await resultOf<readonly OffsetResult[]>((respond) =>
      parts.services.groupOffsets.fetch(caller, { groupId, partitions: requested, requireStable }, respond),
    );
    if (!result.ok)
      return {
        coordinator: await coordinatorOrThrow(parts, caller, ['describe', groupId], result.outcome.code),
        offsets: [],
      };
    return {
      offsets: result.reply.map(({ offset, leaderEpoch, metadata, error: code }, index) => {
        const { topic = '', partition = -1 } = partitions[index] ?? {};
        const error = itemError(...lacking(parts, caller, code, { topic: ['describe', topic] }));
        return { topic, partition, error, offset, leaderEpoch, metadata };
      }),
    };
  },
});

/** The group's coordinator, after NOT_COORDINATOR. Throws for any other error. */
async function coordinatorOrThrow(
  parts: GrpcListenerParts,
  caller: Caller,
  group: NonNullable<Rights['group']>,
  error: ErrorCode,
) {
  if (error !== ErrorCode.NOT_COORDINATOR) throw failureOf(...lacking(parts, caller, error, { group }));
  return replyOf(coordinatorOf(parts, caller, group[1]));
}
