/** The rate at which the disk takes appended bytes, with a sync after each write. */
import { closeSync, fdatasyncSync, openSync, writeSync } from 'node:fs';
import { join } from 'node:path';
import { makeFolder, removeFolder } from '../lib/cleanup.ts';

const durationMs = 400;

/** In MB/s, for one file. */
export function syncedRate(bytesPerSync: number): number {
  const folder = makeFolder('disk');
  const file = openSync(join(folder, 'appended'), 'w');
  const bytes = Buffer.alloc(bytesPerSync, 1);
  const started = performance.now();
  let written = 0;
  while (performance.now() - started < durationMs) {
    written += writeSync(file, bytes);
    fdatasyncSync(file);
  }
  const rate = written / 1e3 / (performance.now() - started);
  closeSync(file);
  removeFolder(folder);
  return rate;
}
