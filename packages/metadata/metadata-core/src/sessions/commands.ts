import type { ProtocolOutcome } from '@ottla/base';
import { double, integer, list, oneOf, optional, type TypeOf, text, variant } from '../checks.ts';
import type { SessionId } from '../state/session.ts';

/** Opens a session. */
export const OpenSession = variant('openSession', { owner: text(), user: optional(text()), timeoutMs: double() });
export type OpenSession = TypeOf<typeof OpenSession>;

export interface OpenSessionReply {
  readonly outcome: ProtocolOutcome;
  /** 0 if refused. */
  readonly sessionId: SessionId;
}

/**
 * Ends sessions, because their owner closed them, or because the leader's session clock got no keep-alive within the
 * timeout. Deletes their keys and candidates, elects new leaders, and fences their brokers.
 */
export const EndSessions = variant('endSessions', {
  sessionIds: list(integer<SessionId>()),
  reason: oneOf('closed', 'expired'),
});
export type EndSessions = TypeOf<typeof EndSessions>;

/** In the order of the command. */
export interface EndSessionsReply {
  readonly sessions: readonly { readonly sessionId: SessionId; readonly outcome: ProtocolOutcome }[];
}

/** Asks the leader for the remaining times of sessions. It changes nothing, and so is no `MetadataCommand`. */
export const TimeLeftQuery = variant('timeLeft', { sessionIds: list(integer<SessionId>()) });
export type TimeLeftQuery = TypeOf<typeof TimeLeftQuery>;

/** In the order of the query; -1 for an unknown session. */
export interface TimeLeftReply {
  readonly leftMs: readonly number[];
}
