/** The responses in which providers differ, from a scripted server. The suites `tiers` and `restore` have real servers. */
import { once } from 'node:events';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { type ObjectStore, StoreThrottledError } from '@ottla/base';
import { nodeObjectStoreTools } from '@ottla/platform-node';
import { expect, onTestFinished, test, vi } from 'vitest';
import { openObjectStore } from '../src/index.ts';
import { RequestQueue } from '../src/request-queue.ts';

vi.stubEnv('AWS_EC2_METADATA_DISABLED', 'true');

type Respond = (response: ServerResponse, request: IncomingMessage) => unknown;

async function storeWith(respond: Respond, parameters = ''): Promise<ObjectStore> {
  const server = createServer((request, response) => request.resume().on('end', () => respond(response, request)));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const url = `s3://bucket?endpoint=http://127.0.0.1:${(server.address() as AddressInfo).port}${parameters}`;
  const store = await openObjectStore({ url, accessKeyId: 'key', secretAccessKey: 'secret', ...nodeObjectStoreTools });
  onTestFinished(() => {
    store.close();
    server.close();
  });
  return store;
}

function fail(response: ServerResponse, status: number, code: string): void {
  response.writeHead(status).end(`<Error><Code>${code}</Code><Message>No.</Message></Error>`);
}

test.each([
  [403, 'InvalidObjectState', 'archived', 'restore-object'],
  [403, 'AccessDenied', 'refused', 's3:GetObject'],
  [400, 'KMS.DisabledException', 'refused', 'kms:Decrypt'],
  [404, 'NoSuchBucket', 'refused', 'create the bucket'],
  [500, 'InternalError', 'unavailable', 's3://bucket/a'],
])('%d %s is %s', async (status, name, code, words) => {
  const read = (await storeWith((response) => fail(response, status, name))).get('a');

  await expect(read).rejects.toMatchObject({ code });
  await expect(read).rejects.toThrow(words);
});

test.each([
  [503, 'SlowDown'],
  [429, 'TooManyRequests'],
  [400, 'KMS.ThrottlingException'],
])('%d %s is throttling', async (status, name) => {
  const store = await storeWith((response) => fail(response, status, name));

  await expect(store.get('a')).rejects.toBeInstanceOf(StoreThrottledError);
});

test('416 is an object that ends before the range', async () => {
  const store = await storeWith((response) => fail(response, 416, 'InvalidRange'));

  expect(await store.get('a', { position: 5, length: 1 })).toHaveLength(0);
});

test('a body that breaks off is an outage, and neither a short object nor a wrong URL', async () => {
  const store = await storeWith((response) =>
    response.writeHead(200, { 'content-length': 99 }).write('<List', () => response.destroy()),
  );

  await expect(store.get('a')).rejects.toMatchObject({ code: 'unavailable' });
  await expect(store.list('a/')).rejects.toMatchObject({ code: 'unavailable' });
});

test('the deletion of a missing object may get 404, but not that in a missing bucket', async () => {
  const codes = ['NoSuchKey', 'NoSuchBucket'];
  const store = await storeWith((response) => fail(response, 404, codes.shift() ?? ''));

  await store.delete('a');
  await expect(store.delete('a')).rejects.toMatchObject({ code: 'refused' });
});

test.each([
  [501, 'NotImplemented'],
  [400, 'InvalidArgument'],
  [403, 'SignatureDoesNotMatch'],
])('a server that refuses CRC-32C with %d gets MD5 from then on', async (status, name) => {
  const digests: unknown[] = [];
  const store = await storeWith((response, { headers }) => {
    digests.push(headers['content-md5']);
    if ('x-amz-checksum-crc32c' in headers) fail(response, status, name);
    else response.end();
  });

  for (const key of ['a', 'b']) await store.put(key, [Buffer.from('a'), Buffer.from('bc')]);

  // The digest of "abc" in RFC 1321.
  const md5 = Buffer.from('900150983cd24fb0d6963f7d28e17f72', 'hex').toString('base64');
  expect(digests).toEqual([undefined, md5, md5]);
});

test('without conditional writes, create checks for the object first', async () => {
  const conditions: unknown[] = [];
  const store = await storeWith((response, { method, headers }) => {
    if (method === 'PUT') conditions.push(headers['if-none-match']);
    if (conditions.length === 0) fail(response, 404, 'NoSuchKey');
    else response.end();
  }, '&conditional-writes=false');

  await store.create('a', []);

  await expect(store.create('a', [])).rejects.toMatchObject({ code: 'alreadyExists' });
  expect(conditions).toEqual([undefined]);
});

test('a download reports progress before its end', async () => {
  let body: ServerResponse | undefined;
  const store = await storeWith((response) => (body = response.writeHead(200, { 'content-length': 9 })).write('a'));
  let sent = 1;
  const sendNext = (): void => {
    sent += 1;
    if (sent <= 9) body?.write('a');
  };

  expect(await store.get('a', undefined, undefined, sendNext)).toHaveLength(9);
});

test('a waiting request shares the progress of the one before it', async () => {
  const queue = new RequestQueue(1);
  const events: string[] = [];

  await Promise.all([
    queue.run({}, (moved) => Promise.resolve().then(moved)),
    queue.run({ progressed: () => events.push('progress') }, () => Promise.resolve(events.push('begun'))),
  ]);

  expect(events.slice(0, 3)).toEqual(['progress', 'progress', 'begun']);
});
