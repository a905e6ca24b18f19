/** Compares the fast calculation of a quorum with a simple one that tries every subset. */
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import type { NodeId } from '../../src/index.ts';
import { reachedByQuorum, verdictOf } from '../../src/membership/quorum.ts';

const ids = fc.uniqueArray(fc.integer({ min: 1, max: 7 }), { minLength: 1, maxLength: 6 });
const groups = fc.array(ids, { minLength: 1, maxLength: 2 }) as fc.Arbitrary<NodeId[][]>;
const values = fc.array(fc.integer({ min: 0, max: 9 }), { minLength: 8, maxLength: 8 });

/** Whether a subset of the nodes is a majority of every group and matches the condition. */
function someQuorum(all: readonly (readonly NodeId[])[], request: (id: NodeId) => boolean): boolean {
  const nodes = [...new Set(all.flat())];
  for (let subset = 0; subset < 2 ** nodes.length; subset += 1) {
    const chosen = nodes.filter((_, bit) => (subset >> bit) % 2 === 1);
    const isQuorum = all.every((group) => group.filter((id) => chosen.includes(id)).length > group.length / 2);
    if (isQuorum && chosen.every(request)) return true;
  }
  return false;
}

it('the index of a quorum is the highest one that some majority has reached', async () => {
  await fc.assert(
    fc.property(groups, values, (all, reached) => {
      const valueOf = (id: NodeId) => reached[id] ?? 0;
      const dumb = [9, 8, 7, 6, 5, 4, 3, 2, 1, 0].find((value) => someQuorum(all, (id) => valueOf(id) >= value));

      expect(reachedByQuorum(all, valueOf)).toBe(dumb);
    }),
  );
});

it('an election is won with a majority of votes, lost if none is possible, and open otherwise', async () => {
  const votes = fc.array(fc.constantFrom(true, false, undefined), { minLength: 8, maxLength: 8 });
  await fc.assert(
    fc.property(groups, votes, (all, cast) => {
      const votes = new Map<NodeId, boolean>();
      for (const id of [1, 2, 3, 4, 5, 6, 7] as NodeId[]) if (cast[id] !== undefined) votes.set(id, cast[id]);
      const isWon = someQuorum(all, (id) => votes.get(id) === true);
      const isPossible = someQuorum(all, (id) => votes.get(id) !== false);

      expect(verdictOf(all, votes)).toBe(isWon ? 'won' : isPossible ? 'open' : 'lost');
    }),
  );
});

it('an empty set is not a quorum', () => {
  expect(reachedByQuorum([[]], () => 1)).toBeUndefined();
  expect(reachedByQuorum([[1 as NodeId], []], () => 1)).toBeUndefined();
  expect(verdictOf([[]], new Map())).toBe('lost');
});
