/** Other users of the machine cannot read a node's files. */
import { execFileSync } from 'node:child_process';
import { chmod, mkdir, mkdtemp, readdir, rm, stat } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { startNode } from '../../src/index.ts';

async function publicFolder(): Promise<string> {
  const folder = await mkdtemp(join(tmpdir(), 'ottla-private-'));
  onTestFinished(() => rm(folder, { recursive: true }));
  await chmod(folder, 0o755);
  return folder;
}

const modeOf = async (path: string): Promise<number> => (await stat(path)).mode & 0o777;

test('a new data directory is private, and so is its backup', async () => {
  const folder = await publicFolder();
  const bucket = join(folder, 'bucket');
  await mkdir(bucket);
  const settings = { 'remote.storage.url': `file://${bucket}`, 'backup.enable': 'true' };

  await using _node = await startNode({ dataDir: join(folder, 'data'), settings });

  expect(await modeOf(join(folder, 'data'))).toBe(0o700);
  const foldersOfBucket = async (): Promise<string[]> =>
    (await readdir(bucket, { withFileTypes: true })).filter((one) => one.isDirectory()).map(({ name }) => name);
  await expect.poll(foldersOfBucket).not.toEqual([]);
  for (const name of await foldersOfBucket()) expect(await modeOf(join(bucket, name))).toBe(0o700);
});

test('in a directory that exists, such as a volume, the records and the metadata are private', async () => {
  const dataDir = await publicFolder();

  await using node = await startNode({ dataDir });

  expect(await Promise.all(['', 'logs', 'metadata'].map((name) => modeOf(join(dataDir, name))))).toEqual([
    0o755, 0o700, 0o700,
  ]);
  const findings = await (await (await node.connect()).admin()).diagnose();
  expect(findings.filter(({ check }) => check === 'data directory')).toEqual([]);
});

test('doctor names an open directory, until its advice is followed', async () => {
  const dataDir = await publicFolder();
  await using node = await startNode({ dataDir });
  await chmod(join(dataDir, 'logs'), 0o755);
  const admin = await (await node.connect()).admin();
  const findings = async () => (await admin.diagnose()).filter(({ check }) => check === 'data directory');

  const [finding] = await findings();
  execFileSync('sh', ['-c', /"(.+)"/.exec(finding?.remedy ?? '')?.[1] ?? 'false'], { cwd: dataDir });

  expect(finding?.found).toContain(dataDir);
  expect(await findings()).toEqual([]);
});
