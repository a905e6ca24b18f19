import type { ProtocolOutcome } from '@ottla/base';
import type { SessionEnd, SessionId } from '../state/session.ts';

/** Opens a session. */
export interface OpenSession {
  readonly kind: 'openSession';
  readonly owner: string;
  readonly user?: string | undefined;
  readonly timeoutMs: number;
}

export interface OpenSessionReply {
  readonly outcome: ProtocolOutcome;
  /** 0 if refused. */
  readonly sessionId: SessionId;
}

/**
 * Ends sessions, because their owner closed them, or because the leader's session clock got no keep-alive within the
 * timeout. Deletes their keys and candidates, elects new leaders, and fences their brokers.
 */
export interface EndSessions {
  readonly kind: 'endSessions';
  readonly sessionIds: readonly SessionId[];
  readonly reason: SessionEnd;
}

/** In the order of the command. */
export interface EndSessionsReply {
  readonly sessions: readonly { readonly sessionId: SessionId; readonly outcome: ProtocolOutcome }[];
}
