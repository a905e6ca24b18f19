import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { startNode } from '../../src/launch/start-node.ts';

let dataDir: string;
let file: string;

beforeEach(() => {
  dataDir = mkdtempSync(join(tmpdir(), 'ottla-ignore-'));
  file = join(dataDir, '.gitignore');
});
afterEach(() => rmSync(dataDir, { recursive: true }));

const runOnce = async (): Promise<void> => (await startNode({ dataDir })).stop();

it('the directory of an embedded node gets a .gitignore, also if it has data already', async () => {
  await runOnce();
  rmSync(file);

  await runOnce();

  expect(readFileSync(file, 'utf8')).toMatch(/^\*$/m);
});

it('a .gitignore of the user stays as it is', async () => {
  writeFileSync(file, 'logs\n');

  await runOnce();

  expect(readFileSync(file, 'utf8')).toBe('logs\n');
});

it('a directory with files of the user, such as the root of a project, gets no .gitignore', async () => {
  writeFileSync(join(dataDir, 'package.json'), '{}');

  await runOnce();

  expect(existsSync(file)).toBe(false);
});
