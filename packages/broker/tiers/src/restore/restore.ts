/** Builds the logs and the metadata of one node from a backup point. */
import {
  assert,
  forEachParallel,
  type ObjectStore,
  ObjectStoreError,
  type PartitionIndex,
  randomHex,
  type TopicId,
} from '@ottla/base';
import { defaultLogSettings, type LogManager, type LogSettings } from '@ottla/log';
import {
  type ArchivePointer,
  archiveKey,
  type BucketState,
  decodeRecords,
  emptyImage,
  type MetadataImage,
  noBroker,
  replayAll,
  resolveTopicConfig,
} from '@ottla/metadata-core';
import { Archive } from '../archive/archive.ts';
import { downloadInto } from '../archive/download.ts';
import { Bucket } from '../bucket/bucket.ts';
import {
  listPoints,
  type Point,
  type PointContent,
  type PointPartition,
  readPointContent,
  stateAfterTakeOver,
  writeClaim,
} from '../bucket/catalog.ts';
import { objectName, partitionFolder } from '../bucket/layout.ts';
import type { StoragePorts } from '../context.ts';
import { restoredPartitionsMax } from '../limits.ts';
import { type EndedTransactions, TransactionOutcomes } from './transaction-outcomes.ts';

export interface RestoreOptions {
  /** Whether the new cluster continues in the bucket, so that tiered records stay there. Otherwise the bucket is only read. */
  readonly takesOver: boolean;
  /** The free space for the logs. */
  readonly freeBytes: number;
  /** Gets the bytes that were copied so far, and an estimate of all. */
  readonly progressed?: ((bytes: number, allBytes: number) => void) | undefined;
}

export interface RestoredRecords extends EndedTransactions {
  readonly bytes: number;
  /** Undefined unless the bucket was taken over. */
  readonly bucket: BucketState | undefined;
  /** By `archiveKey`. */
  readonly pointers: ReadonlyMap<string, ArchivePointer>;
}

/** Nothing is deleted or compacted during a restore. */
export const restoredLogSettings: LogSettings = { ...defaultLogSettings, retentionMs: -1, flushPolicy: 'group' };

interface Part extends PointPartition {
  readonly topic: string;
  readonly isTiered: boolean;
  readonly segmentBytes: number;
}

/** The backup in a bucket. The methods throw an `ObjectStoreError`, or the error of a file. */
export class Backup {
  readonly #bucket: Bucket;
  readonly #ports: StoragePorts;

  constructor(store: ObjectStore, ports: StoragePorts, requestTimeoutMs: number) {
    this.#bucket = new Bucket(store, ports, requestTimeoutMs);
    this.#ports = ports;
  }

  /** The oldest first. */
  points(): Promise<Point[]> {
    return listPoints(this.#bucket, () => undefined);
  }

  /** The newest point, or the one with this id. */
  async open(id?: number): Promise<OpenPoint> {
    const bucket = this.#bucket;
    const damaged: [number, Error][] = [];
    const points = await listPoints(bucket, (...found) => damaged.push(found));
    const point = id === undefined ? points.at(-1) : points.find((one) => one.id === id);
    const [, error] = damaged.findLast(([other]) => (id === undefined ? other > (point?.id ?? 0) : other === id)) ?? [];
    if (error !== undefined) throw error;
    if (point === undefined) {
      const advice =
        points.length === 0
          ? 'check the URL, and that the cluster had backup.enable=true'
          : `it has ${points.map((one) => one.id).join(', ')}`;
      throw new ObjectStoreError(
        'refused',
        `${bucket.url} has no backup point${id === undefined ? '' : ` ${id}`}; ${advice}`,
      );
    }
    const records = await bucket.get(`snapshots/${point.snapshot}.metadata`, point.metadataCrc);
    return {
      point,
      image: replayAll(emptyImage, decodeRecords(records)),
      ...(await readPointContent(bucket, point.snapshot)),
    };
  }

  /** Creates the log of each partition. The transactions that cross the point are ended, and all transactional ids are forgotten. */
  async restore(
    open: OpenPoint,
    logs: LogManager,
    { takesOver, freeBytes, progressed }: RestoreOptions,
  ): Promise<RestoredRecords> {
    const { clock, randomness } = this.#ports;
    const parts = partsOf(open);
    const allBytes = await this.#bytesOf(parts, takesOver);
    if (allBytes > freeBytes) {
      const advice =
        !takesOver && parts.some(({ isTiered }) => isTiered)
          ? ', or leave the tiered records in the bucket with --take-over'
          : '';
      throw new ObjectStoreError(
        'refused',
        `the records need ${allBytes} bytes, and the volume has ${freeBytes}; use a larger one${advice}`,
      );
    }
    const state = takesOver ? await this.#takeOver(open) : undefined;
    const outcomes = new TransactionOutcomes(this.#ports);
    const pointers = new Map<string, ArchivePointer>();
    let [bytes, hasFailed] = [0, false];
    const copy = async (part: Part): Promise<void> => {
      const { topic, partition, startOffset, endOffset, isTiered, segmentBytes } = part;
      const topicId = part.topicId as TopicId;
      const log = await logs.create(topicId, partition as PartitionIndex, { ...restoredLogSettings, segmentBytes });
      const archive = await this.#archiveOf(part);
      const copied = (batches: Uint8Array): void => {
        bytes += batches.length;
        progressed?.(bytes, allBytes);
      };
      await downloadInto(log, archive, {
        startOffset: await firstLocalOffset(part, archive, takesOver),
        endOffset,
        clock,
        copied,
      });
      await log.deleteRecordsBefore(startOffset as typeof log.startOffset);
      const isForgotten = await outcomes.take(topic, log);
      if (state === undefined) return;
      const { era } = state;
      const newName = (): string => objectName({ era, leaderEpoch: 0, version: 1 }, randomHex(randomness));
      const kept = isForgotten ? Archive.empty(archive.place, endOffset) : await archive.upTo(endOffset);
      pointers.set(
        archiveKey(topicId, partition),
        await kept.save({ topic, era, version: 1, isTiered, startOffset, uploadedAtMs: 0, newName }),
      );
    };
    await forEachParallel(parts, restoredPartitionsMax, async (part) => {
      if (!hasFailed)
        await copy(part).catch((error: unknown) => {
          hasFailed = true;
          throw error;
        });
    });
    return { ...(await outcomes.end(open.image, logs)), bytes, bucket: state, pointers };
  }

  close(): void {
    this.#bucket.close();
  }

  async #archiveOf({ topicId, partition, manifest, startOffset, endOffset }: Part): Promise<Archive> {
    const place = { bucket: this.#bucket, folder: partitionFolder(topicId, partition) };
    return (await Archive.open(place, { manifest, endOffset })).from(startOffset);
  }

  /** It also finds a lost manifest before anything is changed. */
  async #bytesOf(parts: readonly Part[], takesOver: boolean): Promise<number> {
    let bytes = 0;
    await forEachParallel(parts, restoredPartitionsMax, async (part) => {
      const archive = await this.#archiveOf(part);
      const isNeeded = ({ startOffset }: { readonly startOffset: number }): boolean => startOffset < part.endOffset;
      for await (const segment of archive.segments(await firstLocalOffset(part, archive, takesOver), isNeeded))
        bytes += segment.batchBytes;
    });
    return bytes;
  }

  async #takeOver({ point, image }: OpenPoint): Promise<BucketState> {
    const { randomness } = this.#ports;
    const state = await stateAfterTakeOver(this.#bucket, randomHex(randomness), image.bucket.version);
    await writeClaim(this.#bucket, {
      number: state.claim,
      clusterId: point.clusterId,
      owner: state.owner,
      nonce: randomHex(randomness),
    });
    return state;
  }
}

/** A point with its metadata. */
export interface OpenPoint extends PointContent {
  readonly point: Point;
  readonly image: MetadataImage;
}

function partsOf({ image, partitions }: OpenPoint): Part[] {
  const node = { brokerId: noBroker, texts: new Map<string, string>() };
  const configs = new Map(
    [...image.topics.values()].map(({ id, name }) => [
      id as string,
      { name, ...resolveTopicConfig(image, name, node) },
    ]),
  );
  return partitions.map((part) => {
    const config = configs.get(part.topicId);
    assert(config !== undefined, 'the partitions of a point are those of its metadata');
    return { ...part, topic: config.name, isTiered: config.remoteStorageEnable, segmentBytes: config.segmentBytes };
  });
}

/** The log must have every transaction that the part in the bucket does not end. */
async function firstLocalOffset({ isTiered, endOffset }: Part, archive: Archive, takesOver: boolean): Promise<number> {
  return isTiered && takesOver ? (await archive.upTo(endOffset)).stableOffset() : archive.manifest.firstOffset;
}
