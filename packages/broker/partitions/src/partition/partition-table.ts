import type { PartitionIndex, TopicId } from '@ottla/base';
import { EarlyWrites } from './early-writes.ts';
import type { Partition } from './partition.ts';

/** A topic with its partitions that this broker stores. */
export interface LocalTopic {
  readonly id: TopicId;
  readonly name: string;
  /** By partition index; undefined if another broker has the partition, or while its log is being opened. */
  readonly partitions: (Partition | undefined)[];
}

/** A partition whose log could not be opened. */
export interface OfflinePartition {
  readonly topicId: TopicId;
  readonly index: PartitionIndex;
}

/**
 * The partitions that this broker stores, by topic id, by topic name and by index. Only the metadata publisher changes
 * it. The topics of the whole cluster are in the metadata image.
 */
export class PartitionTable {
  /** Batches for partitions of this broker that arrived before the partitions were open. */
  readonly earlyWrites: EarlyWrites = new EarlyWrites();
  readonly #byId = new Map<TopicId, LocalTopic>();
  readonly #byName = new Map<string, LocalTopic>();
  /** Partitions whose log could not be opened. It is tried again when the volume has space, or when the metadata of the partition changes. */
  readonly #offline = new Map<string, OfflinePartition>();

  topicWithId(id: TopicId): LocalTopic | undefined {
    return this.#byId.get(id);
  }

  topicNamed(name: string): LocalTopic | undefined {
    return this.#byName.get(name);
  }

  get(id: TopicId, index: number): Partition | undefined {
    return this.#byId.get(id)?.partitions[index];
  }

  isOffline(id: TopicId, index: number): boolean {
    return this.#offline.size > 0 && this.#offline.has(`${id}:${index}`);
  }

  /** The log of this partition could not be opened. */
  goOffline(topicId: TopicId, index: PartitionIndex): void {
    this.#offline.set(`${topicId}:${index}`, { topicId, index });
  }

  /** The log of this partition is open. */
  comeOnline(topicId: TopicId, index: PartitionIndex): void {
    this.#offline.delete(`${topicId}:${index}`);
  }

  get offline(): Iterable<OfflinePartition> {
    return this.#offline.values();
  }

  /** Adds a topic. An older topic with the same name and another id is no longer found by its name. */
  addTopic(id: TopicId, name: string): LocalTopic {
    const known = this.#byId.get(id);
    if (known !== undefined) return known;
    const topic: LocalTopic = { id, name, partitions: [] };
    this.#byId.set(id, topic);
    this.#byName.set(name, topic);
    return topic;
  }

  removeTopic(id: TopicId): LocalTopic | undefined {
    const topic = this.#byId.get(id);
    if (topic === undefined) return undefined;
    this.#byId.delete(id);
    if (this.#byName.get(topic.name) === topic) this.#byName.delete(topic.name);
    return topic;
  }

  /** All topics with a partition on this broker. */
  topics(): IterableIterator<LocalTopic> {
    return this.#byId.values();
  }

  /** All partitions on this broker. */
  *[Symbol.iterator](): IterableIterator<Partition> {
    for (const topic of this.#byId.values()) {
      for (const partition of topic.partitions) if (partition !== undefined) yield partition;
    }
  }
}
