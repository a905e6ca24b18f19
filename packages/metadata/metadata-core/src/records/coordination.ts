/** The records of sessions, keys, elections and locks. All except `revisionReached` are changes at a revision. */
import {
  bytes,
  type FieldTable,
  indexIn,
  number,
  optional,
  orUndefined,
  type RecordIn,
  recordKind,
  struct,
  text,
} from '../encoding/fields.ts';
import type { Candidate, ElectionId } from '../state/candidate.ts';
import type { KeyState } from '../state/key.ts';
import type { Revision } from '../state/revision.ts';
import type { SessionId, SessionState } from '../state/session.ts';

export const electionIdFields: FieldTable<ElectionId> = {
  purpose: indexIn(1, ['election', 'lock'], 'An election has a purpose'),
  name: text(2),
};

export const coordinationKinds = {
  /** Opens a session. Its id is the revision of this change. */
  sessionOpened: recordKind(13, {
    session: struct<SessionState>({ id: number(1), owner: text(2), timeoutMs: number(3), user: optional(text(4)) }),
  }),

  /** Ends a session and deletes its keys and candidates. There is one small record, whatever their number. */
  sessionEnded: recordKind(14, {
    sessionId: number<SessionId>(1),
    reason: indexIn(2, ['closed', 'expired'], 'The end of a session has a reason'),
    revision: number<Revision>(3),
  }),

  /** Creates or replaces a key. */
  keySet: recordKind(15, {
    key: struct<KeyState>({
      path: text(1),
      value: bytes(2),
      createRevision: number(3),
      modRevision: number(4),
      version: number(5),
      session: orUndefined(number<SessionId>(6)),
    }),
  }),

  /** Deletes a key by request. The keys of an ended session have no records of their own. */
  keyDeleted: recordKind(16, { path: text(1), revision: number<Revision>(2) }),

  /** Adds a candidate, or replaces it. */
  candidateSet: recordKind(17, {
    revision: number<Revision>(7),
    candidate: struct<Candidate>({
      ...electionIdFields,
      session: number(3),
      value: bytes(4),
      campaigned: number(5),
      token: number(6),
    }),
  }),

  /** Removes a candidate from the queue. If it was the leader, the next candidate is the leader from this revision on. */
  candidateResigned: recordKind(18, {
    ...electionIdFields,
    campaigned: number<Revision>(3),
    revision: number<Revision>(4),
  }),

  /** All later changes have a higher revision than this one. Only in snapshots. */
  revisionReached: recordKind(19, { revision: number<Revision>(1) }),
};

export type CoordinationRecord = RecordIn<typeof coordinationKinds>;

/** The revision of a record's change. */
export function revisionOf(record: CoordinationRecord): Revision {
  if (record.kind === 'sessionOpened') return record.session.id as number as Revision;
  return record.kind === 'keySet' ? record.key.modRevision : record.revision;
}
