/** Only one process can use a directory, for any end of the previous one (FAULT-83). */
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { cp, mkdir, mkdtemp, readdir, rm, symlink, truncate, utimes, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { pathToFileURL } from 'node:url';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { compiled } from '../../../testing/test/support/compiled.ts';
import { createFileSystemWithoutNativeCalls, createNodeFileSystem } from '../../src/index.ts';
import type { HolderKind } from './lock-holder.ts';

const program = compiled(new URL('lock-holder.ts', import.meta.url));
const files = createNodeFileSystem();
const children: ChildProcess[] = [];
let root: string;

beforeEach(async () => {
  root = await mkdtemp(join(tmpdir(), 'ottla-'));
});
afterEach(async () => {
  for (const child of children.splice(0)) child.kill('SIGKILL');
  await rm(root, { recursive: true, force: true });
});

/** Starts a process that locks the directory. Returns it with its output. */
async function contender(
  kind: HolderKind = 'with koffi',
): Promise<{ readonly child: ChildProcess; readonly printed: string }> {
  const child = spawn(process.execPath, [program, root, kind], { stdio: ['pipe', 'pipe', 'inherit'] });
  children.push(child);
  const [printed] = (await once(createInterface(child.stdout), 'line')) as [string];
  return { child, printed };
}

async function holderThatReadsItsLock(kind: HolderKind): Promise<ChildProcess> {
  const { child, printed } = await contender(kind);
  expect(printed).toBe('locked');
  await new Promise((resolve) => {
    child.stdout?.once('data', resolve);
    child.stdin?.write('\n');
  });
  return child;
}

async function killed(child: ChildProcess): Promise<void> {
  const gone = once(child, 'exit');
  child.kill('SIGKILL');
  await gone;
}

test('a second process is refused, and the error names the holder of the directory', async () => {
  const { child, printed } = await contender();
  expect(printed).toBe('locked');

  const refused = files.lock(root);

  await expect(refused).rejects.toMatchObject({ code: 'locked', holder: expect.stringContaining(String(child.pid)) });
  await expect(refused).rejects.toThrow('stop it or choose another data directory');
});

test('a copy of the module, as after a hot reload, is refused without releasing the lock', async () => {
  const module = compiled(new URL('../../src/files/directory-lock.ts', import.meta.url));
  const copy = (await import(pathToFileURL(module).href)) as { lockDirectory(path: string): Promise<unknown> };
  const lock = await files.lock(root);

  await expect(copy.lockDirectory(root)).rejects.toMatchObject({ code: 'locked' });

  expect((await contender()).printed).not.toBe('locked');
  await lock.release();
});

test('a directory is free immediately after its holder was killed', async () => {
  const { child } = await contender();
  await killed(child);

  await (await files.lock(root)).release();
});

test('of many processes that start at the same time after a kill, exactly one gets the directory', async () => {
  const { child } = await contender();
  await killed(child);

  const results = await Promise.all([contender(), contender(), contender()]);

  expect(results.filter(({ printed }) => printed === 'locked').length).toBe(1);
});

test('the file of a previous holder has no effect, also if it has our own process id', async () => {
  await (await files.lock(root)).release();
  await writeFile(`${root}/lock/holder.json`, JSON.stringify({ pid: process.pid, host: 'elsewhere' }));

  await (await files.lock(root)).release();
});

test('a lock file that a power loss damaged does not block the directory', async () => {
  const withStore = createFileSystemWithoutNativeCalls();
  await (await withStore.lock(root)).release();
  for (const name of await readdir(`${root}/lock`)) await truncate(`${root}/lock/${name}`, 0);

  const lock = await withStore.lock(root);

  await expect(files.lock(root)).rejects.toMatchObject({ code: 'locked' });
  await lock.release();
});

test('a directory that does not exist cannot be locked', async () => {
  await expect(files.lock(`${root}/no`)).rejects.toMatchObject({ code: 'notFound' });
});

test('a second holder in the same process is refused under any path, and does not release the lock', async () => {
  const lock = await files.lock(root);
  await symlink('.', `${root}/same`, 'junction');

  for (const name of [root, `${root}/same`])
    await expect(files.lock(name), name).rejects.toMatchObject({ code: 'locked' });

  expect((await contender()).printed).toContain('is using it');
  await lock.release();
  expect((await contender()).printed).toBe('locked');
});

test('a lock is released also if the file that names its holder cannot be removed', async () => {
  await mkdir(join(root, 'lock/holder.json'), { recursive: true });
  const lock = await files.lock(root);

  await expect(lock.release()).resolves.toBeUndefined();

  await (await files.lock(root)).release();
});

const onLinux = test.runIf(process.platform === 'linux');
const exceptOnWindows = test.skipIf(process.platform === 'win32');

async function expectRefusalUntilKill(first: HolderKind, second: HolderKind): Promise<void> {
  const holder = await holderThatReadsItsLock(first);

  expect((await contender(second)).printed).not.toBe('locked');

  await killed(holder);
  expect((await contender(second)).printed).toBe('locked');
}

exceptOnWindows.each<[HolderKind, HolderKind]>([
  ['with koffi', 'with koffi'],
  ['with koffi', 'without koffi'],
  ['with koffi', 'of 0.9.0'],
  ['without koffi', 'with koffi'],
  ['without koffi', 'without koffi'],
])('a holder %s that has read its lock file keeps out a process %s', expectRefusalUntilKill);

onLinux.each<[HolderKind, HolderKind]>([
  ['of 0.9.0', 'with koffi'],
  ['of 0.9.0', 'without koffi'],
])('a holder %s that has lost its record lock keeps out a process %s', expectRefusalUntilKill);

exceptOnWindows.each<HolderKind>(['with koffi', 'of 0.9.0'])(
  'a holder %s keeps the directory if its process is not visible, as in another container',
  async (kind) => {
    await (kind === 'with koffi' ? holderThatReadsItsLock(kind) : contender(kind));
    await writeFile(`${root}/lock/holder.json`, JSON.stringify({ pid: process.pid, host: 'elsewhere' }));

    await expect(files.lock(root)).rejects.toMatchObject({ code: 'locked' });
  },
);

exceptOnWindows('the copy of a directory is free while the original is locked', async () => {
  await contender('without koffi');
  await cp(`${root}/lock`, `${root}/copy/lock`, { recursive: true });

  await (await files.lock(`${root}/copy`)).release();
});

onLinux('a holder without koffi notices that a process of 0.9.0 has taken its directory', async () => {
  const lock = await createFileSystemWithoutNativeCalls().lock(root);
  await cp(`${root}/lock`, `${root}/copy`, { recursive: true });
  expect(await lock.isLost?.()).toBe(false);

  const { child } = await contender('of 0.9.0');

  expect(await lock.isLost?.()).toBe(true);
  await lock.release();
  await expect(files.lock(root)).rejects.toThrow(`process ${child.pid}`);
});

test('a lock is not lost when a tool touches its files', async () => {
  const lock = await files.lock(root);
  await lock.isLost?.();

  await utimes(`${root}/lock/holder.json`, 1, 1);

  expect(await lock.isLost?.()).toBe(false);
  await lock.release();
});
