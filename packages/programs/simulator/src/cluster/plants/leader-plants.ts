/** Deliberate bugs in the acknowledgements and the high watermark of leaders. The simulation must find them; `swarm` tunes it for that. */
import { replicationRules } from '@ottla/replication';
import { type ClusterPlant, changed, quickChanges, steps } from './cluster-plant.ts';

export const leaderPlants: readonly ClusterPlant[] = [
  {
    name: 'leader-alone-acknowledges',
    seed: 1,
    mistake: 'the high watermark does not wait for the followers',
    rules: steps((state, input, step) => {
      state.maximalFollowers = [];
      const effects = step(input);
      state.maximalFollowers = [];
      return effects;
    }),
    swarm: {},
  },
  {
    name: 'min-isr-ignored',
    seed: 2,
    mistake: 'records are acknowledged although the ISR is smaller than min.insync.replicas (FAULT-52)',
    rules: steps((state, input, step) => {
      state.minInsyncReplicas = 1;
      return step('minInsyncReplicas' in input ? { ...input, minInsyncReplicas: 1 } : input);
    }),
    swarm: { ...quickChanges, faults: ['kill', 'slow-disk'], faultEveryMs: 1000 },
  },
  {
    name: 'deposed-leader-acknowledges',
    seed: 1,
    mistake: 'a leader acknowledges waiting requests when its leadership ends (FAULT-51)',
    rules: steps((_state, input, step) => {
      const effects = step(input);
      if (input.kind !== 'resigned') return effects;
      return effects.map((effect) => (effect.kind === 'reject' ? { kind: 'acknowledge', wait: effect.wait } : effect));
    }),
    swarm: quickChanges,
  },
  {
    name: 'new-leader-commits-everything',
    seed: 1,
    mistake: 'the high watermark of a new leader is the end of its log',
    rules: changed({
      openLeader: (options) => {
        const state = replicationRules.openLeader(options);
        state.highWatermark = options.ownDurable;
        return state;
      },
    }),
    swarm: quickChanges,
  },
];
