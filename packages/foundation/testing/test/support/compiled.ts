/** A TypeScript program of a test as JavaScript, for a child process or a worker thread. It starts in a tenth of the time that tsx needs. */
import { randomUUID } from 'node:crypto';
import { mkdirSync, renameSync, writeFileSync } from 'node:fs';
import { basename } from 'node:path';
import { fileURLToPath } from 'node:url';
import { buildSync } from 'esbuild';

const root = fileURLToPath(new URL('../../../../../', import.meta.url));
// As deep as test-e2e/support, whose files find the root of the repository from their own path.
// Not in .cache: if clones share it through a link, a program there would load the packages of another clone.
const outdir = `${root}test-e2e/dist`;
const done = new Set<string>();

/** Bundles the file with its relative imports; packages are loaded from their `dist/`. Returns the path of the result. */
export function compiled(source: URL): string {
  if (!done.has(source.href)) compile(source);
  done.add(source.href);
  return `${outdir}/${basename(source.pathname, '.ts')}.mjs`;
}

function compile(source: URL): void {
  const { outputFiles } = buildSync({
    entryPoints: [fileURLToPath(source)],
    outdir,
    outExtension: { '.js': '.mjs' },
    bundle: true,
    splitting: true,
    packages: 'external',
    platform: 'node',
    format: 'esm',
    target: 'node26',
    logLevel: 'error',
    write: false,
  });
  mkdirSync(outdir, { recursive: true });
  for (const { path, contents } of outputFiles) {
    // Another suite may be starting the same program.
    const partial = `${path}.${randomUUID()}`;
    writeFileSync(partial, contents);
    renameSync(partial, path);
  }
}
