/**
 * A task whose partitions the group has assigned to this instance. It feeds the task from the consumer.
 *
 * restoring (partitions paused) → running → released
 */
import type { Consumer, OffsetToCommit, PartitionPosition, TopicPartition } from '@ottla/consumer';
import type { Stage } from '../graph/plan.ts';
import { behindCallsMsMax, hungCallMsMax } from '../limits.ts';
import type { Input } from '../task/input.ts';
import { Task } from '../task/task.ts';
import type { IdleHook } from '../task/task-time.ts';
import type { Restore } from './local-state.ts';
import type { InstanceParts } from './parts.ts';
import type { Layout } from './topics.ts';

/** One partition of the task. */
interface Feed extends TopicPartition {
  readonly input: Input;
  /** The end of the partition when the task started. The consumer knows no end before its first response. */
  readonly firstEndOffset: number;
  /** The offsets from the position of the input to the known end. */
  unread: number;
  committedOffset: number;
  isPaused: boolean;
}

export class AssignedTask {
  readonly stage: Stage;
  readonly partition: number;
  readonly partitions: readonly TopicPartition[];
  readonly restore: Restore;
  /** Set by `start`. */
  task: Task | undefined;
  /** When the last record came, on the monotonic clock. */
  lastRecordMs = 0;
  /** The idle timeouts that have closed all their windows since that record. */
  readonly firedHooks: Set<IdleHook> = new Set();
  readonly #consumer: Consumer;
  #feeds: Feed[] = [];
  /** On the monotonic clock. */
  #behindCallsSinceMs: number | undefined;
  /** The first call in the task's queue, and since when it has been the first. */
  #oldestCall: { readonly call: unknown; readonly sinceMs: number } | undefined;
  #bounds: readonly { readonly start: number; readonly end: number; readonly metadata: string }[] | undefined;

  constructor(consumer: Consumer, stage: Stage, partitions: readonly TopicPartition[], restore: Restore) {
    this.#consumer = consumer;
    this.stage = stage;
    this.partition = partitions[0]?.partition ?? 0;
    this.partitions = partitions;
    this.restore = restore;
  }

  /** Resolves when `start` can start the task. */
  async prepare(): Promise<void> {
    await this.restore.done;
    const starts = await Promise.all(this.partitions.map((topicPartition) => this.#consumer.position(topicPartition)));
    const [ends, committed] = await Promise.all([
      this.#consumer.endOffsets(this.partitions),
      this.#consumer.committed(this.partitions),
    ]);
    this.#bounds = starts.map((start, index) => ({
      start,
      end: ends[index]?.offset ?? 0,
      metadata: committed[index]?.metadata ?? '',
    }));
  }

  start({ setup, platform }: InstanceParts, { times, topics }: Layout): void {
    const bounds = this.#bounds;
    if (bounds === undefined) return;
    const task = new Task(setup, times, this, (topic) => topics.get(topic)?.partitions ?? 0);
    task.caughtUpMs = -1;
    this.task = task;
    this.lastRecordMs = platform.clock.monotonicMs();
    this.#feeds = task.inputs.map((input) => {
      const {
        start = 0,
        end = 0,
        metadata = '',
      } = bounds[this.partitions.findIndex(({ topic }) => topic === input.topic)] ?? {};
      input.position = start;
      task.restore(input, metadata);
      return {
        input,
        topic: input.topic,
        partition: this.partition,
        committedOffset: -1,
        unread: 0,
        isPaused: true,
        firstEndOffset: end,
      };
    });
    this.regulate();
  }

  /** Call it when the inputs have all records of a poll. */
  polled(): void {
    for (const feed of this.#feeds) {
      feed.input.position = this.#consumer.positionNow(feed) ?? feed.input.position;
      feed.unread = Math.max(feed.firstEndOffset - feed.input.position, this.#consumer.currentLag(feed) ?? 0);
      feed.input.hasBacklog = feed.unread > 0;
    }
  }

  /** Pauses partitions with many waiting records, and resumes the others. */
  regulate(): void {
    for (const feed of this.#feeds) {
      const { isFull } = feed.input;
      if (isFull && !feed.isPaused) this.#consumer.pause([feed]);
      if (!isFull && feed.isPaused) this.#consumer.resume([feed]);
      feed.isPaused = isFull;
    }
  }

  /** Whether records had to wait because the task had too many calls, and it has not caught up since. */
  get isBehindCalls(): boolean {
    return this.#behindCallsSinceMs !== undefined;
  }

  /** Call it after each run of the task. Returns true each time that the task has been behind its calls for `behindCallsMsMax`, or behind a single one for `hungCallMsMax`. */
  checkCalls(nowMs: number): boolean {
    if (this.lag === 0) this.#behindCallsSinceMs = undefined;
    if (this.#hasHungCall(nowMs)) return true;
    if (this.task?.calls.isFull !== true || !this.hasWaitingRecords) return false;
    this.#behindCallsSinceMs ??= nowMs;
    if (nowMs - this.#behindCallsSinceMs < behindCallsMsMax) return false;
    this.#behindCallsSinceMs = nowMs;
    return true;
  }

  /** In the order of the operators. */
  get pendingHooks(): IdleHook[] {
    return this.task?.idleHooks.filter((hook) => !this.firedHooks.has(hook)) ?? [];
  }

  get hasWaitingRecords(): boolean {
    return this.#feeds.some(({ input }) => input.size > 0);
  }

  /** Whether a commit would change anything. */
  get hasProgress(): boolean {
    return this.#feeds.some((feed) => this.#offsetOf(feed.input) !== feed.committedOffset);
  }

  /** The offsets between the processed records and the known ends. */
  get lag(): number {
    return this.#feeds.reduce((sum, feed) => sum + feed.input.size + feed.unread, 0);
  }

  /** The lag, with the records from the first one that waits for a call. */
  get unfinished(): number {
    return this.#feeds.reduce((sum, { input }) => sum + input.nextOffset - this.#offsetOf(input), this.lag);
  }

  /** The offset of the next record to process for each partition, with the times of the task. */
  positions(): OffsetToCommit[] {
    return this.#feeds.map(({ topic, partition, input }) => ({
      topic,
      partition,
      offset: this.#offsetOf(input),
      metadata: this.task?.metadataOf(input) ?? '',
    }));
  }

  /** `positions` are committed. */
  committed(): void {
    for (const feed of this.#feeds) feed.committedOffset = this.#offsetOf(feed.input);
  }

  committedPositions(): PartitionPosition[] {
    return this.#feeds.map(({ topic, partition, committedOffset }) => ({ topic, partition, offset: committedOffset }));
  }

  /** After the last commit. A partition that stays assigned must return the records that were not processed. */
  rewind(): void {
    this.#consumer.pause(this.partitions);
    for (const { topic, partition, input } of this.#feeds) this.#consumer.seek({ topic, partition }, input.nextOffset);
  }

  /** With little traffic, a task would take hours to fill its queue behind a call that hangs. */
  #hasHungCall(nowMs: number): boolean {
    const call = this.task?.calls.all[0];
    if (call === undefined || call !== this.#oldestCall?.call) this.#oldestCall = call && { call, sinceMs: nowMs };
    if (nowMs - (this.#oldestCall?.sinceMs ?? nowMs) < hungCallMsMax) return false;
    this.#oldestCall = { call, sinceMs: nowMs };
    return true;
  }

  #offsetOf(input: Input): number {
    return (this.task as Task).offsetToCommit(input);
  }
}
