import { type BrokerId, noTopicId, type PartitionIndex, type ProtocolOutcome, type TopicId } from '@ottla/base';
import {
  flag,
  integer,
  list,
  map,
  object,
  optional,
  orNull,
  orUndefined,
  type TypeOf,
  text,
  variant,
} from '../checks.ts';

export const ReplicaAssignment = object({ partition: integer<PartitionIndex>(), replicas: list(integer<BrokerId>()) });
export type ReplicaAssignment = TypeOf<typeof ReplicaAssignment>;

export const NewTopic = object({
  name: text(),
  /** -1: the value of `num.partitions`. */
  partitions: integer(),
  /** -1: the value of `default.replication.factor`, or 3 if that is not set and brokers on three or more hosts are registered. */
  replicationFactor: integer(),
  /** Replicas that the request assigns, or empty. If present, `partitions` and `replicationFactor` must be -1. */
  assignments: list(ReplicaAssignment),
  /** The Kafka protocol allows a null value. It is refused with INVALID_CONFIG. */
  configs: map(orNull(text())),
  /** Also a chosen factor of 3 or more gets `min.insync.replicas=2`. Not set for a copy, which has the configs of its source. */
  wantsSafeMinimum: optional(flag()),
  /** Set only by a mirror. The topic is read-only from its first moment. */
  mirror: optional(object({ link: text(), sourceTopicId: text<TopicId>() })),
});
export type NewTopic = TypeOf<typeof NewTopic>;

/** Creates topics. Each topic is independent: some may succeed while others are refused. */
export const CreateTopics = variant('createTopics', {
  topics: list(NewTopic),
  /** If true, the reply is the same, but nothing is changed. */
  validateOnly: flag(),
});
export type CreateTopics = TypeOf<typeof CreateTopics>;

export interface CreateTopicsReply {
  /** In the order of the command. */
  readonly topics: readonly CreatedTopic[];
}

export interface CreatedTopic {
  readonly name: string;
  readonly outcome: ProtocolOutcome;
  /** All zeros if refused or only validated. */
  readonly topicId: TopicId;
  /** -1 if refused. */
  readonly partitions: number;
  readonly replicationFactor: number;
}

export const TopicReference = object({ name: orUndefined(text()), topicId: orUndefined(text<TopicId>()) });
export type TopicReference = TypeOf<typeof TopicReference>;

/** Deletes topics. Each one is given by its name or by its id, not by both. */
export const DeleteTopics = variant('deleteTopics', { topics: list(TopicReference) });
export type DeleteTopics = TypeOf<typeof DeleteTopics>;

export interface DeleteTopicsReply {
  readonly topics: readonly DeletedTopic[];
}

export interface DeletedTopic {
  /** Undefined if the request had an unknown id. */
  readonly name: string | undefined;
  /** All zeros if the request had an unknown name. */
  readonly topicId: TopicId;
  readonly outcome: ProtocolOutcome;
}

/** The result for a topic that was not created. */
export function uncreated(name: string, refused: ProtocolOutcome): CreatedTopic {
  return { name, outcome: refused, topicId: noTopicId, partitions: -1, replicationFactor: -1 };
}

/** The result for a topic that was not deleted. */
export function undeleted(reference: TopicReference, refused: ProtocolOutcome): DeletedTopic {
  return { name: reference.name, topicId: reference.topicId ?? noTopicId, outcome: refused };
}
