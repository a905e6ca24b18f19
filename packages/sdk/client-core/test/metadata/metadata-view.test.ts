/** The metadata of the client: one request at a time, and newer data is never replaced by older data. */
import { clusterService, type GetMetadataRequest, type GetMetadataResponse, serveUnary } from '@ottla/rpc';
import { describe, expect, it } from 'vitest';
import { Connection, emptyView, MetadataView, resolveClientOptions, withMetadata } from '../../src/index.ts';
import { limits, virtualPlatform } from '../virtual-client.ts';

function response(leaderId: number, leaderEpoch: number): GetMetadataResponse {
  const partition = {
    partition: 0,
    leaderId,
    leaderEpoch,
    replicaIds: [],
    inSyncReplicaIds: [],
    offlineReplicaIds: [],
  };
  const topic = { name: 't', topicId: 'id', internal: false, partitions: [partition] };
  return {
    clusterId: 'c',
    controllerId: 1,
    version: '0.11.0',
    nodes: [{ id: leaderId, host: 'n', port: 1, rack: '' }],
    topics: [topic],
  };
}

describe('a view', () => {
  it('never returns to the leader of an earlier epoch', () => {
    const newer = withMetadata(emptyView, response(2, 5));
    expect(withMetadata(newer, response(1, 4)).topics.get('t')?.partitions[0]?.leaderId).toBe(2);
    expect(withMetadata(newer, response(1, 6)).topics.get('t')?.partitions[0]?.leaderId).toBe(1);
  });

  it('uses the host of the server for a node without a host', () => {
    const nodes = [{ id: 1, host: '', port: 9093, rack: '' }];

    const view = withMetadata(emptyView, { ...response(1, 0), nodes }, 'found.example');

    expect(view.nodes.get(1)).toEqual({ host: 'found.example', port: 9093, nodeId: 1 });
  });

  it('has the reason why a topic is not available, until it is', () => {
    const error = { code: 3, message: 'no such topic' };
    const missing = { name: 't', topicId: '', internal: false, partitions: [], error };
    const without = withMetadata(emptyView, { ...response(1, 0), topics: [missing] });
    expect(without.problems.get('t')).toEqual(error);
    expect(withMetadata(without, response(1, 0)).problems.size).toBe(0);
  });

  it('is refreshed by one request at a time, and later callers share the next one', async () => {
    const platform = virtualPlatform();
    const requests: GetMetadataRequest[] = [];
    const { address } = await platform.rpc.listen({ host: 'n', port: 0, ...limits }, [
      serveUnary(clusterService.getMetadata, (request) => {
        requests.push(request);
        return response(1, 0);
      }),
    ]);
    const settings = resolveClientOptions({ bootstrapServers: `n:${address.port}` });
    const view = new MetadataView(new Connection(settings, platform), { allowAutoCreate: true, maxAgeMs: 1_000 });

    view.topic('t');
    const first = view.refresh();
    view.want(['u']);
    await platform.time.settle(Promise.all([first, view.refresh(), view.refresh(), view.refresh()]));

    expect(requests.map(({ topics }) => topics)).toEqual([['t'], ['t', 'u']]);
    expect(view.topic('t')?.topicId).toBe('id');
    expect(view.isStale()).toBe(false);
    await platform.time.advance(1_500);
    expect(view.isStale()).toBe(true);
  });

  it('uses the next server if one cannot be reached', async () => {
    const platform = virtualPlatform();
    const { address } = await platform.rpc.listen({ host: 'n', port: 0, ...limits }, [
      serveUnary(clusterService.getMetadata, () => response(1, 0)),
    ]);
    const settings = resolveClientOptions({ bootstrapServers: `gone:1,n:${address.port}` });
    const view = new MetadataView(new Connection(settings, platform), { allowAutoCreate: true, maxAgeMs: 1_000 });
    await platform.time.settle(view.refresh());
    expect(view.view.clusterId).toBe('c');
  });

  it('uses the next server if one does not respond soon', async () => {
    const platform = virtualPlatform();
    const silent = serveUnary(clusterService.getMetadata, () => new Promise<GetMetadataResponse>(() => undefined));
    const first = await platform.rpc.listen({ host: 'n', port: 0, ...limits }, [silent]);
    const second = await platform.rpc.listen({ host: 'n', port: 0, ...limits }, [
      serveUnary(clusterService.getMetadata, () => response(1, 0)),
    ]);
    const bootstrapServers = `n:${first.address.port},n:${second.address.port}`;
    const connection = new Connection(resolveClientOptions({ bootstrapServers }), platform);
    const view = new MetadataView(connection, { allowAutoCreate: true, maxAgeMs: 1_000 });

    await platform.time.settle(view.refresh());

    expect(view.view.clusterId).toBe('c');
    expect(platform.time.elapsedMs).toBeLessThan(2_000);
  });

  it('reports that no server could be reached', async () => {
    const platform = virtualPlatform();
    const connection = new Connection(resolveClientOptions({ bootstrapServers: 'gone:1' }), platform);
    const view = new MetadataView(connection, { allowAutoCreate: true, maxAgeMs: 1_000 });
    const failure = await platform.time.settle(view.refresh().catch((error: unknown) => error));
    expect(failure).toMatchObject({ code: 'connectionFailed', retriable: true });
  });
});
