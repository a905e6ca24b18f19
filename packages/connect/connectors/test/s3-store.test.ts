/** The S3 sink against a small store on the loopback interface, which refuses the checksum headers as some compatible stores do. */
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { buffer } from 'node:stream/consumers';
import { inflateRawSync } from 'node:zlib';
import { configOf, createPluginContext, type RawConfig, type Schema, SinkHarness } from '@ottla/connect';
import { afterAll, beforeEach, expect, test } from 'vitest';
import { s3Sink } from '../src/s3/connector.ts';

const objects = new Map<string, Buffer>();
const methods: string[] = [];
const server = createServer((request, response) => {
  void buffer(request).then((body) => {
    const [key = ''] = decodeURIComponent(request.url ?? '').split('?');
    const fail = (status: number, code: string): unknown =>
      response.writeHead(status).end(`<Error><Code>${code}</Code><Message>${code}</Message></Error>`);
    methods.push(request.method ?? '');
    if (Object.keys(request.headers).some((name) => /^x-amz-(sdk-checksum|checksum|trailer)/.test(name)))
      return fail(400, 'InvalidArgument');
    if (request.method === 'GET') return response.end('<ListBucketResult></ListBucketResult>');
    if (key.startsWith('/lake/narrow/_')) return fail(403, 'AccessDenied');
    if (request.method === 'DELETE') objects.delete(key);
    else if (objects.has(key)) return fail(412, 'PreconditionFailed');
    else objects.set(key, body);
    return response.end();
  });
});
await once(server.listen(0, '127.0.0.1'), 'listening');
afterAll(() => void server.close());
beforeEach(() => {
  objects.clear();
  methods.length = 0;
});

const config = {
  ...{ 'store.url': `http://127.0.0.1:${(server.address() as AddressInfo).port}`, 's3.bucket.name': 'lake' },
  ...{ 'aws.access.key.id': 'test-key', 'aws.secret.access.key': 'test-secret' },
};
const levelsOf = async (more: RawConfig, isStart: boolean): Promise<string[] | undefined> =>
  (await s3Sink.check?.(configOf(s3Sink, { ...config, ...more }), { ...createPluginContext(), isStart }))?.map(
    ({ level }) => level,
  );

test('check writes an object and deletes it, and the check before a start only lists', async () => {
  expect(await levelsOf({}, true)).toEqual(['ok']);
  expect(methods).toEqual(['GET']);

  expect(await levelsOf({}, false)).toEqual(['ok', 'ok']);
  expect([methods, objects.size]).toEqual([['GET', 'GET', 'PUT', 'PUT', 'DELETE'], 0]);
}, 60_000);

test('keys that may write only into the directories of topics get a warning', async () => {
  expect(await levelsOf({ 'topics.dir': 'narrow' }, false)).toEqual(['ok', 'warning']);
}, 60_000);

test('the compression of another format gets a warning', async () => {
  expect(await levelsOf({ format: 'avro', 's3.compression.type': 'gzip' }, true)).toEqual(['ok', 'warning']);
  expect(await levelsOf({ format: 'avro', 'avro.codec': 'deflate' }, true)).toEqual(['ok']);
}, 60_000);

test('an Avro file has its schema, and then its values between two equal markers', async () => {
  const valueSchema: Schema = { type: 'struct', name: 'Row', fields: [{ name: 'id', schema: { type: 'int32' } }] };
  const sink = new SinkHarness(s3Sink, { ...config, format: 'avro', 'avro.codec': 'deflate' }, { tolerant: true });
  sink.append([1, 'bad', -64].map((id) => ({ topic: 'a', value: { id }, valueSchema })));
  await sink.start();
  await sink.deliver();
  await sink.stop();

  const file = objects.get('/lake/topics/a/partition=0/a+0+0000000000.avro') ?? Buffer.alloc(0);
  const start = file.indexOf(file.subarray(-16));
  const [count, length = 0] = file.subarray(start + 16);
  expect(file.toString('latin1', 0, start)).toMatch(/^Obj.{3}avro\.schema.+"name":"Row".+avro\.codec.deflate.$/s);
  expect([count, [...inflateRawSync(file.subarray(-16 - length / 2, -16))]]).toEqual([4, [2, 127]]);
  expect(sink.rejected).toHaveLength(1);
}, 60_000);
