/** The procedures for a lost majority: a restart, `ottla recover`, copies of the directories, and a saved snapshot. */
import { cpSync, renameSync, rmSync } from 'node:fs';
import { join, relative } from 'node:path';
import { Coordination } from '@ottla/coordination';
import { expect } from 'vitest';
import { leftovers, mustBeHealthy } from '../../support/cluster/healthy.ts';
import type { RealCluster } from '../../support/cluster/real-cluster.ts';
import { offline, type Procedure, type Stage } from './stage.ts';

/** The time since the first unprocessed record grows. */
const timeBehind = /"lagMs":[\d.-]+/g;

export const lostMajority: readonly Procedure[] = [
  ['a lost majority starts again', restartMajority, 'A lost majority'],
  ['a lost majority is recovered from one node', recover, 'Recover from one member', 'Grow from one node'],
  ['restored copies issue no revision again', restoreCopies, 'Start the nodes from their copies'],
  ['a saved snapshot restores the metadata', restoreSnapshot, 'Save a snapshot', 'Restore a snapshot'],
];

async function restartMajority(stage: Stage): Promise<void> {
  const lost = stage.cluster.members.slice(1);
  await Promise.all(lost.map((member) => stage.cluster.kill(member)));
  await Promise.all(lost.map((member) => stage.cluster.start(member)));
}

async function recover(stage: Stage): Promise<void> {
  const { cluster } = stage;
  await cluster.mustCli('consume', 'orders', '--group', 'billing', '--from-beginning', '--max-messages', '2');
  await cluster.mustCli('key', 'put', '/config/greeting', 'hello');
  await cluster.mustCli('quota', 'set', '--client', 'loader', 'producer_byte_rate=1000000');
  const before = await contentOf(cluster);
  const survivor = stage.member(1);
  await Promise.all(cluster.members.filter((member) => member !== survivor).map((member) => cluster.kill(member)));
  expect(await cluster.stop(survivor), 'the exit code of the last node').toEqual(0);
  cluster.loseAllBut(survivor);
  const command = ['recover', '--data-dir', cluster.directoryOf(survivor)];
  expect(await offline(...command)).toContain('Nothing was changed.');
  await offline(...command, '--execute');
  await cluster.start(survivor);
  expect(await contentOf(cluster), 'the content after the recovery').toEqual(before);
  await growBack(stage);
  expect(await contentOf(cluster), 'the content with two new nodes').toEqual(before);
}

/** The single node is healthy, and gets two others. The offsets of groups get their replicas without a command. */
async function growBack(stage: Stage): Promise<void> {
  await mustBeHealthy(
    stage.cluster,
    /min\.insync\.replicas is above the replicas of |settings: .* with 1 (host|broker)/,
    ...Object.values(leftovers),
  );
  await stage.addVoters(2);
  await stage.cluster.mustCli('topic', 'alter', 'orders', '--replication-factor', '3');
}

/** The output of commands that show what users have stored. */
async function contentOf(cluster: RealCluster): Promise<readonly string[]> {
  const commands = [
    ['consume', 'orders', '--from-beginning', '--exit-at-end', '--format', '%p %o %k %s %T\\n'],
    ['config', 'describe', 'topic', 'orders'],
    ['key', 'get', '/config/greeting'],
    ['quota', 'list'],
    ['group', 'describe', 'billing', '--json'],
  ];
  const outputs = await Promise.all(commands.map((command) => cluster.mustCli(...command)));
  return outputs.map((output) => output.replace(timeBehind, '').split('\n').sort().join('\n'));
}

async function restoreCopies(stage: Stage): Promise<void> {
  const { cluster } = stage;
  const directories = cluster.members.map((member) => cluster.directoryOf(member));
  const restartAll = async (meanwhile: (directory: string) => void): Promise<void> => {
    await Promise.all(cluster.members.map((member) => cluster.kill(member)));
    for (const directory of directories) meanwhile(directory);
    await Promise.all(cluster.members.map((member) => cluster.start(member)));
  };
  await restartAll((directory) => cpSync(directory, `${directory}.copy`, { recursive: true }));
  let lost = 0;
  for (let count = 0; count < 100; count += 1) lost = await nextRevision(cluster);
  stage.settings['OTTLA_CLUSTER_GENERATION'] = '1';
  await restartAll((directory) => {
    rmSync(directory, { recursive: true });
    renameSync(`${directory}.copy`, directory);
  });
  const next = await nextRevision(cluster);
  expect(next, 'the first revision after the lost ones').toBeGreaterThan(lost);
}

async function nextRevision(cluster: RealCluster): Promise<number> {
  const coordination = new Coordination({ bootstrapServers: cluster.bootstrap() });
  try {
    return (await coordination.put('/counter', 'next')).modRevision;
  } finally {
    await coordination.close();
  }
}

async function restoreSnapshot(stage: Stage): Promise<void> {
  const { cluster } = stage;
  const file = join(stage.folder, 'metadata.snapshot');
  const old = join(stage.folder, 'old');
  await cluster.mustCli('snapshot', 'save', file);
  await Promise.all(cluster.members.map((member) => cluster.kill(member)));
  const restored = stage.member(-1);
  const directory = cluster.directoryOf(restored);
  renameSync(directory, old);
  cluster.loseAllBut(restored);
  await offline('snapshot', 'restore', file, '--data-dir', directory, '--node-id', String(restored.id), '--host');
  for (const broker of stage.brokersOf(restored))
    renameSync(join(old, relative(directory, broker.directory), 'logs'), join(broker.directory, 'logs'));
  await cluster.start(restored);
  await growBack(stage);
}
