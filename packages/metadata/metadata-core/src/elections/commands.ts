import type { ProtocolOutcome } from '@ottla/base';
import { bytes, flag, integer, type TypeOf, variant } from '../checks.ts';
import { electionIdFields } from '../records/coordination.ts';
import type { Candidate } from '../state/candidate.ts';
import type { Revision } from '../state/revision.ts';
import type { SessionId } from '../state/session.ts';

/**
 * Joins the queue of an election or lock. A session can be in a queue once. A repeated command returns its position, and
 * replaces its value if that has changed.
 */
export const Campaign = variant('campaign', {
  ...electionIdFields,
  sessionId: integer<SessionId>(),
  value: bytes(),
  /** If false, the command is refused with DUPLICATE_RESOURCE when another session is the leader or holds the lock. */
  wait: flag(),
});
export type Campaign = TypeOf<typeof Campaign>;

export interface CampaignReply {
  readonly outcome: ProtocolOutcome;
  /** The revision of the candidate, which `resign` needs. 0 if refused. */
  readonly campaigned: Revision;
  /** The fencing token. 0 if other candidates are ahead, or if refused. */
  readonly token: Revision;
  /** The number of candidates ahead of this one. */
  readonly ahead: number;
  /** The current leader. Undefined only if the command was refused. */
  readonly leader: Candidate | undefined;
}

/**
 * Leaves the queue. The leader, or the holder of the lock, passes it to the next candidate. Refused with
 * RESOURCE_NOT_FOUND if the candidate has already left.
 */
export const Resign = variant('resign', {
  ...electionIdFields,
  sessionId: integer<SessionId>(),
  /**
   * The revision that `campaign` returned. So a late `resign` does not remove a newer candidate of the same session.
   */
  campaigned: integer<Revision>(),
});
export type Resign = TypeOf<typeof Resign>;
