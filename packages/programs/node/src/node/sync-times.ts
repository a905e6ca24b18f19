import type { Clock, FileSystem } from '@ottla/base';
import { dataEntries } from './data-entries.ts';

const syncs = 10;
const bytesPerSync = 4096;

/** Writes and syncs a small file some times in a directory. Returns the milliseconds of each sync. */
export async function syncTimes(files: FileSystem, clock: Clock, directory: string): Promise<readonly number[]> {
  const path = `${directory}/${dataEntries.syncTimes}`;
  const file = await files.open(path, 'write');
  const times: number[] = [];
  try {
    for (let index = 0; index < syncs; index += 1) {
      const startMs = clock.monotonicMs();
      await file.write([new Uint8Array(bytesPerSync)], index * bytesPerSync);
      await file.sync();
      times.push(clock.monotonicMs() - startMs);
    }
  } finally {
    await file.close();
    await files.remove(path);
  }
  return times;
}
