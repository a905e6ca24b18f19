/**
 * Computes the difference between two states of the coordination service: its etcd-like keys, sessions, elections and locks.
 */
import type { MapChange } from '../collections/persistent-map.ts';
import type { Candidate } from '../state/candidate.ts';
import type { CoordinationState } from '../state/coordination-state.ts';
import type { KeyState } from '../state/key.ts';
import type { Revision } from '../state/revision.ts';
import type { SessionId, SessionState } from '../state/session.ts';

/** Changes, with the states before and after. The `key` of a change is the path of a key, or the `candidateKey`. */
export interface CoordinationDelta {
  /** The revision of the new state. */
  readonly revision: Revision;
  readonly sessions: readonly MapChange<SessionId, SessionState>[];
  readonly keys: readonly MapChange<string, KeyState>[];
  readonly candidates: readonly MapChange<string, Candidate>[];
}

/** The delta between two states; undefined if they are equal. */
export function coordinationDelta(before: CoordinationState, after: CoordinationState): CoordinationDelta | undefined {
  if (before === after) return undefined;
  const sessions = before.sessions.changesTo(after.sessions);
  const keys = before.keys.changesTo(after.keys);
  const candidates = before.candidates.changesTo(after.candidates);
  const changes = sessions.length + keys.length + candidates.length;
  if (changes === 0 && before.revision === after.revision) return undefined;
  return { revision: after.revision, sessions, keys, candidates };
}
