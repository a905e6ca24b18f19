/**
 * Names the files that the package finds by a computed path, for the file tracers of Nitro and Next.js. They ship only what they can see.
 * A bundler must not see these files: it would fail on the native modules, also in a program that only connects to a node.
 *
 * So a chunk gets a function that is never called, and that imports `#traced/NAME`. The `imports` of the manifest map that name to a
 * list of the files. Under the `module` condition, which bundlers set and tracers do not, they map it to an empty file.
 */
import { appendFileSync, mkdirSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';

/** These are loaded by name at their first use. */
export const nativeCodecs = ['@node-rs/crc32', 'lz4-napi', 'snappy'];

/** These two packages compute the paths of their own binaries. Ottla uses koffi only on Linux. */
const processors = ['x64', 'arm64'];
const koffiBinaries = processors.flatMap((cpu) =>
  ['linux', 'musl'].map((libc) => `@koromix/koffi-linux-${cpu}/${libc}_${cpu}/koffi.node`),
);
const lmdbBinaries = processors.flatMap((cpu) =>
  ['linux', 'darwin', 'win32'].flatMap((system) =>
    ['index.js', 'node.napi.node', 'node.napi.glibc.node', 'node.napi.musl.node'].map(
      (file) => `@lmdb/lmdb-${system}-${cpu}/${file}`,
    ),
  ),
);

/** `user` is the module that computes the paths. */
const lists = {
  codecs: { user: 'platform-node/dist/compression/native-module.js', modules: nativeCodecs },
  koffi: { user: 'platform-node/dist/files/linux-calls.js', modules: ['koffi', ...koffiBinaries] },
  lmdb: { user: 'streams/dist/main.js', modules: lmdbBinaries },
  node: {
    user: 'node/dist/worker-entry.js',
    modules: ['../worker-main.js', '../http-main.js', 'pino'],
    folders: ['../console'],
  },
};

/** @param {import('esbuild').Metafile} metafile describes the files in `distribution` */
export function writeTraces(distribution, { outputs }) {
  mkdirSync(join(distribution, 'traced'));
  writeFileSync(join(distribution, 'traced/none.js'), 'export {};\n');
  for (const [name, { user, modules, folders = [] }] of Object.entries(lists)) {
    const has = ({ inputs }) => Object.keys(inputs).some((path) => path.endsWith(`/${user}`));
    const chunk = Object.keys(outputs).find((path) => has(outputs[path]));
    if (chunk === undefined) continue;
    writeFileSync(join(distribution, `traced/${name}.js`), listOf(modules, folders));
    appendFileSync(join(distribution, basename(chunk)), `void (() => import('#traced/${name}'));\n`);
  }
}

/** A machine has only its own binaries, hence the `try`. esbuild drops the `module` condition if it is given others, but it does not follow `createRequire`. */
function listOf(modules, folders) {
  return [
    '// For file tracers. This module is never loaded.',
    "import { readdirSync } from 'node:fs';",
    "import { createRequire } from 'node:module';",
    "import { dirname, join } from 'node:path';",
    "import { fileURLToPath } from 'node:url';",
    'const require = createRequire(import.meta.url);',
    ...modules.map((name) => `try { require('${name}'); } catch {}`),
    ...folders.map((name) => `readdirSync(join(dirname(fileURLToPath(import.meta.url)), '${name}'));`),
    '',
  ].join('\n');
}
