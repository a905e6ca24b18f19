import type { LeaderEpoch, Offset, PartitionIndex, TopicId } from '@ottla/base';
import type { Advance, DeletionFacts, DeletionRequest, LogOwner } from './deletion/facts.ts';
import type { AppendOptions, AppendOutcome } from './outcomes/append-outcome.ts';
import type { FlawedBatch, FoundDamage, LogDamage, LogRepair } from './outcomes/log-damage.ts';
import type {
  AbortedTransaction,
  EpochEnd,
  ProducerDescription,
  ReadOutcome,
  ReadRequest,
  TimestampedOffset,
} from './outcomes/read-outcome.ts';
import type { LogHistory } from './segments/log-history.ts';
import type { LogSettings } from './settings.ts';

/**
 * Receives the results of appends. Each log has one listener. Its methods are called one at a time, and never during a
 * call to the log.
 */
export interface LogListener {
  /**
   * Everything below `endOffset` is durable according to the flush policy. `endOffset` decreases only after a truncation
   * (`truncateTo`, `startAt`). From the call on, nothing that the truncation removes is reported.
   */
  onDurable(endOffset: Offset): void;
  /**
   * Everything below `endOffset` was written, though maybe not synced, and can be read. `endOffset` decreases only
   * after `onRolledBack`.
   */
  onWritten?(endOffset: Offset): void;
  /**
   * The volume was full, or the log was truncated. Appends from `endOffset` on are removed, and their offsets will be
   * used again. Requests that wait for a higher offset get a retriable error.
   */
  onRolledBack(endOffset: Offset, error: Error): void;
  /**
   * The log has stopped. For appends above `endOffset` (the durable end) the outcome is unknown, and requests that wait
   * for them get an error. Further appends are refused. Durable records can still be read.
   */
  onFailed(endOffset: Offset, error: Error): void;
  /** A read has found a damaged batch, or a file that is missing or unreadable. Reported for each such read. */
  onDamaged?(found?: FoundDamage): void;
}

/**
 * `open`: accepts appends. `noSpace`: waits for free space. `failed`: stopped after a failed write or sync. `closed`:
 * closed.
 */
export type LogState = 'open' | 'noSpace' | 'failed' | 'closed';

/** The state of a log, for people, metrics and background work. */
export interface LogDescription {
  readonly state: LogState;
  readonly endOffset: Offset;
  readonly durableEndOffset: Offset;
  readonly recoveryOffset: Offset;
  readonly sizeBytes: number;
  readonly segmentCount: number;
  /** Queued bytes that are not durable. */
  readonly pendingBytes: number;
  readonly tailCacheBytes: number;
  readonly directory: string;
  /** The last repairs, the oldest first. */
  readonly repairs: readonly LogRepair[];
  /** The headers of batches below this offset may state a lower timestamp than their records have. */
  readonly recordTimesFrom: Offset;
}

/** The idempotent and transactional producers of a log. Methods that take a batch need only its header. */
export interface LogProducers {
  /** The producers that the log remembers. */
  readonly count: number;
  /** Whether no batch of this log has ever had a producer id, and none is missing. */
  readonly isBlank: boolean;
  /** The first offset of the oldest transaction without a marker. */
  readonly firstOpenTransaction: number | undefined;
  /** Wall time at which this replica appended the first batch of the oldest open transaction. It outlasts a restart. */
  readonly firstOpenTransactionMs: number | undefined;
  /** A client's batch was rejected before `append`. Later batches of the same producer are then refused until this one is sent again. */
  noteRefused(batch: Uint8Array): void;
  /** Whether `append` would find that an idempotent producer has sent this batch before. */
  isRepeated(batch: Uint8Array): boolean;
  /** Rises by one with each marker that is appended. It may begin again after a restart or a truncation. */
  readonly markerCount: number;
  /** Whether the transaction of a producer's record at this offset has no marker below the high watermark. Only for leaders. */
  isUndecided(producerId: number, offset: number, highWatermark: number): boolean;
  describe(): readonly ProducerDescription[];
  /** Undefined if the log has no state of this producer. */
  describeOne(producerId: number): ProducerDescription | undefined;
}

/**
 * The log of one partition.
 *
 * INV-PLOG-1: startOffset <= durableEndOffset <= writtenEndOffset <= endOffset.
 */
export interface PartitionLog {
  readonly topicId: TopicId;
  readonly partition: PartitionIndex;
  readonly state: LogState;
  /** Damage that needs a copy from another replica. It survives restarts, and ends when the affected records are deleted. */
  readonly damage: LogDamage | undefined;
  /** The batches found since the log was opened whose records do not match their header, by offset. Some may be deleted by now. */
  readonly flawedBatches: readonly FlawedBatch[];
  /** While the volume is short of space: bytes of deleted records that are freed only when those up to `endOffset` are deleted too. */
  readonly unfreed: { readonly bytes: number; readonly endOffset: number } | undefined;
  /** The size of the deleted and replaced segments that wait for `file.delete.delay.ms`. */
  readonly deletedFileBytes: number;
  /** The first offset that can be read (Kafka's log start offset). */
  readonly startOffset: Offset;
  /** One after the last appended record, durable or not (Kafka's log end offset). */
  readonly endOffset: Offset;
  /** One after the last record that was written, synced or not. Reads return nothing above it. */
  readonly writtenEndOffset: Offset;
  /** One after the last record that is durable by the flush policy. */
  readonly durableEndOffset: Offset;
  /**
   * The largest known offset below which every record is committed (see `noteHighWatermark`). After a restart it can be
   * lower than before, but never above what was committed.
   */
  readonly highWatermark: Offset;
  /**
   * The end of the last tombstone that compaction has removed because of its age, here or on an earlier leader. A replica
   * that ends before it may still have the deleted records, and no longer learns of their deletion.
   */
  readonly removedTombstonesEnd: Offset;
  /** A time by which the record at this offset had arrived in the partition; -1 if it is unknown. */
  arrivedByMs(offset: Offset): number;
  /** The time of the newest record that `retention.bytes` has deleted while this replica led. It is not stored. */
  readonly deletedForSizeUntilMs: number | undefined;
  /** Compaction has removed each record that has a newer one with its key below this offset. */
  readonly compactedOffset: Offset;
  /** Compaction has removed records because of newer ones below this offset. It rises before they are removed. */
  readonly compactionEndOffset: Offset;
  /** The size of all current segments in bytes. */
  readonly sizeBytes: number;
  readonly settings: LogSettings;
  /** A truncation replaces this object, so do not keep it across an `await`. */
  readonly producers: LogProducers;
  /**
   * The leader epoch of the last record; -1 if the log has no record. Epochs in which this log led without writing a
   * record do not count. A follower sends `lastEpoch` and `endOffset` to its leader, which finds the divergence with
   * `endOffsetForEpoch`.
   */
  readonly lastEpoch: LeaderEpoch;
  /**
   * The first offset of the oldest transaction that has no marker below the high watermark, but at least `startOffset`;
   * undefined if there is none. `read_committed` readers stop there.
   */
  readonly firstUnstableOffset: Offset | undefined;
  /**
   * Grows when aborted transactions may have been removed from the log. A reader that sees it grow between the call of
   * `read` and the result of `abortedTransactions` must read again: its batches may belong to such a transaction.
   */
  readonly abortRemovals: number;
  /** Grows when a truncation begins, and when it ends. While it stays the same, no offset gets another record. */
  readonly rewinds: number;
  /** Whether the directory had an index by key when the log was opened. */
  readonly hadKeyIndex: boolean;

  /** Replaces the listener. */
  listen(listener: LogListener): void;
  /** Records damage that the caller has found, and informs the listener. Reads and recovery record theirs by themselves. */
  noteDamage(found: FoundDamage): void;
  /** Reports a batch with a valid checksum whose records the caller could not read. It may be in the bucket. */
  noteUnreadable(batch: Omit<FlawedBatch, 'flaw'>): void;
  /** A standby cluster is about to copy the log as of this offset. The compaction of a log with `isReplayed` waits for that. */
  noteRecoveryPoint(stableOffset: number): void;
  /** Applies new settings immediately. */
  configure(settings: LogSettings): void;
  /**
   * Raises the high watermark. Retention and compaction use nothing at or above it. It decreases only if the log is
   * truncated below it. An offset above the end of the log is lowered to that end.
   */
  noteHighWatermark(offset: Offset): void;
  /** The leader of this log has removed tombstones below this offset. */
  noteRemovedTombstones(endOffset: Offset): void;
  /** All queues have finished the records below this offset. It is not stored, and may decrease. */
  noteFinished(endOffset: Offset): void;
  /** Sets the replica that owns this log. Retention asks it at each decision whether it leads, and what tiered storage has. */
  belongTo(owner: LogOwner): void;
  /** An estimate of the bytes from an offset to the end. */
  sizeFrom(offset: number): number;
  /**
   * Decides during the call whether the start of a tiered partition in the metadata advances, and lets `commit` store the new one.
   * Resolves with the advance, if there was one. No file is deleted.
   */
  advanceTieredStart(
    facts: Pick<DeletionFacts, 'manifest' | 'request'>,
    commit: (startOffset: number) => Promise<void>,
  ): Promise<Advance | undefined>;
  /** The epoch of a new leader starts at the end of this log. */
  startEpoch(leaderEpoch: LeaderEpoch): void;

  /**
   * Validates batches, assigns offsets and queues them, all during the call. The log keeps `batches` (complete, framed
   * batches) and writes base offset, leader epoch and, with `LogAppendTime`, the timestamp into them. So the caller
   * must not change the bytes afterwards, except after `refused` and `duplicate`.
   */
  append(batches: Uint8Array, options: AppendOptions): AppendOutcome;
  /**
   * Returns the result directly if the records are in the tail cache, otherwise a promise. Damage and disk errors are
   * part of the result; the promise never rejects because of them.
   */
  read(request: ReadRequest): ReadOutcome | Promise<ReadOutcome>;
  /** The first record below `endOffsetMax` whose timestamp is at least `timestampMs`, or undefined. */
  offsetForTime(timestampMs: number, endOffsetMax: Offset): Promise<TimestampedOffset | undefined>;
  /** The first record with the largest timestamp below `endOffsetMax`; undefined if there is none. */
  offsetOfMaxTimestamp(endOffsetMax: Offset): Promise<TimestampedOffset | undefined>;
  /** The first record at or after `offset` in the batches that end at or below `endOffsetMax`, or undefined. */
  recordFrom(offset: Offset, endOffsetMax: Offset): Promise<TimestampedOffset | undefined>;
  /**
   * The end offset of a leader epoch in this log (KIP-320).
   *
   * A follower truncates its log to the smaller one of the leader's `endOffset` and its own one for the leader's
   * `leaderEpoch`. It repeats this until the leader returns the follower's `lastEpoch` (KIP-279).
   */
  endOffsetForEpoch(leaderEpoch: LeaderEpoch): EpochEnd;
  /** The epoch of the record at an offset; -1 if unknown. */
  epochOfOffset(offset: Offset): LeaderEpoch;
  /** Aborted transactions that overlap the range from `startOffset` (inclusive) to `endOffset` (exclusive). */
  abortedTransactions(startOffset: Offset, endOffset: Offset): Promise<readonly AbortedTransaction[]>;
  /**
   * Raises the start offset (DeleteRecords). Resolves with the new start offset when it is durable. The caller checks
   * the offset against the high watermark. An offset above the durable end is lowered to that end. The default reason is `request`.
   */
  deleteRecordsBefore(offset: Offset, reason?: DeletionRequest['reason']): Promise<Offset>;
  /**
   * Removes everything from `offset` on, because this follower's log has diverged from its leader. The log then ends with a
   * complete batch: the whole batch that contains `offset` is removed, and so is a gap before `offset`. If compaction has removed
   * records because of others that go now, everything is removed. Resolves with the new end offset, from which the follower must continue. It is never above `offset`, nor
   * above the end of the log.
   *
   * Epochs that start at or above the new end are removed, also if no record is.
   *
   * Appends are refused meanwhile. Rejects if the log is closed or has failed.
   */
  truncateTo(offset: Offset): Promise<Offset>;
  /**
   * Removes every record. The log continues empty; its start and end are `offset`. For a follower whose end is below the
   * first record of its leader, never for a leader. The next append may begin with a batch that contains `offset`. With a
   * history, `offset` is the end of a batch, and the log has these epochs and producers. A crash may leave it empty without them.
   *
   * Appends are refused meanwhile. A crash leaves either the old log or the empty one. Rejects if the log is closed or
   * has failed.
   */
  startAt(offset: Offset, history?: LogHistory): Promise<void>;
  /**
   * Resolves when everything that was appended so far is on stable storage, whatever the flush policy. Rejects if the
   * log failed.
   */
  sync(): Promise<void>;
  describe(): LogDescription;
}
