import { expiryMs, type Offset, type Repeater, repeat, untilWoken } from '@ottla/base';
import { isHidden, type Partition } from '@ottla/partitions';
import { shareRulesOf } from '../groups/share-rules.ts';
import type { SessionHost } from './queue-session.ts';
import { listShares } from './queue-store.ts';
import { waitsForFirstGroup } from './queue-topics.ts';

/**
 * Tells the logs of jobs and dead letters how far all share groups have finished them. Only leaders are told;
 * followers delete what their leader has deleted. While a coordinator does not respond, the offsets stay. The timer
 * ends if this node has no such topic.
 */
export class QueueRetention {
  readonly #context: SessionHost;
  readonly #checks: Repeater;

  constructor(context: SessionHost) {
    this.#context = context;
    this.#checks = repeat(context.timers, untilWoken, () => this.#check());
  }

  /** Partitions were opened, or configs have changed. */
  watch(): void {
    this.#checks.wake(this.#context.retentionCheckIntervalMs);
  }

  close(): void {
    this.#checks.stop();
  }

  async #check(): Promise<void> {
    const keeping = [...this.#context.partitions].filter(({ log }) => log.settings.keepsUnfinished === true);
    const led = keeping.filter(({ isLeader }) => isLeader);
    // Reset the offset of the other logs. A group may be added or rewound meanwhile, and a stale offset would later delete unfinished jobs.
    for (const { log, isLeader } of this.#context.partitions)
      if (!isLeader || log.settings.keepsUnfinished !== true) log.noteFinished(0 as Offset);
    if (led.length > 0) await this.#release(led);
    if (keeping.length > 0) this.watch();
  }

  async #release(partitions: readonly Partition[]): Promise<void> {
    const shares = await listShares(this.#context);
    if (typeof shares === 'number') return;
    const byTopic = new Map<string, typeof shares>();
    for (const share of shares) byTopic.set(share.topicId, [...(byTopic.get(share.topicId) ?? []), share]);
    for (const partition of partitions) {
      const { topicName, topicId, index, log, highWatermark } = partition;
      const withoutGroups = waitsForFirstGroup(this.#context, topicName) ? 0 : highWatermark;
      const offsets = byTopic.get(topicId)?.map(({ groupId, keptOffsets, busyPartitions }) => {
        // A queue with results is stored as busy.
        const completedOffset = busyPartitions.includes(index) ? this.#firstCompleted(groupId, partition) : Infinity;
        return Math.min(keptOffsets[index] ?? 0, completedOffset);
      });
      log.noteFinished(Math.min(...(offsets ?? [withoutGroups])) as Offset);
    }
  }

  /**
   * The first completed job that the log must keep; Infinity if none. For a listed job, `retention.ms` counts from its completion.
   * Otherwise, with a retention of one day, a job that was delayed by three days would lose its data right after its run.
   * `retention.bytes` protects the disk, so it takes precedence.
   */
  #firstCompleted(groupId: string, partition: Partition): number {
    const context = this.#context;
    const { log } = partition;
    const { retentionMs, retentionBytes } = log.settings;
    if (retentionMs < 0 || isHidden(partition) || shareRulesOf(context, groupId).resultsMs === 0) return Infinity;
    const core = partition.isLeader ? context.queueOf(groupId, partition).core : undefined;
    // Nothing is deleted until a later check finds the queue loaded.
    if (core === undefined) return 0;
    const offset = Math.min(core.jobs.firstCompletedSince(expiryMs(context.clock) - retentionMs), log.endOffset);
    return retentionBytes >= 0 && log.sizeFrom(offset) > retentionBytes ? Infinity : offset;
  }
}
