/** The background work of one log: checkpoints, periodic syncs, retention and the expiry of producers. */
import { expiryMs, FileSystemError, messageOf } from '@ottla/base';
import { CheckpointPostponed, makeCheckpoint } from '../checkpoints/checkpoint.ts';
import { saveDamage } from '../damage/damage-file.ts';
import {
  CHECKPOINT_BYTES,
  CHECKPOINT_BYTES_MIN,
  CHECKPOINT_INTERVAL_MS,
  ENDED_PRODUCER_MS_MIN,
  SYNC_INTERVAL_OS_MS,
  UNSAVED_ARRIVAL_MS_MAX,
} from '../limits.ts';
import type { LogCore } from '../log-core.ts';
import { removeDue } from '../writing/deletion.ts';
import { probeSpace } from '../writing/failure.ts';
import type { GroupWriter } from '../writing/group-writer.ts';
import { isRetentionDue, retain } from './retention.ts';

export class LogUpkeep {
  readonly #core: LogCore;
  readonly #writer: GroupWriter;
  #checkpointWanted = false;
  #checkpointing: Promise<void> | undefined;
  #syncedAtMs = 0;
  #checkpointedAtMs: number;
  #boundedAtMs = 0;

  constructor(core: LogCore, writer: GroupWriter) {
    this.#core = core;
    this.#writer = writer;
    this.#checkpointedAtMs = core.shared.ports.clock.monotonicMs();
  }

  /** The running checkpoint, if any. */
  get checkpointing(): Promise<void> | undefined {
    return this.#checkpointing;
  }

  /** Whether `run` has anything to do. The manager asks every second. */
  isDue(nowMs: number): boolean {
    if (!this.#isQuiet()) return true;
    this.#syncedAtMs = nowMs;
    return false;
  }

  /** Periodic maintenance of the log. The manager calls it, one run at a time. It ends early if `isStopped` returns true. */
  async run(nowMs: number, isStopped: () => boolean): Promise<void> {
    const core = this.#core;
    await quietly(core, 'log.probe_failed', () => probeSpace(core));
    await quietly(core, 'log.file_not_removed', () => removeDue(core));
    if (core.status.state !== 'closed') await saveDamage(core);
    if ((core.status.state !== 'open' && core.status.state !== 'noSpace') || core.status.rewinding) return;
    this.#syncIfDue(nowMs);
    core.producers.expire(this.#producersExpireBeforeMs);
    core.producers.forgetEnded(core.shared.ports.clock.wallMs() - ENDED_PRODUCER_MS_MIN, core.offsets.highWatermark);
    // On a full volume, retention is what frees space.
    await quietly(core, 'log.retention_failed', () => core.tasks.run(() => retain(core, this.#writer, isStopped)));
    if (this.#isCheckpointDue()) this.#checkpointWanted = true;
    await (this.#checkpointWanted ? this.#checkpoint() : this.#boundLoss());
  }

  /** The recovered part would be read again after the next crash. A checkpoint is worthwhile only if that part is large. */
  recovered(): void {
    if (this.#bytesBehindCheckpoint >= CHECKPOINT_BYTES_MIN) this.wantCheckpoint();
  }

  wantCheckpoint(): void {
    this.#checkpointWanted = true;
    // The checkpoint must include the current append, and a listener must not be called during an append.
    this.#core.shared.ports.timers.soon(() => void this.#checkpoint());
  }

  #syncIfDue(nowMs: number): void {
    const core = this.#core;
    if (core.commit.policy !== 'os' || core.offsets.syncedEnd >= core.offsets.writtenEnd) this.#syncedAtMs = nowMs;
    else if (nowMs - this.#syncedAtMs >= core.settings.flushMs) void this.#writer.syncWritten();
  }

  /**
   * With the policy `os`, syncs periodically to bound what a power loss takes. A sync is much cheaper than a checkpoint. Maintenance waits
   * for it, so that only a few logs sync at a time.
   */
  async #boundLoss(): Promise<void> {
    const core = this.#core;
    if (core.commit.policy !== 'os' || core.status.state !== 'open' || core.status.rewinding) return;
    const nowMs = core.shared.ports.clock.monotonicMs();
    const isOld = nowMs - Math.max(this.#checkpointedAtMs, this.#boundedAtMs) >= SYNC_INTERVAL_OS_MS;
    if (!isOld || this.#bytesBehindCheckpoint < CHECKPOINT_BYTES_MIN) return;
    this.#boundedAtMs = nowMs;
    await this.#writer.syncWritten();
  }

  /** Whether maintenance has nothing to do. This is the case for most logs, so the check must be cheap. */
  #isQuiet(): boolean {
    const core = this.#core;
    if (core.status.state !== 'open' || core.status.rewinding || !core.deletedFiles.isEmpty) return false;
    if (this.#checkpointWanted || this.#isCheckpointDue() || core.damage.isUnsaved) return false;
    if (core.commit.policy === 'os' && core.offsets.syncedEnd < core.offsets.writtenEnd) return false;
    if (core.producers.count > 0 && core.producers.mayForget(this.#producersExpireBeforeMs)) return false;
    return !isRetentionDue(core);
  }

  get #producersExpireBeforeMs(): number {
    const { shared, settings } = this.#core;
    return expiryMs(shared.ports.clock) - settings.producerIdExpirationMs;
  }

  /** A log that grows slowly also gets checkpoints. Otherwise many such logs together would need a long recovery. */
  #isCheckpointDue(): boolean {
    if (this.#core.damage.hasRebuiltFiles) return true;
    const now = this.#core.shared.ports.clock.monotonicMs();
    const ageMs = now - this.#checkpointedAtMs;
    if (
      ageMs >= SYNC_INTERVAL_OS_MS &&
      this.#core.commit.policy === 'os' &&
      this.#bytesBehindCheckpoint >= CHECKPOINT_BYTES
    )
      return true;
    if (ageMs < CHECKPOINT_INTERVAL_MS) return false;
    return (
      this.#bytesBehindCheckpoint >= CHECKPOINT_BYTES_MIN ||
      this.#hasOldUnsavedTransaction ||
      this.#hasOldUnsavedArrival
    );
  }

  /**
   * Recovery takes its own time for the arrival of the batches after the checkpoint. Without a checkpoint, a quiet log on a node that is
   * killed each week would never expire.
   */
  get #hasOldUnsavedArrival(): boolean {
    const { checkpoint, offsets, segments, settings, shared } = this.#core;
    if (settings.retentionMs < 0 || checkpoint.offset >= offsets.end) return false;
    const { lastAppendMs, maxTimestampMs } = segments.active;
    // After a recovery, only the timestamps show that the batches are old.
    return shared.ports.clock.wallMs() - Math.min(lastAppendMs, maxTimestampMs) >= UNSAVED_ARRIVAL_MS_MAX;
  }

  /** Only a checkpoint keeps the age of an open transaction through a crash, because batches have the times of clients. */
  get #hasOldUnsavedTransaction(): boolean {
    const { producers, checkpoint, shared } = this.#core;
    if ((producers.firstOpenTransaction ?? -1) < checkpoint.offset) return false;
    return shared.ports.clock.wallMs() - (producers.firstOpenTransactionMs ?? Infinity) >= CHECKPOINT_INTERVAL_MS;
  }

  get #bytesBehindCheckpoint(): number {
    const { checkpoint } = this.#core;
    const segments = this.#core.segments.all;
    let bytes = 0;
    for (let at = segments.length - 1; at >= 0; at -= 1) {
      const segment = segments[at];
      if (segment === undefined || segment.baseOffset < checkpoint.segment) break;
      bytes += segment.sizeBytes - (segment.baseOffset === checkpoint.segment ? checkpoint.position : 0);
    }
    return bytes;
  }

  /** One checkpoint at a time. A request during a checkpoint causes another one afterwards. */
  #checkpoint(): Promise<void> {
    this.#checkpointing ??= this.#makeCheckpoints().finally(() => {
      this.#checkpointing = undefined;
    });
    return this.#checkpointing;
  }

  async #makeCheckpoints(): Promise<void> {
    const core = this.#core;
    while (this.#checkpointWanted && core.status.state === 'open' && !core.status.rewinding) {
      this.#checkpointWanted = false;
      core.damage.checkpointBegins();
      this.#checkpointedAtMs = core.shared.ports.clock.monotonicMs();
      const isDone = await quietly(core, 'log.checkpoint_failed', () =>
        core.tasks.run(() => makeCheckpoint(core, this.#writer)),
      );
      if (isDone) continue;
      // The next maintenance run tries again. Until then a recovery would have to read more.
      this.#checkpointWanted = true;
      return;
    }
  }
}

/** Runs background work. If it fails, the log continues, and the next maintenance run tries again. */
export async function quietly(core: LogCore, event: string, work: () => Promise<void>): Promise<boolean> {
  try {
    await work();
    return true;
  } catch (error) {
    if (error instanceof CheckpointPostponed) return false;
    const { topicId, partition } = core.location;
    const isKnown = error instanceof FileSystemError;
    const fields = { topicId, partition, reason: messageOf(error) };
    if (isKnown) core.shared.ports.logger.warn(event, fields);
    else core.shared.ports.logger.error(event, { ...fields, error });
    return false;
  }
}
