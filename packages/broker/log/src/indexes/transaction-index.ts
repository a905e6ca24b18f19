/**
 * The aborted transactions of a segment. For the active segment they are in memory. For the others they are in a row
 * file, which is loaded when a reader needs it.
 */

import type { LogCore } from '../log-core.ts';
import type { AbortedTransaction } from '../reading/read-outcome.ts';
import { removeIfPresent, replaceFile } from '../recovery/side-file.ts';
import { SegmentSuffix, segmentFile } from '../segments/paths.ts';
import type { Segment } from '../segments/segment.ts';
import { decodeRows, encodeRows } from './row-file.ts';
import { readIfPresent } from './segment-index.ts';

const width = 4;

function pathOf(core: LogCore, segment: Segment): string {
  return segmentFile(core.place.directory, segment, SegmentSuffix.transactions);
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
  for (const segment of core.segments.slice(core.segmentIndexOf(startOffset))) {
    if (segment.abortedCount === 0) continue;
    try {
      const listed = await abortedOf(core, segment);
      for (let at = firstEndingFrom(listed, startOffset); at < listed.length; at += 1) {
        const aborted = listed[at] as AbortedTransaction;
        if (aborted.startOffset < endOffset) found.push(aborted);
        if (aborted.lastStableOffset >= endOffset) return found;
      }
    } catch (error) {
      if (core.segments.includes(segment)) throw error;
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

/** The aborted transactions of a segment. Fails if the file has fewer entries than the partition file says. */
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
  if (aborted.length < segment.abortedCount)
    throw new Error(`${pathOf(core, segment)} is damaged; restore the partition from a replica`);
  // A truncation may have loaded and shortened the list meanwhile.
  segment.aborted ??= aborted;
  return segment.aborted;
}
