/** The faults of a run and their frequency, drawn from its seed. Each seed leaves some of them out. */
import type { SeededRandomness } from '@ottla/testing';

export interface Swarm {
  readonly voters: number;
  /** Nodes that may be added. */
  readonly joiners: number;
  /** Nodes that are learners from the beginning and never become voters, as nodes that are only brokers. */
  readonly learners: number;
  readonly steps: number;
  readonly lossRate: number;
  readonly doubleRate: number;
  /** The maximum delay of a message in steps. Above one, messages are reordered. */
  readonly delayMax: number;
  readonly partitionRate: number;
  readonly oneWayRate: number;
  readonly crashRate: number;
  readonly restartRate: number;
  readonly pauseRate: number;
  readonly syncRate: number;
  readonly writeRate: number;
  readonly readRate: number;
  readonly snapshotRate: number;
  readonly membershipRate: number;
  readonly transferRate: number;
  /** The share of received snapshots that are damaged. */
  readonly damageRate: number;
  /** The rate at which a shell reports dropped messages to a node. */
  readonly overflowRate: number;
  /** One voter loses its disk and abstains from then on. Only in runs without membership changes. */
  readonly wipes: boolean;
  /** The rate at which newly elected leaders crash. */
  readonly fallRate: number;
  /** Possible numbers of log entries to retain behind a snapshot. Each host draws one of them. */
  readonly retainedEntries: readonly number[];
  readonly appendBytesMax: number;
  readonly snapshotChunkBytes: number;
  readonly preVote: 'all' | 'some' | 'none';
}

export function drawSwarm(randomness: SeededRandomness): Swarm {
  const sometimes = (rate: number) => (randomness.chance(0.6) ? rate * (0.2 + randomness.below(100) / 100) : 0);
  const wipes = randomness.chance(0.2);
  return {
    damageRate: sometimes(0.3),
    overflowRate: sometimes(0.03),
    wipes,
    voters: randomness.pick([1, 2, 3, 3, 3, 5, 5]),
    joiners: randomness.pick([0, 2, 3]),
    learners: 0,
    steps: 400,
    lossRate: sometimes(0.08),
    doubleRate: sometimes(0.1),
    delayMax: randomness.pick([0, 1, 3, 12, 25]),
    partitionRate: sometimes(0.02),
    oneWayRate: sometimes(0.02),
    crashRate: sometimes(0.01),
    restartRate: 0.08,
    pauseRate: sometimes(0.01),
    syncRate: randomness.pick([0.2, 0.5, 0.9]),
    writeRate: randomness.pick([0.1, 0.4, 0.8]),
    readRate: randomness.pick([0.05, 0.3]),
    snapshotRate: sometimes(0.05),
    membershipRate: wipes ? 0 : sometimes(0.08),
    transferRate: sometimes(0.01),
    fallRate: sometimes(0.05),
    retainedEntries: randomness.pick([[0], [3], [0, 3, 20]]),
    appendBytesMax: randomness.pick([1, 300, 5_000]),
    snapshotChunkBytes: randomness.pick([40, 400, 10_000]),
    preVote: randomness.pick(['all', 'all', 'all', 'some', 'none'] as const),
  };
}
