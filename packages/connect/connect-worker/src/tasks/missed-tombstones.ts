/** Finds the partitions in which compaction has removed a tombstone before a sink has read it. Its target then keeps a deleted key. */
import type { OffsetQuestion } from '@ottla/admin';
import { OttlaClientError } from '@ottla/client-core';
import type { TopicPartition } from '@ottla/connect';
import { topicCheckMs } from '../limits.ts';
import type { ReadHistory } from './missed-records.ts';
import type { TaskRun } from './task-run.ts';

export interface ReadPartition extends TopicPartition {
  readonly offset: number | undefined;
  /** Where the task has begun to read, until that is checked. 0 if the sink has no earlier records. */
  uncheckedOffset: number | undefined;
  history: ReadHistory;
}

/** Changes the histories, and returns the partitions that have a new one. A partition whose leader does not answer waits for the next call. */
export async function checkTombstones<Read extends ReadPartition>(
  run: TaskRun,
  partitions: readonly Read[],
): Promise<readonly Read[]> {
  const removedEnds = await offsetsOf(run, partitions, 'removedTombstonesEnd');
  const beginning = partitions.filter((one) => one.uncheckedOffset === 0 && (removedEnds.get(one) ?? -1) >= 0);
  const ends = await offsetsOf(run, beginning, 'latest');
  const changed: Read[] = [];
  for (const [one, removedEnd] of removedEnds) {
    const { history } = one;
    const readEnd = one.uncheckedOffset ?? one.offset ?? Infinity;
    if (beginning.includes(one)) {
      // The values of a key go `delete.retention.ms` before its tombstone, so a new sink needs no tombstone that goes during its first read.
      const tombstonesEnd = ends.get(one);
      if (tombstonesEnd === undefined) continue;
      one.history = { ...history, tombstonesEnd };
    } else if (removedEnd > Math.max(readEnd, history.tombstonesEnd))
      one.history = { ...history, tombstonesEnd: removedEnd, tombstonesMissedAtMs: run.context.clock.wallMs() };
    one.uncheckedOffset = undefined;
    if (one.history !== history) changed.push(one);
  }
  return changed;
}

async function offsetsOf<Read extends ReadPartition>(
  run: TaskRun,
  partitions: readonly Read[],
  at: OffsetQuestion,
): Promise<ReadonlyMap<Read, number>> {
  if (partitions.length === 0) return new Map();
  const places = partitions.map(({ topic, partition }) => ({ topic, partition }));
  const asked = run.spec.runtime.admin.listOffsetsEach(places, at, topicCheckMs);
  const offsets = await Promise.all(asked.map((answer) => answer.then(({ offset }) => offset, offsetAfter)));
  return new Map(
    partitions.flatMap((one, index) => {
      const offset = offsets[index];
      return offset === undefined ? [] : [[one, offset] as const];
    }),
  );
}

/** A broker of 0.5.0 does not know the question. The consumer reports other errors, because it meets them too. */
function offsetAfter(error: unknown): number | undefined {
  return error instanceof OttlaClientError && error.kafkaError === 'INVALID_REQUEST' ? -1 : undefined;
}
