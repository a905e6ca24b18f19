/** Lists the elections, or locks, that have candidates, with the first candidates of each. */
import type { MetadataImage } from '../image.ts';
import { type Candidate, type ElectionId, electionPrefix } from '../state/candidate.ts';
import { candidatesOf } from './read.ts';

/** Which elections to list. */
export interface ElectionQuery {
  readonly purpose: ElectionId['purpose'];
  /** The prefix of the names. */
  readonly prefix: string;
  /** Only names after this one; empty: from the first. */
  readonly after: string;
  /** The number of candidates to return for each election. */
  readonly candidatesMax: number;
}

export interface ElectionSummary {
  readonly name: string;
  /** The leader first, then the queue in its order, up to `candidatesMax`. */
  readonly candidates: readonly Candidate[];
  readonly candidateCount: number;
}

/** In the order of their names. Each election takes one look-up, whatever its number of candidates. */
export function* electionsOf(image: MetadataImage, query: ElectionQuery): IterableIterator<ElectionSummary> {
  const { purpose, prefix, after, candidatesMax } = query;
  const { candidates } = image.coordination;
  // Names have no control characters, so all candidates of an election sort before this end, and those of later names
  // after it.
  const endOf = (name: string): string => electionPrefix({ purpose, name }).slice(0, -1) + '\u0001';
  const first = electionPrefix({ purpose, name: prefix }).slice(0, -1);
  let from = after === '' || after < prefix ? first : endOf(after);
  for (;;) {
    const [found] = candidates.from(from);
    const next = found?.[1];
    if (next?.purpose !== purpose || !next.name.startsWith(prefix)) return;
    const { name } = next;
    from = endOf(name);
    const candidateCount = candidates.countBelow(from) - candidates.countBelow(electionPrefix(next));
    yield { name, candidates: candidatesOf(image, next, candidatesMax), candidateCount };
  }
}
