/** Saves records to a file ("sets them aside") before a truncation removes them. Followers and a standby cluster's leaders both do this. */
import { type FileSystem, type Offset, releaseAll } from '@ottla/base';
import type { PartitionLog } from '@ottla/log';
import { setAsideReadBytes } from '../limits.ts';

type Chunks = readonly Uint8Array[];

/**
 * The batches of a range, whose memory is valid until the next ones are requested. `check` runs before each read, and throws to stop the
 * copy. The log must not change meanwhile.
 */
export async function* batchesOfRange(
  log: PartitionLog,
  range: { readonly startOffset: number; readonly endOffset: number },
  check: () => void,
): AsyncGenerator<Chunks> {
  if (log.writtenEndOffset < range.endOffset) await log.sync();
  const request = {
    endOffsetMax: range.endOffset as Offset,
    bytesMax: setAsideReadBytes,
    minOneBatch: true,
    readAhead: false,
  };
  for (let offset = range.startOffset as Offset; offset < range.endOffset;) {
    check();
    const read = await log.read({ ...request, startOffset: offset });
    if (read.kind === 'damaged') throw new Error(read.message);
    if (read.kind !== 'batches' || read.nextOffset <= offset) throw new Error(`offset ${offset} cannot be read`);
    try {
      yield read.chunks;
    } finally {
      releaseAll(read.bufferRefs);
    }
    offset = read.nextOffset;
  }
}

/** The file appears complete or not at all. The caller syncs its directory. */
export async function writeWhole(
  files: FileSystem,
  path: string,
  parts: AsyncIterable<Chunks> | Iterable<Chunks>,
): Promise<void> {
  const temporary = `${path}.tmp`;
  const removeTemporary = async (): Promise<void> => {
    if ((await files.stat(temporary)) !== undefined) await files.remove(temporary);
  };
  await removeTemporary();
  try {
    const file = await files.open(temporary, 'create');
    try {
      let position = 0;
      for await (const chunks of parts) {
        await file.write(chunks, position);
        for (const { length } of chunks) position += length;
      }
      await file.sync();
    } finally {
      await file.close();
    }
    await files.rename(temporary, path);
  } finally {
    await removeTemporary();
  }
}
