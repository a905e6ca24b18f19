import type { Metrics } from '@ottla/base';
import type { CopyContext, PartitionCopier } from './partition-copier.ts';

/** Declares the metrics of the mirror partitions that this broker leads. Returns the counters of a mirror. */
export function declareMirrorMetrics(
  metrics: Metrics,
  copiers: () => Iterable<PartitionCopier>,
): CopyContext['countersOf'] {
  const byTopic = (name: string, help: string, fold: (value: number, copier: PartitionCopier) => number): void =>
    metrics.reading({ name, help, labels: ['link', 'topic'] }, (report) => {
      const topics = new Map<string, { readonly link: string; readonly value: number }>();
      for (const copier of copiers()) {
        const { topicName } = copier.partition;
        topics.set(topicName, { link: copier.link, value: fold(topics.get(topicName)?.value ?? 0, copier) });
      }
      for (const [topic, { link, value }] of topics) report(value, link, topic);
    });
  byTopic(
    'ottla_mirror_lag_records',
    'Offsets not yet copied to the mirror partitions led by this broker, as of the last response from the source.',
    (sum, { lag, partition }) => sum + Math.max(0, lag.records(partition.highWatermark)),
  );
  byTopic(
    'ottla_mirror_lag_seconds',
    'Replication lag of the mirror partitions led by this broker. It grows while the mirror is paused or disconnected.',
    (most, { lagMs }) => Math.max(most, lagMs / 1000),
  );
  byTopic(
    'ottla_mirror_stalled_partitions',
    'Mirror partitions led by this broker that are stopped or failing. "ottla mirror status" gives the reasons.',
    (sum, { problem }) => sum + Number(problem !== ''),
  );
  const labels = ['link'] as const;
  const bytes = metrics.counter({
    name: 'ottla_mirror_bytes_total',
    help: 'Bytes of batches copied from the source.',
    labels,
  });
  const skipped = metrics.counter({
    name: 'ottla_mirror_skipped_offsets_total',
    help: 'Offsets that the source deleted before they were copied.',
    labels,
  });
  return (link) => ({ bytes: bytes.with({ link }), skippedOffsets: skipped.with({ link }) });
}
