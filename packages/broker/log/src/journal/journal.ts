/**
 * The journal of a data directory. Small groups of all logs become durable together, with one write to the journal.
 * Their segments are written and synced later, in large pieces. After a crash, `replay.ts` completes them. The commit loop
 * calls `offer` for each group of a pass, then `endPass`, and `endRecord` when the write has ended.
 *
 * `journal-core.ts` decides. This class performs its effects, and moves waiting bytes from memory to their segments.
 */
import {
  assert,
  type Clock,
  type DirectoryLock,
  forEachParallel,
  messageOf,
  releaseAll,
  unreachable,
} from '@ottla/base';
import {
  HELD_WAVE_BYTES,
  HELD_WAVE_SEGMENTS_MAX,
  HELD_WRITE_BYTES,
  HELD_WRITE_SHARE,
  JOURNAL_AWAITED_SYNCS_MAX,
  JOURNAL_PARALLEL_MAX,
  SMALL_REQUEST_BYTES_MAX,
} from '../limits.ts';
import type { LogMetrics } from '../log-metrics.ts';
import type { JournalOptions, JournalProblem } from '../settings.ts';
import { type JournalEntry, RecordEncoder } from './format.ts';
import type { Group } from './held-bytes.ts';
import { JournalCore } from './journal-core.ts';
import { JournalFile, type JournalLocation, journalPaths } from './journal-file.ts';
import { lockJournalDirectory } from './journal-link.ts';
import type { Admission, Failure, JournalEffect, JournalInput, JournalTask } from './journal-steps.ts';
import type { SegmentHandle, SegmentJournal } from './segment-handle.ts';

export interface JournalParts extends JournalLocation, JournalOptions {
  readonly clock: Clock;
  readonly metrics: LogMetrics;
}

type Effect = JournalEffect<SegmentHandle>;

/** A record that has begun and not ended. */
class OpenRecord {
  readonly entries: (JournalEntry & Group)[] = [];
  isInFlight = false;
  failure: Failure | undefined;
  /** Resolves with whether the record is durable. */
  readonly ended = Promise.withResolvers<boolean>();
}

export class Journal implements SegmentJournal {
  readonly held: { memoryBytes: number } = { memoryBytes: 0 };
  readonly #parts: JournalParts;
  readonly #core: JournalCore<SegmentHandle>;
  readonly #files: readonly [JournalFile, JournalFile];
  readonly #encoder: RecordEncoder;
  #record: OpenRecord | undefined;
  readonly #releases = new Map<number, (failure: Failure | undefined) => void>();
  #releaseId = 0;
  #closed: (() => void) | undefined;
  /** Running calls of `#writeWaves`: at most one that frees memory, and one that empties a file. */
  #waveWriters = 0;
  /** The segments of this pass that hold enough for a write of their own. */
  #large: SegmentHandle[] = [];
  /** Since when groups wait although no record is in flight. */
  #fullSinceMs: number | undefined;
  #lock: DirectoryLock | undefined;
  #notifyProgress: () => void = () => undefined;
  #lastProblem: JournalProblem | undefined;

  constructor(parts: JournalParts) {
    this.#parts = parts;
    this.#core = new JournalCore(parts);
    this.#files = [new JournalFile(parts, 0), new JournalFile(parts, 1)];
    this.#encoder = new RecordEncoder(parts.crc32c);
  }

  /** Throws a `JournalError` if the journal has a directory of its own, and cannot use it. */
  async open(): Promise<void> {
    const { files, ownDirectory } = this.#parts;
    if (ownDirectory !== undefined) this.#lock = await lockJournalDirectory(files, ownDirectory.path);
  }

  /**
   * Throws like `open`, but keeps no lock. If a crash has left a journal, it checks nothing, because the replay has the better message
   * for a volume that is not mounted.
   */
  async checkDirectory(): Promise<void> {
    const { files, directory, ownDirectory } = this.#parts;
    if (ownDirectory === undefined) return;
    for (const path of journalPaths(directory)) if ((await files.stat(path)) !== undefined) return;
    const lock = await lockJournalDirectory(files, ownDirectory.path);
    await lock.release();
  }

  /** `notify` is called whenever a group that had to wait may get another response. */
  onProgress(notify: () => void): void {
    this.#notifyProgress = notify;
  }

  /** Whether work is in flight, so that `notify` of `onProgress` will be called. */
  get isWorking(): boolean {
    return this.#core.isWorking || this.#waveWriters > 0;
  }

  /** If the group is taken, the segment takes over its references. */
  offer(segment: SegmentHandle, group: Group, position: number, requestBytes: number): Admission {
    if (!segment.mayHold) return 'refused';
    const { chunks, bufferRefs, bytes } = group;
    const admission = this.#core.offer(segment, position, bytes, this.held.memoryBytes);
    if (admission === 'wait' && this.#record === undefined) {
      this.#fullSinceMs ??= this.#parts.clock.monotonicMs();
      if (requestBytes <= SMALL_REQUEST_BYTES_MAX && this.#core.olderSegmentCount > JOURNAL_AWAITED_SYNCS_MAX)
        return 'refused';
    }
    if (admission !== 'taken') return admission;
    this.#record ??= new OpenRecord();
    assert(!this.#record.isInFlight, 'a record in flight takes no group');
    this.#record.entries.push({ name: segment.name, position, chunks, bufferRefs, bytes });
    // The segment may write and release the group before the record has ended.
    for (const bufferRef of bufferRefs) bufferRef.retain();
    segment.hold(group, position, this.#record.ended.promise);
    if (segment.held.memoryBytes >= HELD_WRITE_BYTES) this.#large.push(segment);
    return admission;
  }

  /** Stores the groups that this pass has taken, if any. Resolves with false if their logs must sync them after all. */
  endPass(nowMs: number): Promise<boolean> | undefined {
    const stored = this.#record?.isInFlight === false ? this.#record.ended.promise : undefined;
    for (const effect of this.#core.step({ kind: 'passEnded', nowMs })) this.#perform(effect);
    // A stuck journal repeats its writes with each tick, not with each pass.
    if (this.#waveWriters === 0 && (stored !== undefined || this.#fullSinceMs !== undefined)) {
      if (this.held.memoryBytes >= HELD_WRITE_SHARE * this.#parts.heldBytesMax)
        void this.#writeHeld(this.#core.segments);
      else if (this.#large.length > 0) void this.#writeHeld(this.#large);
    }
    this.#large = [];
    return stored;
  }

  endRecord(): void {
    const record = this.#record;
    assert(record?.isInFlight === true, 'a record ends after its write');
    this.#record = undefined;
    for (const { bufferRefs } of record.entries) releaseAll(bufferRefs);
    this.#step({ kind: 'stored', failure: record.failure });
  }

  /** The handle that last wrote this segment through the journal. */
  handleOf(path: string): SegmentHandle | undefined {
    return this.#core.segmentOf(path);
  }

  async release(path: string, position: number): Promise<void> {
    this.#releaseId += 1;
    const id = this.#releaseId;
    const failure = await new Promise<Failure | undefined>((resolve) => {
      this.#releases.set(id, resolve);
      this.#step({ kind: 'release', id, path, position });
    });
    this.#releases.delete(id);
    if (failure !== undefined) throw failure.error;
  }

  /** Before a segment is opened for writing: completes what an earlier handle has left, and keeps INV-JOURNAL-3. */
  async beforeOpen(path: string): Promise<void> {
    const handle = this.handleOf(path);
    if (handle === undefined) return;
    if (await this.#isDeleted(handle)) await this.release(path, 0);
    else if (handle.isClosed) await handle.settle();
  }

  /** Called every second. It does not wait for the disk. */
  upkeep(): void {
    this.#step({ kind: 'tick', nowMs: this.#parts.clock.monotonicMs(), mayCreate: this.#parts.isAllowed() });
  }

  /** Syncs all segments and removes the files. If a segment fails, they stay for the next start. Never rejects. */
  close(): Promise<void> {
    return new Promise((resolve) => {
      this.#closed = resolve;
      this.#step({ kind: 'close' });
    });
  }

  /** Whether all acknowledged bytes are synced in their segments. */
  get isEmpty(): boolean {
    return this.#core.isEmpty;
  }

  get problem(): JournalProblem | undefined {
    return this.#core.isHealthy ? undefined : this.#lastProblem;
  }

  /** After the logs are closed: closes the files that a failure has left open. */
  async abandon(): Promise<void> {
    for (const handle of this.#core.segments) await handle.discard();
    for (const file of this.#files) await file.close();
    await this.#lock?.release();
  }

  #step(input: JournalInput): void {
    for (const effect of this.#core.step(input)) this.#perform(effect);
    this.#progressed();
  }

  #progressed(): void {
    const { clock, metrics } = this.#parts;
    if (this.#fullSinceMs !== undefined)
      metrics.journalFullSeconds.add((clock.monotonicMs() - this.#fullSinceMs) / 1000);
    this.#fullSinceMs = undefined;
    this.#notifyProgress();
  }

  #perform(effect: Effect): void {
    const { logger } = this.#parts;
    switch (effect.kind) {
      case 'storeRecord':
        void this.#store(effect);
        break;
      case 'wantTick':
        this.upkeep();
        break;
      case 'released':
        this.#releases.get(effect.id)?.(effect.failure);
        break;
      case 'closed':
        this.#closed?.();
        break;
      case 'report':
        // A failed journal needs a restart, whatever follows.
        if (this.#lastProblem?.event !== 'failed')
          this.#lastProblem = { event: effect.event, reason: messageOf(effect.failure.error) };
        logger[effect.event === 'not_created' ? 'warn' : 'error'](`journal.${effect.event}`, {
          reason: messageOf(effect.failure.error),
        });
        break;
      case 'resumed':
        logger.info('journal.resumed');
        break;
      case 'checkSpace':
      case 'createFiles':
      case 'settle':
      case 'clearFile':
      case 'removeFile':
        void this.#run(effect).then(
          (input) => this.#step(input),
          (error: unknown) => this.#step({ kind: 'taskEnded', failure: { error } }),
        );
        break;
      default:
        unreachable(effect);
    }
  }

  async #store({ file: index, position, bytes }: Extract<Effect, { kind: 'storeRecord' }>): Promise<void> {
    const file = this.#files[index];
    const record = this.#record;
    assert(record?.isInFlight === false, 'a record is stored once');
    record.isInFlight = true;
    const chunks = this.#encoder.encode(file.marker, record.entries);
    try {
      await file.store(chunks, position);
      this.#parts.metrics.journalWriteBytes.observe(bytes);
    } catch (error) {
      record.failure = { error };
    }
    record.ended.resolve(record.failure === undefined);
  }

  /** Resolves with the input that reports the end of the task. */
  async #run(task: JournalTask<SegmentHandle>): Promise<JournalInput> {
    const { files, directory } = this.#parts;
    if (task.kind === 'checkSpace') return { kind: 'spaceChecked', freeBytes: await files.freeBytes(directory) };
    if (task.kind === 'createFiles') await this.#createFiles(task.sizeBytes);
    else if (task.kind === 'settle') await this.#settleAll(task.segments);
    else if (task.kind === 'clearFile') await this.#files[task.file].clear(task.clearing);
    else await this.#files[task.file].remove();
    return { kind: 'taskEnded', failure: undefined };
  }

  async #createFiles(sizeBytes: number): Promise<void> {
    const { ownDirectory, logger } = this.#parts;
    const path = ownDirectory?.isAllowed() === true ? ownDirectory.path : undefined;
    if (ownDirectory !== undefined && path === undefined)
      logger.warn('journal.directory_unused', {
        directory: ownDirectory.path,
        reason:
          'an earlier version would not find the journal there; run "ottla cluster upgrade --execute", and restart this node',
      });
    for (const [index, file] of this.#files.entries()) await file.create(index, sizeBytes, path);
  }

  /**
   * Tries all segments, and throws the first error. They are written in waves first, which costs less than a write before each sync.
   * Bytes that arrive later have their entries in the other file.
   */
  async #settleAll(handles: readonly SegmentHandle[]): Promise<void> {
    const errors: unknown[] = [];
    const noteError = (error: unknown): void => void errors.push(error);
    await this.#writeWaves(handles.filter(({ isClosed }) => !isClosed)).catch(noteError);
    const areWritten = errors.length === 0;
    await forEachParallel(handles, JOURNAL_PARALLEL_MAX, (handle) => this.#settle(handle, areWritten).catch(noteError));
    if (errors.length > 0) throw errors[0];
  }

  async #settle(handle: SegmentHandle, isWritten: boolean): Promise<void> {
    if (isWritten && !handle.isClosed) await handle.settleWritten();
    else if (handle.needsJournal && (await this.#isDeleted(handle))) await handle.discard();
    else await handle.settle();
  }

  async #isDeleted({ isClosed, path }: SegmentHandle): Promise<boolean> {
    return isClosed && (await this.#parts.files.stat(path)) === undefined;
  }

  async #writeHeld(handles: readonly SegmentHandle[]): Promise<void> {
    try {
      await this.#writeWaves(handles);
    } catch (error) {
      this.#step({ kind: 'segmentFailed', failure: { error } });
    }
  }

  async #writeWaves(handles: readonly SegmentHandle[]): Promise<void> {
    const { clock, metrics } = this.#parts;
    this.#waveWriters += 1;
    try {
      for (const wave of wavesOf(handles)) {
        const startMs = clock.monotonicMs();
        await Promise.all(wave.map((handle) => handle.writeHeld()));
        metrics.write.observe((clock.monotonicMs() - startMs) / 1000);
        this.#progressed();
      }
    } finally {
      this.#waveWriters -= 1;
    }
  }
}

/** The segments that are written together. The platform hands the writes of one turn to one thread. */
function* wavesOf(handles: readonly SegmentHandle[]): Generator<SegmentHandle[]> {
  let wave: SegmentHandle[] = [];
  let bytes = 0;
  for (const handle of new Set(handles)) {
    if (handle.held.isEmpty) continue;
    wave.push(handle);
    bytes += handle.held.memoryBytes;
    if (bytes < HELD_WAVE_BYTES && wave.length < HELD_WAVE_SEGMENTS_MAX) continue;
    yield wave;
    wave = [];
    bytes = 0;
  }
  if (wave.length > 0) yield wave;
}
