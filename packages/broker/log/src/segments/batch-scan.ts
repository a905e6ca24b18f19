/**
 * Reads the batches of a segment file in chunks. The buffer is reused for the next chunk, so the visitor must not keep
 * the bytes. This scan only checks that a batch is complete; the visitor checks everything else.
 */
import type { FileHandle } from '@ottla/base';
import {
  batchHeaderBytes,
  batchIsImpossible,
  batchPrefixBytes,
  batchSizeBytes,
  wholeBatchBytes,
} from '@ottla/record-batch';
import { SCAN_CHUNK_BYTES, STORED_BATCH_BYTES_MAX } from '../limits.ts';

/** A complete batch in the buffer, with its position in the file. */
export interface ScannedBatch {
  readonly bytes: Uint8Array;
  /** The position in `bytes`. */
  readonly at: number;
  readonly sizeBytes: number;
  /** The position in the file. */
  readonly position: number;
}

/** Where the scan ended: at the end of its range, before an incomplete batch, or where the visitor stopped it. */
export interface ScanEnd {
  readonly position: number;
  readonly reason: 'end' | 'partial' | 'impossible' | 'stopped';
}

/**
 * Visits complete batches from `from` until `to`. The visitor returns whether to continue. The batch at which it stops
 * does not count as visited. `pause` is awaited between two reads, and returns whether to continue.
 */
export async function scanBatches(
  file: FileHandle,
  range: { readonly from: number; readonly to: number },
  visit: (batch: ScannedBatch) => boolean,
  pause?: () => Promise<boolean>,
): Promise<ScanEnd> {
  let position = range.from;
  let buffer = new Uint8Array(Math.min(SCAN_CHUNK_BYTES, Math.max(0, range.to - range.from)));
  while (position < range.to) {
    if (pause !== undefined && position > range.from && !(await pause())) return { position, reason: 'stopped' };
    const want = Math.min(buffer.length, range.to - position);
    const got = await file.read(buffer.subarray(0, want), position);
    const walked = walk(buffer.subarray(0, got), position, visit);
    position += walked.bytes;
    if (walked.stopped) return { position, reason: 'stopped' };
    if (walked.bytes > 0 && got === want) continue;
    const size = stateOfRest(buffer.subarray(walked.bytes, got));
    if (size === batchIsImpossible) return { position, reason: 'impossible' };
    if (got < want || size > range.to - position || want === range.to - position)
      return { position, reason: 'partial' };
    buffer = new Uint8Array(Math.max(size, buffer.length));
  }
  return { position, reason: 'end' };
}

function walk(
  bytes: Uint8Array,
  position: number,
  visit: (batch: ScannedBatch) => boolean,
): { readonly bytes: number; readonly stopped: boolean } {
  let at = 0;
  for (let size = wholeBatchBytes(bytes, 0, bytes.length); size > 0; size = wholeBatchBytes(bytes, at, bytes.length)) {
    if (!visit({ bytes, at, sizeBytes: size, position: position + at })) return { bytes: at, stopped: true };
    at += size;
  }
  return { bytes: at, stopped: false };
}

/** The size of the batch that begins here; 0 if not even its size field is there, or `batchIsImpossible`. */
function stateOfRest(bytes: Uint8Array): number {
  if (bytes.length < batchPrefixBytes) return 0;
  const size = batchSizeBytes(bytes, 0);
  return size < batchHeaderBytes || size > STORED_BATCH_BYTES_MAX ? batchIsImpossible : size;
}
