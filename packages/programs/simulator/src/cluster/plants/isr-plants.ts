/** Planted (deliberate) bugs in the choice of in-sync replicas. Each `swarm` overrides the drawn configuration to expose its bug. */
import type { BrokerEpoch, Offset } from '@ottla/base';
import { type IsrState, replicationRules } from '@ottla/replication';
import { type ClusterPlant, changed, quickChanges, steps } from './cluster-plant.ts';

function withoutEpochStart(state: IsrState): IsrState {
  return { ...state, epochStart: 0 as Offset };
}

export const isrPlants: readonly ClusterPlant[] = [
  {
    name: 'committed-isr-only',
    seed: 13,
    mistake: 'the high watermark does not wait for a replica that is being added to the ISR (FAULT-42)',
    rules: steps((state, input, step) => {
      const effects = step(input);
      if (input.kind === 'isrProposed')
        state.maximalFollowers = [...state.isr].filter((member) => member !== state.self);
      return effects;
    }),
    swarm: quickChanges,
  },
  {
    name: 'proposed-isr-only',
    seed: 2,
    mistake: 'the high watermark does not wait for a replica whose removal from the ISR is only proposed',
    rules: steps((state, input, step) => {
      const effects = step(input);
      if (input.kind !== 'isrProposed') return effects;
      state.maximalFollowers = [...input.isr].filter((member) => member !== state.self);
      const [follower] = state.maximalFollowers;
      const endOffset = follower === undefined ? undefined : state.followerDurable.get(follower);
      if (follower === undefined || endOffset === undefined) return effects;
      const { leaderEpoch } = state;
      return [...effects, ...step({ kind: 'followerDurable', follower, leaderEpoch, endOffset })];
    }),
    // The metadata service must not fence the replica before the leader proposes its removal.
    swarm: { ...quickChanges, faults: ['pause', 'slow-disk', 'one-link'], faultEveryMs: 1000, sessionTimeoutMs: 9000 },
  },
  {
    name: 'early-expansion',
    seed: 2,
    mistake: 'a replica joins the ISR before it has caught up',
    rules: changed({
      mayJoin: (_leader, state, follower) => state.contacts.get(follower)?.isSubscribed === true,
      nextIsr: (leader, state, check) => {
        const isMember = (id: (typeof check.replicas)[number]): boolean =>
          leader.isr.has(id) || (check.isActive(id) && state.contacts.get(id)?.isSubscribed === true);
        const isr = check.replicas.filter(isMember);
        if (leader.proposedIsr !== undefined || leader.resigned) return undefined;
        return isr.length > leader.isr.size ? isr : replicationRules.nextIsr(leader, state, check);
      },
    }),
    swarm: quickChanges,
  },
  /** The new leader may not know yet what the earlier one has committed. */
  {
    name: 'stale-high-watermark-joins',
    seed: 1,
    mistake: 'a replica joins the ISR when it has reached the high watermark that a new leader knows',
    rules: changed({
      mayJoin: (leader, state, follower) => replicationRules.mayJoin(leader, withoutEpochStart(state), follower),
      nextIsr: (leader, state, check) => replicationRules.nextIsr(leader, withoutEpochStart(state), check),
    }),
    // Slow followers remain in the ISR, and only the fault itself changes leaders. One fault mostly ends before the next begins. Large
    // records in small segments keep the replica behind until the larger ISR is committed.
    swarm: {
      ...quickChanges,
      faults: ['late-successor'],
      faultEveryMs: 6000,
      safetyMs: 20_000,
      segmentBytes: 16_384,
      valueBytesMax: 2000,
      journalBytes: 0,
      wireMs: [1, 3],
      syncMs: [5, 20],
      partitions: 1,
      replicaAdministrators: 0,
      replicaLagMs: 30_000,
      sessionTimeoutMs: 9000,
    },
  },
  /** A replica that has lost power lacks records only with `flush.policy=os`. */
  {
    name: 'stale-broker-epoch',
    seed: 3,
    mistake: 'a replica joins the ISR with the offsets from before its restart (FAULT-44)',
    rules: changed({ brokerEpochOf: () => -1 as BrokerEpoch }),
    swarm: {
      ...quickChanges,
      flushPolicy: 'os',
      faults: ['power-loss', 'crash-at-step'],
      // The broker must be registered again before the request arrives.
      syncMs: [0.2, 2],
      wireMs: [0.05, 0.5],
      sessionTimeoutMs: 6000,
      // No broker votes. A stalled voter would delay the start of the others, which ask it for its commits and compare their metadata.
      metadataNodes: 1,
      trap: { kind: 'isr-proposed', victim: 'joining', stalls: true, stallMs: [600, 1200] },
    },
  },
];
