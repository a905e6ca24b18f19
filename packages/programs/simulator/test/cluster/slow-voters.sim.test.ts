/**
 * Brokers that join a cluster whose voters get little processor time. Each member costs the metadata leader about 20 events a second for
 * heartbeats alone. With eight other members and 10 ms for each event, its queue outgrows the deadline of a read, and no broker can start.
 */
import { expect, test } from 'vitest';
import { ScriptedCluster } from './scripted-cluster.ts';

const voters = [1, 2, 3];
const brokers = [4, 5, 6, 7, 8, 9];

async function joiningSlowVoters(eventMs: number): Promise<ScriptedCluster> {
  const hostIds = Object.fromEntries(brokers.map((id) => [id, (id % 3) + 1]));
  const cluster = new ScriptedCluster(1, { spares: { running: 6, later: 0 }, hostIds, sessionTimeoutMs: 6_000 });
  for (const id of voters) cluster.machine(id).eventMs = eventMs;
  for (const id of voters) void cluster.machine(id).start();
  await cluster.until(() => waiting(cluster, voters).length === 0);
  for (const id of brokers) void cluster.machine(id).start();
  return cluster;
}

function waiting(cluster: ScriptedCluster, ids: readonly number[]): number[] {
  return ids.filter((id) => cluster.machine(id).node === undefined);
}

test('six brokers join voters that need 4 ms for each event', async () => {
  const cluster = await joiningSlowVoters(4);

  await cluster.control.pass(15_000);

  expect(waiting(cluster, brokers)).toEqual([]);
});

test('brokers wait for an overloaded leader, and join soon after it has recovered', async () => {
  const cluster = await joiningSlowVoters(10);
  await cluster.control.pass(65_000);
  expect(cluster.events('node.waiting').join()).toMatch(/the metadata leader, node \d, has not answered yet/);

  for (const id of voters) cluster.machine(id).eventMs = 0.1;
  await cluster.control.pass(10_000);

  expect(waiting(cluster, brokers)).toEqual([]);
});
