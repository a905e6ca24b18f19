/** A host and the members of its cluster. */
import assert from 'node:assert/strict';
import { nodeClock, nodeTimers } from '@ottla/platform-node';
import { createGrpcNetwork, introductionService } from '@ottla/rpc';
import { portStep, portsOfHost } from '../../support/ports.ts';
import { Host } from './host.ts';

export async function removedBroker(host: Host): Promise<void> {
  await host.startWith(2);
  await host.writeNumbers();
  await host.run('cluster decommission 100001 --execute');
  await host.run('cluster members remove 100001');
  await host.mustStop();

  await host.startWith(2);
  await host.untilLogged('supervisor.directory_kept');
  await host.untilReady();

  // The same while the supervisor runs.
  await host.run('cluster decommission 100001 --execute');
  await host.run('cluster members remove 100001');
  process.kill(host.pidOf(100_001), 'SIGKILL');
  await host.untilLogged('supervisor.directory_kept', 2);
  await host.untilReady();
  assert.match(await host.run('cluster status'), /^100001 +1 +active/m);
  await host.checkNumbers();
}

export async function otherNodes(host: Host): Promise<void> {
  await host.startWith(2, { flags: ['--cluster-id', 'hosts'] });
  const network = createGrpcNetwork({ clock: nodeClock, timers: nodeTimers });
  for (const port of [host.process.ports.peer, host.process.ports.peer + portStep]) {
    const channel = network.channel({ host: host.address, port, messageBytesMax: 65_536 });
    const call = channel.unary(introductionService.introduce, {}).finally(() => channel.close());
    await assert.rejects(call, /This host is a cluster of its own/);
  }
  await host.mustStop();

  const flags = ['--cluster-id', 'hosts', '--metadata-nodes', `1@${host.at('peer')}`];
  await host.startWith(2, { flags });
  for (const id of ['2', '200001']) {
    const other = new Host(await portsOfHost());
    try {
      await other.startWith(undefined, { flags: [...flags, '--node-id', id, '--roles', 'broker'] });
      await other.mustStop();
    } finally {
      await other.close();
    }
  }
  await host.mustStop();

  // Without its volume and these flags, the host would close its peer ports again, and miss the calls of the others.
  const refusal = await host.startWith(2).then(() => 'it has started', String);
  const advised = /add (--join \S+) to its flags/.exec(refusal)?.[1];
  assert.ok(advised, refusal);
  await host.startWith(2, { flags: advised.split(' ') });
  const channel = network.channel({ host: host.address, port: host.process.ports.peer, messageBytesMax: 65_536 });
  const { members } = await channel.unary(introductionService.introduce, {}).finally(() => channel.close());
  assert.deepEqual(members, [1, 2, 100_001, 200_001]);
  await host.mustStop();
  await host.startWith(3, { flags });
  await host.untilLogged('supervisor.brokers_waiting');
  assert.match(host.process.output(), /needs the id 200001, which another node of the cluster has/);
}
