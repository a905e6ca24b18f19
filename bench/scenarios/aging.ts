/** The failover of coordinators with a long history, beside that of a new cluster. */
import { readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { Admin } from '@ottla/admin';
import { Producer } from '@ottla/producer';
import { Queue } from '@ottla/queue';
import { RealCluster } from '../../test-e2e/support/cluster/real-cluster.ts';
import { until } from '../../test-e2e/support/wait.ts';
import { repeatHistory } from '../lib/repeated-history.ts';
import { spreadOf } from '../lib/statistics.ts';
import { type Measure, nothing } from '../report/result.ts';
import type { BenchContext, Scenario } from './scenario.ts';

const MiB = 2 ** 20;
const internalTopics = ['__consumer_offsets', '__transaction_state'];
const partitions = [...internalTopics, 'jobs', 'orders'].map((topic) => ({ topic, partition: 0 }));
/** Their records are too few for a compaction. */
const realOperations = 100;
const env = { OTTLA_OFFSETS_TOPIC_NUM_PARTITIONS: '1', OTTLA_TRANSACTION_STATE_LOG_NUM_PARTITIONS: '1' };

/** Milliseconds until the next job has run, and until the next transaction is committed. */
type Waits = Record<'job' | 'commit', number>;

export const agingScenario: Scenario = {
  name: 'aging',
  about: 'the next job and the next commit after kill -9 of their coordinator, with up to a million earlier ones',
  run: async (context) => {
    const measures: Measure[] = [];
    let ofNew: readonly Waits[] | undefined;
    for (const count of [realOperations, ...(context.options.quick ? [10_000] : [100_000, 1_000_000])]) {
      const { waits, compactedSeconds } = await measure(count, context);
      for (const kind of ['job', 'commit'] as const) {
        const value = spreadOf(waits.map((one) => one[kind]));
        measures.push({ name: `after ${count}: kill -9 until the next ${kind}`, unit: 'ms', value });
        if (ofNew === undefined) continue;
        const ratio = value.median / spreadOf(ofNew.map((one) => one[kind])).median;
        measures.push({
          name: `after ${count}: next ${kind}, beside a new cluster`,
          unit: 'times',
          value: spreadOf([ratio]),
          wanted: '<= 1.5',
        });
      }
      measures.push({
        name: `after ${count}: first start until the logs are compacted`,
        unit: 's',
        value: spreadOf([compactedSeconds]),
      });
      ofNew ??= waits;
    }
    return { ...nothing, measures };
  },
};

async function measure(count: number, { options, progress }: BenchContext) {
  const cluster = await RealCluster.started({ withoutProxies: true, logLevel: 'error', env });
  try {
    const topicIds = await workAndStop(cluster);
    const directories = cluster.members.map((member) => join(cluster.directoryOf(member), 'logs'));
    const history = { topicIds, times: count / realOperations, bytesMax: 95 * MiB };
    const sizes = await Promise.all(directories.map((directory) => repeatHistory(directory, history)));
    progress(`${count} jobs and transactions: ${sizes[0]?.map((bytes) => (bytes / MiB).toFixed(1)).join(' and ')} MiB`);
    const startedMs = performance.now();
    await Promise.all(cluster.members.map((member) => cluster.start(member)));
    await until('all replicas are compacted', () => directories.every((directory) => segmentBytesIn(directory) < MiB));
    const compactedSeconds = (performance.now() - startedMs) / 1_000;
    const waits: Waits[] = [];
    while (waits.length < (options.quick ? 1 : 3)) {
      waits.push(await failOver(cluster));
      progress(`failover ${waits.length} is done after ${Math.round((performance.now() - startedMs) / 1_000)} s`);
    }
    return { waits, compactedSeconds };
  } finally {
    await cluster.close();
  }
}

/** Returns the ids of the internal topics. */
async function workAndStop(cluster: RealCluster): Promise<string[]> {
  await using admin = new Admin({ bootstrapServers: cluster.bootstrap() });
  await admin.createTopics(['jobs', 'orders'].map((name) => ({ name, partitions: 1, replicationFactor: 3 })));
  const application = startApplication(cluster);
  for (let done = 0; done < realOperations; done += 1) await application.next();
  await application.close();
  await admin.reassignPartitions(partitions.map((one) => ({ ...one, replicaIds: [1, 2, 3] })));
  const topics = await admin.describeTopics(internalTopics, { sizes: false });
  await Promise.all(cluster.members.map((member) => cluster.stop(member)));
  return topics.map(({ topicId }) => topicId);
}

/** Node 1 leads all partitions. It does not lead the metadata, whose election takes a random time. */
async function failOver(cluster: RealCluster): Promise<Waits> {
  const victim = cluster.member(1);
  if (victim.node === undefined) await cluster.start(victim);
  await using admin = new Admin({ bootstrapServers: cluster.bootstrap() });
  if ((await cluster.leader()) === victim) await admin.transferLeader(2);
  await until('node 1 leads, and all replicas are in sync', async () => {
    await admin.electLeaders('preferred', 'all');
    const topics = await admin.describeTopics(
      partitions.map(({ topic }) => topic),
      { sizes: false },
    );
    return topics.every(({ partitions: [first] }) => first?.leaderId === 1 && first.inSyncReplicaIds.length === 3);
  });
  const application = startApplication(cluster);
  try {
    await application.next();
    await until('the job is finished', async () => (await admin.queues.list()).every(({ active }) => active === 0));
    await cluster.kill(victim);
    return await application.next();
  } finally {
    await application.close();
  }
}

function startApplication(cluster: RealCluster): { next(): Promise<Waits>; close(): Promise<unknown> } {
  const connection = { bootstrapServers: cluster.bootstrap(), retryBackoffMaxMs: 100 };
  const queue = new Queue<number>('jobs', connection);
  const producer = new Producer({ ...connection, transactionalId: 'shop' });
  const waiting = new Map<number, () => void>();
  queue.work(({ data }) => waiting.get(data)?.());
  return {
    next: async () => {
      const beganMs = performance.now();
      const elapsedMs = (): number => performance.now() - beganMs;
      const [job, commit] = await Promise.all([
        new Promise<void>((resolve) => waiting.set(beganMs, resolve)).then(elapsedMs),
        producer.transaction((transaction) => transaction.send({ topic: 'orders', value: 'order' })).then(elapsedMs),
        queue.add(beganMs),
      ]);
      return { job, commit };
    },
    close: () => Promise.all([queue.close(), producer.close()]),
  };
}

function segmentBytesIn(directory: string): number {
  return readdirSync(directory, { recursive: true, encoding: 'utf8' })
    .filter((name) => name.endsWith('.log'))
    .reduce((sum, name) => sum + (statSync(join(directory, name), { throwIfNoEntry: false })?.size ?? 0), 0);
}
