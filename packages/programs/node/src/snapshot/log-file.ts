/** Reads a file of record batches without a node: records that a replica has set aside, or a segment. */
import { open } from 'node:fs/promises';
import type { Compression } from '@ottla/base';
import { createNodeCompression, nodeCrc32c } from '@ottla/platform-node';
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
  readControlBatch,
  readRecords,
  storedBatchRules,
  validateBatch,
} from '@ottla/record-batch';

interface FileRecords {
  readonly records: readonly BatchRecord[];
  /** `open`: the file ends before the marker of their transaction. */
  readonly transaction: 'none' | 'commit' | 'abort' | 'open';
}

/**
 * Yields the records of each batch. At invalid bytes it throws, after all records before them. It continues after a batch whose records
 * cannot be read, and throws at the end of the file.
 */
export async function* readLogFile(path: string): AsyncGenerator<FileRecords, void> {
  const compression = createNodeCompression();
  const markers = await markersOf(path);
  const problems: string[] = [];
  for await (const batch of batchesOf(path)) {
    if (typeof batch === 'string') {
      problems.push(batch);
      break;
    }
    const ahead = markers.get(batchProducerId(batch, 0));
    if (batchIsControl(batch, 0)) ahead?.pop();
    else {
      const transaction = batchIsTransactional(batch, 0) ? (ahead?.at(-1) ?? 'open') : 'none';
      const records = recordsOf(batch, compression);
      if (typeof records === 'string') problems.push(records);
      else yield { records, transaction };
    }
  }
  if (problems.length > 0) throw Object.assign(new Error(problems.join('\n')), { code: 'invalidFile' });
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
async function markersOf(path: string): Promise<Map<number, ('commit' | 'abort')[]>> {
  const markers = new Map<number, ('commit' | 'abort')[]>();
  for await (const batch of batchesOf(path)) {
    if (typeof batch === 'string' || !batchIsControl(batch, 0)) continue;
    const own = markers.get(batchProducerId(batch, 0)) ?? [];
    // Compaction empties a marker whose transaction has no records left.
    own.push(batch.length > batchHeaderBytes && readControlBatch(batch, 0).kind === 'commit' ? 'commit' : 'abort');
    markers.set(batchProducerId(batch, 0), own);
  }
  for (const own of markers.values()) own.reverse();
  return markers;
}

/** Ends with a message if the rest of the file is no valid batch. */
async function* batchesOf(path: string): AsyncGenerator<Uint8Array | string, void> {
  const rules = storedBatchRules(nodeCrc32c);
  const file = await open(path);
  const read = async (at: number, bytes: number): Promise<Uint8Array> =>
    (await file.read(new Uint8Array(bytes), 0, bytes, at)).buffer;
  try {
    const { size } = await file.stat();
    for (let at = 0; at < size; ) {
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
