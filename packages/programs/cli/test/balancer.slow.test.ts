/** The balancer and the removal of a node, as an operator sees them. */
import { Admin, type BalancerStatus, type Finding } from '@ottla/admin';
import { type Cluster, startCluster } from '@ottla/node';
import { afterAll, beforeAll, expect, it, vi } from 'vitest';
import { type Ended, ottla } from './typed.ts';

let cluster: Cluster;
let admin: Admin;
const patiently = { timeout: 40_000, interval: 100 };

beforeAll(async () => {
  const settings = { 'balancer.broker.away.ms': 1000, 'balancer.interval.ms': 200 };
  cluster = await startCluster({ metadataNodes: 3, brokers: 5, settings });
  admin = new Admin({ bootstrapServers: cluster.nodes[0]?.grpcBootstrap ?? '' });
  await admin.createTopics([{ name: 'orders', partitions: 5, replicationFactor: 3 }]);
}, 60_000);

afterAll(async () => {
  await admin.close();
  await cluster.stop();
});

const run = (...args: readonly string[]): Promise<Ended> => ottla(...args, '--bootstrap-server', cluster.grpcBootstrap);

async function complaints(): Promise<readonly Finding[]> {
  const findings = await admin.diagnose();
  return findings.filter(({ level, check }) => level !== 'ok' && ['balancer', 'brokers', 'partitions'].includes(check));
}

async function metricsOfLeader(): Promise<string> {
  const node = cluster.nodes[(await admin.balancer.status()).leaderId - 1];
  return (await fetch(`http://127.0.0.1:${node?.ports.http}/metrics`)).text();
}

it('a paused balancer shows what it would repair, and doctor and the metrics report that it does not', async () => {
  const paused = await run('cluster', 'balancer', 'pause');
  await cluster.kill(4);
  await vi.waitFor(
    async () => expect(await metricsOfLeader()).toMatch(/^ottla_balancer_blocked_repairs 3$/m),
    patiently,
  );

  const { out } = await run('cluster', 'balancer', 'status');

  expect(paused.out).toBe('mode balance, paused: no move begins until "ottla cluster balancer resume"\n');
  expect(out).toMatch(/^5 +LOST \d+s +- +3 /m);
  expect(out.match(/^orders +\d +5 +\d +0 B +would move +node 5 was out of service for 1 s$/gm)).toHaveLength(3);
  expect(await complaints()).toContainEqual(
    expect.objectContaining({ level: 'problem', found: 'paused; it does not replace 3 lost replicas' }),
  );
}, 60_000);

it('after resume it repairs, and doctor only asks what becomes of the lost node', async () => {
  await run('cluster', 'balancer', 'resume');

  await vi.waitFor(async () => {
    expect(await complaints()).toMatchObject([{ level: 'warning', found: 'out of service, and without replicas: 5' }]);
    expect((await admin.balancer.status()).state).toBe('idle');
  }, patiently);

  expect((await complaints())[0]?.remedy).toContain('ottla cluster remove 5 --execute');
  expect(await metricsOfLeader()).toMatch(/^ottla_balancer_moves_total\{reason="repair"\} 3$/m);
}, 60_000);

it('a lost node is removed by one command, which can be repeated', async () => {
  const removed = await run('cluster', 'remove', '5', '--execute');
  const again = await run('cluster', 'remove', '5', '--execute');

  expect([removed.code, removed.out]).toEqual([
    0,
    'node 5 is removed; stop it if it runs, and delete its data directory\n',
  ]);
  expect([again.code, again.out]).toEqual([
    0,
    'nothing was removed: node 5 is no part of this cluster, whose members are 1, 2, 3, 4\n',
  ]);
  expect(await complaints()).toEqual([]);
}, 60_000);

it('a topic that is placed by hand stays until the balancer may adopt it', async () => {
  const partitions = [0, 1, 2, 3, 4].map((partition) => ({ topic: 'orders', partition, replicaIds: [1, 2, 3] }));
  await admin.reassignPartitions(partitions);
  await vi.waitFor(
    async () => expect(await admin.balancer.status()).toMatchObject({ state: 'idle', manualPartitions: 5 }),
    patiently,
  );

  const { out } = await run('cluster', 'balancer');
  const adopted = await run('cluster', 'balancer', 'adopt', 'orders');
  const unknown = await run('cluster', 'balancer', 'adopt', 'order');

  expect(out).toContain('placed by hand, and moved only from lost nodes: 5 partitions of topic orders');
  expect([adopted.out, unknown.code]).toEqual(['the balancer may now move 5 more partitions of orders\n', 1]);
  await vi.waitFor(async () => {
    const { state, brokers } = await admin.balancer.status();
    expect([state, brokers.at(-1)?.replicas]).toEqual(['idle', 3]);
  }, patiently);
}, 60_000);

it('a running node is removed by one command, whose moves are no placement by hand', async () => {
  const preview = await run('cluster', 'remove', '4');
  const removed = await ottla(
    'cluster',
    'remove',
    '4',
    '--execute',
    '--json',
    '--bootstrap-server',
    cluster.nodes[3]?.grpcBootstrap ?? '',
  );
  const impossible = await run('cluster', 'remove', '3', '--execute');
  const { quorum, brokers } = await admin.describeQuorum();

  expect(preview.out).toContain('- copy its replicas of 3 partitions to other nodes');
  expect(JSON.parse(removed.out)).toEqual({ nodeId: 4, removed: true, moved: 3 });
  expect([impossible.code, impossible.err]).toEqual([1, expect.stringContaining('Add a broker first')]);
  expect([quorum?.members.map(({ id }) => id), brokers.map(({ id }) => id)]).toEqual([
    [1, 2, 3],
    [1, 2, 3],
  ]);
  expect((await admin.balancer.status()).manualPartitions).toBe(0);
}, 60_000);

it('the mode is chosen for the whole cluster', async () => {
  const chosen = await run('cluster', 'balancer', 'mode', 'off', '--json');
  const wrong = await run('cluster', 'balancer', 'mode', 'on');

  expect(JSON.parse(chosen.out) as BalancerStatus).toMatchObject({ mode: 'off', modeChosen: true, state: 'off' });
  expect([wrong.code, wrong.err]).toEqual([2, expect.stringContaining('off, repair, balance')]);
  expect(await complaints()).toEqual([]);
});
