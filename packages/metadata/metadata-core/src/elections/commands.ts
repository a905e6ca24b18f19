import type { ProtocolOutcome } from '@ottla/base';
import type { Candidate, ElectionId } from '../state/candidate.ts';
import type { Revision } from '../state/revision.ts';
import type { SessionId } from '../state/session.ts';

/**
 * Joins the queue of an election or lock. A session can be in a queue once. A repeated command returns its place, and
 * replaces its value if that has changed.
 */
export interface Campaign extends ElectionId {
  readonly kind: 'campaign';
  readonly sessionId: SessionId;
  readonly value: Uint8Array;
  /** If false, the command is refused with DUPLICATE_RESOURCE when another session is the leader or holds the lock. */
  readonly wait: boolean;
}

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
export interface Resign extends ElectionId {
  readonly kind: 'resign';
  readonly sessionId: SessionId;
  /**
   * The revision that `campaign` returned. So a late `resign` does not remove a newer candidate of the same session.
   */
  readonly campaigned: Revision;
}

export interface ResignReply {
  readonly outcome: ProtocolOutcome;
}
