/** Drawn joins have the results of one process. `OTTLA_SEED=7` runs another seed, and `OTTLA_SEED=1-100` runs 10,000 topologies. */
import { expect, test } from 'vitest';
import { simulate } from './simulated.ts';

const topologiesPerSeed = 100;

const [firstSeed = 1, lastSeed = firstSeed] = (process.env['OTTLA_SEED'] ?? '1-2').split('-').map(Number);
const seeds = Array.from({ length: lastSeed - firstSeed + 1 }, (_, index) => firstSeed + index);

test.each([
  ['only one of two merged inputs feeds a loop', 4_307_187],
  ['a join of tables expires a row while a record for it is in a call', 4_307_403],
  ['one half of an update is overdue, and the other one is not the first of its input', 362_193_929],
  ['the second half of an update changes a row that a record in a call will join', 799_337_298],
  ['windows of running totals become the rows of a join with a grace', 799_339_085],
  ['a table that feeds a loop is joined with the expiring table behind it', 831_705_956],
  ['a re-keyed table lies between a join by a foreign key and a regrouped table', 657_406_767],
])('a drawn topology has the results of one process if %s', (_case, number) => {
  expect(simulate(number)).toBe('equal');
});

test('foreign keys of another type fail if all of them come before the first row of their table', () => {
  expect(simulate(319_175_730)).toBe('mismatched');
});

test.each(seeds)('drawn joins have the results of one process: seed %i', (seed) => {
  const outcomes = Array.from({ length: topologiesPerSeed }, (_, index) => simulate(seed * topologiesPerSeed + index));

  expect(outcomes.filter((outcome) => outcome === 'equal').length).toBeGreaterThan(0.7 * topologiesPerSeed);
});
