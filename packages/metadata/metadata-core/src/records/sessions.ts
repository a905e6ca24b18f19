import type { Revision } from '../state/revision.ts';
import type { SessionEnd, SessionId, SessionState } from '../state/session.ts';

/** Opens a session. Its id is the revision of this change. */
export interface SessionOpened {
  readonly kind: 'sessionOpened';
  readonly session: SessionState;
}

/** Ends a session and deletes its keys and candidates. There is one small record, whatever their number. */
export interface SessionEnded {
  readonly kind: 'sessionEnded';
  readonly sessionId: SessionId;
  readonly reason: SessionEnd;
  readonly revision: Revision;
}
