/**
 * The state of one log, which its parts share, and the rules that connect its fields. Appends, reads, writes,
 * checkpoints and retention each have a file of their own and work on this state.
 *
 * ```
 *          noSpace on write              space again
 *   open ------------------> noSpace ------------------> open
 *     |  failed write or sync   |
 *     +-----------------------> failed        any --- close ---> closed
 * ```
 */
import { ErrorCode, type PartitionIndex, type TopicId } from '@ottla/base';
import type { LogDamage, LogRepair } from './damage/log-damage.ts';
import type { IndexCache } from './indexes/index-cache.ts';
import { PENDING_BYTES_MAX } from './limits.ts';
import type { LogListener, LogState } from './partition-log.ts';
import { ProducerStates } from './producers/producer-states.ts';
import type { FilePool } from './reading/file-pool.ts';
import type { ReadAhead, ReadAheadBudget } from './reading/read-ahead.ts';
import type { ReadBuffers } from './reading/read-buffers.ts';
import type { TailBudget } from './reading/tail-cache.ts';
import { TailCache } from './reading/tail-cache.ts';
import type { TrustedBytes } from './reading/trusted-bytes.ts';
import { EpochCache } from './segments/epoch-cache.ts';
import { type SegmentName, SegmentSuffix, segmentFile } from './segments/paths.ts';
import type { Segment } from './segments/segment.ts';
import type { FlushPolicy, LogPorts, LogSettings } from './settings.ts';
import type { LogMetrics } from './upkeep/log-metrics.ts';
import type { RefusedAppend } from './writing/append-outcome.ts';
import type { PendingTotal } from './writing/pending-total.ts';
import { SerialQueue } from './writing/serial-queue.ts';
import type { TurnEnd } from './writing/turn-end.ts';
import type { WriteFiles } from './writing/write-files.ts';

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

const noRepairs: readonly LogRepair[] = [];

const noListener: LogListener = {
  onDurable: () => undefined,
  onRolledBack: () => undefined,
  onFailed: () => undefined,
};

export class LogCore {
  readonly shared: LogShared;
  readonly place: LogPlace;
  settings: LogSettings;
  /** The policy that decides when an append is acknowledged. It becomes `os` only after the partition file says so. */
  flushPolicy: FlushPolicy;
  /** The end of what was appended under policy `os`. */
  osEndOffset = 0;
  listener: LogListener = noListener;
  state: LogState = 'open';
  /** It may be over, see `damageOf`. */
  damage: LogDamage | undefined;
  repairs: readonly LogRepair[] = noRepairs;
  /** Records below this offset may have been committed before the log was opened, although the saved high watermark is lower. */
  possiblyCommittedEnd = 0;
  /** Whether the damage file lacks a change of these two. */
  hasUnsavedDamage = false;
  /** Whether a file was built again in memory since the last checkpoint. */
  hasRebuiltFiles = false;
  /** Why the log does not accept appends. */
  fault: Error | undefined;
  /**
   * Whether a durable file says that offsets may be missing between batches. Otherwise recovery would take a batch after
   * a gap for a torn one.
   */
  gapsAreNoted = false;
  /** Truncations of the end of the log since it was opened. Each one that has begun and not ended is running. */
  rewindsBegun = 0;
  rewindsEnded = 0;
  /** How often the log was truncated for its leader. */
  truncations = 0;
  /** See `PartitionLog.abortRemovals`. */
  abortRemovals = 0;
  /** While the log is being truncated, its listener learns of no offset above this one. */
  reportedEndMax: number = Number.POSITIVE_INFINITY;
  startOffset = 0;
  endOffset = 0;
  /**
   * From this offset on, each header contains the latest timestamp of its records. Before it, a header may contain the
   * value that the producer stated.
   */
  recordTimesFrom = 0;
  /** Everything below it was compacted. It is a hint: with a smaller value, compaction repeats work. */
  compactedOffset = 0;
  /**
   * Compaction has removed records because of newer ones below this offset. If those are truncated, the log no longer
   * has the latest record of each key, so it must be copied again as a whole.
   */
  compactionEndOffset = 0;
  /** See `PartitionLog.removedTombstonesEnd`. */
  removedTombstonesEnd = 0;
  /** The end of the last batch without records that a leader has sent. Above it, the tail cache has no such batch. */
  appendedEmptyEnd = 0;
  writtenEndOffset = 0;
  syncedEndOffset = 0;
  durableEndOffset = 0;
  highWatermark = 0;
  #pendingBytes = 0;
  /** Ascending; the last one is active. Never empty. */
  segments: Segment[] = [];
  epochs: EpochCache = new EpochCache();
  /** The epoch in which this log leads its partition; -1 if it has received records of a leader since. */
  #leadingEpoch = -1;
  producers: ProducerStates = new ProducerStates();
  readonly tail: TailCache;
  /** Created by the first read from files. */
  ahead: ReadAhead | undefined;
  checkpoint: Checkpoint = { offset: 0, segment: 0, position: 0, snapshotOffset: -1, rows: [] };
  /** Renamed files that wait for their removal. */
  deletions: Deletion[] = [];
  /** Runs one after another: everything that writes side files, or removes or truncates files. */
  readonly tasks: SerialQueue = new SerialQueue();

  constructor(shared: LogShared, place: LogPlace, settings: LogSettings) {
    this.shared = shared;
    this.place = place;
    this.settings = settings;
    this.flushPolicy = settings.flushPolicy;
    this.tail = new TailCache(shared.tailBudget);
  }

  /** Appends are refused while the log is being truncated. */
  get rewinding(): boolean {
    return this.rewindsBegun > this.rewindsEnded;
  }

  /** Whether the log has had no record since it began at its start offset. Then no file contains a batch. */
  get isUnwritten(): boolean {
    const { checkpoint, segments, active } = this;
    return checkpoint.segment === 0 && checkpoint.position === 0 && segments.length === 1 && active.sizeBytes === 0;
  }

  /** The leader epoch of the last record; -1 if there is none. */
  get lastRecordEpoch(): number {
    return this.epochs.epochAt(this.endOffset - 1);
  }

  get active(): Segment {
    const active = this.segments.at(-1);
    if (active === undefined) throw new RangeError('a log always has a segment');
    return active;
  }

  /** See `PartitionLog.firstUnstableOffset`. */
  get firstUnstableOffset(): number | undefined {
    const offset = this.producers.firstUnstableOffset(this.highWatermark);
    return offset === undefined ? undefined : Math.max(offset, this.startOffset);
  }

  /** Appended bytes that are not durable. */
  get pendingBytes(): number {
    return this.#pendingBytes;
  }

  set pendingBytes(bytes: number) {
    this.shared.totals.pending.add(bytes - this.#pendingBytes);
    this.#pendingBytes = bytes;
  }

  get sizeBytes(): number {
    let bytes = 0;
    for (const segment of this.segments) bytes += segment.sizeBytes;
    return bytes;
  }

  /** The path of the segment's batches. */
  pathOf(segment: SegmentName): string {
    return segmentFile(this.place.directory, segment, SegmentSuffix.log);
  }

  /** The index of the last segment that starts at or below an offset; 0 if there is none. */
  segmentIndexOf(offset: number): number {
    let low = 0;
    let high = this.segments.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if ((this.segments[middle]?.baseOffset ?? 0) <= offset) low = middle + 1;
      else high = middle;
    }
    return Math.max(0, low - 1);
  }

  /** Why an append of this size is refused; undefined if it is accepted. */
  refusal(bytes: number): RefusedAppend | undefined {
    if (this.state === 'open' && !this.rewinding) {
      if (this.pendingBytes === 0 || this.pendingBytes + bytes <= PENDING_BYTES_MAX) return undefined;
      return refused('busy', ErrorCode.KAFKA_STORAGE_ERROR, `${this.pendingBytes} bytes wait for the disk, try again`);
    }
    const where = `the log of ${this.place.topicId}-${this.place.partition}`;
    const why = this.fault === undefined ? '' : `: ${this.fault.message}`;
    if (this.state === 'noSpace')
      return refused('noSpace', ErrorCode.KAFKA_STORAGE_ERROR, `${where} has no space on its volume${why}`);
    if (this.state === 'failed') return refused('failed', ErrorCode.KAFKA_STORAGE_ERROR, `${where} has failed${why}`);
    if (this.state === 'closed') return refused('closed', ErrorCode.NOT_LEADER_OR_FOLLOWER, `${where} is closed`);
    return refused('busy', ErrorCode.KAFKA_STORAGE_ERROR, `${where} is being cut, try again`);
  }

  /** In memory, the log ends at `end`. The files are truncated afterwards. */
  moveEnd(end: number): void {
    this.tail.truncateAt(end);
    this.ahead?.clear();
    this.endOffset = end;
    this.writtenEndOffset = end;
    this.syncedEndOffset = Math.min(this.syncedEndOffset, end);
    this.durableEndOffset = Math.min(this.durableEndOffset, end);
    // New records at these offsets are not committed yet, so neither retention nor compaction may use them.
    this.highWatermark = Math.min(this.highWatermark, end);
  }

  /** This log leads its partition from now on. */
  startEpoch(leaderEpoch: number): void {
    this.#leadingEpoch = leaderEpoch;
    this.epochs.note(leaderEpoch, this.endOffset);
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
    if (this.#leadingEpoch >= 0) this.epochs.note(this.#leadingEpoch, this.endOffset);
  }

  noteHighWatermark(offset: number): void {
    this.highWatermark = Math.max(this.highWatermark, Math.min(offset, this.endOffset));
    // This also forgets the transactions that have ended, even if nobody reads the log.
    this.producers.firstUnstableOffset(this.highWatermark);
  }

  noteRemovedTombstones(endOffset: number): void {
    this.removedTombstonesEnd = Math.max(this.removedTombstonesEnd, endOffset);
  }

  /** Advances the written end offset and informs the listener. */
  advanceWritten(end: number): void {
    this.writtenEndOffset = end;
    if (end <= this.reportedEndMax) this.listener.onWritten?.(end as never);
  }

  /** Advances the durable end offset, according to the flush policy, and informs the listener. */
  advanceDurable(): void {
    const end = this.flushPolicy === 'group' ? this.syncedEndOffset : this.writtenEndOffset;
    if (end <= this.durableEndOffset || end > this.reportedEndMax) return;
    this.durableEndOffset = end;
    this.listener.onDurable(end as never);
  }
}

/** The outcome of a refused append. */
export function refused(reason: RefusedAppend['reason'], errorCode: ErrorCode, message: string): RefusedAppend {
  return { kind: 'refused', reason, errorCode, message };
}
