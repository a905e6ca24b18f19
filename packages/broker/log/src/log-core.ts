/**
 * The state of one log, which its parts share. Appends, reads, writes, checkpoints and retention each have a file of their
 * own and work on this state. The classes in `state/` own most of it, and assert its invariants.
 */
import { type PartitionIndex, SerialQueue, type TopicId } from '@ottla/base';
import type { IndexCache } from './caches/index-cache.ts';
import { ReadAhead, type ReadAheadBudget } from './caches/read-ahead.ts';
import type { ReadBuffers } from './caches/read-buffers.ts';
import type { TailBudget } from './caches/tail-cache.ts';
import { TailCache } from './caches/tail-cache.ts';
import type { TrustedBytes } from './caches/trusted-bytes.ts';
import type { BorrowedBuffers } from './commit/borrowed-buffers.ts';
import type { CommitLoop } from './commit/commit-loop.ts';
import type { Gatherer } from './commit/gatherer.ts';
import type { DeletionRule } from './deletion/decide-starts.ts';
import type { LogOwner } from './deletion/facts.ts';
import type { FilePool } from './files/file-pool.ts';
import { type SegmentName, SegmentSuffix, segmentFile } from './files/paths.ts';
import type { WriteFiles } from './files/write-files.ts';
import type { LogMetrics } from './log-metrics.ts';
import type { ReadOutcome, ReadRequest } from './outcomes/read-outcome.ts';
import type { LogListener } from './partition-log.ts';
import { ProducerStates } from './producers/producer-states.ts';
import { EpochCache } from './segments/epoch-cache.ts';
import type { LogPorts, LogSettings, LogVolume } from './settings.ts';
import { CommitState } from './state/commit-state.ts';
import { DamageRecord } from './state/damage-record.ts';
import { DeletedFiles } from './state/deleted-files.ts';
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
  readonly borrowed: BorrowedBuffers;
  readonly commitLoop: CommitLoop;
  readonly gatherer: Gatherer;
  readonly indexCache: IndexCache;
  readonly tailBudget: TailBudget;
  readonly readAheadBudget: ReadAheadBudget;
  readonly readBuffers: ReadBuffers;
  /** Tracks recently written or verified bytes, which are served without another check. Undefined if every read is verified. */
  readonly trusted: TrustedBytes | undefined;
  /** The smallest reads, in bytes, that are sent from the file with `sendfile` instead of being copied. */
  readonly rangeBytesMin: { readonly inFiles: number; readonly inTail: number };
  readonly volume: LogVolume | undefined;
  readonly metrics: LogMetrics;
  readonly deletion: { readonly rule: DeletionRule; readonly defaultOwner: LogOwner | undefined };
  /** The maximum size of one log's entry in `clean-stop`, in bytes. */
  readonly cleanStopLineBytesMax: number;
  /** A group of appends of at least this size is written while the previous group is still being synced. */
  readonly writeAheadBytes: number;
  /** Sums over all logs, so that no caller has to add up thousands of logs. */
  readonly totals: { readonly pending: PendingTotal; failingCompactions: number };
}

/** The identity of the log and its directory. */
export interface LogLocation {
  readonly topicId: TopicId;
  readonly partition: PartitionIndex;
  readonly directory: string;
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
  readonly location: LogLocation;
  readonly status: LogStatus = new LogStatus();
  readonly offsets: LogOffsets = new LogOffsets();
  readonly segments: SegmentList = new SegmentList();
  readonly epochs: EpochCache = new EpochCache();
  readonly marks: LogMarks = new LogMarks();
  readonly damage: DamageRecord = new DamageRecord();
  readonly deletedFiles: DeletedFiles = new DeletedFiles();
  readonly commit: CommitState;
  readonly tail: TailCache;
  /** Runs one after another: everything that writes side files, or removes or truncates files. */
  readonly tasks: SerialQueue = new SerialQueue();
  #settings: LogSettings;
  #listener = noListener;
  #producers = new ProducerStates();
  #ahead: ReadAhead | undefined;
  #checkpoint = firstCheckpoint;

  constructor(shared: LogShared, location: LogLocation, settings: LogSettings) {
    this.shared = shared;
    this.location = location;
    this.#settings = settings;
    this.commit = new CommitState(settings.flushPolicy, shared.totals.pending);
    this.tail = new TailCache(shared.tailBudget);
  }

  get settings(): LogSettings {
    return this.#settings;
  }

  get listener(): LogListener {
    return this.#listener;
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

  /** Whether the log has had no record since it began at its start offset. Then no file contains a batch. */
  get isUnwritten(): boolean {
    const { segment, position } = this.#checkpoint;
    return segment === 0 && position === 0 && this.segments.all.length === 1 && this.segments.active.sizeBytes === 0;
  }

  /** No truncation is expected below this offset, so compaction stays below it. A standby cluster may roll back to `pointEnds`. */
  get settledEnd(): number {
    return Math.min(this.offsets.highWatermark, this.settings.pointEnds?.[this.location.partition] ?? Infinity);
  }

  /** The path of the segment's batches. */
  pathOf(segment: SegmentName): string {
    return segmentFile(this.location.directory, segment, SegmentSuffix.log);
  }

  listen(listener: LogListener): void {
    this.#listener = listener;
  }

  /** A new flush policy applies only after `commit.usePolicy`. */
  configure(settings: LogSettings): void {
    this.#settings = settings;
  }

  replaceProducers(producers: ProducerStates): void {
    producers.takeRefused(this.#producers);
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
}
