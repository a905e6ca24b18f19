/** Uploads batches of a log to its archive in the bucket. The archive's segments are independent of the segment files of any replica. */
import { type Budget, type BufferRef, backgroundStep, type Offset, type Platform, releaseAll } from '@ottla/base';
import {
  type AbortedTransaction,
  findInBatch,
  HistoryScan,
  keyRowsOf,
  largestTimestamp,
  type PartitionLog,
  reportUnindexed,
} from '@ottla/log';
import { batchBaseOffset, batchEndOffset, batchIsControl, batchRecordCount, forEachBatch } from '@ottla/record-batch';
import { chunkBytesMax, chunkKeyRowsMax, decodedStepBytes, segmentsPerCommitMax, stepBytes } from '../limits.ts';
import type { Archive } from './archive.ts';
import { type ChunkEntry, producersRangeOf, type SegmentEntry } from './manifest.ts';
import { piecesOf } from './pieces.ts';

/** The upload memory is counted in shares. A full segment takes this many. */
export const segmentShares = 1024;

export interface Upload extends Pick<Platform, 'clock' | 'timers' | 'crc32c' | 'compression' | 'workerPool'> {
  readonly log: PartitionLog;
  /** If the archive ends below it, the upload continues here, and the caller reports the gap. It fails if any other record is gone. */
  readonly skipsTo: number;
  /** At most the high watermark. */
  readonly endOffset: number;
  /** Whether the last segment may be small. */
  readonly flushes: boolean;
  readonly segmentBytes: number;
  /** Whether the feature level has `SegmentEntry.arrivedMs`. */
  readonly storesArrivals: boolean;
  readonly memory: Budget;
  readonly newName: () => string;
  /** So far, compaction has removed records only because of newer ones below this offset. */
  readonly completeOffset: () => number;
}

/** The log has changed in a way that makes the upload useless. The next one begins with the new state. */
export class UploadOutdated extends Error {
  override readonly name = 'UploadOutdated';
}

/** Uploads the next segments, and returns the archive with them added. They are read one after another, and uploaded concurrently. */
export async function uploadSegments(archive: Archive, upload: Upload): Promise<Archive> {
  const { log, segmentBytes } = upload;
  const { bucket } = archive.location;
  const reader = new SegmentReader(archive, upload, await scanAfter(archive, log));
  const entries: SegmentEntry[] = [];
  const puts: Promise<void>[] = [];
  const failures: unknown[] = [];
  while (reader.nextOffset < upload.endOffset && entries.length < segmentsPerCommitMax && failures.length === 0) {
    const pendingBytes = log.sizeFrom(reader.nextOffset);
    if (!upload.flushes && pendingBytes < segmentBytes) break;
    const shares = Math.min(segmentShares, Math.ceil((2 * segmentShares * pendingBytes) / segmentBytes) + 8);
    const giveBack = await upload.memory.take(shares);
    try {
      const { entry, parts, bufferRefs, producers } = await reader.read((segmentBytes * shares) / segmentShares);
      const key = archive.keyOf('segments', entry.name);
      const stored = (isFinished: boolean): void => {
        if (isFinished) releaseAll(bufferRefs);
        bucket.remember(key, producersRangeOf(entry), producers);
      };
      entries.push(entry);
      puts.push(
        bucket
          .put(key, parts)
          .then(stored, (error: unknown) => void failures.push(error))
          .finally(giveBack),
      );
    } catch (error) {
      giveBack();
      failures.push(error);
    }
  }
  await Promise.all(puts);
  if (failures.length > 0) throw failures[0];
  const { segments, bytes, segmentCount, completeOffset, isCompacted } = archive.manifest;
  if (entries.length === 0) return archive;
  return archive.with({
    segments: [...segments, ...entries],
    endOffset: reader.nextOffset,
    bytes: entries.reduce((sum, { batchBytes }) => sum + batchBytes, bytes),
    segmentCount: segmentCount + entries.length,
    epochs: reader.scan.epochs.rows(),
    completeOffset: reader.hasGaps ? Math.max(completeOffset, upload.completeOffset()) : completeOffset,
    isCompacted: isCompacted || log.settings.compacted,
  });
}

/** Whether compaction has removed tombstones or markers that the archive does not have, although it may have the records before them. */
export function lacksTombstones(
  { manifest }: Archive,
  log: PartitionLog,
  endOffset: number = manifest.endOffset,
): boolean {
  return log.removedTombstonesEnd > Math.max(endOffset, manifest.removedTombstonesEnd);
}

/**
 * The state from which an upload continues. After a gap, the producers are forgotten: the missing records may have ended any transaction.
 */
async function scanAfter(archive: Archive, log: PartitionLog): Promise<HistoryScan> {
  const { endOffset, epochs } = archive.manifest;
  if (endOffset >= log.startOffset) return new HistoryScan(endOffset, await archive.historyToContinueAt(endOffset));
  return new HistoryScan(log.startOffset, { epochs, producers: { hasForgotten: true, producers: [] } });
}

interface ReadSegment {
  readonly entry: SegmentEntry;
  readonly parts: readonly Uint8Array[];
  readonly bufferRefs: readonly BufferRef[];
  readonly producers: object;
}

class SegmentReader {
  readonly scan: HistoryScan;
  nextOffset: number;
  hasGaps = false;
  readonly #archive: Archive;
  readonly #upload: Upload;

  constructor(archive: Archive, upload: Upload, scan: HistoryScan) {
    this.#archive = archive;
    this.#upload = upload;
    this.scan = scan;
    this.nextOffset = archive.manifest.endOffset;
  }

  async read(bytesMax: number): Promise<ReadSegment> {
    const { log, clock, newName } = this.#upload;
    const { bucket } = this.#archive.location;
    const startOffset = this.nextOffset;
    const chunks: ChunkEntry[] = [];
    const found: Found = { parts: [], bufferRefs: [], aborted: [], keyParts: [], keyBytes: 0 };
    let batchBytes = 0;
    while (batchBytes + found.keyBytes < bytesMax && this.nextOffset < this.#upload.endOffset) {
      const firstPart = found.parts.length;
      const chunk = await this.#readChunk(batchBytes, found);
      const hasKeys = log.settings.indexesKeys === true && log.settings.tiers !== undefined;
      chunks.push(hasKeys ? await this.#withKeys(chunk, found.parts.slice(firstPart), found) : chunk);
      batchBytes += chunk.length;
    }
    if (lacksTombstones(this.#archive, log, startOffset)) throw new UploadOutdated('compaction has removed tombstones');
    const [endOffset, uploadedAtMs] = [this.nextOffset, clock.wallMs()];
    const { producers } = this.scan.history(uploadedAtMs - log.settings.producerIdExpirationMs);
    const [index, states] = [bucket.encode({ chunks, aborted: found.aborted }), bucket.encode(producers)];
    const entry = {
      ...{ name: newName(), startOffset, endOffset, uploadedAtMs },
      arrivedMs: this.#upload.storesArrivals ? log.arrivedByMs((endOffset - 1) as Offset) : undefined,
      maxTimestampMs: Math.max(...chunks.map((chunk) => chunk.maxTimestampMs)),
      abortedOffset: found.aborted.reduce((lowest, one) => Math.min(lowest, one.startOffset), endOffset),
      openOffset: this.scan.producers.firstOpenTransaction ?? endOffset,
      ...{ batchBytes, indexBytes: index.length, producerBytes: states.length },
      keyBytes: found.keyBytes === 0 ? undefined : found.keyBytes,
    };
    return {
      entry,
      parts: [...found.parts, ...found.keyParts, index, states],
      bufferRefs: found.bufferRefs,
      producers,
    };
  }

  /** Adds the chunk's rows of the index by key, so that a new replica can build that index without downloading the records. */
  async #withKeys(chunk: ChunkEntry, batches: readonly Uint8Array[], found: Found): Promise<ChunkEntry> {
    const bounds = { startOffset: chunk.startOffset, rowsMax: chunkKeyRowsMax };
    const { rows, endOffset, unreadable } = await keyRowsOf(this.#upload, batches, bounds);
    reportUnindexed(this.#upload.log, batches, unreadable);
    if (endOffset < chunk.endOffset) return chunk;
    const keys = { position: found.keyBytes, length: rows.length, crc: this.#upload.crc32c(rows) };
    found.keyParts.push(rows);
    found.keyBytes += rows.length;
    return { ...chunk, keys };
  }

  async #readChunk(position: number, found: Found): Promise<ChunkEntry> {
    const { log, clock, crc32c, segmentBytes, endOffset } = this.#upload;
    const bytesMax = Math.min(chunkBytesMax, Math.ceil(segmentBytes / 4));
    const chunk = { startOffset: this.nextOffset, maxTimestampMs: -1, position, length: 0, crc: 0 };
    while (chunk.length < bytesMax / 2 && this.nextOffset < endOffset) {
      const startOffset = Math.max(this.nextOffset, this.#upload.skipsTo) as Offset;
      const range = { startOffset, endOffsetMax: endOffset as Offset, bytesMax: bytesMax - chunk.length };
      const read = await log.read({ ...range, minOneBatch: true, readAhead: false });
      if (read.kind === 'damaged') throw new Error(read.message);
      if (read.kind === 'outOfRange' || read.bytes === 0) throw new UploadOutdated(`offset ${startOffset} was removed`);
      const nowMs = clock.wallMs();
      const lacksTimes = startOffset < log.describe().recordTimesFrom;
      const pieceBytes = lacksTimes ? decodedStepBytes : stepBytes;
      // Yield by bytes, and not after each chunk: the tail cache has a chunk for each append, however small.
      let sinceStep = Infinity;
      for (const bytes of read.chunks.flatMap((whole) => piecesOf(whole, pieceBytes))) {
        if (sinceStep >= pieceBytes) {
          await backgroundStep(this.#upload);
          sinceStep = 0;
        }
        sinceStep += bytes.length;
        if (lacksTimes)
          chunk.maxTimestampMs = Math.max(chunk.maxTimestampMs, await largestRecordTime(this.#upload, bytes));
        forEachBatch(bytes, (at) => {
          const [baseOffset, batchEnd] = [batchBaseOffset(bytes, at), batchEndOffset(bytes, at)];
          this.hasGaps ||= batchRecordCount(bytes, at) < batchEnd - Math.min(baseOffset, this.nextOffset);
          this.nextOffset = batchEnd;
          if (!batchIsControl(bytes, at))
            chunk.maxTimestampMs = Math.max(chunk.maxTimestampMs, largestTimestamp(bytes, at));
          const aborted = this.scan.note(bytes, at, nowMs);
          if (aborted !== undefined) found.aborted.push(aborted);
        });
        chunk.crc = crc32c(bytes, chunk.crc);
      }
      for (const bytes of read.chunks) found.parts.push(bytes);
      chunk.length += read.bytes;
      for (const bufferRef of read.bufferRefs) found.bufferRefs.push(bufferRef);
    }
    return { ...chunk, endOffset: this.nextOffset };
  }
}

/**
 * Decodes the records for their largest timestamp. Batch headers from earlier releases may be wrong, and retention deletes the last copy.
 */
async function largestRecordTime(upload: Upload, bytes: Uint8Array): Promise<number> {
  const batches: Uint8Array[] = [];
  forEachBatch(bytes, (at, size) => {
    if (!batchIsControl(bytes, at)) batches.push(bytes.subarray(at, at + size));
  });
  let largest = -1;
  for (const batch of batches) {
    const found = await findInBatch(upload, batch, { startOffset: 0, endOffset: Number.MAX_SAFE_INTEGER });
    largest = Math.max(largest, found?.timestampMs ?? -1);
  }
  return largest;
}

interface Found {
  readonly parts: Uint8Array[];
  readonly bufferRefs: BufferRef[];
  readonly aborted: AbortedTransaction[];
  readonly keyParts: Uint8Array[];
  keyBytes: number;
}
