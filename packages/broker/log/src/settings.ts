import type { CodecId, Platform, Randomness } from '@ottla/base';

/**
 * When an append counts as durable: `group` after its sync, `os` (Kafka's behaviour) when the operating system has the
 * bytes.
 */
export type FlushPolicy = 'group' | 'os';

/**
 * The settings of a partition's log, with Kafka's names. Their defaults and bounds are defined with the topic settings.
 */
export interface LogSettings {
  /** `segment.bytes`: the maximum size of a segment. */
  readonly segmentBytes: number;
  /** `segment.ms`: the maximum age of the first append in a segment that still receives appends. */
  readonly segmentMs: number;
  /** `segment.index.bytes`: the maximum size of a segment's index. */
  readonly segmentIndexBytes: number;
  /** `index.interval.bytes`: the distance between two index entries, in bytes of the log. */
  readonly indexIntervalBytes: number;
  /** `retention.ms`; -1: no limit. */
  readonly retentionMs: number;
  /**
   * `log.retention.check.interval.ms`: a file whose records the bucket has is not deleted for its age within this time after its last
   * append, or within `local.retention.ms` if that is shorter.
   */
  readonly retentionCheckIntervalMs: number;
  /** `retention.bytes`; -1: no limit. */
  readonly retentionBytes: number;
  /** In a standby cluster, by partition: the offset of the recovery point, to which a failover truncates even committed records. */
  readonly pointEnds?: readonly number[] | undefined;
  /** `key.index.enable`. The owner of the log keeps a `KeyIndex` then. Default: false. */
  readonly indexesKeys?: boolean;
  /** `retention.keep.unfinished`: retention deletes only below the offset of `PartitionLog.noteFinished`. Default: false. */
  readonly keepsUnfinished?: boolean;
  /**
   * Set with `remote.storage.enable`. These limits, from `local.retention.*`, apply to the files whose records the bucket has.
   */
  readonly tiers?: (Pick<LogSettings, 'retentionMs' | 'retentionBytes'> & { readonly uploads: boolean }) | undefined;
  /** `max.message.bytes`: the largest batch that a client may append. */
  readonly maxMessageBytes: number;
  /** `compression.type`: the codec in which a leader stores batches; undefined keeps the producer's codec. */
  readonly compressionCodec: CodecId | undefined;
  /** `batch.validation=relaxed`: a leader stores a compressed batch unopened if its header is plausible. Default: false. */
  readonly trustsProducers?: boolean;
  /** `message.timestamp.type`. */
  readonly messageTimestampType: 'CreateTime' | 'LogAppendTime';
  /** `message.timestamp.before.max.ms`: how far a timestamp may lie in the past. */
  readonly messageTimestampBeforeMaxMs: number;
  /** `message.timestamp.after.max.ms`: how far a timestamp may lie in the future. */
  readonly messageTimestampAfterMaxMs: number;
  /** `flush.policy`. */
  readonly flushPolicy: FlushPolicy;
  /**
   * `flush.messages`: with policy `os`, sync after this many records. `Number.MAX_SAFE_INTEGER`: the operating system
   * decides.
   */
  readonly flushMessages: number;
  /** `flush.ms`: with policy `os`, sync after this time. `Number.MAX_SAFE_INTEGER`: the operating system decides. */
  readonly flushMs: number;
  /**
   * `file.delete.delay.ms`: how long a deleted file is kept with the suffix `.deleted`, for reads that still use it.
   */
  readonly fileDeleteDelayMs: number;
  /** `producer.id.expiration.ms`: the state of a producer is removed after this time without a write. */
  readonly producerIdExpirationMs: number;
  /** Whether `cleanup.policy` contains `compact`. Gaps between offsets are then normal. */
  readonly compacted: boolean;
  /** Whether each new leader replays the whole log, as coordinators do. Compaction then does not wait for a full segment. Default: false. */
  readonly isReplayed?: boolean;
  /** `min.cleanable.dirty.ratio`: the share of uncompacted bytes from which a log is compacted. */
  readonly minCleanableDirtyRatio: number;
  /** `min.compaction.lag.ms`: how long a record stays uncompacted at least. */
  readonly minCompactionLagMs: number;
  /** `max.compaction.lag.ms`: how long a record may stay uncompacted, even if the ratio is not reached. */
  readonly maxCompactionLagMs: number;
  /** `delete.retention.ms`: how long tombstones and transaction markers stay after compaction could remove them. */
  readonly deleteRetentionMs: number;
}

/** Kafka's defaults. */
export const defaultLogSettings: LogSettings = Object.freeze({
  segmentBytes: 1024 * 1024 * 1024,
  segmentMs: 7 * 24 * 3_600_000,
  segmentIndexBytes: 10 * 1024 * 1024,
  indexIntervalBytes: 4096,
  retentionMs: 7 * 24 * 3_600_000,
  retentionCheckIntervalMs: 300_000,
  retentionBytes: -1,
  maxMessageBytes: 1_048_588,
  compressionCodec: undefined,
  messageTimestampType: 'CreateTime',
  messageTimestampBeforeMaxMs: Number.MAX_SAFE_INTEGER,
  messageTimestampAfterMaxMs: 3_600_000,
  flushPolicy: 'group',
  flushMessages: Number.MAX_SAFE_INTEGER,
  flushMs: Number.MAX_SAFE_INTEGER,
  fileDeleteDelayMs: 60_000,
  producerIdExpirationMs: 86_400_000,
  compacted: false,
  minCleanableDirtyRatio: 0.5,
  minCompactionLagMs: 0,
  maxCompactionLagMs: Number.MAX_SAFE_INTEGER,
  deleteRetentionMs: 86_400_000,
});

/** The options of the journal, a write-ahead log in which small appends of all logs share one sync. */
export interface JournalOptions {
  /** The size to which both files together may grow. */
  readonly bytes: number;
  /** The memory for bytes that are in the journal, but not yet in their segments. At the limit, appends wait. */
  readonly heldBytesMax: number;
  readonly randomness: Randomness;
  /** Whether the files may be created: true once no rollback is possible to a version that does not know them. */
  readonly isAllowed: () => boolean;
  /** Another directory for the files, as an absolute path. Files that are created before it is allowed lie beside the logs. */
  readonly ownDirectory?: { readonly path: string; readonly isAllowed: () => boolean } | undefined;
}

/** The ports that a log works through. */
export type LogPorts = Pick<
  Platform,
  'files' | 'buffers' | 'clock' | 'timers' | 'crc32c' | 'compression' | 'workerPool' | 'logger'
>;

/** The volume of the logs, as the node has last measured it. */
export interface LogVolume {
  /** Whether space is short. Retention then deletes parts of segments too, and deleted files are removed without delay. */
  readonly isShort: boolean;
  readonly freeBytes: number;
  /** Frees a little space, for the small writes with which a deletion begins. */
  makeRoom(): Promise<void>;
}

/** A failure of the journal: the name under which it was logged (`journal.<event>`), and its reason. */
export interface JournalProblem {
  readonly event: 'not_created' | 'failed' | 'stuck';
  readonly reason: string;
}
