/**
 * The groups of one log on their way to the disk. The commit loop begins each write; this class knows which group may be next,
 * and moves the log's offsets when a write or sync has ended. A large group is written during the sync of the one before, so that
 * the disk is not idle. Reactions to failures are in `failure.ts`.
 *
 * ```
 *   idle --> listed --+--> inRecord --+--> idle, or listed with the next group
 *                     +--> writing ---+
 * ```
 *
 * INV-PLOG-2: with policy `group`, the written but unsynced bytes are in one segment, and are at most two groups: the
 * one that is being synced and the next one. So a crash leaves no more than that.
 */
import { assert, type Offset, releaseAll, SerialQueue } from '@ottla/base';
import type { Committer, Pass } from '../commit/commit-loop.ts';
import type { FileUser } from '../files/write-files.ts';
import type { Journal } from '../journal/journal.ts';
import type { Admission } from '../journal/journal-steps.ts';
import { SegmentHandle } from '../journal/segment-handle.ts';
import { CHECKPOINT_BYTES, CHECKPOINT_OS_BYTES, GROUP_BYTES_MAX } from '../limits.ts';
import type { LogCore } from '../log-core.ts';
import type { Segment } from '../segments/segment.ts';
import { openForWriting, readyFile } from './open-segment.ts';
import { type Group, type PendingBytes, WriteQueue } from './write-queue.ts';
import type { WriterHooks } from './writer-hooks.ts';

/** Shared by all logs without written segments. This set always stays empty. */
const noSegments = new Set<Segment>();

export class GroupWriter implements Committer, FileUser {
  readonly #core: LogCore;
  readonly #hooks: WriterHooks;
  readonly #syncs = new SerialQueue();
  #unsynced = noSegments;
  readonly #queue = new WriteQueue();
  #phase: 'idle' | 'listed' | 'inRecord' | 'writing' = 'idle';
  /** The group of the phases `inRecord` and `writing`. Undefined after a `drop`, because its result no longer matters. */
  #inFlight: Group | undefined;
  /** With policy `group`: the current sync. */
  #syncing: Promise<void> | undefined;
  /** Bytes that were written since that sync began. */
  #bytesAhead = 0;
  #writtenTo: Segment | undefined;
  /** Callbacks for the end of the next write or sync. */
  #stepWaiters: (() => void)[] | undefined;
  /** The size of the request that brought the last append. */
  #requestBytes = 0;
  #recordsSinceSync = 0;
  #bytesSinceCheckpoint = 0;
  /** How often the queue was dropped. From this a waiting `flush` learns that its bytes were lost. */
  #drops = 0;

  constructor(core: LogCore, hooks: WriterHooks) {
    this.#core = core;
    this.#hooks = hooks;
  }

  /** Queues bytes for the commit loop. `gatherBytes` is that of `AppendOptions`. */
  enqueue(segment: Segment, pending: PendingBytes, requestBytes: number, gatherBytes: number): void {
    const { commitLoop, gatherer } = this.#core.shared;
    this.#requestBytes = requestBytes;
    this.#queue.push(segment, pending);
    this.#core.commit.addPendingBytes(pending.bytes.length);
    if (gatherer.admits(pending.bytes.length, gatherBytes)) {
      this.#list(gatherer);
      return;
    }
    gatherer.release(this);
    this.#list(commitLoop);
    if (this.#phase === 'listed') commitLoop.noteBytes(pending.bytes.length);
  }

  beginGroup({ journal, nowMs, mayWrite }: Pass): Admission {
    assert(this.#phase === 'listed', 'a log has one group in flight at a time');
    const group = this.#nextGroup();
    if (group === undefined) {
      this.#groupEnded();
      return 'refused';
    }
    const admission = journal === undefined ? 'refused' : this.#offer(journal, group);
    if (admission === 'wait' || (admission === 'refused' && !mayWrite)) return 'wait';
    assert(this.#queue.bytes <= this.#core.commit.pendingBytes, 'queued bytes count as pending');
    this.#queue.take(group);
    this.#inFlight = group;
    this.#phase = admission === 'taken' ? 'inRecord' : 'writing';
    if (admission === 'refused') void this.#write(group, nowMs);
    return admission;
  }

  recordBegan(nowMs: number): void {
    assert(this.#phase === 'inRecord', 'a record begins with the groups that the journal took');
    this.#core.shared.writeFiles.used(this);
    if (this.#inFlight !== undefined) this.#noteWritten(this.#inFlight, nowMs);
  }

  recordEnded(isDurable: boolean, seconds: number): void {
    assert(this.#phase === 'inRecord', 'a record ends once for each of its groups');
    const group = this.#inFlight;
    if (group !== undefined && !isDurable) {
      void this.#syncAlone(group);
      return;
    }
    if (group !== undefined) {
      assert(group.endOffset === this.#core.offsets.writtenEnd, 'nothing is written behind a group in a record');
      this.#core.shared.metrics.sync.observe(seconds);
      this.#noteSynced(group.segment, group.segment.writtenBytes, group.endOffset);
      this.#settled(group.bytes);
    }
    this.#groupEnded();
  }

  /** Advances the durable end offset, according to the flush policy, and informs the listener. */
  advanceDurable(): void {
    const { offsets, commit, status, listener } = this.#core;
    const end = commit.policy === 'group' ? offsets.syncedEnd : offsets.writtenEnd;
    if (end <= offsets.durableEnd || end > status.reportedEndMax) return;
    offsets.noteDurable(end);
    listener.onDurable(end as Offset);
  }

  wantCheckpoint(): void {
    this.#bytesSinceCheckpoint = 0;
    this.#hooks.wantCheckpoint();
  }

  get hasFile(): boolean {
    return this.#core.segments.active.file !== undefined;
  }

  /** Closes the file of the active segment when all of it is synced. The next write reopens it. */
  closeFile(): Promise<void> | undefined {
    return this.#mayCloseFile() ? this.#syncAndCloseFile() : undefined;
  }

  /** Resolves when nothing is queued or being written. With policy `group`, everything must also be synced. */
  async idle(): Promise<void> {
    while (this.#isBusy()) await this.#afterStep();
  }

  /** Resolves when no group is in a record. Such a group counts as written, but the operating system may not have it. */
  async leaveRecord(): Promise<void> {
    while (this.#phase === 'inRecord') await this.#afterStep();
  }

  /** Resolves when everything that was appended before the call is synced. Rejects if that fails. */
  async flush(): Promise<void> {
    const endOffset = this.#core.offsets.end;
    const drops = this.#drops;
    while (this.#core.offsets.syncedEnd < endOffset) {
      if (this.#drops !== drops) throw this.#core.status.fault ?? new Error('the bytes to flush were dropped');
      const before = this.#core.offsets.syncedEnd;
      const isWritten = this.#core.offsets.writtenEnd >= endOffset && this.#phase !== 'inRecord';
      await (isWritten ? this.syncWritten() : this.#afterStep());
      // After a `drop` before this call, a sync finds nothing to do. Repeating it would block the event loop for ever.
      const isStuck = isWritten || (!this.#isBusy() && this.#core.offsets.writtenEnd < endOffset);
      if (isStuck && this.#core.offsets.syncedEnd === before && this.#drops === drops)
        throw this.#core.status.fault ?? new Error('the log is being truncated; flush it again afterwards');
    }
  }

  /**
   * Resolves when one group was written, synced or dropped. It does not wait for all groups, because new appends may
   * arrive without end.
   */
  async #afterStep(): Promise<void> {
    if (!this.#isBusy()) return;
    this.#core.shared.gatherer.release(this);
    if (this.#phase === 'listed') this.#core.shared.commitLoop.hurry();
    await new Promise<void>((resolve) => {
      this.#stepWaiters ??= [];
      this.#stepWaiters.push(resolve);
    });
  }

  #wakeStepWaiters(): void {
    if (this.#stepWaiters === undefined) return;
    for (const resolve of this.#stepWaiters) resolve();
    this.#stepWaiters = undefined;
  }

  /** Syncs everything that was written before the call. Never rejects; failures are reported to the hooks. */
  syncWritten(): Promise<void> {
    return this.#syncs.run(() => this.#syncNow());
  }

  /** Drops the queued bytes. */
  drop(): void {
    this.#queue.clear();
    this.#inFlight = undefined;
    this.#bytesAhead = 0;
    this.#drops += 1;
    this.#unsynced.clear();
    this.#core.commit.addPendingBytes(-this.#core.commit.pendingBytes);
    this.#wakeStepWaiters();
  }

  #isBusy(): boolean {
    const isBusy = this.#phase !== 'idle' || this.#syncing !== undefined;
    assert(isBusy || this.#queue.first === undefined, 'queued bytes wait for the commit loop, a write or a sync');
    return isBusy;
  }

  #mayCloseFile(): boolean {
    return !this.#isBusy() && !this.#core.status.rewinding;
  }

  get #isSynced(): boolean {
    const { active } = this.#core.segments;
    return this.#unsynced.size === 0 && active.syncedBytes >= active.writtenBytes;
  }

  async #syncAndCloseFile(): Promise<void> {
    if (!this.#isSynced) await this.syncWritten();
    const { active } = this.#core.segments;
    const { file } = active;
    // New bytes arrived during the sync.
    if (!this.#mayCloseFile() || !this.#isSynced) return;
    active.file = undefined;
    // No unsynced bytes were written through this file, so an error of `close` loses nothing.
    await file?.close().catch(() => undefined);
  }

  #nowMs(): number {
    return this.#core.shared.ports.clock.monotonicMs();
  }

  #list(where: { add(log: Committer): void }): void {
    if (this.#phase !== 'idle' || this.#nextGroup() === undefined) return;
    this.#phase = 'listed';
    where.add(this);
  }

  /** The first queued group, unless it must wait for the end of the current sync. */
  #nextGroup(): Group | undefined {
    const { first, bytes } = this.#queue;
    if (first === undefined || this.#syncing === undefined) return first;
    const isEnough = bytes >= this.#core.shared.writeAheadBytes;
    const hasRoom = this.#bytesAhead === 0 || this.#bytesAhead + bytes <= GROUP_BYTES_MAX;
    return isEnough && hasRoom && first.segment === this.#writtenTo ? first : undefined;
  }

  #groupEnded(): void {
    this.#phase = 'idle';
    this.#inFlight = undefined;
    this.#continue();
  }

  /** A group that has collected during a write or sync does not also wait for the end of the turn. */
  #continue(): void {
    const { commitLoop, writeFiles } = this.#core.shared;
    this.#list(commitLoop);
    this.#wakeStepWaiters();
    if (this.#phase === 'listed') commitLoop.hurry();
    else if (!this.#isBusy()) writeFiles.idle(this);
  }

  /** The journal may take a group if everything before it is synced and its file is ready. */
  #offer(journal: Journal, group: Group): Admission {
    const core = this.#core;
    if (core.commit.policy !== 'group' || core.settings.flushPolicy !== 'group') return 'refused';
    if (this.#syncing !== undefined || core.offsets.syncedEnd < core.offsets.writtenEnd) return 'refused';
    const file = readyFile(core, group.segment);
    if (!(file instanceof SegmentHandle)) return 'refused';
    file.onLost ??= this.#heldBytesLost.bind(this);
    return journal.offer(file, group, group.segment.writtenBytes, Math.max(group.bytes, this.#requestBytes));
  }

  #heldBytesLost(error: Error): void {
    // A truncation meets the error itself.
    if (this.#core.status.state !== 'closed' && !this.#core.status.rewinding) this.#hooks.syncFailed(error);
  }

  /** The journal has failed with this group in its record. */
  async #syncAlone(group: Group): Promise<void> {
    this.#noteUnsynced(group.segment);
    await this.syncWritten();
    if (this.#inFlight === group) this.#settled(group.bytes);
    this.#groupEnded();
  }

  async #write(group: Group, passMs: number): Promise<void> {
    const { segment } = group;
    const { commitLoop, writeFiles } = this.#core.shared;
    let startMs = passMs;
    try {
      let file = readyFile(this.#core, segment);
      if (file === undefined) {
        // Opening a file may call the journal, which must not happen during a pass.
        await Promise.resolve();
        file = await openForWriting(this.#core, segment, this);
        startMs = this.#nowMs();
      } else writeFiles.used(this);
      commitLoop.writeBegan();
      try {
        await file.write(group.chunks, segment.writtenBytes);
      } finally {
        commitLoop.writeEnded();
      }
    } catch (error) {
      releaseAll(group.bufferRefs);
      // The failed write does not affect earlier writes.
      await this.#syncing;
      if (this.#inFlight === group) this.#hooks.writeFailed(error);
      this.#groupEnded();
      return;
    }
    releaseAll(group.bufferRefs);
    if (this.#inFlight === group) this.#written(group, startMs);
    this.#groupEnded();
  }

  #written(group: Group, startMs: number): void {
    const nowMs = this.#nowMs();
    this.#core.shared.metrics.write.observe((nowMs - startMs) / 1000);
    this.#noteUnsynced(group.segment);
    this.#noteWritten(group, nowMs);
    if (this.#core.commit.policy === 'group') {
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
      this.#continue();
      await synced;
      if (this.#drops === drops) this.#settled(bytes);
    }
    this.#syncing = undefined;
    this.#continue();
  }

  /** These bytes are synced, or only written if the flush policy requires no sync. */
  #settled(bytes: number): void {
    this.#core.commit.addPendingBytes(-bytes);
    this.advanceDurable();
    this.#bytesSinceCheckpoint += bytes;
    const bytesMax = this.#core.commit.policy === 'os' ? CHECKPOINT_OS_BYTES : CHECKPOINT_BYTES;
    if (this.#bytesSinceCheckpoint >= bytesMax) this.wantCheckpoint();
  }

  #noteUnsynced(segment: Segment): void {
    if (this.#unsynced === noSegments) this.#unsynced = new Set();
    this.#unsynced.add(segment);
  }

  #noteWritten(group: Group, nowMs: number): void {
    const { segment } = group;
    const { file, writtenBytes } = segment;
    // A leader may send batches without records, which consumers must not get.
    if (file !== undefined && segment.writtenEndOffset >= this.#core.marks.appendedEmptyEnd)
      this.#core.shared.trusted?.at(file.path)?.add(writtenBytes, writtenBytes + group.bytes, nowMs);
    segment.noteWritten(group.bytes, group.endOffset);
    this.#writtenTo = segment;
    this.#core.shared.metrics.groupBytes.observe(group.bytes);
    this.#core.shared.metrics.groupRecords.observe(group.records);
    this.#recordsSinceSync += group.records;
    this.#core.offsets.noteWritten(group.endOffset);
    if (group.endOffset <= this.#core.status.reportedEndMax) this.#core.listener.onWritten?.(group.endOffset as Offset);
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
    for (const { segment, bytes, endOffset } of marks) this.#noteSynced(segment, bytes, endOffset);
    this.advanceDurable();
  }

  #noteSynced(segment: Segment, bytes: number, endOffset: number): void {
    segment.noteSynced(bytes, endOffset);
    this.#core.offsets.noteSynced(endOffset);
  }
}
