/**
 * Loaded into a node before its own code (`--import`, with `--expose-gc`). On SIGUSR2 it collects all garbage, and writes the bytes of
 * the remaining heap to the file in the query of its URL.
 */
import { renameSync, writeFileSync } from 'node:fs';
import { getHeapStatistics } from 'node:v8';

const file = new URL(import.meta.url).searchParams.get('file');

process.on('SIGUSR2', () => {
  // The first call may only finish a running collection, which keeps the objects that have died during it.
  globalThis.gc();
  globalThis.gc();
  writeFileSync(`${file}.tmp`, String(getHeapStatistics().used_heap_size));
  renameSync(`${file}.tmp`, file);
});
