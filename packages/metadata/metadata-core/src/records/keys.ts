import type { KeyState } from '../state/key.ts';
import type { Revision } from '../state/revision.ts';

/** Creates or replaces a key. */
export interface KeySet {
  readonly kind: 'keySet';
  readonly key: KeyState;
}

/** Deletes a key by request. The keys of an ended session have no records of their own. */
export interface KeyDeleted {
  readonly kind: 'keyDeleted';
  readonly path: string;
  readonly revision: Revision;
}
