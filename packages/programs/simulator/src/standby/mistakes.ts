/** The mistakes of an operator on one site. Each is prepared while all is well, and made some writes later. */
import type { SeededRandomness } from '@ottla/testing';
import type { Machine } from '../world/machine.ts';
import type { PairedSite } from './paired-site.ts';

export interface Mistake {
  readonly name: 'reverted site' | 'cloned node' | 'missing logs' | 'full disk' | 'same cluster id';
  /** Whether the site as a whole then lacks acknowledged records. */
  readonly losesRecords: boolean;
  /** Makes the mistake, and resolves with its correction. Both may leave machines down. */
  make(): Promise<() => void>;
}

const names: readonly Mistake['name'][] = [
  'reverted site',
  'reverted site',
  'cloned node',
  'missing logs',
  'full disk',
  'same cluster id',
];

/** Draws a mistake, and takes the copies of disks that it needs. Copying kills the machines, so they may be down afterwards. */
export function prepareMistake(site: PairedSite, chance: SeededRandomness): Mistake {
  const name = chance.pick(names);
  const all = site.cluster.members.map(({ machine }) => machine);
  const one = [chance.pick(all)];
  const replacing = (machines: readonly Machine[], replace: () => Promise<void> | void): Mistake => ({
    name,
    losesRecords: machines.length === all.length,
    async make() {
      const correct = site.snapshot(machines);
      await replace();
      return correct;
    },
  });
  switch (name) {
    case 'reverted site':
      return replacing(all, site.snapshot(all));
    // An earlier copy of the node takes its address, so the original is cut off.
    case 'cloned node':
      return replacing(one, site.snapshot(one));
    case 'missing logs': {
      const machines = chance.pick([one, all]);
      return replacing(machines, async () => {
        for (const { disk } of machines) await disk.removeDirectory('/data/logs');
      });
    }
    // The nodes of the other site then call a new cluster with the id and the addresses of their pair.
    case 'same cluster id':
      return replacing(all, site.wipe);
    case 'full disk':
      return { name, losesRecords: false, make: () => Promise.resolve(fill(chance.pick([one, all]))) };
  }
}

function fill(machines: readonly Machine[]): () => void {
  for (const { disk } of machines) disk.capacityBytes = 0;
  return () => {
    for (const { disk } of machines) disk.capacityBytes = Number.POSITIVE_INFINITY;
  };
}
