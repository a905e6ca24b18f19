/**
 * The Bloom filter of a run. It has a byte for each row, so the cache holds the filters of 16 times as many rows as leaves. It reports about
 * 97 of 100 searches for a key that the run lacks. Each block covers an equal range of hashes, and has all bits of its keys.
 */
import type { KeyHash } from '@ottla/record-batch';

/** The bytes of a block before its checksum. */
const filterBytes = 4092;
const bitsPerKey = 4;

export function filterBlocksFor(rowCount: number): number {
  return Math.ceil(rowCount / filterBytes);
}

/** Counts from the first block of the filter. It never falls when the hash rises. */
export function filterBlockOf(hash: number, filterBlocks: number): number {
  return Math.floor((hash * filterBlocks) / 2 ** 32);
}

/** The key's block begins at `position`. */
export function addToFilter(blocks: Uint8Array, position: number, key: KeyHash): void {
  for (let index = 0; index < bitsPerKey; index += 1) {
    const bit = bitOf(key, index);
    const at = position + (bit >>> 3);
    blocks[at] = (blocks[at] as number) | (1 << (bit & 7));
  }
}

export function mayBeInFilter(block: DataView, key: KeyHash): boolean {
  for (let index = 0; index < bitsPerKey; index += 1) {
    const bit = bitOf(key, index);
    if ((block.getUint8(bit >>> 3) & (1 << (bit & 7))) === 0) return false;
  }
  return true;
}

/** The high bits of `hash` have chosen the block, and the lowest bit of `check` marks transactions. */
function bitOf({ hash, check }: KeyHash, index: number): number {
  return ((check >>> 3) + index * (hash & 0xffff)) % (8 * filterBytes);
}
