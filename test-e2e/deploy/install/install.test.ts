/** The package `ottla` in an empty directory, from a git URL and from a tarball: types, embedding, SDKs, the command, and users' tools. */

import { copyFileSync, cpSync, existsSync, mkdirSync, mkdtempSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { afterAll, beforeAll, describe, expect } from 'vitest';
import { root } from '../../support/processes.ts';
import { isSmall } from '../../support/settings.ts';
import { test } from '../../support/test.ts';
import { startDemo } from '../../web/console/demo.ts';
import { checkPackageIndex, findPackageIndex } from './package-index.ts';
import { installWithTools, run, withEsbuild, withJest, withTypeScript } from './tools.ts';

const compiler = `${root}node_modules/typescript-native/bin/tsc`;

/** The module resolutions of users. Each must find the types, with every declaration checked. */
const resolutions = {
  nodenext: ['--module', 'nodenext'],
  bundler: ['--module', 'esnext', '--moduleResolution', 'bundler'],
};

const sdks = ['client', 'producer', 'consumer', 'admin', 'coordination', 'schemas', 'queue', 'keys', 'streams'];

const expected = { value: 'hello', greeting: 'hello', nodes: 3, hasConsole: true };

let folder: string;
let tarball: string;

beforeAll(async () => {
  folder = mkdtempSync(join(tmpdir(), 'ottla-install-'));
  const packed = await run(root, ['npm', 'pack', '--ignore-scripts', '--silent', '--pack-destination', folder]);
  tarball = join(folder, packed.trim().split('\n').at(-1) ?? '');
});

afterAll(() => rmSync(folder, { recursive: true, force: true }));

describe('in a CommonJS project', () => {
  let project: string;

  beforeAll(async () => {
    project = join(folder, 'commonjs');
    await installWithTools(project, tarball);
  });

  test('a service compiles with TypeScript, and runs in Node and in Jest', async () => {
    await withTypeScript(project);
    await withJest(project);
  });

  test('bundles of esbuild run without node_modules', async ({ startNode }) => {
    await withEsbuild(project, (await startNode()).bootstrap());
  });
});

describe('from a tarball', () => testInstallation('a-tarball', () => tarball));

// The git URL installs the last commit of this clone. It repeats the installation and the build, which take minutes.
if (!isSmall) describe('from a git URL', () => testInstallation('a-git-URL', () => `git+${pathToFileURL(root).href}`));

function testInstallation(name: string, source: () => string): void {
  let project: string;
  let program: string;

  beforeAll(async () => {
    project = join(folder, name);
    program = join(project, 'node_modules/.bin/ottla');
    mkdirSync(project);
    writeFileSync(join(project, 'package.json'), JSON.stringify({ name: 'user', private: true, type: 'module' }));
    await run(project, ['npm', 'install', '--no-audit', '--no-fund', source(), '@types/node@26', 'tsx@4']);
  });

  test('a first job compiles, and uses a node, the SDKs and the command', async () => {
    copyFileSync(`${root}test-e2e/deploy/install/job.ts`, join(project, 'job.ts'));
    // Our types and the SDKs must not need the optional API of OpenTelemetry.
    expect(existsSync(join(project, 'node_modules/@opentelemetry'))).toBe(false);
    const imports = sdks.map((sdk) => `import 'ottla/${sdk}';`).join('');
    await run(project, [process.execPath, '--input-type=module', '--eval', imports]);
    for (const options of Object.values(resolutions))
      await run(project, [
        process.execPath,
        compiler,
        ...['--strict', '--target', 'es2023', '--types', 'node', '--skipLibCheck', 'false', ...options, 'job.ts'],
      ]);

    const found: unknown = JSON.parse(await run(project, [process.execPath, 'job.js']));

    expect(found).toEqual({ ...expected, topics: expect.stringContaining('greetings') });
  });

  test('the package has compare.sh of the guide for moving from Kafka', () => {
    expect(existsSync(join(project, 'node_modules/ottla/deploy/migration/compare.sh'))).toBe(true);
  });

  test('the package has the manual, to which messages refer', async () => {
    expect(await run(project, ['npx', 'ottla', 'manual', 'a-lost-node'])).toContain('## A lost node');
  });

  test('the shop passes its test', async () => {
    cpSync(`${root}examples/shop`, join(project, 'shop'), { recursive: true });

    await run(project, [process.execPath, '--import', 'tsx', 'shop/test.ts']);
  });

  // The demo needs the console, the threads for schemas, queues, streams and Connect of the installed package.
  test('the demo has a decoded order, a dead job and a connector', async () => {
    const demo = await startDemo(program);
    const get = async (path: string): Promise<string> =>
      (await fetch(demo.url + path, { headers: { connection: 'close' } })).text();
    try {
      await expect.poll(() => get('api/v1/topics/orders/browse')).toContain('product');
      await expect.poll(() => get('api/v1/topics/dlq.emails/records')).toContain('is not an address');
      expect(await get('connect/connectors')).toContain('orders-archive');
    } finally {
      await demo.stop();
    }
  });

  test("a node sends Debian's package index by sendfile", async ({ need, startNode }) => {
    const index = need(await findPackageIndex());

    await checkPackageIndex(await startNode({ program }), program, index, 'sendfile');
  });

  test("without koffi, a node sends Debian's package index by a copy", async ({ need, startNode }) => {
    const index = need(await findPackageIndex());

    await without(project, 'koffi', async () =>
      checkPackageIndex(await startNode({ program }), program, index, 'copy'),
    );
  });
}

/** Moves a dependency out of `node_modules` for a while. */
async function without(project: string, dependency: string, work: () => Promise<void>): Promise<void> {
  const installed = join(project, 'node_modules', dependency);
  const aside = join(project, 'aside');
  renameSync(installed, aside);
  try {
    await work();
  } finally {
    renameSync(aside, installed);
  }
}
