/** The installed package in projects as users have them: TypeScript that compiles to CommonJS, Jest, and bundles of esbuild. */

import { copyFileSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'vitest';
import { root, runToEnd } from '../../support/processes.ts';

const tools = ['typescript@5.9', 'jest@30', 'esbuild@0.28', '@types/node@26'];

const served = {
  words: ['none', 'gzip', 'snappy', 'lz4', 'zstd'],
  overHttp: 5,
  greeting: 'hello',
  job: 'planned',
  refusals: ['dataDirectoryInUse', 'portInUse'],
  nodes: 3,
  sharesClasses: true,
};

/** Installs the package and the tools in a new project. */
export async function installWithTools(project: string, source: string): Promise<void> {
  mkdirSync(project);
  writeFileSync(join(project, 'package.json'), JSON.stringify({ name: 'user', private: true }));
  for (const name of ['service.ts', 'produce.ts', 'consume.ts'])
    copyFileSync(`${root}test-e2e/deploy/install/${name}`, join(project, name));
  await run(project, ['npm', 'install', '--no-audit', '--no-fund', source, ...tools]);
}

/** `commonjs` does not read the `exports` of a package, and `node16` does not let CommonJS import the types of an ES module. */
export async function withTypeScript(project: string): Promise<void> {
  for (const module of ['node16', 'commonjs'])
    await run(project, ['npx', 'tsc', '--strict', '--target', 'es2021', '--module', module, 'service.ts']);
  const main = "require('./service.js').serve().then((found) => console.log(JSON.stringify(found)));";
  writeFileSync(join(project, 'main.js'), main);
  expectPrinted(await run(project, [process.execPath, 'main.js']), served);
}

/** Jest also fakes `process.nextTick`. The fakes are installed before the import. */
const withFakeTimers = `
jest.useFakeTimers();
const { startCluster } = require('ottla');
test('virtual time works', async () => {
  const cluster = await startCluster({ brokers: 1, clock: 'virtual' });
  const queue = await (await cluster.connect()).queue('emails', { partitions: 1 });
  expect(await cluster.clock.settle(queue.add(1))).toBe('0-0');
  await cluster.stop();
}, 120_000);
test('real time names the fakes', () => expect(startCluster({ brokers: 1 })).rejects.toThrow('fake timers'), 120_000);
`;

/** Without a configuration. It needs the files that `withTypeScript` has compiled. */
export async function withJest(project: string): Promise<void> {
  const check = `expect(await require('./service.js').serve()).toEqual(${JSON.stringify(served)})`;
  writeFileSync(join(project, 'service.test.js'), `test('serves', async () => { ${check} }, 120_000);`);
  writeFileSync(join(project, 'fake-timers.test.js'), withFakeTimers);
  await run(project, ['npx', 'jest']);
}

/** The bundles run in a directory that has no `node_modules`. */
export async function withEsbuild(project: string, address: string): Promise<void> {
  const deployed = join(project, '..', 'deployed');
  for (const [format, ending] of Object.entries({ cjs: 'cjs', esm: 'mjs' })) {
    const options = ['--bundle', '--platform=node', `--format=${format}`, `--out-extension:.js=.${ending}`];
    await run(project, ['npx', 'esbuild', 'produce.ts', 'consume.ts', ...options, `--outdir=${deployed}`]);
    const where = `'${address}', '${format}'`;
    const programs = {
      produce: `await produce(${where}, ['none', 'gzip']); console.log(JSON.stringify(typeof require));`,
      consume: `console.log(JSON.stringify(await consume(${where}, 2)));`,
    };
    for (const [name, text] of Object.entries(programs))
      writeFileSync(join(deployed, `run-${name}.mjs`), `import { ${name} } from './${name}.${ending}'; ${text}`);
    // No global `require` is left behind.
    expectPrinted(await run(deployed, [process.execPath, 'run-produce.mjs']), 'undefined');
    expectPrinted(await run(deployed, [process.execPath, 'run-consume.mjs']), ['none', 'gzip']);
  }
}

function expectPrinted(printed: string, expected: unknown): void {
  expect(JSON.parse(printed)).toEqual(expected);
}

/** Runs a command of a user in a directory. Returns its output, or throws an error with all of it. */
export async function run(folder: string, command: readonly string[]): Promise<string> {
  const { code, stdout, stderr } = await runToEnd(command, { cwd: folder });
  if (code !== 0) throw new Error(`${command.join(' ')} ended with ${code}:\n${stdout}${stderr}`);
  return stdout;
}
