/** Types and helpers that the requests of several services share. */
import { ErrorCode, type LeaderEpoch, outcome, type ProtocolOutcome, type TopicId } from '@ottla/base';
import type { TopicReference } from '@ottla/metadata-core';

/**
 * The current leader of a partition, for clients that asked the wrong node or with an old epoch. -1 if there is no
 * leader.
 */
export interface CurrentLeader {
  readonly leaderId: number;
  readonly leaderEpoch: LeaderEpoch;
}

/** Whether a reader sees records of transactions that are not committed. */
export type IsolationLevel = 'readUncommitted' | 'readCommitted';

/**
 * When a produce request gets its response: immediately, when the leader has stored the records, or when all in-sync replicas
 * have.
 */
export type Acks = 'none' | 'leader' | 'all';

/** Cancels a waiting request whose client has disconnected. After the response it has no effect. */
export type Cancel = () => void;

/** For requests that completed immediately. */
export const nothingToCancel: Cancel = () => undefined;

/** A topic by name alone. */
export function topicNamed(name: string): TopicReference {
  return { name, topicId: undefined };
}

/** A topic by id alone. */
export function topicWithId(topicId: TopicId): TopicReference {
  return { name: undefined, topicId };
}

/** The error for an unknown topic: it depends on whether the client used an id or a name. */
export function unknownTopic(topic: TopicReference): ErrorCode {
  return topic.topicId === undefined ? ErrorCode.UNKNOWN_TOPIC_OR_PARTITION : ErrorCode.UNKNOWN_TOPIC_ID;
}

/**
 * The result of a request to a service: its reply, or the error of the whole request. Errors of single items, such as one unknown topic
 * among several, are part of the reply.
 */
export type Submitted<Reply> =
  { readonly ok: true; readonly reply: Reply } | { readonly ok: false; readonly outcome: ProtocolOutcome };

/** The result of a request that failed as a whole. If `reason` is a code, `detail` replaces its standard sentence. */
export function failure(reason: ErrorCode | ProtocolOutcome, detail?: string): Submitted<never> {
  return { ok: false, outcome: typeof reason === 'number' ? outcome(reason, detail) : reason };
}
