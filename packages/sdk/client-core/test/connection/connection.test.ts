/** Calls to any node of the cluster. */
import { clusterService, serveUnary } from '@ottla/rpc';
import { expect, test } from 'vitest';
import { Connection, resolveClientOptions } from '../../src/index.ts';
import { limits, virtualPlatform } from '../virtual-client.ts';

test.each(['a:1,b:1', 'b:1,a:1'])(
  'calls at the same time all leave a node that does not respond (%s)',
  async (bootstrapServers) => {
    const platform = virtualPlatform();
    const { rpc, time } = platform;
    const never = new Promise<never>(() => undefined);
    const response = { clusterId: 'c', controllerId: 1, nodes: [], topics: [] };
    const request = { topics: [], allTopics: false, allowAutoCreate: false };
    await rpc.listen({ host: 'a', port: 1, ...limits }, [serveUnary(clusterService.getMetadata, () => never)]);
    await rpc.listen({ host: 'b', port: 1, ...limits }, [serveUnary(clusterService.getMetadata, () => response)]);
    const connection = new Connection(resolveClientOptions({ bootstrapServers }), platform);

    const calls = [1, 2].map(() => connection.readAny(clusterService.getMetadata, request, 'the cluster'));

    expect(await time.settle(Promise.all(calls))).toMatchObject([{ clusterId: 'c' }, { clusterId: 'c' }]);
    expect(time.clock.monotonicMs()).toBeLessThan(5000);
    connection.close();
  },
);
