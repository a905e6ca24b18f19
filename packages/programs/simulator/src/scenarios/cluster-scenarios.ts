/** The scenarios with whole nodes that replicate partitions. The README of the package describes each. */

import { mirrorRules } from '@ottla/mirror';
import { createSeededRandomness } from '@ottla/testing';
import { balancerPlants } from '../balancer/plants.ts';
import { BalancerWorkload } from '../balancer/workload.ts';
import { drawPreset } from '../cluster/deployments.ts';
import type { ClusterExtension } from '../cluster/extension.ts';
import { HostsWorkload } from '../cluster/hosts-workload.ts';
import { clusterPlants } from '../cluster/plants/plants.ts';
import { type ClusterSimulationResult, simulateCluster } from '../cluster/simulate-cluster.ts';
import { type ClusterSwarm, plannedChanges } from '../cluster/swarm.ts';
import { deletionPlants } from '../deletion/plants.ts';
import { DeletionWorkload } from '../deletion/workload.ts';
import { electionPlants } from '../elections/plants.ts';
import { simulateElections } from '../elections/simulate-elections.ts';
import { growthPlants } from '../growth/plants.ts';
import { simulateGrowth } from '../growth/simulate-growth.ts';
import { keyPlants } from '../keys/plants.ts';
import { KeysWorkload } from '../keys/workload.ts';
import { clusterSeedsToFindPlant } from '../limits.ts';
import { mirrorPlants } from '../mirror/plants.ts';
import { simulateMirror } from '../mirror/simulate-mirror.ts';
import { mistakePlants } from '../mistakes/plants.ts';
import { simulateMistakes } from '../mistakes/simulate-mistakes.ts';
import { JobWorkload } from '../queues/job-workload.ts';
import { queuePlants } from '../queues/plants.ts';
import { StallWorkload } from '../queues/stall-workload.ts';
import { QueueWorkload } from '../queues/workload.ts';
import { schemaPlants } from '../schemas/plants.ts';
import { SchemaWorkload } from '../schemas/workload.ts';
import { standbyPlants } from '../standby/plants.ts';
import { simulateStandby } from '../standby/simulate-standby.ts';
import { tierPlants } from '../tiers/plants.ts';
import { TiersWorkload } from '../tiers/workload.ts';
import { transactionPlants } from '../transactions/plants/plants.ts';
import { TransactionWorkload } from '../transactions/workload.ts';
import { transferPlants } from '../transfers/plants.ts';
import { TransfersWorkload } from '../transfers/workload.ts';
import { type NamedPlant, type Scenario, type Simulate, scenarioOf, trafficText } from './scenario.ts';

/** Every fifth seed has only planned changes of leaders. */
const plannedEvery = 5;
/** The share of the other seeds with several brokers on a host. A run with a planted bug has none, so its known seed still finds it. */
const hostsShare = 0.3;
/** The share of the remaining seeds with the settings and roles of a deployment in `deploy/`. */
const presetShare = 0.5;
/** Every sixteenth seed of the balancer runs without faults. */
const undisturbedEvery = 16;

export const cluster: Scenario = clusterScenario('cluster', clusterPlants, (options) => {
  const { seed, plant } = options;
  const swarm = plant === undefined && seed % plannedEvery === 0 ? plannedChanges : {};
  const chance = createSeededRandomness(seed).stream('hosts');
  const hasHosts = plant === undefined && swarm !== plannedChanges && chance.chance(hostsShare);
  const hosts = hasHosts ? { extension: new HostsWorkload(chance) } : {};
  const hasPreset = plant === undefined && !hasHosts && chance.chance(presetShare);
  const preset: Partial<ClusterSwarm> = hasPreset ? drawPreset(chance) : {};
  // With metadata-only nodes, no node is removed: the run may pick any member, and would remove it as a broker.
  const roles = preset.metadataNodes ? { shrinks: false } : {};
  return simulateCluster({ ...options, swarm: { ...swarm, ...preset, ...roles }, ...hosts });
});

export const elections: Scenario = clusterScenario('elections', electionPlants, (options) =>
  simulateElections({ ...options, story: options.plant?.story }),
);

export const mistakes: Scenario = clusterScenario('mistakes', mistakePlants, (options) =>
  simulateMistakes({ ...options, story: options.plant?.story }),
);

export const growth: Scenario = clusterScenario('growth', growthPlants, simulateGrowth);

export const transactions: Scenario = clusterScenario('transactions', transactionPlants, (options) =>
  simulateCluster({ ...options, extension: new TransactionWorkload() }),
);

export const schemas: Scenario = clusterScenario('schemas', schemaPlants, ({ plant, ...options }) =>
  simulateCluster({ ...options, extension: new SchemaWorkload(plant) }),
);

export const queues: Scenario = clusterScenario('queues', queuePlants, async (options) => {
  // Workers send the stack traces of failed jobs. With their paths and line numbers, a seed would take another course in each checkout.
  const { stackTraceLimit } = Error;
  Error.stackTraceLimit = 0;
  try {
    return await simulateCluster({ ...options, extension: queueWorkloadOf(options.seed) });
  } finally {
    Error.stackTraceLimit = stackTraceLimit;
  }
});

export const balancer: Scenario = clusterScenario('balancer', balancerPlants, (options) => {
  const chance = createSeededRandomness(options.seed).stream('balancer');
  const extension = new BalancerWorkload(chance, options.seed % undisturbedEvery !== 0);
  return simulateCluster({ ...options, extension });
});

export const tiers: Scenario = clusterScenario('tiers', tierPlants, ({ plant, ...options }) =>
  simulateCluster({ ...options, extension: new TiersWorkload(plant?.rules) }),
);

export const keys: Scenario = clusterScenario('keys', keyPlants, (options) =>
  simulateCluster({ ...options, extension: new KeysWorkload(options.plant?.tamper) }),
);

export const transfers: Scenario = clusterScenario('transfers', transferPlants, (options) =>
  simulateCluster({ ...options, extension: new TransfersWorkload() }),
);

export const deletion: Scenario = clusterScenario('deletion', deletionPlants, (options) =>
  simulateCluster({ ...options, extension: new DeletionWorkload(options.seed, options.plant) }),
);

export const mirror: Scenario = clusterScenario('mirror', named(mirrorPlants), (options) =>
  simulateMirror(options, { ...mirrorRules, ...options.plant?.bug }),
);

export const standby: Scenario = clusterScenario('standby', named(standbyPlants), (options) =>
  simulateStandby(options, options.plant?.bug),
);

export const siteMistakes: Scenario = clusterScenario(
  'site-mistakes',
  named(standbyPlants).filter(({ name }) => name === 'follows-backwards'),
  (options) => simulateStandby({ ...options, onlyMistakes: true }, options.plant?.bug),
);

function clusterScenario<Planted extends NamedPlant>(
  name: string,
  plants: readonly Planted[],
  simulate: Simulate<Planted, ClusterSimulationResult>,
): Scenario {
  const summarize = (result: ClusterSimulationResult): string => {
    const events = Object.entries(result.events).map(([event, count]) => `${event} ${count}`);
    return `${trafficText(result)}; ${events.join(', ')}`;
  };
  return { ...scenarioOf(name, plants, simulate, summarize), seedsToFindPlant: clusterSeedsToFindPlant };
}

function named<Bug>(bugs: Readonly<Record<string, Bug>>): readonly { readonly name: string; readonly bug: Bug }[] {
  return Object.entries(bugs).map(([name, bug]) => ({ name, bug }));
}

function queueWorkloadOf(seed: number): ClusterExtension {
  if (seed % 2 === 0) return new JobWorkload(seed % 4 === 0 ? 1 : 2);
  if (seed % 8 === 5) return new StallWorkload();
  return new QueueWorkload({ orderByKey: seed % 8 !== 7, workersLive: seed % 8 === 3 });
}
