import { type Revision, sortable } from './revision.ts';
import type { SessionId } from './session.ts';

/**
 * An election or a lock. Both are a queue of candidates whose first one is the leader or holds the lock. An election
 * and a lock with the same name are independent.
 */
export interface ElectionId {
  readonly purpose: 'election' | 'lock';
  readonly name: string;
}

/**
 * A candidate in the queue of an election or lock. The queue is ordered by the revision at which the candidates joined.
 */
export interface Candidate extends ElectionId {
  readonly session: SessionId;
  /** Data for the other clients, for example an address. */
  readonly value: Uint8Array;
  /** The revision at which it joined the queue. */
  readonly campaigned: Revision;
  /**
   * The fencing token: the revision at which the candidate became the leader or got the lock. 0 while it waits. It is
   * higher than all earlier tokens of all elections and locks. A resource that the leader writes to must refuse tokens
   * below the highest one it has seen.
   */
  readonly token: Revision;
}

/** The common prefix of the keys of all candidates of an election. */
export function electionPrefix({ purpose, name }: ElectionId): string {
  return `${purpose === 'lock' ? 'l' : 'e'}${name}\u0000`;
}

/** The key of a candidate. The candidates of one election sort by their position in the queue. */
export function candidateKey(candidate: ElectionId & { readonly campaigned: Revision }): string {
  return electionPrefix(candidate) + sortable(candidate.campaigned);
}
