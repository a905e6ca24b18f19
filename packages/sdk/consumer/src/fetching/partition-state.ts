/**
 * The state of one assigned partition.
 *
 * lost (no position) → resolving → positioned. `seek` leads back, and so does a position that the log does not contain any
 * more.
 */
import { backoff, type OttlaClientError } from '@ottla/client-core';
import type { ConsumerSettings } from '../options.ts';
import type { ReadPosition, TopicPartition } from '../record.ts';
import { PartitionReader, type ReaderPorts } from './partition-reader.ts';

/** Where a partition without a position should begin. */
export type StartAt = 'earliest' | 'latest' | 'policy';

/** A partition cannot be read at the moment. It is retried. */
export interface PartitionFault {
  /** The time of the first failure, on the monotonic clock. */
  readonly sinceMs: number;
  readonly reason: string;
  /** The nodes that were responsible for the partition then. */
  readonly nodeIds: readonly number[];
}

/** What is needed to describe a failure, and to compute the pause after it. */
export interface FailureMoment {
  /** The current leader of a partition, or the nodes with its replicas. */
  readonly nodesOf: (topicPartition: TopicPartition) => readonly number[];
  readonly nowMs: number;
  /** A random number from 0 (inclusive) to 1 (exclusive), so that clients do not retry at the same time. */
  readonly chance: number;
  readonly settings: Pick<ConsumerSettings, 'retryBackoffMs' | 'retryBackoffMaxMs'>;
}

export class PartitionState {
  readonly topic: string;
  readonly partition: number;
  readonly reader: PartitionReader;
  /** Set while the position is unknown. */
  startAt: StartAt | undefined = 'policy';
  /** The position that the log no longer had, while the next one is looked up. */
  missedFrom: number | undefined;
  /**
   * The id of the topic to which the position belongs. A recreated topic has another id. Undefined until a leader has
   * responded.
   */
  topicId: string | undefined;
  /** The leader does not know a topic with this id. */
  isTopicGone = false;
  /** The fetch or look-up in flight for the current position. Responses to other requests are ignored. */
  request: object | undefined;
  /** Rises each time the partition gets records. A node fills a response in order, so the partition with the lowest is listed first. */
  lastServed = 0;
  paused = false;
  /** The topic was created again. Nothing is read until the group assigns the new one. */
  isHeld = false;
  /** The group assigns the partition. If its topic is created again, the group assigns the new one. */
  isOfGroup = false;
  /** The end of the record or batch at the position, if the application was told that it cannot be read. */
  unreadableEndOffset: number | undefined;
  /** No request before this time, on the monotonic clock. */
  notBeforeMs = 0;
  failures = 0;
  fault: PartitionFault | undefined;
  /** The error that the next `poll` must throw. */
  problem: OttlaClientError | undefined;
  /** A deserializer loads something for the record at the position. */
  loading: Promise<void> | undefined;
  /** The record at this offset has had this many successful loads. */
  loadedOffset = -1;
  loadedCount = 0;
  /** The last load has failed. */
  loadFault: (PartitionFault & { readonly attempts: number }) | undefined;
  /** The offset behind the last record that this consumer may read, by the last response; -1 before it. */
  readableEndOffset = -1;
  /** The follower from which the leader lets this consumer read, until this time on the monotonic clock. */
  nearest: { readonly nodeId: number; readonly untilMs: number } | undefined;
  /** The position to commit until the new one is known. */
  #positionDuringLookUp: ReadPosition | undefined;

  constructor(topicPartition: TopicPartition, ports: ReaderPorts) {
    this.topic = topicPartition.topic;
    this.partition = topicPartition.partition;
    this.reader = new PartitionReader(topicPartition, ports);
  }

  /** The position behind all records that have left the buffer. */
  get position(): ReadPosition | undefined {
    if (this.startAt !== undefined) return this.#positionDuringLookUp;
    const { topic, partition, reader } = this;
    return { topic, partition, offset: reader.position, leaderEpoch: reader.positionEpoch };
  }

  /** Moves behind the record or batch that cannot be read. False if there is none. */
  skip(): boolean {
    const endOffset = this.unreadableEndOffset;
    if (endOffset === undefined) return false;
    this.unreadableEndOffset = undefined;
    if (!this.reader.skipTo(endOffset)) this.setPosition(endOffset);
    return true;
  }

  /** Sets the position, in the topic with this id and behind a record of this leader epoch, if they are known. */
  setPosition(offset: number, topicId?: string, leaderEpoch?: number): void {
    this.#forgetPosition();
    this.topicId = topicId;
    this.startAt = undefined;
    this.reader.seek(offset, leaderEpoch);
  }

  /** Clears the failures after a successful response. */
  responded(): void {
    this.failures = 0;
    this.fault = undefined;
  }

  /** The partition could not be read. The pause before the next attempt grows with each successive failure. */
  failed(reason: string, { nodesOf, nowMs, chance, settings }: FailureMoment): void {
    this.nearest = undefined;
    this.failures += 1;
    const { retryBackoffMs, retryBackoffMaxMs } = settings;
    const pause = { attempts: this.failures, backoffMs: retryBackoffMs, backoffMsMax: retryBackoffMaxMs };
    this.notBeforeMs = nowMs + backoff({ ...pause, chance });
    this.fault = { sinceMs: this.fault?.sinceMs ?? nowMs, reason, nodeIds: nodesOf(this) };
  }

  /** Discards the position. */
  lose(startAt: StartAt, meanwhile?: ReadPosition): void {
    this.#forgetPosition();
    this.#positionDuringLookUp = meanwhile;
    this.startAt = startAt;
    this.missedFrom = undefined;
    this.topicId = undefined;
    this.reader.seek(0);
  }

  /** Drops the request, the load and the errors that belong to the present position. */
  #forgetPosition(): void {
    this.request = undefined;
    this.unreadableEndOffset = undefined;
    this.isTopicGone = false;
    this.problem = undefined;
    this.loading = undefined;
    this.loadFault = undefined;
  }
}
