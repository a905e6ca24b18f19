/** With real sockets, because only grpc-js reports a lost connection like the clean end of a stream. */
import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import { silentLogger } from '@ottla/base';
import { type ClientPlatform, platformOf } from '@ottla/client-core';
import { startNode } from '@ottla/node';
import { expect, onTestFinished, test } from 'vitest';
import { Queue } from '../src/index.ts';

test('a worker keeps its job and the key when a proxy closes its connection', async () => {
  const node = await startNode({ memory: true, settings: { 'offsets.topic.num.partitions': 1 } });
  const proxy = await startProxy(node.ports.grpc);
  const options = { bootstrapServers: node.grpcBootstrap, logger: silentLogger };
  const direct = new Queue<string>('jobs', options);
  const proxied = new Queue<string>('jobs', { ...options, platform: proxy.platform });
  onTestFinished(async () => {
    await Promise.all([direct.close(0), proxied.close(0)]);
    await node.stop();
  });
  const runs: string[] = [];
  const end = new AbortController();
  await direct.add('first', { key: 'k' });
  await direct.add('second', { key: 'k' });
  proxied.work(async (job) => {
    runs.push(job.data);
    if (job.data === 'first') await once(end.signal, 'abort');
  });
  await expect.poll(() => runs).toEqual(['first']);
  direct.work((job) => void runs.push(job.data));

  expect(proxy.closeConnections()).toBeGreaterThan(0);
  // A released job would return after its back-off of about a second.
  await direct.add('later', { delay: 3000 });
  await expect.poll(() => runs).toContain('later');
  end.abort();
  await expect.poll(() => runs).toContain('second');

  expect(runs).toEqual(['first', 'later', 'second']);
});

/** A client with this platform makes all its connections through the proxy, also those to an advertised address. */
async function startProxy(nodePort: number): Promise<{ platform: ClientPlatform; closeConnections: () => number }> {
  const sockets: Socket[] = [];
  const server = createServer((client) => {
    const node = connect(nodePort, '127.0.0.1');
    for (const socket of [client, node]) sockets.push(socket.on('error', () => undefined));
    client.pipe(node).pipe(client);
  }).listen(0, '127.0.0.1');
  onTestFinished(() => void server.close());
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  const real = platformOf({});
  return {
    platform: { ...real, rpc: { ...real.rpc, channel: (options) => real.rpc.channel({ ...options, port }) } },
    closeConnections: () => sockets.splice(0).map((socket) => socket.destroy()).length,
  };
}
