/**
 * Compiles changed packages (`tsc -b`), then builds the package `ottla` in `dist/`: the command, the embedding API and
 * the SDKs as one program with few files, which halves the start time, and their types. npm packages are not included.
 */
import { copyFileSync, existsSync, readdirSync, readFileSync, rmSync, statSync } from 'node:fs';
import { isBuiltin } from 'node:module';
import { isAbsolute, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { entryPoints } from '../packages/programs/cli/entry-points.mjs';
import { buildConsole } from './build-console.mjs';
import { packageFolders } from './layers.mjs';
import { writeCommonJs } from './package-commonjs.mjs';
import { writePackageTypes } from './package-types.mjs';
import { compiler, compilerScript, root, run } from './run.mjs';

const distribution = join(root, 'dist');

/** Returns an exit code. */
export async function build() {
  const code = await run(compiler, ['-b', ...packageFolders], { quiet: true });
  if (code !== 0) return code;
  if (isStale() && (await bundleProgram()) !== 0) return 1;
  await buildConsole(distribution);
  return 0;
}

async function bundleProgram() {
  const { build: bundle } = await import('esbuild');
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
    target: 'node20',
    logLevel: 'error',
    metafile: true,
    inject: [join(root, 'scripts/package/module-url.mjs')],
    plugins: [{ name: 'ours', setup: (build) => build.onResolve({ filter: /^[^./]/ }, leaveForeign) }],
  });
  if (errors.length > 0 || !errorsKeepTheirNames() || !installsWhatItImports(metafile)) return 1;
  copyFileSync(join(root, 'scripts/package/grpc.cjs'), join(distribution, 'grpc.cjs'));
  await writePackageTypes(join(distribution, 'types'));
  await writeCommonJs(distribution, metafile);
  return 0;
}

/** The names of errors are those of their classes. Two classes with one name would get a number in the bundle. */
function errorsKeepTheirNames() {
  const renamed = readdirSync(distribution)
    .filter((file) => file.endsWith('.js'))
    .flatMap((file) => readFileSync(join(distribution, file), 'utf8').match(/(?<=var )\w+Error\d+(?= = class)/g) ?? []);
  if (renamed.length > 0) console.error(`two classes of errors have one name: ${renamed.join(', ')}`);
  return renamed.length === 0;
}

/** The npm packages that the program imports must be dependencies of the root, because `npm install` reads those. */
function installsWhatItImports({ outputs }) {
  const manifest = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'));
  const declared = { ...manifest.dependencies, ...manifest.optionalDependencies, ...manifest.peerDependencies };
  const imported = Object.values(outputs)
    .flatMap(({ imports }) => imports.filter(({ external }) => external).map(({ path }) => path))
    .filter((path) => !isBuiltin(path) && !path.startsWith('.'))
    .map((path) => path.match(/^(@[^/]+\/)?[^/]+/)[0]);
  const missing = [...new Set(imported)].filter((name) => !(name in declared));
  if (missing.length > 0)
    console.error(`missing in the dependencies of the root's package.json: ${missing.join(', ')}`);
  return missing.length === 0;
}

/** Packages of the workspace are bundled, all others are not. */
function leaveForeign({ path, kind }) {
  if (path === '@grpc/grpc-js') return { path: './grpc.cjs', external: true };
  const isOurs = kind === 'entry-point' || isAbsolute(path) || path.startsWith('@ottla/');
  return isOurs ? undefined : { path, external: true };
}

/** Whether anything was compiled after the last build. */
function isStale() {
  const made = join(distribution, 'main.js');
  if (!existsSync(made)) return true;
  const { mtimeMs } = statSync(made);
  return [...buildRecords(), ...ownFiles()].some((path) => statSync(path).mtimeMs > mtimeMs);
}

/** The build script and its entry points: after a change of them, everything is built again. */
function ownFiles() {
  const names = readdirSync(join(root, 'scripts'), { recursive: true }).filter((name) => /^(build|package)/.test(name));
  return [...names.map((name) => join(root, 'scripts', name)), join(root, 'packages/programs/cli/entry-points.mjs')];
}

/** The file that the compiler writes after it has compiled a package. The console is no part of the program. */
function buildRecords() {
  const packages = join(root, 'packages');
  return readdirSync(packages).flatMap((group) =>
    readdirSync(join(packages, group))
      .filter((name) => name !== 'console')
      .map((name) => join(packages, group, name, 'dist/.tsbuildinfo'))
      .filter((path) => existsSync(path)),
  );
}

if (process.argv[1] === fileURLToPath(import.meta.url)) {
  // `npm install --omit=dev` in a clone runs this too, without a compiler. The installation must not fail then.
  if (process.env.npm_lifecycle_event === 'prepare' && !existsSync(compilerScript)) {
    console.error(
      'Ottla is not built: the compiler is a development dependency. Run `npm ci` without --omit=dev first.',
    );
  } else process.exit(await build());
}
