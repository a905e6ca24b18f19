/** The metrics of an instance, and their text for Prometheus. */
import { metricFamiliesText } from '@ottla/client-core';
import type { StreamsCounts } from './runtime/parts.ts';

/** A task of this instance. */
export interface TaskStatus {
  /** The task's stage, as shown by `Topology.describe`. */
  readonly stage: number;
  readonly partition: number;
  readonly state: 'restoring' | 'running';
  /**
   * The number of offsets left to read: in the task's changelogs while it is restoring, and otherwise in its inputs,
   * from the first record that waits for a call of `mapAsync`. Undefined if not known yet.
   */
  readonly lag: number | undefined;
}

export interface StreamsMetrics extends Readonly<StreamsCounts> {
  readonly tasks: readonly TaskStatus[];
  /** The changelog partitions of which this instance keeps a standby copy. */
  readonly standbys: readonly { readonly topic: string; readonly partition: number }[];
}

const counters: Readonly<Record<keyof StreamsCounts, readonly [name: string, help: string]>> = {
  processed: ['records_processed', 'Records read from input and repartition topics.'],
  late: ['records_late', 'Records that came after their windows had closed.'],
  dropped: ['records_dropped', 'Records without the key or value that an operator needs.'],
  ahead: ['records_ahead', 'Input records whose time is too far ahead of the clock to advance event time.'],
  misplaced: [
    'records_misplaced',
    'Input records of an operator with state that are not in the partition of their key.',
  ],
  lossy: ['records_lossy', 'Always 0. A key or value that JSON cannot hold fails its record.'],
  missed: ['records_missed', 'Offsets of input topics that were deleted before they were read.'],
  unmatched: ['records_unmatched', 'Records of a stream for which a join with a table found no row.'],
  failed: ['records_failed', 'Records whose decoding, function or encoding has thrown.'],
  written: ['records_written', 'Records written to output, repartition and dead-letter topics.'],
  restored: ['records_restored', 'Records read from changelogs and the topics of global tables.'],
  commits: ['commits', 'Commits of results, state and offsets.'],
  rejoins: ['rejoins', 'How often the instance has dropped its uncommitted work and joined again.'],
};

export function prometheusText(applicationId: string, metrics: StreamsMetrics): string {
  const { tasks, standbys } = metrics;
  return metricFamiliesText('ottla_streams_', { application: applicationId }, [
    ...Object.entries(counters).map(([field, [name, help]]) => ({
      name: `${name}_total`,
      help,
      samples: [{ value: metrics[field as keyof StreamsCounts] }],
    })),
    {
      name: 'tasks',
      help: 'The tasks of the instance.',
      samples: ['restoring', 'running'].map((state) => ({
        labels: { state },
        value: tasks.filter((task) => task.state === state).length,
      })),
    },
    {
      name: 'task_lag',
      help: 'The offsets that a task has left: of its changelogs while it restores, else of its inputs.',
      samples: tasks.flatMap(({ stage, partition, state, lag }) =>
        lag === undefined ? [] : [{ labels: { stage, partition, state }, value: lag }],
      ),
    },
    {
      name: 'standbys',
      help: 'The changelog partitions of which the instance keeps a copy.',
      samples: [{ value: standbys.length }],
    },
  ]);
}
