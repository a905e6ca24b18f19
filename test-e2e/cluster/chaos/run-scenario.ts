/** One scenario on its own cluster: faults until its time is over, with clients all the time, then the comparison of all records. */
import { Admin } from '@ottla/admin';
import { expect } from 'vitest';
import { seededRandom } from '../../support/dataset.ts';
import { sleep, until } from '../../support/wait.ts';
import { Clients } from './clients.ts';
import type { ChaosCluster, ClusterOptions } from './cluster.ts';
import type { Topic } from './group.ts';
import { LeaderWatch } from './leader-watch.ts';
import type { Scenario } from './scenario.ts';

/** The result of a scenario. Times are in milliseconds. */
export interface Result {
  readonly scenario: string;
  readonly seed: number;
  readonly startedAt: string;
  readonly seconds: number;
  readonly faults: number;
  /** The longest time for which a partition had no leader that served. */
  readonly withoutLeaderMs: number;
  /** The longest time from the end of a fault until all replicas were in sync. */
  readonly inSyncMs: number;
  /** The longest wait of a producer for an acknowledgement. */
  readonly stallMs: number;
  /** The same for each producer. */
  readonly stalls?: Readonly<Record<string, number>>;
  readonly acknowledged: number;
  readonly unknown: number;
  readonly repeated: number;
}

export interface Run {
  readonly scenario: Scenario;
  readonly seed: number;
  readonly seconds: number;
  readonly start: (options: ClusterOptions) => Promise<ChaosCluster>;
}

type Measured = Omit<Result, 'scenario' | 'seed' | 'startedAt'>;

const topic: Topic = { name: 'chaos', partitions: 6 };
const warmUpMs = 1_000;
const calmMs = 1_000;
const createdMsMax = 180_000;

export async function runScenario({ scenario, seed, seconds, start }: Run, options: ClusterOptions): Promise<Result> {
  const startedAt = new Date().toISOString();
  const cluster = await start(options);
  try {
    return { scenario: scenario.name, seed, startedAt, ...(await measure(cluster, scenario, seed, seconds)) };
  } finally {
    await cluster.close();
  }
}

async function measure(cluster: ChaosCluster, scenario: Scenario, seed: number, seconds: number): Promise<Measured> {
  await createTopic(cluster);
  const clients = new Clients(topic, cluster.sites);
  const watch = new LeaderWatch(cluster, topic.name);
  const faults: Faults = { faults: 0, inSyncMs: 0 };
  const startedMs = performance.now();
  try {
    await clients.served();
    await sleep(warmUpMs);
    clients.takeStalls();
    watch.takeLongestWithoutLeader();
    await causeFaults(cluster, { scenario, seed, endMs: performance.now() + seconds * 1_000 }, watch, faults);
    await clients.served();
  } catch (error) {
    for (const id of cluster.ids) console.log(`the last lines of node ${id}: ${await lastLines(cluster, id)}`);
    // The records are still compared, because a loss is worse than this error.
    expect.soft(error, 'the error during the faults').toBeUndefined();
  }
  const stalls = clients.takeStalls();
  const stallMs = Math.max(...Object.values(stalls));
  const withoutLeaderMs = Math.round(watch.takeLongestWithoutLeader());
  await watch.close();
  const spent = Math.round((performance.now() - startedMs) / 1_000);
  const running = cluster.ids.findIndex((id) => !cluster.away.has(id));
  const bootstrap = cluster.sites[0]?.kafka.split(',')[running] ?? '';
  const records = await clients.finish(bootstrap).finally(() => clients.close());
  return { seconds: spent, ...faults, withoutLeaderMs, stallMs, stalls, ...records };
}

/** Repeated, because the result of a request is unknown if the leader of the metadata changes meanwhile. */
async function createTopic(cluster: ChaosCluster): Promise<void> {
  const admin = new Admin({ bootstrapServers: cluster.sites[0]?.grpc ?? '' });
  await until(
    'the topic exists',
    async () => {
      const wanted = { ...topic, replicationFactor: 3, configs: { 'min.insync.replicas': '2' } };
      await admin.createTopics([wanted]).catch(() => undefined);
      const topics = await admin.describeTopics([topic.name], { sizes: false }).catch(() => []);
      return topics.length > 0;
    },
    createdMsMax,
  );
  await admin.close();
}

interface Faults {
  faults: number;
  inSyncMs: number;
}

async function causeFaults(
  cluster: ChaosCluster,
  { scenario, seed, endMs }: { readonly scenario: Scenario; readonly seed: number; readonly endMs: number },
  watch: LeaderWatch,
  found: Faults,
): Promise<void> {
  const draw = seededRandom(seed);
  for (let leftMs = endMs - performance.now(); leftMs > 0; leftMs = endMs - performance.now()) {
    found.faults += await scenario.round(cluster, draw, leftMs);
    found.inSyncMs = Math.max(found.inSyncMs, Math.round(await watch.inSync()));
    if (scenario.isOnce === true) return;
    await sleep(calmMs);
  }
}

async function lastLines(cluster: ChaosCluster, id: number): Promise<string> {
  const output = await cluster.output(id).catch(String);
  return output.trim().split('\n').slice(-5).join('\n').slice(-1_500);
}
