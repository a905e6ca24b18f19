/** The client and the serializers against a server that fails as other registries and proxies do. */
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { avro, fromRegistry, SchemaRegistry } from '../src/index.ts';

let responses: (readonly [status: number, body: string] | 'reset')[] = [];
let requests: string[] = [];
let url: string;

const server = createServer((request, response) => {
  requests.push(`${request.method} ${request.url} ${request.headers.authorization ?? ''}`.trim());
  const next = responses.shift() ?? 'reset';
  if (next === 'reset') request.socket.destroy();
  else response.writeHead(next[0]).end(next[1]);
});

beforeAll(async () => {
  await once(server.listen(0, '127.0.0.1'), 'listening');
  url = `127.0.0.1:${(server.address() as AddressInfo).port}`;
});
afterAll(() => {
  server.closeAllConnections();
  server.close();
});

function script(...next: typeof responses): void {
  responses = next;
  requests = [];
}

const record = Uint8Array.of(0, 0, 0, 0, 7, 2);

test('only the verdict that an id is unknown makes a bad record', async () => {
  const serde = fromRegistry({ registry: new SchemaRegistry({ url, retries: 0 }) });
  script('reset', [503, 'busy'], [404, 'not here'], [403, '{"error_code":40301,"message":"no"}']);

  for (const retriable of [true, true, false, false])
    await expect(serde.loadToDeserialize(record, 't')).rejects.toMatchObject({ retriable });

  script([404, '{"error_code":40403,"message":"Schema not found"}']);
  await serde.loadToDeserialize(record, 't');
  expect(() => serde.deserialize(record, 't')).toThrow('the registry has no schema 7');
  expect(serde.loadToDeserialize(record, 't')).toBeUndefined();
});

test('concurrent records share one request, and later ones need no promise', async () => {
  const serde = fromRegistry({ registry: url });
  script([200, '{"schema":"\\"long\\""}']);

  await Promise.all([serde.loadToDeserialize(record, 'a'), serde.loadToDeserialize(record, 'b')]);

  expect(requests).toEqual(['GET /schemas/ids/7']);
  expect(serde.loadToDeserialize(record, 'c')).toBeUndefined();
  expect(serde.deserialize(record, 'c')).toBe(1n);
});

test('a call moves to the next address with its login, but a deletion without a response is not repeated', async () => {
  const registry = new SchemaRegistry({ url: `${url}/a,${url}/b/`, sasl: { token: () => 'token' } });
  script('reset', [200, '[1]']);

  expect(await registry.versions('../x y')).toEqual([1]);
  await expect(registry.delete('x', { version: 'latest' })).rejects.toMatchObject({ outcome: 'unknown' });

  expect(requests).toEqual([
    'GET /a/subjects/..%2Fx%20y/versions Bearer token',
    'GET /b/subjects/..%2Fx%20y/versions Bearer token',
    'DELETE /b/subjects/x/versions/latest Bearer token',
  ]);
});

test('a password in the address is sent as a login, and appears in no message', async () => {
  script([401, '{"error_code":401,"message":"who?"}']);

  const subjects = new SchemaRegistry(`http://ann:se%2Fcret@${url}`).subjects();

  await expect(subjects).rejects.toThrow(`schema registry http://${url}: who?`);
  expect(requests).toEqual([`GET /subjects Basic ${btoa('ann:se/cret')}`]);
  expect(() => new SchemaRegistry({ url: `http://${url}`, tls: true })).toThrow(/must begin with https/);
});

test('a read-only load looks the schema up, and does not register it', async () => {
  script([200, '{"subject":"t-key","version":1,"id":7,"schema":"\\"long\\""}']);

  await avro('"long"', { registry: url }).loadToSerialize('t', 'key', { readOnly: true });

  expect(requests).toEqual([expect.stringMatching(/^POST \/subjects\/t-key(\?|$)/)]);
});
