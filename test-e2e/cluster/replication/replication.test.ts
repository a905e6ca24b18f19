/**
 * Partitions with three replicas on real processes. Producers of several clients and a consumer group work all the time, while nodes are
 * killed, suspended for longer than their session, partitioned in one direction, and have slow disks; at the end all are killed at once. Every
 * acknowledged record must exist once, in the order of its partition, and the group must have processed it.
 */
import { Admin } from '@ottla/admin';
import { expect, onTestFinished } from 'vitest';
import { killed, type NodeFault, slowDisk, stopped, suspended, unreached } from '../../support/cluster/node-faults.ts';
import type { Member, RealCluster } from '../../support/cluster/real-cluster.ts';
import { SlowDisks } from '../../support/cluster/slow-disk.ts';
import { allReportInSync } from '../../support/cluster/under-replicated.ts';
import { seededRandom } from '../../support/dataset.ts';
import { Processed } from '../../support/load/processed.ts';
import { TimedLedger } from '../../support/load/timed-ledger.ts';
import {
  type LoadProgram,
  loadPrograms,
  nodePrograms,
  type RunningWriter,
  startWriter,
} from '../../support/load/writers.ts';
import { firstSeed as seed, sized } from '../../support/settings.ts';
import { expectWithin, skipIfIncomplete, test } from '../../support/test.ts';
import { readPartition } from '../../support/topics.ts';
import { sleep, until } from '../../support/wait.ts';

const rounds = sized(10);
const topic = { name: 'replicated', partitions: 6 };
/**
 * Separate brokers replicate without the proxies, which run in this process. Clients at full speed would leave it too little time to forward
 * the traffic of the metadata.
 */
const slowly = { ...topic, rate: 2_000 };
const warmUpMs = 3_000;
const leaderMsMax = 5_000;
const wholeMsMax = 30_000;
/** Then the run ends, because something hangs. */
const hangMsMax = 300_000;
/** For the median wait of a producer after a kill or a stop, because one slow start of a process says little. */
const stallMsMax = 3_000;
/** For the longest one. Beyond it, the new leader has waited for the session of the old one. */
const longestStallMsMax = 9_000;

const layouts = [
  { name: 'three nodes with both roles', options: {}, count: Math.ceil(rounds / 2) },
  {
    name: 'three nodes with the metadata and three brokers',
    options: { roles: 'metadata', brokers: 3 },
    count: Math.floor(rounds / 2),
  },
];

for (const { name, options, count } of layouts)
  test(`${name} keep each acknowledged record through faults`, async ({ folder, startCluster, skip, task }) => {
    const disks = await SlowDisks.in(folder);
    const found = 'found' in disks ? disks.found : undefined;
    const faults = [killed, unreached, stopped, suspended, ...(found === undefined ? [] : [slowDisk(found)])];
    const cluster = await startCluster({ ...options, envOf: found?.envOf });
    const { programs, skipped } = isSeparate(cluster) ? { programs: nodePrograms, skipped: [] } : await loadPrograms();

    await runFaults(cluster, programs, faults, count);

    skipIfIncomplete({ skip, task }, 'missing' in disks ? [disks.missing, ...skipped] : skipped);
  });

const brokersOf = ({ members }: RealCluster): readonly Member[] =>
  members.filter(({ roles }) => roles.includes('broker'));

const isSeparate = (cluster: RealCluster): boolean => brokersOf(cluster).length < cluster.members.length;

async function runFaults(
  cluster: RealCluster,
  programs: readonly LoadProgram[],
  faults: readonly NodeFault[],
  count: number,
): Promise<void> {
  const brokers = brokersOf(cluster);
  const grpc = brokers.map(({ ports }) => `127.0.0.1:${ports.grpc}`).join(',');
  const admin = new Admin({ bootstrapServers: grpc });
  await admin.createTopics([{ ...topic, replicationFactor: 3, configs: { 'min.insync.replicas': '2' } }]);
  const addresses = { grpc, kafka: brokers.map(kafkaOf).join(',') };
  const ledger = new TimedLedger();
  const writers = programs.map((program) =>
    startWriter(program, addresses[program.listener], isSeparate(cluster) ? slowly : topic, ledger),
  );
  onTestFinished(async () => {
    await Promise.all(writers.map((writer) => writer.finish()));
  });
  const processed = new Processed(addresses.grpc, topic.name);
  await sleep(warmUpMs);
  await runRounds({ cluster, admin, ledger }, faults, count);
  await killAll(cluster, admin);
  await sleep(warmUpMs);
  await finishWriters(writers, ledger);
  expect.soft(await processed.finish(ledger), 'the records that the group lacks').toEqual([]);
  for (let partition = 0; partition < topic.partitions; partition += 1)
    await readPartition(kafkaOf(brokers[0] as Member), { topic: topic.name, partition }, ({ value }) =>
      ledger.read(partition, value?.toString('latin1') ?? ''),
    );
  await admin.close();
  const evaluation = ledger.evaluate();
  const { acknowledged, read, unknown } = evaluation;
  console.log(`  seed ${seed}: ${acknowledged} acknowledged, ${read} read, ${unknown} given up by clients`);
  expect(evaluation.problems).toEqual([]);
}

const kafkaOf = ({ ports }: Member): string => `127.0.0.1:${ports.kafka}`;

interface Arena {
  readonly cluster: RealCluster;
  readonly admin: Admin;
  readonly ledger: TimedLedger;
}

async function runRounds(
  { cluster, admin, ledger }: Arena,
  faults: readonly NodeFault[],
  count: number,
): Promise<void> {
  const random = seededRandom(seed);
  const stalls: number[] = [];
  for (let round = 1; round <= count; round += 1) {
    const fault = faults[(round - 1) % faults.length] as NodeFault;
    // Only nodes in `metadata.nodes` have a proxy in front of them.
    const others = fault === unreached ? cluster.members : brokersOf(cluster);
    const victim = round % 2 === 0 ? await cluster.leader() : (others[random(3)] as Member);
    ledger.takeLongestGap('ottla-sdk');
    await fault.run(cluster, victim);
    const times = await recovered(cluster, admin);
    const nowMs = performance.now();
    await until('the producer is served', () => ledger.isServedAfter('ottla-sdk', nowMs), hangMsMax);
    const stall = ledger.takeLongestGap('ottla-sdk');
    if (fault.endsProcess) stalls.push(stall);
    console.log(
      `  round ${round}: node ${victim.id} ${fault.name}; leaders after ${times.leaders.toFixed(0)} ms, all in sync after ${times.whole.toFixed(0)} ms, longest wait for an acknowledgement ${stall.toFixed(0)} ms`,
    );
    expectInTime(`round ${round}, ${fault.name}`, times);
  }
  const longest = Math.max(0, ...stalls);
  const median = stalls.sort((one, other) => one - other)[Math.floor(stalls.length / 2)] ?? 0;
  console.log(
    `  after a kill or a stop, producers waited ${median.toFixed(0)} ms (median), ${longest.toFixed(0)} ms at most`,
  );
  expectWithin('the median wait of a producer after a kill or a stop', median, stallMsMax);
  expectWithin('the longest wait of a producer after a kill or a stop', longest, longestStallMsMax);
}

/** Everything that was acknowledged is there after all nodes were killed at the same moment. */
async function killAll(cluster: RealCluster, admin: Admin): Promise<void> {
  await Promise.all(cluster.members.map((member) => cluster.kill(member)));
  await Promise.all(cluster.members.map((member) => cluster.start(member)));
  const times = await recovered(cluster, admin);
  console.log(
    `  all killed and started: leaders after ${times.leaders.toFixed(0)} ms, all in sync after ${times.whole.toFixed(0)} ms`,
  );
  expectInTime('all killed', times);
}

interface RecoveryTimes {
  readonly leaders: number;
  readonly whole: number;
}

/** The milliseconds until every partition has a leader, and until all replicas are in sync. */
async function recovered(cluster: RealCluster, admin: Admin): Promise<RecoveryTimes> {
  const startedMs = performance.now();
  let leaders: number | undefined;
  await until(
    'all replicas are in sync',
    async () => {
      const partitions = await partitionsOf(admin);
      if (partitions.length === 0 || partitions.some(({ leaderId }) => leaderId < 0)) return false;
      leaders ??= performance.now() - startedMs;
      if (partitions.some(({ inSyncReplicaIds }) => inSyncReplicaIds.length < 3)) return false;
      return allReportInSync(brokersOf(cluster));
    },
    hangMsMax,
  );
  return { leaders: leaders ?? Number.POSITIVE_INFINITY, whole: performance.now() - startedMs };
}

async function partitionsOf(admin: Admin) {
  try {
    const [described] = await admin.describeTopics([topic.name], { sizes: false });
    return described?.partitions ?? [];
  } catch {
    return [];
  }
}

function expectInTime(when: string, { leaders, whole }: RecoveryTimes): void {
  expectWithin(`${when}: the election of all leaders`, leaders, leaderMsMax);
  expectWithin(`${when}: the return of all replicas`, whole, wholeMsMax);
}

async function finishWriters(writers: readonly RunningWriter[], ledger: TimedLedger): Promise<void> {
  const codes = await Promise.all(writers.map((writer) => writer.finish()));
  for (const [index, writer] of writers.entries()) {
    expect.soft(codes[index], `the exit code of ${writer.name} after: ${writer.errors().slice(-500)}`).toBe(0);
    expect.soft(ledger.acknowledgedOf(writer.name), `the acknowledged records of ${writer.name}`).toBeGreaterThan(0);
  }
}
