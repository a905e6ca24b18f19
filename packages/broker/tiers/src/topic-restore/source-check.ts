import { ObjectStoreError } from '@ottla/base';
import { Archive, type ArchiveLocation } from '../archive/archive.ts';
import { ArchiveCheck, type Loss } from '../archive/check.ts';
import { unlessLost } from '../bucket/catalog.ts';
import { partitionFolder } from '../bucket/layout.ts';
import type { StorageContext } from '../context.ts';
import { filledChunksMax, restoreCheckIdleMsMax, restoreCheckWaitMs } from '../limits.ts';
import { forEachPart } from '../restore/copy-partitions.ts';
import type { OffsetRange, Part } from '../restore/open-point.ts';
import { firstSegmentMs } from '../restore/retention-pause.ts';

/** The offsets of a partition up to the end of its last lost object. */
export interface LostOffsets extends OffsetRange {
  readonly reason: string;
}

/** Reads the partitions of a point before a topic is restored from them, for as long as a client waits for the result. */
export class SourceCheck {
  /** Undefined until a point with the topic is found. */
  pointId: number | undefined;
  checkedBytes = 0;
  allBytes = 0;
  readonly #context: StorageContext;
  #requestedAtMs: number;

  constructor(context: StorageContext) {
    this.#context = context;
    this.#requestedAtMs = context.clock.monotonicMs();
  }

  get isAbandoned(): boolean {
    const { clock, bucket } = this.#context;
    return bucket.isClosed || clock.monotonicMs() - this.#requestedAtMs > restoreCheckIdleMsMax;
  }

  noteRequest(): void {
    this.#requestedAtMs = this.#context.clock.monotonicMs();
  }

  /** The offsets that each partition would lose to missing or damaged objects. Without `readsSegments`, it reads only the segment lists. */
  async losses(parts: readonly Part[], readsSegments: boolean): Promise<LostOffsets[]> {
    const filled = parts.filter(({ startOffset, endOffset }) => startOffset < endOffset);
    await forEachPart(readsSegments ? filled : [], async (part) => {
      const archive = await this.#open(part);
      this.allBytes += archive?.manifest.bytes ?? 0;
    });
    const found = new Map<Part, LostOffsets>();
    await forEachPart(filled, async (part) => {
      const { topic, partition, startOffset, endOffset } = part;
      // The new topic does not get the producer states.
      const last = (await this.#read(part, readsSegments)).findLast(
        (loss) => loss.part !== 'producers' && loss.startOffset < endOffset && loss.endOffset > startOffset,
      );
      if (last !== undefined)
        found.set(part, {
          topic,
          partition,
          startOffset,
          endOffset: Math.min(endOffset, last.endOffset),
          reason: last.reason,
        });
    });
    return filled.flatMap((part) => found.get(part) ?? []);
  }

  /** Counts the offsets at the start of the partitions whose segments have only records older than `timeMs`. */
  async offsetsBefore(parts: readonly Part[], timeMs: number): Promise<number> {
    let offsets = 0;
    await forEachPart(parts, async (part) => {
      const { pages = [], segments = [] } = (await this.#open(part))?.manifest ?? {};
      const young = [...pages, ...segments].find(
        ({ maxTimestampMs }) => maxTimestampMs < 0 || maxTimestampMs >= timeMs,
      );
      offsets += Math.max(0, Math.min(part.endOffset, young?.startOffset ?? Infinity) - part.startOffset);
    });
    return offsets;
  }

  /** The least `firstSegmentMs` of the parts. */
  async oldestMs(parts: readonly Part[]): Promise<number> {
    let oldestMs = Infinity;
    await forEachPart(parts, async (part) => {
      const archive = await this.#open(part);
      const firstMs = await this.#throughOutages(() => firstSegmentMs(archive, part.startOffset, part.endOffset));
      oldestMs = Math.min(oldestMs, firstMs);
    });
    return oldestMs;
  }

  #open(part: Part): Promise<Archive | undefined> {
    return this.#throughOutages(() => unlessLost(Archive.open(this.#locationOf(part), part)));
  }

  /** The check remembers the segments that it has finished, so a repetition continues after them. */
  #read(part: Part, readsSegments: boolean): Promise<Loss[]> {
    const check = new ArchiveCheck(this.#locationOf(part), {
      reads: (_, kind) => readsSegments || kind === 'pages',
      parallel: filledChunksMax,
      downloaded: (bytes): undefined => {
        if (this.isAbandoned) throw new Error('No client waits for the check.');
        this.checkedBytes += bytes;
      },
    });
    return this.#throughOutages(() => check.losses(part.manifest, part));
  }

  /** Repeats `work` while the bucket is unavailable, for up to `restoreCheckIdleMsMax`. A long attempt with progress restarts that time. */
  async #throughOutages<Result>(work: () => Promise<Result>): Promise<Result> {
    const { clock, bucket } = this.#context;
    for (let outageAtMs = clock.monotonicMs(); ;) {
      const { checkedBytes } = this;
      const beganMs = clock.monotonicMs();
      try {
        return await work();
      } catch (error) {
        const nowMs = clock.monotonicMs();
        if (this.checkedBytes > checkedBytes && nowMs - beganMs > restoreCheckIdleMsMax / 4) outageAtMs = nowMs;
        const isOutage = error instanceof ObjectStoreError && error.code === 'unavailable';
        if (!isOutage || this.isAbandoned || nowMs - outageAtMs > restoreCheckIdleMsMax) throw error;
      }
      await bucket.pause(restoreCheckWaitMs);
    }
  }

  #locationOf({ topicId, partition }: Part): ArchiveLocation {
    return { bucket: this.#context.bucket, folder: partitionFolder(topicId, partition) };
  }
}
