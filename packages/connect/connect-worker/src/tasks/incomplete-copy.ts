/** Stops a sink whose copy would lack records, because retention has deleted them before it read them. */
import { counted } from '@ottla/base';
import { isUnauthorized } from '@ottla/client-core';
import { ConnectConfigError, type SinkTask, type TopicPartition } from '@ottla/connect';
import { causedByTopic, type TaskRun } from './task-run.ts';
import { rebuildCommandOf } from './topics.ts';

const withoutThem = 'To continue without those records, start the sink once with on.missed.records set to warn.';

export function failsOnMissed({ spec }: TaskRun, sink: SinkTask): boolean {
  return (spec.pipeline.common['on.missed.records'] ?? (sink.needsAllRecords === true ? 'fail' : 'warn')) === 'fail';
}

export function missedError(
  { spec }: TaskRun,
  { topic, partition }: TopicPartition,
  count: number,
): ConnectConfigError {
  const command = rebuildCommandOf(spec.runtime, spec.pipeline, topic);
  const repair =
    command === undefined
      ? 'Then empty the target, reset the offsets of the sink, and let the source publish its data again.'
      : `To fill the table from a new copy, run: ${command}`;
  return causedByTopic(
    topic,
    new ConnectConfigError(
      `The sink would lack up to ${counted(count, 'record')} of ${topic}, partition ${partition}, which were deleted before it had read them. ${withoutThem} Otherwise raise retention.ms of the topic. ${repair}`,
    ),
  );
}

/**
 * Throws if the default retention has deleted records of partitions that the sink has never read. A row that has not changed for seven
 * days would be missing from the copy. A topic with its own `retention.ms`, or with compaction, passes, since its owner chose that.
 */
export async function rejectExpiredTopics(run: TaskRun, partitions: readonly TopicPartition[]): Promise<void> {
  if (partitions.length === 0) return;
  const starts = await run.retrying(() => run.spec.runtime.admin.listOffsets(partitions, 'earliest'));
  const cut = partitions.filter((_, index) => (starts[index]?.offset ?? 0) > 0);
  for (const topic of new Set(cut.map((one) => one.topic)))
    if (!(await run.retrying(() => hasOwnCleanup(run, topic))))
      throw causedByTopic(
        topic,
        new ConnectConfigError(
          `The oldest records of ${topic} were deleted, so a new copy may lack rows. ${withoutThem} Otherwise run "ottla config set topic ${topic} retention.ms=-1", and let the source publish its data again, as with ottla connect snapshot. The sink needs the describeConfigs permission to see that config.`,
        ),
      );
}

async function hasOwnCleanup({ spec }: TaskRun, name: string): Promise<boolean> {
  const configs = await spec.runtime.admin
    .describeConfigs({ type: 'topic', name }, ['cleanup.policy', 'retention.ms'])
    .catch((error: unknown) => {
      if (!isUnauthorized(error)) throw error;
      return [];
    });
  return configs.some((config) =>
    config.name === 'retention.ms' ? config.source === 'topic' : config.value?.includes('compact') === true,
  );
}
