/** Nodes are replaced by a new one with a single command, as docs/operations/runbook-nodes.md describes it. */
import { Admin } from '@ottla/admin';
import { type Cluster, startCluster, startNode } from '@ottla/node';
import { Producer } from '@ottla/producer';
import { expect, test } from 'vitest';
import { freePort } from '../../node/test/support/free-port.ts';
import { leaveThrottle } from './interrupted-move.ts';
import { ottla } from './typed.ts';

/** Starts another node, which waits until it is added. */
async function startNew(nodeId: number, cluster: Cluster) {
  const peer = await freePort();
  const settings = {
    'node.id': nodeId,
    'cluster.id': cluster.clusterId,
    'metadata.nodes': cluster.nodes.map(({ ports }, index) => `${index + 1}@127.0.0.1:${ports.peer}`).join(),
  };
  return { address: `${nodeId}@127.0.0.1:${peer}`, starting: startNode({ memory: true, ports: { peer }, settings }) };
}

test('after the loss of two nodes, a new one and the others get their replicas', async () => {
  // Node 4 is only a broker.
  await using cluster = await startCluster({ metadataNodes: 3, brokers: 4 });
  const server = cluster.nodes[0]?.grpcBootstrap ?? '';
  const admin = new Admin({ bootstrapServers: server });
  await admin.createTopics([{ name: 'orders', partitions: 4, replicationFactor: 3 }]);
  const producer = new Producer({ bootstrapServers: server });
  await producer.sendMany(Array.from({ length: 400 }, (_, index) => ({ topic: 'orders', value: `order ${index}` })));
  await producer.close();
  await cluster.kill(1);
  await cluster.kill(3);
  const { address, starting } = await startNew(5, cluster);

  const replaced = await ottla(
    ...['cluster', 'members', 'add', address, '--remove', '2', '--remove', '4', '--bootstrap-server', server],
  );
  const [orders] = await admin.describeTopics(['orders'], { sizes: false });
  await admin.close();

  expect(replaced).toMatchObject({ code: 0, out: 'the voters of the metadata quorum are now 1, 3, 5\n' });
  expect(replaced.err).toMatch(/^ottla: \d partitions of node 2 have all replicas again; /m);
  expect(replaced.err).toMatch(/^ottla: \d partitions of node 4 have all replicas again; /m);
  expect(orders?.partitions.map(({ inSyncReplicaIds }) => [...inSyncReplicaIds].sort())).toEqual(
    Array.from({ length: 4 }, () => [1, 3, 5]),
  );
  await (await starting).stop();
}, 120_000);

test('a node that still runs can be replaced through its own address, although its metadata is old afterwards', async () => {
  await using cluster = await startCluster({ brokers: 3 });
  const [, leaving] = cluster.nodes;
  const port = leaving?.ports.grpc ?? 0;
  const admin = new Admin({ bootstrapServers: cluster.nodes[0]?.grpcBootstrap ?? '' });
  await admin.createTopics([{ name: 'orders', partitions: 4, replicationFactor: 3 }]);
  const { address, starting } = await startNew(4, cluster);
  // The client begins with a random server, and most of them are this node.
  const servers = ['127.0.0.1', 'localhost', 'LOCALHOST', 'Localhost', 'localHost'].map((host) => `${host}:${port}`);

  const command = ['cluster', 'members', 'add', address, '--bootstrap-server', servers.join()];

  const mistyped = await ottla(...command, '--remove', '22');
  const replaced = await ottla(...command, '--remove', '2');
  const [orders] = await admin.describeTopics(['orders'], { sizes: false });
  await admin.close();

  expect(mistyped).toMatchObject({ code: 2, out: '' });
  expect(mistyped.err).toMatch(/node 22 cannot be replaced, because the members are 1, 2, 3;.*Nothing was changed/);
  expect(replaced.err).toMatch(/^ottla: 4 partitions of node 2 have all replicas again; /m);
  expect(orders?.partitions.map(({ replicaIds }) => [...replicaIds].sort())).toEqual(
    Array.from({ length: 4 }, () => [1, 3, 4]),
  );
  await (await starting).stop();
}, 120_000);

test('a repeated command ends the throttle of an interrupted one whose moves are complete', async () => {
  await using cluster = await startCluster({ brokers: 3 });
  const server = cluster.nodes[0]?.grpcBootstrap ?? '';
  const admin = new Admin({ bootstrapServers: server });
  await admin.createTopics([{ name: 'orders', partitions: 1, replicationFactor: 2 }]);
  await leaveThrottle(admin, 'orders', 3);
  const [, second] = cluster.nodes;
  const before = (await admin.moves.status()).throttled;

  const repeated = await ottla(
    ...[
      'cluster',
      'members',
      'add',
      `2@127.0.0.1:${second?.ports.peer}`,
      '--remove',
      '9',
      '--bootstrap-server',
      server,
    ],
  );

  expect(repeated.out).toMatch('node 9 is no member (already removed)');
  expect([before, (await admin.moves.status()).throttled]).toEqual([true, false]);
  await admin.close();
}, 120_000);

test('a replacement whose replicas cannot be copied has the exit code 1', async () => {
  await using cluster = await startCluster({ brokers: 3 });
  const server = cluster.nodes[0]?.grpcBootstrap ?? '';
  const admin = new Admin({ bootstrapServers: server });
  await admin.createTopics([{ name: 'orders', partitions: 1, replicationFactor: 3 }]);
  await admin.alterConfigs({ type: 'broker', name: '' }, [{ name: 'cordoned.log.dirs', operation: 'set', value: '*' }]);
  await admin.close();
  const { address, starting } = await startNew(4, cluster);

  const replaced = await ottla('cluster', 'members', 'add', address, '--remove', '2', '--bootstrap-server', server);

  expect(replaced).toMatchObject({ code: 1, out: 'the voters of the metadata quorum are now 1, 3, 4\n' });
  expect(replaced.err).toContain('the members are changed, but not all replicas of node 2 are replaced');
  await (await starting).stop();
}, 120_000);
