/**
 * The *swarm* of a cluster run: its configuration of faults, delays and clients, drawn from its seed ("swarm testing"). A quarter of the
 * runs has no faults.
 */
import type { SeededRandomness } from '@ottla/testing';
import type { WorkloadSwarm } from '../workload/surroundings.ts';
import { drawJournalBytes, drawMembers, type MachineSwarm } from '../world/swarm.ts';
import type { Trap } from './steps.ts';

export const clusterFaults = [
  'power-loss',
  'power-loss-of-all',
  'kill',
  'clean-stop',
  'rolling-restart',
  'crash-at-step',
  'pause',
  'isolate',
  'one-way',
  'one-link',
  'slow-link',
  'reset',
  'slow-disk',
  'full-disk',
  'disk-error',
  'wall-jump',
  'metadata-leader',
  'late-successor',
  'client-kill',
] as const;
export type ClusterFault = (typeof clusterFaults)[number] | 'hung-disk' | 'short-lag' | 'planned-restart';

/** A run in which nothing fails, and operators move, elect and restart while followers lag. Records with acks=1 must survive it. */
export const plannedChanges: Partial<ClusterSwarm> = {
  faults: ['short-lag', 'short-lag', 'short-lag', 'planned-restart'],
  faultEveryMs: 300,
  safetyMs: 8000,
  sessionTimeoutMs: 9000,
  replicaLagMs: 30_000,
  administrators: 0,
  topicRecreators: 0,
  replicaAdministrators: 1,
  plainProducers: 2,
  plainAcks: ['leader', 'leader', 'leader', 'leader', 'leader', 'all'],
  thinkMs: 60,
  compacts: false,
};

/** For a scenario with clients of its own: one producer and one consumer of the default clients, on one partition. */
export const fewClients: Partial<ClusterSwarm> = {
  partitions: 1,
  idempotentProducers: 1,
  plainProducers: 0,
  sdkProducers: 0,
  sdkConsumers: 0,
  administrators: 0,
  topicRecreators: 0,
  groupConsumers: 0,
  classicMembers: 0,
  assignedMembers: 0,
};

export interface ClusterSwarm extends WorkloadSwarm, MachineSwarm {
  /** The `reset` fault also breaks the gRPC calls of all clients to its node. */
  readonly resetsClients?: boolean;
  readonly faults: readonly ClusterFault[];
  readonly sessionTimeoutMs: number;
  readonly replicaLagMs: number;
  /**
   * With `os`, a replica that loses power loses acknowledged records, and the other replicas still have them. So one of them must run on
   * until it has returned.
   */
  readonly flushPolicy: 'group' | 'os';
  /** The trap that `crash-at-step` sets. Without it, each is random. */
  readonly trap?: Trap;
  /** A fourth node that joins the cluster during the run: with a vote on the metadata, or only as a broker. */
  readonly newcomer: 'none' | 'voter' | 'broker';
  /** Whether one of the four nodes is removed afterwards. */
  readonly shrinks: boolean;
  /** Further nodes that are only brokers: some run from the start, and an extension may start the others. */
  readonly spares?: { readonly running: number; readonly later: number };
  /** The first node of the host of each further broker, by its id. These must be spares. Default: each node is a host of its own. */
  readonly hostIds?: Readonly<Record<number, number>>;
  /** The nodes that bootstrap the cluster. Default: `foundersCount`. */
  readonly founders?: number;
  /** The number of racks. Default: none. */
  readonly racks?: number;
  /** Further settings of all nodes. */
  readonly settings?: Readonly<Record<string, string>>;
  /** Further settings of the nodes that are brokers. */
  readonly brokerSettings?: Readonly<Record<string, string>>;
  /** Voters that are no brokers, with ids from 10 on. No broker votes then. Default: none. */
  readonly metadataNodes?: number;
}

export const calmSessionTimeoutMs = 1500;

const slow = { syncMs: [2, 60], wireMs: [1, 30] } as const;

export function drawClusterSwarm(chance: SeededRandomness): ClusterSwarm {
  const drawn = drawAll(chance);
  const hasHungDisks = drawn.faults.length > 0 && chance.chance(0.4);
  const swarm: ClusterSwarm = hasHungDisks ? { ...drawn, faults: [...drawn.faults, 'hung-disk'] } : drawn;
  // No plain producers with compaction: a batch that they repeat has the same keys, so compaction would remove the first copy.
  return swarm.compacts ? { ...swarm, plainProducers: 0 } : swarm;
}

/** For a scenario that causes its own faults: fast disks and links, and short timeouts, so that the cluster soon recovers. */
export function drawCalmSwarm(chance: SeededRandomness): ClusterSwarm {
  return {
    ...drawClusterSwarm(chance),
    faults: [],
    newcomer: 'none',
    flushPolicy: 'group',
    journalBytes: 0,
    syncMs: [0.5, 5],
    wireMs: [0.05, 3],
    replicaLagMs: 3000,
    sessionTimeoutMs: calmSessionTimeoutMs,
  };
}

function drawAll(chance: SeededRandomness): ClusterSwarm {
  const isCalm = chance.chance(0.25);
  const faultChance = chance.pick([0.25, 0.5, 0.8]);
  return {
    faults: clusterFaults.filter(() => chance.chance(faultChance) && !isCalm),
    faultEveryMs: chance.pick([500, 1000, 2500]),
    safetyMs: isCalm ? 2000 : chance.between(5000, 10_000),
    // With slow disks and links, a fault mostly hits requests in flight.
    syncMs: chance.pick([slow.syncMs, slow.syncMs, [0.2, 2]] as const),
    wireMs: chance.pick([slow.wireMs, slow.wireMs, [0.05, 0.5]] as const),
    segmentBytes: chance.pick([16_384, 65_536, 1_048_576]),
    sessionTimeoutMs: chance.pick([1500, 3000, 9000]),
    replicaLagMs: chance.pick([1000, 5000, 30_000]),
    flushPolicy: chance.chance(0.15) ? 'os' : 'group',
    newcomer: chance.pick(['none', 'none', 'none', 'voter', 'broker'] as const),
    shrinks: chance.chance(0.5),
    partitions: chance.between(1, 2),
    topics: 1,
    idempotentProducers: chance.between(1, 2),
    plainProducers: chance.between(0, 1),
    consumers: 1,
    sdkProducers: 1,
    sdkConsumers: chance.between(0, 1),
    administrators: chance.chance(0.4) ? 1 : 0,
    topicRecreators: chance.chance(0.2) ? 1 : 0,
    replicaAdministrators: chance.chance(0.5) ? 1 : 0,
    groupConsumers: chance.pick([0, 0, 2]),
    batchRecordsMax: chance.pick([1, 4, 12]),
    valueBytesMax: chance.pick([20, 200, 2000]),
    compressed: chance.chance(0.3),
    thinkMs: chance.pick([60, 120, 200]),
    compacts: chance.chance(0.2),
    ...drawMembers(chance, [
      [2, 0],
      [0, 2],
    ]),
    journalBytes: drawJournalBytes(chance),
  };
}
