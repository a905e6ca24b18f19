/** An earlier version of Ottla, built once from the history of this repository with the installed npm packages. */
import { createHash } from 'node:crypto';
import { cpSync, existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { build, type Plugin } from 'esbuild';
import { root, runToEnd } from '../processes.ts';
import type { Found } from '../requirements.ts';

/** The releases, the oldest first: their highest feature level, whether their partitions can have several replicas, and whether they have Connect. */
export const releases = [
  { commit: 'bbe44b6b', level: 1, replicates: false, hasConnect: false },
  { commit: 'b5347022', level: 4, replicates: true, hasConnect: false },
  { commit: 'cf3e4661', level: 6, replicates: true, hasConnect: true },
  { commit: '82a4cde7', level: 9, replicates: true, hasConnect: true },
  { commit: 'd50174db', level: 10, replicates: true, hasConnect: true },
  { commit: 'a37aec40', level: 11, replicates: true, hasConnect: true },
  { commit: '135b1ef9', level: 12, replicates: true, hasConnect: true },
  { commit: '3e127945', level: 13, replicates: true, hasConnect: true },
  { commit: '4d33cff7', level: 14, replicates: true, hasConnect: true },
  { commit: 'fc8a85e4', level: 15, replicates: true, hasConnect: true },
] as const;

/** The file of the command `ottla`, which loads `dist/main.js`. */
const launcher = 'packages/programs/cli/bin/ottla.js';

/**
 * The file that Node runs as `ottla` of the last release, or the reason why there is none. `OTTLA_E2E_OLD_PROGRAM` can name another version. A shallow
 * clone has no earlier version.
 */
export async function findEarlierVersion(): Promise<Found<string>> {
  const given = process.env['OTTLA_E2E_OLD_PROGRAM'];
  return given === undefined ? findVersion(releases.at(-1)!.commit) : { found: given };
}

/** The file that Node runs as `ottla` for a commit, a tag or a branch, or the reason why there is none. */
export async function findVersion(revision: string): Promise<Found<string>> {
  const parsed = await runToEnd([
    'git',
    'rev-parse',
    '--verify',
    '--quiet',
    '--end-of-options',
    `${revision}^{commit}`,
  ]);
  if (parsed.code !== 0) return { missing: `the history of this clone has no commit ${revision}` };
  const id = parsed.stdout.trim();
  const folder = join(root, '.cache', 'versions', `${id.slice(0, 8)}-${hashOfDependencies()}`);
  // Written last.
  const program = join(folder, launcher);
  if (existsSync(program)) return { found: program };
  rmSync(folder, { recursive: true, force: true });
  mkdirSync(folder, { recursive: true });
  const unpack = ['sh', '-c', 'git archive "$0" packages | tar -x -C "$1" --exclude test', id, folder];
  const { code, stderr } = await runToEnd(unpack);
  if (code !== 0) throw new Error(`the commit ${revision} could not be unpacked: ${stderr}`);
  await installMissing(folder);
  await bundle(folder);
  // Linters would find the sources.
  rmSync(join(folder, 'packages'), { recursive: true });
  cpSync(join(root, launcher), program);
  return { found: program };
}

/** A build borrows the npm packages of the present version, so it must be repeated when that version drops one. */
function hashOfDependencies(): string {
  const { dependencies = {} } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8')) as Manifest;
  return createHash('sha256').update(Object.keys(dependencies).join()).digest('hex').slice(0, 4);
}

/** Installs the npm packages that this version needs and the present one does not have. */
async function installMissing(folder: string): Promise<void> {
  const manifests = [...manifestsOf(join(folder, 'packages')).values()];
  const own = new Set(manifests.map(({ name }) => name));
  const { packages } = JSON.parse(readFileSync(join(root, 'package-lock.json'), 'utf8')) as { packages: object };
  const missing = manifests
    .flatMap(({ dependencies, peerDependencies }) => Object.entries({ ...dependencies, ...peerDependencies }))
    .filter(([name]) => !own.has(name) && !(`node_modules/${name}` in packages))
    .map(([name, range]) => `${name}@${range}`);
  writeFileSync(join(folder, 'package.json'), '{ "type": "module" }\n');
  if (missing.length === 0) return;
  const { code, stderr } = await runToEnd(['npm', 'install', '--prefix', folder, '--ignore-scripts', ...missing]);
  if (code !== 0) throw new Error(`${missing.join(', ')} could not be installed: ${stderr}`);
}

/**
 * Splits the program as `scripts/build.mjs` does, so that the bench can compare the two. A single file would load every lazily imported
 * module and npm package at the start. Older versions lack some entry points.
 */
async function bundle(folder: string): Promise<void> {
  const script = new URL('../../../packages/programs/cli/entry-points.mjs', import.meta.url);
  const { entryPoints } = (await import(script.href)) as { entryPoints: Record<string, { module: string }> };
  const entries = Object.entries(entryPoints).map(([out, { module }]) => ({
    in: join(folder, 'packages', module.replace(/\/dist\/(.+)\.js$/, '/src/$1.ts')),
    out,
  }));
  // Up to 0.6.0, the root of the package is the index of the node. Up to 0.9.0, the entry of each SDK is its index.
  for (const entry of entries)
    if (!existsSync(entry.in)) entry.in = entry.in.replace(/(ottla|public)\.ts$/, 'index.ts');
  await build({
    entryPoints: entries.filter((entry) => existsSync(entry.in)),
    outdir: join(folder, 'dist'),
    bundle: true,
    splitting: true,
    platform: 'node',
    format: 'esm',
    target: 'node26',
    logLevel: 'error',
    plugins: [ownPackages(sourcesOf(join(folder, 'packages')))],
  });
}

/** The packages of that version are bundled, all others are imported from the present `node_modules`. */
function ownPackages(sources: ReadonlyMap<string, string>): Plugin {
  return {
    name: 'own packages',
    setup: ({ onResolve }) => {
      onResolve({ filter: /^[^./]/ }, ({ path, kind }) => {
        if (kind === 'entry-point') return undefined;
        const source = sources.get(path);
        return source === undefined ? { path, external: true } : { path: source };
      });
    },
  };
}

/** The first source file of each package, by the package's name. */
function sourcesOf(packages: string): ReadonlyMap<string, string> {
  return new Map([...manifestsOf(packages)].map(([folder, { name }]) => [name, join(folder, 'src', 'index.ts')]));
}

interface Manifest {
  readonly name: string;
  readonly dependencies?: Readonly<Record<string, string>>;
  /** The drivers of connectors. */
  readonly peerDependencies?: Readonly<Record<string, string>>;
}

/** The manifest of each package, by its folder. */
function manifestsOf(packages: string): ReadonlyMap<string, Manifest> {
  const folders = readdirSync(packages).flatMap((group) =>
    readdirSync(join(packages, group)).map((name) => join(packages, group, name)),
  );
  return new Map(
    folders.map((each) => [each, JSON.parse(readFileSync(join(each, 'package.json'), 'utf8')) as Manifest]),
  );
}
