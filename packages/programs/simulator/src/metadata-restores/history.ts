/** Checks the metadata of a simulated cluster from one restore of a backup to the next. */
import { imageHash, type MetadataImage } from '@ottla/metadata-core';
import type { Report } from '../checkers/violation.ts';

export class History {
  /** The paths of the keys whose creation was acknowledged. */
  readonly acknowledged: string[] = [];
  readonly #hashes = new Map<number, { readonly node: number; readonly hash: string }>();
  readonly #report: Report;

  constructor(report: Report) {
    this.#report = report;
  }

  /** Checks that all serving nodes have equal metadata at equal Raft positions (INV-META-SIM-1). */
  served(node: number, position: number, image: MetadataImage): void {
    const hash = imageHash(image);
    const first = this.#hashes.getOrInsert(position, { node, hash });
    if (first.hash !== hash)
      this.#report('equal-states', `at position ${position} n${node} serves ${hash}, and n${first.node} ${first.hash}`);
  }

  /** Checks that all acknowledged keys exist. A node that returns with metadata from before the restore must not undo later changes. */
  checkAcknowledged({ coordination }: MetadataImage): void {
    const lost = this.acknowledged.filter((path) => coordination.keys.get(path) === undefined);
    if (lost.length > 0) this.#report('acknowledged', `the keys ${lost.join(', ')} are lost`);
  }
}
