/** The planted bugs of transactions: deliberate mistakes that the simulation must find. */
import type { ClusterPlant } from '../../cluster/plants/cluster-plant.ts';
import type { ClusterSwarm } from '../../cluster/swarm.ts';
import { peerPlants } from './peer-plants.ts';
import { requestPlants } from './request-plants.ts';

/** The parameters of a short run with many transactions. The workload's late calls and aborts are enough to find each bug. */
const swarm: Partial<ClusterSwarm> = {
  faults: ['client-kill'],
  faultEveryMs: 2500,
  safetyMs: 6000,
  syncMs: [1, 10],
  wireMs: [1, 5],
  thinkMs: 60,
  newcomer: 'none',
  replicaAdministrators: 0,
  compacts: false,
};

const all = [...requestPlants, ...peerPlants];

export const transactionPlants: readonly ClusterPlant[] = all.map((plant) => ({ ...plant, swarm }));
