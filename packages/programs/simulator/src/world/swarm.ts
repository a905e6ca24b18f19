/**
 * The *swarm* of a run is its configuration, drawn from its seed ("swarm testing"): the faults and their frequency, the speed of the
 * machine, the behaviour of the clients. A quarter of the runs has no faults. The others have a random subset of them.
 */
import type { SeededRandomness } from '@ottla/testing';

/** All kinds of faults. */
export const faultKinds = [
  'power-loss',
  'process-kill',
  'clean-stop',
  'wall-jump',
  'slow-disk',
  'sync-error',
  'write-error',
  'read-error',
  'name-error',
  'no-space',
  'store-error',
  'cut',
  'one-way',
  'client-kill',
] as const;
export type FaultKind = (typeof faultKinds)[number];

/** The topics and the clients that each kind of run draws. */
export interface BasicSwarm {
  readonly partitions: number;
  readonly topics: number;
  readonly idempotentProducers: number;
  readonly plainProducers: number;
  /** The values from which plain producers draw the acks of each batch. Default: all kinds. */
  readonly plainAcks?: readonly ('all' | 'leader' | 'none')[];
  readonly consumers: number;
  readonly sdkProducers: number;
  readonly sdkConsumers: number;
  readonly administrators: number;
  readonly batchRecordsMax: number;
  readonly valueBytesMax: number;
  readonly compressed: boolean;
  /** The average pause of a client between two operations. */
  readonly thinkMs: number;
  /** Topics are compacted. Each key is written once, so segments are replaced but no record is removed. */
  readonly compacts: boolean;
  /** Members of one consumer group, by protocol. Both together: the group changes its protocol while it has members. */
  readonly classicMembers: number;
  readonly assignedMembers: number;
}

/** The times and sizes that each kind of run draws. Times are in milliseconds. */
export interface MachineSwarm {
  readonly faultEveryMs: number;
  /** How long the phase with faults lasts. */
  readonly safetyMs: number;
  /** The shortest and the longest time of a disk sync and, below, of a message on the network. */
  readonly syncMs: readonly [number, number];
  readonly wireMs: readonly [number, number];
  readonly segmentBytes: number;
  readonly journalBytes: number;
}

/** The parameters of one run. */
export interface Swarm extends BasicSwarm, MachineSwarm {
  readonly faults: readonly FaultKind[];
  /** Streams deliver bytes in chunks of random size. */
  readonly choppedStreams: boolean;
  /**
   * With `os` an acknowledgement does not survive a power loss. So such runs have no power losses, and no disk that
   * loses data.
   */
  readonly flushPolicy: 'group' | 'os';
  readonly retentionBytes: number;
}

const faultsNeedingGroupFlush: ReadonlySet<FaultKind> = new Set(['power-loss', 'sync-error']);

/** Draws the parameters. */
export function drawSwarm(randomness: SeededRandomness): Swarm {
  const flushPolicy = randomness.chance(0.12) ? 'os' : 'group';
  const isWithoutFaults = randomness.chance(0.25);
  const faultChance = randomness.pick([0.25, 0.5, 0.8]);
  const drawn = faultKinds.filter(() => randomness.chance(faultChance));
  const faults = drawn.filter(
    (kind) => !isWithoutFaults && (flushPolicy === 'group' || !faultsNeedingGroupFlush.has(kind)),
  );
  const slow = randomness.chance(0.3);
  return {
    flushPolicy,
    faults,
    faultEveryMs: randomness.pick([600, 1500, 3000]),
    safetyMs: randomness.between(3000, 8000),
    syncMs: slow ? [2, 25] : [0.2, 2],
    wireMs: randomness.chance(0.3) ? [0.5, 15] : [0.05, 0.5],
    choppedStreams: randomness.chance(0.4),
    partitions: randomness.between(1, 3),
    topics: randomness.between(1, 3),
    segmentBytes: randomness.pick([16_384, 16_384, 65_536, 1_048_576]),
    retentionBytes: randomness.pick([-1, -1, 65_536]),
    idempotentProducers: randomness.between(1, 3),
    plainProducers: randomness.between(0, 2),
    consumers: randomness.between(1, 3),
    sdkProducers: randomness.between(0, 2),
    sdkConsumers: randomness.between(0, 1),
    administrators: randomness.between(0, 1),
    batchRecordsMax: randomness.pick([1, 5, 30]),
    valueBytesMax: randomness.pick([20, 200, 2000]),
    compressed: randomness.chance(0.5),
    thinkMs: randomness.pick([10, 40, 120]),
    compacts: randomness.chance(0.4),
    ...drawMembers(randomness, [
      [3, 0],
      [0, 3],
      [2, 2],
    ]),
    journalBytes: drawJournalBytes(randomness),
  };
}

/** A third of the runs has no journal. The others have one so small that its files are created soon, and switched often. */
export function drawJournalBytes(randomness: SeededRandomness): number {
  return randomness.pick([0, 0, 8192, 16_384, 65_536, 262_144]);
}

/** Draws one of these groups, or none, which is three times as likely as each and keeps the run short. */
export function drawMembers(
  randomness: SeededRandomness,
  groups: readonly (readonly [classic: number, assigned: number])[],
): Pick<Swarm, 'classicMembers' | 'assignedMembers'> {
  const none = [0, 0] as const;
  const [classicMembers, assignedMembers] = randomness.pick([none, none, none, ...groups]);
  return { classicMembers, assignedMembers };
}

/** One line for the timeline. */
export function describeSwarm(swarm: Swarm): string {
  const fields = Object.entries(swarm).map(([name, value]) => `${name}=${String(value)}`);
  return fields.join(' ');
}
