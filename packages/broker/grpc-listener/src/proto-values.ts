/** Conversions between the types of the services and those of /proto, which several calls share. */
import {
  describeError,
  ErrorCode,
  type ProtocolOutcome,
  RpcError,
  type RpcStatusName,
  succeeded,
  type TopicId,
} from '@ottla/base';
import type { TopicReference } from '@ottla/metadata-core';
import type { Acks, CurrentLeader, IsolationLevel, Submitted } from '@ottla/partitions';
import { type ItemError, type PartitionLeader, IsolationLevel as WireIsolation } from '@ottla/rpc';
import type { ProduceResult } from '@ottla/services';

/** The error of one item; undefined if there is none. Without a message, the default sentence of the code is used. */
export function itemError(code: ErrorCode, message = ''): ItemError | undefined {
  if (code === ErrorCode.NONE) return undefined;
  return { code, message: message === '' ? describeError(code).sentence : message };
}

/**
 * The error of produced records. Clients take NOT_LEADER_OR_FOLLOWER as a proof that nothing was stored. That is wrong if
 * the leadership ended after the append.
 */
export function produceError({ error, message, mayBeCommitted = false }: ProduceResult): ItemError | undefined {
  if (!mayBeCommitted || error !== ErrorCode.NOT_LEADER_OR_FOLLOWER) return itemError(error, message);
  return itemError(
    ErrorCode.NETWORK_EXCEPTION,
    'The leader changed after the records were appended; they may be stored.',
  );
}

/** An error code as the failure of a whole call: the gRPC status that matches best, with the code as a detail. */
export function failureOf(code: ErrorCode, message = ''): RpcError {
  const text = message === '' ? describeError(code).sentence : message;
  return new RpcError(statusOf(code), text, { kafkaCode: code });
}

const statuses = new Map<ErrorCode, RpcStatusName>([
  [ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, 'notFound'],
  [ErrorCode.UNKNOWN_TOPIC_ID, 'notFound'],
  [ErrorCode.TRANSACTIONAL_ID_NOT_FOUND, 'notFound'],
  [ErrorCode.TOPIC_ALREADY_EXISTS, 'alreadyExists'],
  [ErrorCode.TOPIC_AUTHORIZATION_FAILED, 'permissionDenied'],
  [ErrorCode.GROUP_AUTHORIZATION_FAILED, 'permissionDenied'],
  [ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED, 'permissionDenied'],
  [ErrorCode.CLUSTER_AUTHORIZATION_FAILED, 'permissionDenied'],
  [ErrorCode.OFFSET_OUT_OF_RANGE, 'outOfRange'],
  [ErrorCode.REQUEST_TIMED_OUT, 'deadlineExceeded'],
  [ErrorCode.MESSAGE_TOO_LARGE, 'invalidArgument'],
  [ErrorCode.INVALID_TOPIC_EXCEPTION, 'invalidArgument'],
  [ErrorCode.INVALID_REQUEST, 'invalidArgument'],
  [ErrorCode.INVALID_RECORD, 'invalidArgument'],
  [ErrorCode.INVALID_CONFIG, 'invalidArgument'],
  [ErrorCode.CORRUPT_MESSAGE, 'dataLoss'],
]);

function statusOf(code: ErrorCode): RpcStatusName {
  return statuses.get(code) ?? (describeError(code).retriable ? 'unavailable' : 'failedPrecondition');
}

/** A topic by name, by id, or by both. Empty strings mean "not given". */
export function topicReference(name: string, topicId = ''): TopicReference {
  return { name: name === '' ? undefined : name, topicId: topicId === '' ? undefined : (topicId as TopicId) };
}

/** The acks value for Kafka's number; undefined if the number is invalid. */
export function acksOf(acks: number): Acks | undefined {
  if (acks === -1) return 'all';
  if (acks === 1) return 'leader';
  return acks === 0 ? 'none' : undefined;
}

/** The isolation level of a read. */
export function isolationOf(level: WireIsolation): IsolationLevel {
  return level === WireIsolation.readCommitted ? 'readCommitted' : 'readUncommitted';
}

/** The current leader, which the client should use instead. */
export function leaderOf(leader: CurrentLeader | undefined): PartitionLeader | undefined {
  return leader === undefined ? undefined : { leaderId: leader.leaderId, leaderEpoch: leader.leaderEpoch };
}

/** The reply of a service. Throws its refusal. */
export async function replyOf<Reply>(pending: Submitted<Reply> | Promise<Submitted<Reply>>): Promise<Reply> {
  const result = await pending;
  if (!result.ok) throw failureOf(result.outcome.code, result.outcome.message);
  return result.reply;
}

/** Throws the outcome of a service unless it is a success. */
export function throwIfFailed(outcome: ProtocolOutcome): void {
  if (!succeeded(outcome)) throw failureOf(outcome.code, outcome.message);
}
