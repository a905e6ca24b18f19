/** Builds the logs and the metadata of one node from a backup point. */
import {
  forEachParallel,
  messageOf,
  type ObjectStore,
  ObjectStoreError,
  type Offset,
  type PartitionIndex,
  randomHex,
  type TopicId,
} from '@ottla/base';
import { defaultLogSettings, type LogManager, type LogSettings, type PartitionLog } from '@ottla/log';
import { type ArchivePointer, archiveKey, type BucketState } from '@ottla/metadata-core';
import { Archive } from '../archive/archive.ts';
import { downloadInto } from '../archive/download.ts';
import { Bucket, isLost, type RetryOptions } from '../bucket/bucket.ts';
import { listPoints, type Point, readClaims } from '../bucket/catalog.ts';
import { numbered, objectName, partitionFolder } from '../bucket/layout.ts';
import type { StoragePorts } from '../context.ts';
import { restoredPartitionsMax, restoreOutageMsMax } from '../limits.ts';
import { type OffsetRange, type OpenPoint, openPoint, type Part, partsOf } from './open-point.ts';
import { mustBeSafeToTakeOver, takeOver } from './take-over.ts';
import { type EndedTransactions, TransactionOutcomes } from './transaction-outcomes.ts';
import { type Verification, verifyPoint } from './verify.ts';

export interface RestoreOptions {
  /** Whether the new cluster continues in the bucket, so that tiered records stay there. Otherwise the bucket is only read. */
  readonly takesOver: boolean;
  /** Whether to take over although the old cluster may run, or has uploaded tiered records long after the point. */
  readonly isForced?: boolean | undefined;
  /** Whether a partition with lost objects begins after the last of them. Otherwise the restore fails. */
  readonly skipsLost?: boolean | undefined;
  /** The free space for the logs. */
  readonly freeBytes: number;
  /** Gets the bytes that were copied so far, and an estimate of all. */
  readonly progressed?: ((bytes: number, allBytes: number) => void) | undefined;
}

export interface RestoredRecords extends EndedTransactions {
  readonly bytes: number;
  /** The offsets that were given up because of lost objects. */
  readonly skipped: readonly OffsetRange[];
  /** The tiered offsets after the point, which a take-over deletes from the bucket. */
  readonly discarded: readonly OffsetRange[];
  /** Undefined unless the bucket was taken over. */
  readonly bucket: BucketState | undefined;
  /** By `archiveKey`. */
  readonly pointers: ReadonlyMap<string, ArchivePointer>;
}

/** Nothing is deleted or compacted during a restore. */
export const restoredLogSettings: LogSettings = { ...defaultLogSettings, retentionMs: -1, flushPolicy: 'group' };

/** The backup in a bucket. The methods throw an `ObjectStoreError`, or the error of a file. */
export class Backup {
  readonly #bucket: Bucket;
  readonly #ports: StoragePorts;

  constructor(store: ObjectStore, ports: StoragePorts, requestTimeoutMs: number, retry: RetryOptions = {}) {
    this.#bucket = new Bucket(store, ports, requestTimeoutMs, { outageMsMax: restoreOutageMsMax, ...retry });
    this.#ports = ports;
  }

  /** The oldest first. */
  async points(): Promise<(Point & { readonly name: string | undefined })[]> {
    const names = (await readClaims(this.#bucket)).readable?.names;
    const points = await listPoints(this.#bucket, () => undefined);
    return points.map((point) => ({ ...point, name: names?.find(({ id }) => id === point.id)?.name }));
  }

  /** The newest point, or the one with this id or name. */
  open(point?: number | string): Promise<OpenPoint> {
    return openPoint(this.#bucket, point);
  }

  /** Finds the lost objects that a restore would meet. `progressed` gets the bytes that were read, and an estimate of all. */
  verify(open: OpenPoint, progressed?: (bytes: number, allBytes: number) => void): Promise<Verification> {
    return verifyPoint(this.#bucket, open, progressed);
  }

  /**
   * Creates the log of each partition. The transactions that cross the point are ended, and all transactional ids are forgotten. The bucket
   * is changed only after all downloads.
   */
  async restore(open: OpenPoint, logs: LogManager, options: RestoreOptions): Promise<RestoredRecords> {
    const { takesOver, isForced = false, progressed } = options;
    const parts = partsOf(open);
    const taking = { bucket: this.#bucket, ports: this.#ports, open, parts, isForced };
    if (takesOver) await mustBeSafeToTakeOver(taking);
    const allBytes = await this.#mustFit(open.point, parts, options);
    const outcomes = new TransactionOutcomes(this.#ports);
    const skipped: OffsetRange[] = [];
    /** The first offset that each archive keeps. */
    const keptOffsets = new Map<Part, number>();
    let bytes = 0;
    const copied = (batches: Uint8Array): void => {
      bytes += batches.length;
      progressed?.(bytes, allBytes);
    };
    await forEachPart(parts, async (part) => {
      const { topic, topicId, partition, startOffset, endOffset, segmentBytes } = part;
      const settings = { ...restoredLogSettings, segmentBytes };
      const log = await logs.create(topicId as TopicId, partition as PartitionIndex, settings);
      const from = await this.#copy(part, log, { ...options, point: open.point, copied });
      if (from > startOffset) skipped.push({ topic, partition, startOffset, endOffset: from });
      await log.deleteRecordsBefore(startOffset as Offset);
      keptOffsets.set(part, (await outcomes.take(topic, log)) ? endOffset : from);
    });
    const ended = await outcomes.end(open.image, logs);
    if (!takesOver) return { ...ended, bytes, skipped, discarded: [], bucket: undefined, pointers: new Map() };
    const { state, discarded } = await takeOver(taking);
    return {
      ...ended,
      bytes,
      skipped,
      discarded,
      bucket: state,
      pointers: await this.#saveArchives(keptOffsets, state),
    };
  }

  close(): void {
    this.#bucket.close();
  }

  /** Without the segments below an offset. */
  async #archiveOf({ topicId, partition, manifest, endOffset }: Part, from: number): Promise<Archive> {
    const place = { bucket: this.#bucket, folder: partitionFolder(topicId, partition) };
    if (from >= endOffset) return Archive.empty(place, endOffset);
    return (await Archive.open(place, { manifest, endOffset })).from(from);
  }

  /** Resolves with the bytes to copy. It also finds a lost manifest before anything is copied. */
  async #mustFit(point: Point, parts: readonly Part[], options: RestoreOptions): Promise<number> {
    const { takesOver, freeBytes } = options;
    let bytes = 0;
    const count = async (part: Part): Promise<void> => {
      const archive = await this.#archiveOf(part, part.startOffset);
      const isNeeded = ({ startOffset }: { readonly startOffset: number }): boolean => startOffset < part.endOffset;
      for await (const segment of archive.segments(await firstLocalOffset(part, archive, takesOver), isNeeded))
        bytes += segment.batchBytes;
    };
    await forEachPart(parts, (part) =>
      count(part).catch((error: unknown) => this.#mustSkip(error, part, point, options)),
    );
    if (bytes <= freeBytes) return bytes;
    const canStay = !takesOver && parts.some(({ isTiered }) => isTiered);
    const advice = canStay ? ', or leave the tiered records in the bucket with --take-over' : '';
    throw new ObjectStoreError(
      'refused',
      `the records need ${bytes} bytes, and the volume has ${freeBytes}; use a larger one${advice}`,
    );
  }

  /** Resolves with the start of the partition, or with the end of its last lost object. */
  async #copy(part: Part, log: PartitionLog, copy: Copy): Promise<number> {
    const { endOffset } = part;
    const { takesOver, point, copied } = copy;
    for (let from = part.startOffset; ; ) {
      let archive: Archive | undefined;
      // No object below it is lost.
      let reached = from;
      const appended = (batches: Uint8Array): void => {
        reached = Math.max(reached, log.endOffset);
        copied(batches);
      };
      try {
        archive = await this.#archiveOf(part, from);
        const startOffset = await firstLocalOffset(part, archive, takesOver);
        // The producer states come from the segment before it.
        reached = Math.max(from, startOffset - 1);
        await downloadInto(log, archive, { startOffset, endOffset, clock: this.#ports.clock, copied: appended });
        return from;
      } catch (error) {
        await this.#mustSkip(error, part, point, copy);
        const next = await archive?.segmentAt(reached).then(
          (segment) => segment.endOffset,
          (failure: unknown) => this.#mustSkip(failure, part, point, copy),
        );
        from = Math.min(endOffset, next ?? endOffset);
      }
    }
  }

  /** Throws unless the error is about a lost object that may be skipped. */
  async #mustSkip(error: unknown, part: Part, point: Point, { skipsLost }: RestoreOptions): Promise<undefined> {
    if (!isLost(error)) throw error;
    await this.#bucket.read(`points/${numbered(point.id)}`).catch((cause: unknown) => {
      if (!isLost(cause)) throw cause;
      const sentence = `the cluster has deleted point ${point.id} meanwhile; choose one with --point that "ottla restore URL --list" shows as kept for longer`;
      throw new ObjectStoreError('refused', sentence, { cause });
    });
    if (skipsLost === true) return undefined;
    const sentence = `partition ${part.partition} of ${part.topic} has a lost object (${messageOf(error)}); try another --point, or add --skip-lost to give up the records of such partitions up to their last lost object`;
    throw new ObjectStoreError('refused', sentence, { cause: error });
  }

  async #saveArchives(
    keptOffsets: ReadonlyMap<Part, number>,
    { era }: BucketState,
  ): Promise<Map<string, ArchivePointer>> {
    const newName = (): string => objectName({ era, leaderEpoch: 0, version: 1 }, randomHex(this.#ports.randomness));
    const pointers = new Map<string, ArchivePointer>();
    await forEachPart([...keptOffsets], async ([part, startOffset]) => {
      const { topic, isTiered } = part;
      const kept = await (await this.#archiveOf(part, startOffset)).upTo(part.endOffset);
      const pointer = await kept.save({ topic, era, version: 1, isTiered, startOffset, uploadedAtMs: 0, newName });
      pointers.set(archiveKey(part.topicId as TopicId, part.partition), pointer);
    });
    return pointers;
  }
}

interface Copy extends RestoreOptions {
  readonly point: Point;
  readonly copied: (batches: Uint8Array) => void;
}

/** No further one begins after a failure. */
async function forEachPart<Item>(items: readonly Item[], work: (item: Item) => Promise<void>): Promise<void> {
  let hasFailed = false;
  await forEachParallel(items, restoredPartitionsMax, async (item) => {
    if (hasFailed) return;
    await work(item).catch((error: unknown) => {
      hasFailed = true;
      throw error;
    });
  });
}

/** The log must have every transaction that the part in the bucket does not end. */
async function firstLocalOffset({ isTiered, endOffset }: Part, archive: Archive, takesOver: boolean): Promise<number> {
  return isTiered && takesOver ? (await archive.upTo(endOffset)).stableOffset() : archive.manifest.firstOffset;
}
