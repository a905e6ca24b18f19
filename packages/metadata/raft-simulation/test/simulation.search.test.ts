import { runsOneSeed, withSeeds } from '@ottla/testing';
import { expect, it } from 'vitest';
import { run } from '../src/index.ts';

it('every invariant holds, and the nodes agree and respond after the faults', async () => {
  const finished = { write: 0, read: 0 };
  await withSeeds(60, (seed) => {
    const { violation, world } = run(seed);
    expect(violation).toBeUndefined();
    finished.write += world.history.finished.write;
    finished.read += world.history.finished.read;
  });

  // A run without finished operations proves nothing.
  if (runsOneSeed()) return;
  expect(finished.write).toBeGreaterThan(0);
  expect(finished.read).toBeGreaterThan(0);
}, 3_600_000);

it('learners that never become voters follow the log, also after the loss of their disks', async () => {
  await withSeeds(20, (seed) => {
    const { violation, world } = run(seed, undefined, { learners: 2 });
    expect(violation).toBeUndefined();
    const learners = world.hosts.filter(({ id }) => world.learnerIds.includes(id));
    expect(learners.map(({ appliedIndex }) => appliedIndex > 0)).toEqual([true, true]);
  });
}, 3_600_000);

it('the same seed repeats every message', () => {
  for (const seed of [3, 4]) expect(run(seed).world.trace.hash).toBe(run(seed).world.trace.hash);
});
