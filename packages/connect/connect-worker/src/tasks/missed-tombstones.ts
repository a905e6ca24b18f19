/** Finds the partitions in which compaction has removed a tombstone before a sink has read it. Its target then keeps a deleted key. */
import type { OffsetQuestion } from '@ottla/admin';
import { hasError, within } from '@ottla/client-core';
import type { TopicPartition } from '@ottla/connect';
import { topicCheckMs } from '../limits.ts';
import { type ReadHistory, withRemovedTombstones } from './missed-records.ts';
import type { TaskRun } from './task-run.ts';

/** The default of `delete.retention.ms`, for a sink that lacks the right to read the configs of its topic. */
const usualRetentionMs = 86_400_000;

export interface ReadPartition extends TopicPartition {
  readonly offset: number | undefined;
  /** Where the task has begun to read, until that is checked. 0 if the sink has no earlier records. */
  uncheckedOffset: number | undefined;
  history: ReadHistory;
}

/** Records removed tombstones in each `history`, and returns the changed partitions. One without a response waits for the next call. */
export async function checkTombstones<Read extends ReadPartition>(
  run: TaskRun,
  partitions: readonly Read[],
): Promise<readonly Read[]> {
  const removedEnds = await offsetsOf(run, partitions, 'removedTombstonesEnd');
  const beginning = partitions.filter((one) => one.uncheckedOffset === 0 && (removedEnds.get(one) ?? -1) >= 0);
  const ends = await offsetsOf(run, beginning, 'latest');
  const changed: Read[] = [];
  for (const [one, removedEnd] of removedEnds) {
    const readEnd = one.uncheckedOffset ?? one.offset ?? Infinity;
    const wallMs = run.context.clock.wallMs();
    if (beginning.includes(one)) {
      const firstReadEnd = ends.get(one);
      if (firstReadEnd === undefined) continue;
      one.history = { ...one.history, tombstonesEnd: removedEnd, firstReadAtMs: wallMs, firstReadEnd };
      changed.push(one);
    } else if (removedEnd > Math.max(readEnd, one.history.tombstonesEnd)) {
      // A rebalance waits for this check.
      const asked = tombstoneRetentionMsOf(run, one.topic);
      const retentionMs = await within(run.context.timers, topicCheckMs, asked, () => undefined);
      if (retentionMs === undefined) continue;
      one.history = withRemovedTombstones(one.history, { removedEnd, retentionMs }, wallMs);
      changed.push(one);
    }
    one.uncheckedOffset = undefined;
  }
  return changed;
}

/** The topic's `delete.retention.ms`; undefined if the cluster does not respond. */
async function tombstoneRetentionMsOf(run: TaskRun, name: string): Promise<number | undefined> {
  try {
    const [config] = await run.spec.runtime.admin.describeConfigs({ type: 'topic', name }, ['delete.retention.ms']);
    return Number(config?.value ?? usualRetentionMs);
  } catch (error) {
    if (!hasError(error, 'TOPIC_AUTHORIZATION_FAILED')) return undefined;
    run.context.logger.warn('connect.tombstones.unchecked', {
      reason: `Compaction has removed unread tombstones of ${name}. The sink may not read delete.retention.ms, and assumes one day. If it is shorter, the sink may keep deleted keys.`,
      remedy: 'Grant the worker describe-configs on the topic.',
    });
    return usualRetentionMs;
  }
}

async function offsetsOf<Read extends ReadPartition>(
  run: TaskRun,
  partitions: readonly Read[],
  at: OffsetQuestion,
): Promise<ReadonlyMap<Read, number>> {
  if (partitions.length === 0) return new Map();
  const topicPartitions = partitions.map(({ topic, partition }) => ({ topic, partition }));
  const asked = run.spec.runtime.admin.listOffsetsEach(topicPartitions, at, topicCheckMs);
  const offsets = new Map<Read, number>();
  // Errors are ignored here, because the consumer meets and reports them too.
  for (const [index, outcome] of (await Promise.allSettled(asked)).entries())
    if (outcome.status === 'fulfilled') offsets.set(partitions[index] as Read, outcome.value.offset);
  return offsets;
}
