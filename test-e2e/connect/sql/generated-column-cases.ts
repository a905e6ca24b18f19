/** PostgreSQL 18 can publish stored generated columns, and rejects writes to a published table whose replica identity has others. */
import { deepStrictEqual, match, rejects, strictEqual } from 'node:assert';
import { expectNamed, findingsOf, follow, itemsOf } from './advice.ts';
import { expectHealed, items, untilWarned } from './healing-cases.ts';
import { type Cases, healing, type Trial } from './trial.ts';

const twice = (kind: 'stored' | 'virtual'): string => `twice int generated always as (2 * n) ${kind}`;
const withOldRows = (trial: Trial, kind: 'stored' | 'virtual'): string =>
  `${items(trial, 2)}; alter table FROM.items add ${twice(kind)}, replica identity full`;
const writes = 'update FROM.items set n = 5 where id = 1; delete from FROM.items where id = 2';
const ownPublication = (trial: Trial): Record<string, string> => ({ 'publication.name': trial.from });

const cases: Cases = {
  'generated: a stored column is published, and the application can write': async (trial) => {
    const source = await trial.withMarks(withOldRows(trial, 'stored'));
    await trial.run(writes);

    await expectHealed(trial, source);
    deepStrictEqual(itemsOf(source)[2]?.after, { id: 1, n: 5, twice: 10 });
    strictEqual(await findingsOf(trial), '');
  },

  'generated: a stored column may be the key': async (trial) => {
    const source = await trial.withMarks(
      `create table FROM.items (n int, ${twice('stored')} primary key); insert into FROM.items values (1), (2)`,
    );
    await trial.run('update FROM.items set n = 5 where n = 1; delete from FROM.items where n = 2');

    await expectHealed(trial, source);
  },

  'generated: a publication from before the upgrade gets the stored columns': async (trial) => {
    await trial.run(`create table FROM.marks (id int primary key); ${withOldRows(trial, 'stored')};
      create publication FROM for table FROM.items, FROM.marks with (publish_via_partition_root = true)`);
    await rejects(trial.run(writes), /cannot update table/);
    const source = trial.source({ ...ownPublication(trial), ...healing, 'heartbeat.interval.ms': '0' });
    await source.start();
    await trial.run(writes);

    await expectHealed(trial, source);
  },

  "generated: another's publication is not changed, and the advice lets the application write": async (trial) => {
    await trial.run(`${withOldRows(trial, 'stored')}; create publication FROM for table FROM.items`);
    const config = { ...ownPublication(trial), 'publication.autocreate.mode': 'disabled' };
    const findings = await findingsOf(trial, config);
    match(findings, /^error: .*items\.twice is generated.*rejects the application's UPDATE and DELETE/);

    await follow(trial, findings);

    await trial.run(writes);
    strictEqual(await findingsOf(trial, config), '');
  },

  'generated: a virtual column in the replica identity is refused before anything is changed': async (trial) => {
    await trial.run(`create table FROM.marks (id int primary key); ${withOldRows(trial, 'virtual')};
      create table TO.parted (id int primary key, n int, ${twice('virtual')}) partition by hash (id);
      create table TO.part partition of TO.parted for values with (modulus 1, remainder 0); alter table TO.part replica identity full`);

    await rejects(trial.source(ownPublication(trial)).start(), /items\.twice is a virtual generated column/);

    deepStrictEqual(await trial.run("select 1 from pg_publication where pubname = 'FROM'"), []);
    await trial.run(writes);
    match(
      await findingsOf(trial, { 'publication.autocreate.mode': 'all_tables' }),
      /error: \w+\.parted\.twice is a virtual/,
    );
    await trial.run('drop table TO.parted; alter table FROM.items replica identity default');
    match(await findingsOf(trial), /^warning: .*items\.twice is generated.*It is left out/);
  },

  'generated: a table that gets a virtual column leaves the publication until it can be published': async (trial) => {
    const source = await trial.withMarks(`${items(trial, 2)}; alter table FROM.items replica identity full`, healing);
    await trial.run(`alter table FROM.items add ${twice('virtual')}`);
    await untilWarned(source, /has left the publication/);
    await untilWarned(source, /is a virtual generated column/);
    await trial.run(writes);

    await trial.run('alter table FROM.items drop twice');

    await untilWarned(source, /will copy it again|is being copied|^$/);
    await expectHealed(trial, source);
  },

  'generated: a new stored column, and a new expression, are named': async (trial) => {
    const source = await trial.withMarks(items(trial, 2));
    const sink = await trial.sink();

    await trial.run(`alter table FROM.items add ${twice('stored')}`);
    await expectNamed(trial, source, /rewritten with new or converted values/, sink);
    await trial.run('alter table FROM.items alter twice set expression as (3 * n)');
    await expectNamed(trial, source, /rewritten with new or converted values/, sink);
  },
};

/** Other cases publish all tables of the server, so these leave none behind. */
export const generatedColumnCases: Cases = Object.fromEntries(
  Object.entries(cases).map(([name, run]): [string, Cases[string]] => [
    name,
    (trial, need) => run(trial, need).finally(() => trial.run('drop schema FROM, TO cascade')),
  ]),
);
