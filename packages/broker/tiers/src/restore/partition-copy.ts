import { assert, type Clock, messageOf, ObjectStoreError, type Offset } from '@ottla/base';
import type { PartitionLog } from '@ottla/log';
import { Archive, type ArchiveLocation } from '../archive/archive.ts';
import { ArchiveCheck } from '../archive/check.ts';
import { continueDownload } from '../archive/download.ts';
import { objectBytesOf, type Span } from '../archive/manifest.ts';
import { type Bucket, isLost } from '../bucket/bucket.ts';
import { partitionFolder } from '../bucket/layout.ts';
import type { Part } from './open-point.ts';

export interface CopyOptions {
  readonly bucket: Bucket;
  readonly clock: Clock;
  readonly takesOver: boolean;
  readonly skipsLost: boolean;
  readonly chunksAhead: () => number;
  /** Gets the batches of each append. An error from it ends the copy. */
  readonly copied: (batches: Uint8Array) => void;
  /** Gets each lost object once, before any record is given up for it. An error from it ends the copy. */
  readonly lost: (part: Part, reason: string) => Promise<void>;
}

/**
 * Copies one partition of a point into a log. The log may have what an interrupted restore of the same point has left. Its recovery has
 * cut off what was torn, so its end tells where to continue, and no other record of the progress is needed.
 */
export class PartitionCopy {
  readonly part: Part;
  /** One sentence for each lost object that was found. */
  readonly losses: Set<string> = new Set();
  readonly #options: CopyOptions;
  readonly #location: ArchiveLocation;
  /** Whether the records stay in the bucket, except those from the oldest open transaction on. */
  readonly #staysTiered: boolean;
  /** part.startOffset <= #startOffset <= part.endOffset, and it only grows. */
  #startOffset: number;

  constructor(part: Part, options: CopyOptions) {
    this.part = part;
    this.#options = options;
    this.#location = { bucket: options.bucket, folder: partitionFolder(part.topicId, part.partition) };
    this.#staysTiered = part.isTiered && options.takesOver;
    this.#startOffset = part.startOffset;
  }

  /** The start of the partition, or the end of its last lost object. */
  get startOffset(): number {
    return this.#startOffset;
  }

  /** The segments from `startOffset` on. */
  async archive(): Promise<Archive> {
    const { startOffset, endOffset } = this.part;
    if (this.#startOffset >= endOffset) return Archive.empty(this.#location, endOffset);
    const whole = await this.#whole();
    return this.#startOffset === startOffset ? whole.from(startOffset) : archiveAfter(whole, this.#startOffset);
  }

  /** The size of the log. Lost objects make it an estimate; `into` reports them. */
  async bytes(): Promise<number> {
    let bytes = 0;
    await lossOf(async () => {
      const archive = await this.archive();
      for await (const segment of archive.segments(await this.#firstLocalOffset(archive), this.#isInPoint))
        bytes += segment.batchBytes;
    });
    return bytes;
  }

  /** Downloads the partition into the log. Resolves with false if an object is lost and `skipsLost` is off. */
  async into(log: PartitionLog): Promise<boolean> {
    const { endOffset } = this.part;
    // The earlier restore has appended the markers of open transactions, which this one must count again.
    if (log.endOffset > endOffset) await log.truncateTo(endOffset as Offset);
    if (this.#options.skipsLost && !this.#staysTiered && (await this.#beginsAfterLoss(log)))
      this.#startOffset = log.startOffset;
    for (;;) {
      const lostEnd = await this.#attempt(log);
      if (lostEnd === undefined) return true;
      assert(lostEnd > this.#startOffset, 'each loss moves the start of the copy forward');
      this.#startOffset = Math.min(endOffset, lostEnd);
      if (!this.#staysTiered) await this.#findLaterLosses();
      if (!this.#options.skipsLost) return false;
    }
  }

  /**
   * Sentences about the missing and short segments that stay in the bucket. They do not fail a take-over: it does not need them, and
   * skipping them would also give up all earlier records.
   */
  async lossesInBucket(log: PartitionLog): Promise<string[]> {
    if (!this.#staysTiered) return [];
    const { bucket, folder } = this.#location;
    const sizes = new Map<string, number>();
    for await (const { key, bytes } of bucket.objects(`${folder}segments/`)) sizes.set(key, bytes);
    const archive = await this.archive();
    const sentences: string[] = [];
    const lostPage = await lossOf(async () => {
      for await (const segment of archive.segments(0, ({ startOffset }) => startOffset < log.startOffset)) {
        const key = archive.keyOf('segments', segment.name);
        if ((sizes.get(key) ?? 0) < objectBytesOf(segment))
          sentences.push(
            `${bucket.url}/${key} with offsets ${segment.startOffset} to ${segment.endOffset - 1} is missing or cut off`,
          );
      }
    });
    return lostPage === undefined ? sentences : [...sentences, lostPage];
  }

  /**
   * Whether an interrupted restore has skipped to the log's start because of an object that is still lost. A late start alone does not
   * prove it.
   */
  async #beginsAfterLoss(log: PartitionLog): Promise<boolean> {
    if (!hasRecords(log) || log.startOffset <= this.#startOffset) return false;
    const before = { startOffset: log.startOffset - 1, endOffset: log.startOffset };
    const losses = await new ArchiveCheck(this.#location, {}).losses(this.part.manifest, before);
    return losses.some(({ part, endOffset }) => part !== 'producers' && endOffset === log.startOffset);
  }

  /** Resolves with the end of the lost object at which it has stopped; undefined if the log is complete. */
  async #attempt(log: PartitionLog): Promise<number | undefined> {
    const { startOffset, endOffset } = this.part;
    /** An offset of the segment that is being read; undefined while only lists of segments are. */
    let readOffset = (): number | undefined => undefined;
    const reason = await lossOf(async () => {
      const archive = await this.archive();
      // A take-over needs the first page after it has claimed the bucket, which is too late for a failure.
      if (!archive.isEmpty) await archive.segmentAt(0);
      const wanted = { startOffset: this.#startOffset, endOffset };
      const gap = await new ArchiveCheck(this.#location, {}).gap(this.part.manifest, wanted);
      if (gap !== undefined) {
        readOffset = () => gap.startOffset;
        throw new ObjectStoreError('damaged', gap.reason);
      }
      const first = await this.#firstLocalOffset(archive);
      if (!hasRecords(log) || log.startOffset < first || log.startOffset > Math.max(first, startOffset)) {
        // The producer states come from the segment before it.
        readOffset = () => first - 1;
        await log.startAt(first as Offset, await archive.historyAt(first));
      }
      readOffset = () => log.endOffset;
      await continueDownload(log, archive, { ...this.#options, endOffset });
    });
    if (reason === undefined) return undefined;
    await this.#note(reason);
    return this.#endOfLoss(readOffset());
  }

  /** The end of the segment with this offset, or else of the first lost page. Without the manifest, all records are lost. */
  async #endOfLoss(offset: number | undefined): Promise<number> {
    let end = this.part.endOffset;
    await lossOf(async () => {
      const whole = await this.#whole();
      const from = Math.max(offset ?? 0, this.#startOffset);
      for (const page of whole.manifest.pages) {
        if (page.endOffset <= from || (offset !== undefined && page.startOffset > from)) continue;
        if ((await lossOf(() => whole.page(page))) === undefined) continue;
        end = page.endOffset;
        return;
      }
      end = (await whole.segmentAt(from)).endOffset;
    });
    return end;
  }

  /**
   * Reads the index of each later segment, which finds those that are missing or cut off. So the user learns the whole loss before the
   * decision, and the records between two lost objects are not downloaded in vain.
   */
  async #findLaterLosses(): Promise<void> {
    while (this.#startOffset < this.part.endOffset) {
      const whole = await this.#whole();
      let offset = this.#startOffset;
      const reason = await lossOf(async () => {
        for await (const segment of whole.segments(offset, this.#isInPoint)) {
          await whole.index(segment);
          offset = segment.endOffset;
        }
      });
      if (reason === undefined) return;
      await this.#note(reason);
      this.#startOffset = Math.min(this.part.endOffset, await this.#endOfLoss(offset));
    }
  }

  async #note(reason: string): Promise<void> {
    if (this.losses.has(reason)) return;
    await this.#options.lost(this.part, reason);
    this.losses.add(reason);
  }

  #whole(): Promise<Archive> {
    return Archive.open(this.#location, this.part);
  }

  /** The log must have every transaction that the part in the bucket does not end. */
  async #firstLocalOffset(archive: Archive): Promise<number> {
    return this.#staysTiered ? (await archive.upTo(this.part.endOffset)).stableOffset() : archive.manifest.firstOffset;
  }

  readonly #isInPoint = ({ startOffset }: Span): boolean => startOffset < this.part.endOffset;
}

/** Resolves with the reason if the work fails at a lost object. */
async function lossOf(work: () => Promise<unknown>): Promise<string | undefined> {
  try {
    await work();
    return undefined;
  } catch (error) {
    if (!isLost(error)) throw error;
    return messageOf(error);
  }
}

function hasRecords({ startOffset, endOffset }: PartitionLog): boolean {
  return startOffset < endOffset;
}

/** Like `Archive.from` at the end of a segment. It counts what stays instead of what goes, because the earlier pages may be lost. */
async function archiveAfter(whole: Archive, firstOffset: number): Promise<Archive> {
  const { pages, segments, epochs } = whole.manifest;
  const stays = (span: Span): boolean => span.endOffset > firstOffset;
  let bytes = 0;
  let segmentCount = 0;
  for await (const { batchBytes } of whole.segments(firstOffset)) {
    bytes += batchBytes;
    segmentCount += 1;
  }
  return whole.with({
    firstOffset,
    bytes,
    segmentCount,
    pages: pages.filter(stays),
    segments: segments.filter(stays),
    epochs: epochs.filter((_, index) => (epochs[index + 1]?.[1] ?? Infinity) > firstOffset),
  });
}
