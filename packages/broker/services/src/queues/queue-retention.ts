import { expiryMs, type Offset, type Repeater, repeat, untilWoken } from '@ottla/base';
import { isHidden, type Partition } from '@ottla/partitions';
import { shareRulesOf } from '../groups/share-rules.ts';
import type { SessionHost } from './queue-session.ts';
import { listShares } from './queue-store.ts';
import { waitsForFirstGroup } from './queue-topics.ts';

/**
 * Keeps retention from deleting jobs and dead letters that a share group still needs. At each check, it tells each such log the lowest
 * offset that any group needs. Only leaders are told; followers delete what their leader has deleted. While a coordinator does not
 * respond, the logs keep their last offsets. The checks stop if this node has no such topic.
 */
export class QueueRetention {
  readonly #context: SessionHost;
  readonly #checks: Repeater;

  constructor(context: SessionHost) {
    this.#context = context;
    this.#checks = repeat(context.timers, untilWoken, () => this.#check());
  }

  /** Schedules a check. Called when partitions were opened, or configs have changed. */
  watch(): void {
    this.#checks.wake(this.#context.retentionCheckIntervalMs);
  }

  close(): void {
    this.#checks.stop();
  }

  async #check(): Promise<void> {
    const keepingUnfinished = [...this.#context.partitions].filter(({ log }) => log.settings.keepsUnfinished === true);
    const led = keepingUnfinished.filter(({ isLeader }) => isLeader);
    // Reset the offset of the other logs. A group may be added or rewound meanwhile, and a stale offset would later delete unfinished jobs.
    for (const { log, isLeader } of this.#context.partitions)
      if (!isLeader || log.settings.keepsUnfinished !== true) log.noteFinished(0 as Offset);
    if (led.length > 0) await this.#reportFinishedOffsets(led);
    if (keepingUnfinished.length > 0) this.watch();
  }

  async #reportFinishedOffsets(partitions: readonly Partition[]): Promise<void> {
    const shares = await listShares(this.#context);
    // A number is an error code. Without the offsets of all groups, nothing more may be deleted.
    if (typeof shares === 'number') return;
    const byTopic = Map.groupBy(shares, ({ topicId }) => topicId);
    for (const partition of partitions) {
      const { topicName, topicId, index, log, highWatermark } = partition;
      // If no group reads the topic, either all records wait for the first group, or all count as finished.
      const offsetIfNoGroup = waitsForFirstGroup(this.#context, topicName) ? 0 : highWatermark;
      const offsets = byTopic.get(topicId)?.map(({ groupId, keptOffsets, busyPartitions }) => {
        // A queue that keeps completed jobs reports `isBusy` to its coordinator. Other queues have none, so they need not be loaded.
        const completedOffset = busyPartitions.includes(index)
          ? this.#firstCompletedToKeep(groupId, partition)
          : Infinity;
        return Math.min(keptOffsets[index] ?? 0, completedOffset);
      });
      log.noteFinished(Math.min(...(offsets ?? [offsetIfNoGroup])) as Offset);
    }
  }

  /**
   * The offset of the first completed job that the log must keep; Infinity if none. While the queue keeps a job in its list of completed
   * jobs, `retention.ms` counts from the job's completion. Otherwise, with a retention of one day, a job that was delayed by three days
   * would lose its data right after its run. `retention.bytes` protects the disk, so it takes precedence.
   */
  #firstCompletedToKeep(groupId: string, partition: Partition): number {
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
