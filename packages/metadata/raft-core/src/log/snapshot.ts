/** Describes a snapshot, which replaces the entries up to `index`. The caller stores its bytes. */
import { noIndex, noTerm } from '../ids.ts';
import type { Membership } from '../membership/membership.ts';
import type { EntryId } from './entry.ts';

export interface Snapshot extends EntryId {
  /** The membership at `index`. */
  readonly membership: Membership;
  /** The size of the encoded state. */
  readonly bytes: number;
}

/**
 * The snapshot of a new log. It has the same initial members on all initial voters. On a node that joins later it has
 * none.
 */
export function bootstrapSnapshot(membership: Membership): Snapshot {
  return { index: noIndex, term: noTerm, membership, bytes: 0 };
}
