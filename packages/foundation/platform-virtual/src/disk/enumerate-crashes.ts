/**
 * Enumerates the states in which a power loss can leave a recorded disk. It visits every boundary (before the first
 * step, and after each step), and there every subset of the data that was not durable. If there are too many subsets,
 * it takes random ones.
 *
 * A test runs its work on a recording disk and notes `disk.boundary` at each acknowledgement. Then, for each crash
 * point, it recovers from `point.disk()`, and expects everything that was acknowledged at or before `point.boundary`.
 */
import { crashSamplesDefault, crashUnitsMaxDefault } from '../limits.ts';
import { createSeededRandomness } from '../seeded-randomness.ts';
import { allKept, allLost, type CrashChoice, randomCrash, truncated, zeroFilled } from './crash-choice.ts';
import type { DiskState, PendingUnits } from './disk-state.ts';
import { describeEntry, type InodeId } from './journal.ts';
import { VirtualDisk, type VirtualDiskOptions } from './virtual-disk.ts';

export interface CrashEnumerationOptions {
  /** The number of unsynced units (sectors, sizes, names) up to which every subset is tried. Default: 12. */
  readonly unitsMax?: number;
  /**
   * The number of random states at each boundary if there are too many subsets, or more than two versions of a unit.
   * Default: 32.
   */
  readonly samples?: number;
  readonly seed?: number;
  /** The boundaries at which to crash. Default: all. */
  readonly at?: (boundary: number) => boolean;
  /** The options of the disks after the crash. */
  readonly disk?: VirtualDiskOptions;
}

/** One power loss. */
export interface CrashPoint {
  /** The number of completed steps. Compare it with `disk.boundary` at the time of an acknowledgement. */
  readonly boundary: number;
  /** Describes what was kept and the last step, for the message of a failed test. */
  readonly description: string;
  /** Returns a new disk in that state with each call. */
  disk(): VirtualDisk;
}

/** The crash points of a disk that was created with `record`. The work on it must be complete. */
export function* enumerateCrashes(disk: VirtualDisk, options: CrashEnumerationOptions = {}): Generator<CrashPoint> {
  const { start, entries } = disk.recording;
  const state = start.clone();
  const base = state.boundary;
  for (let index = 0; index <= entries.length; index += 1) {
    const boundary = base + index;
    const last = entries[index - 1];
    const where = last === undefined ? 'before the first step' : `after step ${boundary}, ${describeEntry(last)}`;
    if (options.at?.(boundary) !== false) yield* crashesOf(state, where, options);
    const next = entries[index];
    if (next !== undefined) state.apply(next.step);
  }
}

function* crashesOf(state: DiskState, where: string, options: CrashEnumerationOptions): Generator<CrashPoint> {
  const pending = state.pending();
  // The state continues after this boundary, but the test may use the crash point later.
  const frozen = state.clone();
  for (const [name, choice] of choicesFor(pending, state.boundary, options)) {
    yield {
      boundary: frozen.boundary,
      description: `${where}: ${name}`,
      disk: () => new VirtualDisk(options.disk ?? {}, frozen.crash(choice)),
    };
  }
}

function* choicesFor(
  pending: PendingUnits,
  boundary: number,
  options: CrashEnumerationOptions,
): Generator<readonly [string, CrashChoice]> {
  const units = pending.names + pending.sectors.length + pending.sizes.length;
  yield ['all unsynced lost', allLost];
  if (units === 0) return;
  const everySubset = units <= (options.unitsMax ?? crashUnitsMaxDefault);
  if (everySubset) {
    for (let subset = 1; subset < 2 ** units; subset += 1) {
      yield [`subset ${subset} of ${units} units kept`, subsetCrash(pending, subset)];
    }
    if (!hasVersions(pending)) return;
  } else {
    yield ['all unsynced kept', allKept];
    yield ['sizes and names kept, contents lost', zeroFilled];
    yield ['contents and names kept, sizes lost', truncated];
  }
  const seed = options.seed ?? 1;
  for (let sample = 0; sample < (options.samples ?? crashSamplesDefault); sample += 1) {
    const name = `${boundary}/${sample}`;
    // The choice is evaluated for each disk that is created from it, so it starts from its own seed each time.
    yield [`sample ${name} of seed ${seed}`, repeatable(() => randomCrash(createSeededRandomness(seed).stream(name)))];
  }
}

function hasVersions(pending: PendingUnits): boolean {
  return [...pending.sectors, ...pending.sizes].some(({ versions }) => versions > 1);
}

/** Keeps the unit with number n if bit n of the subset is set. Names come first, then sizes, then sectors. */
function subsetCrash(pending: PendingUnits, subset: number): CrashChoice {
  const kept = (unit: number): boolean => (subset & (1 << unit)) !== 0;
  const sizes = new Map(pending.sizes.map(({ inode }, index) => [inode, pending.names + index]));
  const firstSector = pending.names + pending.sizes.length;
  const sectors = new Map(
    pending.sectors.map(({ inode, sector }, index) => [`${inode}/${sector}`, firstSector + index]),
  );
  return {
    name: (index) => kept(index),
    size: (inode, versions) => (kept(sizes.get(inode) ?? 0) ? versions : 0),
    sector: (inode, sector, versions) => (kept(sectors.get(`${inode}/${sector}`) ?? 0) ? versions : 0),
  };
}

/** Remembers the decisions, so that all disks from the same choice are equal. */
function repeatable(make: () => CrashChoice): CrashChoice {
  const source = make();
  const choices = new Map<string, number>();
  const once = (key: string, draw: () => number): number => choices.getOrInsertComputed(key, draw);
  return {
    name: (index) => once(`name ${index}`, () => Number(source.name(index))) === 1,
    size: (inode: InodeId, versions) => once(`size ${inode}`, () => source.size(inode, versions)),
    sector: (inode, sector, versions) => once(`${inode}/${sector}`, () => source.sector(inode, sector, versions)),
  };
}
