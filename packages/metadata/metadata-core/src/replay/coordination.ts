/** Replays the records of sessions, keys, elections and locks. Cannot fail, like all replay functions. */

import type { RecordOf } from '../record.ts';
import type { CoordinationRecord } from '../records/coordination.ts';
import { atRevision, type CoordinationState, holdingsOf, withoutKey } from '../state/coordination-state.ts';
import type { Revision } from '../state/revision.ts';
import { replayCandidateResigned, replayCandidateSet, withoutCandidacy } from './elections.ts';
import { replayKeyDeleted, replayKeySet } from './keys.ts';

/** The state after this record. */
export function replayCoordination(state: CoordinationState, record: CoordinationRecord): CoordinationState {
  switch (record.kind) {
    case 'sessionOpened':
      return replaySessionOpened(state, record);
    case 'sessionEnded':
      return replaySessionEnded(state, record);
    case 'keySet':
      return replayKeySet(state, record);
    case 'keyDeleted':
      return replayKeyDeleted(state, record);
    case 'candidateSet':
      return replayCandidateSet(state, record);
    case 'candidateResigned':
      return replayCandidateResigned(state, record);
    default:
      return atRevision(state, record.revision);
  }
}

function replaySessionOpened(state: CoordinationState, { session }: RecordOf<'sessionOpened'>): CoordinationState {
  if (state.sessions.has(session.id)) return state;
  const revision = session.id as number as Revision;
  return { ...atRevision(state, revision), sessions: state.sessions.set(session) };
}

/** Deletes the session with its keys and candidates. The next candidates become leaders at this revision. */
function replaySessionEnded(state: CoordinationState, record: RecordOf<'sessionEnded'>): CoordinationState {
  const { sessionId, revision } = record;
  let next = atRevision(state, revision);
  for (const holding of holdingsOf(state, sessionId))
    next = holding.kind === 'key' ? withoutKey(next, holding.path) : withoutCandidacy(next, holding.key, revision);
  return { ...next, sessions: next.sessions.delete(sessionId) };
}
