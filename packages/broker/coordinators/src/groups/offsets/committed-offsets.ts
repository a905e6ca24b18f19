import { noTopicId, type TopicId } from '@ottla/base';
import { committedOffsetBytes } from '../../limits.ts';
import type { TransactionEnd } from '../../machine.ts';
import type { CommittedOffset } from './committed-offset.ts';
import { type PendingOffset, PendingOffsets } from './pending-offsets.ts';

/** The committed offsets of a group, by topic name and partition. */
export class CommittedOffsets {
  readonly #topics = new Map<string, Map<number, CommittedOffset>>();
  #size = 0;
  #textBytes = 0;
  #lastCommitMs = 0;
  /** The offsets of open transactions; undefined if there are none. */
  #pending: PendingOffsets | undefined;

  /** The number of offsets, with those of open transactions. */
  get size(): number {
    return this.#size + (this.#pending?.size ?? 0);
  }

  /** The estimated memory. */
  get bytes(): number {
    return this.size * committedOffsetBytes + this.#textBytes + (this.#pending?.textBytes ?? 0);
  }

  /** The time of the newest commit; 0 if there was none. */
  get lastCommitMs(): number {
    return this.#lastCommitMs;
  }

  get topics(): IterableIterator<string> {
    return this.#topics.keys();
  }

  /** The offset of a partition. Offsets of an earlier topic with the same name do not count. */
  get(topic: string, partition: number, topicId: TopicId = noTopicId): CommittedOffset | undefined {
    const offset = this.#topics.get(topic)?.get(partition);
    return offset === undefined || belongsTo(offset, topicId) ? offset : undefined;
  }

  /** Whether an open transaction may change the offset of a partition. */
  isPending(topic: string, partition: number): boolean {
    return this.#pending?.has(topic, partition) === true;
  }

  /** All partitions with a committed or a pending offset, each once. */
  get partitions(): readonly { readonly topic: string; readonly partition: number }[] {
    const committed = [...this.#topics].flatMap(([topic, offsets]) =>
      Array.from(offsets.keys(), (partition) => ({ topic, partition })),
    );
    const pending = this.#pending?.partitions ?? [];
    return [...committed, ...pending.filter(({ topic, partition }) => this.get(topic, partition) === undefined)];
  }

  addPending(pending: PendingOffset): void {
    this.#pending ??= new PendingOffsets();
    this.#pending.add(pending);
  }

  endTransaction({ producerId, commit }: TransactionEnd): void {
    for (const { topic, partition, offset } of this.#pending?.end(producerId, commit) ?? [])
      this.#put(topic, partition, offset);
    if (this.#pending?.size === 0) this.#pending = undefined;
  }

  set(topic: string, partition: number, offset: CommittedOffset): void {
    this.#pending?.drop(topic, partition);
    this.#put(topic, partition, offset);
  }

  #put(topic: string, partition: number, offset: CommittedOffset): void {
    this.#lastCommitMs = Math.max(this.#lastCommitMs, offset.committedMs);
    const partitions = this.#topics.getOrInsertComputed(topic, () => new Map());
    const before = partitions.get(partition);
    if (before === undefined) this.#size += 1;
    this.#textBytes += offset.metadata.length - (before?.metadata.length ?? 0);
    partitions.set(partition, offset);
  }

  delete(topic: string, partition: number): void {
    this.#pending?.drop(topic, partition);
    const partitions = this.#topics.get(topic);
    const offset = partitions?.get(partition);
    if (partitions === undefined || offset === undefined) return;
    partitions.delete(partition);
    this.#size -= 1;
    this.#textBytes -= offset.metadata.length;
    if (partitions.size === 0) this.#topics.delete(topic);
  }

  /** The partitions of a topic with a committed offset. */
  ofTopic(topic: string): readonly (readonly [partition: number, offset: CommittedOffset])[] {
    return [...(this.#topics.get(topic) ?? [])];
  }
}

/** Whether an offset belongs to the topic with this id. Records of older versions have no topic id, and match any. */
export function belongsTo(offset: CommittedOffset, topicId: TopicId = noTopicId): boolean {
  return offset.topicId === noTopicId || topicId === noTopicId || offset.topicId === topicId;
}
