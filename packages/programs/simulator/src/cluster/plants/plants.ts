/** All *plants* of the cluster: deliberate bugs that the checks must find. `swarm` overrides the drawn configuration to expose one. */
import { unsyncedOffsets } from '../../plants/file-plants.ts';
import { noDuplicateSuppression, noMemberCheck } from '../../plants/listener-plants.ts';
import { type ClusterPlant, quickChanges } from './cluster-plant.ts';
import { acknowledgementInHandOver, noHandOver, noHandOverAtStop } from './hand-over-plants.ts';
import {
  committedIsrOnly,
  earlyExpansion,
  proposedIsrOnly,
  staleBrokerEpoch,
  staleHighWatermarkJoins,
} from './isr-plants.ts';
import {
  deposedLeaderAcknowledges,
  leaderAloneAcknowledges,
  minIsrIgnored,
  newLeaderCommitsEverything,
} from './leader-plants.ts';
import {
  acknowledgementBeforeFollowerSync,
  acknowledgementBeforeJournalSync,
  acknowledgementBeforeSync,
  noEpochCheck,
  noTruncation,
  tooMuchTruncation,
  truncationByHighWatermark,
} from './log-plants.ts';

const groups = { ...quickChanges, classicMembers: 3, sessionTimeoutMs: 3000 } as const;

export const clusterPlants: readonly ClusterPlant[] = [
  truncationByHighWatermark,
  noEpochCheck,
  noTruncation,
  tooMuchTruncation,
  acknowledgementBeforeSync,
  acknowledgementBeforeFollowerSync,
  acknowledgementBeforeJournalSync,
  committedIsrOnly,
  proposedIsrOnly,
  earlyExpansion,
  staleHighWatermarkJoins,
  staleBrokerEpoch,
  leaderAloneAcknowledges,
  minIsrIgnored,
  deposedLeaderAcknowledges,
  newLeaderCommitsEverything,
  noHandOver,
  noHandOverAtStop,
  acknowledgementInHandOver,
  {
    name: 'hung-disk-ignored',
    mistake: 'a leader keeps its partitions while its disk hangs',
    swarm: { ...quickChanges, faults: ['hung-disk'], safetyMs: 1000, settings: { 'disk.hang.timeout.ms': '0' } },
  },
  // Producers repeat their batches after each change of the leader.
  {
    ...noDuplicateSuppression,
    swarm: { ...quickChanges, faults: ['kill', 'reset'], faultEveryMs: 1000, safetyMs: 5000 },
  },
  { ...unsyncedOffsets, swarm: { ...groups, ...unsyncedOffsets.swarm, faults: ['power-loss-of-all', 'slow-disk'] } },
  { ...noMemberCheck, swarm: { ...groups, memberPauses: 0.03, faults: ['client-kill', 'reset'] } },
];

export function findClusterPlant(name: string): ClusterPlant | undefined {
  return clusterPlants.find((plant) => plant.name === name);
}

/**
 * A seed that finds each planted bug. If a change of the product or of the simulation shifts the events, search another one with `--plant`.
 */
export const findingSeeds: ReadonlyMap<string, number> = new Map([
  ['truncation-by-high-watermark', 2],
  ['no-epoch-check', 2],
  ['no-truncation', 4],
  ['too-much-truncation', 3],
  ['acknowledgement-before-sync', 1],
  ['acknowledgement-before-follower-sync', 2],
  ['skip-journal-sync', 1],
  ['committed-isr-only', 13],
  ['proposed-isr-only', 2],
  ['early-expansion', 2],
  ['stale-high-watermark-joins', 1],
  ['stale-broker-epoch', 3],
  ['leader-alone-acknowledges', 1],
  ['min-isr-ignored', 2],
  ['deposed-leader-acknowledges', 1],
  ['new-leader-commits-everything', 1],
  ['no-hand-over', 5],
  ['no-hand-over-at-stop', 2],
  ['acknowledgement-in-hand-over', 1],
  ['hung-disk-ignored', 3],
  ['no-duplicate-suppression', 1],
  ['unsynced-offsets', 4],
  ['no-member-check', 4],
]);
