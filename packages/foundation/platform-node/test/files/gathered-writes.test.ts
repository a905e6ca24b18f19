/** Writes of one turn that go to the system together. */
import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { constants, tmpdir } from 'node:os';
import { join } from 'node:path';
import type { FileHandle } from '@ottla/base';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { GatheredWrites } from '../../src/files/gathered-writes.ts';
import { linuxCalls } from '../../src/files/linux-calls.ts';
import { createWriteList, type WriteList } from '../../src/files/write-list.ts';
import { createNodeFileSystem, nodeSystemCalls } from '../../src/index.ts';
import { callsWith } from './faulty-calls.ts';

let root: string;
let singleWrites: number;
beforeEach(async () => {
  root = await mkdtemp(join(tmpdir(), 'ottla-'));
  singleWrites = 0;
});
afterEach(() => rm(root, { recursive: true, force: true }));

const hasLists = typeof linuxCalls() !== 'string';

function filesWith(createList: () => WriteList | undefined, afterWrites = 0): ReturnType<typeof createNodeFileSystem> {
  const calls = callsWith({
    write: (descriptor, chunks, position) => {
      singleWrites += 1;
      return nodeSystemCalls.write(descriptor, chunks, position);
    },
  });
  return createNodeFileSystem(calls, process.platform, new GatheredWrites(createList, afterWrites));
}

function openAll(files: ReturnType<typeof filesWith>, count: number): Promise<FileHandle[]> {
  return Promise.all(Array.from({ length: count }, (_, index) => files.open(`${root}/${index}`, 'create')));
}

const pattern = Uint8Array.from({ length: 8192 }, (_, at) => at * 7 + (at >> 8));

/** Up to 12 chunks: empty ones, tiny ones, and views in the middle of their memory. */
function chunksOf(index: number): Uint8Array[] {
  return Array.from({ length: 1 + (index % 12) }, (_, chunk) => {
    const view = pattern.subarray(index, index + ((index * 31 + chunk * 997) % 3000));
    return chunk === 3 ? new Uint8Array(0) : chunk === 5 ? Uint8Array.of(index, 2) : view;
  });
}

/** Writes to all files in one turn, and closes them without waiting for the writes. */
async function expectWritten(handles: readonly FileHandle[]): Promise<void> {
  const writes = handles.map((file, index) => file.write(chunksOf(index + 1), index));
  await Promise.all([...writes, ...handles.map((file) => file.close())]);
  for (const [index, { path }] of handles.entries())
    expect((await readFile(path)).equals(Buffer.concat([new Uint8Array(index), ...chunksOf(index + 1)])), path).toBe(
      true,
    );
}

test.runIf(hasLists)(
  'more writes than the lists have room for reach their files without a call of their own',
  async () => {
    await expectWritten(await openAll(filesWith(createWriteList), 400));

    expect(singleWrites).toBeLessThan(4);
  },
);

test.runIf(hasLists)('a write behind 4 GiB lands at its position', async () => {
  const handles = await openAll(filesWith(createWriteList), 4);
  const position = 2 ** 32 + 5;

  await Promise.all(handles.map((file) => file.write([Uint8Array.of(7)], position)));

  expect([singleWrites, await handles[3]?.size()]).toEqual([0, position + 1]);
  for (const file of handles) await file.close();
});

test.runIf(hasLists)('writes that the system refuses fail, and the others of their list do not', async () => {
  const files = filesWith(createWriteList);
  const handles = await openAll(files, 6);
  const all = handles.toSpliced(4, 0, await files.open(`${root}/0`, 'read'));
  const write = (file: FileHandle, index: number): Promise<unknown> =>
    file.write([Uint8Array.of(1, 2)], index === 2 ? 2 ** 52 : 0).then(() => file.size(), nameOf);

  const ends = await Promise.all(all.map(write));

  // The third write is beyond the largest file of ext4. Other file systems take it.
  expect(ends).toEqual([2, 2, expect.toBeOneOf(['FileSystemError', 2 ** 52 + 2]), 2, 'FileSystemError', 2, 2]);
  for (const file of all) await file.close();
});

test('the rest of a write that its list has written in part follows', async () => {
  const partly: WriteList = {
    run: (writes, ended) => {
      const firstBytes = writes.map(({ descriptor, chunks: [first], position }) =>
        nodeSystemCalls.write(descriptor, [(first ?? new Uint8Array(0)).subarray(0, 9)], position),
      );
      void Promise.all(firstBytes).then(ended);
    },
  };

  await expectWritten(
    await openAll(
      filesWith(() => partly),
      20,
    ),
  );
});

test('an error of a listed write is reported, although another attempt would succeed', async () => {
  const full: WriteList = {
    run: (writes, ended) => queueMicrotask(() => ended(writes.map(() => -constants.errno.ENOSPC))),
  };
  const handles = await openAll(
    filesWith(() => full),
    4,
  );

  const ends = await Promise.allSettled(handles.map((file) => file.write([Uint8Array.of(1)], 0)));

  expect(ends).toMatchObject(handles.map(() => ({ reason: { code: 'noSpace' } })));
  for (const file of handles) await file.close();
});

test('on a system without lists, each write is handed over alone', async () => {
  await expectWritten(
    await openAll(
      filesWith(() => undefined),
      20,
    ),
  );

  expect(singleWrites).toBe(20);
});

test('a process that hardly writes creates no list', async () => {
  const files = filesWith(() => expect.fail('a list was created'), 100);

  await expectWritten(await openAll(files, 20));
});

const nameOf = (error: Error): string => error.name;
