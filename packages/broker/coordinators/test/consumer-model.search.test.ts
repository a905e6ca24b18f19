/**
 * All states of small groups with server-side assignment, after every order of heartbeats, partition changes, lost messages,
 * crashes and changes of the coordinator. `npm run model` does the same for 3 members and 3 partitions, which takes longer.
 * FAULT-120: no partition ever has two owners (INV-GROUP-4), and from every state the group becomes stable.
 */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { seeded } from './members.ts';
import { Model } from './model/model.ts';
import { plants } from './model/plants.ts';
import { search } from './model/search.ts';
import { walk } from './model/walk.ts';

test.each([
  { members: 2, partitions: 3 },
  { members: 3, partitions: 2 },
])('$members members never share one of $partitions partitions, and always become stable', (size) => {
  expect(search(new Model(size)).states).toBeGreaterThan(1_000);
});

test.each([
  ['early-release', 'two readers'],
  ['unreported-is-free', 'two readers'],
  ['untold-assignment', 'two readers'],
  ['ignored-report', 'not stable, and nothing changes it'],
  ['endless-exchange', 'never becomes stable'],
])('the search finds the planted fault %s', (plant, violation) => {
  expect(() => search(new Model({ members: 2, partitions: 2 }, plants[plant]))).toThrow(violation);
});

test('the search leaves out nothing that a real group does', async () => {
  const model = new Model({ members: 3, partitions: 3 });
  await fc.assert(
    fc.property(fc.integer(), (seed) => walk(model, 200, seeded(seed))),
    // In these runs, a member that gives up partitions twice reaches the epoch of the target.
    { numRuns: 30, examples: [[-8181835], [116]] },
  );
});
