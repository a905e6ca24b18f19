import type { MetadataImage } from '../image.ts';
import { type Candidate, type ElectionId, electionPrefix } from '../state/candidate.ts';
import { candidacyOf, valuesWithPrefix } from '../state/coordination-state.ts';
import type { SessionId } from '../state/session.ts';

/** The leader of an election, or the holder of a lock. */
export function leaderOf(image: MetadataImage, election: ElectionId): Candidate | undefined {
  // A token of 0 means that the candidate is still waiting.
  for (const first of valuesWithPrefix(image.coordination.candidates, electionPrefix(election)))
    return first.token === 0 ? undefined : first;
  return undefined;
}

/** The candidates in the order of the queue, the leader first, up to `limit`. */
export function candidatesOf(image: MetadataImage, election: ElectionId, limit: number): Candidate[] {
  const found: Candidate[] = [];
  for (const candidate of valuesWithPrefix(image.coordination.candidates, electionPrefix(election))) {
    if (found.length >= limit) break;
    found.push(candidate);
  }
  return found;
}

/** The candidate of a session in an election. */
export function candidateOf(image: MetadataImage, election: ElectionId, session: SessionId): Candidate | undefined {
  const key = candidacyOf(image.coordination, session, electionPrefix(election));
  return key === undefined ? undefined : image.coordination.candidates.get(key);
}
