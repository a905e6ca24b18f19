/** The records between the consumer and a sink. It merges partitions for a sink that needs the order of keys, and pauses postponed topics. */
import { messageOf, partitionOfKey, waitAtMost } from '@ottla/base';
import { type PartitionOffset, type TopicPartition, warn } from '@ottla/connect';
import type { Consumer } from '@ottla/consumer';
import { mergeEndsAgeMsMax, mergeEndsWaitMsMax, partitionFetchBytesMin, postponedMsMax } from '../limits.ts';
import { crc32 } from '../main.ts';
import type { MemoryShare } from '../memory-budget.ts';
import { PartitionMerge, sizeOf } from './partition-merge.ts';
import type { StoredRecord } from './stages.ts';
import { retryPauseMs, type TaskRun } from './task-run.ts';

interface InputOptions {
  readonly recordsMax: number;
  readonly needsKeyOrder: boolean;
  /** Whether no other task should have partitions of the same topics. */
  readonly hasWholeTopics: boolean;
}

/** The state of one topic. All times are on the monotonic clock. */
class TopicInput {
  readonly merge = new PartitionMerge();
  /** Until then, the merge waits for partitions that the task does not have. */
  completeByMs = 0;
  isAsking = false;
  askedAtMs = -Infinity;
  endWarning: (() => void) | undefined;
  postponements = 0;
  pausedUntilMs = 0;

  get isShared(): boolean {
    return this.merge.partitions.length < this.merge.partitionCount;
  }
}

export class SinkInput {
  /** Whether `take` may have more records without a poll. */
  mayHaveMore = false;
  readonly #run: TaskRun;
  readonly #consumer: Consumer;
  readonly #options: InputOptions;
  readonly #topics = new Map<string, TopicInput>();
  #roundRobinIndex = 0;
  /** The share that the consumer's limits follow. Undefined after an assignment. */
  #appliedShare: MemoryShare | undefined;

  constructor(run: TaskRun, consumer: Consumer, options: InputOptions) {
    this.#run = run;
    this.#consumer = consumer;
    this.#options = options;
  }

  assign({ topic, partition }: TopicPartition): void {
    this.#topics.getOrInsertComputed(topic, () => new TopicInput()).merge.assign(partition);
    this.#appliedShare = undefined;
  }

  /** Applies the task's memory share to the consumer, before each poll. Only the per-partition limit bounds paused partitions. */
  followBudget(): void {
    if (this.#appliedShare === this.#memoryShare) return;
    this.#appliedShare = this.#memoryShare;
    const { batchBytes, prefetchBytes, mergedBytes } = this.#memoryShare;
    const partitionBytes = Math.min(prefetchBytes / 4, mergedBytes / this.#consumer.assignment().length);
    this.#consumer.setByteLimits({
      maxPollBytes: batchBytes,
      prefetchBytes,
      fetchMaxBytes: prefetchBytes,
      maxPartitionFetchBytes: Math.max(partitionFetchBytesMin, Math.floor(partitionBytes)),
    });
  }

  /** Splits a batch into those of single calls. One stored batch, or a merge, may have more bytes than a call should get. */
  *split(records: readonly StoredRecord[]): Generator<readonly StoredRecord[]> {
    const { batchBytes } = this.#memoryShare;
    let start = 0;
    let bytes = 0;
    for (let index = 0; index < records.length; index++) {
      bytes += sizeOf(records[index] as StoredRecord);
      if (bytes < batchBytes && index < records.length - 1) continue;
      yield records.slice(start, index + 1);
      start = index + 1;
      bytes = 0;
    }
  }

  revoke({ topic, partition }: TopicPartition): void {
    const input = this.#topics.get(topic);
    input?.merge.revoke(partition);
    if (input?.merge.partitions.length !== 0) return;
    input.endWarning?.();
    this.#topics.delete(topic);
  }

  /** The offset of the first record that was polled and not taken. */
  waitingAt({ topic, partition }: TopicPartition): number | undefined {
    return this.#topics.get(topic)?.merge.waitingAt(partition);
  }

  /** Reads these partitions again from these offsets, after a pause of their whole topics. */
  postpone(offsets: readonly PartitionOffset[]): void {
    const assigned = this.#consumer.assignment();
    for (const one of offsets) {
      const input = this.#topics.get(one.topic);
      if (
        input === undefined ||
        !assigned.some(({ topic, partition }) => topic === one.topic && partition === one.partition)
      )
        continue;
      input.merge.assign(one.partition);
      this.#consumer.seek(one, one.offset);
      if (input.pausedUntilMs <= this.#nowMs)
        input.pausedUntilMs = this.#nowMs + retryPauseMs(input.postponements++, postponedMsMax);
    }
    this.#pauseOrResumePartitions();
  }

  /** The next batch. `positions` are those of the consumer behind the polled records. */
  async take(polled: readonly StoredRecord[], positions: readonly PartitionOffset[]): Promise<readonly StoredRecord[]> {
    let batch = this.#options.needsKeyOrder ? this.#withoutMerged(polled) : polled;
    for (const { topic, partition, offset } of positions) this.#topics.get(topic)?.merge.setPosition(partition, offset);
    const waiting = [...this.#topics].filter(
      ([, input]) => input.merge.bytes > 0 && input.pausedUntilMs <= this.#nowMs,
    );
    // A topic with a backlog must not fill every batch.
    waiting.push(...waiting.splice(0, this.#roundRobinIndex++ % (waiting.length || 1)));
    // The last batch has usually stopped just before the ends. Its rest alone would cost the sink a whole call for a few records.
    batch = this.#withMerged(batch, waiting);
    await this.#refreshEnds(waiting.filter(([, { merge }]) => merge.bytes > 0));
    batch = this.#withMerged(batch, waiting);
    this.mayHaveMore = batch.length > 0 && waiting.length > 0;
    this.#trim();
    this.#pauseOrResumePartitions();
    return batch;
  }

  get #memoryShare(): MemoryShare {
    return this.#run.spec.runtime.memory.share;
  }

  get #nowMs(): number {
    return this.#run.context.clock.monotonicMs();
  }

  /** Returns the records that need no merge: those of a topic with one partition, and those without a key that overtake no other. */
  #withoutMerged(polled: readonly StoredRecord[]): StoredRecord[] {
    let topic: string | undefined;
    let merge: PartitionMerge | undefined;
    let isSingle = false;
    return polled.filter((record) => {
      if (record.topic !== topic) {
        topic = record.topic;
        merge = this.#topics.get(topic)?.merge;
        isSingle = this.#options.hasWholeTopics && merge?.partitions.every((partition) => partition === 0) === true;
      }
      if (merge === undefined || (merge.bytes === 0 && (isSingle || record.key === null))) return true;
      merge.add(record);
      return false;
    });
  }

  /** Fills the batch up with the records of these topics that are below their known ends. */
  #withMerged(
    begun: readonly StoredRecord[],
    waiting: readonly (readonly [string, TopicInput])[],
  ): readonly StoredRecord[] {
    let batch = begun;
    for (const [topic, input] of waiting) {
      if (batch.length >= this.#options.recordsMax) break;
      if (input.isShared && this.#nowMs < input.completeByMs) continue;
      const records = input.merge.take(this.#options.recordsMax - batch.length);
      if (input.isShared && records.some((record) => hasMoved(record, input.merge.partitionCount)))
        this.#warnOfSharing(topic);
      if (records.length > 0) batch = batch.concat(records);
    }
    return batch;
  }

  /** Requests new end offsets. The wait is short, so a leader that does not respond delays only its own topics. */
  async #refreshEnds(waiting: readonly (readonly [string, TopicInput])[]): Promise<void> {
    const requests = waiting
      .filter(
        ([, { isAsking, merge, askedAtMs }]) =>
          !isAsking && (merge.needsEnds || this.#nowMs - askedAtMs > mergeEndsAgeMsMax),
      )
      .map(([topic, input]) => this.#askForEnds(topic, input));
    if (requests.length > 0) await waitAtMost(this.#run.context.timers, mergeEndsWaitMsMax, Promise.all(requests));
  }

  async #askForEnds(topic: string, input: TopicInput): Promise<void> {
    const { context, spec } = this.#run;
    input.isAsking = true;
    input.askedAtMs = this.#nowMs;
    const read = input.merge.partitions.map((partition) => ({
      topic,
      partition,
      offset: input.merge.positionOf(partition),
    }));
    try {
      const [ends, [described]] = await Promise.all([
        this.#consumer.endOffsets(read),
        spec.runtime.admin.describeTopics([topic], { sizes: false }),
      ]);
      const count = described?.partitions.length ?? 0;
      const { hasWholeTopics } = this.#options;
      // After a crash, the group assigns new partitions at once, and the old ones only when the session of their last owner has ended.
      if (count > input.merge.partitionCount && hasWholeTopics)
        input.completeByMs = this.#nowMs + 2 * spec.runtime.sessionTimeoutMs;
      if (count > input.merge.partitionCount && input.merge.partitionCount > 0 && !hasWholeTopics)
        this.#warnOfSharing(topic);
      input.merge.partitionCount = count;
      // The log may have become shorter than the waiting records, as in an unclean election.
      input.merge.setEnds(
        read.map((one, index) => ({ ...one, offset: Math.max(one.offset, ends[index]?.offset ?? 0) })),
      );
      input.endWarning?.();
    } catch (error) {
      if (context.signal.aborted || this.#topics.get(topic) !== input) return;
      input.endWarning?.();
      input.endWarning = warn(
        context,
        `The records of ${topic} wait until all its partitions can be read: ${messageOf(error)}`,
        topic,
      );
    } finally {
      input.isAsking = false;
    }
  }

  #warnOfSharing(topic: string): void {
    warn(
      this.#run.context,
      `Keys of ${topic} seem to have moved to other partitions, as when partitions are added. Several tasks share the topic, so an old record may replace a newer one. Set tasks.assignment to topics, and reset the offsets of the sink.`,
    );
  }

  /** Drops waiting records above the memory limit, to fetch them again. Pausing is not enough, since a merge needs every partition. */
  #trim(): void {
    const merges = [...this.#topics.values()].flatMap(({ merge }) => (merge.bytes > 0 ? merge : []));
    if (merges.reduce((sum, { bytes }) => sum + bytes, 0) <= this.#memoryShare.mergedBytes) return;
    const shareBytes =
      this.#memoryShare.mergedBytes / 2 / merges.reduce((sum, { partitions }) => sum + partitions.length, 0);
    for (const one of this.#consumer.assignment()) {
      const merge = this.#topics.get(one.topic)?.merge;
      // A partition that was lost and assigned again since the poll has another position.
      if (merge === undefined || this.#consumer.positionNow(one) !== merge.positionOf(one.partition)) continue;
      const offset = merge.trim(one.partition, shareBytes);
      if (offset !== undefined) this.#consumer.seek(one, offset);
    }
  }

  /**
   * If a whole batch waits, a partition is polled only when its own records are taken. With fewer, a pause would keep the new records of
   * live traffic out of the next batch. Further merges wait above half the limit, so that `#trim` is rare.
   */
  #pauseOrResumePartitions(): void {
    const nowMs = this.#nowMs;
    const { mergedBytes, batchBytes } = this.#memoryShare;
    let bytes = 0;
    const full = new Set<PartitionMerge>();
    for (const { merge, pausedUntilMs } of this.#topics.values()) {
      if (pausedUntilMs <= nowMs) bytes += merge.bytes;
      if (merge.waitingCount >= this.#options.recordsMax) full.add(merge);
    }
    const mustWait = ({ topic, partition }: TopicPartition): boolean => {
      const input = this.#topics.get(topic);
      if (input === undefined) return false;
      if (input.pausedUntilMs > nowMs) return true;
      if (input.merge.waitingAt(partition) !== undefined) return full.has(input.merge) || bytes >= batchBytes;
      return bytes > mergedBytes / 2 && input.merge.bytes === 0 && input.merge.partitions.length > 1;
    };
    const resumed = this.#consumer.paused().filter((one) => !mustWait(one));
    const paused = this.#consumer.assignment().filter(mustWait);
    if (resumed.length > 0) this.#consumer.resume(resumed);
    if (paused.length > 0) this.#consumer.pause(paused);
  }
}

/** Whether neither Java's partitioner, which is also ours, nor that of librdkafka would now choose the partition of this record. */
function hasMoved({ key, partition }: StoredRecord, partitionCount: number): boolean {
  return key !== null && partitionOfKey(key, partitionCount) !== partition && crc32(key) % partitionCount !== partition;
}
