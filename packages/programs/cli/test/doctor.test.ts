/** `ottla doctor` on a healthy cluster, and on one with a lost node. */
import { Admin, type Finding } from '@ottla/admin';
import { type Cluster, startCluster, startNode } from '@ottla/node';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { freePort } from '../../node/test/support/free-port.ts';
import { ottla } from './typed.ts';

let cluster: Cluster;

beforeAll(async () => {
  cluster = await startCluster({ brokers: 3 });
}, 60_000);

afterAll(() => cluster.stop());

function replicationLevels(findings: readonly Finding[]): readonly string[] {
  return findings.filter(({ check }) => check === 'replicas' || check === 'settings').map(({ level }) => level);
}

it('a healthy cluster has no problem, and the exit code 0', async () => {
  const { code, out } = await ottla('doctor', '--json', '--bootstrap-server', cluster.grpcBootstrap);
  const findings = JSON.parse(out) as readonly Finding[];

  expect(findings.filter(({ level }) => level === 'problem')).toEqual([]);
  expect(findings.filter(({ check }) => check === 'Kafka address').map(({ node }) => node)).toEqual([1, 2, 3]);
  expect(findings.find(({ check }) => check === 'sync of the disk')?.found).toMatch(/^\d+\.\d\d ms/);
  expect(findings.find(({ check }) => check === 'transactions')?.level).toBe('ok');
  expect(code).toBe(0);
});

it('"ottla status" is "ottla cluster status"', async () => {
  const { code, out } = await ottla('status', '--bootstrap-server', cluster.grpcBootstrap);

  expect([code, out]).toEqual([0, expect.stringMatching(/^cluster .*\nmetadata quorum +leader \d.*\nbrokers\n/s)]);
});

it('topics with the defaults are fine, and one with one replica on three nodes is a warning', async () => {
  const admin = new Admin({ bootstrapServers: cluster.grpcBootstrap });
  await admin.createTopics([{ name: 'orders' }]);
  const before = await admin.diagnose();
  await admin.createTopics([{ name: 'single', replicationFactor: 1 }]);
  const { code, out } = await ottla('doctor', '--bootstrap-server', cluster.grpcBootstrap);
  await admin.deleteTopics(['orders', 'single']);
  await admin.close();

  expect(replicationLevels(before)).toEqual(['ok', 'ok']);
  expect(out).toMatch(/^WARNING +replicas +- +only one for topic single$/m);
  expect(out).toContain('ottla topic alter single --replication-factor 3');
  expect(code).toBe(0);
});

it.each([
  [{}, 'ok'],
  [{ 'offsets.topic.replication.factor': 3 }, 'problem'],
  [{ 'default.replication.factor': 3 }, 'problem'],
  [{ 'socket.request.max.bytes': 2_000_000, 'message.max.bytes': 3_000_000 }, 'warning'],
])('on one node, the settings %j are judged as %s', async (settings, level) => {
  await using node = await startNode({ memory: true, settings });
  const admin = new Admin({ bootstrapServers: node.grpcBootstrap });
  await admin.createTopics([{ name: 'orders', replicationFactor: 1 }]);
  const findings = await admin.diagnose();
  await admin.close();

  expect(replicationLevels(findings)).toEqual(['ok', level]);
});

it('a node with only the metadata is examined if it is named', async () => {
  await using separate = await startCluster({ metadataNodes: 2, brokers: 1 });
  const { out } = await ottla('doctor', '--json', '--bootstrap-server', separate.grpcBootstrap);
  const findings = JSON.parse(out) as readonly Finding[];

  expect(findings.filter(({ check }) => check === 'sync of the disk').map(({ node }) => node)).toEqual([1, 2]);
  expect(findings.filter(({ check }) => check === 'Kafka address')[1]?.found).toBe('none');
});

it('an advertised address that leads to another node is a problem', async () => {
  await using other = await startNode({ memory: true, settings: { 'node.id': 7 } });
  const settings = { 'grpc.advertised.listeners': [`PLAINTEXT://${other.grpcBootstrap}`] };
  await using node = await startNode({ memory: true, settings });
  const { out } = await ottla('doctor', '--bootstrap-server', node.grpcBootstrap);

  expect(out).toMatch(new RegExp(`^PROBLEM +gRPC address +1 +${other.grpcBootstrap}.*the address of node 7$`, 'm'));
});

it('a broker that lacks a listener of another one is a warning', async () => {
  await using first = await startCluster({ brokers: 1 });
  const settings = {
    'node.id': 2,
    'cluster.id': first.clusterId,
    roles: 'broker',
    'metadata.nodes': `1@127.0.0.1:${first.nodes[0]?.ports.peer}`,
    'peer.port': await freePort(),
    listeners: `INSIDE://:${await freePort()},OUTSIDE://:${await freePort()}`,
  };
  await using second = await startNode({ memory: true, settings });
  const { out } = await ottla('doctor', '--bootstrap-server', second.grpcBootstrap);

  expect(out).toMatch(/^WARNING +listeners +2 +OUTSIDE is missing on node 1,/m);
  expect(out).not.toContain('INSIDE is missing');
});

it('a lost node is a problem with a remedy, and the exit code 1', async () => {
  await cluster.nodes[2]?.stop();
  const { code, out } = await ottla('doctor', '--bootstrap-server', cluster.grpcBootstrap);

  expect(out).toMatch(/^PROBLEM +brokers +- +out of service: 3$/m);
  expect(out).toMatch(/^brokers: start them; .*ottla cluster remove 3 --host --execute"$/m);
  expect(out).toMatch(/\n1 problem, \d warnings?\n$/);
  expect(code).toBe(1);
});
