import { type MessageCodec, type RpcMethod, serve } from '@ottla/base';
import { expect, it, onTestFinished } from 'vitest';
import { createGrpcNetwork } from '../../src/index.ts';
import { clock, timers } from '../real-ports.ts';
import { delayingProxy } from './delaying-proxy.ts';

const host = '127.0.0.1';
const limits = { messageBytesMax: 1_000, streamsPerConnectionMax: 10, connectionsMax: 10, healthAndReflection: false };
const bytes: MessageCodec<Uint8Array> = { encode: (message) => message, decode: (encoded) => encoded };
const method: RpcMethod<Uint8Array, Uint8Array> = {
  path: '/lost.v1.Lost/Echo',
  kind: 'bidirectional',
  request: bytes,
  response: bytes,
};
const ignore = (): void => undefined;

it.each([
  ['a proxy closes the connection', 'failed'],
  ['the client ends its side', 'ended'],
])('if %s, the call has %s for its handler', async (_, expected) => {
  let report: (how: string) => void = ignore;
  const reported = new Promise<string>((resolve) => {
    report = resolve;
  });
  const network = createGrpcNetwork({ clock, timers });
  const listener = await network.listen({ host, port: 0, ...limits }, [
    serve(method, (stream) => ({
      message: (message) => void stream.write(message),
      drained: ignore,
      ended: () => report('ended'),
      failed: () => report('failed'),
    })),
  ]);
  const proxy = await delayingProxy(listener.address.port, 0);
  const channel = network.channel({ host, port: proxy.port, messageBytesMax: 1_000 });
  onTestFinished(async () => {
    channel.close();
    proxy.close();
    await listener.close(50);
  });

  const message = (): void => (expected === 'failed' ? proxy.close() : call.end());
  const call = channel.open(method, { message, drained: ignore, ended: ignore, failed: ignore });
  call.write(Uint8Array.of(1));

  expect(await reported).toBe(expected);
});
