/** The SDKs and the nodes use the same channel, so this covers the connections of both. */
import http2, { type ClientHttp2Session } from 'node:http2';
import { type MessageCodec, type RpcMethod, serve } from '@ottla/base';
import { expect, onTestFinished, test, vi } from 'vitest';
import { createGrpcNetwork } from '../../src/index.ts';
import { clock, timers } from '../real-ports.ts';

const bytes: MessageCodec<Uint8Array> = { encode: (message) => message, decode: (encoded) => encoded };
const method: RpcMethod<Uint8Array, Uint8Array> = {
  path: '/ids.v1.Ids/Echo',
  kind: 'bidirectional',
  request: bytes,
  response: bytes,
};
const host = '127.0.0.1';

test('a connection is replaced before its last stream id, and its open call continues', async () => {
  const connect = vi.spyOn(http2, 'connect');
  const network = createGrpcNetwork({ clock, timers });
  const limits = {
    messageBytesMax: 1_000,
    streamsPerConnectionMax: 100,
    connectionsMax: 20,
    healthAndReflection: false,
  };
  const echo = serve(method, (stream) => ({
    message: (message) => void stream.write(message),
    drained: () => undefined,
    ended: () => stream.end(),
    failed: () => undefined,
  }));
  const listener = await network.listen({ host, port: 0, ...limits }, [echo]);
  const channel = network.channel({ host, port: listener.address.port, messageBytesMax: 1_000 });
  onTestFinished(async () => {
    connect.mockRestore();
    channel.close();
    await listener.close(0);
  });
  const events: unknown[] = [];
  const open = channel.open(method, {
    message: ([first]) => void events.push(first),
    drained: () => undefined,
    ended: () => void events.push('ended'),
    failed: (error) => void events.push(error),
  });
  await channel.unary(method, Uint8Array.of(0));
  const session = connect.mock.results[0]!.value as ClientHttp2Session & { setNextStreamID(id: number): void };
  const closed = new Promise((resolve) => session.once('close', resolve));

  session.setNextStreamID(2 ** 31 - 5);
  for (let count = 0; count < 10; count += 1) await channel.unary(method, Uint8Array.of(count));
  open.write(Uint8Array.of(7));
  open.end();
  await closed;

  expect(events).toEqual([7, 'ended']);
  expect(connect).toHaveBeenCalledTimes(2);
});
