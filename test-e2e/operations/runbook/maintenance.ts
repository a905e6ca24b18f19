/** The procedures for a cluster whose nodes all work. */

import { existsSync } from 'node:fs';
import { Coordination } from '@ottla/coordination';
import { expect } from 'vitest';
import { leftovers, mustBeHealthy, stuckAfterMs, untilStatus } from '../../support/cluster/healthy.ts';
import { portsOfHost } from '../../support/ports.ts';
import { until } from '../../support/wait.ts';
import { memberAddressOf, type Procedure, type Stage, untilInSync } from './stage.ts';

export const maintenance: readonly Procedure[] = [
  ['a lock is taken from its holder', closeSession, 'A lock that is not released'],
  ['all nodes restart in turn, after Raft snapshots', restartInTurn],
  ['nodes are added and removed, and replicas move', addAndRemove],
  ['a voter gives up the role of a broker, and takes it again', separateRoles],
  ['a node moves to other ports', moveNode],
];

async function closeSession({ cluster }: Stage): Promise<void> {
  const coordination = new Coordination({ bootstrapServers: cluster.bootstrap() });
  try {
    const session = await coordination.openSession();
    await session.lock('/locks/report');
    expect(await cluster.mustCli('lock', 'list', '--waiting')).toContain('/locks/report');
    await session.lock('/locks/printer');
    await cluster.mustCli('lock', 'release', '/locks/printer', '--force');
    expect((await cluster.mustCli('lock', 'list')).match(/\/locks\/\w+/g), 'the other locks').toEqual([
      '/locks/report',
    ]);
    await cluster.mustCli('session', 'close', String(session.id), '--force');
    expect(JSON.parse(await cluster.mustCli('lock', 'list', '--json')), 'the locks').toEqual([]);
  } finally {
    await coordination.close();
  }
}

async function restartInTurn({ cluster }: Stage): Promise<void> {
  const sinceMs = Date.now();
  for (const member of cluster.members) {
    await cluster.mustCli('cluster', 'snapshot');
    expect(await cluster.stop(member), `the exit code of node ${member.id}`).toEqual(0);
    await cluster.start(member);
    await untilInSync(member);
  }
  expect(cluster.warnings(sinceMs)).toEqual([]);
}

async function addAndRemove(stage: Stage): Promise<void> {
  const { cluster } = stage;
  const added = await stage.addVoters(2);
  await cluster.mustCli('cluster', 'rebalance', '--execute');
  await mustBeHealthy(cluster, leftovers.olderCopy, leftovers.removedBroker);
  for (const { id } of added) await cluster.mustCli('cluster', 'remove', String(id), '--host', '--execute');
  for (const member of added) await untilStatus(member, '/readyz', 'was removed');
  await Promise.all(added.map((member) => cluster.kill(member)));
  for (const member of added) cluster.forget(member);
}

/** A broker joins by itself, and returns with an empty disk. A voter gives it its partitions, and gets them back. */
async function separateRoles(stage: Stage): Promise<void> {
  const { cluster } = stage;
  const [voter, broker] = [stage.member(0), await stage.newMember('broker')];
  await cluster.start(broker);
  await cluster.mustCli('cluster', 'decommission', String(voter.id), '--host', '--execute');
  const restartWith = async (roles: string, brokers: number): Promise<void> => {
    await cluster.stop(voter);
    voter.roles = roles;
    await cluster.start(voter, { OTTLA_BROKERS: String(brokers) });
  };
  for (const { directory } of stage.brokersOf(voter).slice(1)) {
    await restartWith(voter.roles, 1);
    await until('the further broker has left', () => !existsSync(directory), stuckAfterMs);
  }
  await restartWith('metadata', 1);
  await cluster.mustCli('cluster', 'unregister', String(voter.id));
  await stage.cluster.wipe(broker);
  await cluster.start(broker);
  await mustBeHealthy(cluster, leftovers.olderCopy, leftovers.removedBroker);
  await restartWith('metadata,broker', stage.brokersPerMember);
  await cluster.mustCli('cluster', 'decommission', String(broker.id), '--host', '--execute');
  await cluster.mustCli('cluster', 'members', 'remove', String(broker.id));
  await stage.unregister(broker);
}

async function moveNode(stage: Stage): Promise<void> {
  const { cluster } = stage;
  const moved = stage.member(-1);
  expect(await cluster.stop(moved), 'the exit code of the node').toEqual(0);
  moved.ports = await portsOfHost();
  await cluster.start(moved);
  await cluster.mustCli('cluster', 'members', 'add', memberAddressOf(moved));
}
