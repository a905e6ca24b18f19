/** Three nodes with many replicated partitions: how long those of a killed node are without a leader. */
import { Admin } from '@ottla/admin';
import { RealCluster } from '../../test-e2e/support/cluster/real-cluster.ts';
import { residentBytesOf } from '../../test-e2e/support/process-stat.ts';
import { until } from '../../test-e2e/support/wait.ts';
import { cpuShare } from '../lib/cpu-use.ts';
import { spreadOf } from '../lib/statistics.ts';
import { type Measure, nothing } from '../report/result.ts';
import type { BenchContext, Scenario } from './scenario.ts';

const partitionsPerTopic = 500;
const waitMsMax = 600_000;
const idleMs = { usual: 10_000, quick: 500 };

export const failoverScenario: Scenario = {
  name: 'failover',
  about: 'three nodes with many replicated partitions: new leaders after kill -9 of the metadata leader',
  run: async (context) => {
    const cluster = await RealCluster.started({ withoutProxies: true, logLevel: 'error' });
    try {
      return { ...nothing, measures: await measure(cluster, context) };
    } finally {
      await Promise.all(cluster.members.map((member) => cluster.kill(member)));
      await cluster.close();
    }
  },
};

async function measure(cluster: RealCluster, { options, progress }: BenchContext): Promise<Measure[]> {
  const started = performance.now();
  const topics = await withAdmin(cluster, (admin) => createTopics(admin, options.partitions, progress));
  const createdSeconds = (performance.now() - started) / 1_000;
  const victim = await cluster.leader();
  const pid = victim.node?.pid ?? 0;
  const share = await cpuShare(pid, idleMs[options.quick ? 'quick' : 'usual']);
  const residentMiB = residentBytesOf(pid) / 2 ** 20;
  const led = (await withAdmin(cluster, (admin) => admin.describeTopics(topics, { sizes: false }))).flatMap(
    ({ name: topic, partitions }) =>
      partitions.filter(({ leaderId }) => leaderId === victim.id).map(({ partition }) => ({ topic, partition })),
  );
  progress(`killing node ${victim.id}, which leads the metadata and ${led.length} partitions`);
  const killed = performance.now();
  await cluster.kill(victim);
  await withAdmin(cluster, async (admin) => {
    // Requests for all partitions would slow the nodes down, so they begin when the last one has a leader.
    await untilServed(admin, led.slice(-1));
    await untilServed(admin, led);
  });
  const one = (name: string, unit: string, value: number): Measure => ({ name, unit, value: spreadOf([value]) });
  const servedSeconds = (performance.now() - killed) / 1_000;
  return [
    {
      ...one(`kill -9, until new leaders answer for all ${led.length} partitions`, 's', servedSeconds),
      wanted: '<= 5',
    },
    one(`creating ${options.partitions} partitions with three replicas`, 's', createdSeconds),
    one('idle CPU of the metadata leader', '% of a core', 100 * share),
    one('its resident memory', 'MiB', residentMiB),
  ];
}

async function createTopics(admin: Admin, total: number, progress: BenchContext['progress']): Promise<string[]> {
  const topics: string[] = [];
  for (let made = 0; made < total; made += partitionsPerTopic) {
    if (topics.length % 10 === 0) progress(`${made} of ${total} partitions`);
    const [topic, partitions] = [`many-${topics.length}`, Math.min(partitionsPerTopic, total - made)];
    await admin.createTopics([{ name: topic, partitions, replicationFactor: 3 }]);
    await untilServed(
      admin,
      Array.from({ length: partitions }, (_, partition) => ({ topic, partition })),
    );
    topics.push(topic);
  }
  await until(
    'all replicas are in sync',
    async () =>
      (await admin.describeTopics(topics, { sizes: false })).every(({ partitions }) =>
        partitions.every(({ inSyncReplicaIds }) => inSyncReplicaIds.length === 3),
      ),
    waitMsMax,
  );
  return topics;
}

const untilServed = (admin: Admin, partitions: Parameters<Admin['listOffsets']>[0]): Promise<boolean> =>
  until(
    'the leaders answer',
    () =>
      admin.listOffsets(partitions, 'latest').then(
        () => true,
        () => false,
      ),
    waitMsMax,
  );

async function withAdmin<Result>(cluster: RealCluster, use: (admin: Admin) => Promise<Result>): Promise<Result> {
  const admin = new Admin({ bootstrapServers: cluster.bootstrap(), retryBackoffMaxMs: 100 });
  try {
    return await use(admin);
  } finally {
    await admin.close();
  }
}
