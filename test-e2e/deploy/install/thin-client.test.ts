/** The tarball of `ottla-client` in an empty project: its size, types and codecs, and the samples of the README, also in bundles. */

import {
  lstatSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { build } from 'esbuild';
import { afterAll, beforeAll, expect } from 'vitest';
import { root } from '../../support/processes.ts';
import { withConnectOptions } from '../../support/sample-options.ts';
import { test } from '../../support/test.ts';
import { run } from './tools.ts';

const installedBytesMax = 30_000_000;
const serverPackages = ['ottla', 'level', 'classic-level', 'lmdb', 'pg', 'koffi', 'hono', 'openid-client', 'pino'];
/** The entry for NestJS needs its peers. */
const entries = ['client', 'producer', 'consumer', 'queue', 'admin', 'coordination', 'keys', 'browser', 'schemas'];
const codecs = ['none', 'gzip', 'snappy', 'lz4', 'zstd'];

const compiler = [process.execPath, `${root}node_modules/typescript-native/bin/tsc`];
const compilerFlags = ['--strict', '--target', 'es2023', '--types', 'node', '--skipLibCheck', 'false'];

let folder: string;
let project: string;

beforeAll(async () => {
  folder = mkdtempSync(join(tmpdir(), 'ottla-thin-'));
  project = join(folder, 'project');
  const tarball = (await run(root, [process.execPath, 'scripts/pack-client.mjs', folder])).trim();
  mkdirSync(project);
  writeFileSync(join(project, 'package.json'), JSON.stringify({ name: 'user', private: true, type: 'module' }));
  await run(project, ['npm', 'install', '--no-audit', '--no-fund', '--engine-strict', tarball]);
});

afterAll(() => rmSync(folder, { recursive: true, force: true }));

test('the installation is small, and has no code of the server', () => checkContents(join(project, 'node_modules')));

test('each entry has types, and loads as an ES module and as CommonJS', () => checkTypes(project));

// The samples print offsets, so each run of them needs an empty node.
test('the samples of the README and all codecs work', async ({ startNode }) => {
  const address = (await startNode()).bootstrap();

  await runSamples(project, project, address);
  await runCodecs(project, address);
});

test('the samples of the README work in bundles', async ({ startNode }) => {
  await runSamples(project, join(folder, 'deployed'), (await startNode()).bootstrap());
});

// It comes last, because it adds the whole package to the project.
test('the thin client works beside the whole package', () => runBesideWholePackage(project));

function checkContents(modules: string): void {
  const paths = readdirSync(modules, { recursive: true, encoding: 'utf8' }).map((path) => join(modules, path));
  const stats = paths.map((path) => lstatSync(path));
  const bytes = stats.reduce((sum, { size }) => sum + size, 0);
  const diskBytes = stats.reduce((sum, { blocks }) => sum + blocks * 512, 0);
  const lock = JSON.parse(readFileSync(join(modules, '.package-lock.json'), 'utf8')) as { packages: object };
  const names = Object.keys(lock.packages).map((path) => basename(path));
  console.log(
    `  ${names.length} packages, ${(bytes / 1e6).toFixed(1)} MB, ${(diskBytes / 1e6).toFixed(1)} MB on the disk`,
  );
  expect(Math.max(bytes, diskBytes), 'the installed bytes').toBeLessThanOrEqual(installedBytesMax);
  expect(names.filter((name) => serverPackages.includes(name))).toEqual([]);

  // esbuild names the source of each module in a comment.
  const programs = paths.filter((path) => /ottla-client.*\.js$/.test(path));
  const groups = programs.flatMap((path) => readFileSync(path, 'utf8').match(/(?<=^\/\/ packages\/)\w+/gm) ?? []);
  expect([...new Set(groups)].sort()).toEqual(['formats', 'foundation', 'sdk']);
}

/** Checks every declaration, for ES modules and for CommonJS. */
async function checkTypes(project: string): Promise<void> {
  const files = ['entries.mts', 'entries.cts'];
  const text = entries.map((name) => `export * as ${name} from 'ottla-client/${name}';`).join('\n');
  for (const file of files) writeFileSync(join(project, file), text);
  files.push(
    copyProgram('examples/guides/first-record.ts', project),
    copyProgram('examples/guides/first-job.ts', project),
  );
  await run(project, [...compiler, ...compilerFlags, '--module', 'nodenext', ...files]);
  await run(project, [process.execPath, 'entries.mjs']);
  // Like Jest, Node then loads the CommonJS files.
  await run(project, [process.execPath, '--no-experimental-require-module', 'entries.cjs']);
}

/** Compares the output with that on the home page. Outside of the project there is no `node_modules`, so the samples are bundled. */
async function runSamples(project: string, outdir: string, address: string): Promise<void> {
  const page = readFileSync(`${root}docs/index.md`, 'utf8');
  const bundle = outdir !== project;
  for (const name of ['first-record', 'first-job']) {
    const path = `examples/guides/${name}.ts`;
    const expected = /```text\n(.*?)```/s.exec(page.slice(page.indexOf(path)))?.[1];
    await compile(copyProgram(path, project, address), outdir, bundle);
    expect(await run(outdir, [process.execPath, `${name}.mjs`])).toBe(expected);
    console.log(`  ${name}${bundle ? ' in a bundle' : ''}`);
  }
}

async function runCodecs(project: string, address: string): Promise<void> {
  for (const name of ['produce', 'consume'])
    await compile(copyProgram(`test-e2e/deploy/install/${name}.ts`, project), project);
  const program = `import { produce } from './produce.mjs';
    import { consume } from './consume.mjs';
    await produce('${address}', 'codecs', ${JSON.stringify(codecs)});
    console.log(JSON.stringify(await consume('${address}', 'codecs', ${codecs.length})));`;
  writeFileSync(join(project, 'codecs.mjs'), program);
  expect(JSON.parse(await run(project, [process.execPath, 'codecs.mjs']))).toEqual(codecs);
  console.log(`  ${codecs.join(', ')}`);
}

/** With `ottla` as a development dependency: both have the same exports, and the README's test uses the thin producer. */
async function runBesideWholePackage(project: string): Promise<void> {
  symlinkSync(root, join(project, 'node_modules/ottla'));
  symlinkSync(`${root}node_modules/@nestjs`, join(project, 'node_modules/@nestjs'));
  const program = `import assert from 'node:assert/strict';
    for (const name of ${JSON.stringify([...entries, 'nestjs'])})
      assert.deepEqual(Object.keys(await import('ottla-client/' + name)), Object.keys(await import('ottla/' + name)));`;
  await run(project, [process.execPath, '--input-type=module', '--eval', program]);
  await compile(copyProgram('examples/guides/first-test.ts', project), project);
  expect(await run(project, [process.execPath, 'first-test.mjs'])).toMatch(/pass 1\n/);
  console.log('  first-test');
}

/** Copies a program of the repository, and makes it import the thin clients. Returns the path of the copy. */
function copyProgram(path: string, project: string, address = '127.0.0.1:9093'): string {
  const copy = join(project, basename(path));
  const thin = readFileSync(root + path, 'utf8')
    .replace(
      'const client = await cluster.connect()',
      "await using client = await (await import('ottla/client')).connect(cluster.clientOptions)",
    )
    .replace(/(import \{ connect\b.*)'ottla'/, "$1'ottla-client'")
    .replaceAll("'ottla/client'", "'ottla-client'")
    .replaceAll("'ottla/", "'ottla-client/");
  writeFileSync(copy, withConnectOptions(thin, { bootstrapServers: address }));
  return copy;
}

async function compile(path: string, outdir: string, bundle = false): Promise<void> {
  const outExtension = { '.js': '.mjs' };
  await build({ entryPoints: [path], outdir, bundle, outExtension, platform: 'node', format: 'esm', target: 'node26' });
}
