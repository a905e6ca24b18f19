/**
 * The offsets of a topic that were resent, stored as the commits of a consumer group. The metadata of each partition lists the ranges,
 * such as `0-5,9-12`, each without its end. An operator may resend a later range first, which one offset could not express.
 * Commits expire after seven days, and dead letters do not. So a coordination key has a copy, which is read if the group has no commits.
 */
import { OttlaClientError } from '@ottla/client-core';
import type { Consumer, TopicPartition } from '@ottla/consumer';
import { type Coordination, jsonOf } from '@ottla/coordination';
import { notice } from '../output/print.ts';

type Range = readonly [startOffset: number, endOffset: number];

export interface LastingCopy {
  readonly coordination: Coordination;
  readonly path: string;
  /** The offsets mean nothing in a later topic of the same name. */
  readonly topicId: string;
}

interface Copied {
  readonly topicId: string;
  readonly ranges: readonly (readonly [partition: number, ranges: readonly Range[]])[];
}

export class ResentOffsets {
  readonly #consumer: Consumer;
  readonly #partitions: readonly TopicPartition[];
  /** By partition. The ranges are sorted, and do not touch. */
  readonly #ranges = new Map<number, readonly Range[]>();
  /** Undefined once the user has turned out to lack the permission. */
  #copy: LastingCopy | undefined;

  /** The consumer has the id of the group, and reads nothing. */
  constructor(consumer: Consumer, partitions: readonly TopicPartition[], copy: LastingCopy) {
    this.#copy = copy;
    this.#consumer = consumer;
    this.#partitions = partitions;
  }

  async load(): Promise<void> {
    const commits = await this.#consumer.committed(this.#partitions);
    if (commits.every((one) => one === undefined)) await this.#withCopy((copy) => this.#loadCopy(copy));
    for (const committed of commits) {
      if (committed === undefined) continue;
      // A commit without ranges comes from "ottla group reset", and covers all before it.
      const text = /^\d+-\d+(,\d+-\d+)*$/.test(committed.metadata) ? committed.metadata : `0-${committed.offset}`;
      for (const [, start, end] of text.matchAll(/(\d+)-(\d+)/g))
        this.add(committed.partition, [Number(start), Number(end)]);
    }
  }

  has(partition: number, offset: number): boolean {
    return this.#ranges.get(partition)?.some(([start, end]) => start <= offset && offset < end) ?? false;
  }

  add(partition: number, [startOffset, endOffset]: Range): void {
    if (startOffset >= endOffset) return;
    const known = this.#ranges.get(partition) ?? [];
    const touched = known.filter(([start, end]) => start <= endOffset && startOffset <= end);
    const joined: Range = [
      Math.min(startOffset, ...touched.map(([start]) => start)),
      Math.max(endOffset, ...touched.map(([, end]) => end)),
    ];
    this.#ranges.set(partition, [
      ...known.filter(([, end]) => end < startOffset),
      joined,
      ...known.filter(([start]) => start > endOffset),
    ]);
  }

  /** Commits all partitions, which also renews their retention. */
  async save(): Promise<void> {
    await this.#consumer.commit(
      this.#partitions.map(({ topic, partition }) => {
        const ranges = this.#ranges.get(partition) ?? [];
        const offset = ranges[0]?.[0] === 0 ? ranges[0][1] : 0;
        return { topic, partition, offset, metadata: ranges.map((range) => range.join('-')).join() };
      }),
    );
    await this.#withCopy(({ coordination, path, topicId }) =>
      coordination.put(path, JSON.stringify({ topicId, ranges: [...this.#ranges] } satisfies Copied)),
    );
  }

  async #loadCopy({ coordination, path, topicId }: LastingCopy): Promise<void> {
    const key = await coordination.get(path);
    const copied = key && (jsonOf(key) as Copied);
    if (copied?.topicId !== topicId) return;
    for (const [partition, ranges] of copied.ranges) for (const range of ranges) this.add(partition, range);
  }

  async #withCopy(use: (copy: LastingCopy) => Promise<unknown>): Promise<void> {
    const copy = this.#copy;
    if (copy === undefined) return;
    try {
      await use(copy);
    } catch (error) {
      if (!(error instanceof OttlaClientError) || error.kafkaError?.endsWith('AUTHORIZATION_FAILED') !== true)
        throw error;
      this.#copy = undefined;
      notice(
        `resent records are forgotten when the group's offsets expire, by default after 7 days; to remember them, let this user read and write the key ${copy.path}`,
      );
    }
  }
}
