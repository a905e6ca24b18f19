/** The pool on real HTTP/2 connections, with the stream limit of a node. */

import { type RpcChannel, RpcError, type RpcListener, type RpcMethod, type RpcStream, serve } from '@ottla/base';
import { defaultClientPlatform } from '@ottla/client-core';
import { createGrpcNetwork } from '@ottla/rpc';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { ChannelPool } from '../src/channel-pool.ts';

const bytes = { encode: (message: Uint8Array) => message, decode: (message: Uint8Array) => message };
const methodOf = (name: string): RpcMethod<Uint8Array, Uint8Array> => ({
  path: `/test.Pool/${name}`,
  kind: 'bidirectional',
  request: bytes,
  response: bytes,
});
const echo = methodOf('Echo');
const unread = methodOf('Unread');
const ignore = (): void => undefined;
const ignoring = { message: ignore, drained: ignore, ended: ignore, failed: ignore };
const mebibyte = new Uint8Array(2 ** 20);
const address = { host: '127.0.0.1', messageBytesMax: 2 ** 22 };

let listener: RpcListener;
let pool: ChannelPool;
/** The client's end of the socket, for each call that the server has got. */
let peers: string[];
let echoed: number;
let closedChannels: number;

beforeEach(async () => {
  const { clock, timers } = defaultClientPlatform();
  const rpc = createGrpcNetwork({ clock, timers });
  peers = [];
  echoed = 0;
  closedChannels = 0;
  listener = await rpc.listen(
    {
      ...address,
      port: 0,
      streamsPerConnectionMax: 100,
      connectionsMax: 100,
      healthAndReflection: false,
      uploadMemory: { windowBytesMax: Infinity, reserve: () => expect.unreachable() },
    },
    [
      serve(echo, (stream, { peer }) => {
        peers.push(peer);
        const message = (request: Uint8Array): void => {
          echoed += 1;
          stream.write(request);
        };
        return { ...ignoring, message, ended: () => stream.end() };
      }),
      serve(unread, (stream, { peer }) => {
        peers.push(peer);
        stream.pause();
        return ignoring;
      }),
    ],
  );
  pool = new ChannelPool({
    listen: (options, registrations) => rpc.listen(options, registrations),
    channel: (options) => {
      const channel = rpc.channel(options);
      const close = (): void => {
        closedChannels += 1;
        channel.close();
      };
      return { open: channel.open.bind(channel), unary: channel.unary.bind(channel), close };
    },
  });
});

afterEach(async () => {
  pool.close();
  await listener.close(0);
});

const newPart = () => pool.channel({ ...address, port: listener.address.port });
const sockets = (): number => new Set(peers).size;
const call = (part: RpcChannel) => part.unary(echo, Uint8Array.of(1), { deadlineMs: 100_000 });
const hold = (part: RpcChannel, count: number): RpcStream<Uint8Array>[] =>
  Array.from({ length: count }, () => part.open(unread, ignoring));

/** More than the window of a connection, which has 8 MiB in each direction. */
async function exchange12MiB(part: RpcChannel): Promise<void> {
  for (let count = 0; count < 12; count += 1)
    expect((await part.unary(echo, mebibyte, { deadlineMs: 100_000 })).length).toBe(2 ** 20);
}

test('responses that one part does not read leave the window of the connection to the others', async () => {
  const stream = newPart().open(echo, ignoring);
  stream.pause();
  for (let count = 0; count < 20; count += 1) stream.write(mebibyte);
  await expect.poll(() => echoed).toBe(20);

  await exchange12MiB(newPart());

  expect(sockets()).toBe(1);
});

test('requests that the node does not read, as of throttled producers, leave the window to the others', async () => {
  for (const stream of hold(newPart(), 8)) for (let count = 0; count < 4; count += 1) stream.write(mebibyte);

  await exchange12MiB(newPart());

  expect(sockets()).toBe(1);
});

test('uploads share a second connection, on which the node accepts more than the 2 MiB of other calls', async () => {
  await call(newPart());

  const sent = [newPart(), newPart()].map(
    (part) =>
      new Promise<void>((drained) => {
        const stream = part.open(unread, { ...ignoring, drained }, { isUpload: true });
        for (let count = 0; count < 9; count += 1) stream.write(mebibyte);
      }),
  );
  await Promise.all([...sent, exchange12MiB(newPart())]);

  expect(sockets()).toBe(2);
});

test('a part with more calls than a connection has streams waits alone', async () => {
  const greedy = newPart();
  const streams = hold(greedy, 400);
  await expect.poll(() => peers.length).toBe(250);

  await call(newPart());

  expect(sockets()).toBe(2);
  for (const stream of streams) stream.abort(new RpcError('cancelled', 'the test is over'));
  greedy.close();
  expect(closedChannels).toBe(1);
});

test('many parts with one endless call each get further connections', async () => {
  for (let count = 0; count < 250; count += 1) hold(newPart(), 1);

  await call(newPart());

  await expect.poll(() => peers.length).toBe(251);
  expect(sockets()).toBe(3);
});

test('calls that end, fail or are aborted give their slots back', async () => {
  const part = newPart();

  for (let count = 0; count < 51; count += 1) {
    await call(part);
    await expect(part.unary(methodOf('Missing'), Uint8Array.of(1))).rejects.toMatchObject({ code: 'unimplemented' });
    hold(part, 1)[0]!.abort(new RpcError('cancelled', 'not needed'));
  }

  expect(sockets()).toBe(1);
});

test('the calls of others continue on a retired connection, which closes after them and is replaced once', async () => {
  const parts = [newPart(), newPart(), newPart()];
  const events: string[] = [];
  const stream = newPart().open(echo, {
    ...ignoring,
    message: () => events.push('message'),
    ended: () => events.push('ended'),
  });
  await Promise.all(parts.map(call));

  for (const part of parts) {
    part.retire?.();
    part.close();
    await call(newPart());
  }
  expect(closedChannels).toBe(0);
  stream.write(Uint8Array.of(1));
  stream.end();

  await expect.poll(() => events).toEqual(['message', 'ended']);
  expect(sockets()).toBe(2);
  expect(closedChannels).toBe(1);
});

test('a connection outlives its parts, until its node has left the cluster', async () => {
  const part = newPart();
  await call(part);

  part.close();
  pool.keepOnly([{ ...address, port: listener.address.port }]);
  expect(closedChannels).toBe(0);
  pool.keepOnly([]);

  expect(closedChannels).toBe(1);
});
