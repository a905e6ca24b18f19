import type { Revision } from '../state/revision.ts';

/**
 * Ends all sessions and deletes their keys and candidates. Revisions and producer ids continue above this revision. The
 * leader epoch of each partition increases by `leaderEpochsPerGeneration`.
 */
export interface GenerationBegun {
  readonly kind: 'generationBegun';
  readonly generation: number;
  readonly revision: Revision;
}

/** The generation of the image, and the generation that must begin. Only in snapshots. */
export interface GenerationReached {
  readonly kind: 'generationReached';
  readonly generation: number;
  readonly due: number;
}

/** The checksum of the entries that a snapshot replaces (`checksum.ts`). Only in snapshots of the log, and no part of the image. */
export interface ChecksumReached {
  readonly kind: 'checksumReached';
  readonly checksum: number;
}
