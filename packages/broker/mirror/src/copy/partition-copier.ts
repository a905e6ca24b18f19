import {
  type BufferRef,
  backoffMs,
  type Count,
  chanceOf,
  doubledMs,
  messageOf,
  type Offset,
  type ThrottledLog,
  type TopicId,
} from '@ottla/base';
import type { FetchResponse } from '@ottla/kafka-protocol';
import {
  ConfigResourceType,
  configOf,
  effectiveConfigOf,
  type MirrorCheckpoint,
  type TopicMirror,
} from '@ottla/metadata-core';
import type { Partition } from '@ottla/partitions';
import { batchMaxTimestamp } from '@ottla/record-batch';
import { type MirrorContext, ottlaSourceNote } from '../context.ts';
import {
  type CheckpointFacts,
  checkpointBefore,
  lastEpochOffset,
  lastSourceEpoch,
  mayMissTombstones,
  renewedCheckpoint,
} from '../core/checkpoint.ts';
import { Lag } from '../core/lag.ts';
import { type Append, type Decision, type Position, positionAtStart } from '../core/position.ts';
import type { MirrorRules } from '../core/rules.ts';
import { producerReset } from '../core/sealing.ts';
import { type CopiedPartition, shorterReason, stopReason } from '../core/stop-reasons.ts';
import { retryMsMax, retryMsMin, uncommittedBytesMax } from '../limits.ts';
import { appendAbort, appendCopied, readLastHeader } from './mirror-log.ts';

export interface CopyContext extends MirrorContext {
  readonly rules: MirrorRules;
  readonly problems: ThrottledLog;
  readonly countersOf: (link: string) => { readonly bytes: Count; readonly skippedOffsets: Count };
}

export type FetchedPartition = FetchResponse['responses'][number]['partitions'][number];

/**
 * Where the next fetch continues. It is valid only while the log has this end and leader epoch; an election or a full disk changes them.
 */
export interface Cursor {
  readonly position: Position;
  readonly endOffset: number;
  readonly leaderEpoch: number;
}

interface Stop {
  readonly reason: string;
  readonly warnsOfTombstones: boolean;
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
  /** The log start offset of the source, taken only from responses that continue this log. */
  #sourceStart = 0;
  /** The last stable offset of the previous response; -1 after a failure. */
  #sourceStableOffset = -1;
  /** The timestamp of a batch near the end of the log, for `lagMs`; -1 if unknown. */
  #timestampMs = -1;
  /** A checkpoint that must be stored before the next append. Nothing is fetched meanwhile; the response that needed it was dropped. */
  #awaitedCheckpoint: MirrorCheckpoint | undefined;
  #failure: { readonly problem: string; readonly count: number; readonly retryAtMs: number } | undefined;
  /** Set from the decision to stop until the metadata has it. */
  #pendingStop: Stop | undefined;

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
    const isRunning = this.partition.isLeader && this.#pendingStop === undefined && !this.#isPaused;
    return isRunning && this.mirror?.phase === 'copying';
  }

  get #isPaused(): boolean {
    return this.#context.metadata.image().links.get(this.link)?.isPaused !== false;
  }

  /**
   * Whether the source is an Ottla whose topic allows no unclean elections. The mirror topic has the same configs, so they are read here.
   */
  get #mayEndEpochEarly(): boolean {
    const image = this.#context.metadata.image();
    const own = configOf(image, { type: ConfigResourceType.topic, name: this.partition.topicName });
    const unclean = effectiveConfigOf(image, own, this.#context.defaults).get('unclean.leader.election.enable');
    return image.links.get(this.link)?.notes.has(ottlaSourceNote) === true && unclean?.value === false;
  }

  get pendingStop(): Stop | undefined {
    return this.#pendingStop;
  }

  get isBackingOff(): boolean {
    return this.#failure !== undefined && this.#failure.retryAtMs > this.#context.clock.monotonicMs();
  }

  /** Why the partition does not advance; empty if it does or is paused. */
  get problem(): string {
    const { mirror } = this;
    if (mirror?.phase === 'stopped') return mirror.reason;
    if (mirror?.phase === 'copying' && this.#isPaused) return '';
    return this.#pendingStop?.reason ?? this.partition.refusalOf('mirror')?.message ?? this.#failure?.problem ?? '';
  }

  /** The replication lag. A new leader has no measurement until it has caught up once, so it uses the age of its last records. */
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
    if (this.#awaitedCheckpoint !== undefined) return 'busy';
    const cursor = this.#cursor;
    if (cursor === undefined || !this.#fitsLog(cursor)) {
      if (!this.#isReading && log.writtenEndOffset === log.endOffset) void this.#findPosition();
      return 'busy';
    }
    if (partition.refusalOf('mirror') !== undefined) return 'idle';
    // Skipping the offsets that the source has deleted resets the producers. The records of their open transactions must be deleted here
    // first, or they would appear committed.
    if (cursor.position.kind === 'skipping' && this.#hasUndecidedRecords) return 'idle';
    return highWatermark < log.endOffset && log.sizeFrom(highWatermark) > uncommittedBytesMax ? 'busy' : cursor;
  }

  /**
   * Handles a fetch response without an error: appends its batches if they continue the log, and otherwise pauses or stops the copy. The
   * promise, if any, resolves when the batches no longer wait for the disk.
   */
  take(cursor: Cursor, fetched: FetchedPartition, buffer: BufferRef): Promise<void> | undefined {
    if (!this.#isCurrent(cursor)) return undefined;
    const { position, endOffset } = cursor;
    const { highWatermark } = fetched;
    const facts = this.#checkpointFacts;
    const decision = this.#context.rules.decideFetched(
      {
        position,
        endOffset,
        lastEpochOffset: lastEpochOffset(facts, Math.max(this.#sourceStart, fetched.logStartOffset)),
        mayEndEpochEarly: fetched.divergingEpoch.endOffset >= 0 && this.#mayEndEpochEarly,
        hasOpenTransactions: this.partition.log.producers.firstOpenTransaction !== undefined,
        hasUndecidedRecords: this.#hasUndecidedRecords,
        mayMissTombstones: mayMissTombstones(facts),
      },
      { records: fetched.records ?? noRecords, highWatermark, divergingOffset: fetched.divergingEpoch.endOffset },
    );
    this.#noteDecision(decision, fetched);
    if (decision.kind !== 'append') return undefined;
    this.#awaitedCheckpoint = checkpointBefore(facts, position, decision);
    if (this.#awaitedCheckpoint !== undefined) return undefined;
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
    const { clock, problems, randomness } = this.#context;
    const count = (this.#failure?.count ?? 0) + 1;
    const pauseMs = backoffMs({ firstMs: retryMsMin, maxMs: retryMsMax }, count, chanceOf(randomness));
    this.#failure = { problem, count, retryAtMs: clock.monotonicMs() + pauseMs };
    this.#sourceStableOffset = -1;
    if (doubledMs(retryMsMin, retryMsMax, count) === retryMsMax)
      problems.warn(this.link, 'mirror.stalled', { ...this.copiedPartition, reason: problem });
  }

  clearFailure(): void {
    this.#failure = undefined;
  }

  stop(reason: string, warnsOfTombstones = false): void {
    this.#pendingStop = { reason, warnsOfTombstones };
    this.#cursor = undefined;
    this.#context.logger.error('mirror.stopped', { ...this.copiedPartition, reason });
  }

  stopWasStored(): void {
    this.#pendingStop = undefined;
  }

  /** The checkpoint to store now, if any. The caller reports the end of the attempt to `checkpointEnded`. */
  dueCheckpoint(): MirrorCheckpoint | undefined {
    if (this.#awaitedCheckpoint !== undefined) return this.#awaitedCheckpoint;
    const lagMs = this.lag.ms(this.partition.highWatermark, this.#context.clock.monotonicMs());
    return this.lag.hasCaughtUp && this.isCopying ? renewedCheckpoint(this.#checkpointFacts, lagMs) : undefined;
  }

  /** Lets fetching resume. If the checkpoint has not reached the metadata, the next response asks for it again. */
  checkpointEnded(checkpoint: MirrorCheckpoint, failure: string | undefined): void {
    if (checkpoint !== this.#awaitedCheckpoint) return;
    this.#awaitedCheckpoint = undefined;
    if (failure !== undefined)
      this.fail(`The copy waits for the metadata of this cluster; see "ottla doctor". ${failure}`);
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
      problems.warn(`${this.link} start`, 'mirror.deletion.failed', {
        ...this.copiedPartition,
        reason: messageOf(error),
      });
    } finally {
      this.#isDeleting = false;
    }
  }

  #noteDecision(decision: Decision, { highWatermark, logStartOffset }: FetchedPartition): void {
    const { log } = this.partition;
    if (decision.kind === 'stop')
      this.stop(stopReason(decision.cause, this.copiedPartition, decision.offset), decision.cause === 'tombstones');
    else if (decision.kind === 'sourceIsShorter') this.#failAsShorter();
    else this.lag.noteSourceEnd(highWatermark, this.#context.clock.monotonicMs());
    if (decision.kind !== 'resetIsEarly') return;
    this.#sourceStart = Math.max(this.#sourceStart, logStartOffset);
    this.fail(
      `The source resets its producers while the transaction at offset ${log.producers.firstOpenTransaction} is open. If that lasts, delete the mirror topic to copy it anew.`,
    );
  }

  #append(cursor: Cursor, { resetOffset, batches, position }: Append, buffer: BufferRef): Promise<void> | undefined {
    const { partition } = this;
    if (resetOffset !== undefined) appendAbort(this.#context, partition, producerReset, resetOffset);
    const written =
      batches.length === 0
        ? undefined
        : appendCopied(this.#context, partition, batches, { writer: 'mirror', bufferRef: buffer });
    if (batches.length > 0) this.#timestampMs = batchMaxTimestamp(batches, 0);
    this.#counters.bytes.add(batches.length);
    // A new mirror jumps to the source's log start offset. That loses nothing, so it is not counted.
    if (cursor.position.kind === 'skipping' && this.#checkpointFacts.stored?.skippedOffsets !== 0)
      this.#noteSkipped(cursor.endOffset, cursor.position.sourceStart);
    this.#cursor = { position, endOffset: partition.log.endOffset, leaderEpoch: cursor.leaderEpoch };
    this.#failure = undefined;
    return written;
  }

  #noteSkipped(from: number, to: number): void {
    this.#counters.skippedOffsets.add(to - from);
    const hint =
      'the source deleted these records before they were copied; raise its retention or the rate of the mirror';
    this.#context.logger.warn('mirror.records.skipped', { ...this.copiedPartition, from, to, hint });
  }

  /**
   * Notes the source's offsets, and stops the copy if it has missed a transaction marker.
   * A copy that has caught up has the markers of all transactions below the source's last stable offset. That offset is from the previous
   * response, because the source need not read it at the same moment as its high watermark.
   */
  #noteSource({ logStartOffset, lastStableOffset, highWatermark }: FetchedPartition): void {
    const { log } = this.partition;
    this.#sourceStart = Math.max(this.#sourceStart, logStartOffset);
    if (log.endOffset >= highWatermark) {
      const open = log.producers.firstOpenTransaction ?? Infinity;
      if (open >= this.#sourceStart && open < this.#sourceStableOffset)
        this.stop(stopReason('markerMissed', this.copiedPartition, open));
    }
    this.#sourceStableOffset = lastStableOffset;
  }

  /** Whether a transaction is open, and a replica may still have its records. */
  get #hasUndecidedRecords(): boolean {
    const { log } = this.partition;
    return log.producers.firstOpenTransaction !== undefined && this.partition.lowWatermark < log.endOffset;
  }

  get #checkpointFacts(): CheckpointFacts {
    const { log, index, highWatermark } = this.partition;
    return {
      stored: this.mirror?.checkpoints.get(index),
      isCompacted: log.settings.compacted,
      deleteRetentionMs: log.settings.deleteRetentionMs,
      startOffset: log.startOffset,
      highWatermark,
      endOffset: log.endOffset,
      wallMs: this.#context.clock.wallMs(),
    };
  }

  async #findPosition(): Promise<void> {
    const { leaderEpoch } = this.partition;
    const { endOffset } = this.partition.log;
    this.#isReading = true;
    try {
      const lastHeader = await readLastHeader(this.partition);
      const position: Position =
        lastHeader === undefined
          ? { kind: 'following', sourceEpoch: -1 }
          : { kind: 'comparing', lastHeader, sourceEpoch: lastSourceEpoch(this.#checkpointFacts) };
      this.#cursor = { position, endOffset, leaderEpoch };
      if (lastHeader !== undefined) this.#timestampMs = batchMaxTimestamp(lastHeader, 0);
    } catch (error) {
      this.fail(`The last copied batch cannot be read: ${messageOf(error)}.`);
    } finally {
      this.#isReading = false;
    }
  }

  #failAsShorter(): void {
    // The source may grow beyond the copy with other records, and only the last batch shows that.
    this.forgetPosition();
    this.fail(shorterReason(this.copiedPartition, this.partition.log.endOffset));
  }

  #isCurrent(cursor: Cursor): boolean {
    return cursor === this.#cursor && this.#fitsLog(cursor) && this.isCopying;
  }

  #fitsLog({ endOffset, leaderEpoch }: Cursor): boolean {
    return endOffset === this.partition.log.endOffset && leaderEpoch === this.partition.leaderEpoch;
  }

  get copiedPartition(): CopiedPartition {
    return { link: this.link, topic: this.partition.topicName, partition: this.partition.index };
  }
}
