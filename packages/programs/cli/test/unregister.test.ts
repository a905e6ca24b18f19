/** `ottla cluster unregister` warns before it gives up the last copy of a partition. */
import { Admin } from '@ottla/admin';
import { type Cluster, startCluster } from '@ottla/node';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { type Ended, ottla, ottlaOnTerminal } from './typed.ts';

let cluster: Cluster;
let admin: Admin;

beforeAll(async () => {
  cluster = await startCluster({ metadataNodes: 1, brokers: 3 });
  const server = cluster.nodes[0]?.grpcBootstrap ?? '';
  process.env['OTTLA_BOOTSTRAP_SERVER'] = server;
  admin = new Admin({ bootstrapServers: server });
  await admin.createTopics([
    { name: 'pair', partitions: 1, replicationFactor: 2 },
    { name: 'safe', partitions: 1, replicationFactor: 3 },
  ]);
  await admin.reassignPartitions([{ topic: 'pair', partition: 0, replicaIds: [2, 3] }]);
  while ((await admin.listReassignments()).length > 0);
}, 120_000);

afterAll(async () => {
  await admin.close();
  await cluster.stop();
});

async function lose(nodeId: number): Promise<void> {
  await cluster.kill(nodeId - 1);
  const isFenced = async () => (await admin.describeQuorum()).brokers.find(({ id }) => id === nodeId)?.fenced;
  await expect.poll(isFenced, { timeout: 60_000 }).toBe(true);
}

function onTerminal(typed: string, ...args: readonly string[]): Promise<Ended> {
  return ottlaOnTerminal(typed, 'cluster', 'unregister', ...args);
}

test('the last complete replica is named before the cluster is asked, and again after the other one has gone', async () => {
  await lose(2);
  const rejected = await ottla('cluster', 'unregister', '3');
  const confirmed = await onTerminal('y\n', '3');
  const forced = await onTerminal('', '3', '--force');
  await lose(3);
  const first = await onTerminal('', '2');
  const declined = [await onTerminal('\n', '3'), await onTerminal('', '3')];
  const second = await ottla('cluster', 'unregister', '3');

  expect(rejected.code).toBe(1);
  expect(rejected.err).toMatch(/no other broker has a complete replica of partition 0 of pair; .*\n.*is in service/);
  expect(confirmed.err).toMatch(/anyway\? .*is in service/);
  expect(forced.err).toMatch(/complete replica.*\n[^?]*is in service/);
  for (const { code, err } of declined) {
    expect(code).not.toBe(0);
    expect(err).toMatch(/unregistering would lose them.*\nUnregister node 3 anyway\? .*nothing was changed/);
  }
  expect(first).toMatchObject({ code: 0, err: '' });
  expect(second).toMatchObject({ code: 0, out: 'removed the registration of broker 3\n' });
  expect(second.err).toMatch(/no other broker has the records of partition 0 of pair; unregistering would lose them/);
}, 120_000);
