/** The README's installation with each package manager. They come from the registry. */
import { copyFileSync, existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { ottlaVersion } from '@ottla/base';
import { afterAll, beforeAll, expect } from 'vitest';
import { root, runToEnd } from '../../support/processes.ts';
import { expectExit, test } from '../../support/test.ts';

const tarball = `ottla-${ottlaVersion}.tgz`;

let packed: string;

beforeAll(async () => {
  packed = mkdtempSync(join(tmpdir(), 'ottla-packed-'));
  await run(root, 'npm', 'pack', '--ignore-scripts', '--pack-destination', packed);
});

afterAll(() => rmSync(packed, { recursive: true }));

/** Returns the output of a command, which must succeed. */
async function run(cwd: string, ...command: string[]): Promise<string> {
  const finished = await runToEnd(command, { cwd, env: { npm_config_prefer_offline: 'true' } });
  expectExit(finished);
  return finished.stdout;
}

/** The arguments of the README's command, with the path of our tarball. */
function installationOfReadme(): string[] {
  const [, line = ''] =
    /^npm (install .*?) +# pnpm needs --ignore-scripts$/m.exec(readFileSync(`${root}README.md`, 'utf8')) ?? [];
  expect(line).toContain(`/path/to/ottla/${tarball}`);
  return line.split(' ').map((word) => word.replace('/path/to/ottla', packed));
}

test.concurrent.for(['npm@10', 'npm@11', 'npm@12', 'pnpm@latest'])(
  'with %s, the installed command runs, and the test of the README passes',
  async (manager, { folder }) => {
    const flags = manager.startsWith('pnpm') ? ['--ignore-scripts'] : [];
    writeFileSync(join(folder, 'package.json'), '{}');
    copyFileSync(`${root}examples/guides/first-test.ts`, join(folder, 'sample.mts'));

    await run(folder, 'npx', '--yes', manager, ...installationOfReadme(), ...flags);

    expect(await run(folder, join(folder, 'node_modules/.bin/ottla'), '--version')).toContain(ottlaVersion);
    expect(await run(folder, join(folder, 'node_modules/.bin/tsx'), 'sample.mts')).toMatch(/pass 1\n/);
  },
);

test('npm 12 packs a fresh clone with the line ends of Windows, in a path with a space', async ({ folder }) => {
  const clone = join(folder, 'my clone');
  await run(folder, 'git', 'clone', '--config', 'core.autocrlf=true', root, clone);

  await run(clone, 'npx', '--yes', 'npm@12', 'pack');

  expect(await run(clone, 'git', 'ls-files', '--eol')).not.toContain('w/crlf');
  expect(existsSync(join(clone, tarball))).toBe(true);
  expect(await run(clone, 'tar', '-tzf', tarball)).toContain('package/dist/main.js');
});
