/**
 * The journal of a data directory. Small groups of all logs become durable together, with one write to the journal.
 * Their segments are written and synced later, in large pieces. After a crash, `replay.ts` completes them. Whenever the
 * journal does not take a group, the log writes and syncs the group itself.
 *
 * `journal-core.ts` decides. This class performs its effects, and moves waiting bytes from memory to their segments.
 */
import {
  assert,
  type Clock,
  forEachParallel,
  type Logger,
  messageOf,
  releaseAll,
  type Timers,
  unreachable,
} from '@ottla/base';
import { HELD_WRITE_BYTES, JOURNAL_PARALLEL_MAX } from '../limits.ts';
import type { JournalOptions } from '../log-manager.ts';
import type { LogMetrics } from '../log-metrics.ts';
import { type JournalEntry, RecordEncoder } from './format.ts';
import type { Group } from './held-bytes.ts';
import { JournalCore } from './journal-core.ts';
import { JournalFile, type JournalPlace } from './journal-file.ts';
import type { Failure, JournalEffect, JournalInput, JournalTask } from './journal-steps.ts';
import type { SegmentHandle, SegmentJournal } from './segment-handle.ts';

export interface JournalParts extends JournalPlace, JournalOptions {
  readonly clock: Clock;
  readonly timers: Timers;
  readonly logger: Logger;
  readonly metrics: LogMetrics;
}

type Effect = JournalEffect<SegmentHandle>;

/** A record that has begun and not ended. */
class OpenRecord {
  readonly entries: (JournalEntry & Group)[] = [];
  end: (isDurable: boolean) => void = () => undefined;
  readonly ended: Promise<boolean> = new Promise((resolve) => {
    this.end = resolve;
  });
}

export class Journal implements SegmentJournal {
  readonly held: { memoryBytes: number } = { memoryBytes: 0 };
  readonly #parts: JournalParts;
  readonly #core: JournalCore<SegmentHandle>;
  readonly #files: readonly [JournalFile, JournalFile];
  readonly #encoder: RecordEncoder;
  /** The oldest first. */
  readonly #records: OpenRecord[] = [];
  readonly #releases = new Map<number, (failure: Failure | undefined) => void>();
  #releaseId = 0;
  #closed: (() => void) | undefined;
  #isWritingHeld = false;

  constructor(parts: JournalParts) {
    const sizeBytes = Math.floor(parts.bytes / 2);
    this.#parts = parts;
    this.#core = new JournalCore(parts);
    this.#files = [new JournalFile(parts, 0, sizeBytes), new JournalFile(parts, 1, sizeBytes)];
    this.#encoder = new RecordEncoder(parts.crc32c);
  }

  add(segment: SegmentHandle, { chunks, bufferRefs, bytes }: Group, position: number): Promise<boolean> | undefined {
    const heldBytes = this.held.memoryBytes;
    const nowMs = this.#parts.clock.monotonicMs();
    let record: OpenRecord | undefined;
    for (const effect of this.#core.step({ kind: 'group', segment, position, bytes, heldBytes, nowMs })) {
      if (effect.kind === 'addEntry') record = this.#records.at(-1);
      else this.#perform(effect);
    }
    if (record === undefined) return undefined;
    record.entries.push({ name: segment.name, position, chunks, bufferRefs, bytes });
    for (const bufferRef of bufferRefs) bufferRef.retain();
    if (!this.#isWritingHeld) {
      if (2 * heldBytes > this.#parts.heldBytesMax) void this.#writeHeld(this.#core.segments);
      else if (segment.held.memoryBytes >= HELD_WRITE_BYTES) void this.#writeHeld([segment]);
    }
    return record.ended;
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

  /** After the logs are closed: closes the files that a failure has left open. */
  async abandon(): Promise<void> {
    for (const handle of this.#core.segments) await handle.discard();
    for (const file of this.#files) await file.close();
  }

  #step(input: JournalInput<SegmentHandle>): void {
    for (const effect of this.#core.step(input)) {
      assert(effect.kind !== 'addEntry', 'only a group becomes an entry');
      this.#perform(effect);
    }
  }

  #perform(effect: Exclude<Effect, { kind: 'addEntry' }>): void {
    const { timers, logger } = this.#parts;
    switch (effect.kind) {
      case 'beginRecord':
        this.#records.push(new OpenRecord());
        break;
      case 'awaitTurn':
        timers.next(() => this.#step({ kind: 'turn' }));
        break;
      case 'storeRecord':
        void this.#store(effect);
        break;
      case 'endRecord':
        this.#endRecord(effect.isDurable);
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
    let failure: Failure | undefined;
    try {
      await file.store(this.#encoder.encode(file.marker, this.#oldestRecord.entries), position);
      this.#parts.metrics.journalWriteBytes.observe(bytes);
    } catch (error) {
      failure = { error };
    }
    this.#step({ kind: 'stored', failure });
  }

  #endRecord(isDurable: boolean): void {
    const record = this.#oldestRecord;
    this.#records.shift();
    for (const { bufferRefs } of record.entries) releaseAll(bufferRefs);
    record.end(isDurable);
  }

  get #oldestRecord(): OpenRecord {
    const [record] = this.#records;
    assert(record !== undefined, 'a record is stored and ended after it has begun');
    return record;
  }

  /** Resolves with the input that reports the end of the task. */
  async #run(task: JournalTask<SegmentHandle>): Promise<JournalInput<SegmentHandle>> {
    const { files, directory } = this.#parts;
    if (task.kind === 'checkSpace') return { kind: 'spaceChecked', freeBytes: await files.freeBytes(directory) };
    if (task.kind === 'createFiles') for (const file of this.#files) await file.create();
    else if (task.kind === 'settle') await this.#settleAll(task.segments);
    else if (task.kind === 'clearFile') await this.#files[task.file].clear();
    else await this.#files[task.file].remove();
    return { kind: 'taskEnded', failure: undefined };
  }

  /** Tries all segments, and throws the first error. */
  async #settleAll(handles: readonly SegmentHandle[]): Promise<void> {
    const errors: unknown[] = [];
    await forEachParallel(handles, JOURNAL_PARALLEL_MAX, (handle) =>
      this.#settle(handle).catch((error: unknown) => void errors.push(error)),
    );
    if (errors.length > 0) throw errors[0];
  }

  async #settle(handle: SegmentHandle): Promise<void> {
    if (handle.needsJournal && (await this.#isDeleted(handle))) await handle.discard();
    else await handle.settle();
  }

  async #isDeleted({ isClosed, path }: SegmentHandle): Promise<boolean> {
    return isClosed && (await this.#parts.files.stat(path)) === undefined;
  }

  async #writeHeld(handles: readonly SegmentHandle[]): Promise<void> {
    const { clock, metrics } = this.#parts;
    this.#isWritingHeld = true;
    try {
      await forEachParallel(handles, JOURNAL_PARALLEL_MAX, async (handle) => {
        if (handle.held.isEmpty) return;
        const startMs = clock.monotonicMs();
        await handle.writeHeld();
        metrics.write.observe((clock.monotonicMs() - startMs) / 1000);
      });
    } catch (error) {
      this.#step({ kind: 'segmentFailed', failure: { error } });
    }
    this.#isWritingHeld = false;
  }
}
