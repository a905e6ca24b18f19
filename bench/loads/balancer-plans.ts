/**
 * A metadata service without logs, whose balancer gets reports and makes plans: for a cluster at rest, with a new broker, and with a
 * lost one. The mode is `off`, in which it plans everything and begins nothing.
 */
import { type BrokerId, ottlaVersion, silentLogger } from '@ottla/base';
import type { DiskReport } from '@ottla/metadata-core';
import { MetadataService, quorumOfOne } from '@ottla/metadata-service';
import { createNodePlatform } from '@ottla/platform-node';
import { createGrpcNetwork } from '@ottla/rpc';
import { makeFolder, removeFolder } from '../lib/cleanup.ts';
import { sleep } from '../lib/pace.ts';
import { serve } from '../lib/serve.ts';

export interface PlanWork {
  readonly topics: number;
  readonly partitionsPerTopic: number;
}

/** For each plan: the longest turn of the event loop during it and its reports, and its own duration. */
export interface PlanTimes {
  readonly heldMs: readonly number[];
  readonly planMs: readonly number[];
}

const awayMs = 1000;
const partitionsPerCommand = 1000;

serve(async (work: PlanWork): Promise<PlanTimes> => {
  const folder = makeFolder('plans');
  const service = await start(folder);
  const register = (id: number, fenced = false): Promise<unknown> => {
    const broker = {
      brokerId: id as BrokerId,
      incarnationId: String(id).repeat(32),
      endpoints: [],
      rack: `rack-${id % 3}`,
    };
    return service.submit({ kind: 'registerBroker', ...broker, fenced });
  };
  try {
    for (const id of [1, 2, 3, 4, 5, 6]) await register(id);
    await createTopics(service, work);
    const plans = [await timedPlan(service, false)];
    await register(7);
    plans.push(await timedPlan(service, true));
    await register(6, true);
    await sleep(2 * awayMs);
    plans.push(await timedPlan(service, true));
    return { heldMs: plans.map(({ heldMs }) => heldMs), planMs: plans.map(({ planMs }) => planMs) };
  } finally {
    await service.stop();
    removeFolder(folder);
  }
});

async function start(path: string): Promise<MetadataService> {
  const platform = createNodePlatform({ rpc: createGrpcNetwork, logger: silentLogger });
  const { keyValueStores: stores, crc32c } = platform;
  const texts = new Map([
    ['balancer.mode', 'off'],
    ['balancer.broker.away.ms', String(awayMs)],
  ]);
  const service = new MetadataService({
    log: quorumOfOne({ platform, stores, path, crc32c, clusterId: 'bench', nodeId: 1, expectExisting: false }),
    platform,
    node: { brokerId: 1 as BrokerId, texts },
    onFailure: (error) => {
      throw error;
    },
  });
  await service.start();
  await service.submit({ kind: 'initialiseCluster', clusterId: 'bench' });
  return service;
}

async function createTopics(service: MetadataService, { topics, partitionsPerTopic }: PlanWork): Promise<void> {
  const perCommand = partitionsPerCommand / partitionsPerTopic;
  const shape = {
    partitions: partitionsPerTopic,
    replicationFactor: 3,
    assignments: [],
    configs: new Map<string, string>(),
  };
  for (let first = 0; first < topics; first += perCommand) {
    const some = Array.from({ length: perCommand }, (_, index) => ({ name: `t-${first + index}`, ...shape }));
    await service.submit({ kind: 'createTopics', topics: some, validateOnly: false });
  }
  if (service.image().partitionCount !== topics * partitionsPerTopic) throw new Error('not all topics were created');
}

function reportOf(service: MetadataService, brokerId: BrokerId): DiskReport {
  const topics = [...service.image().topics.values()].flatMap(({ id: topicId, partitions: states }, at) => {
    const partitions = [...states.keys()].filter((index) => states[index]?.replicas.includes(brokerId));
    const bytes = partitions.map((index) => 1e6 * (1 + ((at * 31 + index * 17) % 100)));
    return partitions.length === 0 ? [] : [{ topicId, partitions, bytes, damaged: [] }];
  });
  return { brokerId, version: ottlaVersion, usedBytes: 1e12, freeBytes: 3e12, reserveBytes: 1e9, topics };
}

async function timedPlan(service: MetadataService, mustMove: boolean): Promise<{ heldMs: number; planMs: number }> {
  const reports = [...service.image().brokers.keys()].map((id) => reportOf(service, id));
  const watch = { heldMs: 0, lastMs: performance.now(), isOver: false };
  const turn = (): void => {
    watch.heldMs = Math.max(watch.heldMs, performance.now() - watch.lastMs);
    watch.lastMs = performance.now();
    if (!watch.isOver) setImmediate(turn);
  };
  setImmediate(turn);
  for (const report of reports) {
    await service.balancer.report(report);
    await sleep(1);
  }
  const beganMs = performance.now();
  const status = await service.balancer.status();
  const planMs = performance.now() - beganMs;
  watch.isOver = true;
  turn();
  if ('code' in status || (mustMove && status.moves.length === 0)) throw new Error('the plan has no moves');
  return { heldMs: watch.heldMs, planMs };
}
