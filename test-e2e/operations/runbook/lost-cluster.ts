/** The procedures after which a new cluster owns the bucket. */
import { rejects } from 'node:assert/strict';
import { renameSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'vitest';
import { read, withAdmin, write } from '../../support/cluster/healthy.ts';
import type { Member } from '../../support/cluster/real-cluster.ts';
import { bucketOf, mustBackUp, segmentsOf, takePoint } from './backups.ts';
import { offline, type Procedure, type Stage, untilInSync } from './stage.ts';

export const lostCluster: readonly Procedure[] = [
  [
    'the cluster is restored at the second attempt',
    restoreNewest,
    'Restore a lost cluster',
    'If a restore is interrupted',
  ],
  [
    'a cluster with ACLs returns to an earlier point',
    restoreEarlier,
    'Restore an earlier recovery point',
    'Restore a secure cluster',
  ],
  ['a recovered node owns the bucket again', recoverWithBucket, 'Take the bucket over'],
];

/** A missing object interrupts the first attempt. The suite `restore` kills the command. */
async function restoreNewest(stage: Stage): Promise<void> {
  const { cluster } = stage;
  const values = ['a', 'b', 'c', 'd', 'e', 'f'];
  await cluster.mustCli('topic', 'create', 'tiered', '--partitions', '6', '--config', 'remote.storage.enable=true');
  await write(cluster, 'tiered', values);
  await takePoint(stage);
  const segments = await segmentsOf(stage, 'orders');
  const first = await loseCluster(stage);
  renameSync(segments, join(stage.folder, 'away'));
  await rejects(takeOver(stage, first), /--skip-lost/);
  expect(await stage.refusalOf(first)).toContain('run "ottla restore" again');
  renameSync(join(stage.folder, 'away'), segments);
  await takeOver(stage, first);
  await startAndGrow(stage, first);
  expect(await read(cluster, 'tiered'), 'the tiered records').toEqual(values);
}

async function restoreEarlier(stage: Stage): Promise<void> {
  const { cluster, settings } = stage;
  const protection = { OTTLA_SUPER_USERS: 'User:ANONYMOUS' };
  for (const member of cluster.members) {
    await cluster.stop(member);
    await cluster.start(member, protection);
    await untilInSync(member);
  }
  const point = await takePoint(stage);
  await write(cluster, 'orders', ['given up']);
  await takePoint(stage);
  const first = await loseCluster(stage);
  expect(await takeOver(stage, first, '--point', point)).toContain('enforced ACLs');
  expect(await stage.refusalOf(first)).toContain('restore.allow.open');
  await cluster.start(first, { OTTLA_RESTORE_ALLOW_OPEN: 'true' });
  await cluster.stop(first);
  Object.assign(settings, protection);
  await startAndGrow(stage, first);
}

async function recoverWithBucket(stage: Stage): Promise<void> {
  const { cluster } = stage;
  const survivor = stage.member(1);
  await takePoint(stage);
  await Promise.all(cluster.members.map((member) => cluster.kill(member)));
  cluster.loseAllBut(survivor);
  await offline('recover', '--data-dir', cluster.directoryOf(survivor), '--execute');
  await cluster.start(survivor);
  await stage.untilPrinted(/ottla storage take-over/, 'doctor');
  await cluster.mustCli('storage', 'take-over', '--execute');
  await stage.addVoters(2);
  for (const { name } of await withAdmin(cluster, (admin) => admin.describeTopics([], { sizes: false })))
    if (!name.startsWith('__')) await stage.replicate(name);
  await mustBackUp(stage);
}

/** Returns the first node of the new cluster. The next two ids follow its own. */
async function loseCluster(stage: Stage): Promise<Member> {
  const { cluster } = stage;
  await Promise.all(cluster.members.map((member) => cluster.kill(member)));
  const first = await stage.newMember();
  cluster.loseAllBut(first);
  return first;
}

/** It needs `--force`, because the old cluster has used the bucket in the last three minutes. */
function takeOver(stage: Stage, first: Member, ...flags: readonly string[]): Promise<string> {
  const identityFlags = [
    '--data-dir',
    stage.cluster.directoryOf(first),
    '--nodes',
    [0, 1, 2].map((step) => first.id + step).join(),
  ];
  return offline('restore', bucketOf(stage), '--take-over', '--force', ...identityFlags, ...flags);
}

async function startAndGrow(stage: Stage, first: Member): Promise<void> {
  await stage.cluster.start(first);
  await stage.mustHaveOrders();
  await stage.addVoters(2);
  await mustBackUp(stage);
}
