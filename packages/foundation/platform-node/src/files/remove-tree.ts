/** Removes a directory call by call. Node's recursive `rm` puts the calls for all entries into the thread pool at once. */
import fsPromises from 'node:fs/promises';
import { forEachParallel } from '@ottla/base';
import { removalsAtOnceMax } from '../limits.ts';
import { fileScheduler } from './file-scheduler.ts';

/** Links are removed, and never followed. A missing path is no error. */
export async function removeTree(path: string): Promise<void> {
  try {
    const found = await fileScheduler.run('names', () => fsPromises.lstat(path));
    if (found.isDirectory()) await removeEntries(path, removalsAtOnceMax);
  } catch {
    // Node's function handles entries that vanish and the read-only files of Windows, and reports every other error.
  }
  await fileScheduler.run('names', () => fsPromises.rm(path, { recursive: true, force: true }));
}

async function removeEntries(directory: string, parallel: number): Promise<void> {
  const entries = await fileScheduler.run('names', () => fsPromises.readdir(directory, { withFileTypes: true }));
  await forEachParallel(entries, parallel, async (entry) => {
    const path = `${directory}/${entry.name}`;
    if (entry.isDirectory()) await removeEntries(path, 1);
    await fileScheduler.run('names', () => (entry.isDirectory() ? fsPromises.rmdir(path) : fsPromises.unlink(path)));
  });
}
