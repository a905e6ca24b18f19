import type { RecordOf } from '../record.ts';
import { candidateKey, electionPrefix } from '../state/candidate.ts';
import {
  atRevision,
  type CoordinationState,
  valuesWithPrefix,
  withCandidate,
  withoutCandidate,
} from '../state/coordination-state.ts';
import type { Revision } from '../state/revision.ts';

/** Adds or replaces a candidate. Ignored if its session does not exist. Plans never create such a record. */
export function replayCandidateSet(state: CoordinationState, record: RecordOf<'candidateSet'>): CoordinationState {
  if (!state.sessions.has(record.candidate.session)) return state;
  return withCandidate(atRevision(state, record.revision), record.candidate);
}

export function replayCandidateResigned(
  state: CoordinationState,
  record: RecordOf<'candidateResigned'>,
): CoordinationState {
  const key = candidateKey(record);
  if (!state.candidates.has(key)) return state;
  return withoutCandidacy(atRevision(state, record.revision), key, record.revision);
}

/**
 * Removes a candidate. If it was the leader, the next one becomes the leader, with this revision as its fencing token.
 */
export function withoutCandidacy(state: CoordinationState, key: string, revision: Revision): CoordinationState {
  const gone = state.candidates.get(key);
  if (gone === undefined) return state;
  const next = withoutCandidate(state, key);
  if (gone.token === 0) return next;
  for (const successor of valuesWithPrefix(next.candidates, electionPrefix(gone)))
    return withCandidate(next, { ...successor, token: revision });
  return next;
}
