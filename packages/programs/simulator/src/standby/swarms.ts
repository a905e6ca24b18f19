/**
 * Draws the swarm of a standby run: the random configuration of its two sites. *Faults* are injected failures of machines, disks and links.
 * *Mistakes* are made by an operator, such as starting a site from old disks (`mistakes.ts`). A run has both, or only mistakes.
 */
import type { SeededRandomness } from '@ottla/testing';
import { type ClusterSwarm, drawClusterSwarm } from '../cluster/swarm.ts';

/**
 * - `client-kill`: the run starts and kills its applications itself.
 * - `crash-at-step`: it needs the nodes to report their steps to the fault injector, and those of a `PairedSite` do not.
 * - `wall-jump`: the checks compare the wall times of writes and recovery points.
 */
const excludedFaults: readonly string[] = ['client-kill', 'crash-at-step', 'wall-jump'];

export function drawSwarmWithFaults(chance: SeededRandomness): ClusterSwarm {
  const drawn = drawClusterSwarm(chance);
  return {
    ...drawn,
    faults: drawn.faults.filter((fault) => !excludedFaults.includes(fault)),
    // The first fault comes within twice this time. A step of the run, such as a switch, injects faults for 2.5 s, so it gets at least one.
    faultEveryMs: Math.min(drawn.faultEveryMs, 1000),
    flushPolicy: 'group',
  };
}

/** A swarm without faults, for a run that has only mistakes. Short timeouts keep the run short. */
export function drawCalmSwarm(chance: SeededRandomness): ClusterSwarm {
  const timing = { syncMs: [0.5, 5], wireMs: [0.05, 3], sessionTimeoutMs: 1500, replicaLagMs: 3000 } as const;
  return { ...drawClusterSwarm(chance), ...timing, faults: [], flushPolicy: 'group' };
}

/** Draws a site's size for a run with only mistakes. Three in four sites get one node, so that a mistake hits all of their data. */
export function withDrawnSize(swarm: ClusterSwarm, chance: SeededRandomness): ClusterSwarm {
  return { ...swarm, founders: chance.pick([1, 1, 1, 3]) };
}
