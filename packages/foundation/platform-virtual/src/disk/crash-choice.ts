/**
 * Ready-made outcomes of a power loss on a virtual disk. For a sector or a file size, a choice returns which version survives: 0 is the
 * synced one, and `versions` the latest. For a change of a name, it returns whether that is kept.
 */
import type { SeededRandomness } from '../seeded-randomness.ts';
import type { InodeId } from './journal.ts';

/**
 * The effect of a power loss, with one decision for each unit that was not durable. Zero and false mean that it is
 * lost.
 */
export interface CrashChoice {
  /** The version of a sector that is on the medium: 0 is the durable one, n the nth one written after it. */
  sector(inode: InodeId, sector: number, versions: number): number;
  /** The size of the file: 0 is the durable one, n the nth one after it. */
  size(inode: InodeId, versions: number): number;
  /** Whether the nth pending change of a name is on the medium. */
  name(index: number): boolean;
}

/** Everything that was not synced is lost. */
export const allLost: CrashChoice = { sector: () => 0, size: () => 0, name: () => false };

/** Nothing is lost, as after `kill -9` without a power loss. */
export const allKept: CrashChoice = {
  sector: (_inode, _sector, versions) => versions,
  size: (_inode, versions) => versions,
  name: () => true,
};

/** The file sizes survive, but not the contents: the files are full of zeros. */
export const zeroFilled: CrashChoice = { sector: () => 0, size: (_inode, versions) => versions, name: () => true };

/** Only the names survive: the files are empty or have their old length. */
export const truncated: CrashChoice = {
  sector: (_inode, _sector, versions) => versions,
  size: () => 0,
  name: () => true,
};

/** A random choice for each unit: any version of a sector, any size, any change of a name. */
export function randomCrash(randomness: SeededRandomness): CrashChoice {
  return {
    sector: (_inode, _sector, versions) => randomness.below(versions + 1),
    size: (_inode, versions) => randomness.below(versions + 1),
    name: () => randomness.chance(0.5),
  };
}
