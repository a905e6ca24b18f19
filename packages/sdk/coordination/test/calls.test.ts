/** The results of requests when nodes and connections fail: reads continue, and changes are never silently repeated. */
import { coordinationService } from '@ottla/rpc';
import { expect, test } from 'vitest';
import { type OttlaClientError, textOf } from '../src/index.ts';
import { errorOf, startCluster } from './test-cluster.ts';

test('many requests in flight share one stream, and each gets its own response', async () => {
  const { cluster, client } = await startCluster();

  const keys = await cluster.settle(
    Promise.all(Array.from({ length: 200 }, (_, at) => client.put(`/k/${at}`, String(at)))),
  );

  expect(keys.map((key) => [key.path, textOf(key)])).toEqual(keys.map((_, at) => [`/k/${at}`, String(at)]));
  expect(cluster.wire.opened.get(coordinationService.call.path)).toBe(1);
});

test('a server that cannot be reached is skipped, for changes too', async () => {
  const { cluster, client } = await startCluster({ bootstrapServers: 'gone:1,node:9093' });

  const key = await cluster.settle(client.put('/a', 'x'));

  expect(key.version).toBe(1);
});

test('a change has certainly failed if no server can be reached', async () => {
  const { cluster, client } = await startCluster({ bootstrapServers: 'gone:1' });

  const error = await cluster.failureOf(client.put('/a', 'x'));

  expect(error).toMatchObject({ code: 'connectionFailed', outcome: 'definitelyFailed', retriable: true });
  expect(cluster.time.elapsedMs).toBeLessThan(20_000);
});

test('a change whose response is lost ends as unknown, and is not sent again', async () => {
  const { cluster, client } = await startCluster();
  await cluster.settle(client.put('/a', '1'));
  cluster.wire.losesResponses = true;

  const put = errorOf(client.put('/a', '2'));
  await cluster.time.runUntil(() => cluster.node.metadata.image().coordination.keys.get('/a')?.version === 2);
  cluster.wire.break();
  const error = await cluster.settle(put);
  cluster.wire.losesResponses = false;
  await cluster.time.advance(10_000);

  expect(error).toMatchObject({ code: 'connectionFailed', outcome: 'unknown' });
  expect(await cluster.settle(client.get('/a'))).toMatchObject({ version: 2 });
});

test('a repeated request ends as unknown if an earlier attempt may have taken effect', async () => {
  const { cluster, client } = await startCluster();
  await cluster.settle(client.get('/a'));
  cluster.wire.losesResponses = true;

  const opened = errorOf(client.openSession());
  await cluster.time.runUntil(() => cluster.node.metadata.image().coordination.sessions.size > 0);
  cluster.wire.break();
  await cluster.stop();
  const error = await cluster.settle(opened);

  expect(error).toMatchObject({ code: 'connectionFailed', outcome: 'unknown' });
});

test('a change on a node that hangs ends as unknown in time', async () => {
  const { cluster, client } = await startCluster();
  await cluster.settle(client.get('/a'));
  const beganMs = cluster.time.elapsedMs;
  cluster.wire.losesRequests = true;

  const error = await cluster.failureOf(client.put('/a', '2'));

  expect(error).toMatchObject({ code: 'timedOut', outcome: 'unknown' });
  expect(cluster.time.elapsedMs - beganMs).toBeLessThan(6_100);
});

test('a read continues after its stream has failed', async () => {
  const { cluster, client } = await startCluster();
  await cluster.settle(client.put('/a', 'x'));
  cluster.wire.losesResponses = true;

  const read = client.get('/a');
  await cluster.time.advance(10);
  cluster.wire.break();
  cluster.wire.losesResponses = false;

  expect(await cluster.settle(read)).toMatchObject({ path: '/a' });
});

test('a read on a node that hangs is sent again on another stream', async () => {
  const { cluster, client } = await startCluster();
  await cluster.settle(client.put('/a', 'x'));
  cluster.wire.losesRequests = true;

  const read = client.get('/a');
  await cluster.time.advance(1_000);
  cluster.wire.losesRequests = false;

  expect(await cluster.settle(read)).toMatchObject({ path: '/a' });
  expect(cluster.wire.opened.get(coordinationService.call.path)).toBe(2);
});

test('changes in flight get their responses when the node stops normally, and none is unknown', async () => {
  const { cluster, client } = await startCluster();
  await cluster.settle(client.get('/a'));
  const outcomes: string[] = [];
  const puts = Array.from({ length: 50 }, (_, at) =>
    client.put(`/k/${at}`, '').then(
      () => outcomes.push('done'),
      (error: unknown) => outcomes.push((error as OttlaClientError).outcome),
    ),
  );

  await cluster.stop();
  await cluster.settle(Promise.all(puts));

  expect(outcomes).toHaveLength(50);
  expect(outcomes).not.toContain('unknown');
});

test('a change that a stopping node refuses before it begins is sent again', async () => {
  const { cluster, client } = await startCluster();
  cluster.wire.refusesStreams = 1;

  const key = await cluster.settle(client.put('/a', 'x'));

  expect(key.version).toBe(1);
  expect(cluster.wire.opened.get(coordinationService.call.path)).toBe(2);
});

test('a change waits, within its time limit, for a node that restarts', async () => {
  const { cluster, client } = await startCluster({ requestTimeoutMs: 30_000 });
  await cluster.settle(client.get('/a'));
  await cluster.stop();

  const put = client.put('/a', 'x');
  await cluster.time.advance(5_000);
  await cluster.start();

  expect(await cluster.settle(put)).toMatchObject({ version: 1 });
});

test('requests in flight fail when the client is closed, and so do later ones', async () => {
  const { cluster, client } = await startCluster();
  await cluster.settle(client.get('/a'));
  cluster.wire.losesRequests = true;

  const read = client.get('/a').catch((error: unknown) => error);
  await cluster.time.advance(10);
  await cluster.settle(client.close());

  expect(await cluster.settle(read)).toMatchObject({ code: 'closed' });
  expect(await cluster.failureOf(client.get('/a'))).toMatchObject({ code: 'closed' });
});

test('the nodes of the cluster are returned', async () => {
  const { cluster, client } = await startCluster();

  expect(await cluster.settle(client.nodes())).toEqual([{ id: 1, host: 'node', port: 9093, rack: undefined }]);
});
