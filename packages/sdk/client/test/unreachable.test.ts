/** Clients whose address has no node. */
import { type Socket } from 'node:net';
import * as admin from '@ottla/admin';
import { silentLogger } from '@ottla/base';
import * as schemas from '@ottla/schemas';
import * as streams from '@ottla/streams';
import { expect, onTestFinished, test, vi } from 'vitest';
import { followKey } from '../../keys/src/browser.ts';
import { Client } from '../src/index.ts';
import {
  cluster,
  expectClientError,
  failureOf,
  kept,
  logged,
  logger,
  nowMs,
  offline,
  settle,
  useCluster,
  wrongPort,
} from './contract-rig.ts';

useCluster();

test('clients that fail together do not retry together', async () => {
  const failures = Array.from({ length: 8 }, () => kept(new admin.Admin(offline())).listTopics().catch(nowMs));

  expect(new Set(await settle(Promise.all(failures))).size).toBeGreaterThan(4);
});

test('liveMap names a missing node, and waits until its signal', async () => {
  const stop = new AbortController();
  const failure = failureOf(streams.liveMap('orders', { ...offline(), signal: stop.signal }));
  await cluster.clock.advance(2_000);

  stop.abort();

  expect(logged.join()).toContain('client.unreachable');
  expect(await settle(failure)).toBe(stop.signal.reason);
});

test('the error for a port with another protocol has its address', async () => {
  const address = await wrongPort((socket) => socket.end('HTTP/1.1 400 Bad Request\r\n\r\n'));

  await expect(kept(new admin.Admin({ bootstrapServers: address, logger: silentLogger })).listTopics()).rejects.toThrow(
    address,
  );
});

test('a silent port is named while the call still waits', async () => {
  const address = await wrongPort(() => undefined);

  void failureOf(kept(new admin.Admin({ bootstrapServers: address, logger })).listTopics());

  await expect.poll(() => logged.join()).toContain(`"address":"${address}","reason":"no response"`);
});

test('the client of the registry keeps the contract', async () => {
  const url = await wrongPort((socket) => socket.destroy());
  const registry = new schemas.SchemaRegistry({ url, logger, retries: 0, requestTimeoutMs: '30s' });

  await expect(registry.subjects()).rejects.toThrow(new RegExp(`${url}.*HTTP port`));
  await expect(registry.subjects({ signal: AbortSignal.abort('left') })).rejects.toBe('left');
  await expect(registry.delete('a', { dryRun: true } as object)).rejects.toThrow(schemas.InvalidOptionError);
  const invalid = await failureOf(registry.parse({ type: 'AVRO', schema: '{' }));
  expectClientError(invalid);
  expect(invalid).toBeInstanceOf(schemas.SchemaError);
  await registry[Symbol.asyncDispose]();
  await expect(registry.subjects()).rejects.toThrow(schemas.ClosedError);
});

test('followKey keeps the contract', async () => {
  const warn = vi.spyOn(console, 'warn').mockImplementation((line: string) => logged.push(line));
  onTestFinished(() => warn.mockRestore());
  const url = `http://${await wrongPort((socket) => socket.destroy())}`;
  const stop = new AbortController();
  const options = { urls: [url], topic: 'orders', key: 'a', token: () => 'token', signal: stop.signal, colour: 'red' };

  const next = followKey(options).next();
  await expect.poll(() => logged.join()).toMatch(new RegExp(`colour.*${url}.*HTTP port`));
  stop.abort();

  expect((await next).done).toBe(true);
  expectClientError(await failureOf(followKey({ ...options, urls: [] }).next()));
});

const httpCalls = [
  ['the registry', (url: string) => new schemas.SchemaRegistry({ url, logger, retries: 0 }).subjects()],
  ['keyToken', (httpUrl: string) => kept(new Client({ ...offline(), httpUrl })).keyToken('orders', { key: 'a' })],
] as const;

test.each(httpCalls)('a silent port of %s is named while the call still waits', async (_name, call) => {
  const sockets: Socket[] = [];
  const url = `http://${await wrongPort((socket) => sockets.push(socket))}`;

  void failureOf(call(url));

  await expect.poll(() => logged.join()).toContain(`"address":"${url}","reason":"no response"`);
  for (const socket of sockets) socket.destroy();
});

test('a slow first response of an HTTP port is not called unreachable', async () => {
  const sockets: Socket[] = [];
  const refusal = 'HTTP/1.1 404 Not Found\r\nconnection: close\r\n\r\n';
  const slow = await wrongPort((socket) => {
    sockets.push(socket);
    socket.once('data', (bytes) => bytes.includes('/livez') && socket.end(refusal));
  });
  const silent = await wrongPort((socket) => sockets.push(socket));

  for (const [, call] of httpCalls) void failureOf(call(`http://${slow}`));
  await expect.poll(() => sockets.length).toBeGreaterThanOrEqual(httpCalls.length);
  // The warning for this later call shows that the time for the others has passed.
  void failureOf(httpCalls[0][1](`http://${silent}`));

  await expect.poll(() => logged.join()).toContain(silent);
  expect(logged.join()).not.toContain(slow);
  for (const socket of sockets) socket.destroy();
});
