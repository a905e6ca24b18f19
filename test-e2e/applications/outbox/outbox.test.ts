/** Jobs and records in the transactions of a real PostgreSQL. */
import { findPostgres, Postgres } from '../../support/programs/postgres.ts';
import type { Found } from '../../support/requirements.ts';
import { isSmall } from '../../support/settings.ts';
import { testWithNode } from '../../support/test.ts';
import { behaviourCases } from './behaviour-cases.ts';
import { crashCases } from './crashes.ts';
import { databaseCases } from './database-cases.ts';
import { idleCases } from './idle-cases.ts';
import { libraryCases } from './library-cases.ts';
import { mistakeCases } from './mistake-cases.ts';
import { otherDatabaseCases } from './other-database-cases.ts';
import { schemaToolCases } from './schema-tool-cases.ts';
import { nodeEnv, Trial } from './stage.ts';

/** These install nothing, and wait for no periodic check. */
const smallCases =
  /^pg:|sample|only after its commit|misplaced|0\.7\.0|reused|oversized|copied schema|kill -9 of the relay/;

let trials = 0;

const test = testWithNode({ env: nodeEnv }).extend<{ server: Found<Postgres>; trial: Trial }>({
  server: [
    async ({}, use) => {
      const programs = findPostgres();
      if ('missing' in programs) return use(programs);
      const postgres = await Postgres.started(programs.found);
      await use({ found: postgres });
      await postgres.close();
    },
    { scope: 'file' },
  ],
  trial: async ({ need, node, server, task }, use) => {
    const [postgres, name] = [need(server), `case${trials++}`];
    await postgres.query(`create database ${name}`);
    await using trial = new Trial({ postgres, node }, name, need);
    await use(trial);
    if (task.result?.state === 'fail') console.log(trial.logged.slice(-5).join('\n'));
  },
});

const cases = {
  // These copy the server, which takes longer with the database of each earlier case.
  ...otherDatabaseCases,
  ...schemaToolCases,
  ...libraryCases,
  ...behaviourCases,
  ...idleCases,
  ...mistakeCases,
  ...databaseCases,
  ...crashCases,
};

for (const [name, run] of Object.entries(cases))
  if (!isSmall || smallCases.test(name)) test(name, ({ trial }) => run(trial));
