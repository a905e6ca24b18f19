import { type BufferRef, type Count, messageOf, type Offset, type ThrottledLog, type TopicId } from '@ottla/base';
import type { FetchResponse } from '@ottla/kafka-protocol';
import type { TopicMirror } from '@ottla/metadata-core';
import type { Partition } from '@ottla/partitions';
import { batchMaxTimestamp } from '@ottla/record-batch';
import type { MirrorContext } from '../context.ts';
import { Lag } from '../core/lag.ts';
import { retryMs } from '../core/pacing.ts';
import { type Decision, type Position, positionAtStart } from '../core/position.ts';
import type { MirrorRules } from '../core/rules.ts';
import { producerReset } from '../core/sealing.ts';
import { stopReason } from '../core/stop-reasons.ts';
import { compactedLagMsMin, retryMsMax, uncommittedBytesMax } from '../limits.ts';
import { appendAbort, appendCopied, readLastHeader, whyNoAppends } from './mirror-log.ts';

export interface CopyContext extends MirrorContext {
  readonly rules: MirrorRules;
  readonly problems: ThrottledLog;
  readonly countersOf: (link: string) => { readonly bytes: Count; readonly skippedOffsets: Count };
}

export type FetchedPartition = FetchResponse['responses'][number]['partitions'][number];

/** A position with the state of the log for which it holds. An election or a full disk changes that state, and the position is lost. */
export interface Cursor {
  readonly position: Position;
  readonly endOffset: number;
  readonly leaderEpoch: number;
}

const noRecords = new Uint8Array(0);

/** One mirror partition while this broker leads it. A fetch loop asks for its cursor, and returns it with the response. */
export class PartitionCopier {
  readonly partition: Partition;
  readonly link: string;
  readonly sourceTopicId: TopicId;
  readonly lag: Lag;
  readonly #context: CopyContext;
  readonly #counters: ReturnType<CopyContext['countersOf']>;
  #cursor: Cursor | undefined;
  #isReading = false;
  #isDeleting = false;
  /** Only from responses that continue this log. */
  #sourceStart = 0;
  /** The last stable offset of the previous response; -1 after a failure. */
  #sourceStableOffset = -1;
  /** Of a batch near the end of the log; -1 if unknown. */
  #timestampMs = -1;
  #skippedOffsets = 0;
  #failure: { readonly problem: string; readonly count: number; readonly retryAtMs: number } | undefined;
  /** Set from the decision to stop until the metadata has it. */
  #stopReason: string | undefined;
  /** Set from a stop for this cause until the copy has caught up. If it goes on, an operator has accepted the risk. */
  #hasStoppedForTombstones = false;

  constructor(context: CopyContext, partition: Partition, { link, sourceTopicId }: TopicMirror) {
    this.#context = context;
    this.#counters = context.countersOf(link);
    this.partition = partition;
    this.link = link;
    this.sourceTopicId = sourceTopicId;
    this.lag = new Lag(context.clock.monotonicMs());
  }

  get mirror(): TopicMirror | undefined {
    return this.#context.metadata.image().topics.get(this.partition.topicId)?.mirror;
  }

  /** Read anew for each response, because a promotion may have begun while it was in flight. */
  get isCopying(): boolean {
    const isRunning = this.partition.isLeader && this.#stopReason === undefined && !this.#isPaused;
    return isRunning && this.mirror?.phase === 'copying';
  }

  get #isPaused(): boolean {
    return this.#context.metadata.image().links.get(this.link)?.isPaused !== false;
  }

  get stopReason(): string | undefined {
    return this.#stopReason;
  }

  get skippedOffsets(): number {
    return this.#skippedOffsets;
  }

  get isBackingOff(): boolean {
    return this.#failure !== undefined && this.#failure.retryAtMs > this.#context.clock.monotonicMs();
  }

  /** Why the partition does not advance; empty if it does or is paused. */
  get problem(): string {
    const { mirror } = this;
    if (mirror?.phase === 'stopped') return mirror.reason;
    if (mirror?.phase === 'copying' && this.#isPaused) return '';
    return this.#stopReason ?? whyNoAppends(this.#context, this.partition) ?? this.#failure?.problem ?? '';
  }

  /** A new leader has no earlier measurement. Until it has caught up once, the age of its last records stands in. */
  get lagMs(): number {
    const { clock } = this.#context;
    const measuredMs = this.lag.ms(this.partition.highWatermark, clock.monotonicMs());
    const isMeasured = this.lag.hasCaughtUp || this.#timestampMs < 0;
    return Math.round(isMeasured ? measuredMs : Math.max(measuredMs, clock.wallMs() - this.#timestampMs));
  }

  /** The cursor of the next fetch. `busy`: there will be one in a moment. `idle`: there is none for now. */
  next(): Cursor | 'busy' | 'idle' {
    const { partition } = this;
    const { log, highWatermark } = partition;
    if (!this.isCopying || this.isBackingOff) return 'idle';
    const cursor = this.#cursor;
    if (cursor === undefined || !this.#fitsLog(cursor)) {
      if (!this.#isReading && log.writtenEndOffset === log.endOffset) void this.#findPosition();
      return 'busy';
    }
    // As after a refused produce request, a replica with free space then takes over.
    if (this.#context.diskSpace.refusal !== undefined && partition.replicas !== undefined)
      partition.replicas.hasRefusedWrites = true;
    if (whyNoAppends(this.#context, partition) !== undefined) return 'idle';
    // The skip forgets the open transactions. Their records must be gone by then, or they would look committed.
    const forgets = cursor.position.kind === 'skipping' && log.producers.firstOpenTransaction !== undefined;
    if (forgets && partition.lowWatermark < log.endOffset) return 'idle';
    return highWatermark < log.endOffset && log.sizeFrom(highWatermark) > uncommittedBytesMax ? 'busy' : cursor;
  }

  /** Takes a response without an error. The promise, if any, resolves when its batches no longer wait for the disk. */
  take(cursor: Cursor, fetched: FetchedPartition, buffer: BufferRef): Promise<void> | undefined {
    if (!this.#isCurrent(cursor)) return undefined;
    const { log, index } = this.partition;
    const { position, endOffset } = cursor;
    const { highWatermark } = fetched;
    const hasOpenTransactions = log.producers.firstOpenTransaction !== undefined;
    const decision = this.#context.rules.decideFetched(
      { position, endOffset, hasOpenTransactions, mayMissTombstones: this.#mayMissTombstones() },
      { records: fetched.records ?? noRecords, highWatermark, divergingOffset: fetched.divergingEpoch.endOffset },
    );
    if (decision.kind === 'stop') {
      this.#hasStoppedForTombstones ||= decision.cause === 'tombstones';
      this.stop(stopReason(decision.cause, index, decision.offset));
    } else if (decision.kind === 'sourceIsShorter') this.#failAsShorter();
    else this.lag.noteSourceEnd(highWatermark, this.#context.clock.monotonicMs());
    if (decision.kind !== 'append') return undefined;
    try {
      const written = this.#append(cursor, decision, buffer);
      this.#noteSource(fetched);
      return written;
    } catch (error) {
      this.fail(`The batches from offset ${endOffset} on were not stored: ${messageOf(error)}.`);
      return undefined;
    }
  }

  /** The source has refused the offset of this cursor, and begins at `sourceStart`. */
  outOfRange(cursor: Cursor, sourceStart: number): void {
    if (!this.#isCurrent(cursor)) return;
    const position = positionAtStart(cursor.endOffset, sourceStart);
    this.#cursor = position && { ...cursor, position };
    if (position === undefined) this.#failAsShorter();
    else this.#sourceStart = sourceStart;
  }

  /** The next fetch compares the last batch with the source. */
  forgetPosition(): void {
    this.#cursor = undefined;
  }

  /** Pauses the partition. Only a problem that lasts is logged, because each election on the source causes one. */
  fail(problem: string): void {
    const { clock, problems } = this.#context;
    const count = (this.#failure?.count ?? 0) + 1;
    this.#failure = { problem, count, retryAtMs: clock.monotonicMs() + retryMs(count) };
    this.#sourceStableOffset = -1;
    if (retryMs(count) === retryMsMax)
      problems.warn(this.link, 'mirror.stalled', { ...this.#logFields, reason: problem });
  }

  clearFailure(): void {
    this.#failure = undefined;
  }

  stop(reason: string): void {
    this.#stopReason = reason;
    this.#cursor = undefined;
    this.#context.logger.error('mirror.stopped', { ...this.#logFields, reason });
  }

  stopWasStored(): void {
    this.#stopReason = undefined;
  }

  /** Deletes the records that the source has deleted. */
  followStart(): void {
    const { highWatermark, records } = this.partition;
    const offset = this.#context.rules.startToFollow(this.#sourceStart, highWatermark);
    if (offset > records.startOffset && !this.#isDeleting && this.isCopying) void this.#deleteBefore(offset as Offset);
  }

  async #deleteBefore(offset: Offset): Promise<void> {
    const { metadata, problems } = this.#context;
    this.#isDeleting = true;
    try {
      // This broker may be cut off and have missed a promotion, after which somebody has emptied the source.
      if (!(await metadata.caughtUp()) || !this.isCopying) return;
      await this.partition.tiers?.prepareDeletion(offset);
      if (this.partition.isLeader) await this.partition.deleteRecordsBefore(offset);
    } catch (error) {
      problems.warn(`${this.link} start`, 'mirror.deletion.failed', { ...this.#logFields, reason: messageOf(error) });
    } finally {
      this.#isDeleting = false;
    }
  }

  #append(
    cursor: Cursor,
    { resetOffset, batches, position }: Extract<Decision, { kind: 'append' }>,
    buffer: BufferRef,
  ): Promise<void> | undefined {
    const { partition } = this;
    if (resetOffset !== undefined) appendAbort(this.#context, partition, producerReset, resetOffset);
    const written = batches.length === 0 ? undefined : appendCopied(this.#context, partition, batches, buffer);
    if (batches.length > 0) this.#timestampMs = batchMaxTimestamp(batches, 0);
    this.#counters.bytes.add(batches.length);
    // A new mirror begins at the start of its source, and has missed nothing.
    if (cursor.position.kind === 'skipping' && cursor.endOffset > 0)
      this.#noteSkipped(cursor.endOffset, cursor.position.sourceStart);
    this.#cursor = { position, endOffset: partition.log.endOffset, leaderEpoch: cursor.leaderEpoch };
    this.#failure = undefined;
    return written;
  }

  #noteSkipped(from: number, to: number): void {
    this.#skippedOffsets += to - from;
    this.#counters.skippedOffsets.add(to - from);
    const hint =
      'the source deleted these records before they were copied; raise its retention or the rate of the link';
    this.#context.logger.warn('mirror.records.skipped', { ...this.#logFields, from, to, hint });
  }

  /**
   * A copy that has caught up has the markers of all transactions below the source's last stable offset. That offset is from the previous
   * response, because the source need not read it at the same moment as its high watermark.
   */
  #noteSource({ logStartOffset, lastStableOffset, highWatermark }: FetchedPartition): void {
    const { log, index } = this.partition;
    this.#sourceStart = Math.max(this.#sourceStart, logStartOffset);
    if (log.endOffset >= highWatermark) {
      this.#hasStoppedForTombstones = false;
      const open = log.producers.firstOpenTransaction ?? Infinity;
      if (open >= this.#sourceStart && open < this.#sourceStableOffset)
        this.stop(stopReason('markerMissed', index, open));
    }
    this.#sourceStableOffset = lastStableOffset;
  }

  /** The age of an open transaction is stored with the log, so it also covers the time before this leader. */
  #mayMissTombstones(): boolean {
    const { clock } = this.#context;
    const { log, highWatermark } = this.partition;
    const lagMs = this.lag.ms(highWatermark, clock.monotonicMs());
    if (!log.settings.compacted || log.startOffset === log.endOffset || this.#hasStoppedForTombstones) return false;
    const openMs = clock.wallMs() - (log.producers.firstOpenTransactionMs ?? Infinity);
    return Math.max(lagMs, openMs) > Math.max(log.settings.deleteRetentionMs, compactedLagMsMin);
  }

  async #findPosition(): Promise<void> {
    const { leaderEpoch } = this.partition;
    const { endOffset } = this.partition.log;
    this.#isReading = true;
    try {
      const lastHeader = await readLastHeader(this.partition);
      const position: Position =
        lastHeader === undefined ? { kind: 'following', sourceEpoch: -1 } : { kind: 'comparing', lastHeader };
      this.#cursor = { position, endOffset, leaderEpoch };
      if (lastHeader !== undefined) this.#timestampMs = batchMaxTimestamp(lastHeader, 0);
    } catch (error) {
      this.fail(`The last copied batch cannot be read: ${messageOf(error)}.`);
    } finally {
      this.#isReading = false;
    }
  }

  #failAsShorter(): void {
    const { endOffset } = this.partition.log;
    this.fail(
      `The source ends before offset ${endOffset}, where the copy ends. If that lasts, the source has lost records.`,
    );
  }

  #isCurrent(cursor: Cursor): boolean {
    return cursor === this.#cursor && this.#fitsLog(cursor) && this.isCopying;
  }

  #fitsLog({ endOffset, leaderEpoch }: Cursor): boolean {
    return endOffset === this.partition.log.endOffset && leaderEpoch === this.partition.leaderEpoch;
  }

  get #logFields(): { readonly link: string; readonly topic: string; readonly partition: number } {
    return { link: this.link, topic: this.partition.topicName, partition: this.partition.index };
  }
}
