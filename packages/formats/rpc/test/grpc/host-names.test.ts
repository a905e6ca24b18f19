/** The name server is slow or fails, as it does for the name of a dead container. */
import type { MessageCodec, RpcMethod, RpcNetwork } from '@ottla/base';
import { expect, it, onTestFinished } from 'vitest';
import { createGrpcNetwork } from '../../src/index.ts';
import { serveUnary } from '../../src/stream/serve-unary.ts';
import { clock, timers } from '../real-ports.ts';

const limits = { messageBytesMax: 1000, streamsPerConnectionMax: 10, connectionsMax: 10, healthAndReflection: false };
const text: MessageCodec<string> = {
  encode: (message) => Buffer.from(message),
  decode: (bytes) => Buffer.from(bytes).toString(),
};
const echo: RpcMethod<string, string> = { path: '/test.v1.T/Echo', kind: 'unary', request: text, response: text };
const found = (): Promise<readonly string[]> => Promise.resolve(['127.0.0.1']);
const never = (): Promise<readonly string[]> => new Promise(() => undefined);
const failure = (): Promise<readonly string[]> => Promise.reject(new Error('getaddrinfo EAI_AGAIN'));

async function listen(network: RpcNetwork): Promise<number> {
  const server = await network.listen({ host: '127.0.0.1', port: 0, ...limits }, [serveUnary(echo, (sent) => sent)]);
  onTestFinished(() => server.close(0));
  return server.address.port;
}

/** Each attempt has its own channel, as those of nodes have. */
async function attempt(network: RpcNetwork, host: string, port: number, deadlineMs = 60_000): Promise<string> {
  const channel = network.channel({ host, port, messageBytesMax: 1000 });
  try {
    return await channel.unary(echo, 'reached', { deadlineMs }).catch(() => 'failed');
  } finally {
    channel.close();
  }
}

it('all attempts to reach a name share the look-up that is in flight', async () => {
  const names: string[] = [];
  const lookup = (name: string): Promise<readonly string[]> => {
    names.push(name);
    return name === 'dead.test' ? never() : found();
  };
  const network = createGrpcNetwork({ clock, timers, lookup });
  const port = await listen(network);

  for (let count = 0; count < 5; count += 1) expect(await attempt(network, 'dead.test', port, 20)).toBe('failed');

  expect(await attempt(network, 'alive.test', port)).toBe('reached');
  expect(names).toEqual(['dead.test', 'alive.test']);
});

it.each([
  ['does not end', never],
  ['fails', failure],
])('a server is reached at its last good address if the look-up %s', async (_, later) => {
  const lookups = [found, later];
  const network = createGrpcNetwork({ clock, timers, lookup: () => (lookups.shift() ?? later)() });
  const port = await listen(network);

  expect([await attempt(network, 'node.test', port), await attempt(network, 'node.test', port)]).toEqual([
    'reached',
    'reached',
  ]);
  expect(lookups).toEqual([]);
});

it('a name that was not found is looked up again', async () => {
  const lookups = [failure];
  const network = createGrpcNetwork({ clock, timers, lookup: () => (lookups.shift() ?? found)() });
  const port = await listen(network);

  expect(await attempt(network, 'node.test', port)).toBe('failed');
  expect(await attempt(network, 'node.test', port)).toBe('reached');
});
