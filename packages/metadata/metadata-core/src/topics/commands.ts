import type { BrokerId, PartitionIndex, ProtocolOutcome, TopicId } from '@ottla/base';

/** Creates topics. Each topic is independent: some may succeed while others are refused. */
export interface CreateTopics {
  readonly kind: 'createTopics';
  readonly topics: readonly NewTopic[];
  /** If true, the reply is the same, but nothing is changed. */
  readonly validateOnly: boolean;
}

export interface NewTopic {
  readonly name: string;
  /** -1: the value of `num.partitions`. */
  readonly partitions: number;
  /** -1: the value of `default.replication.factor`, or 3 if that is not set and brokers on three or more hosts are registered. */
  readonly replicationFactor: number;
  /** Replicas that the request assigns, or empty. If present, `partitions` and `replicationFactor` must be -1. */
  readonly assignments: readonly ReplicaAssignment[];
  /** The Kafka protocol allows a null value. It is refused with INVALID_CONFIG. */
  readonly configs: ReadonlyMap<string, string | null>;
  /** Also a chosen factor of 3 or more gets `min.insync.replicas=2`. Kafka's clients expect Kafka's default of 1 instead. */
  readonly wantsSafeMinimum?: boolean | undefined;
  /** Set only by a link. The topic is read-only from its first moment. */
  readonly mirror?: { readonly link: string; readonly sourceTopicId: TopicId } | undefined;
}

export interface ReplicaAssignment {
  readonly partition: PartitionIndex;
  readonly replicas: readonly BrokerId[];
}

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

/** Deletes topics. Each one is given by its name or by its id, not by both. */
export interface DeleteTopics {
  readonly kind: 'deleteTopics';
  readonly topics: readonly TopicReference[];
}

export interface TopicReference {
  readonly name: string | undefined;
  readonly topicId: TopicId | undefined;
}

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
