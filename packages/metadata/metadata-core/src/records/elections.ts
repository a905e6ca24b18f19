import type { Candidate, ElectionId } from '../state/candidate.ts';
import type { Revision } from '../state/revision.ts';

/** Adds a candidate, or replaces it. */
export interface CandidateSet {
  readonly kind: 'candidateSet';
  readonly candidate: Candidate;
  readonly revision: Revision;
}

/** Removes a candidate from the queue. If it was the leader, the next candidate is the leader from this revision on. */
export interface CandidateResigned extends ElectionId {
  readonly kind: 'candidateResigned';
  readonly campaigned: Revision;
  readonly revision: Revision;
}
