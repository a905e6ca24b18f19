/** The log of one partition on a file system. This class connects the parts; the rules are in the parts. */
import type { LeaderEpoch, Offset, PartitionIndex, TopicId } from '@ottla/base';
import { writePartitionFile } from './checkpoints/checkpoint.ts';
import { abortedBetween } from './checkpoints/transaction-index.ts';
import { checkCopy } from './damage/check-copy.ts';
import { DamageRecorder, damageOf, noteRepair, saveDamage } from './damage/damage-file.ts';
import { reportFlaw } from './damage/flaws.ts';
import { type LastCommitted, nothingCommitted } from './damage/last-committed.ts';
import type { Advance, DeletionFacts, DeletionRequest, LogOwner } from './deletion/facts.ts';
import { isNoSpace } from './files/file-shortage.ts';
import { LogCore, type LogLocation, type LogShared } from './log-core.ts';
import type { AppendOptions, AppendOutcome } from './outcomes/append-outcome.ts';
import type { CopyVerdict, FlawedBatch, FoundDamage, LogDamage, OldFiles } from './outcomes/log-damage.ts';
import type {
  AbortedTransaction,
  EpochEnd,
  ReadOutcome,
  ReadRequest,
  TimestampedOffset,
} from './outcomes/read-outcome.ts';
import type { LogDescription, LogListener, LogProducers, LogState, PartitionLog } from './partition-log.ts';
import { readLog } from './reading/read.ts';
import { findByOffset, findByTime, findMaxTimestamp } from './reading/time-lookup.ts';
import type { CleanStopEntry, LastStop } from './recovery/clean-stop-entry.ts';
import { closeLog } from './recovery/close-log.ts';
import { beginLog, recoverLog } from './recovery/recovery.ts';
import type { LogHistory } from './segments/log-history.ts';
import type { LogSettings } from './settings.ts';
import { LogCompaction } from './upkeep/compaction/log-compaction.ts';
import { trimOf } from './upkeep/compaction/trim.ts';
import { LogUpkeep, quietly } from './upkeep/log-upkeep.ts';
import { deleteOnRequest, dropBelowLocalStart, reportAdvance, startsOf } from './upkeep/retention.ts';
import { appendBatches } from './writing/append.ts';
import { failLog, rewindAfterNoSpace } from './writing/failure.ts';
import { startLogAt, truncateLog } from './writing/follower-log.ts';
import { GroupWriter } from './writing/group-writer.ts';

export class DiskPartitionLog implements PartitionLog {
  readonly #core: LogCore;
  readonly #writer: GroupWriter;
  readonly #upkeep: LogUpkeep;
  readonly compaction: LogCompaction;

  private constructor(core: LogCore) {
    this.#core = core;
    this.#writer = new GroupWriter(core, {
      writeFailed: (error) => this.#writeFailed(error),
      syncFailed: (error) => failLog(core, this.#writer, error),
      wantCheckpoint: () => this.#upkeep.wantCheckpoint(),
    });
    this.#upkeep = new LogUpkeep(core, this.#writer);
    this.compaction = new LogCompaction(core, this.#writer);
  }

  /** Creates the log in an empty directory. */
  static async create(shared: LogShared, location: LogLocation, settings: LogSettings): Promise<DiskPartitionLog> {
    const core = newCore(shared, location, settings);
    await beginLog(core);
    return new DiskPartitionLog(core);
  }

  /** Opens and recovers the log of a directory. Undefined if the directory is empty. */
  static async open(
    shared: LogShared,
    location: LogLocation,
    settings: LogSettings,
    lastStop?: LastStop,
  ): Promise<DiskPartitionLog | undefined> {
    const core = newCore(shared, location, settings);
    if (!(await recoverLog(core, lastStop))) return undefined;
    const log = new DiskPartitionLog(core);
    await dropBelowLocalStart(core);
    log.#upkeep.recovered();
    return log;
  }

  get topicId(): TopicId {
    return this.#core.location.topicId;
  }
  get partition(): PartitionIndex {
    return this.#core.location.partition;
  }
  get state(): LogState {
    return this.#core.status.state;
  }
  get damage(): LogDamage | undefined {
    return damageOf(this.#core);
  }
  get flawedBatches(): readonly FlawedBatch[] {
    return this.#core.marks.flawed.all;
  }
  get startOffset(): Offset {
    return this.#core.offsets.start as Offset;
  }
  get endOffset(): Offset {
    return this.#core.offsets.end as Offset;
  }
  get writtenEndOffset(): Offset {
    return this.#core.offsets.writtenEnd as Offset;
  }
  get durableEndOffset(): Offset {
    return this.#core.offsets.durableEnd as Offset;
  }
  get highWatermark(): Offset {
    return this.#core.offsets.highWatermark as Offset;
  }
  get unfreed(): PartitionLog['unfreed'] {
    const trim = trimOf(this.#core);
    return trim?.isPossible === false ? { bytes: trim.deletedBytes, endOffset: trim.segment.endOffset } : undefined;
  }

  get compactionEndOffset(): Offset {
    return this.#core.marks.compactionEndOffset as Offset;
  }

  get compactedOffset(): Offset {
    return this.#core.marks.compactedOffset as Offset;
  }

  get deletedForSizeUntilMs(): number | undefined {
    return this.#core.marks.deletedForSizeUntilMs;
  }

  arrivedByMs(offset: Offset): number {
    return this.#core.segments.at(offset).lastAppendMs;
  }

  get removedTombstonesEnd(): Offset {
    return this.#core.marks.removedTombstonesEnd as Offset;
  }
  get sizeBytes(): number {
    return this.#core.segments.sizeBytes;
  }
  get deletedFileBytes(): number {
    return this.#core.deletedFiles.bytes;
  }
  get settings(): LogSettings {
    return this.#core.settings;
  }
  get producers(): LogProducers {
    return this.#core.producers;
  }
  get lastEpoch(): LeaderEpoch {
    return this.#core.epochs.epochAt(this.#core.offsets.end - 1) as LeaderEpoch;
  }
  get firstUnstableOffset(): Offset | undefined {
    const offset = this.#core.producers.firstUnstableOffset(this.highWatermark);
    return offset === undefined ? undefined : (Math.max(offset, this.startOffset) as Offset);
  }
  get abortRemovals(): number {
    return this.#core.segments.abortRemovals + this.rewinds;
  }
  get rewinds(): number {
    return this.#core.status.rewindsBegun + this.#core.status.rewindsEnded;
  }
  get hadKeyIndex(): boolean {
    return this.#core.marks.hadKeyIndex;
  }

  listen(listener: LogListener): void {
    this.#core.listen(new DamageRecorder(this.#core, listener));
  }

  noteDamage(found: FoundDamage): void {
    this.#core.listener.onDamaged?.(found);
  }

  noteUnreadable(batch: Omit<FlawedBatch, 'flaw'>): void {
    reportFlaw(this.#core, { ...batch, flaw: 'unreadable' });
  }

  configure(settings: LogSettings): void {
    const core = this.#core;
    core.configure(settings);
    if (settings.flushPolicy === core.commit.policy) return;
    if (settings.flushPolicy === 'os') void this.#allowOs();
    else {
      core.commit.usePolicy('group', core.offsets.end);
      void this.#writer.syncWritten();
      this.#upkeep.wantCheckpoint();
    }
  }

  noteHighWatermark(offset: Offset): void {
    const { producers, offsets } = this.#core;
    offsets.raiseHighWatermark(offset);
    // This also forgets the transactions that have ended, even if nobody reads the log.
    producers.firstUnstableOffset(offsets.highWatermark);
  }

  noteRemovedTombstones(endOffset: Offset): void {
    this.#core.marks.noteRemovedTombstones(endOffset);
  }

  noteFinished(endOffset: Offset): void {
    this.#core.marks.finishedEnd = endOffset;
  }

  noteRecoveryPoint(stableOffset: number): void {
    this.compaction.early.noteRecoveryPoint(stableOffset);
  }

  belongTo(owner: LogOwner): void {
    this.#core.marks.owner = owner;
  }

  sizeFrom(offset: number): number {
    return this.#core.segments.sizeFrom(offset);
  }

  async advanceTieredStart(
    facts: Pick<DeletionFacts, 'manifest' | 'request'>,
    commit: (startOffset: number) => Promise<void>,
  ): Promise<Advance | undefined> {
    const { metadata } = startsOf(this.#core, facts);
    if (metadata === undefined) return undefined;
    await commit(metadata.to);
    reportAdvance(this.#core, 'log', metadata, facts.manifest?.segments ?? []);
    return metadata;
  }

  startEpoch(leaderEpoch: LeaderEpoch): void {
    this.#core.epochs.lead(leaderEpoch, this.endOffset);
  }

  append(batches: Uint8Array, options: AppendOptions): AppendOutcome {
    return appendBatches(this.#core, this.#writer, batches, options);
  }

  read(request: ReadRequest): ReadOutcome | Promise<ReadOutcome> {
    return readLog(this.#core, request);
  }

  offsetForTime(timestampMs: number, endOffsetMax: Offset): Promise<TimestampedOffset | undefined> {
    return findByTime(this.#core, timestampMs, endOffsetMax);
  }

  offsetOfMaxTimestamp(endOffsetMax: Offset): Promise<TimestampedOffset | undefined> {
    return findMaxTimestamp(this.#core, endOffsetMax);
  }

  recordFrom(offset: Offset, endOffsetMax: Offset): Promise<TimestampedOffset | undefined> {
    return findByOffset(this.#core, offset, endOffsetMax);
  }

  endOffsetForEpoch(leaderEpoch: LeaderEpoch): EpochEnd {
    const { epoch, endOffset } = this.#core.epochs.endOf(leaderEpoch, this.#core.offsets.end);
    return { leaderEpoch: epoch as LeaderEpoch, endOffset: endOffset as Offset };
  }

  epochOfOffset(offset: Offset): LeaderEpoch {
    return this.#core.epochs.epochAt(offset) as LeaderEpoch;
  }

  abortedTransactions(startOffset: Offset, endOffset: Offset): Promise<readonly AbortedTransaction[]> {
    return abortedBetween(this.#core, startOffset, endOffset);
  }

  async deleteRecordsBefore(offset: Offset, reason: DeletionRequest['reason'] = 'request'): Promise<Offset> {
    const core = this.#core;
    await core.tasks.run(() => deleteOnRequest(core, this.#writer, { offset, reason }));
    return this.startOffset;
  }

  async truncateTo(offset: Offset): Promise<Offset> {
    return (await truncateLog(this.#core, this.#writer, offset)) as Offset;
  }

  startAt(offset: Offset, history?: LogHistory): Promise<void> {
    return startLogAt(this.#core, this.#writer, offset, history);
  }

  async sync(): Promise<void> {
    if (this.#core.status.state === 'failed') throw this.#core.status.fault ?? new Error('the log has failed');
    await this.#writer.flush();
  }

  describe(): LogDescription {
    const core = this.#core;
    return {
      state: core.status.state,
      endOffset: this.endOffset,
      durableEndOffset: this.durableEndOffset,
      recoveryOffset: core.checkpoint.offset as Offset,
      sizeBytes: core.segments.sizeBytes,
      segmentCount: core.segments.all.length,
      pendingBytes: core.commit.pendingBytes,
      tailCacheBytes: core.tail.bytes,
      directory: core.location.directory,
      repairs: core.damage.content.repairs,
      recordTimesFrom: core.marks.recordTimesFrom as Offset,
    };
  }

  /** The last record that may be committed. If this log is damaged, its replacement must have that record. */
  get committed(): LastCommitted {
    const { offsets, marks, epochs } = this.#core;
    const committedEnd = Math.max(offsets.highWatermark, Math.min(marks.possiblyCommittedEnd, offsets.end));
    const committedEpoch = committedEnd > offsets.start ? epochs.epochAt(committedEnd - 1) : -1;
    return committedEpoch < 0 ? nothingCommitted : { committedEnd, committedEpoch };
  }

  /** The log's internal state, for the scrubber. */
  get core(): LogCore {
    return this.#core;
  }

  get segmentPaths(): readonly string[] {
    return this.#core.segments.all.map((segment) => this.#core.pathOf(segment));
  }

  /** Checks that this log, copied from the leader, can replace the `old` damaged files. It is synced first, whatever the flush policy. */
  async checkCopy(old: readonly OldFiles[]): Promise<CopyVerdict> {
    if (this.state !== 'open') return 'interrupted';
    await this.sync();
    return checkCopy(this.#core, old);
  }

  /** The journal had acknowledged records that it could not write to this segment. */
  noteShortSegment(file: string): Promise<void> {
    const reason = 'it was shorter than the journal expected after a crash';
    this.noteDamage({ file, reason, endOffset: this.endOffset + 1, mayLackRecords: true });
    return saveDamage(this.#core);
  }

  /** This log is the verified copy of a damaged one. */
  noteCopied(): Promise<void> {
    noteRepair(this.#core, '');
    return saveDamage(this.#core);
  }

  needsUpkeep(nowMs: number): boolean {
    return this.#upkeep.isDue(nowMs);
  }

  /** Runs the periodic maintenance; see `LogUpkeep.run`. */
  upkeep(nowMs: number, isStopped: () => boolean): Promise<void> {
    return this.#upkeep.run(nowMs, isStopped);
  }

  /** See `closeLog`. */
  close(): Promise<CleanStopEntry | undefined> {
    return closeLog(this.#core, this.#writer, async () => {
      await this.#upkeep.checkpointing;
      await this.compaction.ended();
    });
  }

  #writeFailed(error: unknown): void {
    if (isNoSpace(error) && this.#core.status.state === 'open')
      void rewindAfterNoSpace(this.#core, this.#writer, error);
    else failLog(this.#core, this.#writer, error);
  }

  /** Switches to the flush policy `os`. The partition file must record it before an append is acknowledged without a sync. */
  #allowOs(): Promise<boolean> {
    const core = this.#core;
    return quietly(core, 'log.flush_policy_not_changed', () =>
      core.tasks.run(async () => {
        if (core.settings.flushPolicy !== 'os') return;
        await writePartitionFile(core, core.checkpoint, core.offsets.start);
        await this.#writer.leaveRecord();
        // The policy may have been changed back meanwhile.
        if (this.settings.flushPolicy !== 'os') return;
        core.commit.usePolicy('os', core.offsets.end);
        this.#writer.advanceDurable();
      }),
    );
  }
}

/** The shared state of a new log. It records damage from the first read on, even before a listener is attached. */
function newCore(shared: LogShared, location: LogLocation, settings: LogSettings): LogCore {
  const core = new LogCore(shared, location, settings);
  core.listen(new DamageRecorder(core, core.listener));
  return core;
}
