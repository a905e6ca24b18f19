/**
 * Writes `dist/cjs`: the libraries of `dist/` as CommonJS, for module loaders that cannot `require` an ES module, such as Jest's. Node
 * itself loads the ES modules for both `import` and `require`. Each file is converted alone, so the entries share their classes.
 */
import { cpSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';

/** @param {import('esbuild').Metafile} metafile describes the files in `distribution` */
export async function writeCommonJs(distribution, entryPoints, { outputs }) {
  const { transform } = await import('esbuild');
  const target = join(distribution, 'cjs');
  mkdirSync(target);
  writeFileSync(join(target, 'package.json'), '{ "type": "commonjs" }\n');
  for (const name of ['types', 'grpc.cjs']) cpSync(join(distribution, name), join(target, name), { recursive: true });

  const importsOf = new Map(Object.entries(outputs).map(([path, { imports }]) => [basename(path), imports]));
  const libraries = Object.keys(entryPoints).filter((name) => name !== 'main');
  const files = new Set(libraries.map((name) => `${name}.js`));
  for (const file of files) {
    for (const { path, external } of importsOf.get(file)) if (!external) files.add(basename(path));
    const { code } = await transform(readFileSync(join(distribution, file), 'utf8'), {
      format: 'cjs',
      platform: 'node',
      target: 'node26',
      // This second copy of the code counts towards the installed size. Names stay and lines are short, for stack traces.
      minifyWhitespace: true,
      lineLimit: 120,
      supported: { 'dynamic-import': false },
      logOverride: { 'empty-import-meta': 'silent' },
    });
    writeFileSync(join(target, file), `'use strict';\n${code}`);
  }
}
