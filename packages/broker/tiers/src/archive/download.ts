/** Fills a log from an archive. */
import type { Clock, LeaderEpoch, Offset } from '@ottla/base';
import type { PartitionLog } from '@ottla/log';
import { batchEndOffset, forEachBatch } from '@ottla/record-batch';
import { copiedChunksMax } from '../limits.ts';
import type { Archive } from './archive.ts';

export interface Download {
  /** The beginning or the end of a segment. */
  readonly startOffset: number;
  /** The end of a batch. */
  readonly endOffset: number;
  readonly clock: Clock;
  /** Gets the batches of each append. */
  readonly copied?: (batches: Uint8Array) => void;
}

/** Replaces the content of the log by this range, with the epochs and producers of the batches before it. It is synced then. */
export async function downloadInto(log: PartitionLog, archive: Archive, download: Download): Promise<void> {
  const { startOffset, endOffset, clock } = download;
  await log.startAt(startOffset as Offset, await archive.historyAt(startOffset));
  const ahead: Promise<Uint8Array>[] = [];
  const appendNext = async (): Promise<void> => {
    const chunk = (await ahead.shift()) ?? new Uint8Array(0);
    let length = 0;
    forEachBatch(chunk, (at, size) => {
      if (batchEndOffset(chunk, at) <= endOffset) length = at + size;
    });
    if (length === 0) return;
    const batches = chunk.subarray(0, length);
    const outcome = log.append(batches, { origin: 'replica', leaderEpoch: -1 as LeaderEpoch, nowMs: clock.wallMs() });
    if (outcome.kind === 'refused') throw new Error(outcome.message);
    download.copied?.(batches);
    if (log.pendingBytes >= copiedChunksMax * length) await log.sync();
  };
  if (startOffset < endOffset)
    for await (const [segment, chunk] of archive.chunks(startOffset)) {
      const batches = archive.batches(segment, chunk);
      // Its error is thrown when its turn comes.
      batches.catch(() => undefined);
      if (ahead.push(batches) === copiedChunksMax) await appendNext();
      if (chunk.endOffset >= endOffset) break;
    }
  while (ahead.length > 0) await appendNext();
  await log.sync();
  if (log.endOffset !== endOffset)
    throw new Error(`the copy of ${archive.place.folder} ends at offset ${log.endOffset} instead of ${endOffset}`);
  log.noteHighWatermark(endOffset as Offset);
}
