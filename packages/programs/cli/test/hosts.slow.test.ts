/** A host with the brokers 2 and 12, as an operator sees it. */
import { Admin } from '@ottla/admin';
import { startCluster, startNode } from '@ottla/node';
import { expect, it, onTestFinished, vi } from 'vitest';
import { freePort } from '../../node/test/support/free-port.ts';
import { type Ended, ottla } from './typed.ts';

it('a further broker with the role metadata does not start (INV-HOST-3)', async () => {
  await expect(startNode({ memory: true, settings: { 'node.id': 12, 'broker.host.id': 2 } })).rejects.toThrow(
    /only the first node of a host may vote/,
  );
});

async function startHosts() {
  const cluster = await startCluster({ metadataNodes: 1, brokers: 2 });
  onTestFinished(() => cluster.stop());
  const first = cluster.nodes[0]!;
  const run = (...args: readonly string[]): Promise<Ended> =>
    ottla('cluster', ...args, '--bootstrap-server', first.grpcBootstrap);
  const admin = new Admin({ bootstrapServers: first.grpcBootstrap });
  onTestFinished(() => admin.close());
  const settings = {
    'node.id': 12,
    'broker.host.id': 2,
    roles: 'broker',
    'cluster.id': (await admin.describeCluster()).clusterId,
    'metadata.nodes': `1@127.0.0.1:${first.ports.peer}`,
  };
  const further = await startNode({ memory: true, ports: { peer: await freePort() }, settings });
  onTestFinished(() => further.stop());
  return { cluster, further, admin, run };
}

it('a further broker leaves alone only when it is stopped, and never before its replicas', async () => {
  const { further, admin, run } = await startHosts();
  await admin.createTopics([{ name: 't', partitions: 3, replicationFactor: 2 }]);

  expect((await run('remove', '12', '--execute')).err).toContain('restart that host with a lower --brokers');

  await further.stop();

  await expect(admin.unregisterBroker(12)).rejects.toThrow('host 2 could get second ones');
  expect((await run('remove', '12', '--execute')).out).toContain('is removed; keep the data directory of host 2');
}, 60_000);

it('the removal of a further broker without a registration warns of the shared directory', async () => {
  const { further, admin, run } = await startHosts();
  await further.stop();
  await admin.unregisterBroker(12);

  expect((await run('remove', '12')).out).toContain('unless that is the directory of a host');
  expect((await run('remove', '12', '--execute')).out).toContain('unless that is the directory of a host');
}, 60_000);

it('a host is shown, emptied and removed as a whole', async () => {
  const { cluster, further, admin, run } = await startHosts();
  await admin.createTopics([{ name: 't', partitions: 3 }]);
  const finding = async () => (await admin.diagnose()).find(({ check }) => check === 'hosts');

  expect((await run('status')).out).toMatch(/^12 +2 +active/m);
  expect((await finding())?.found).toBe('3 brokers on 2 hosts');
  expect((await run('remove', '2', '--execute')).err).toContain('also has node 12; add --host');
  expect((await run('decommission', '12', '--host', '--execute')).out).toBe('the host of node 12 has no replicas\n');
  expect(await admin.moves.replicasOn([1, 2, 12])).toEqual([{ nodeId: 1, partitions: 3 }]);

  await further.stop();
  await cluster.kill(1);
  await vi.waitFor(
    async () => expect((await finding())?.remedy).toContain('"ottla cluster remove 2 --host --execute"'),
    { timeout: 30_000 },
  );

  expect((await run('remove', '2', '--host', '--execute')).out).toMatch(/^the host with nodes 2.+12 is removed/);
  expect(await admin.describeQuorum()).toMatchObject({ brokers: [{ id: 1 }], quorum: { members: [{ id: 1 }] } });
}, 60_000);
