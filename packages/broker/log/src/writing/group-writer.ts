/**
 * Writes appended bytes to the disk in groups (group commit). While one group is written and synced, the next one
 * collects. If that one is large, it is written during the sync, so that the disk is not idle. A small group goes to
 * the journal instead, which syncs the groups of all logs together. Reactions to failures are in `failure.ts`.
 *
 * INV-PLOG-2: with policy `group`, the written but unsynced bytes are in one segment, and are at most two groups: the
 * one that is being synced and the next one. So a crash leaves no more than that.
 */
import { releaseAll, SerialQueue } from '@ottla/base';
import type { FileUser } from '../files/write-files.ts';
import { SegmentHandle } from '../journal/segment-handle.ts';
import { CHECKPOINT_BYTES, CHECKPOINT_OS_BYTES, GROUP_BYTES_MAX } from '../limits.ts';
import type { LogCore } from '../log-core.ts';
import type { Segment } from '../segments/segment.ts';
import { openForWriting, readyFile } from './open-segment.ts';
import { type Group, type PendingBytes, WriteQueue } from './write-queue.ts';

/** What the log does after events of the writer. */
export interface WriterHooks {
  /** A write failed. All queued bytes were dropped. */
  writeFailed(error: unknown): void;
  /** A sync failed, so it is unknown what is on the disk. */
  syncFailed(error: unknown): void;
  /** Enough was written for a checkpoint, or a segment was closed. */
  wantCheckpoint(): void;
}

/** Shared by all logs without written segments. This set always stays empty. */
const noSegments = new Set<Segment>();

export class GroupWriter implements FileUser {
  readonly #core: LogCore;
  readonly #hooks: WriterHooks;
  readonly #syncs = new SerialQueue();
  #unsynced = noSegments;
  readonly #queue = new WriteQueue();
  /** The journal's write of the last group, while it runs. Until then, the operating system does not have the group. */
  journaling: Promise<boolean> | undefined;
  #running: Promise<void> | undefined;
  /** With policy `group`: the current sync. */
  #syncing: Promise<void> | undefined;
  /** Bytes that were written since that sync began. */
  #bytesAhead = 0;
  #writtenTo: Segment | undefined;
  #notifyChange: (() => void) | undefined;
  /** Callbacks for the next step. */
  readonly #waiting: (() => void)[] = [];
  #isScheduled = false;
  #recordsSinceSync = 0;
  #bytesSinceCheckpoint = 0;
  /** How often the queue was dropped. From this a waiting `flush` learns that its bytes were lost. */
  #drops = 0;

  constructor(core: LogCore, hooks: WriterHooks) {
    this.#core = core;
    this.#hooks = hooks;
  }

  /** Queues bytes. They are written after this turn of the event loop, together with the other bytes of the turn. */
  enqueue(pending: PendingBytes): void {
    this.#queue.push(pending);
    this.#core.addPendingBytes(pending.bytes.length);
    if (this.#notifyChange !== undefined && this.#mayWriteNext) this.#changed();
    if (this.#running !== undefined) return;
    const { turnEnd } = this.#core.shared;
    if (!this.#isScheduled) turnEnd.add(this);
    this.#isScheduled = true;
    turnEnd.noteBytes(pending.bytes.length);
  }

  turnEnded(): void {
    this.#isScheduled = false;
    this.#start();
  }

  wantCheckpoint(): void {
    this.#bytesSinceCheckpoint = 0;
    this.#hooks.wantCheckpoint();
  }

  get hasFile(): boolean {
    return this.#core.active.file !== undefined;
  }

  /** Closes the file of the active segment when all of it is synced. The next write reopens it. */
  closeFile(): Promise<void> | undefined {
    return this.#isIdle ? this.#giveBack() : undefined;
  }

  /** Resolves when nothing is queued or being written. With policy `group`, everything must also be synced. */
  async idle(): Promise<void> {
    for (;;) {
      this.#start();
      if (this.#running === undefined) return;
      await this.#running;
    }
  }

  /** Resolves when everything that was appended before the call is synced. Rejects if that fails. */
  async flush(): Promise<void> {
    const endOffset = this.#core.offsets.end;
    const drops = this.#drops;
    while (this.#core.offsets.syncedEnd < endOffset) {
      if (this.#drops !== drops) throw this.#core.status.fault ?? new Error('the bytes to flush were dropped');
      const before = this.#core.offsets.syncedEnd;
      if (this.#core.offsets.writtenEnd < endOffset || this.journaling !== undefined) await this.#afterStep();
      else await this.syncWritten();
      const isStuck = this.#core.offsets.syncedEnd === before && this.#running === undefined;
      if (isStuck && this.#core.offsets.writtenEnd < endOffset && this.#drops === drops)
        throw new Error('the log is being truncated; flush it again afterwards');
    }
  }

  /**
   * Resolves when one group was written, synced or dropped. It does not wait for all groups, because new appends may
   * arrive without end.
   */
  async #afterStep(): Promise<void> {
    this.#start();
    if (this.#running === undefined) return;
    await new Promise<void>((resolve) => {
      this.#waiting.push(resolve);
    });
  }

  #stepped(): void {
    for (const resolve of this.#waiting.splice(0)) resolve();
  }

  /** Syncs everything that was written before the call. Never rejects; failures are reported to the hooks. */
  syncWritten(): Promise<void> {
    return this.#syncs.run(() => this.#syncNow());
  }

  /** Drops the queued bytes. */
  drop(): void {
    this.#queue.clear();
    this.#bytesAhead = 0;
    this.#drops += 1;
    this.#unsynced.clear();
    this.#core.addPendingBytes(-this.#core.pendingBytes);
    this.#stepped();
  }

  get #isIdle(): boolean {
    return this.#running === undefined && this.#queue.isEmpty && !this.#core.rewinding;
  }

  get #isSynced(): boolean {
    const { active } = this.#core;
    return this.#unsynced.size === 0 && active.syncedBytes >= active.writtenBytes;
  }

  async #giveBack(): Promise<void> {
    if (!this.#isSynced) await this.syncWritten();
    const { active } = this.#core;
    const { file } = active;
    // New bytes arrived during the sync.
    if (!this.#isIdle || !this.#isSynced) return;
    active.file = undefined;
    // No unsynced bytes were written through this file, so an error of `close` loses nothing.
    await file?.close().catch(() => undefined);
  }

  #nowMs(): number {
    return this.#core.shared.ports.clock.monotonicMs();
  }

  #start(): void {
    if (this.#running !== undefined || this.#queue.isEmpty) return;
    this.#running = this.#run();
  }

  async #run(): Promise<void> {
    while (!this.#queue.isEmpty || this.#syncing !== undefined) {
      if (!this.#mayWriteNext) await this.#change();
      else {
        const group = this.#queue.take();
        const journaled = this.#hold(group);
        await (journaled === undefined ? this.#writeGroup(group) : this.#awaitJournal(group, journaled));
      }
    }
    this.#running = undefined;
    this.#stepped();
    this.#core.shared.writeFiles.idle(this);
  }

  /** Whether the queue contains bytes that can be written during the current sync. */
  get #mayWriteNext(): boolean {
    const { head, bytes } = this.#queue;
    if (head === undefined) return false;
    if (this.#syncing === undefined) return true;
    const isEnough = bytes >= this.#core.shared.writeAheadBytes;
    const hasRoom = this.#bytesAhead === 0 || this.#bytesAhead + bytes <= GROUP_BYTES_MAX;
    return isEnough && hasRoom && head.segment === this.#writtenTo;
  }

  /** Resolves when the current sync has ended, or when enough bytes have arrived to write them during it. */
  #change(): Promise<void> {
    return new Promise((resolve) => {
      this.#notifyChange = resolve;
    });
  }

  #changed(): void {
    this.#notifyChange?.();
    this.#notifyChange = undefined;
  }

  /** Gives a group to the journal, if everything before it is synced and its file is ready. See `SegmentHandle.hold`. */
  #hold(group: Group): Promise<boolean> | undefined {
    const core = this.#core;
    if (core.flushPolicy !== 'group' || core.settings.flushPolicy !== 'group') return undefined;
    if (this.#syncing !== undefined || core.offsets.syncedEnd < core.offsets.writtenEnd) return undefined;
    const file = readyFile(core, group.segment);
    if (!(file instanceof SegmentHandle)) return undefined;
    file.onLost ??= (error) => {
      // A truncation meets the error itself.
      if (core.state !== 'closed' && !core.rewinding) this.#hooks.syncFailed(error);
    };
    this.journaling = file.hold(group, group.segment.writtenBytes);
    return this.journaling;
  }

  async #awaitJournal(group: Group, journaled: Promise<boolean>): Promise<void> {
    const { segment, endOffset } = group;
    const { metrics, writeFiles } = this.#core.shared;
    const drops = this.#drops;
    const startMs = this.#nowMs();
    writeFiles.used(this);
    // The listener must not be called before `#start` has returned.
    await Promise.resolve();
    if (this.#drops === drops) this.#noteWritten(group);
    const isStored = await journaled;
    this.journaling = undefined;
    if (this.#drops !== drops) return;
    if (isStored) {
      metrics.sync.observe((this.#nowMs() - startMs) / 1000);
      this.#noteSynced({ segment, bytes: segment.writtenBytes, endOffset });
    } else {
      this.#noteUnsynced(segment);
      await this.syncWritten();
    }
    if (this.#drops === drops) this.#settled(group.bytes);
    this.#stepped();
  }

  async #writeGroup(group: Group): Promise<void> {
    const { segment } = group;
    const drops = this.#drops;
    try {
      let file = readyFile(this.#core, segment);
      if (file === undefined) file = await openForWriting(this.#core, segment, this);
      else this.#core.shared.writeFiles.used(this);
      const startMs = this.#nowMs();
      await file.write(group.chunks, segment.writtenBytes);
      releaseAll(group.bufferRefs);
      this.#core.shared.metrics.write.observe((this.#nowMs() - startMs) / 1000);
    } catch (error) {
      // The failed write does not affect earlier writes.
      await this.#syncing;
      if (this.#drops === drops) this.#hooks.writeFailed(error);
      return;
    }
    // The log stopped meanwhile, so the result of this write does not matter.
    if (this.#drops !== drops) return;
    this.#noteUnsynced(segment);
    this.#noteWritten(group);
    if (this.#core.flushPolicy === 'group') {
      this.#bytesAhead += group.bytes;
      this.#syncing ??= this.#syncAll();
      return;
    }
    if (this.#recordsSinceSync >= this.#core.settings.flushMessages) void this.syncWritten();
    this.#settled(group.bytes);
  }

  /** Repeats the sync while more bytes were written meanwhile. */
  async #syncAll(): Promise<void> {
    while (this.#bytesAhead > 0) {
      const bytes = this.#bytesAhead;
      const drops = this.#drops;
      this.#bytesAhead = 0;
      const synced = this.syncWritten();
      if (this.#mayWriteNext) this.#changed();
      await synced;
      if (this.#drops === drops) this.#settled(bytes);
    }
    this.#syncing = undefined;
    this.#changed();
  }

  /** These bytes are synced, or only written if the flush policy requires no sync. */
  #settled(bytes: number): void {
    this.#core.addPendingBytes(-bytes);
    this.#core.advanceDurable();
    this.#bytesSinceCheckpoint += bytes;
    const bytesMax = this.#core.flushPolicy === 'os' ? CHECKPOINT_OS_BYTES : CHECKPOINT_BYTES;
    if (this.#bytesSinceCheckpoint >= bytesMax) this.wantCheckpoint();
  }

  #noteUnsynced(segment: Segment): void {
    if (this.#unsynced === noSegments) this.#unsynced = new Set();
    this.#unsynced.add(segment);
  }

  #noteWritten(group: Group): void {
    const { segment } = group;
    const { file, writtenBytes } = segment;
    // A leader may send batches without records, which consumers must not get.
    if (file !== undefined && segment.writtenEndOffset >= this.#core.marks.appendedEmptyEnd)
      this.#core.shared.trusted?.at(file.path)?.add(writtenBytes, writtenBytes + group.bytes);
    segment.noteWritten(group.bytes, group.endOffset);
    this.#writtenTo = segment;
    this.#core.shared.metrics.groupBytes.observe(group.bytes);
    this.#core.shared.metrics.groupRecords.observe(group.records);
    this.#recordsSinceSync += group.records;
    this.#core.advanceWritten(group.endOffset);
    this.#stepped();
  }

  async #syncNow(): Promise<void> {
    const core = this.#core;
    const drops = this.#drops;
    const marks = Array.from(this.#unsynced, (segment) => ({
      segment,
      bytes: segment.writtenBytes,
      endOffset: segment.writtenEndOffset,
    }));
    this.#unsynced.clear();
    this.#recordsSinceSync = 0;
    const startMs = this.#nowMs();
    try {
      for (const { segment } of marks) await segment.file?.sync();
      if (marks.length > 0) core.shared.metrics.sync.observe((this.#nowMs() - startMs) / 1000);
    } catch (error) {
      if (this.#drops === drops) this.#hooks.syncFailed(error);
      return;
    }
    if (this.#drops !== drops) return;
    for (const mark of marks) this.#noteSynced(mark);
    core.advanceDurable();
  }

  #noteSynced({ segment, bytes, endOffset }: { segment: Segment; bytes: number; endOffset: number }): void {
    segment.noteSynced(bytes, endOffset);
    this.#core.offsets.noteSynced(endOffset);
  }
}
