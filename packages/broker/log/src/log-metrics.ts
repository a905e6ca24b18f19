/** Disk metrics: the duration and size of writes and syncs. All logs share them. */
import { type Count, type Counter, type Distribution, declareValue, type Metrics, silentMetrics } from '@ottla/base';

const diskSeconds = [0.00005, 0.0001, 0.00025, 0.0005, 0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 5];
const groupBytes = [1024, 4096, 16_384, 65_536, 262_144, 1_048_576, 4_194_304, 16_777_216];
const groupRecords = [1, 2, 5, 10, 50, 100, 500, 1000, 5000, 10_000, 50_000, 100_000];

/** The metrics, resolved once. Times are in seconds. */
export interface LogMetrics {
  readonly write: Distribution;
  readonly sync: Distribution;
  readonly groupBytes: Distribution;
  readonly groupRecords: Distribution;
  readonly readsFromTail: Count;
  readonly readsFromFiles: Count;
  readonly sendfileBytes: Count;
  readonly deletedOffsets: Counter;
  readonly flawedBatches: Counter;
  readonly compaction: CompactionMetrics;
  readonly journalWriteBytes: Distribution;
  readonly journalFullSeconds: Count;
}

/** The metrics of compaction. */
export interface CompactionMetrics {
  readonly completed: Count;
  readonly failed: Count;
  readonly readBytes: Count;
  readonly writtenBytes: Count;
  /** Removed records without a key. */
  readonly keyless: Count;
}

export function createLogMetrics(metrics: Metrics = silentMetrics): LogMetrics {
  const histogram = (name: string, help: string, buckets: readonly number[]): Distribution =>
    metrics.histogram({ name, help, buckets }).with({});
  const reads = metrics.counter({
    name: 'ottla_log_reads_total',
    help: 'Log reads, by where the data came from: the tail cache or files.',
    labels: ['from'],
  });
  return {
    write: histogram(
      'ottla_log_write_seconds',
      'Duration of one write to a segment file: one group of appends, or several that are already in the journal.',
      diskSeconds,
    ),
    sync: histogram(
      'ottla_log_sync_seconds',
      'Duration of one sync of a log, which makes a group of appends durable.',
      diskSeconds,
    ),
    groupBytes: histogram(
      'ottla_log_group_bytes',
      'Bytes in one group of appends, which are written and synced together.',
      groupBytes,
    ),
    groupRecords: histogram(
      'ottla_log_group_records',
      'Records in one group of appends, which are written and synced together.',
      groupRecords,
    ),
    readsFromTail: reads.with({ from: 'tail' }),
    readsFromFiles: reads.with({ from: 'files' }),
    sendfileBytes: metrics.counter({
      name: 'ottla_log_sendfile_bytes_total',
      help: 'Bytes of batches sent from segment files to Kafka clients with sendfile (zero-copy).',
    }),
    deletedOffsets: metrics.counter({
      name: 'ottla_log_deleted_offsets_total',
      help: 'Offsets deleted from the start of partitions, by reason. The `start` label is `log` for the log itself, and `files` for the local files of a tiered partition.',
      labels: ['start', 'reason'],
    }),
    flawedBatches: metrics.counter({
      name: 'ottla_log_flawed_batches_total',
      help: 'Stored batches with a flaw: `unreadable`, or `wrong_time` (the maximum timestamp in the batch header is wrong). A batch may be counted again after a restart.',
      labels: ['flaw'],
    }),
    compaction: createCompactionMetrics(metrics),
    journalWriteBytes: histogram(
      'ottla_log_journal_write_bytes',
      'Bytes of one synced write to the journal, which combines small appends from all logs.',
      groupBytes,
    ),
    journalFullSeconds: metrics.counter({
      name: 'ottla_log_journal_full_seconds_total',
      help: 'Time that appends spent waiting because the journal was full. It grows when the segments are written more slowly than the journal.',
    }),
  };
}

function createCompactionMetrics(metrics: Metrics): CompactionMetrics {
  const single = (name: string, help: string): Count => metrics.counter({ name, help });
  const runs = metrics.counter({
    name: 'ottla_log_compactions_total',
    help: 'Compaction runs on individual logs, by outcome. A failed run is retried after a minute.',
    labels: ['outcome'],
  });
  return {
    completed: runs.with({ outcome: 'completed' }),
    failed: runs.with({ outcome: 'failed' }),
    readBytes: single('ottla_log_compaction_read_bytes_total', 'Bytes of segments that compaction has read.'),
    writtenBytes: single('ottla_log_compaction_written_bytes_total', 'Bytes that compaction has written.'),
    keyless: single(
      'ottla_log_compaction_keyless_records_total',
      'Records without a key that compaction has removed. They were written before compaction was enabled for the topic.',
    ),
  };
}

/** Declares the sizes of the caches of all logs. */
export function declareCaches(metrics: Metrics, shared: MeasuredCaches, tailBytesMax: number): void {
  const single = (name: string, help: string, read: () => number): void => declareValue(metrics, name, help, read);
  single('ottla_tail_cache_bytes', 'Recently appended bytes kept for readers.', () => shared.tailBudget.bytes);
  single('ottla_tail_cache_max_bytes', 'The upper limit for ottla_tail_cache_bytes.', () => tailBytesMax);
  single(
    'ottla_log_sending_files',
    'Segment files that stay open until clients have read their responses.',
    () => shared.filePool.lentCount,
  );
  single(
    'ottla_index_cache_bytes',
    'Memory used by the cached indexes of closed segments.',
    () => shared.indexCache.bytes,
  );
  single(
    'ottla_log_compaction_failing_partitions',
    'Partitions whose last compaction failed.',
    () => shared.totals.failingCompactions,
  );
}

interface MeasuredCaches {
  readonly tailBudget: { readonly bytes: number };
  readonly indexCache: { readonly bytes: number };
  readonly filePool: { readonly lentCount: number };
  readonly totals: { readonly failingCompactions: number };
}
