/** What happens to a data directory: changes of the number of brokers, and a recovery. */
import assert from 'node:assert/strict';
import { cpSync, readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { nodePrograms } from '../../support/load/writers.ts';
import { filesBelow } from '../../support/node-process.ts';
import { childrenOf } from '../../support/process-stat.ts';
import { type Host, ottla } from './host.ts';
import { HostLoad } from './host-load.ts';

/** A directory of the last release without hosts goes from one broker to four, back to one, and to two. Its partitions have one replica. */
export async function resizeUnderLoad(host: Host, release: string): Promise<void> {
  await host.startWith(undefined, { program: release });
  await host.mustStop();
  await host.startWith(undefined);
  const load = new HostLoad(host, 'resized');
  const restart = async (brokers: number | undefined): Promise<void> => {
    await load.served();
    console.log(`  restart with ${brokers ?? 'the default number of'} brokers`);
    await host.mustStop();
    await host.startWith(brokers, { flags: ['--set', 'balancer.interval.ms=1000'] });
  };
  const untilOn = (brokers: number): Promise<void> =>
    load.untilAssigned(
      `${brokers} brokers have the partitions`,
      (all) => all.every(({ length }) => length === 1) && new Set(all.flat()).size === brokers,
    );
  try {
    await load.start(nodePrograms, 1);
    await restart(4);
    await host.untilLogged('supervisor.brokers_waiting');
    await restart(undefined);
    await restart(4);
    await host.run('cluster upgrade --execute');
    await untilOn(4);

    await restart(1);
    await host.untilLogged('supervisor.broker_removed', 3);
    await untilOn(1);
    assert.deepEqual(readdirSync(`${host.dataDir}/brokers`), ['lock']);
    await restart(undefined);
    assert.deepEqual(childrenOf(host.process.pid), []);

    await restart(2);
    await untilOn(2);
    await load.check();
  } finally {
    await load.close();
  }
}

export async function interruptedDrain(host: Host): Promise<void> {
  await host.startWith(2);
  await host.writeNumbers();
  await host.mustStop();

  // The drain has cordoned the broker, and cannot go on.
  await host.startWith(1, { flags: ['--set', `log.min.free.bytes=${2 ** 50}`] });
  await host.untilLogged('supervisor.drain_waiting');
  assert.match(host.process.output(), /the volume lacks \d+ MiB for a copy of partition/);
  assert.match(await host.run('config describe broker 100001'), /cordoned.log.dirs +\*/);
  process.kill(host.pidOf(100_001), 'SIGSTOP');
  const probe = await host.get('/readyz/replicas');
  process.kill(host.pidOf(100_001), 'SIGCONT');
  assert.match(probe.text, /broker 100001: its process does not respond/);
  await host.kill();
  const subdirectory = `${host.dataDir}/brokers/1`;
  cpSync(subdirectory, `${host.folder}/copy`, { recursive: true });
  await host.startWith(2);
  assert.doesNotMatch(await host.run('config describe broker 100001'), /cordoned.log.dirs +\*/);
  await host.mustStop();

  // The drain has removed the broker from the cluster, but its subdirectory is still there.
  await host.startWith(1);
  await host.untilLogged('supervisor.broker_removed');
  await host.mustStop();
  cpSync(`${host.folder}/copy`, subdirectory, { recursive: true });
  await host.startWith(2);
  await host.untilLogged('supervisor.directory_kept');
  await host.checkNumbers();
}

/** The metadata does not know a topic of the leaving broker, as after the restore of an older copy. */
export async function orphanedLog(host: Host): Promise<void> {
  await host.startWith(2);
  await host.writeNumbers();
  await host.mustStop();
  const segment = filesBelow(`${host.dataDir}/brokers/1/logs`, '.log').find((path) => statSync(path).size > 0)!;
  const orphan = `logs/${'ab'.repeat(16)}`;
  cpSync(join(segment, '../..'), `${host.dataDir}/brokers/1/${orphan}`, { recursive: true });

  await host.startWith(1);
  await host.untilLogged('supervisor.broker_removed');

  const [kept] = host.events('supervisor.directory_kept');
  assert(kept !== undefined, 'the subdirectory was deleted');
  assert.notDeepEqual(filesBelow(`${String(kept['directory'])}/${orphan}`, '.log'), []);
  await host.checkNumbers();
}

export async function recovery(host: Host): Promise<void> {
  await host.startWith(3);
  await host.writeNumbers();
  await host.kill();

  const told = await ottla(['recover', '--data-dir', host.dataDir, '--execute']);

  assert.match(told, /the records of 0 of \d+ partitions.*--brokers 3/s);
  await host.startWith(3);
  await host.checkNumbers();
}
