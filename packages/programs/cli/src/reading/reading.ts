/**
 * One run of `ottla consume`: the start and end of each partition. Partitions are independent, so an unavailable one
 * does not delay the others.
 *
 *     beginning (paused) ──start and end are known──▶ being read ──position at the end──▶ done
 *         `──── not known in time ────▶ abandoned ◀──── unreachable for too long ────'
 */
import { messageOf, partitionsText } from '@ottla/base';
import type { Consumer, LastRecords, OffsetAndTimestamp, TopicPartition } from '@ottla/consumer';
import { brokersText, byBrokers } from '../output/partition-list.ts';
import { UsageError } from '../usage-error.ts';

/** The range to read. Without an offset and a timestamp, the consumer's reset policy determines the start. */
export interface ReadingRange {
  /** A negative offset counts records back from the end of each partition. */
  readonly offset: number | undefined;
  /** Finds where the last records start, with a consumer of its own. Set if and only if `offset` is negative. */
  readonly lastRecords?: LastRecords | undefined;
  readonly timestamp: number | undefined;
  /** Stop at the end offset that each partition had at the start. */
  readonly exitAtEnd: boolean;
  /** Gets a sentence about partitions whose first record is after `offset`. */
  readonly notify?: (sentence: string) => void;
}

/** With `--exit-at-end`: milliseconds after which an unavailable partition is abandoned. */
export const giveUpMsDefault = 10_000;

type AnyConsumer = Pick<
  Consumer<unknown, unknown>,
  'assign' | 'lookUp' | 'pause' | 'positionNow' | 'resume' | 'seek' | 'seekToEnd' | 'unreachable'
>;

type OffsetLookup = Promise<OffsetAndTimestamp | undefined> | undefined;

export class Reading {
  readonly #consumer: AnyConsumer;
  readonly #partitions: readonly TopicPartition[];
  readonly #range: ReadingRange;
  readonly #giveUpMs: number;
  readonly #startedPartitions = new Set<number>();
  readonly #endOffsets = new Map<number, number>();
  readonly #failures = new Map<number, string>();
  #fatalError: Error | undefined;
  /** Partitions whose first record is after the offset, and that were not reported yet. */
  #startsAfterOffset: TopicPartition[] = [];

  /** Assigns the partitions and looks up their offsets. */
  constructor(
    consumer: AnyConsumer,
    partitions: readonly TopicPartition[],
    range: ReadingRange,
    giveUpMs: number = giveUpMsDefault,
  ) {
    this.#consumer = consumer;
    this.#partitions = partitions;
    this.#range = range;
    this.#giveUpMs = giveUpMs;
    consumer.assign(partitions);
    const { offset, timestamp, exitAtEnd } = range;
    if (offset === undefined && timestamp === undefined && !exitAtEnd) return;
    const timeoutMs = exitAtEnd ? giveUpMs : Infinity;
    consumer.pause(partitions);
    const needsEnds = exitAtEnd || offset !== undefined;
    const ends = needsEnds ? consumer.lookUp(partitions, { at: 'latest', timeoutMs }) : [];
    const at = timestamp === undefined ? 'earliest' : { timestamp };
    const needsStarts = timestamp !== undefined || offset !== undefined;
    const starts = needsStarts ? consumer.lookUp(partitions, { at, timeoutMs }) : [];
    for (const [index, topicPartition] of partitions.entries())
      void this.#begin(topicPartition, ends[index], starts[index]);
  }

  /** Whether a record is printed. */
  includes({ partition, offset }: TopicPartition & { readonly offset: number }): boolean {
    return !this.#range.exitAtEnd || offset < (this.#endOffsets.get(partition) ?? 0);
  }

  /** Whether all records that existed at the start were read. Throws if the offset was invalid. */
  isDone(): boolean {
    if (this.#fatalError !== undefined) throw this.#fatalError;
    this.#reportLaterStarts();
    return this.#range.exitAtEnd && this.#unfinishedPartitions().length === 0;
  }

  /**
   * Throws if all unfinished partitions have been unavailable for too long. The message names partitions and brokers.
   */
  failIfUnavailable(): void {
    if (!this.#range.exitAtEnd) return;
    const unreachable = new Map(this.#consumer.unreachable().map((one) => [one.partition, one]));
    const left = this.#unfinishedPartitions();
    const lost = left.filter(({ partition }) => {
      return this.#failures.has(partition) || (unreachable.get(partition)?.forMs ?? 0) >= this.#giveUpMs;
    });
    if (lost.length === 0 || lost.length < left.length) return;
    const known = lost.map((topicPartition) => {
      const reason = this.#failures.get(topicPartition.partition) ?? 'no answer';
      return unreachable.get(topicPartition.partition) ?? { ...topicPartition, nodeIds: [], forMs: 0, reason };
    });
    const groups = [...byBrokers(known).values()].map((group) => {
      const [first] = group;
      return `${partitionsText(group)} (${brokersText(first?.nodeIds ?? [])}): ${first?.reason ?? ''}`;
    });
    const others = lost.length < this.#partitions.length ? '; the other partitions were' : '';
    throw new Error(`not read to the end: ${groups.join('; ')}${others}`);
  }

  /** Partitions that are not read to their end yet. */
  #unfinishedPartitions(): readonly TopicPartition[] {
    return this.#partitions.filter((topicPartition) => {
      const { partition } = topicPartition;
      const end = this.#endOffsets.get(partition);
      if (end === undefined || !this.#startedPartitions.has(partition)) return true;
      return (this.#consumer.positionNow(topicPartition) ?? -1) < end;
    });
  }

  async #begin(topicPartition: TopicPartition, end: OffsetLookup, start: OffsetLookup): Promise<void> {
    const { offset, timestamp } = this.#range;
    try {
      const [endsAt, startsAt] = await Promise.all([end, start]);
      if (endsAt !== undefined) this.#endOffsets.set(topicPartition.partition, endsAt.offset);
      if (offset !== undefined)
        await this.#seek(topicPartition, offset, { first: startsAt?.offset ?? 0, end: endsAt?.offset ?? offset });
      else if (startsAt !== undefined) this.#consumer.seek(topicPartition, startsAt.offset);
      else if (timestamp !== undefined) this.#consumer.seekToEnd([topicPartition]);
      this.#startedPartitions.add(topicPartition.partition);
      this.#consumer.resume([topicPartition]);
      this.#checkOffset();
    } catch (error) {
      this.#failures.set(topicPartition.partition, messageOf(error));
    }
  }

  /** A partition that ends before the offset is read from its end. If all do, the offset is a usage error. */
  async #seek(
    topicPartition: TopicPartition,
    offset: number,
    { first, end }: { readonly first: number; readonly end: number },
  ): Promise<void> {
    if (offset >= 0 && offset < first) this.#startsAfterOffset.push(topicPartition);
    const { lastRecords, exitAtEnd } = this.#range;
    const untilMs = exitAtEnd ? performance.now() + this.#giveUpMs : Infinity;
    const range = { ...topicPartition, startOffset: first, endOffset: end };
    const start = await lastRecords
      ?.startOf(range, -offset, () => performance.now() > untilMs)
      .catch((error: unknown) => {
        // Without `--exit-at-end`, nothing reports `#failures`, and the partition would stay paused. So fail the command.
        if (!exitAtEnd) this.#fatalError = error as Error;
        throw error;
      });
    this.#consumer.seek(topicPartition, start ?? Math.max(first, Math.min(offset, end)));
  }

  #reportLaterStarts(): void {
    if (this.#startsAfterOffset.length === 0) return;
    const partitions = this.#startsAfterOffset;
    this.#startsAfterOffset = [];
    this.#range.notify?.(
      `offset ${this.#range.offset} is no longer there in ${partitionsText(partitions)}: reading begins with the first record`,
    );
  }

  #checkOffset(): void {
    const { offset } = this.#range;
    if (offset === undefined || this.#endOffsets.size < this.#partitions.length) return;
    const last = Math.max(...this.#endOffsets.values());
    if (offset > last)
      this.#fatalError = new UsageError(`--offset ${offset} is behind the end of the topic, which is at ${last}`);
  }
}
