/** Planted (deliberate) bugs in log truncation and syncing. Each `swarm` overrides the drawn configuration to expose its bug. */
import type { Offset } from '@ottla/base';
import { type EpochHistory, replicationRules } from '@ottla/replication';
import { skipFileSync, skipJournalSync } from '../../plants/file-plants.ts';
import { type ClusterPlant, changed, longOutages, quickChanges } from './cluster-plant.ts';

/** Leaders whose last response to a follower was that it must truncate its log. */
const leadersThatDemandedTruncation = new WeakSet<EpochHistory>();

const powerLosses = { ...quickChanges, faults: ['power-loss-of-all'], faultEveryMs: 2500 } as const;

export const logPlants: readonly ClusterPlant[] = [
  /** As in Kafka before KIP-101: a follower first truncates to its own high watermark, also if its log agrees. */
  {
    name: 'truncation-by-high-watermark',
    seed: 2,
    mistake: 'a follower truncates its log to its high watermark (FAULT-37)',
    rules: changed({
      findDivergence: (leader, follower) => {
        const divergence = replicationRules.findDivergence(leader, follower);
        if (
          divergence !== undefined ||
          follower.endOffset <= leader.startOffset ||
          leadersThatDemandedTruncation.delete(leader)
        )
          return divergence;
        leadersThatDemandedTruncation.add(leader);
        return { leaderEpoch: follower.lastEpoch, endOffset: follower.endOffset };
      },
      truncationOffset: (log) => ('highWatermark' in log ? (log.highWatermark as Offset) : log.startOffset),
    }),
    swarm: longOutages,
  },
  {
    name: 'no-epoch-check',
    seed: 2,
    mistake: 'a leader accepts a follower whose last record has another epoch (FAULT-39)',
    rules: changed({
      findDivergence: (leader, follower) =>
        follower.endOffset <= leader.endOffset
          ? undefined
          : { leaderEpoch: leader.epochOfOffset((leader.endOffset - 1) as Offset), endOffset: leader.endOffset },
    }),
    // The earlier leader reaches the new one only after that has appended records.
    swarm: { ...quickChanges, faults: ['one-link', 'slow-link'], faultEveryMs: 1000 },
  },
  {
    name: 'no-truncation',
    seed: 4,
    mistake: 'a follower keeps the records that its leader does not have (FAULT-38)',
    rules: changed({ truncationOffset: (log) => log.endOffset }),
    swarm: quickChanges,
  },
  {
    name: 'too-much-truncation',
    seed: 3,
    mistake: 'a follower truncates one record too many',
    rules: changed({
      truncationOffset: (log, divergence) =>
        Math.max(log.startOffset, replicationRules.truncationOffset(log, divergence) - 1) as Offset,
    }),
    swarm: quickChanges,
  },
  {
    ...skipFileSync,
    name: 'acknowledgement-before-sync',
    seed: 1,
    mistake: 'replicas confirm records before they are synced',
    swarm: powerLosses,
  },
  {
    name: 'acknowledgement-before-follower-sync',
    seed: 2,
    mistake: 'only the first node waits for the sync before it confirms records',
    files: (files, randomness, host) =>
      host === 'n1' ? files : (skipFileSync.files?.(files, randomness, host) ?? files),
    swarm: powerLosses,
  },
  {
    ...skipJournalSync,
    seed: 1,
    swarm: { ...powerLosses, ...skipJournalSync.swarm },
  },
];
