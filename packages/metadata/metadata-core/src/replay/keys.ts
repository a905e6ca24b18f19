import type { RecordOf } from '../record.ts';
import { atRevision, type CoordinationState, withKey, withoutKey } from '../state/coordination-state.ts';

/** Sets a key. Ignored if its session does not exist. Plans never create such a record. */
export function replayKeySet(state: CoordinationState, { key }: RecordOf<'keySet'>): CoordinationState {
  if (key.session !== undefined && !state.sessions.has(key.session)) return state;
  return withKey(atRevision(state, key.modRevision), key);
}

export function replayKeyDeleted(state: CoordinationState, record: RecordOf<'keyDeleted'>): CoordinationState {
  return withoutKey(atRevision(state, record.revision), record.path);
}
