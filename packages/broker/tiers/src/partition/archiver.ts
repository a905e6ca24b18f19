import { messageOf } from '@ottla/base';
import { Archive } from '../archive/archive.ts';
import { lacksTombstones, uploadSegments } from '../archive/upload.ts';
import { isLost } from '../bucket/bucket.ts';
import type { Pin } from '../core/pin.ts';
import { tinySegmentsMax } from '../limits.ts';
import { contradicts } from '../rules.ts';
import type { PartitionArchive } from './partition-archive.ts';
import { reattach } from './reattach.ts';

/**
 * The leader's work on an archive, in rounds. A round removes deleted segments from the list, uploads new ones and the manifest, and commits
 * the pointer. It deletes no object, and keeps no state for the next round.
 */
export class Archiver {
  /** DeleteRecords may be removing the records below it from the log. */
  deletedEnd = 0;
  readonly #of: PartitionArchive;
  /** The pin, while it has no result. */
  readonly #pin: () => Pin | undefined;

  constructor(of: PartitionArchive, pin: () => Pin | undefined) {
    this.#of = of;
    this.#pin = pin;
  }

  /** Whether the partition needs an archive. A recent point counts too, because the nodes may differ in `backup.enable`. */
  get isWanted(): boolean {
    const { context, wantsTiers } = this.#of;
    const { backupEnable, backupIntervalMs } = context.config();
    const pointMs = context.metadata.image().bucket.points.at(-1)?.takenAtMs ?? -Infinity;
    return (
      wantsTiers || backupEnable || this.#pin() !== undefined || context.clock.wallMs() - pointMs < 2 * backupIntervalMs
    );
  }

  /** The first offset that is not uploaded. */
  get pendingOffset(): number {
    const { log, pointer, isTiered } = this.#of;
    return isTiered || !contradicts(log, pointer) ? Math.max(pointer.endOffset, log.startOffset) : log.startOffset;
  }

  /** Whether a round has something to do. It is asked often, and needs no request. */
  get isDue(): boolean {
    const { pointer, context, wantsTiers, log, partition } = this.#of;
    if (!this.isWanted && pointer.version === 0) return false;
    if (pointer.era !== context.metadata.image().bucket.era || pointer.isTiered !== wantsTiers) return true;
    if (!this.isWanted) return pointer.manifest !== '';
    if (
      pointer.manifest !== '' &&
      (pointer.oldestEndOffset <= this.#keptOffset(this.#of.startOffset) || this.#isWasteful)
    )
      return true;
    if (!this.#uploads || partition.highWatermark <= this.pendingOffset) return false;
    return this.#flushes || log.sizeFrom(this.pendingOffset) >= context.config().segmentBytes;
  }

  async round(): Promise<void> {
    const of = this.#of;
    const { log, context, partition, wantsTiers, isTiered } = of;
    const { clock } = context;
    const change = of.beginChange();
    const { before, newName } = change;
    if (before.era !== context.metadata.image().bucket.era) return reattach(of);
    const flushes = this.#flushes || this.#isWasteful;
    let archive = await this.#continued();
    const startOffset = Math.max(of.startOffset, wantsTiers ? this.deletedEnd : 0);
    const keptOffset = this.#keptOffset(startOffset);
    archive = await archive.from(keptOffset);
    if (archive.isEmpty)
      archive = Archive.empty(of.place, Math.max(keptOffset, log.startOffset), log.removedTombstonesEnd);
    const trimmed = archive;
    const hasGap = archive.manifest.endOffset < log.startOffset;
    if (this.isWanted && this.#uploads && partition.highWatermark > log.startOffset) {
      const { segmentBytes } = context.config();
      const upload = { log, endOffset: partition.highWatermark, flushes, segmentBytes, newName };
      archive = await uploadSegments(archive, { ...context, ...upload, memory: context.uploadMemory });
    }
    const { firstOffset, endOffset, segmentCount } = archive.manifest;
    const isSame =
      firstOffset === before.firstOffset && endOffset === before.endOffset && segmentCount === before.segments;
    if (
      isSame &&
      archive === trimmed &&
      before.isTiered === wantsTiers &&
      (!isTiered || startOffset <= before.startOffset)
    )
      return;
    const uploadedAtMs = archive === trimmed ? before.uploadedAtMs : clock.wallMs();
    await change.commit(archive, { isTiered: wantsTiers, startOffset, uploadedAtMs });
    if (hasGap && archive !== trimmed) this.#reportGap(trimmed.manifest.endOffset);
  }

  /** The archive to which the round adds. The backup of a partition that is not tiered can always begin again with the log. */
  async #continued(): Promise<Archive> {
    const of = this.#of;
    const { log, pointer, isTiered, wantsTiers } = of;
    const fresh = Archive.empty(of.place, 0);
    if (isTiered && contradicts(log, pointer))
      throw new Error('the log contradicts its archive; elect another leader, or restart this node');
    if (
      !isTiered &&
      (!this.isWanted || this.#isWasteful || contradicts(log, pointer) || pointer.endOffset < log.startOffset)
    )
      return fresh;
    try {
      const archive = await of.open();
      await archive.historyAt(pointer.endOffset);
      if (isTiered) return archive;
      return lacksTombstones(archive, log) || (wantsTiers && archive.manifest.isCompacted) ? fresh : archive;
    } catch (error) {
      if (!isLost(error)) throw error;
      if (!isTiered) return fresh;
      const advice = 'put the object back, or continue without it by "ottla storage take-over"';
      throw new Error(`${messageOf(error)}; ${advice}`, { cause: error });
    }
  }

  /** Whether a backup has mostly records that compaction has removed, or consists of tiny segments. */
  get #isWasteful(): boolean {
    const { pointer, log, wantsTiers, context } = this.#of;
    if (wantsTiers || this.#pin() !== undefined) return false;
    const { segmentBytes } = context.config();
    if (log.settings.compacted && pointer.bytes > 2 * (log.sizeBytes + segmentBytes)) return true;
    return pointer.segments > tinySegmentsMax && pointer.bytes / pointer.segments < segmentBytes / 256;
  }

  get #uploads(): boolean {
    return (
      this.#of.log.settings.tiers?.uploads === true ||
      this.#of.context.config().backupEnable ||
      this.#pin() !== undefined
    );
  }

  /** Whether a small segment is due. */
  get #flushes(): boolean {
    const { wantsTiers, pointer, context } = this.#of;
    if ((this.#pin()?.cut.endOffset ?? 0) > this.pendingOffset) return true;
    return wantsTiers && Math.abs(context.clock.wallMs() - pointer.uploadedAtMs) >= context.config().uploadIntervalMs;
  }

  #keptOffset(startOffset: number): number {
    return Math.min(startOffset, this.#pin()?.cut.startOffset ?? Infinity);
  }

  #reportGap(from: number): void {
    const { context, partition, log } = this.#of;
    const hint = 'these offsets are neither in the bucket nor in the log, and readers skip them';
    context.logger.error('remote.records.missing', {
      topic: partition.topicName,
      partition: partition.index,
      from,
      to: log.startOffset,
      hint,
    });
  }
}
