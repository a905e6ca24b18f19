/** The records of sessions, keys, elections and locks. All except the last one are changes at a revision. */

import type { Revision } from '../state/revision.ts';
import type { CandidateResigned, CandidateSet } from './elections.ts';
import type { KeyDeleted, KeySet } from './keys.ts';
import type { SessionEnded, SessionOpened } from './sessions.ts';

export type CoordinationRecord =
  SessionOpened | SessionEnded | KeySet | KeyDeleted | CandidateSet | CandidateResigned | RevisionReached;

/** All later changes have a higher revision than this one. Only in snapshots. */
export interface RevisionReached {
  readonly kind: 'revisionReached';
  readonly revision: Revision;
}

/** The revision of a record's change. */
export function revisionOf(record: CoordinationRecord): Revision {
  if (record.kind === 'sessionOpened') return record.session.id as number as Revision;
  return record.kind === 'keySet' ? record.key.modRevision : record.revision;
}
