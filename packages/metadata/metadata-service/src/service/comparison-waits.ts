/**
 * Times the comparisons of logs, in which the replicas of a partition without a leader report their logs for an election. On the metadata
 * leader, it logs which replicas are awaited, and submits the timeout. A new metadata leader begins each wait again.
 */
import {
  type Clock,
  type Logger,
  type PartitionIndex,
  type Repeater,
  repeat,
  type Timers,
  type TopicId,
  untilWoken,
} from '@ottla/base';
import {
  awaitedReplicas,
  type CompareLogs,
  type ComparisonStep,
  comparisonStepsMax,
  comparisonWaitMs,
  isWaitTimed,
  type MetadataImage,
  type PartitionChange,
  partitionOf,
} from '@ottla/metadata-core';
import { comparisonCheckMs } from '../limits.ts';

interface ComparisonWaitsOptions {
  readonly platform: { readonly timers: Timers; readonly clock: Clock; readonly logger: Logger };
  readonly image: () => MetadataImage;
  /** Never rejects. */
  readonly submit: (command: CompareLogs) => Promise<unknown>;
}

interface Wait {
  readonly topicId: TopicId;
  readonly topic: string;
  readonly partition: PartitionIndex;
  /** Monotonic time. Undefined while the wait has no limit. */
  sinceMs?: number | undefined;
}

export class ComparisonWaits {
  readonly #options: ComparisonWaitsOptions;
  readonly #waits = new Map<string, Wait>();
  readonly #checks: Repeater;

  constructor(options: ComparisonWaitsOptions) {
    this.#options = options;
    this.#checks = repeat(options.platform.timers, untilWoken, () => this.#check());
  }

  /** This node has become the metadata leader. */
  begin(): void {
    for (const { id, name, partitions } of this.#options.image().topics.values())
      for (const [index, { comparison }] of partitions.entries())
        if (comparison !== undefined) this.#add({ topicId: id, topic: name, partition: index as PartitionIndex });
  }

  end(): void {
    this.#checks.reschedule(untilWoken);
    this.#waits.clear();
  }

  /** Call it only between `begin` and `end`. */
  follow(changes: readonly PartitionChange[]): void {
    for (const { topicId, topicName: topic, index: partition, before, after } of changes) {
      const isNew = before?.comparison === undefined || before.leaderEpoch !== after?.leaderEpoch;
      if (after?.comparison !== undefined && isNew) this.#add({ topicId, topic, partition });
    }
    const ended = changes.filter(({ before, after }) => before?.comparison !== undefined && (after?.leader ?? -1) >= 0);
    const [first] = ended;
    if (first === undefined) return;
    this.#options.platform.logger.info('partitions.logs_compared', {
      count: ended.length,
      first: { topic: first.topicName, partition: first.index, leader: first.after?.leader ?? -1 },
    });
  }

  #add(wait: Wait): void {
    this.#waits.set(`${wait.topicId}/${wait.partition}`, wait);
    this.#checks.wake(comparisonCheckMs);
  }

  /** Forgets the comparisons that have ended, starts the clock of those whose wait now has a limit, and times out the overdue ones. */
  #check(): void {
    const { platform, submit } = this.#options;
    const image = this.#options.image();
    const nowMs = platform.clock.monotonicMs();
    const waitMs = comparisonWaitMs(image);
    const steps: ComparisonStep[] = [];
    const begun = [];
    for (const [key, wait] of this.#waits) {
      const { topicId, topic, partition } = wait;
      const state = partitionOf(image, topicId, partition);
      if (state?.comparison === undefined) this.#waits.delete(key);
      else if (!isWaitTimed(state, image.brokers)) wait.sinceMs = undefined;
      else if (wait.sinceMs === undefined) {
        wait.sinceMs = nowMs;
        begun.push({ topic, partition, awaited: awaitedReplicas(state, image.brokers) });
      } else if (nowMs - wait.sinceMs >= waitMs)
        steps.push({ topicId, partition, leaderEpoch: state.leaderEpoch, step: 'timeOut' });
    }
    const [first] = begun;
    if (first !== undefined)
      platform.logger.warn('partitions.await_replicas', { count: begun.length, first, waitMs, hint });
    if (steps.length > 0) void submit({ kind: 'compareLogs', steps: steps.slice(0, comparisonStepsMax) });
    if (this.#waits.size > 0) this.#checks.wake(comparisonCheckMs);
  }
}

const hint =
  'the last in-sync replica may have lost records; start the awaited brokers, or let the most complete of the other replicas lead with "ottla topic elect-leaders TOPIC --unclean"';
