/** Records and partitions, as applications see them. */
import type { RecordHeader } from '@ottla/record-batch';

/** One partition of a topic. */
export interface TopicPartition {
  readonly topic: string;
  readonly partition: number;
}

/** A record that was read. */
export interface ConsumerRecord<Key, Value> extends TopicPartition {
  readonly offset: number;
  /** Milliseconds since 1970, or -1. */
  readonly timestamp: number;
  readonly key: Key;
  readonly value: Value;
  readonly headers: readonly RecordHeader[];
  /** The epoch of the leader that stored the record. You can pass it to `commit`; see `OffsetToCommit`. */
  readonly leaderEpoch?: number | undefined;
}

/** An offset and the timestamp of its record. */
export interface OffsetAndTimestamp extends TopicPartition {
  readonly offset: number;
  readonly timestamp: number;
}

/** An offset of a partition. */
export interface PartitionPosition extends TopicPartition {
  readonly offset: number;
}

/**
 * The offsets from `offset` up to `continuesAt`, which a consumer skipped because the log no longer contained `offset`.
 */
export interface MissedOffsets extends PartitionPosition {
  readonly continuesAt: number;
}

/** The position after a record. */
export interface ReadPosition extends PartitionPosition {
  /** The leader epoch of that record, if it is known. It lets the next reader detect a truncated log. */
  readonly leaderEpoch?: number | undefined;
}

/** An offset to commit, with optional metadata text. */
export interface OffsetToCommit extends ReadPosition {
  readonly metadata?: string;
}

/**
 * The requested offset of a partition: the first one, the one after the last record, or that of the first record at or
 * after a timestamp.
 */
export type OffsetAt = 'earliest' | 'latest' | { readonly timestamp: number };

/** A key for maps. Topic names contain no slash. */
export function partitionKey({ topic, partition }: TopicPartition): string {
  return `${topic}/${partition}`;
}
