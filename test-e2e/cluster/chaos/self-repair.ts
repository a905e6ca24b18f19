/**
 * Five nodes under load get no command. The metadata leader is destroyed, a sixth joins, and bytes change in a segment that nobody reads. After each
 * of these, `ottla doctor` must come to find no problem, and only the warnings that tell the operator what has happened.
 */
import { Admin, type BalancerStatus, type Finding } from '@ottla/admin';
import { program } from '../../support/node-process.ts';
import { runToEnd } from '../../support/processes.ts';
import { sleep, until } from '../../support/wait.ts';
import type { ChaosCluster, Machines } from './cluster.ts';
import type { Scenario } from './scenario.ts';

const [joining, damaged] = [6, 4];
const repairedMsMax = 180_000;

/** Only the times are shorter than usual, and the segments smaller. */
const env = {
  OTTLA_BALANCER_BROKER_AWAY_MS: '5s',
  OTTLA_BALANCER_INTERVAL_MS: '1s',
  OTTLA_LOG_SCRUB_INTERVAL_MS: '2s',
  OTTLA_LOG_SEGMENT_BYTES: '16384',
  OTTLA_OFFSETS_TOPIC_NUM_PARTITIONS: '10',
};

/** Changes some bytes in the oldest segment of the partition with the most segments. */
const flipBytes = `
  const fs = require('node:fs');
  const all = fs.readdirSync('logs', { recursive: true }).filter((path) => path.endsWith('.log')).sort();
  const siblings = (path) => all.filter((other) => other.startsWith(path.replace(/[^/]*$/, ''))).length;
  const path = all.reduce((best, other) => (siblings(other) > siblings(best) ? other : best));
  if (siblings(path) < 3) process.exit(1);
  const file = fs.openSync('logs/' + path, 'r+');
  const bytes = Buffer.alloc(4);
  fs.readSync(file, bytes, 0, 4, 1000);
  fs.writeSync(file, bytes.map((byte) => ~byte), 0, 4, 1000);`;

export const selfRepair: Scenario = {
  name: 'self-repair',
  isOnce: true,
  prepare: async (kind) =>
    kind === 'containers' ? { brokers: 2, envOf: () => env } : { missing: 'it needs containers' },
  round: async (cluster) => {
    const admin = new Admin({ bootstrapServers: cluster.sites[0]?.grpc ?? '' });
    try {
      if (cluster.machines !== undefined) await threeFaults(cluster, cluster.machines, admin);
      return 3;
    } finally {
      await admin.close();
    }
  },
};

async function threeFaults(cluster: ChaosCluster, machines: Machines, admin: Admin): Promise<void> {
  const untilIdle = (what: string, isSo: (status: BalancerStatus) => boolean): Promise<boolean> =>
    until(
      what,
      async () => {
        await sleep(500);
        const status = await admin.balancer.status().catch(() => undefined);
        return status?.state === 'idle' && isSo(status);
      },
      repairedMsMax,
    );
  const replicasOn = ({ brokers }: BalancerStatus, node: number): number =>
    brokers.find(({ id }) => id === node)?.replicas ?? -1;
  const destroyed = (await admin.balancer.status()).leaderId;
  const lost = [
    `metadata quorum: leader ., 3 voters, 2 with contact; no contact to ${destroyed}`,
    `brokers: out of service, and without replicas: ${destroyed}`,
    'fault tolerance: stopping one of nodes ., . halts the metadata quorum$',
  ];

  await untilIdle('the node to destroy has replicas', (status) => replicasOn(status, destroyed) > 0);
  await machines.destroy(destroyed);
  await untilIdle('the replicas are replaced', (status) => replicasOn(status, destroyed) === 0);
  await untilClean(cluster, lost);

  await machines.add(joining);
  await untilIdle('the new node has its share', (status) => {
    const counts = status.brokers.filter(({ state }) => state === 'active').map(({ replicas }) => replicas);
    return replicasOn(status, joining) >= Math.max(...counts) - 2;
  });
  await untilClean(cluster, lost);

  await until('a cold segment is changed', () => machines.runScript(damaged, flipBytes), repairedMsMax);
  await untilClean(cluster, [...lost, 'damage: partition . of chaos was damaged, and was copied from another replica']);
}

/** The test's own surroundings cause these: its ports have no logins, and many nodes share one disk. */
const ofSurroundings = ['logins', 'sync of the disk'];

async function untilClean({ sites }: ChaosCluster, warnings: readonly string[]): Promise<void> {
  let found: readonly string[] = [];
  const isClean = async (): Promise<boolean> => {
    await sleep(1000);
    const { code, stdout } = await runToEnd([
      process.execPath,
      program,
      'doctor',
      '--json',
      '--bootstrap-server',
      sites[0]?.grpc ?? '',
    ]);
    const findings = stdout.startsWith('[') ? (JSON.parse(stdout) as readonly Finding[]) : [];
    found = findings
      .filter(({ level, check }) => level === 'problem' || (level === 'warning' && !ofSurroundings.includes(check)))
      .map((finding) => `${finding.check}: ${finding.found}`);
    return (
      code === 0 &&
      found.length === warnings.length &&
      warnings.every((pattern, at) => new RegExp(pattern).test(found[at] ?? ''))
    );
  };
  await until('doctor ends clean', isClean, repairedMsMax).catch((error: unknown) => {
    throw new Error(`doctor does not end clean: ${found.join('; ')}`, { cause: error });
  });
  console.log(`  doctor finds no problem, and warns: ${found.join('; ')}`);
}
