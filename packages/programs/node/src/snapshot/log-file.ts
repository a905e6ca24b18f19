/** Reads a file of record batches without a node: records that a replica has set aside, or a segment. */
import { open } from 'node:fs/promises';
import { resolve, sep } from 'node:path';
import { type Compression, messageOf, silentLogger } from '@ottla/base';
import { journaledBytes } from '@ottla/log';
import { createNodeCompression, createNodeFileSystem, nodeCrc32c } from '@ottla/platform-node';
import {
  type BatchRecord,
  batchBaseOffset,
  batchEndOffset,
  batchHeaderBytes,
  batchIsControl,
  batchIsTransactional,
  batchProducerId,
  batchSizeBytes,
  RecordBatchError,
  readControlKind,
  readRecords,
  storedBatchRules,
  validateBatch,
} from '@ottla/record-batch';

interface FileRecords {
  readonly records: readonly BatchRecord[];
  /** `open`: the file ends before the marker of their transaction. */
  readonly transaction: 'none' | 'commit' | 'abort' | 'open';
}

/** Bytes of a segment that are in the journal. After a crash, the file may lack them. */
interface Patch {
  readonly position: number;
  readonly bytes: Uint8Array;
}

/**
 * Yields the records of each batch. At invalid bytes it throws, after all records before them. It continues after a batch whose records
 * cannot be read, and throws at the end of the file. For a segment in a data directory, it includes the records that are only in the journal.
 */
export async function* readLogFile(path: string): AsyncGenerator<FileRecords, void> {
  const compression = createNodeCompression();
  const problems: string[] = [];
  const patches = await patchesOf(path).catch((error: unknown) => {
    problems.push(
      `the last records of ${path} may be missing, because the journal cannot be read: ${messageOf(error)}`,
    );
    return [];
  });
  const markers = await markersOf(path, patches);
  for await (const batch of batchesOf(path, patches)) {
    if (typeof batch === 'string') {
      problems.push(batch);
      break;
    }
    const laterMarkers = markers.get(batchProducerId(batch, 0));
    if (batchIsControl(batch, 0)) laterMarkers?.pop();
    else {
      const transaction = batchIsTransactional(batch, 0) ? (laterMarkers?.at(-1) ?? 'open') : 'none';
      const records = recordsOf(batch, compression);
      if (typeof records === 'string') problems.push(records);
      else yield { records, transaction };
    }
  }
  if (problems.length > 0) throw Object.assign(new Error(problems.join('\n')), { code: 'invalidFile' });
}

/** A segment is `TOPIC_ID/PARTITION/OFFSET.log` below the directory that has the journal. */
async function patchesOf(path: string): Promise<Patch[]> {
  const ports = { files: createNodeFileSystem(), crc32c: nodeCrc32c, logger: silentLogger };
  const name = resolve(path).split(sep).slice(-3).join('/');
  const runs = await journaledBytes(ports, resolve(path, '../../..'), name);
  return runs.map(({ position, chunks }) => ({ position, bytes: Buffer.concat(chunks) }));
}

/** Applies the patches to bytes that were read at the position `at`. */
function patched(read: Uint8Array, at: number, patches: readonly Patch[]): Uint8Array {
  for (const { position, bytes } of patches) {
    const from = Math.max(at, position);
    const to = Math.min(at + read.length, position + bytes.length);
    if (from < to) read.set(bytes.subarray(from - position, to - position), from - at);
  }
  return read;
}

/** The records, or why they cannot be read. */
function recordsOf(batch: Uint8Array, compression: Compression): BatchRecord[] | string {
  try {
    return [...readRecords(batch, 0, { compression })];
  } catch (error) {
    if (!(error instanceof RecordBatchError)) throw error;
    return `skipped the batch at offsets ${batchBaseOffset(batch, 0)} to ${batchEndOffset(batch, 0) - 1}. ${error.message}`;
  }
}

/** The markers of each producer, the last one first. */
async function markersOf(path: string, patches: readonly Patch[]): Promise<Map<number, ('commit' | 'abort')[]>> {
  const markers = new Map<number, ('commit' | 'abort')[]>();
  for await (const batch of batchesOf(path, patches)) {
    if (typeof batch === 'string' || !batchIsControl(batch, 0)) continue;
    const own = markers.getOrInsert(batchProducerId(batch, 0), []);
    own.push(readControlKind(batch, 0) === 'commit' ? 'commit' : 'abort');
  }
  for (const own of markers.values()) own.reverse();
  return markers;
}

/** Ends with a message if the rest of the file is no valid batch. */
async function* batchesOf(path: string, patches: readonly Patch[]): AsyncGenerator<Uint8Array | string, void> {
  const rules = storedBatchRules(nodeCrc32c);
  const file = await open(path);
  const read = async (at: number, bytes: number): Promise<Uint8Array> =>
    patched((await file.read(new Uint8Array(bytes), 0, bytes, at)).buffer, at, patches);
  try {
    const size = Math.max((await file.stat()).size, ...patches.map(({ position, bytes }) => position + bytes.length));
    for (let at = 0; at < size;) {
      const bytes = batchSizeBytes(await read(at, batchHeaderBytes), 0);
      const batch = bytes >= batchHeaderBytes && at + bytes <= size ? await read(at, bytes) : undefined;
      if (batch === undefined || validateBatch(batch, 0, bytes, rules) !== undefined) {
        yield `${path} has no valid batch at byte ${at} of ${size}; it is damaged there, or is no .log file of a partition`;
        return;
      }
      yield batch;
      at += bytes;
    }
  } finally {
    await file.close();
  }
}
