import { expiryMs, messageOf, type Offset } from '@ottla/base';
import { hasCapability } from '@ottla/metadata-core';
import type { Partition } from '@ottla/partitions';
import type { SiteCut } from '@ottla/rpc';
import { Archive } from '../archive/archive.ts';
import { lacksTombstones, UploadOutdated, uploadSegments } from '../archive/upload.ts';
import { isLost } from '../bucket/bucket.ts';
import { unlessLost } from '../bucket/catalog.ts';
import { nonceOf } from '../bucket/layout.ts';
import type { Pin } from '../core/pin.ts';
import { type ArchiveOrigin, dueRound, flushes, keptOffset, type RoundFacts } from '../core/round.ts';
import { contradicts } from '../rules.ts';
import { mend } from './mend.ts';
import type { Change, PartitionArchive } from './partition-archive.ts';
import { reattach } from './reattach.ts';

interface RoundChange extends Change {
  /** The config by which the round has chosen the archive that it continues. */
  readonly wantsTiers: boolean;
}

/**
 * The leader's work on an archive, in rounds. A round removes deleted segments from the list, uploads new ones and the manifest, and commits
 * the pointer. It deletes no object. `core/round.ts` decides which round is due.
 */
export class Archiver {
  /** The highest offset below which a deletion has been requested. The log may still be removing those records. */
  deletedEnd = 0;
  /** The range of offsets (cut) that this replica has last reported for a backup point. */
  ownCut: (SiteCut & { readonly attempt: string }) | undefined;
  readonly #partitionArchive: PartitionArchive;
  /** The records that a backup point waits for; undefined if none waits. */
  readonly #pin: () => Pin | undefined;
  /** The compaction state of the log when the archive began. It is valid while `manifest` is the committed one. */
  #origin: (ArchiveOrigin & { readonly manifest: string }) | undefined;
  /** The report of lost objects after which this node last replaced all that it could. */
  #mendedReport = '';

  constructor(partitionArchive: PartitionArchive, pin: () => Pin | undefined) {
    this.#partitionArchive = partitionArchive;
    this.#pin = pin;
  }

  /** Whether the partition needs an archive. A recent point counts too, because the nodes may differ in `backup.enable`. */
  get isWanted(): boolean {
    const { context, wantsTiers } = this.#partitionArchive;
    const { backupEnable, backupIntervalMs } = context.config();
    const pointMs = context.metadata.image().bucket.points.at(-1)?.takenAtMs ?? -Infinity;
    return (
      wantsTiers ||
      backupEnable ||
      this.#pin() !== undefined ||
      expiryMs(context.clock) - pointMs < 2 * backupIntervalMs
    );
  }

  /** The first offset that is not uploaded. */
  get pendingOffset(): number {
    const { log, pointer, isTiered } = this.#partitionArchive;
    return isTiered || !contradicts(log, pointer) ? Math.max(pointer.endOffset, log.startOffset) : log.startOffset;
  }

  /** Whether a round has something to do. It is asked often, and needs no request. */
  get isDue(): boolean {
    return dueRound(this.#facts()) !== undefined;
  }

  async round(): Promise<void> {
    const partitionArchive = this.#partitionArchive;
    const round = dueRound(this.#facts());
    if (round === 'reattach') return reattach(partitionArchive);
    if (partitionArchive.isTiered && contradicts(partitionArchive.log, partitionArchive.pointer))
      throw new Error('the log contradicts its archive; elect another leader, or restart this node');
    const change = { ...partitionArchive.beginChange(), wantsTiers: partitionArchive.wantsTiers };
    if (round === 'rewrite') return this.#extend(change, Archive.empty(partitionArchive.location, 0), true);
    if (!partitionArchive.isTiered) return this.#extend(change, await this.#continuedBackup(), false);
    try {
      await (round === 'mend' ? this.#mendReported(change) : this.#extendTiered(change));
    } catch (error) {
      if (!isLost(error)) throw error;
      const advice = 'put the object back, or continue without it by "ottla storage take-over"';
      throw new Error(`${messageOf(error)}; ${advice}`, { cause: error });
    }
  }

  #facts(): RoundFacts {
    const { pointer, context, wantsTiers, log, partition, startOffset, location } = this.#partitionArchive;
    const { era, points } = context.metadata.image().bucket;
    const { pendingOffset, isWanted } = this;
    const config = context.config();
    const pin = this.#pin()?.cut;
    const report = context.lostObjects(location.folder)?.join();
    return {
      pointer,
      era,
      wantsTiers,
      isWanted,
      pin,
      startOffset,
      pendingOffset,
      log,
      config,
      uploads: log.settings.tiers?.uploads === true || config.backupEnable || pin !== undefined,
      hasLostObjects: report !== undefined && report !== this.#mendedReport,
      pendingBytes: isWanted ? log.sizeFrom(pendingOffset) : 0,
      highWatermark: uploadEndOf(partition),
      isCompacted: log.settings.compacted,
      origin: this.#origin?.manifest === pointer.manifest ? this.#origin : undefined,
      newestPointMs: points.at(-1)?.takenAtMs ?? -Infinity,
      wallMs: context.clock.wallMs(),
      expiryMs: expiryMs(context.clock),
    };
  }

  /** Replaces the objects that were reported as lost. Those that cannot be replaced do not stop the uploads, and stay in the report. */
  async #mendReported(change: Change): Promise<void> {
    const reported = this.#partitionArchive.context.lostObjects(this.#partitionArchive.location.folder) ?? [];
    await unlessLost(mend(this.#partitionArchive, change, reported));
    this.#mendedReport = reported.join();
  }

  /** Uploads to a tiered archive. That needs its manifest, its pages and its last segment, so these are repaired if one is lost. */
  async #extendTiered(change: RoundChange): Promise<void> {
    let archive: Archive | undefined;
    try {
      archive = await this.#partitionArchive.open();
      await this.#extend(change, archive, false);
    } catch (error) {
      if (!isLost(error)) throw error;
      const last = archive?.manifest.segments.slice(-1).map(({ name }) => nonceOf(name));
      if (!(await mend(this.#partitionArchive, change, last ?? []))) throw error;
    }
  }

  /** Drops the deleted segments from `continued`, uploads the log's new batches, and commits the result if anything has changed. */
  async #extend(change: RoundChange, continued: Archive, isRewrite: boolean): Promise<void> {
    const partitionArchive = this.#partitionArchive;
    const { log, context, partition, isTiered } = partitionArchive;
    const { clock } = context;
    const { before, newName } = change;
    const facts = this.#facts();
    const { wantsTiers } = facts;
    if (wantsTiers !== change.wantsTiers) throw new UploadOutdated('tiering was switched on or off');
    const startOffset = Math.max(facts.startOffset, wantsTiers ? this.deletedEnd : 0);
    // Read with `startOffset`. If a deletion raises it during this round, the upload fails.
    const logStart = log.startOffset;
    const isPinLost = context.rules.losesPin(continued.manifest.endOffset, logStart);
    const kept = keptOffset({ startOffset, pin: isPinLost ? undefined : facts.pin });
    let archive = await continued.from(kept);
    if (archive.isEmpty)
      archive = Archive.empty(partitionArchive.location, Math.max(kept, logStart), log.removedTombstonesEnd);
    const trimmed = archive;
    const hasGap = archive.manifest.endOffset < logStart;
    const compactedOffset = Math.min(
      log.compactedOffset,
      archive.isEmpty ? Infinity : (archive.manifest.compactedOffset ?? 0),
    );
    if (facts.isWanted && facts.uploads && uploadEndOf(partition) > log.startOffset) {
      const { segmentBytes } = facts.config;
      const upload = {
        log,
        skipsTo: isTiered ? logStart : 0,
        endOffset: uploadEndOf(partition),
        flushes: isRewrite || flushes(facts),
        segmentBytes,
        storesArrivals: hasCapability(context.metadata.image(), 'arrivalTimes'),
        newName,
        completeOffset: () => this.#completeOffset(),
      };
      archive = await uploadSegments(archive, { ...context, ...upload, memory: context.uploadMemory });
    }
    if (archive !== trimmed && hasCapability(context.metadata.image(), 'backupProofs'))
      archive = archive.with({ compactedOffset });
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

  /**
   * An offset such that compaction has removed records only because of newer ones below it. The log's end always qualifies, but a waiting
   * backup point that ends earlier would then fail. So the point's end is used if compaction has not passed it, and this leader has made
   * all writes since.
   */
  #completeOffset(): number {
    const { log, partition } = this.#partitionArchive;
    const cut = this.ownCut;
    if (cut === undefined || cut.attempt !== this.#pin()?.attempt) return log.endOffset;
    const hasLedSince = partition.leaderEpoch === cut.leaderEpoch && partition.mode.kind === 'open';
    return hasLedSince && log.compactionEndOffset <= cut.stableOffset ? cut.endOffset : log.endOffset;
  }

  /** The archive to which a round adds. The backup of a partition that is not tiered can always begin again with the log. */
  async #continuedBackup(): Promise<Archive> {
    const { log, pointer, wantsTiers, location } = this.#partitionArchive;
    const isUsable = this.isWanted && !contradicts(log, pointer) && pointer.endOffset >= log.startOffset;
    const archive = isUsable ? await unlessLost(this.#openBackup()) : undefined;
    if (archive === undefined || lacksTombstones(archive, log) || (wantsTiers && archive.manifest.isCompacted))
      return Archive.empty(location, 0);
    return archive;
  }

  async #openBackup(): Promise<Archive> {
    const { manifest, endOffset } = this.#partitionArchive.pointer;
    const archive = await this.#partitionArchive.open();
    if (archive.isEmpty) return archive;
    await archive.historyAt(endOffset);
    const { compactedOffset = 0, removedTombstonesEnd } = archive.manifest;
    const { uploadedAtMs } = await archive.segmentAt(0);
    this.#origin = { manifest, compactedOffset, removedTombstonesEnd, uploadedAtMs };
    return archive;
  }

  #reportGap(from: number): void {
    const { context, partition, log } = this.#partitionArchive;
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

/** The end of what may be uploaded. A standby stops at its recovery point: it may truncate the rest, and an upload cannot be undone. */
function uploadEndOf({ highWatermark, log, index }: Partition): Offset {
  return Math.min(highWatermark, log.settings.pointEnds?.[index] ?? Infinity) as Offset;
}
