/**
 * The aborted transactions of a segment. For the active segment they are in memory. For the others they are in a `.txnindex`
 * file, which is loaded when a reader needs it.
 */

import { messageOf } from '@ottla/base';
import { checkSegment } from '../damage/check-batches.ts';
import { damageOf, noteRebuilt } from '../damage/damage-file.ts';
import { SegmentSuffix, segmentFile } from '../files/paths.ts';
import { removeIfPresent, replaceFile } from '../files/side-file.ts';
import { decodeRows, encodeRows } from '../indexes/row-file.ts';
import { readIfPresent } from '../indexes/segment-index.ts';
import type { LogCore } from '../log-core.ts';
import type { AbortedTransaction } from '../outcomes/read-outcome.ts';
import { ProducerStates } from '../producers/producer-states.ts';
import { noteBatch } from '../segments/batch-facts.ts';
import { EpochCache } from '../segments/epoch-cache.ts';
import type { Segment } from '../segments/segment.ts';

/** The integers in a row of the file: producer id, start offset, marker offset and last stable offset. */
const width = 4;

function pathOf(core: LogCore, segment: Segment): string {
  return segmentFile(core.location.directory, segment, SegmentSuffix.transactions);
}

/**
 * Replaces the file; there are few aborted transactions. The caller must sync the directory before a checkpoint relies
 * on the new file. Until then, a crash may bring the old file back.
 */
export async function persistAborted(core: LogCore, segment: Segment): Promise<void> {
  const { files, crc32c } = core.shared.ports;
  const cells = (segment.aborted ?? []).flatMap((aborted) => [
    aborted.producerId,
    aborted.startOffset,
    aborted.markerOffset,
    aborted.lastStableOffset,
  ]);
  const block = encodeRows({ baseOffset: segment.baseOffset, crc32c }, { width, cells, covered: segment.sizeBytes });
  await replaceFile(files, pathOf(core, segment), [block]);
}

/** Removes the file of a segment without aborted transactions. */
export function removeAborted(core: LogCore, segment: Segment): Promise<void> {
  return removeIfPresent(core.shared.ports.files, pathOf(core, segment));
}

/** Aborted transactions that overlap the range from `startOffset` (inclusive) to `endOffset` (exclusive). */
export async function abortedBetween(
  core: LogCore,
  startOffset: number,
  endOffset: number,
): Promise<readonly AbortedTransaction[]> {
  const found: AbortedTransaction[] = [];
  for (const segment of core.segments.from(startOffset)) {
    if (segment.abortedCount === 0) continue;
    try {
      const listed = await abortedOf(core, segment);
      for (let at = firstEndingFrom(listed, startOffset); at < listed.length; at += 1) {
        const aborted = listed[at] as AbortedTransaction;
        if (aborted.startOffset < endOffset) found.push(aborted);
        if (aborted.lastStableOffset >= endOffset) return found;
      }
    } catch (error) {
      if (core.segments.has(segment)) throw error;
      // The segment was deleted or compacted meanwhile.
      return abortedBetween(core, startOffset, endOffset);
    }
  }
  return found;
}

/** The index of the first transaction whose marker is at or above an offset. The list has the order of the markers. */
function firstEndingFrom(listed: readonly AbortedTransaction[], offset: number): number {
  let low = 0;
  let high = listed.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if ((listed[middle]?.markerOffset ?? offset) < offset) low = middle + 1;
    else high = middle;
  }
  return low;
}

/** The aborted transactions of a segment. If the file has fewer entries than the partition file records, it is built again. */
export async function abortedOf(core: LogCore, segment: Segment): Promise<readonly AbortedTransaction[]> {
  if (segment.aborted !== undefined) return segment.aborted;
  const { files, crc32c } = core.shared.ports;
  const bytes = await readIfPresent(files, pathOf(core, segment));
  const { cells } = decodeRows(bytes, { baseOffset: segment.baseOffset, crc32c }, width);
  const aborted: AbortedTransaction[] = [];
  for (let at = 0; at < cells.length; at += width) {
    const [producerId = -1, startOffset = -1, markerOffset = -1, lastStableOffset = -1] = cells.subarray(
      at,
      at + width,
    );
    aborted.push({
      producerId,
      startOffset: startOffset as never,
      markerOffset: markerOffset as never,
      lastStableOffset: lastStableOffset as never,
    });
  }
  if (aborted.length < segment.abortedCount) return rebuilt(core, segment);
  // A truncation may have loaded and shortened the list meanwhile.
  segment.aborted ??= aborted;
  return segment.aborted;
}

/** Readers of one segment share a scan. */
const rebuilding = new WeakMap<Segment, Promise<readonly AbortedTransaction[]>>();

function rebuilt(core: LogCore, segment: Segment): Promise<readonly AbortedTransaction[]> {
  return rebuilding.getOrInsertComputed(segment, () =>
    rebuild(core, segment).finally(() => rebuilding.delete(segment)),
  );
}

async function rebuild(core: LogCore, segment: Segment): Promise<readonly AbortedTransaction[]> {
  const path = pathOf(core, segment);
  const canScan = segment.aborted === undefined && core.segments.has(segment) && damageOf(core) === undefined;
  const aborted = canScan ? await scanAborted(core, segment) : undefined;
  if (segment.aborted !== undefined) return segment.aborted;
  if (aborted === undefined) throw new Error(`${path} is damaged, and the segments cannot be read to build it again`);
  segment.aborted = aborted;
  segment.abortedCount = aborted.length;
  noteRebuilt(core, path);
  // Checkpoints write only the lists of open segments, so save this one here. Do not await it: the caller may hold the log's task queue.
  const persist = async (): Promise<void> => {
    if (core.status.state === 'open' && core.segments.has(segment) && segment.aborted === aborted)
      await persistAborted(core, segment);
  };
  if (segment.baseOffset < core.checkpoint.segment)
    core.tasks.run(persist).catch((error: unknown) => {
      core.shared.ports.logger.warn('index.not_saved', { baseOffset: segment.baseOffset, reason: messageOf(error) });
    });
  return aborted;
}

/**
 * Scans for a segment's aborted transactions, from the log's beginning, as they may begin in any earlier segment. One whose first batches
 * were deleted begins at its first remaining batch, which is all that a reader needs. Undefined if a segment is damaged or has changed
 * meanwhile.
 */
async function scanAborted(core: LogCore, segment: Segment): Promise<AbortedTransaction[] | undefined> {
  const states = { epochs: new EpochCache(), producers: new ProducerStates() };
  const position = { previousEnd: Number.POSITIVE_INFINITY, nowMs: core.shared.ports.clock.wallMs() };
  const { writtenBytes } = segment;
  const found: AbortedTransaction[] = [];
  for (const one of core.segments.all.slice(0, core.segments.all.indexOf(segment) + 1)) {
    const result = await checkSegment(core, one, ({ bytes, at }) => {
      const aborted = noteBatch(states, bytes, at, position);
      if (aborted !== undefined && one === segment) found.push(aborted);
      return undefined;
    });
    if (result !== 'whole') return undefined;
  }
  return segment.sizeBytes === writtenBytes ? found : undefined;
}
