import type { RecordOf } from '../record.ts';
import { atRevision, type CoordinationState, holdingsOf, withoutKey } from '../state/coordination-state.ts';
import type { Revision } from '../state/revision.ts';
import { withoutCandidacy } from './elections.ts';

export function replaySessionOpened(
  state: CoordinationState,
  { session }: RecordOf<'sessionOpened'>,
): CoordinationState {
  if (state.sessions.has(session.id)) return state;
  const revision = session.id as number as Revision;
  return { ...atRevision(state, revision), sessions: state.sessions.set(session) };
}

/** Deletes the session with its keys and candidates. The next candidates become leaders at this revision. */
export function replaySessionEnded(state: CoordinationState, record: RecordOf<'sessionEnded'>): CoordinationState {
  const { sessionId, revision } = record;
  let next = atRevision(state, revision);
  for (const holding of holdingsOf(state, sessionId))
    next = holding.kind === 'key' ? withoutKey(next, holding.path) : withoutCandidacy(next, holding.key, revision);
  return { ...next, sessions: next.sessions.delete(sessionId) };
}
