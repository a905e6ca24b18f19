/**
 * Outages in which any replicas lose power or files, while a producer writes. Committed records may then be on no disk, which the checkers
 * of the other scenarios would report. So this one compares the partition with what each replica still held (`held-records.ts`).
 */
import { messageOf } from '@ottla/base';
import { ConfigResourceType, type MetadataCommand } from '@ottla/metadata-core';
import { Producer } from '@ottla/producer';
import { createSeededRandomness, type SeededRandomness } from '@ottla/testing';
import { Cluster } from '../cluster/cluster.ts';
import type { SettingSource } from '../cluster/deployments.ts';
import { type ClusterSimulationResult, clusterResult } from '../cluster/simulate-cluster.ts';
import { type ClusterSwarm, drawClusterSwarm } from '../cluster/swarm.ts';
import { partitionKey } from '../history/history.ts';
import { startWithinMs } from '../limits.ts';
import { RunControl, type RunOptions } from '../run-control.ts';
import type { Plant } from '../world/plant.ts';
import { Outage, type OutageOptions, untilSettled } from './outage.ts';
import { planAtEarlierLevel, type Story } from './plants.ts';
import { configsFrom, drawFates, drawSetup, type Setup, waitMs } from './setup.ts';

const topic = 'orders';
const outagesPerRun = 4;
const countedEvents = [
  'partitions.logs_compared',
  'partition.follower_has_more',
  'replica.unconfirmed_set_aside',
  'replica.records_set_aside',
];
const earlierLevel: Plant = { name: 'earlier-level', mistake: 'none', metadataPlanner: planAtEarlierLevel };

interface ElectionsOptions extends RunOptions {
  /** A deliberate bug that the checks must find. */
  readonly plant?: Plant | undefined;
  /** Fixed settings and failures that expose the planted bug. They replace those that the seed would draw. */
  readonly story?: Story | undefined;
}

export async function simulateElections(options: ElectionsOptions): Promise<ClusterSimulationResult> {
  const { seed, story } = options;
  const control = new RunControl(options);
  const chance = createSeededRandomness(seed).stream('elections');
  const setup = story?.setup ?? drawSetup(chance);
  control.timeline.note('world', `seed ${seed}: ${JSON.stringify(setup)}`);
  const events: Record<string, number> = {};
  const count = (text: string): void => {
    for (const event of countedEvents) if (text.includes(event)) events[event] = (events[event] ?? 0) + 1;
  };
  const cluster = new Cluster({
    control,
    chance: chance.stream('machines'),
    swarm: clusterConfigOf(setup, chance),
    plant: options.plant ?? (setup.comparesLogs ? undefined : earlierLevel),
    onError: count,
    onInfo: (_, event) => count(event),
  });
  const figures = { acknowledgedRecords: 0, events };
  const write = (): (() => void) => startWriting(outage, () => (figures.acknowledgedRecords += 1));
  const outage: OutageOptions = { control, cluster, chance, setup, key: partitionKey(topic, 0), write };
  const phases = async (): Promise<void> => {
    await control.within(startWithinMs, 'start', cluster.up());
    await control.within(startWithinMs, 'topic', createTopic(outage));
    await untilSettled(outage);
    for (let round = 0; round < outagesPerRun; round += 1) {
      const before = figures.acknowledgedRecords;
      const fates = story?.fates ?? drawFates(chance, setup);
      await new Outage(outage, fates, story !== undefined || chance.chance(0.5)).run();
      if (figures.acknowledgedRecords === before) throw new Error('no record was acknowledged');
    }
  };
  await control.play(phases());
  return clusterResult(control, cluster.all, figures);
}

function clusterConfigOf(setup: Setup, chance: SeededRandomness): ClusterSwarm {
  return {
    ...drawClusterSwarm(chance.stream('swarm')),
    faults: [],
    newcomer: 'none',
    flushPolicy: 'group',
    sessionTimeoutMs: 1500,
    metadataNodes: setup.metadataNodes,
    settings: { ...setup.settings, ...configsFrom(setup, 'nodes') },
    brokerSettings: { 'unclean.recovery.timeout.ms': String(waitMs), ...configsFrom(setup, 'broker-nodes') },
  };
}

async function createTopic({ cluster, control, setup }: OutageOptions): Promise<void> {
  const from = (source: SettingSource): Map<string, string> => new Map(Object.entries(configsFrom(setup, source)));
  const type = ConfigResourceType.broker;
  const resources = [
    { type, name: '', configs: from('all-brokers') },
    ...cluster.brokers.map(({ id }) => ({ type, name: String(id), configs: from('each-broker') })),
  ];
  const topics = [{ name: topic, partitions: 1, replicationFactor: 3, assignments: [], configs: from('topic') }];
  const commands: readonly MetadataCommand[] = [
    { kind: 'alterConfigs', resources, validateOnly: false },
    { kind: 'createTopics', topics, validateOnly: false },
  ];
  for (const command of commands)
    while ((await cluster.brokers[0]?.machine.node?.metadata.submit(command))?.kind !== 'committed')
      await control.pause(200);
}

/** Starts a producer, and returns a function that stops it. A send may fail, because the partition may lose the producer's state. */
function startWriting({ control, cluster, chance }: OutageOptions, acknowledged: () => void): () => void {
  const name = `producer-${control.time.elapsedMs}`;
  const platform = cluster.clientPlatform(name, chance.stream(name));
  const acks = chance.pick([1, 'all', 'all'] as const);
  const { bootstrapServers } = cluster;
  const producer = new Producer<string, string>({ bootstrapServers, platform, lingerMs: 0, acks });
  const state = { isStopped: false };
  const run = async (): Promise<void> => {
    while (!state.isStopped) {
      const sent = producer.send({ topic, partition: 0, value: 'x'.repeat(200) });
      await sent.then(acknowledged, (error: unknown) => control.timeline.note(name, messageOf(error)));
      await control.pause(60);
    }
    await producer.close();
  };
  void run();
  return () => (state.isStopped = true);
}
