/**
 * A task whose partitions the group has assigned to this instance. It feeds the task from the consumer.
 *
 * restoring (partitions paused) → running → released
 */
import type { Consumer, PartitionPosition, TopicPartition } from '@ottla/consumer';
import type { Stage } from '../graph/plan.ts';
import { pollRecordsMax } from '../limits.ts';
import type { Input } from '../task/input.ts';
import { Task } from '../task/task.ts';
import type { Restore } from './local-state.ts';
import type { InstanceParts } from './parts.ts';

/** One partition of the task. */
interface Feed extends TopicPartition {
  readonly input: Input;
  /** The end of the partition when the task started. The consumer knows no end before its first response. */
  readonly firstEndOffset: number;
  /** Behind the records that the input has got. */
  position: number;
  /** The offsets from `position` to the known end. */
  unread: number;
  committedOffset: number;
  isPaused: boolean;
}

export class AssignedTask {
  readonly stage: Stage;
  readonly partition: number;
  readonly places: readonly TopicPartition[];
  readonly restore: Restore;
  /** Set by `start`. */
  task: Task | undefined;
  /** When the last record came, on the monotonic clock. */
  lastRecordMs = 0;
  /** The quiet time that the task was last told. */
  idleMs = 0;
  readonly #consumer: Consumer;
  #feeds: Feed[] = [];
  #bounds: { readonly starts: readonly number[]; readonly ends: readonly PartitionPosition[] } | undefined;

  constructor(consumer: Consumer, stage: Stage, places: readonly TopicPartition[], restore: Restore) {
    this.#consumer = consumer;
    this.stage = stage;
    this.partition = places[0]?.partition ?? 0;
    this.places = places;
    this.restore = restore;
  }

  /** Resolves when `start` can start the task. */
  async prepare(): Promise<void> {
    await this.restore.done;
    const starts = await Promise.all(this.places.map((place) => this.#consumer.position(place)));
    this.#bounds = { starts, ends: await this.#consumer.endOffsets(this.places) };
  }

  start({ setup, platform }: InstanceParts): void {
    const bounds = this.#bounds;
    if (bounds === undefined) return;
    const indexOf = (name: string): number => this.places.findIndex(({ topic }) => topic === name);
    this.task = new Task(setup, this.stage, this.partition, (topic) => indexOf(topic) >= 0);
    this.lastRecordMs = platform.clock.monotonicMs();
    this.#feeds = this.task.inputs.map((input) => ({
      ...{ input, topic: input.topic, partition: this.partition, committedOffset: -1, unread: 0, isPaused: true },
      firstEndOffset: bounds.ends[indexOf(input.topic)]?.offset ?? 0,
      position: bounds.starts[indexOf(input.topic)] ?? 0,
    }));
    this.regulate();
  }

  /** Call it when the inputs have all records of a poll. */
  polled(): void {
    for (const feed of this.#feeds) {
      feed.position = this.#consumer.positionNow(feed) ?? feed.position;
      feed.unread = Math.max(feed.firstEndOffset - feed.position, this.#consumer.currentLag(feed) ?? 0);
      feed.input.hasBacklog = feed.unread > 0;
    }
  }

  /** Pauses partitions with many waiting records, and resumes the others. */
  regulate(): void {
    for (const feed of this.#feeds) {
      const isFull = feed.input.size >= pollRecordsMax;
      if (isFull && !feed.isPaused) this.#consumer.pause([feed]);
      if (!isFull && feed.isPaused) this.#consumer.resume([feed]);
      feed.isPaused = isFull;
    }
  }

  get hasWaitingRecords(): boolean {
    return this.#feeds.some(({ input }) => input.size > 0);
  }

  /** Whether a commit would change anything. */
  get hasProgress(): boolean {
    return this.#feeds.some((feed) => nextOffsetOf(feed) !== feed.committedOffset);
  }

  /** The offsets between the processed records and the known ends. */
  get lag(): number {
    return this.#feeds.reduce((sum, feed) => sum + feed.input.size + feed.unread, 0);
  }

  /** The offset of the next record to process, for each partition. */
  positions(): PartitionPosition[] {
    return this.#feeds.map((feed) => ({ topic: feed.topic, partition: feed.partition, offset: nextOffsetOf(feed) }));
  }

  /** `positions` are committed. */
  committed(): void {
    for (const feed of this.#feeds) feed.committedOffset = nextOffsetOf(feed);
  }

  committedPositions(): PartitionPosition[] {
    return this.#feeds.map(({ topic, partition, committedOffset }) => ({ topic, partition, offset: committedOffset }));
  }

  /** After the last commit. A partition that stays assigned must return the records that were not processed. */
  rewind(): void {
    this.#consumer.pause(this.places);
    for (const { offset, ...place } of this.positions()) this.#consumer.seek(place, offset);
  }
}

function nextOffsetOf({ input, position }: Feed): number {
  return input.offset ?? position;
}
