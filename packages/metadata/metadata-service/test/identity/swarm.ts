/**
 * Initial voters that crash, lose their disks and restart at random during the bootstrap. One of them, selected by the
 * seed, keeps its disk: if all disks were lost, no node could know the earlier directories.
 */
import { createSeededRandomness, randomCrash, type SeededRandomness } from '@ottla/testing';
import { BootstrapWorld, type BootstrapWorldOptions } from './bootstrap-world.ts';

const stepsMax = 60;

export interface SwarmResult {
  /** Violations of the invariants. */
  readonly violation: string | undefined;
  readonly founded: number;
  readonly wipes: number;
  readonly refused: number;
}

/** One run; the same seed gives the same one. */
export async function runSwarm(seed: number, plant: Pick<BootstrapWorldOptions, 'memory'> = {}): Promise<SwarmResult> {
  const chance = createSeededRandomness(seed).stream('swarm');
  const ids = Array.from({ length: chance.between(2, 4) }, (_, index) => index + 1);
  const slowness = chance.pick([0, 2, 30]);
  const world = new BootstrapWorld({ ids, seed, diskMs: () => chance.between(0, slowness), ...plant });
  const spared = chance.pick(ids);
  const wipeRate = chance.pick([0, 0.1, 0.4]);
  let wipes = 0;
  for (let step = 0; step < stepsMax; step += 1) {
    const id = chance.pick(ids);
    if (step % 5 === 0) cut(world, ids, chance);
    if (world.machine(id).state === 'starting' || world.machine(id).state === 'bootstrapped') {
      if (chance.chance(0.4)) world.crash(id, randomCrash(chance), (unsynced) => chance.between(0, unsynced));
    } else {
      if (world.machine(id).state !== 'down') world.crash(id);
      if (id !== spared && chance.chance(wipeRate)) {
        world.wipe(id);
        wipes += 1;
      }
      world.start(id);
    }
    await world.time.advance(chance.between(0, 60));
  }
  await calm(world, ids);
  const refused = world.machines.filter(({ state }) => state === 'refused').length;
  return { violation: world.violation ?? stuck(world, wipes), founded: world.bootstrappedBy.size, wipes, refused };
}

function cut(world: BootstrapWorld, ids: readonly number[], chance: SeededRandomness): void {
  const [from, to] = [chance.pick(ids), chance.pick(ids)].map((id) => `n${id}`);
  const isCut = chance.chance(0.3);
  world.wires.isCut = (one, other) => isCut && one === from && other === to;
}

/** All nodes run and are connected, for as long as they need. */
async function calm(world: BootstrapWorld, ids: readonly number[]): Promise<void> {
  world.wires.isCut = () => false;
  for (const id of ids) if (world.machine(id).state === 'down') world.start(id);
  await world.time.advance(30_000);
}

/**
 * A node that keeps its disk is never refused and never fails. If all nodes keep their disks, all of them bootstrap.
 */
function stuck(world: BootstrapWorld, wipes: number): string | undefined {
  const failed = world.machines.find(
    ({ state, refusal }) => state === 'failed' || (refusal !== undefined && refusal.code !== 'otherDirectory'),
  );
  if (failed !== undefined) return `node ${failed.id} failed: ${String(failed.error)}`;
  if (wipes > 0 || world.areAllBootstrapped) return undefined;
  return `nobody lost a disk, and yet they are ${world.states()}`;
}
