import { type Branded, ErrorCode, outcome, type ProtocolOutcome } from '@ottla/base';

/** The revision at which the session was opened. It is never reused, so it is also the epoch of the session. */
export type SessionId = Branded<number, 'SessionId'>;

/**
 * Sessions are the only liveness check. A client or broker is alive while it keeps its session alive. When the session
 * ends, its keys and candidates are deleted, and its broker is fenced. Only the session clock of the metadata leader
 * knows the time of the last keep-alive. It ends an expired session with a command.
 */
export interface SessionState {
  readonly id: SessionId;
  /** The description that was given when the session was opened. Brokers have reserved ones. */
  readonly owner: string;
  /** The user who opened the session. Absent for brokers and anonymous clients. */
  readonly user?: string;
  /** The time without a keep-alive after which the session expires. */
  readonly timeoutMs: number;
}

/**
 * The result of a keep-alive. `alive`: the timeout has started again. `gone`: the session has ended or is about to end.
 * `notLeader`: no leader responded.
 */
export type KeepAliveResult = 'alive' | 'gone' | 'notLeader';

/** The owner of a broker's session begins with this. Clients cannot choose such an owner. */
export const brokerOwnerStart = 'broker ';

/** The error for requests with a session that does not exist. */
export function sessionGone(sessionId: SessionId): ProtocolOutcome {
  return outcome(
    ErrorCode.FENCED_MEMBER_EPOCH,
    `Session ${sessionId} has ended or never existed, and its keys and candidacies were deleted. Open a new session and start again.`,
  );
}
