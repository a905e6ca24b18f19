/** The tarball on other systems. */

import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, dirname, join } from 'node:path';
import { build } from 'esbuild';
import { expect } from 'vitest';
import { root, runToEnd } from '../../support/processes.ts';
import type { Found } from '../../support/requirements.ts';
import { test as base, expectExit } from '../../support/test.ts';
import { run } from '../install/tools.ts';
import type { System } from './systems.ts';

/** The cases of cases.ts. */
const cases = {
  samples: 'the samples of the README print their output',
  kill: 'a killed node starts again with its records',
  upkeep: 'retention, compaction and the deletion of a topic remove their files',
  brokers: 'no broker outlives its killed supervisor',
  backup: 'a backup is restored',
};

/** Longer than `caseMsMax` of cases.ts, so that a case that hangs prints the logs of its nodes. */
const killAfterMs = 1_800_000;

/** On Windows, `npm` is a batch file, which needs a shell. */
const npm =
  process.platform === 'win32'
    ? [process.execPath, join(dirname(process.execPath), 'node_modules/npm/bin/npm-cli.js')]
    : ['npm'];

/** Defines the cases for one system. They share a project with the installed package. */
export function testOnSystem(find: (project: string) => Promise<Found<System>>): void {
  const test = base.extend<{ installed: Found<System & { readonly project: string }> }>({
    installed: [
      async ({}, use) => {
        const folder = mkdtempSync(join(tmpdir(), 'ottla-platforms-'));
        try {
          const project = join(folder, 'project');
          mkdirSync(project);
          const system = await find(project);
          if ('missing' in system) {
            await use(system);
            return;
          }
          const packed = await run(root, [
            ...npm,
            'pack',
            '--ignore-scripts',
            '--silent',
            '--pack-destination',
            folder,
          ]);
          await install(project, join(folder, packed.trim().split('\n').at(-1) ?? ''), system.found);
          await use({ found: { ...system.found, project } });
        } finally {
          rmSync(folder, { recursive: true, force: true, maxRetries: 5 });
        }
      },
      { scope: 'file' },
    ],
  });

  for (const [name, sentence] of Object.entries(cases))
    test(`${name}: ${sentence}`, async ({ need, installed }) => {
      const { node, project } = need(installed);

      const finished = await runToEnd([...node, 'cases.js', name], { cwd: project, timeoutMs: killAfterMs });

      expectExit(finished);
      expect(finished.stdout).toMatch(/^passed /m);
      console.log(/^passed .*/m.exec(finished.stdout)?.[0]);
    });
}

/** Installs the package, and compiles the cases and the samples of the README. */
async function install(project: string, tarball: string, { npmFlags }: System): Promise<void> {
  writeFileSync(join(project, 'package.json'), JSON.stringify({ name: 'user', private: true, type: 'module' }));
  // The scripts of packages would look for the modules of this machine.
  const flags = npmFlags.length === 0 ? [] : ['--ignore-scripts', ...npmFlags];
  await run(project, [...npm, 'install', '--no-audit', '--no-fund', '--prefer-offline', ...flags, tarball]);
  const pages = ['README.md', 'docs/index.md'].map((page) => readFileSync(join(root, page), 'utf8'));
  const markdown = pages.join('\n').replaceAll('\r', '');
  const samples = [...markdown.matchAll(/```ts (\S+)\n.*?\n```\n(?:\n```text\n(.*?)```)?/gs)];
  assert.ok(samples.length > 0, 'the README and the home page have no samples');
  const outputs = samples.map(([, path = '', output]) => [`${basename(path, '.ts')}.js`, output]);
  writeFileSync(join(project, 'samples.json'), JSON.stringify(outputs));
  await build({
    absWorkingDir: root,
    entryPoints: ['test-e2e/deploy/platforms/cases.ts', ...samples.map(([, path = '']) => path)],
    entryNames: '[name]',
    outdir: project,
    bundle: true,
    external: ['ottla'],
    format: 'esm',
    platform: 'node',
    target: 'node26',
  });
}
