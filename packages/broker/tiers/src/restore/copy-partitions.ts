/** Copies all partitions of a point into logs, and decides what a lost object means for the whole. */
import { type Clock, forEachParallel, ObjectStoreError, type PartitionIndex, type TopicId } from '@ottla/base';
import { defaultLogSettings, type LogManager, type LogSettings, type PartitionLog } from '@ottla/log';
import { type Bucket, isLost } from '../bucket/bucket.ts';
import { numbered } from '../bucket/layout.ts';
import { namedLossesMax, restoredChunksMax, restoredPartitionsMax } from '../limits.ts';
import type { Part } from './open-point.ts';
import { type CopyOptions, PartitionCopy } from './partition-copy.ts';

export interface CopyChoices {
  /** Whether the new cluster continues in the bucket, so that tiered records stay there. Otherwise the bucket is only read. */
  readonly takesOver: boolean;
  /** Whether a partition with lost objects begins after the last of them. Otherwise the restore fails. */
  readonly skipsLost?: boolean | undefined;
  /** The free space for the logs. */
  readonly freeBytes: number;
  /** Gets the bytes that were copied so far, also by an interrupted restore, and an estimate of all. */
  readonly progressed?: ((bytes: number, allBytes: number) => void) | undefined;
  /** Gets a sentence about each lost object when it is found. */
  readonly noticed?: ((sentence: string) => void) | undefined;
}

interface Source {
  readonly bucket: Bucket;
  readonly clock: Clock;
  readonly pointId: number;
  readonly parts: readonly Part[];
}

interface Copied {
  readonly logs: ReadonlyMap<PartitionCopy, PartitionLog>;
  /** Without those of an interrupted restore. */
  readonly bytes: number;
}

/** Nothing is deleted or compacted during a restore. */
export const restoredLogSettings: LogSettings = { ...defaultLogSettings, retentionMs: -1, flushPolicy: 'group' };

/** Lost objects fail the copy only at its end, so that the error lists all of them. The next restore keeps what was copied. */
export async function copyPartitions(source: Source, manager: LogManager, choices: CopyChoices): Promise<Copied> {
  const { takesOver, skipsLost = false, progressed, noticed } = choices;
  await removeDamagedLogs(manager);
  const earlierBytes = manager.sizeBytes;
  let allBytes = 0;
  let bytes = 0;
  let running = 0;
  const failure = new AbortController();
  const options: CopyOptions = {
    ...source,
    takesOver,
    skipsLost,
    chunksAhead: () => Math.floor(restoredChunksMax / running),
    copied: (batches) => {
      // The error of another partition must not wait for hours until this one is complete.
      failure.signal.throwIfAborted();
      bytes += batches.length;
      progressed?.(Math.min(allBytes, earlierBytes + bytes), allBytes);
    },
    lost: async (part, reason) => {
      await mustStillExist(source);
      noticed?.(`${titleOf(part)} has a lost object: ${reason}`);
    },
  };
  const copies = source.parts.map((part) => new PartitionCopy(part, options));
  await forEachPart(copies, async (copy) => {
    const own = await copy.bytes();
    allBytes += own;
  });
  mustFit(allBytes - earlierBytes, source, choices);
  progressed?.(Math.min(allBytes, earlierBytes), allBytes);
  const logs = new Map<PartitionCopy, PartitionLog>();
  const copyOne = async (copy: PartitionCopy): Promise<void> => {
    const { topicId, partition, segmentBytes } = copy.part;
    const settings = { ...restoredLogSettings, segmentBytes };
    running += 1;
    const log = await manager.create(topicId as TopicId, partition as PartitionIndex, settings);
    // The log of an interrupted restore was opened with the defaults.
    log.configure(settings);
    if (await copy.into(log)) logs.set(copy, log);
    running -= 1;
  };
  await forEachPart(copies, copyOne, failure);
  if (logs.size < copies.length) throw lossError(copies.filter((copy) => !logs.has(copy)));
  await forEachPart(logs, async ([copy, log]) => {
    for (const loss of await copy.lossesInBucket(log))
      noticed?.(
        `${titleOf(copy.part)} has a lost object: ${loss}. Readers will stop there until you put it back, or delete the records up to its end`,
      );
  });
  return { logs, bytes };
}

/** Runs `work` for several items at a time. After a failure it starts no more, and throws when the running ones have ended. */
export async function forEachPart<Item>(
  items: Iterable<Item>,
  work: (item: Item) => Promise<void>,
  failure: AbortController = new AbortController(),
): Promise<void> {
  await forEachParallel(items, restoredPartitionsMax, async (item) => {
    if (!failure.signal.aborted) await work(item).catch((error: unknown) => failure.abort(error));
  });
  failure.signal.throwIfAborted();
}

/** Deletes the damaged logs of an interrupted restore, so that they are copied again from the bucket. */
async function removeDamagedLogs(manager: LogManager): Promise<void> {
  const damaged = [...manager.logs.values()].filter(({ damage }) => damage !== undefined);
  for (const { topicId, partition } of [...manager.offline, ...damaged]) await manager.delete(topicId, partition);
}

function mustFit(bytes: number, { parts }: Source, { takesOver, freeBytes }: CopyChoices): void {
  if (bytes <= freeBytes) return;
  const canStay = !takesOver && parts.some(({ isTiered }) => isTiered);
  const advice = canStay ? ', or leave the tiered records in the bucket with --take-over' : '';
  throw new ObjectStoreError(
    'refused',
    `the records need ${bytes} bytes, and the volume has ${freeBytes}; use a larger one${advice}`,
  );
}

/** Throws if a running cluster has deleted the point meanwhile. Its missing objects are then no loss, and must not be skipped. */
async function mustStillExist({ bucket, pointId }: Source): Promise<void> {
  await bucket.read(`points/${numbered(pointId)}`).catch((cause: unknown) => {
    if (!isLost(cause)) throw cause;
    const sentence = `the cluster has deleted point ${pointId} meanwhile; choose one with --point that "ottla restore URL --list" shows as kept for longer`;
    throw new ObjectStoreError('refused', sentence, { cause });
  });
}

function lossError(copies: readonly PartitionCopy[]): ObjectStoreError {
  const sentences = copies.slice(0, namedLossesMax).map(({ part, losses, startOffset }) => {
    const objects = losses.size === 1 ? 'a lost object (' : `${losses.size} lost objects (the last: `;
    return `${titleOf(part)} has ${objects}${[...losses].at(-1)}), and would lose offsets ${part.startOffset} to ${startOffset - 1}`;
  });
  if (copies.length > namedLossesMax) sentences.push(`${copies.length} partitions have lost objects in all`);
  return new ObjectStoreError(
    'refused',
    `${sentences.join('; ')}. Put the objects back, try another --point, or add --skip-lost to give these offsets up`,
  );
}

function titleOf({ topic, partition }: Part): string {
  return `partition ${partition} of ${topic}`;
}
