/** Nodes up to 0.10.0 report their version only in the description of the cluster. */
import { silentLogger } from '@ottla/base';
import { defaultClientPlatform } from '@ottla/client-core';
import { clusterService, createMemoryRpc, serveUnary } from '@ottla/rpc';
import { createVirtualPlatform } from '@ottla/testing';
import { expect, test } from 'vitest';
import { type Client, connect } from '../src/index.ts';

const limits = { messageBytesMax: 1_000_000, streamsPerConnectionMax: 100, connectionsMax: 100 };

async function withNodeOf(version: string, use: (client: Client) => Promise<unknown>): Promise<unknown> {
  const { compression, crc32c } = defaultClientPlatform();
  const platform = createVirtualPlatform(1, { rpc: ({ timers }) => createMemoryRpc({ timers }), compression, crc32c });
  const cluster = { clusterId: 'old', controllerId: 1, nodes: [{ id: 1, host: 'one', port: 9093, rack: '' }] };
  await platform.rpc.listen({ host: 'one', port: 9093, healthAndReflection: false, ...limits }, [
    serveUnary(clusterService.getMetadata, () => ({ ...cluster, topics: [] })),
    serveUnary(clusterService.describeCluster, () => ({ ...cluster, version })),
  ]);
  const client = await connect({ bootstrapServers: 'one:9093', platform, logger: silentLogger, env: {}, lazy: true });
  return platform.time.settle(use(client).finally(() => client.close(0)));
}

test.each<[string, (client: Client) => Promise<unknown>]>([
  ['a ping', (client) => client.ping()],
  ['a send', async (client) => (await client.producer()).send({ topic: 'orders', value: 'a' })],
])('%s refuses a node before 0.10.0', async (_call, use) => {
  await expect(withNodeOf('0.9.0', use)).rejects.toMatchObject({
    kafkaError: 'UNSUPPORTED_VERSION',
    message: expect.stringMatching(/the node runs Ottla 0\.9\.0, .* needs 0\.10\.0 or newer/),
  });
});

test('a client accepts a node of 0.10.0', async () => {
  await expect(withNodeOf('0.10.0', (client) => client.ping())).resolves.toBeUndefined();
});
