/**
 * The state of one log, which its parts share. Appends, reads, writes, checkpoints and retention each have a file of their
 * own and work on this state. The classes in `state/` own most of it; this class has the changes that span several of them.
 */
import { ErrorCode, type PartitionIndex, SerialQueue, type TopicId } from '@ottla/base';
import type { IndexCache } from './caches/index-cache.ts';
import { ReadAhead, type ReadAheadBudget } from './caches/read-ahead.ts';
import type { ReadBuffers } from './caches/read-buffers.ts';
import type { TailBudget } from './caches/tail-cache.ts';
import { TailCache } from './caches/tail-cache.ts';
import type { TrustedBytes } from './caches/trusted-bytes.ts';
import type { DeletionRule } from './deletion/decide-starts.ts';
import type { LogOwner } from './deletion/facts.ts';
import type { FilePool } from './files/file-pool.ts';
import { type SegmentName, SegmentSuffix, segmentFile } from './files/paths.ts';
import type { WriteFiles } from './files/write-files.ts';
import { PENDING_BYTES_MAX } from './limits.ts';
import type { LogMetrics } from './log-metrics.ts';
import type { RefusedAppend } from './outcomes/append-outcome.ts';
import type { ReadOutcome, ReadRequest } from './outcomes/read-outcome.ts';
import type { LogListener, LogState } from './partition-log.ts';
import { ProducerStates } from './producers/producer-states.ts';
import type { TurnEnd } from './scheduling/turn-end.ts';
import { EpochCache } from './segments/epoch-cache.ts';
import type { Segment } from './segments/segment.ts';
import type { FlushPolicy, LogPorts, LogSettings } from './settings.ts';
import { DamageRecord } from './state/damage-record.ts';
import { LogMarks } from './state/log-marks.ts';
import { LogOffsets } from './state/log-offsets.ts';
import { LogStatus } from './state/log-status.ts';
import type { PendingTotal } from './state/pending-total.ts';
import { SegmentList } from './state/segment-list.ts';

/** What all logs of a manager share. */
export interface LogShared {
  readonly ports: LogPorts;
  readonly filePool: FilePool;
  readonly writeFiles: WriteFiles;
  readonly turnEnd: TurnEnd;
  readonly indexCache: IndexCache;
  readonly tailBudget: TailBudget;
  readonly readAheadBudget: ReadAheadBudget;
  readonly readBuffers: ReadBuffers;
  /** Undefined if every read is verified. */
  readonly trusted: TrustedBytes | undefined;
  /** The smallest reads that are served as ranges, in bytes. */
  readonly rangeBytesMin: { readonly inFiles: number; readonly inTail: number };
  readonly metrics: LogMetrics;
  readonly deletion: { readonly rule: DeletionRule; readonly defaultOwner: LogOwner | undefined };
  /** The maximum size of one log's entry in `clean-stop`, in bytes. */
  readonly cleanStopLineBytesMax: number;
  /** From this many bytes on, a group is written while the previous one is being synced. */
  readonly writeAheadBytes: number;
  /** Sums over all logs, so that no caller has to add up thousands of logs. */
  readonly totals: { readonly pending: PendingTotal; failingCompactions: number };
}

/** The identity of the log and its directory. */
export interface LogPlace {
  readonly topicId: TopicId;
  readonly partition: PartitionIndex;
  readonly directory: string;
}

/** A renamed file that waits for its removal. */
export interface Deletion {
  readonly path: string;
  readonly dueMs: number;
}

/** The last checkpoint on the disk. */
export interface Checkpoint {
  readonly offset: number;
  readonly segment: number;
  readonly position: number;
  readonly snapshotOffset: number;
  /** The segments at that moment, in the form of `segmentRow`. */
  readonly rows: readonly (readonly number[])[];
}

/** The checkpoint of a log without records. Recovery reads all segments that it finds. */
export const firstCheckpoint: Checkpoint = { offset: 0, segment: 0, position: 0, snapshotOffset: -1, rows: [] };

const noListener: LogListener = {
  onDurable: () => undefined,
  onRolledBack: () => undefined,
  onFailed: () => undefined,
};

export class LogCore {
  readonly shared: LogShared;
  readonly place: LogPlace;
  readonly status: LogStatus = new LogStatus();
  readonly offsets: LogOffsets = new LogOffsets();
  readonly segments: SegmentList = new SegmentList();
  readonly marks: LogMarks = new LogMarks();
  readonly damage: DamageRecord = new DamageRecord();
  readonly tail: TailCache;
  /** Runs one after another: everything that writes side files, or removes or truncates files. */
  readonly tasks: SerialQueue = new SerialQueue();
  #settings: LogSettings;
  #flushPolicy: FlushPolicy;
  /** The end of what was appended under policy `os`. */
  #osEndOffset = 0;
  #listener = noListener;
  #gapsAreNoted = false;
  #pendingBytes = 0;
  #epochs = new EpochCache();
  /** The epoch in which this log leads its partition; -1 if it has received records of a leader since. */
  #leadingEpoch = -1;
  #producers = new ProducerStates();
  #ahead: ReadAhead | undefined;
  #checkpoint = firstCheckpoint;
  #deletions: Deletion[] = [];

  constructor(shared: LogShared, place: LogPlace, settings: LogSettings) {
    this.shared = shared;
    this.place = place;
    this.#settings = settings;
    this.#flushPolicy = settings.flushPolicy;
    this.tail = new TailCache(shared.tailBudget);
  }

  get settings(): LogSettings {
    return this.#settings;
  }

  /** The policy that decides when an append is acknowledged. It becomes `os` only after the partition file says so. */
  get flushPolicy(): FlushPolicy {
    return this.#flushPolicy;
  }

  get listener(): LogListener {
    return this.#listener;
  }

  /**
   * Whether a durable file says that offsets may be missing between batches. Otherwise recovery would take a batch after
   * a gap for a torn one.
   */
  get gapsAreNoted(): boolean {
    return this.#gapsAreNoted;
  }

  /** Appended bytes that are not durable. */
  get pendingBytes(): number {
    return this.#pendingBytes;
  }

  get epochs(): EpochCache {
    return this.#epochs;
  }

  get producers(): ProducerStates {
    return this.#producers;
  }

  /** Undefined before the first read from files. */
  get ahead(): ReadAhead | undefined {
    return this.#ahead;
  }

  get checkpoint(): Checkpoint {
    return this.#checkpoint;
  }

  get hasDeletions(): boolean {
    return this.#deletions.length > 0;
  }

  get state(): LogState {
    return this.status.state;
  }

  get rewinding(): boolean {
    return this.status.rewinding;
  }

  get active(): Segment {
    return this.segments.active;
  }

  /** Whether the log has had no record since it began at its start offset. Then no file contains a batch. */
  get isUnwritten(): boolean {
    const { segment, position } = this.#checkpoint;
    return segment === 0 && position === 0 && this.segments.all.length === 1 && this.active.sizeBytes === 0;
  }

  /** The leader epoch of the last record; -1 if there is none. */
  get lastRecordEpoch(): number {
    return this.epochs.epochAt(this.offsets.end - 1);
  }

  /** See `PartitionLog.firstUnstableOffset`. */
  get firstUnstableOffset(): number | undefined {
    const offset = this.producers.firstUnstableOffset(this.offsets.highWatermark);
    return offset === undefined ? undefined : Math.max(offset, this.offsets.start);
  }

  /** The path of the segment's batches. */
  pathOf(segment: SegmentName): string {
    return segmentFile(this.place.directory, segment, SegmentSuffix.log);
  }

  /** Why an append of this size is refused; undefined if it is accepted. */
  refusal(bytes: number): RefusedAppend | undefined {
    if (this.state === 'open' && !this.rewinding) {
      if (this.pendingBytes === 0 || this.pendingBytes + bytes <= PENDING_BYTES_MAX) return undefined;
      return refused('busy', ErrorCode.KAFKA_STORAGE_ERROR, `${this.pendingBytes} bytes wait for the disk, try again`);
    }
    const where = `the log of ${this.place.topicId}-${this.place.partition}`;
    const why = this.status.fault === undefined ? '' : `: ${this.status.fault.message}`;
    if (this.state === 'noSpace')
      return refused('noSpace', ErrorCode.KAFKA_STORAGE_ERROR, `${where} has no space on its volume${why}`);
    if (this.state === 'failed') return refused('failed', ErrorCode.KAFKA_STORAGE_ERROR, `${where} has failed${why}`);
    if (this.state === 'closed') return refused('closed', ErrorCode.NOT_LEADER_OR_FOLLOWER, `${where} is closed`);
    return refused('busy', ErrorCode.KAFKA_STORAGE_ERROR, `${where} is being cut, try again`);
  }

  listen(listener: LogListener): void {
    this.#listener = listener;
  }

  /** A new flush policy applies only after `useFlushPolicy`. */
  configure(settings: LogSettings): void {
    this.#settings = settings;
  }

  useFlushPolicy(policy: FlushPolicy): void {
    if (policy === 'group') this.#osEndOffset = this.offsets.end;
    this.#flushPolicy = policy;
  }

  /** The flush policy under which the bytes from an offset on may have been written. */
  flushPolicyFrom(offset: number): FlushPolicy {
    const isOs = this.#settings.flushPolicy === 'os' || this.#flushPolicy === 'os';
    return isOs || offset < this.#osEndOffset ? 'os' : 'group';
  }

  noteGapsFile(): void {
    this.#gapsAreNoted = true;
  }

  /** `bytes` is negative for bytes that became durable or were dropped. */
  addPendingBytes(bytes: number): void {
    this.#pendingBytes += bytes;
    this.shared.totals.pending.add(bytes);
  }

  replaceEpochs(epochs: EpochCache): void {
    this.#epochs = epochs;
  }

  replaceProducers(producers: ProducerStates): void {
    this.#producers = producers;
  }

  /** The partition file has this checkpoint, or gets it with its next change. */
  noteCheckpoint(checkpoint: Checkpoint): void {
    this.#checkpoint = checkpoint;
  }

  beginReadAhead(read: (request: ReadRequest) => Promise<ReadOutcome>): ReadAhead {
    this.#ahead = new ReadAhead(this.shared.readAheadBudget, read);
    return this.#ahead;
  }

  deleteLater(deletion: Deletion): void {
    this.#deletions.push(deletion);
  }

  takeDueDeletions(nowMs: number): Deletion[] {
    const due = this.#deletions.filter(({ dueMs }) => dueMs <= nowMs);
    this.#deletions = this.#deletions.filter(({ dueMs }) => dueMs > nowMs);
    return due;
  }

  /** In memory, the log ends at `end`. The files are truncated afterwards. */
  moveEnd(end: number): void {
    this.tail.truncateAt(end);
    this.#ahead?.clear();
    this.offsets.truncateAt(end);
  }

  /** All records are about to be removed, so the next partition file says nothing about them. */
  forgetMarks(): void {
    this.marks.clear();
    this.#osEndOffset = 0;
  }

  /** In memory, the log is empty and continues at `offset`. The files are removed afterwards. */
  beginAt(offset: number): void {
    this.tail.clear();
    this.#ahead?.clear();
    this.segments.beginAt(offset);
    this.offsets.reset(offset, offset);
    this.damage.forgetDamage();
    this.#epochs = new EpochCache();
    this.#producers = new ProducerStates();
    if (offset > 0) this.#producers.noteMissingBatches();
    this.#gapsAreNoted = false;
  }

  /** This log leads its partition from now on. */
  startEpoch(leaderEpoch: number): void {
    this.#leadingEpoch = leaderEpoch;
    this.epochs.note(leaderEpoch, this.offsets.end);
  }

  /** This log receives records of a leader. */
  follow(): void {
    this.#leadingEpoch = -1;
  }

  /**
   * The disk has lost the end of the log, perhaps with the first record of the epoch in which it leads. The epoch then starts at the new
   * end. Without it, followers that have copied the record would have no epoch in common with this log, and would remove everything.
   */
  keepLeadingEpoch(): void {
    if (this.#leadingEpoch >= 0) this.epochs.note(this.#leadingEpoch, this.offsets.end);
  }

  noteHighWatermark(offset: number): void {
    this.offsets.raiseHighWatermark(offset);
    // This also forgets the transactions that have ended, even if nobody reads the log.
    this.producers.firstUnstableOffset(this.offsets.highWatermark);
  }

  /** Advances the written end offset and informs the listener. */
  advanceWritten(end: number): void {
    this.offsets.noteWritten(end);
    if (end <= this.status.reportedEndMax) this.#listener.onWritten?.(end as never);
  }

  /** Advances the durable end offset, according to the flush policy, and informs the listener. */
  advanceDurable(): void {
    const { offsets } = this;
    const end = this.#flushPolicy === 'group' ? offsets.syncedEnd : offsets.writtenEnd;
    if (end <= offsets.durableEnd || end > this.status.reportedEndMax) return;
    offsets.noteDurable(end);
    this.#listener.onDurable(end as never);
  }
}

/** The outcome of a refused append. */
export function refused(reason: RefusedAppend['reason'], errorCode: ErrorCode, message: string): RefusedAppend {
  return { kind: 'refused', reason, errorCode, message };
}
