/**
 * Three real processes as one cluster: each serves all requests, leaders are killed under load, a leader is partitioned
 * in one direction, a wiped node is refused, and three nodes become five and three again.
 */
import { Admin } from '@ottla/admin';
import { Coordination, textOf } from '@ottla/coordination';
import { expect } from 'vitest';
import { withAdmin } from '../../support/cluster/healthy.ts';
import { addressOf, type Member, type RealCluster } from '../../support/cluster/real-cluster.ts';
import { NodeDidNotStart } from '../../support/node-process.ts';
import { sized } from '../../support/settings.ts';
import { expectWithin, testWithCluster } from '../../support/test.ts';
import { sleep, until } from '../../support/wait.ts';
import { brokerAway } from './broker-away.ts';
import { missingOf, WriteLoad } from './write-load.ts';

const rounds = sized(3);
const writers = 8;
const gapMsMax = 2_000;
const loadMs = 1_000;
const recoveryMs = 6_000;
const withinMs = 30_000;

const test = testWithCluster();

test('a topic and a key that were created through one node are visible on the others', async ({ cluster }) => {
  for (const [index, member] of cluster.members.entries()) {
    const bootstrapServers = cluster.bootstrap(member);
    const admin = new Admin({ bootstrapServers });
    const coordination = new Coordination({ bootstrapServers });
    await admin.createTopics([{ name: `of-${member.id}`, partitions: 3 }]);
    await coordination.put(`/of/${member.id}`, 'here');
    const topics = (await admin.listTopics()).map(({ name }) => name);
    const keys: string[] = [];
    for await (const key of coordination.list('/of/')) if (textOf(key) === 'here') keys.push(key.path);
    expect.soft(topics, `the topics of node ${member.id}`).toContain(`of-${member.id}`);
    expect.soft(keys, `the keys of node ${member.id}`).toHaveLength(index + 1);
    await Promise.all([admin.close(), coordination.close()]);
  }
});

test('clients go on without a killed broker, and report the partitions that they lack', ({ cluster }) =>
  brokerAway(cluster));

test('a killed leader loses no acknowledged write, and writes continue soon', async ({ cluster }) => {
  const gaps: number[] = [];
  for (let round = 1; round <= rounds; round += 1) {
    const name = `kill-${round}`;
    const load = loadOn(cluster, name);
    const leader = await cluster.leader();
    await sleep(loadMs);
    const killedMs = performance.now();
    await cluster.kill(leader);
    await sleep(recoveryMs);
    gaps.push(load.longestGapMs(killedMs - 100, performance.now()));
    const { acknowledged, unknown, failed } = await load.stop();
    const other = cluster.members.find(({ node }) => node !== undefined);
    const missing = await missingOf(load.acknowledged, `/${name}`, cluster.bootstrap(other));
    expect.soft(missing, `the lost writes of round ${round}`).toEqual([]);
    console.log(
      `  round ${round}: node ${leader.id} killed, gap ${(gaps.at(-1) ?? 0).toFixed(0)} ms, ${acknowledged} acknowledged, ${unknown} unknown, ${failed} failed`,
    );
    await cluster.start(leader);
  }
  const sorted = [...gaps].sort((one, other) => one - other);
  const at = (share: number): number => sorted[Math.min(sorted.length - 1, Math.ceil(sorted.length * share) - 1)] ?? 0;
  console.log(
    `  write gap over ${rounds} kills of a leader: p50 ${at(0.5).toFixed(0)} ms, p99 ${at(0.99).toFixed(0)} ms, most ${at(1).toFixed(0)} ms`,
  );
  expectWithin('the p99 of the write gap', at(0.99), gapMsMax);
});

test('a leader that no node reaches acknowledges no write that the others lack', async ({ cluster }) => {
  const load = loadOn(cluster, 'one-way');
  const old = await cluster.leader();
  const others = cluster.members.filter((member) => member !== old);
  await sleep(loadMs);
  const cutMs = performance.now();
  old.cut.cut();
  const next = await cluster.leader(others);
  await sleep(recoveryMs);
  const gapMs = load.longestGapMs(cutMs, performance.now());
  const report = await load.stop();
  const missing = await missingOf(load.acknowledged, '/one-way', cluster.bootstrap(next));
  expect.soft(missing, 'the acknowledged writes that the new leader lacks').toEqual([]);
  old.cut.heal();
  await until('the old leader follows again', async () => (await lagging(cluster)).length === 0, withinMs);
  console.log(
    `  one way: node ${old.id} unreached, node ${next.id} leads, gap ${gapMs.toFixed(0)} ms, ${JSON.stringify(report)}`,
  );
});

test('a voter with an empty disk is refused, and a node with a new id replaces it', async ({ cluster }) => {
  const initialVoter = cluster.members.find(({ id }) => id <= 3) as Member;
  await createTopicsIfNone(cluster);
  await cluster.stop(initialVoter);
  await cluster.wipe(initialVoter);
  const refusal = await refusalOf(cluster, initialVoter);
  expect.soft(refusal.code, 'the exit code of the wiped node').toBe(1);
  expect.soft(refusal.output).toContain('under a new id');
  const heir = await cluster.addMember(6);
  const starting = cluster.start(heir);
  await waitsToJoin(heir);
  const heirAddress = `${heir.id}@${addressOf(heir)}`;
  const replaced = await cluster.cli(
    'cluster',
    'members',
    'add',
    heirAddress,
    '--remove',
    String(initialVoter.id),
    '--force',
  );
  // The topic `away` has one replica of each partition, and every node has some of them.
  expect.soft(replaced.code, 'the exit code of a replacement that loses partitions').toBe(1);
  expect.soft(replaced.stderr).toContain('of away cannot be copied');
  await starting;
  cluster.members.splice(cluster.members.indexOf(initialVoter), 1);
  const voters = await votersOf(cluster);
  expect.soft(voters, 'the voters').toContain(heir.id);
  expect.soft(voters, 'the voters').not.toContain(initialVoter.id);
  await expectReplicasReplaced(cluster, initialVoter);
});

// Two nodes are added. Then two are removed, including the leader, during continuous writes.
test('three voters become five and three again without the loss of a write', async ({ cluster }) => {
  const load = loadOn(cluster, 'members');
  const added = [await cluster.addMember(4), await cluster.addMember(5)];
  const starting = Promise.all(added.map((member) => cluster.start(member)));
  await Promise.all(added.map(waitsToJoin));
  await cluster.mustCli('cluster', 'members', 'add', ...added.map((member) => `${member.id}@${addressOf(member)}`));
  await starting;
  const five = await votersOf(cluster);
  const leader = await cluster.leader();
  const leaving = [leader, cluster.members.find((member) => member !== leader && member.node !== undefined) as Member];
  await cluster.mustCli('cluster', 'members', 'remove', '--force', ...leaving.map(({ id }) => String(id)));
  const stayed = cluster.members.find((member) => !leaving.includes(member) && member.node !== undefined);
  const three = await votersOf(cluster, stayed);
  await sleep(loadMs);
  const report = await load.stop();
  const missing = await missingOf(load.acknowledged, '/members', cluster.bootstrap(stayed));
  expect.soft(missing, 'the lost writes').toEqual([]);
  expect.soft(report.failed, 'the writes that were given up').toBe(0);
  expect.soft(five, 'the voters after the addition').toHaveLength(5);
  expect.soft(three, 'the voters after the removal').toHaveLength(3);
  for (const { id } of leaving) expect.soft(three, 'the voters after the removal').not.toContain(id);
  console.log(`  voters ${five.join()}, then ${three.join()}: ${JSON.stringify(report)}`);
  await expectRemoved(cluster, leaving);
});

function loadOn(cluster: RealCluster, name: string): WriteLoad {
  const bootstraps = Array.from({ length: writers }, (_, at) =>
    cluster.bootstrap(cluster.members.filter(({ node }) => node !== undefined)[at % 3]),
  );
  return new WriteLoad(`/${name}`, bootstraps);
}

/** Members without contact to the leader, or with a large lag. */
async function lagging(cluster: RealCluster): Promise<readonly number[]> {
  const admin = new Admin({ bootstrapServers: cluster.bootstrap(await cluster.leader()) });
  try {
    const { quorum } = await admin.describeQuorum();
    if (quorum === undefined) return [-1];
    return quorum.members
      .filter(({ id, silentMs = 0 }) => id !== quorum.leaderId && silentMs > 1_000)
      .map(({ id }) => id);
  } finally {
    await admin.close();
  }
}

/** On a busy machine, a new node can take longer to start than `members add` waits for it. */
async function waitsToJoin({ id, ports }: Member): Promise<void> {
  await until(
    `node ${id} waits to be added`,
    async () => {
      const response = await fetch(`http://127.0.0.1:${ports.http}/readyz`).catch(() => undefined);
      return (await response?.text())?.includes('members add') === true;
    },
    2 * withinMs,
  );
}

/** A removed node reports its removal and does not start again. A wrong port and a repeated change get an error. */
async function expectRemoved(cluster: RealCluster, leaving: readonly Member[]): Promise<void> {
  for (const member of leaving) {
    const response = await fetch(`http://127.0.0.1:${member.ports.http}/readyz`);
    expect.soft(response.status, `the status of /readyz of node ${member.id}`).toBe(503);
    expect.soft(await response.text()).toContain(`node ${member.id} was removed`);
  }
  await Promise.all(leaving.map((member) => cluster.stop(member)));
  for (const member of leaving) {
    expect.soft((await refusalOf(cluster, member)).output).toContain('was removed from cluster');
    cluster.members.splice(cluster.members.indexOf(member), 1);
    expect.soft(await cluster.mustCli('cluster', 'members', 'remove', String(member.id))).toContain('already removed');
  }
  const [stayed] = cluster.members.filter(({ node }) => node !== undefined);
  const wrong = await cluster.cli('cluster', 'members', 'add', `9@127.0.0.1:${stayed?.ports.grpc ?? 0}`);
  expect.soft(wrong.code, 'the exit code for a node at a wrong port').toBe(1);
  expect.soft(wrong.stderr).toContain('is not the peer port');
}

/** The end of a node that must not start. */
async function refusalOf(cluster: RealCluster, member: Member): Promise<NodeDidNotStart> {
  try {
    await cluster.start(member);
  } catch (error) {
    if (error instanceof NodeDidNotStart) return error;
    throw error;
  }
  throw new Error(`node ${member.id} has started`);
}

/** For a case that runs alone. Otherwise the earlier cases have left topics with one replica and with three. */
function createTopicsIfNone(cluster: RealCluster): Promise<void> {
  return withAdmin(cluster, async (admin) => {
    const names = (await admin.listTopics()).map(({ name }) => name);
    if (!names.includes('away')) await admin.createTopics([{ name: 'away', partitions: 6, replicationFactor: 1 }]);
    if (!names.includes('of-1')) await admin.createTopics([{ name: 'of-1', partitions: 3 }]);
  });
}

async function votersOf(cluster: RealCluster, requested?: Member): Promise<readonly number[]> {
  const admin = new Admin({ bootstrapServers: cluster.bootstrap(requested) });
  try {
    const { quorum } = await admin.describeQuorum();
    return quorum?.members.filter(({ role }) => role === 'voter').map(({ id }) => id) ?? [];
  } finally {
    await admin.close();
  }
}

/** The command that replaces a node also replaces its replicas. Partitions whose only replica it had are lost. */
async function expectReplicasReplaced(cluster: RealCluster, gone: Member): Promise<void> {
  const topics = await withAdmin(cluster, (admin) => admin.describeTopics([], { sizes: false }));
  const replicated = topics.flatMap(({ name, partitions }) =>
    partitions
      .filter(({ inSyncReplicaIds }) => inSyncReplicaIds.some((id) => id !== gone.id))
      .map((partition) => ({ name, ...partition })),
  );
  expect
    .soft(
      replicated.filter(({ replicaIds }) => replicaIds.length > 1),
      'the partitions with several replicas',
    )
    .not.toEqual([]);
  const incomplete = replicated.filter(
    ({ replicaIds, inSyncReplicaIds }) => replicaIds.includes(gone.id) || inSyncReplicaIds.length !== replicaIds.length,
  );
  expect.soft(incomplete, 'the partitions that lack a replica').toEqual([]);
}
