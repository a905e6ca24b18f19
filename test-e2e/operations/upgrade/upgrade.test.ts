/**
 * Three nodes of each release are stopped one after another and started with the current version, the metadata leader
 * last. One node also returns to the release, as in an upgrade that is cancelled. `ottla cluster upgrade --execute` names
 * exactly the nodes that run the release, and succeeds when none does. If the release replicates partitions, clients write
 * and a group reads all the time. With the last release, all nodes return to it once, and it refuses their data after the level
 * is raised. With the last release that repairs no replicas, one is damaged while older nodes run, and is deleted as `doctor` advises.
 */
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
import { DamagedReplica } from '../runbook/damaged-replica.ts';
import { withReleasedApplication } from './released-application.ts';

interface Release {
  readonly program: string;
  readonly level: number;
  readonly replicates: boolean;
  readonly isLast: boolean;
}

// A small run starts only from the last release.
for (const { commit, ...traits } of releases.slice(isSmall ? -1 : 0))
  test(`a cluster of ${commit} is upgraded node by node, and keeps its records`, async ({ need, startCluster }) => {
    const release = { program: need(await findVersion(commit)), isLast: commit === releases.at(-1)?.commit, ...traits };

    await upgrade(await startCluster({ program: release.program, withoutProxies: true }), release);
  });

async function upgrade(cluster: RealCluster, release: Release): Promise<void> {
  await writeWith(release.program, cluster, 'before');
  const choice = { rate: 100, hasGroup: true };
  const load = release.replicates ? await ReplicatedLoad.started('upgraded', cluster.members, choice) : undefined;
  const change = async (): Promise<void> => {
    await replaceNodes(cluster, release, load);
    console.log((await cluster.mustCli('cluster', 'upgrade', '--execute')).trim().replaceAll(/^/gm, '  | '));
  };
  await (release.isLast && !isSmall ? withReleasedApplication(release.program, cluster.bootstrap(), change) : change());
  const levels = await withAdmin(cluster, (admin) => admin.raiseFeatureLevels({ validateOnly: true }));
  expect(
    levels.filter(({ level, highest }) => level < highest),
    'the features below their highest level',
  ).toEqual([]);
  if (load !== undefined) expect.soft(await load.finish()).toEqual([]);
  for (const topic of ['before', 'between']) {
    const alter = ['topic', 'alter', topic, '--replication-factor', '3'];
    if (release.level >= levelOf('journal') && topic === 'between') await runWith(release.program, cluster, alter);
    else await cluster.mustCli(...alter);
    // The advice of doctor for a topic that was created with one replica.
    if (!release.replicates) await cluster.mustCli('topic', 'alter', topic, '--config', 'min.insync.replicas=2');
    expect(await read(cluster, topic), `the records of ${topic}`).toEqual(['one', 'two']);
  }
  const { manualPartitions } = await withAdmin(cluster, (admin) => admin.balancer.status());
  expect(manualPartitions, 'the partitions that count as placed by hand').toEqual(0);
  const advice = (await cluster.cli('doctor')).stdout.includes('ottla cluster balancer mode balance');
  expect(advice, 'whether doctor asks for the mode of the balancer').toEqual(release.level < levelOf('balancer'));
  await cluster.mustCli('cluster', 'balancer', 'mode', 'balance');
  await mustBeHealthy(cluster);
  await mustOptInToVoterReplacement(cluster, release);
  if (release.isLast && release.level < metadataLevel) await mustBeRefusedBy(release, cluster);
}

async function replaceNodes(cluster: RealCluster, release: Release, load: ReplicatedLoad | undefined): Promise<void> {
  const restartWith = async (program: string | undefined, member: Member): Promise<void> => {
    expect(await cluster.stop(member), `the exit code of node ${member.id}`).toEqual(0);
    member.program = program;
    await cluster.start(member);
    await load?.untilInSync();
    await load?.served();
  };
  const leader = await cluster.leader();
  const [first, second] = cluster.members.filter((member) => member !== leader) as [Member, Member];
  const damaged = release.level === levelOf('replicaRepairs') - 1 ? new DamagedReplica(cluster, first) : undefined;
  await damaged?.create();
  await restartWith(undefined, first);
  await damaged?.damage();
  await damaged?.deleteByHand();
  await damaged?.mustBeCopied();
  await restartWith(undefined, second);
  await mustNameOnly(leader, release, cluster, second);
  if (release.isLast) {
    const { code, stderr } = await cluster.cliAt(leader, 'cluster', 'upgrade', '--execute');
    expect([code, stderr], 'the upgrade through the older node').toEqual([
      1,
      expect.stringContaining(`start node ${leader.id} `),
    ]);
  }
  await writeWith(release.program, cluster, 'between');
  await restartWith(undefined, leader);
  // This node registers with a leader of the current version.
  await restartWith(release.program, first);
  await mustNameOnly(first, release, cluster, second);
  await untilPasses(async () => expectExit(await cluster.cli('cluster', 'transfer-leader', String(first.id))));
  await restartWith(undefined, first);
  if (!release.isLast) return;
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
