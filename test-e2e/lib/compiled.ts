/** A TypeScript program of a test as JavaScript, for a child process or a worker thread. It starts in a tenth of the time that tsx needs. */
import { basename } from 'node:path';
import { fileURLToPath } from 'node:url';
import { buildSync } from 'esbuild';
import { root } from './processes.ts';

/** Bundles the file with its relative imports; packages are loaded from their `dist/`. Returns the path of the result. */
export function compiled(source: URL): string {
  const outfile = `${root}.cache/compiled/${basename(source.pathname, '.ts')}.mjs`;
  buildSync({
    entryPoints: [fileURLToPath(source)],
    outfile,
    bundle: true,
    packages: 'external',
    platform: 'node',
    format: 'esm',
    target: 'node20',
    logLevel: 'error',
  });
  return outfile;
}
