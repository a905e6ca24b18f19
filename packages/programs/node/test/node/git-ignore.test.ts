import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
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

it('a directory gets a .gitignore with what a recovery, an operator or a crash has left in it', async () => {
  await runOnce();
  rmSync(file);
  for (const name of ['brokers', 'metadata.before-recovery', 'metadata.before-recovery-2'])
    mkdirSync(join(dataDir, name));
  for (const name of ['new-node', 'sync-times.tmp', 'node.json.new', '.gitignore.new'])
    writeFileSync(join(dataDir, name), '');

  await runOnce();

  expect(existsSync(file)).toBe(true);
});
