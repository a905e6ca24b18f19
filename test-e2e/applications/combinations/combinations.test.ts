/** Each application under each operation, and under seeded sequences of three. test-e2e/README.md says how to add either. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createSeededRandomness } from '@ottla/platform-virtual';
import { afterAll, describe, expect } from 'vitest';
import { root } from '../../support/processes.ts';
import { findEarlierVersion } from '../../support/programs/earlier-version.ts';
import { findPostgres, Postgres } from '../../support/programs/postgres.ts';
import { firstSeed, isSmall, sized } from '../../support/settings.ts';
import { test } from '../../support/test.ts';
import type { Application } from './application.ts';
import { applications } from './applications/index.ts';
import { steps as withSteps } from './applications/steps.ts';
import { operations } from './operations/index.ts';
import { type Operation, whyImpossible } from './operations/operation.ts';
import { pairName, readOutcomes, writeOutcome } from './outcomes.ts';
import { type Case, modes, runCase } from './run-case.ts';
import { loadVersion, presentVersion, type Version } from './world/version.ts';

const timelines = join(root, '.cache', 'combinations');

/** The pairs of a small run: each application, and each kind of operation. */
const excerpt = [
  'group/delete records/behind',
  'group/upgrade/live',
  'copy/restore and take over/behind',
  'copy/revoke write/live',
  'queue/replace without groups/behind',
  'queue/planned promotion/live',
  'events/replace with groups/behind',
  'streams/delete helper topic/live',
  'streams/planned promotion/live',
  'connectors/compaction/behind',
  'queue/return to the primary/live',
  'locks/fewer brokers/live',
  'outbox/lose the primary/behind',
];

/** The first case that needs one of these starts or loads it. */
let database: Postgres | undefined;
let released: Version | undefined;

afterAll(() => database?.close());

describe('the result is exact, or a known message explains it', () => {
  for (const [name, one] of [...pairs(), ...sequences()])
    test(name, async ({ need }) => {
      const { needsDatabase = false } = one.application;
      const { needsRelease = false } = one.steps[0]!.operation;
      if (needsDatabase) database ??= await Postgres.started(need(findPostgres()), ['wal_level=logical', 'fsync=off']);
      if (needsRelease) released ??= await loadVersion(need(await findEarlierVersion()));
      const version = needsRelease ? released! : presentVersion;

      const { followed, problem, timeline } = await runCase(one, version, needsDatabase ? database : undefined);

      const label = name.replace(/ of .*/, '');
      const file = join(timelines, `${label.replace(/\W+/g, '-')}.log`);
      mkdirSync(timelines, { recursive: true });
      writeFileSync(file, `${timeline.join('\n')}\n`);
      const hint = `see ${file}, or repeat: OTTLA_E2E_SEED=${one.seed} npm run e2e -- combinations -t '${label}\\b'`;
      if (problem !== undefined) expect.fail(`${problem}\n${hint}`);
      if (one.steps.length === 1) expectOutcomeOfTable(name, followed.toSorted(), needsDatabase, hint);
    });
});

function* pairs(): Generator<[string, Case]> {
  for (const operation of operations)
    for (const application of applications.filter((one) => whyImpossible(one, operation) === undefined))
      for (const mode of modes) {
        const name = pairName(application, operation, mode);
        if (!isSmall || excerpt.includes(name))
          yield [name, { application, steps: [{ operation, mode }], nodes: 1, seed: 1 }];
      }
}

/** Jobs with steps have further operations, and so their own sequences. */
function* sequences(): Generator<[string, Case]> {
  const others = applications.filter((application) => application !== withSteps);
  const common = operations.filter(({ target }) => target !== 'journalTopic');
  for (let seed = firstSeed; seed < firstSeed + sized(35, 1); seed += 1) {
    yield sequence(`seed ${seed}`, seed, others[seed % others.length]!, common);
    if (seed % others.length === 0) yield sequence(`steps with seed ${seed}`, seed, withSteps, operations);
  }
}

function sequence(label: string, seed: number, application: Application, drawn: readonly Operation[]): [string, Case] {
  const chance = createSeededRandomness(seed);
  const steps: Case['steps'][number][] = [];
  while (steps.length < 3) {
    const operation = chance.pick(drawn);
    const isPossible =
      whyImpossible(application, operation) === undefined && (operation.needsRelease !== true || steps.length === 0);
    if (isPossible) steps.push({ operation, mode: chance.pick(modes) });
  }
  const name = `${label} of ${application.name} (${steps.map(({ operation }) => operation.name).join(' + ')})`;
  return [name, { application, steps, nodes: chance.pick([1, 1, 1, 3]), seed }];
}

function expectOutcomeOfTable(pair: string, followed: readonly string[], hasRealServer: boolean, hint: string): void {
  if (process.env['OTTLA_REWRITE_TRANSCRIPTS'] === '1') writeOutcome(pair, followed);
  const expected = readOutcomes()[pair];
  const message = `${hint}\nIf this advice is intended, run the case with OTTLA_REWRITE_TRANSCRIPTS=1, and then npm run fix`;
  // A real server may win a race that it has lost for the table, and then needs less advice.
  if (hasRealServer && expected !== undefined)
    expect(
      followed.filter((name) => !expected.includes(name)),
      message,
    ).toEqual([]);
  else expect(followed, message).toEqual(expected);
}
