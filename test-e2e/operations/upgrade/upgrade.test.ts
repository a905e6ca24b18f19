/**
 * Three nodes of the last release are replaced one after another, the metadata leader last, while clients write and a group reads.
 * One node returns to the release, and then all do. `ottla cluster upgrade --execute` names exactly the nodes that run the release, and
 * succeeds when none does. The release then refuses the data.
 *
 * A cluster of an older release is refused by a client and by a node of this version. It is stopped for the upgrade.
 */
import { connect } from '@ottla/client';
import { levelOf, metadataLevel } from '@ottla/metadata-core';
import { expect } from 'vitest';
import { mustBeHealthy, read, untilPasses, withAdmin } from '../../support/cluster/healthy.ts';
import type { Member, RealCluster } from '../../support/cluster/real-cluster.ts';
import { ReplicatedLoad } from '../../support/load/replicated-load.ts';
import { program as currentProgram } from '../../support/node-process.ts';
import { runToEnd } from '../../support/processes.ts';
import { findVersion, releases } from '../../support/programs/earlier-version.ts';
import { isSmall } from '../../support/settings.ts';
import { expectExit, test } from '../../support/test.ts';
import { withReleasedApplication } from './released-application.ts';

interface Release {
  readonly program: string;
  readonly level: number;
  readonly replicates: boolean;
}

const last = releases.at(-1)!;

test('a cluster of the last release is upgraded node by node, and can return', async ({ need, startCluster }) => {
  const release = { ...last, program: need(await findVersion(last.commit)) };
  const cluster = await startCluster({ program: release.program, withoutProxies: true });
  await writeWith(release.program, cluster, 'before');
  const load = await ReplicatedLoad.started('upgraded', cluster.members, { rate: 100, hasGroup: true });
  const change = async (): Promise<void> => {
    await replaceNodes(cluster, release, load);
    await raiseLevel(cluster);
  };

  await (isSmall ? change() : withReleasedApplication(release.program, cluster.bootstrap(), change));

  expect.soft(await load.finish()).toEqual([]);
  await runWith(release.program, cluster, ['topic', 'alter', 'between', '--replication-factor', '3']);
  expect(await read(cluster, 'between'), 'the records of between').toEqual(['one', 'two']);
  await mustBeUpgraded(cluster, release);
  if (release.level < metadataLevel) await mustBeRefusedBy(release, cluster);
});

for (const { commit, ...traits } of isSmall ? [] : releases.slice(0, -1))
  test(`a cluster of ${commit} is stopped for the upgrade, and keeps its records`, async ({ need, startCluster }) => {
    const release = { ...traits, program: need(await findVersion(commit)) };
    const cluster = await startCluster({ program: release.program, withoutProxies: true });
    await writeWith(release.program, cluster, 'before');
    await mustRefuse(cluster);

    await Promise.all(cluster.members.map((member) => cluster.stop(member)));
    for (const member of cluster.members) member.program = undefined;
    await Promise.all(cluster.members.map((member) => cluster.start(member)));
    await raiseLevel(cluster);

    await mustBeUpgraded(cluster, release);
  });

/** Neither a client nor a node of this version works with the nodes of the cluster. */
async function mustRefuse(cluster: RealCluster): Promise<void> {
  await expect(connect({ bootstrapServers: cluster.bootstrap(), env: {} })).rejects.toThrow(
    /upgrade the cluster first/,
  );
  const member = cluster.member(1);
  await cluster.stop(member);
  member.program = undefined;
  await expect(cluster.start(member)).rejects.toThrow(/cannot run beside it/);
}

async function raiseLevel(cluster: RealCluster): Promise<void> {
  console.log((await cluster.mustCli('cluster', 'upgrade', '--execute')).trim().replaceAll(/^/gm, '  | '));
}

async function mustBeUpgraded(cluster: RealCluster, release: Release): Promise<void> {
  const levels = await withAdmin(cluster, (admin) => admin.raiseFeatureLevels({ validateOnly: true }));
  expect(
    levels.filter(({ level, highest }) => level < highest),
    'the features below their highest level',
  ).toEqual([]);
  await cluster.mustCli('topic', 'alter', 'before', '--replication-factor', '3');
  // The advice of doctor for a topic that was created with one replica.
  if (!release.replicates) await cluster.mustCli('topic', 'alter', 'before', '--config', 'min.insync.replicas=2');
  expect(await read(cluster, 'before'), 'the records of before').toEqual(['one', 'two']);
  const { manualPartitions } = await withAdmin(cluster, (admin) => admin.balancer.status());
  expect(manualPartitions, 'the partitions that count as placed by hand').toEqual(0);
  const advice = (await cluster.cli('doctor')).stdout.includes('ottla cluster balancer mode balance');
  expect(advice, 'whether doctor asks for the mode of the balancer').toEqual(release.level < levelOf('balancer'));
  await cluster.mustCli('cluster', 'balancer', 'mode', 'balance');
  await mustBeHealthy(cluster);
  await mustOptInToVoterReplacement(cluster, release);
}

async function replaceNodes(cluster: RealCluster, release: Release, load: ReplicatedLoad): Promise<void> {
  const restartWith = async (program: string | undefined, member: Member): Promise<void> => {
    expect(await cluster.stop(member), `the exit code of node ${member.id}`).toEqual(0);
    member.program = program;
    await cluster.start(member);
    await load.untilInSync();
    await load.served();
  };
  const leader = await cluster.leader();
  const [first, second] = cluster.members.filter((member) => member !== leader) as [Member, Member];
  await restartWith(undefined, first);
  await restartWith(undefined, second);
  await mustNameOnly(leader, release, cluster, second);
  const { code, stderr } = await cluster.cliAt(leader, 'cluster', 'upgrade', '--execute');
  expect([code, stderr], 'the upgrade through the older node').toEqual([
    1,
    expect.stringContaining(`start node ${leader.id} `),
  ]);
  await writeWith(release.program, cluster, 'between');
  await restartWith(undefined, leader);
  // This node registers with a leader of the current version.
  await restartWith(release.program, first);
  await mustNameOnly(first, release, cluster, second);
  await untilPasses(async () => expectExit(await cluster.cli('cluster', 'transfer-leader', String(first.id))));
  await restartWith(undefined, first);
  await writeWith(currentProgram, cluster, 'newer');
  for (const member of cluster.members) await restartWith(release.program, member);
  expect(await read(cluster, 'newer'), 'the records of the current version, served by the release').toEqual([
    'one',
    'two',
  ]);
  console.log('  all nodes have returned to the release');
  for (const member of cluster.members) await restartWith(undefined, member);
}

async function mustOptInToVoterReplacement(cluster: RealCluster, { level }: Release): Promise<void> {
  const setting = 'metadata.voter.replacement.enable';
  const configs = await withAdmin(cluster, (admin) => admin.describeConfigs({ type: 'broker', name: '1' }));
  expect(configs.find(({ name }) => name === setting)?.value, setting).toEqual(
    String(level >= levelOf('voterReplacement')),
  );
  await cluster.mustCli('config', 'set', 'broker', 'all', `${setting}=true`);
}

/** The release does not start with data of a higher level, and leaves it intact. */
async function mustBeRefusedBy({ program }: Release, cluster: RealCluster): Promise<void> {
  const [member] = cluster.members as [Member];
  await cluster.stop(member);
  member.program = program;
  await expect(cluster.start(member)).rejects.toThrow(/(later|newer) version|metadata\.version/);
  member.program = undefined;
  await cluster.start(member);
  await mustBeHealthy(cluster);
}

/** The command raises no level. It fails and names this node, in its levels only if the release lacks the current one. */
async function mustNameOnly(older: Member, { level }: Release, cluster: RealCluster, asked: Member): Promise<void> {
  const { code, stdout, stderr } = await cluster.cliAt(asked, 'cluster', 'upgrade', '--execute', '--json');
  const [found] = JSON.parse(stdout) as readonly { level: number; highest: number; olderBrokerIds: number[] }[];
  expect([code, found?.olderBrokerIds, found?.highest], 'exit code, older nodes and level of the upgrade').toEqual(
    level < metadataLevel ? [1, [older.id], found?.level] : [1, [], level],
  );
  expect(stderr).toContain(`start node ${older.id} `);
}

/** The commands of the release create a topic and write to it. */
async function writeWith(release: string, cluster: RealCluster, topic: string): Promise<void> {
  await runWith(release, cluster, ['topic', 'create', topic, '--partitions', '3']);
  await runWith(release, cluster, ['produce', topic]);
}

async function runWith(release: string, cluster: RealCluster, parameters: readonly string[]): Promise<void> {
  const command = [process.execPath, release, ...parameters, '--bootstrap-server', cluster.bootstrap()];
  const { code, stderr } = await runToEnd(command, { input: 'one\ntwo\n' });
  if (code !== 0) throw new Error(`ottla ${parameters.join(' ')} of the release ended with ${code}: ${stderr}`);
}
