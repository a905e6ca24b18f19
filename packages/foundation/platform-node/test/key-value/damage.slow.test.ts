/** Damage in the files of a store is detected before LevelDB opens it and continues with the rest. */
import { cp, mkdir, mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { levelKeyValueStores } from '../../src/index.ts';
import { damageOfLevelStore } from '../../src/key-value/check/check-level-store.ts';

let root: string;
beforeEach(async () => {
  root = await mkdtemp(join(tmpdir(), 'ottla-'));
});
afterEach(() => rm(root, { recursive: true, force: true }));

/**
 * Writes synced batches. The first byte of a key is the number of its batch. The values are neither zeros nor
 * compressible.
 */
async function write(batches: readonly number[], valueBytes: number): Promise<void> {
  const store = await levelKeyValueStores.open(`${root}/s`);
  let random = 1;
  for (const batch of batches) {
    const value = new Uint8Array(valueBytes).map(() => {
      random = (random * 48_271) % 2_147_483_647;
      return 1 + (random % 255);
    });
    await store.batch([{ kind: 'put', key: Uint8Array.of(batch), value }], { sync: true });
  }
  await store.close();
}

async function fileLike(pattern: RegExp): Promise<string> {
  const name = (await readdir(`${root}/s`)).find((each) => pattern.test(each));
  expect(name, String(pattern)).toBeDefined();
  return `${root}/s/${name}`;
}

/** Flips one bit after the other, at intervals of `step` bits. Returns the positions at which no damage is detected. */
async function unnoticedFlips(file: string, step: number): Promise<number[]> {
  const whole = await readFile(file);
  const unnoticed: number[] = [];
  for (let bit = 0; bit < whole.byteLength * 8; bit += step) {
    const damaged = Uint8Array.from(whole);
    damaged[bit >>> 3] = (damaged[bit >>> 3] ?? 0) ^ (1 << (bit & 7));
    await writeFile(file, damaged);
    if ((await damageOfLevelStore(`${root}/s`)) === undefined) unnoticed.push(bit);
  }
  await writeFile(file, whole);
  return unnoticed;
}

test('a store with a flipped bit in its log is refused, also in the last record, and no file is changed', async () => {
  await write([1, 2, 3, 4, 5], 60);
  const log = await fileLike(/\.log$/);
  expect(await unnoticedFlips(log, 11)).toEqual([]);
  const bytes = await readFile(log);
  bytes[100] = (bytes[100] ?? 0) ^ 1;
  await writeFile(log, bytes);
  await cp(`${root}/s`, `${root}/before`, { recursive: true });

  const opening = levelKeyValueStores.open(`${root}/s`);

  await expect(opening).rejects.toMatchObject({ code: 'corrupt', message: expect.stringContaining(log) });
  await expect(opening).rejects.toThrow(/at byte 83: .*later records follow at byte 166; all of its files/);
  for (const name of await readdir(`${root}/before`))
    expect(await readFile(`${root}/s/${name}`)).toEqual(await readFile(`${root}/before/${name}`));
});

test('a store with a flipped bit in a record of several blocks is refused', async () => {
  await write([1, 2, 3], 50_000);

  expect(await unnoticedFlips(await fileLike(/\.log$/), 7_001)).toEqual([]);
});

test('zeros are damage in place of synced records, but not after the last record', async () => {
  await write([1, 2, 3, 4], 600);
  const log = await fileLike(/\.log$/);
  const bytes = await readFile(log);

  await writeFile(log, Uint8Array.from(bytes).fill(0, 512, 1_024));
  await expect(levelKeyValueStores.open(`${root}/s`)).rejects.toMatchObject({ code: 'corrupt' });
  await writeFile(log, Buffer.concat([bytes, new Uint8Array(70_000)]));
  const store = await levelKeyValueStores.open(`${root}/s`);

  expect(await store.get(Uint8Array.of(4))).toBeDefined();
  await store.close();
});

test('old records in a reused disk block after the last record are not reported as lost records', async () => {
  await write([1, 2], 600);
  const log = await fileLike(/\.log$/);
  const bytes = await readFile(log);
  const second = bytes.byteLength / 2;

  // The second record was never written. Its range has the content of an older file, in which a record starts.
  await writeFile(log, Buffer.concat([bytes.subarray(0, second), new Uint8Array(512), bytes.subarray(0, second)]));

  expect(await damageOfLevelStore(`${root}/s`)).toBeUndefined();
});

test('a store with a flipped bit in a table, a manifest or CURRENT is refused', async () => {
  await write([1, 2, 3], 9_000);
  // The next open moves the log into a table.
  await write([4], 10);
  const table = await fileLike(/\.ldb$/);

  expect(await unnoticedFlips(await fileLike(/^MANIFEST/), 7)).toEqual([]);
  expect(await unnoticedFlips(`${root}/s/CURRENT`, 3)).toEqual([]);
  // The padding of the footer is not used.
  const footer = ((await readFile(table)).byteLength - 48) * 8;
  expect((await unnoticedFlips(table, 1_009)).filter((bit) => bit < footer)).toEqual([]);
});

test('a store with a missing file is refused, and no new one is created instead', async () => {
  await write([1, 2, 3], 9_000);
  await write([4], 10);
  await cp(`${root}/s`, `${root}/whole`, { recursive: true });

  for (const pattern of [/^CURRENT$/, /^MANIFEST/, /\.log$/, /\.ldb$/]) {
    await rm(`${root}/s`, { recursive: true });
    await cp(`${root}/whole`, `${root}/s`, { recursive: true });
    await rm(await fileLike(pattern));
    const left = await readdir(`${root}/s`);

    await expect(levelKeyValueStores.open(`${root}/s`), String(pattern)).rejects.toMatchObject({ code: 'corrupt' });
    expect(await readdir(`${root}/s`)).toEqual(left);
  }
});

test('a log that cannot be read is an error, not the end of the log', async () => {
  await write([1], 10);
  const log = await fileLike(/\.log$/);
  await rm(log);
  // A read of a directory fails with EISDIR, also for the root user.
  await mkdir(log);

  await expect(levelKeyValueStores.open(`${root}/s`)).rejects.toMatchObject({ code: 'io' });
});

test('a store whose creation was interrupted is created again', async () => {
  await mkdir(`${root}/s`);
  await writeFile(`${root}/s/MANIFEST-000001`, '');

  await (await levelKeyValueStores.open(`${root}/s`)).close();
});
