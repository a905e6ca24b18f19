/** Fills a log from its archive: the partition's segments in object storage, which are downloaded in chunks. */
import type { Clock, LeaderEpoch, Offset } from '@ottla/base';
import type { PartitionLog } from '@ottla/log';
import { batchEndOffset, forEachBatch } from '@ottla/record-batch';
import { copiedChunksMax } from '../limits.ts';
import { type Archive, arrivalOf } from './archive.ts';

export interface Download {
  /** It must be at a boundary of the archive's segments. */
  readonly startOffset: number;
  /** It must be the end of a batch. */
  readonly endOffset: number;
  readonly clock: Clock;
  /** The chunks to download at a time. Default: `copiedChunksMax`. */
  readonly chunksAhead?: () => number;
  /** Gets the batches of each append. */
  readonly copied?: (batches: Uint8Array) => void;
}

/** Replaces the content of the log by this range, with the epochs and producers of the batches before it. It is synced then. */
export async function downloadInto(log: PartitionLog, archive: Archive, download: Download): Promise<void> {
  const { startOffset } = download;
  await log.startAt(startOffset as Offset, await archive.historyAt(startOffset));
  await continueDownload(log, archive, download);
}

/** Appends the batches after the end of the log, which has the earlier ones. If an object fails, the log has all batches before it. */
export async function continueDownload(
  log: PartitionLog,
  archive: Archive,
  download: Omit<Download, 'startOffset'>,
): Promise<void> {
  const { endOffset, clock } = download;
  for await (const { chunk, arrivedMs } of chunksOf(archive, { ...download, startOffset: log.endOffset })) {
    let from = 0;
    let to = 0;
    forEachBatch(chunk, (at, size) => {
      if (batchEndOffset(chunk, at) <= log.endOffset) from = at + size;
      if (batchEndOffset(chunk, at) <= endOffset) to = at + size;
    });
    if (to <= from) continue;
    const batches = chunk.subarray(from, to);
    const nowMs = clock.wallMs();
    const outcome = log.append(batches, { origin: 'replica', leaderEpoch: -1 as LeaderEpoch, nowMs, arrivedMs });
    if (outcome.kind === 'refused') throw new Error(outcome.message);
    download.copied?.(batches);
    if (log.describe().pendingBytes >= aheadOf(download) * batches.length) await log.sync();
  }
  await log.sync();
  if (log.endOffset !== endOffset)
    throw new Error(`the copy of ${archive.location.folder} ends at offset ${log.endOffset} instead of ${endOffset}`);
  log.noteHighWatermark(endOffset as Offset);
}

interface Downloaded {
  readonly chunk: Uint8Array;
  readonly arrivedMs?: number;
}

/** The chunks of the range in order, downloaded ahead. Each error is thrown when its turn comes. */
async function* chunksOf(archive: Archive, download: Download): AsyncGenerator<Downloaded> {
  const { startOffset, endOffset } = download;
  const entries = archive.chunks(startOffset);
  const ahead: Promise<Downloaded>[] = [];
  for (let isListed = startOffset >= endOffset; ;) {
    while (!isListed && ahead.length < aheadOf(download)) {
      const entry = entries.next();
      const batches = entry.then(async (next) =>
        next.done === true
          ? { chunk: new Uint8Array(0) }
          : { chunk: await archive.batches(...next.value), arrivedMs: arrivalOf(next.value[0]) },
      );
      batches.catch(() => undefined);
      ahead.push(batches);
      isListed = await entry.then(
        (next) => next.done === true || next.value[1].endOffset >= endOffset,
        () => true,
      );
    }
    const first = ahead.shift();
    if (first === undefined) return;
    yield await first;
  }
}

function aheadOf({ chunksAhead }: Pick<Download, 'chunksAhead'>): number {
  return chunksAhead?.() ?? copiedChunksMax;
}
