/**
 * The compaction of one log. A run remembers the latest offset of each key in the uncompacted records, and then writes
 * all closed segments again, oldest first, without the records that have a newer one. Offsets never change.
 *
 * INV-PLOG-10: a tombstone is removed only after all older records of its key. So the oldest segments come first.
 */
import { FileSystemError, messageOf, WorkerError } from '@ottla/base';
import { makeCheckpoint, writePartitionFile } from '../../checkpoints/checkpoint.ts';
import { abortedBetween } from '../../checkpoints/transaction-index.ts';
import { checkLog } from '../../damage/check-batches.ts';
import { damageOf } from '../../damage/damage-file.ts';
import { COMPACTION_RETRY_MS, RELATIVE_OFFSET_MAX, UPKEEP_INTERVAL_MS } from '../../limits.ts';
import type { LogCore } from '../../log-core.ts';
import type { Segment } from '../../segments/segment.ts';
import { removeDue } from '../../writing/deletion.ts';
import type { GroupWriter } from '../../writing/group-writer.ts';
import { keepProducersAt } from '../../writing/keep-producers.ts';
import { rollSegment } from '../../writing/roll.ts';
import { quietly } from '../log-upkeep.ts';
import { findLatestOffsets } from './build-map.ts';
import { type CleaningRules, SegmentCleaner } from './clean-segments.ts';
import { type CommittedProducers, committedProducers } from './committed-producers.ts';
import { EarlyCompaction } from './early-compaction.ts';
import { type CompactionRange, compactionRange, groupSegments } from './range.ts';
import { removeUnused, replaceSegments } from './replace-segments.ts';
import { CompactionError, CompactionRun, CompactionStopped } from './run.ts';
import { SegmentWriter } from './segment-writer.ts';
import { Transactions } from './transactions.ts';
import { type Trim, trimOf, writeTrimmed } from './trim.ts';

/** The options of a run. */
export interface CompactionOptions {
  readonly isStopped: () => boolean;
  /** The maximum number of keys that are remembered at a time. */
  readonly keysMax: number;
}

export class LogCompaction {
  readonly early: EarlyCompaction;
  readonly #core: LogCore;
  readonly #writer: GroupWriter;
  #running: Promise<void> | undefined;
  #retryAtMs = 0;
  #hasFailed = false;
  /** The highest generation of a file that was written. Its name is not used again. */
  #generation = 0;
  /** Segments whose files could not be removed after an error. */
  #unused: Segment[] = [];

  constructor(core: LogCore, writer: GroupWriter) {
    this.#core = core;
    this.#writer = writer;
    this.early = new EarlyCompaction(core);
  }

  /** The share of uncompacted bytes if the log must be compacted; otherwise undefined. Closes an old active segment. */
  dirtyRatio(nowMs: number): number | undefined {
    const core = this.#core;
    const isTrimDue = this.#isOpen && trimOf(core)?.isPossible === true;
    if (!isTrimDue && !this.#isPossible) return undefined;
    if (core.shared.ports.clock.monotonicMs() < this.#retryAtMs) return undefined;
    if (isTrimDue) return 1;
    const { settings } = core;
    const { active } = core.segments;
    const isOld = active.firstAppendMs >= 0 && Math.abs(nowMs - active.firstAppendMs) >= settings.maxCompactionLagMs;
    if (isOld && active.sizeBytes > 0) rollSegment(core, this.#writer, core.offsets.end);
    this.early.rollIfDue(this.#writer);
    if (core.segments.all.length === 1) return undefined;
    const range = compactionRange(core, nowMs, this.early.endOffsetMax);
    if (range === undefined) return undefined;
    return range.isOverdue || range.dirtyRatio > settings.minCleanableDirtyRatio ? range.dirtyRatio : undefined;
  }

  /** Compacts the log. An error is logged, and the log is compacted again later. */
  run(options: CompactionOptions): Promise<void> {
    this.#running ??= this.#run(options).finally(() => {
      this.#running = undefined;
    });
    return this.#running;
  }

  /** Resolves when no run uses the files of the log. A run ends early if the log is not open. */
  async ended(): Promise<void> {
    await this.#running;
    this.#noteOutcome(false);
  }

  get #isPossible(): boolean {
    return this.#isOpen && this.#core.settings.compacted;
  }

  get #isOpen(): boolean {
    const { state, rewinding } = this.#core.status;
    return state === 'open' && !rewinding;
  }

  /** Runs one trim if that is possible, and otherwise one compaction. A failure is logged, and delays the next attempt. */
  async #run(options: CompactionOptions): Promise<void> {
    const core = this.#core;
    const { clock, logger } = core.shared.ports;
    const { topicId, partition } = core.location;
    const run = new CompactionRun(core, () => options.isStopped() || !this.#isPossible);
    const startMs = clock.monotonicMs();
    const { compactedOffset } = core.marks;
    try {
      const trim = trimOf(core);
      if (trim?.isPossible === true) {
        await this.#trim(new CompactionRun(core, () => options.isStopped() || !this.#isOpen), trim);
        return;
      }
      const isDone = await this.#compact(run, options.keysMax);
      this.#retryAtMs = clock.monotonicMs() + (isDone ? 0 : UPKEEP_INTERVAL_MS);
      this.#noteOutcome(false);
      // The high watermark must pass the next snapshot of the producer states first.
      if (!isDone && core.marks.compactedOffset === compactedOffset) return;
      core.shared.metrics.compaction.completed.add(1);
      const fields = {
        topicId,
        partition,
        removedBytes: run.removedBytes,
        compactedOffset: core.marks.compactedOffset,
      };
      const level = core.settings.isReplayed === true ? 'debug' : 'info';
      logger[level]('log.compacted', { ...fields, ms: clock.monotonicMs() - startMs });
    } catch (error) {
      if (error instanceof CompactionStopped || core.status.state === 'closed') return;
      this.#retryAtMs = clock.monotonicMs() + COMPACTION_RETRY_MS;
      this.#noteOutcome(true);
      core.shared.metrics.compaction.failed.add(1);
      const isKnown = [FileSystemError, WorkerError, CompactionError].some((known) => error instanceof known);
      const fields = { topicId, partition, reason: messageOf(error), retryMs: COMPACTION_RETRY_MS };
      if (isKnown) logger.warn('log.compaction_failed', fields);
      else logger.error('log.compaction_failed', { ...fields, error });
      await this.#checkForDamage(error);
    }
  }

  /** The error alone proves no damage: a producer may have sent records that cannot be decoded, and all replicas have those. */
  async #checkForDamage(error: unknown): Promise<void> {
    const isUnreadable = error instanceof FileSystemError && (error.code === 'io' || error.code === 'notFound');
    if ((!isUnreadable && !(error instanceof CompactionError)) || damageOf(this.#core) !== undefined) return;
    await quietly(this.#core, 'log.check_failed', async () => {
      await checkLog(this.#core);
    });
  }

  #noteOutcome(hasFailed: boolean): void {
    this.#core.shared.totals.failingCompactions += Number(hasFailed) - Number(this.#hasFailed);
    this.#hasFailed = hasFailed;
  }

  /** Repeats until all that was uncompacted at the beginning is done. Returns false if the log changed meanwhile. */
  async #compact(run: CompactionRun, keysMax: number): Promise<boolean> {
    const unused = this.#unused;
    this.#unused = [];
    for (const segment of unused) await this.#remove(segment);
    const wholeEnd = compactionRange(this.#core, run.nowMs)?.endOffset ?? 0;
    const committed = await committedProducers(this.#core);
    // A standby may lose the markers after its point. A transaction that is open there is then aborted, and must have replaced no record.
    const undecided = this.#core.settings.pointEnds && committed.producers.firstOpenTransaction;
    const endOffsetMax = Math.min(undecided ?? committed.offset, this.early.endOffsetMax);
    const endOffset = compactionRange(this.#core, run.nowMs, endOffsetMax)?.endOffset ?? 0;
    for (;;) {
      const range = compactionRange(this.#core, run.nowMs, endOffsetMax);
      if (range === undefined || range.dirtyOffset >= endOffset) return endOffset >= wholeEnd;
      if (!(await this.#pass(run, range, { keysMax, committed }))) return false;
    }
  }

  async #pass(
    run: CompactionRun,
    range: CompactionRange,
    { keysMax, committed }: { readonly keysMax: number; readonly committed: CommittedProducers },
  ): Promise<boolean> {
    const core = this.#core;
    const latest = await findLatestOffsets(run, range, keysMax);
    const segments = range.segments.filter(({ baseOffset }) => baseOffset < latest.endOffset);
    const aborted = await abortedBetween(core, segments[0]?.baseOffset ?? 0, range.endOffset);
    const lastBatches = committed.producers.lastBatches(core.producers);
    const rules = { latest, transactions: new Transactions(aborted), lastBatches };
    run.usedEndOffset = range.endOffset;
    const { segmentBytes } = core.settings;
    for (const group of groupSegments(segments, { segmentBytes, offsetsMax: RELATIVE_OFFSET_MAX }))
      if (!(await this.#clean(run, rules, group))) return false;
    await core.tasks.run(async () => {
      run.check();
      core.marks.noteCompacted(Math.min(latest.endOffset, core.offsets.end));
      await writePartitionFile(core, core.checkpoint, core.offsets.start);
    });
    return true;
  }

  #clean(run: CompactionRun, rules: CleaningRules, group: readonly Segment[]): Promise<boolean> {
    return this.#rewrite(run, group, async (writer) => {
      const cleaner = new SegmentCleaner(run, rules, writer);
      for (const segment of group) await cleaner.add(segment, segment === group.at(-1));
      return !cleaner.isChanged && group.length === 1 ? undefined : writer.finish(group, cleaner.aborted);
    });
  }

  async #trim(run: CompactionRun, { segment, deletedBytes }: Trim): Promise<void> {
    const core = this.#core;
    const { clock, logger } = core.shared.ports;
    this.#retryAtMs = clock.monotonicMs() + UPKEEP_INTERVAL_MS;
    // Only a closed segment below the checkpoint can be replaced, and only if no new leader can truncate it.
    if (segment === core.segments.active) rollSegment(core, this.#writer, core.offsets.end);
    if (segment.endOffset > core.settledEnd) return;
    await core.tasks.run(async () => {
      await makeCheckpoint(core, this.#writer);
      if (core.segments.has(segment)) await keepProducersAt(core, segment.endOffset);
    });
    if (!(await this.#rewrite(run, [segment], (writer) => writeTrimmed(run, segment, writer)))) return;
    // The next log plans its copy with the same figure of the free space.
    await removeDue(core);
    this.#noteOutcome(false);
    logger.info('log.trimmed', { topicId: core.location.topicId, partition: core.location.partition, deletedBytes });
  }

  /** Replaces a group of segments by the one that `write` returns, if any. */
  async #rewrite(
    run: CompactionRun,
    group: readonly Segment[],
    write: (writer: SegmentWriter) => Promise<Segment | undefined>,
  ): Promise<boolean> {
    const core = this.#core;
    this.#generation = 1 + Math.max(this.#generation, ...core.segments.all.map(({ generation }) => generation));
    const writer = new SegmentWriter(core, group[0]?.baseOffset ?? 0, this.#generation);
    try {
      const written = await write(writer);
      if (written === undefined) return true;
      if (!(await replaceSegments(run, group, written))) return false;
      run.removedBytes += group.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0) - written.sizeBytes;
      return true;
    } finally {
      await writer.close();
      if (!core.segments.has(writer.segment)) await this.#remove(writer.segment);
    }
  }

  /** If the files cannot be removed now, the next run tries again. */
  async #remove(segment: Segment): Promise<void> {
    try {
      await removeUnused(this.#core, segment);
    } catch (error) {
      if (!(error instanceof FileSystemError)) throw error;
      this.#unused.push(segment);
    }
  }
}
