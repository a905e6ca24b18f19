import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { ObjectStore } from '@ottla/base';
import { nodeCrc32c, nodeTimers } from '@ottla/platform-node';
import { objectStoreContract, VirtualObjectStore } from '@ottla/testing';
import { afterAll, describe, expect, test } from 'vitest';
import { openObjectStore } from '../src/index.ts';

const root = mkdtempSync(join(tmpdir(), 'ottla-stores-'));
const open = (url: string): Promise<ObjectStore> =>
  openObjectStore({ url, accessKeyId: '', secretAccessKey: '', crc32c: nodeCrc32c });
afterAll(() => rmSync(root, { recursive: true }));

describe('a directory', () => objectStoreContract(() => open(pathToFileURL(mkdtempSync(join(root, 'store-'))).href)));
describe('the virtual store', () => objectStoreContract(() => Promise.resolve(new VirtualObjectStore(nodeTimers))));

test('a missing directory is not created, because it may be a volume that is not mounted', async () => {
  const store = await open(pathToFileURL(join(root, 'missing')).href);

  await expect(store.put('a', [])).rejects.toThrow('mount its volume');
  await expect(store.get('a')).rejects.toMatchObject({ code: 'refused' });
});

test.each([
  ['/var/bucket', 'wrong form'],
  ['file://relative/path', 'wrong form'],
  ['s3://key:secret@bucket', 'no keys'],
  ['s3://bucket?regoin=x', 'unknown parameter regoin'],
  ['s3://bucket?endpoint=host:9000', 'https://host:port'],
])('the URL %s is refused', async (url, words) => {
  await expect(open(url)).rejects.toThrow(words);
});
