/** All *plants* of the cluster: deliberate bugs that the checks must find. `swarm` overrides the drawn configuration to expose one. */
import { unsyncedOffsets } from '../../plants/file-plants.ts';
import { noDuplicateSuppression, noMemberCheck } from '../../plants/listener-plants.ts';
import { type ClusterPlant, quickChanges } from './cluster-plant.ts';
import { handOverPlants } from './hand-over-plants.ts';
import { isrPlants } from './isr-plants.ts';
import { leaderPlants } from './leader-plants.ts';
import { logPlants } from './log-plants.ts';

const groups = { ...quickChanges, classicMembers: 3, sessionTimeoutMs: 3000 } as const;

export const clusterPlants: readonly ClusterPlant[] = [
  ...logPlants,
  ...isrPlants,
  ...leaderPlants,
  ...handOverPlants,
  {
    name: 'hung-disk-ignored',
    seed: 3,
    mistake: 'a leader keeps its partitions while its disk hangs',
    swarm: { ...quickChanges, faults: ['hung-disk'], safetyMs: 1000, settings: { 'disk.hang.timeout.ms': '0' } },
  },
  // Producers repeat their batches after each change of the leader.
  {
    ...noDuplicateSuppression,
    seed: 1,
    swarm: { ...quickChanges, faults: ['kill', 'reset'], faultEveryMs: 1000, safetyMs: 5000 },
  },
  {
    ...unsyncedOffsets,
    seed: 4,
    swarm: { ...groups, ...unsyncedOffsets.swarm, faults: ['power-loss-of-all', 'slow-disk'] },
  },
  { ...noMemberCheck, seed: 4, swarm: { ...groups, memberPauses: 0.03, faults: ['client-kill', 'reset'] } },
];
