/**
 * The invariants of every run, one per file. Their input is the images that nodes publish and the responses to clients.
 */
import type { MetadataDelta, MetadataImage } from '@ottla/metadata-core';

/** A node has applied committed records. */
export interface Published {
  readonly node: number;
  /** Identifies the process: each start of any node gets the next number. */
  readonly life: number;
  readonly position: number;
  readonly image: MetadataImage;
  readonly delta: MetadataDelta;
}
