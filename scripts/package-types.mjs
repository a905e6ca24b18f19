/**
 * Writes the types of a package for users: the declarations that its entries need, one directory for each package of
 * the workspace, with the names of these packages replaced by paths. So one installed package has all types, for every
 * module resolution. Imports bypass the indexes, each of which would bring all declarations of its package.
 *
 * API Extractor's rollup cannot replace this. It has one entry, so a class with private fields would be a different type in each import.
 */
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join, relative, sep } from 'node:path';
import { fileOf, withDirectImports } from './package-direct-imports.mjs';
import { root } from './run.mjs';

const specifierPattern = /(from |import\(|import )(['"])((?:(?!\2).)+)\2/g;

export async function writePackageTypes(target, entryPoints) {
  const entries = Object.values(entryPoints).filter(({ name }) => name !== undefined);
  const waiting = entries.map(({ module }) => join(root, 'packages', module.replace(/\.js$/, '.d.ts')));
  const written = new Set();
  for (let source = waiting.pop(); source !== undefined; source = waiting.pop()) {
    if (written.has(source)) continue;
    written.add(source);
    const from = destinationOf(source, target);
    const text = withDirectImports(source)
      .replace(/\n?\/\/# sourceMappingURL=.*\s*$/, '\n')
      .replace(specifierPattern, (whole, before, quote, specifier) => {
        const wanted = fileOf(specifier, source);
        if (wanted === undefined) return whole;
        waiting.push(wanted);
        const path = relative(dirname(from), destinationOf(wanted, target))
          .replaceAll(sep, '/')
          .replace(/\.d\.ts$/, '.js');
        return `${before}${quote}${path.startsWith('.') ? path : `./${path}`}${quote}`;
      });
    mkdirSync(dirname(from), { recursive: true });
    writeFileSync(from, text);
  }
}

/** `packages/sdk/producer/dist/options.d.ts` becomes `producer/options.d.ts`. */
function destinationOf(source, target) {
  const [, name, , ...rest] = relative(join(root, 'packages'), source).split(sep);
  return join(target, name, ...rest);
}
