/** All scenarios. The README of the package describes each. */

import * as raftSimulation from '@ottla/raft-simulation';
import { metadataPlants } from '../metadata/plants.ts';
import { simulateMetadata } from '../metadata/simulate-metadata.ts';
import { restorePlants } from '../metadata-restores/plants.ts';
import { simulateRestores } from '../metadata-restores/simulate-restores.ts';
import { plants } from '../plants/plants.ts';
import { type ScaleResult, simulateScale } from '../scale/simulate-scale.ts';
import { simulate } from '../simulation.ts';
import * as clusters from './cluster-scenarios.ts';
import { type Scenario, scenarioOf, trafficText, virtualSeconds } from './scenario.ts';

const node = scenarioOf('node', plants, simulate, (run) => `${trafficText(run)}, ${run.faults.length} kinds of faults`);

/** Raft without other parts, on a network that loses, duplicates and reorders messages. */
const raft: Scenario = {
  name: 'raft',
  plants: raftSimulation.plants,
  run: (seed, options) => {
    const plant = raftSimulation.plants.find(({ name }) => name === options.plant);
    const { world, violation } = raftSimulation.run(seed, plant);
    const { finished } = world.history;
    const [invariant = 'run', ...words] = violation?.split(': ') ?? [];
    return Promise.resolve({
      seed,
      hash: world.trace.hash,
      violations: violation === undefined ? [] : [{ invariant, message: words.join(': ') }],
      figures: { steps: world.now, writes: finished.write, reads: finished.read },
      summary: `${world.now} steps, ${world.hosts.length} nodes, ${finished.write} writes, ${finished.read} reads`,
      lines: (count) => world.trace.lines.slice(-count),
    });
  },
};

const metadata = scenarioOf('metadata', metadataPlants, simulateMetadata, (run) => {
  const calls = `${run.calls} calls, ${run.responded} completed`;
  return `${virtualSeconds(run)}, ${calls}, ${run.nodes} nodes, ${run.lives} starts, ${run.faults.length} kinds of faults`;
});

const voters = scenarioOf(
  'voters',
  [],
  (options) => simulateMetadata({ ...options, hasStandbys: true }),
  (run) => `${run.nodes} nodes, ${run.replacedVoters} voters replaced, ${run.responded} calls completed`,
);

const metadataRestores = scenarioOf(
  'metadata-restores',
  restorePlants,
  simulateRestores,
  (run) => `${run.nodes} nodes, generation ${run.generation}, ${run.resets} stores set aside`,
);

const size = { racks: 5, hostsPerRack: 5, brokersPerHost: 4, topics: 100, partitionsPerTopic: 200, writtenEvery: 10 };

/** 100 brokers with 20,000 partitions. One seed takes minutes, so bugs are planted only in the small cluster of its test. */
const scale = scenarioOf('scale', [], (options) => simulateScale({ ...options, ...size }), summarizeScale);

/** The first one is the default. */
export const scenarios: readonly Scenario[] = [
  node,
  raft,
  metadata,
  voters,
  metadataRestores,
  clusters.cluster,
  clusters.elections,
  clusters.mistakes,
  clusters.growth,
  clusters.transactions,
  clusters.schemas,
  clusters.queues,
  clusters.balancer,
  scale,
  clusters.tiers,
  clusters.keys,
  clusters.transfers,
  clusters.deletion,
  clusters.mirror,
  clusters.standby,
  clusters.siteMistakes,
];

/** The scenario of this name. */
export function findScenario(name: string): Scenario | undefined {
  return scenarios.find((scenario) => scenario.name === name);
}

function summarizeScale({ acknowledgedRecords, steps }: ScaleResult): string {
  const lines = steps.map(
    ({ name, virtualMs, entries, slowestWriteMs, ledMax }) =>
      `${name}: ${virtualMs} virtual ms, ${entries} Raft entries, slowest write ${slowestWriteMs} ms, a broker leads up to ${ledMax}`,
  );
  return [`${acknowledgedRecords} acknowledged`, ...lines].join('\n  ');
}
