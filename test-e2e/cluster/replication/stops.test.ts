/**
 * Graceful stops under load: SIGTERM, a start, and the next node, on three nodes with replicated topics and on one node alone. No
 * acknowledged record is lost, the SDK returns no error, no node logs a warning, and each process ends within the grace period of the manifests.
 */

import { expect } from 'vitest';
import type { Member } from '../../support/cluster/real-cluster.ts';
import { ReplicatedLoad } from '../../support/load/replicated-load.ts';
import { sized } from '../../support/settings.ts';
import { test } from '../../support/test.ts';
import { expectGraceful, type Restart, restart, spread } from './restart.ts';

const stops = sized(10);
const choice = { rate: 500, hasGroup: true };

for (const nodes of [3, 1])
  test(`graceful stops in a cluster of ${nodes} lose no record and cause no error`, async ({ startCluster }) => {
    const cluster = await startCluster({ nodes });
    const load = await ReplicatedLoad.started('stopped', cluster.members, choice);
    const restarts: Restart[] = [];
    for (let count = 0; count < stops; count += 1) {
      // Every second stop is that of the metadata leader.
      const isLeader = count % 2 === 0;
      const member = isLeader ? await cluster.leader() : (cluster.members[count % nodes] as Member);
      restarts.push(await restart(cluster, member, load));
    }
    console.log(`  ${stops} stops, cluster of ${nodes}:`);
    console.log(`    exit after SIGTERM: ${spread(restarts.map(({ stopMs }) => stopMs))}`);
    console.log(`    all in sync after the start: ${spread(restarts.map(({ wholeMs }) => wholeMs))}`);
    console.log(`    slowest batch of the SDK: ${spread(restarts.map(({ sdkMs }) => sdkMs))}`);
    console.log(`    slowest batch of KafkaJS: ${spread(restarts.map(({ kafkaMs }) => kafkaMs))}`);
    for (const one of restarts) expectGraceful(one, nodes === 1);
    expect(await load.finish()).toEqual([]);
    await Promise.all(cluster.members.map((member) => cluster.stop(member)));
    expect(cluster.warnings()).toEqual([]);
  });
