/** Finds a record in an archive. The largest timestamps of pages, segments, chunks and batches decide which of them are read. */
import { findInBatch, type LogPorts, largestTimestamp, type TimestampedOffset } from '@ottla/log';
import {
  batchBaseOffset,
  batchEndOffset,
  batchIsControl,
  batchIsTransactional,
  batchProducerId,
  forEachBatch,
} from '@ottla/record-batch';
import type { Archive } from '../archive/archive.ts';
import type { ChunkEntry, PageEntry, SegmentEntry, Span } from '../archive/manifest.ts';
import type { RemoteReader } from './remote-reader.ts';

export interface Search {
  readonly startOffset: number;
  readonly endOffset: number;
  /** The first record with this timestamp or a later one. Undefined: the first one with the largest timestamp. */
  readonly timestampMs: number | undefined;
  readonly skipsAborted?: boolean;
  /** For the largest timestamp: the best record after the range. */
  readonly best?: TimestampedOffset | undefined;
}

type Ports = Pick<LogPorts, 'compression' | 'crc32c' | 'workerPool'>;

/**
 * Finds the first record at or after `timestampMs`, or without one the record with the largest timestamp. It descends through pages,
 * segments, chunks and batches, and skips those whose largest timestamp rules them out.
 */
export async function searchArchive(
  archive: Archive,
  reader: RemoteReader,
  ports: Ports,
  search: Search,
): Promise<TimestampedOffset | undefined> {
  const { startOffset, endOffset, timestampMs } = search;
  let { best } = search;
  const beats = (ms: number, offset: number): boolean =>
    best === undefined || ms > best.timestampMs || (ms === best.timestampMs && offset < best.offset);
  const mayHave = (span: Span): boolean =>
    timestampMs === undefined
      ? beats(span.maxTimestampMs, span.startOffset)
      : best === undefined && span.maxTimestampMs >= timestampMs;
  const visit = async <Part extends Span>(
    spans: readonly Part[],
    scan: (span: Part) => Promise<void>,
  ): Promise<void> => {
    const inRange = spans.filter((span) => span.endOffset > startOffset && span.startOffset < endOffset);
    if (timestampMs === undefined) inRange.sort((left, right) => right.maxTimestampMs - left.maxTimestampMs);
    for (const span of inRange) if (mayHave(span)) await scan(span);
  };
  const inChunk = async (segment: SegmentEntry, chunk: ChunkEntry): Promise<void> => {
    const { batches, aborted } = await reader.contentOf(archive, segment, chunk);
    await visit(batchesIn(batches), async ({ batch, startOffset: offset }) => {
      const producerId =
        search.skipsAborted === true && batchIsTransactional(batch, 0) ? batchProducerId(batch, 0) : -1;
      if (
        aborted.some((one) => one.producerId === producerId && one.startOffset <= offset && offset < one.markerOffset)
      )
        return;
      const found = await findInBatch(ports, batch, { startOffset, endOffset }, timestampMs);
      if (found !== undefined && beats(found.timestampMs, found.offset)) best = found;
    });
  };
  const inSegment = async (segment: SegmentEntry): Promise<void> =>
    visit((await archive.index(segment)).chunks, (chunk) => inChunk(segment, chunk));
  const { pages, segments } = archive.manifest;
  await visit<PageEntry | SegmentEntry>([...pages, ...segments], async (span) =>
    'batchBytes' in span ? inSegment(span) : visit(await archive.page(span), inSegment),
  );
  return best;
}

function batchesIn(bytes: Uint8Array): (Span & { readonly batch: Uint8Array })[] {
  const spans: ReturnType<typeof batchesIn> = [];
  forEachBatch(bytes, (at, size) => {
    const offsets = { startOffset: batchBaseOffset(bytes, at), endOffset: batchEndOffset(bytes, at) };
    if (!batchIsControl(bytes, at))
      spans.push({ ...offsets, maxTimestampMs: largestTimestamp(bytes, at), batch: bytes.subarray(at, at + size) });
  });
  return spans;
}
