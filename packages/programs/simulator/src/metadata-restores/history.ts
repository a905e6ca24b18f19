/** The invariants of a cluster between two restores. */
import { imageHash, type MetadataImage } from '@ottla/metadata-core';
import type { Report } from '../metadata/invariants/invariant.ts';

export class History {
  /** The paths of the keys whose creation was acknowledged. */
  readonly acknowledged: string[] = [];
  readonly #hashes = new Map<number, { readonly node: number; readonly hash: string }>();
  readonly #report: Report;

  constructor(report: Report) {
    this.#report = report;
  }

  /** INV-META-SIM-1 for the nodes that serve: equal Raft positions mean equal metadata. */
  served(node: number, position: number, image: MetadataImage): void {
    const hash = imageHash(image);
    const first = this.#hashes.get(position) ?? { node, hash };
    this.#hashes.set(position, first);
    if (first.hash !== hash)
      this.#report('equal-states', `at position ${position} n${node} serves ${hash}, and n${first.node} ${first.hash}`);
  }

  /** A node that returns with the metadata from before the restore must not undo later changes. */
  checkAcknowledged({ coordination }: MetadataImage): void {
    const lost = this.acknowledged.filter((path) => coordination.keys.get(path) === undefined);
    if (lost.length > 0) this.#report('acknowledged', `the keys ${lost.join(', ')} are lost`);
  }
}
