/** The code that a program gets from the built package if it only produces. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { build, type Metafile } from 'esbuild';
import { expect, test } from 'vitest';

const root = fileURLToPath(new URL('../../../..', import.meta.url));

async function bundle(contents: string, minify = false) {
  const { metafile, outputFiles } = await build({
    stdin: { contents, resolveDir: root },
    absWorkingDir: root,
    outdir: 'unused',
    bundle: true,
    minify,
    splitting: true,
    write: false,
    metafile: true,
    platform: 'node',
    format: 'esm',
    logLevel: 'error',
  });
  return { inputs: metafile.inputs, text: outputFiles.map(({ text }) => text).join() };
}

function loadedWith(inputs: Metafile['inputs'], entry: string): Set<string> {
  const files = new Set([entry]);
  for (const file of files)
    for (const { path, kind } of inputs[file]?.imports ?? []) if (kind !== 'dynamic-import') files.add(path);
  return files;
}

/** The build names the source of each module in a comment. */
function packagesIn(files: Iterable<string>): string[] {
  const names = [...files].flatMap((file) => {
    if (file.includes('node_modules/yaml/')) return ['yaml'];
    return file.startsWith('dist/')
      ? (readFileSync(join(root, file), 'utf8').match(/(?<=^\/\/ packages\/sdk\/)[\w-]+/gm) ?? [])
      : [];
  });
  return [...new Set(names)].sort();
}

test('a bundle of ottla/producer has no code of the client, of profiles or of other parts', async () => {
  const { inputs, text } = await bundle("export { Producer } from 'ottla/producer';");

  expect(packagesIn(Object.keys(inputs))).toEqual(['client-core', 'producer']);
  expect(text.match(/function (platformOf|readProfile|sendHttp)\b/g)).toEqual(['function platformOf']);
});

test('a minified bundle of ottla/producer is no larger than that of 0.5.0', async () => {
  const { text } = await bundle("export { Producer } from 'ottla/producer';", true);

  expect(text.length).toBeLessThanOrEqual(728_823);
});

test.each([
  ['index', 1_000_000],
  ['client', 600_000],
])('dist/%s.js loads at most %i bytes of our code at its import, out of 5 MB', (entry, bytesMax) => {
  const textOf = (file: string): string => readFileSync(join(root, 'dist', file), 'utf8');
  const files = new Set([`${entry}.js`]);
  for (const file of files)
    for (const chunk of textOf(file).match(/(?<=(from|import) "\.\/)[\w-]+\.js/g) ?? []) files.add(chunk);

  expect(files.size).toBeGreaterThan(1);
  expect([...files].map(textOf).join('').length).toBeLessThan(bytesMax);
});

test('ottla/client loads no part before its use, and a producer loads no other part', async () => {
  const { inputs } = await bundle("export { connect } from 'ottla/client';");

  const atStart = loadedWith(inputs, '<stdin>');
  const lazy = [...atStart]
    .flatMap((file) => inputs[file]?.imports ?? [])
    .filter(({ kind }) => kind === 'dynamic-import');

  expect(packagesIn(atStart)).toEqual(['client', 'client-core']);
  expect(lazy.map(({ path }) => packagesIn(loadedWith(inputs, path)))).toContainEqual(['client-core', 'producer']);
});

test('ottla/schemas loads the libraries for Protobuf and patterns only when a schema needs them', async () => {
  const { inputs } = await bundle("export * from 'ottla/schemas';");
  const isLibrary = (file: string): boolean => /@bufbuild|re2js/.test(file);

  expect(Object.keys(inputs).some(isLibrary)).toBe(true);
  expect([...loadedWith(inputs, '<stdin>')].filter(isLibrary)).toEqual([]);
});
