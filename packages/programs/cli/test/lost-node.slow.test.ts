/** Nodes that do not return are removed from the cluster, and their replicas are replaced, as docs/operations/runbook-nodes.md describes it. */
import { Admin } from '@ottla/admin';
import { type Cluster, startCluster } from '@ottla/node';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { ottla } from './typed.ts';

let cluster: Cluster;
let admin: Admin;

beforeAll(async () => {
  cluster = await startCluster({ metadataNodes: 3, brokers: 4 });
  // The last two nodes stop during the tests.
  const server = cluster.nodes[0]?.grpcBootstrap ?? '';
  process.env['OTTLA_BOOTSTRAP_SERVER'] = server;
  admin = new Admin({ bootstrapServers: server });
  await admin.createTopics([
    { name: 'copied', partitions: 4, replicationFactor: 2 },
    { name: 'single', partitions: 4, replicationFactor: 1 },
  ]);
  await lose(3);
}, 120_000);

afterAll(async () => {
  await admin.close();
  await cluster.stop();
});

/** Kills a node, and waits until its broker is fenced. */
async function lose(nodeId: number): Promise<void> {
  await cluster.kill(nodeId - 1);
  while ((await admin.describeQuorum()).brokers.some(({ id, fenced }) => id === nodeId && !fenced))
    await new Promise((resolve) => setTimeout(resolve, 50));
}

async function replicasOf(topic: string): Promise<readonly number[]> {
  const [described] = await admin.describeTopics([topic], { sizes: false });
  return described?.partitions.flatMap(({ replicaIds }) => replicaIds) ?? [];
}

test('a stopped node with the only replica of a partition is removed only with --force', async () => {
  const refused = await ottla('cluster', 'members', 'remove', '3');
  const { quorum } = await admin.describeQuorum();
  const forced = await ottla('cluster', 'members', 'remove', '3', '--force');

  expect(refused).toMatchObject({ code: 1, out: '' });
  expect(refused.err).toMatch(
    /node 3 has the only complete replica of partition \d of single, which .* start node 3 first and .* --force/,
  );
  expect(quorum?.members.map(({ id }) => id)).toContain(3);
  expect(forced).toMatchObject({ code: 0, out: 'the voters of the metadata quorum are now 1, 2\n' });
}, 120_000);

test('ottla doctor does not advise to start a removed node, and names the partition without a leader once', async () => {
  const removed = await ottla('doctor');
  const { err } = await ottla('cluster', 'unregister', '3');
  const unregistered = await ottla('doctor', '--all');

  expect(err).toMatch(/no other broker has the records of partition \d of single; unregistering would lose them/);
  expect(removed.out).toMatch(
    /^brokers: do not start them again\. Run "ottla cluster decommission 3 --execute".*unregister 3"$/m,
  );
  expect(unregistered.out).toMatch(/^ok +brokers +- +3 active$/m);
  for (const { code, out } of [removed, unregistered]) {
    expect(code).toBe(1);
    expect(
      out.match(/none for partition \d of single: all complete replicas are out of service, on node 3$/gm),
    ).toHaveLength(1);
    expect(out).toMatch(/^leaders: restore the logs.*elect-leaders TOPIC --unclean/m);
    expect(out).not.toMatch(/: start /);
  }
}, 120_000);

test('a decommission moves what it can, and names the partition that has no complete replica', async () => {
  const moved = await ottla('cluster', 'decommission', '3', '--execute');
  const copied = await replicasOf('copied');
  const elected = await ottla('topic', 'elect-leaders', 'single', '--unclean');
  const repeated = await ottla('cluster', 'decommission', '3', '--execute');

  expect(moved).toMatchObject({ code: 1, out: '' });
  expect(moved.err).toMatch(/partition \d of single cannot be copied, because .* out of service, on node 3\./);
  expect(copied).not.toContain(3);
  expect(elected.code).toBe(0);
  expect((await ottla('doctor')).out).toContain('an unclean election may have lost records of topic single');
  expect(repeated).toMatchObject({ code: 0, out: 'node 3 has no replicas\n' });
  expect(await replicasOf('single')).not.toContain(3);
}, 120_000);

test('a decommission of an unregistered node ends when its replicas are replaced', async () => {
  await admin.deleteTopics(['single']);
  await lose(4);
  const removed = await ottla('cluster', 'members', 'remove', '4');
  const unregistered = await ottla('cluster', 'unregister', '4');
  const before = await replicasOf('copied');
  const moved = await ottla('cluster', 'decommission', '4', '--execute');

  expect(removed.code).toBe(0);
  expect(unregistered.err).toBe('');
  expect(before).toContain(4);
  expect(moved).toMatchObject({ code: 0, out: 'node 4 has no replicas\n' });
  expect(await replicasOf('copied')).not.toContain(4);
}, 120_000);

test('on the two hosts that are left, a new topic with one replica is named, with the command that adds another', async () => {
  const chosen = await ottla('topic', 'create', 'chosen', '--replication-factor', '1');
  const { err } = await ottla('topic', 'create', 'plain', '--partitions', '1');
  const advice = /"ottla (topic alter .*)"/.exec(err)?.[1]?.split(' ') ?? [];

  expect(chosen).toMatchObject({ code: 0, err: '' });
  expect(await ottla(...advice)).toMatchObject({ code: 0 });
  expect(await replicasOf('plain')).toHaveLength(2);
}, 120_000);
