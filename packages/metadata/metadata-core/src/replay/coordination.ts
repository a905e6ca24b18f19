/** Replays the records of sessions, keys, elections and locks. Cannot fail, like all replay functions. */

import type { CoordinationRecord } from '../records/coordination.ts';
import { atRevision, type CoordinationState } from '../state/coordination-state.ts';
import { replayCandidateResigned, replayCandidateSet } from './elections.ts';
import { replayKeyDeleted, replayKeySet } from './keys.ts';
import { replaySessionEnded, replaySessionOpened } from './sessions.ts';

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
