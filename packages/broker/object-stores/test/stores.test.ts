import { once } from 'node:events';
import { mkdirSync, mkdtempSync, readdirSync, renameSync, rmSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo, Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { ObjectStore } from '@ottla/base';
import { nodeObjectStoreTools, nodeTimers } from '@ottla/platform-node';
import { objectStoreContract, VirtualObjectStore } from '@ottla/testing';
import { afterAll, describe, expect, test, vi } from 'vitest';
import { openObjectStore } from '../src/index.ts';

vi.stubEnv('AWS_EC2_METADATA_DISABLED', 'true');

const root = mkdtempSync(join(tmpdir(), 'ottla-stores-'));
const open = (url: string): Promise<ObjectStore> =>
  openObjectStore({ url, accessKeyId: '', secretAccessKey: '', ...nodeObjectStoreTools });
afterAll(() => rmSync(root, { recursive: true }));

describe('a directory', () => objectStoreContract(() => open(pathToFileURL(mkdtempSync(join(root, 'store-'))).href)));
describe('the virtual store', () => objectStoreContract(() => Promise.resolve(new VirtualObjectStore(nodeTimers))));

test('a missing directory is not created, because it may be a volume that is not mounted', async () => {
  const store = await open(pathToFileURL(join(root, 'missing')).href);

  await expect(store.put('a', [])).rejects.toThrow('mount its volume');
  await expect(store.get('a')).rejects.toMatchObject({ code: 'refused' });
});

test('nothing is written below a mount point whose volume has gone', async () => {
  const mountPoint = mkdtempSync(join(root, 'mount-'));
  const store = await open(pathToFileURL(mountPoint).href);
  await store.create('claims/1', []);
  await store.list('claims/');

  renameSync(mountPoint, `${mountPoint}-volume`);
  mkdirSync(mountPoint);
  await expect(store.put('a', [])).rejects.toThrow('mount its volume');
  await expect(store.get('claims/1')).rejects.toMatchObject({ code: 'refused' });
  expect(readdirSync(mountPoint)).toEqual([]);

  renameSync(`${mountPoint}-volume`, mountPoint);
  await store.put('a', []);
});

test('a request that waits for a directory is dropped at its signal', async () => {
  const store = await open(pathToFileURL(mkdtempSync(join(root, 'store-'))).href);
  const late = new AbortController();
  const puts = ['a', 'b', 'c', 'd'].map((key) => store.put(`t/${key}`, [], key === 'c' ? late.signal : undefined));

  late.abort();
  await Promise.allSettled(puts);

  await expect(puts[2]).rejects.toMatchObject({ code: 'unavailable' });
  expect((await store.list('t/')).map(({ key }) => key)).toEqual(['t/a', 't/b', 't/d']);
});

test('a download from S3 that stalls in its body closes its connection at its signal', async () => {
  const late = new AbortController();
  const server = createServer((_, response) =>
    response.writeHead(200, { 'content-length': 9 }).write('a', () => setImmediate(() => late.abort())),
  );
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const closed = once(server, 'connection').then(
    ([socket]) => new Promise((done) => (socket as Socket).on('close', done)),
  );
  const url = `s3://bucket?endpoint=http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const store = await openObjectStore({ url, accessKeyId: 'key', secretAccessKey: 'secret', ...nodeObjectStoreTools });

  await expect(store.get('a', undefined, late.signal)).rejects.toMatchObject({ code: 'unavailable' });

  await closed;
  store.close();
  server.close();
});

test.each([
  ['/var/bucket', 'wrong form'],
  ['file://relative/path', 'wrong form'],
  ['s3://key:secret@bucket', 'no keys'],
  ['s3://bucket?regoin=x', 'unknown parameter regoin'],
  ['s3://bucket?kms-key=', 'has no value'],
  ['s3://bucket?conditional-writes=no', 'true or false'],
  [`s3://bucket?ca-file=${join(root, 'missing.pem')}`, 'cannot be read'],
  ['s3://bucket?endpoint=http://127.0.0.1:1&ca-file=ca.pem', 'has no TLS'],
  ['s3://bucket?endpoint=host:9000', 'https://host:port'],
])('the URL %s is refused', async (url, words) => {
  await expect(open(url)).rejects.toThrow(words);
});
