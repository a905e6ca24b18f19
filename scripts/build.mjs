/**
 * Compiles changed packages (`tsc -b`), then builds the package `ottla` in `dist/`: the command, the embedding API and
 * the SDKs as one program with few files, which halves the start time, and their types. npm packages are not included.
 */
import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { entryPoints } from '../packages/programs/cli/entry-points.mjs';
import { buildConsole } from './build-console.mjs';
import { markInstalled } from './installed-lock.mjs';
import { packageFolders } from './layers.mjs';
import { writeBundle } from './package-bundle.mjs';
import { compiler, compilerScript, root, run } from './run.mjs';

const distribution = join(root, 'dist');

/** Returns an exit code. */
export async function build() {
  const code = await run(compiler, ['-b', ...packageFolders], { quiet: true });
  if (code !== 0) return code;
  const manifest = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'));
  if (isStale() && !(await writeBundle(distribution, entryPoints, manifest))) return 1;
  await buildConsole(distribution);
  return 0;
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
  } else {
    // Otherwise the first `npm test` after `npm ci` would install everything again.
    if (process.env.npm_command === 'ci') markInstalled();
    process.exit(await build());
  }
}
