/** Writes the folder `dist` of a package that users install: ES modules, CommonJS and types, from the compiled workspace. */
import { copyFileSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { isBuiltin } from 'node:module';
import { isAbsolute, join } from 'node:path';
import { writeCommonJs } from './package-commonjs.mjs';
import { directImports } from './package-direct-imports.mjs';
import { writeTraces } from './package-traces.mjs';
import { writePackageTypes } from './package-types.mjs';
import { root } from './run.mjs';

/** `entryPoints` has rows of entry-points.mjs, and `manifest` is the package.json of the package. Returns whether it succeeded. */
export async function writeBundle(distribution, entryPoints, manifest) {
  const { build: bundle } = await import('esbuild');
  const lightEntries = Object.values(entryPoints)
    .filter(({ isLight }) => isLight)
    .map(({ module }) => join(root, 'packages', module));
  rmSync(distribution, { recursive: true, force: true });
  const { errors, metafile } = await bundle({
    entryPoints: Object.fromEntries(
      Object.entries(entryPoints).map(([name, { module }]) => [name, join(root, 'packages', module)]),
    ),
    outdir: distribution,
    bundle: true,
    splitting: true,
    platform: 'node',
    format: 'esm',
    target: 'node26',
    logLevel: 'error',
    metafile: true,
    inject: [join(root, 'scripts/package/module-url.mjs')],
    plugins: [
      { name: 'ours', setup: (build) => build.onResolve({ filter: /^[^./]/ }, leaveForeign) },
      directImports(lightEntries),
    ],
  });
  if (errors.length > 0 || !errorsKeepTheirNames(distribution) || !installsWhatItImports(metafile, manifest))
    return false;
  // A server sends such an entry to web pages. In the bundle, it would import a shared chunk.
  for (const [name, { module, isOneFile }] of Object.entries(entryPoints))
    if (isOneFile)
      await bundle({
        entryPoints: { [name]: join(root, 'packages', module) },
        outdir: distribution,
        bundle: true,
        format: 'esm',
        plugins: [{ name: 'used modules', setup: (build) => build.onResolve({ filter: /^\./ }, onlyIfUsed) }],
      });
  copyFileSync(join(root, 'scripts/package/grpc.cjs'), join(distribution, 'grpc.cjs'));
  await writePackageTypes(join(distribution, 'types'), entryPoints);
  await writeCommonJs(distribution, entryPoints, metafile);
  writeTraces(distribution, metafile);
  removeDocComments(distribution);
  return true;
}

/** esbuild keeps the comments of class members. A node would read 250 KB of comments at its start, and editors show those of the declarations. */
function removeDocComments(distribution) {
  for (const name of readdirSync(distribution).filter((file) => file.endsWith('.js'))) {
    const path = join(distribution, name);
    writeFileSync(path, readFileSync(path, 'utf8').replace(/^ +\/\*\*.*?\*\/\n/gms, ''));
  }
}

/** The names of errors are those of their classes. Two classes with one name would get a number in the bundle. */
function errorsKeepTheirNames(distribution) {
  const renamed = readdirSync(distribution)
    .filter((file) => file.endsWith('.js'))
    .flatMap((file) => readFileSync(join(distribution, file), 'utf8').match(/(?<=var )\w+Error\d+(?= = class)/g) ?? []);
  if (renamed.length > 0) console.error(`two classes of errors have one name: ${renamed.join(', ')}`);
  return renamed.length === 0;
}

/** The npm packages that the program imports must be dependencies of its package, because users do not install the workspace. */
function installsWhatItImports({ outputs }, manifest) {
  const declared = { ...manifest.dependencies, ...manifest.optionalDependencies, ...manifest.peerDependencies };
  const imported = Object.values(outputs)
    .flatMap(({ imports }) => imports.filter(({ external }) => external).map(({ path }) => path))
    .filter((path) => !isBuiltin(path) && !path.startsWith('.'))
    .map((path) => path.match(/^(@[^/]+\/)?[^/]+/)[0]);
  const missing = [...new Set(imported)].filter((name) => !(name in declared));
  if (missing.length > 0)
    console.error(`missing in the dependencies of the package ${manifest.name}: ${missing.join(', ')}`);
  return missing.length === 0;
}

/** Otherwise a web page would get the tables of all modules that an index exports. */
function onlyIfUsed({ path, resolveDir }) {
  return { path: join(resolveDir, path), sideEffects: false };
}

/** Packages of the workspace are bundled, all others are not. */
function leaveForeign({ path, kind }) {
  if (path === '@grpc/grpc-js') return { path: './grpc.cjs', external: true };
  const isOurs = kind === 'entry-point' || isAbsolute(path) || path.startsWith('@ottla/');
  return isOurs ? undefined : { path, external: true };
}
