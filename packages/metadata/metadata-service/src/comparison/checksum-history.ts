/** The checksums of a node's metadata at its recent positions, because two nodes are rarely at the same one. */
import { checksumOfImage, emptyImage } from '@ottla/metadata-core';
import { checksumsKept } from '../limits.ts';

/** The checksum after all entries below `position`. */
export interface PositionChecksum {
  readonly position: number;
  readonly checksum: number;
}

export class ChecksumHistory {
  #latest: PositionChecksum = { position: 0, checksum: checksumOfImage(emptyImage) };
  /** In ascending order, with one item for each applied entry. The last one is `#latest`. */
  #items: PositionChecksum[] = [this.#latest];

  get latest(): PositionChecksum {
    return this.#latest;
  }

  /** Undefined if the position is not reached, or too old. */
  at(position: number): number | undefined {
    if (position > this.#latest.position) return undefined;
    return this.#items.findLast((item) => item.position <= position)?.checksum;
  }

  add(item: PositionChecksum): void {
    if (this.#items.length >= 2 * checksumsKept) this.#items = this.#items.slice(checksumsKept);
    this.#items.push(item);
    this.#latest = item;
  }

  /** Begins again at a snapshot. */
  restart(item: PositionChecksum): void {
    this.#items = [];
    this.add(item);
  }
}
