/**
 * The journal of a data directory. Small groups of all logs become durable together, with one write to the journal.
 * Their segments are written and synced later, in large pieces. After a crash, `replay.ts` completes them.
 *
 * One of two files takes entries. When it is full or old, the other one takes over, and the segments of the first are
 * synced. Then it is cleared. Whenever the journal cannot take a group, the log writes and syncs the group itself.
 *
 * INV-JOURNAL-2: the older file is cleared first, and only after its segments are synced.
 * INV-JOURNAL-3: bytes that have an entry are not truncated, and no new file gets the name of a segment that has one.
 */
import { type Clock, type Logger, messageOf, type Timers } from '@ottla/base';
import {
  HELD_WRITE_BYTES,
  JOURNAL_AGE_MS,
  JOURNAL_BYTES_PER_GROUP,
  JOURNAL_FREE_SIZES_MIN,
  JOURNAL_GROUP_BYTES_MAX,
  JOURNAL_PARALLEL_MAX,
} from '../limits.ts';
import type { JournalOptions } from '../log-manager.ts';
import type { LogMetrics } from '../upkeep/log-metrics.ts';
import { forEachParallel, SerialQueue } from '../writing/serial-queue.ts';
import type { Group } from './held-bytes.ts';
import { JournalFile, type JournalPlace } from './journal-file.ts';
import { JournalWriter, roomFor } from './journal-writer.ts';
import type { SegmentHandle, SegmentJournal } from './segment-handle.ts';

export interface JournalParts extends JournalPlace, JournalOptions {
  readonly clock: Clock;
  readonly timers: Timers;
  readonly logger: Logger;
  readonly metrics: LogMetrics;
}

export class Journal implements SegmentJournal {
  readonly held: { memoryBytes: number } = { memoryBytes: 0 };
  readonly #parts: JournalParts;
  readonly #writer: JournalWriter;
  /** Creates, clears and removes the files. */
  readonly #tasks = new SerialQueue();
  #active: JournalFile;
  #other: JournalFile;
  /** It is `ended` by a failure of its own files, or when the logs are closed. */
  #state: 'absent' | 'open' | 'ended' = 'absent';
  /** Small groups that the logs have synced themselves while there were no files. */
  #smallGroups = 0;
  #hasSpace = true;
  /** A segment does not take its bytes, or cannot be synced. */
  #isStuck = false;
  #isWritingHeld = false;
  #activeSinceMs = 0;

  constructor(parts: JournalParts) {
    this.#parts = parts;
    this.#active = new JournalFile(parts, 0, Math.floor(parts.bytes / 2));
    this.#other = new JournalFile(parts, 1, Math.floor(parts.bytes / 2));
    this.#writer = new JournalWriter({
      ...{ timers: parts.timers, crc32c: parts.crc32c, failed: (error) => this.#fail(error) },
      stored: (bytes) => parts.metrics.journalWriteBytes.observe(bytes),
    });
  }

  add(handle: SegmentHandle, group: Group, position: number): Promise<boolean> | undefined {
    const { name, path, held } = handle;
    const { chunks, bufferRefs, bytes } = group;
    if (bytes > JOURNAL_GROUP_BYTES_MAX || !this.#takes(roomFor(name, bytes))) return undefined;
    if (this.#active.isEmpty) this.#activeSinceMs = this.#parts.clock.monotonicMs();
    const known = this.#active.segments.get(path);
    if (known?.handle === handle) known.end = position + bytes;
    else this.#active.segments.set(path, { handle, end: position + bytes });
    if (!this.#isWritingHeld) {
      if (2 * this.held.memoryBytes > this.#parts.heldBytesMax) void this.#writeHeld(this.#handles());
      else if (held.memoryBytes >= HELD_WRITE_BYTES) void this.#writeHeld([handle]);
    }
    return this.#writer.add(this.#active, { name, position, chunks, bufferRefs, bytes });
  }

  /** The handle that last wrote this segment through the journal. */
  handleOf(path: string): SegmentHandle | undefined {
    return (this.#active.segments.get(path) ?? this.#other.segments.get(path))?.handle;
  }

  async release(path: string, position: number): Promise<void> {
    const hasBytes = (file: JournalFile): boolean => (file.segments.get(path)?.end ?? 0) > position;
    while (hasBytes(this.#active) || hasBytes(this.#other)) {
      if (this.#other.isEmpty) this.#switch();
      await this.#tasks.run(() => this.#clearOther());
    }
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
    if (!this.#tasks.isIdle) return;
    if (this.#state === 'absent') this.#createIfUseful();
    else if (this.#state === 'open') this.#inBackground(() => this.#maintain());
    else if (this.#isStuck) this.#inBackground(() => this.#removeAll());
  }

  /** Syncs all segments and removes the files. If a segment fails, they stay for the next start. Never rejects. */
  async close(): Promise<void> {
    const hasFiles = this.#state !== 'absent' || !this.#tasks.isIdle;
    this.#state = 'ended';
    if (hasFiles) await this.#tasks.run(() => this.#removeAll()).catch((error: unknown) => this.#noteStuck(error));
  }

  /** Whether all acknowledged bytes are synced in their segments. */
  get isEmpty(): boolean {
    return this.#active.isEmpty && this.#other.isEmpty;
  }

  /** After the logs are closed: closes the files that a failure has left open. */
  async abandon(): Promise<void> {
    for (const file of [this.#other, this.#active]) {
      for (const { handle } of file.segments.values()) await handle.discard();
      await file.close();
    }
  }

  #takes(bytes: number): boolean {
    if (this.#state === 'absent') {
      this.#smallGroups += 1;
      if (this.#smallGroups === this.#groupsMin) this.upkeep();
    }
    if (this.#state !== 'open' || this.#isStuck || !this.#hasSpace) return false;
    if (this.held.memoryBytes >= this.#parts.heldBytesMax) return false;
    if (!this.#active.hasRoom(bytes) && !this.#active.isEmpty && this.#other.isEmpty) {
      this.#switch();
      this.#inBackground(() => this.#clearOther());
    }
    return this.#active.hasRoom(bytes);
  }

  /** A node that hardly writes does not pay for the files. */
  get #groupsMin(): number {
    return Math.ceil(this.#parts.bytes / JOURNAL_BYTES_PER_GROUP);
  }

  #createIfUseful(): void {
    if (this.#smallGroups < this.#groupsMin || !this.#parts.isAllowed()) return;
    void this.#tasks.run(async () => {
      try {
        if (await this.#checkSpace()) await this.#create();
      } catch (error) {
        this.#smallGroups = 0;
        this.#parts.logger.warn('journal.not_created', { reason: messageOf(error) });
        await this.#removeAll().catch((failure: unknown) => this.#fail(failure));
      }
    });
  }

  async #create(): Promise<void> {
    await this.#active.create();
    await this.#other.create();
    if (this.#state === 'absent') this.#state = 'open';
  }

  /** Acknowledged bytes must find room in their segments, so the journal pauses long before the volume is full. */
  async #checkSpace(): Promise<boolean> {
    const { files, directory, bytes } = this.#parts;
    this.#hasSpace = (await files.freeBytes(directory)) >= JOURNAL_FREE_SIZES_MIN * bytes;
    return this.#hasSpace;
  }

  async #maintain(): Promise<void> {
    await this.#checkSpace();
    await this.#clearOther();
    const isOld = this.#parts.clock.monotonicMs() - this.#activeSinceMs >= JOURNAL_AGE_MS;
    if (!this.#active.isEmpty && this.#other.isEmpty && (isOld || this.#isStuck || !this.#hasSpace)) {
      this.#switch();
      await this.#clearOther();
    }
    if (this.#isStuck) this.#parts.logger.info('journal.resumed');
    this.#isStuck = false;
  }

  #switch(): void {
    [this.#active, this.#other] = [this.#other, this.#active];
  }

  async #clearOther(): Promise<void> {
    const file = this.#other;
    if (file.isEmpty) return;
    await this.#settleAll(file);
    try {
      if (this.#state === 'open') {
        await file.clear();
        return;
      }
    } catch (error) {
      this.#fail(error);
    }
    await file.remove();
  }

  async #removeAll(): Promise<void> {
    for (const file of [this.#other, this.#active]) {
      await this.#settleAll(file);
      await file.remove();
    }
    this.#isStuck = false;
  }

  /** Tries all segments, and throws the first error. */
  async #settleAll(file: JournalFile): Promise<void> {
    await file.written;
    const errors: unknown[] = [];
    await forEachParallel([...file.segments.values()], JOURNAL_PARALLEL_MAX, ({ handle }) =>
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

  #handles(): SegmentHandle[] {
    return [...this.#other.segments.values(), ...this.#active.segments.values()].map(({ handle }) => handle);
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
      this.#noteStuck(error);
    }
    this.#isWritingHeld = false;
  }

  #inBackground(work: () => Promise<void>): void {
    this.#tasks.run(work).catch((error: unknown) => this.#noteStuck(error));
  }

  #noteStuck(error: unknown): void {
    if (!this.#isStuck) this.#parts.logger.error('journal.stuck', { reason: messageOf(error) });
    this.#isStuck = true;
  }

  #fail(error: unknown): void {
    this.#parts.logger.error('journal.failed', { reason: messageOf(error) });
    if (this.#state === 'ended') return;
    this.#state = 'ended';
    this.#inBackground(() => this.#removeAll());
  }
}
