/**
 * Deliberate bugs in the hand-over, in which a leader that is replaced on purpose first lets its followers catch up. Each loses records
 * that were acknowledged with acks=1. The simulation must find them.
 */
import type { Offset } from '@ottla/base';
import { plannedChanges } from '../swarm.ts';
import { type ClusterPlant, quickChanges, steps } from './cluster-plant.ts';

/** The parameters of the run. Disks and links are fast, so that the leader changes before a lagging follower has caught up. */
const swarm = { ...quickChanges, ...plannedChanges, syncMs: [0.2, 2], wireMs: [1, 10] } as const;

export const noHandOver: ClusterPlant = {
  name: 'no-hand-over',
  seed: 5,
  mistake: 'a move or an election replaces a leader that alone has acknowledged records',
  rules: steps((state, input, step) => {
    const effects = input.kind === 'handOverChanged' ? [] : step(input);
    state.acknowledgedEnd = 0 as Offset;
    return effects;
  }),
  swarm: { ...swarm, faults: ['short-lag'] },
};

export const handOverPlants: readonly ClusterPlant[] = [
  noHandOver,
  {
    ...noHandOver,
    name: 'no-hand-over-at-stop',
    seed: 2,
    mistake: 'a leader stops while it alone has acknowledged records',
    swarm: { ...swarm, faults: ['planned-restart'], replicaAdministrators: 0 },
  },
  {
    name: 'acknowledgement-in-hand-over',
    seed: 1,
    mistake:
      'a leader waits for its followers, and then acknowledges further records alone until it learns of its successor',
    rules: steps((_state, input, step) => (input.kind === 'handOverChanged' ? [] : step(input))),
    swarm,
  },
];
