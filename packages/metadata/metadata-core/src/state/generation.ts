/**
 * Generations of the metadata. A new one begins when the metadata is restored from a copy. Clients may then hold
 * sessions, locks and revisions that are newer than the copy, and logs may contain later leader epochs and producer
 * ids. So the first leader ends all sessions, and continues all these numbers above any that were used before.
 */
export interface Generation {
  /** The last value of the setting `cluster.generation` that has begun a generation; 0 if none has. */
  readonly number: number;
  /** The generation that must begin before any other change. Equal to `number` if none must begin. */
  readonly due: number;
}

/** The generation of a cluster that was never restored. */
export const firstGeneration: Generation = Object.freeze({ number: 0, due: 0 });
