/** A running source takes in new tables and copies tables again by itself, under the set-ups of servers that make that hard. */
import { deepStrictEqual, match, ok, rejects, strictEqual } from 'node:assert';
import type { SourceHarness } from '@ottla/connect';
import pg from 'pg';
import { expectNamed, findingsOf, itemsOf } from './advice.ts';
import type { Config } from './servers.ts';
import { type Cases, healing, type Trial } from './trial.ts';

export function items({ server }: Trial, rows: number, name = 'FROM.items'): string {
  return `create table ${name} (id int primary key, n int); insert into ${name} select n, n from ${server.numbers(1, rows)}`;
}

export function untilWarned(source: SourceHarness, warning: RegExp): Promise<unknown> {
  return source.readUntil(() => warning.test(source.warnings.join('\n')));
}

export async function expectHealed(trial: Trial, source: SourceHarness): Promise<void> {
  await trial.settle(source);
  await source.readUntil(() => source.warnings.length === 0);
  await trial.deliver(source, await trial.sink());
  await trial.expectEqual('items');
}

export const healingCases: Cases = {
  'heals: a migration is followed by a copy, which continues after a restart': async (trial) => {
    const source = await trial.withMarks(items(trial, 200), { ...healing, 'max.batch.size': '20' });
    await trial.run('alter table FROM.items add state int not null default 7');
    await source.readUntil(() => itemsOf(source).length > 200);
    await source.stop();
    await source.start();

    await expectHealed(trial, source);
    strictEqual(itemsOf(source).length, 400);
  },

  'heals: a uuid key stays text while its table has another name': async (trial) => {
    if (trial.server.system !== 'mariadb') return;
    const id = '123e4567-e89b-12d3-a456-426655440000';
    const source = await trial.withMarks('create table FROM.items (id uuid primary key)');
    await source.stop();

    await trial.run(`insert into FROM.items values ('${id}'); rename table FROM.items to FROM.away`);
    await source.start();
    await trial.catchUp(source);

    deepStrictEqual(source.records.find(({ topic }) => topic.endsWith('.items'))?.key, { id });
  },

  'heals: a second copy waits for its interval, and a request does not': async (trial) => {
    const source = await trial.withMarks(items(trial, 2), { ...healing, 'snapshot.auto.interval.ms': '1h' });
    await trial.run('alter table FROM.items add a int not null default 1');
    await trial.settle(source);
    await trial.run('alter table FROM.items add b int not null default 2');
    await untilWarned(source, /The source will copy it again/);
    for (let round = 0; round < 3; round++) await source.snapshot('marks');

    strictEqual(itemsOf(source).length, 4);
    await source.snapshot('items');
    await expectHealed(trial, source);
  },

  'heals: the rows of a TRUNCATE are deleted without force': async (trial) => {
    const source = await trial.withMarks(items(trial, 100), healing);

    await trial.run('truncate table FROM.items; insert into FROM.items values (1, 0)');
    await trial.settle(source);

    strictEqual(itemsOf(source).filter(({ op }) => op === 'd').length, 99);
    await expectHealed(trial, source);
  },

  'heals: a large part of a copy is deleted only by force': async (trial) => {
    const source = await trial.withMarks(items(trial, 100), healing);
    await trial.run(`drop table FROM.items; ${items(trial, 1)}`);
    await untilWarned(source, /lacks 99 keys of its topic, which is more than 25% .* --force/);

    strictEqual((await source.snapshot('items')).state, 'refused');
    ok(itemsOf(source).every(({ op }) => op !== 'd'));
    match(source.warnings.join(), /--force/);
    strictEqual((await source.snapshot('items', { force: true })).deleted, 99);
    await expectHealed(trial, source);
  },

  'heals: a large table joins in chunks, while the others flow': async (trial) => {
    const source = await trial.withMarks(items(trial, 10_001, 'TO.items'));
    await trial.run(`alter table TO.items ${trial.server.isPostgres ? 'set schema FROM' : 'rename to FROM.items'}`);
    await source.readUntil(() => itemsOf(source).length > 0);
    await trial.run('update FROM.items set n = 0 where id in (1, 10000); delete from FROM.items where id in (2, 9999)');
    await trial.catchUp(source);

    ok(itemsOf(source).length < 10_000, 'the change of the other table has not waited for the copy');
    await expectHealed(trial, source);
  },

  'heals: a table without a key joins under writes, with each row once': async (trial) => {
    const { isPostgres } = trial.server;
    const source = await trial.withMarks(`create table TO.items (id int); insert into TO.items values (0)
      ${isPostgres ? '; alter table TO.items replica identity full' : ''}`);
    await trial.run(`alter table TO.items ${isPostgres ? 'set schema FROM' : 'rename to FROM.items'}`);
    await using session = await trial.server.session();
    const writing = (async () => {
      for (let id = 1; itemsOf(source).length === 0 && id < 20_000; id++)
        await session.server.run(`insert into ${trial.from}.items values (${id})`);
    })();
    await Promise.all([writing, source.readUntil(() => itemsOf(source).length > 0)]);
    await source.stop();
    await source.start();
    await trial.catchUp(source);
    await trial.deliver(source, await trial.sink());

    await trial.expectEqual('items');
  },

  'heals: the keys from before another primary key leave the topic': async (trial) => {
    const source = await trial.withMarks(items(trial, 2), healing);
    await source.stop();
    await trial.run(`truncate table FROM.items; insert into FROM.items values (1, 1);
      alter table FROM.items drop ${trial.server.isPostgres ? 'constraint items_pkey' : 'primary key'}, add primary key (n)`);
    await source.start();
    await trial.settle(source);

    const own = source.records.filter(({ topic }) => topic.endsWith('.items'));
    const isLive = Object.fromEntries(own.map(({ key, value }) => [JSON.stringify(key), value !== null]));
    deepStrictEqual(isLive, { '{"id":1}': false, '{"id":2}': false, '{"n":1}': true, '{"n":2}': false });
    deepStrictEqual(source.warnings, []);
  },

  'heals: a table that comes back after its warning has ended loses its old rows': async (trial) => {
    const source = await trial.withMarks(items(trial, 3), healing);
    await trial.run('drop table FROM.items');
    await trial.settle(source);
    await source.stop();
    await source.start();
    await trial.run(items(trial, 1));
    await source.readUntil(() => itemsOf(source).some(({ op }) => op === 'd'));

    await expectHealed(trial, source);
  },
};

/** A user who owns nothing, and reads a publication of others. */
export async function readerOf(trial: Trial): Promise<Config> {
  await trial.run(`create role FROM login replication; grant usage on schema FROM to FROM;
    alter default privileges in schema FROM grant select on tables to FROM; create publication FROM for all tables`);
  return { 'database.user': trial.from, 'publication.name': trial.from, 'publication.autocreate.mode': 'disabled' };
}

async function followPolicyAdvice(trial: Trial, advice: string): Promise<void> {
  await trial.server.run(/CREATE POLICY .*? USING \(true\)/.exec(advice)?.[0] ?? advice);
}

export const postgresHealingCases: Cases = {
  'heals: rows that row security hides are not deleted, and a policy for the user is enough': async (trial) => {
    const config = await readerOf(trial);
    const source = await trial.withMarks(items(trial, 3), { ...config, ...healing });
    await trial.run('alter table FROM.items enable row level security, add state int default 1');
    await untilWarned(source, /The copy of .*items waits\. Row security/);
    const { state, message } = await source.snapshot('items', { force: true });
    // verify reads the tables in this mode.
    const once = trial.source({ ...config, 'snapshot.mode': 'initial_only' });
    await once.start();

    await rejects(once.readUntil(1), /Row security/);
    match(await findingsOf(trial, config), /^error: Row security/);
    deepStrictEqual([state, itemsOf(source).length], ['refused', 3]);
    await followPolicyAdvice(trial, message ?? '');
    await expectHealed(trial, source);
    await trial.run('create policy narrow on FROM.items as restrictive using (id = 1)');
    strictEqual((await source.snapshot('items')).state, 'refused');
  },

  'heals: a large value that row security hides does not become null': async (trial) => {
    const source = await trial.withMarks(
      `create table FROM.items (id int primary key, n int, list int[]);
      insert into FROM.items select 1, 0, array_agg(hashint4(n)) from generate_series(1, 3000) n`,
      await readerOf(trial),
    );
    await trial.run('alter table FROM.items enable row level security; update FROM.items set n = 1');
    const refusal = await trial.catchUp(source).then(() => 'no refusal', String);
    await source.stop();
    await followPolicyAdvice(trial, refusal);
    await source.start();

    await expectHealed(trial, source);
  },

  'heals: polling names row security, for a table and for a query': async (trial) => {
    await readerOf(trial);
    await trial.run(`${items(trial, 2)}; alter table FROM.items enable row level security`);
    const config = { ...trial.server.url(''), 'connection.user': trial.from, mode: 'bulk', 'poll.interval.ms': '10' };
    const sources = [
      trial.sourceOf('sql-source', { ...config, 'table.include.list': `${trial.from}.items` }),
      trial.sourceOf('sql-source', { ...config, query: `select * from ${trial.from}.items`, 'topic.prefix': 'q' }),
    ];
    for (const source of sources) await source.start().then(() => untilWarned(source, /Row security.*BYPASSRLS/));
    await trial.run('alter role FROM bypassrls');

    for (const source of sources)
      await source.readUntil(() => source.records.length > 0 && source.warnings.length === 0);
  },

  'heals: a load while a table was unlogged is named, and VACUUM FULL is not': async (trial) => {
    const source = await trial.withMarks(
      `${items(trial, 1)}; alter table FROM.items add note text`,
      await readerOf(trial),
    );
    await trial.run('vacuum full FROM.items');
    await trial.settle(source);
    deepStrictEqual(source.warnings, []);

    await trial.run(`alter table FROM.items set unlogged; insert into FROM.items select generate_series(2, 1000);
      alter table FROM.items set logged`);
    await expectNamed(trial, source, /while it was unlogged/);
  },

  'heals: migrations of a young table, and those that a later one hides, are named': async (trial) => {
    const source = await trial.withMarks('', await readerOf(trial));
    const sink = await trial.sink();
    await trial.run(`${items(trial, 2)}; alter table FROM.items add state int default 1`);
    await expectNamed(trial, source, /soon after its creation/, sink);
    await trial.run(
      'alter table FROM.items rename to other; delete from FROM.other where id = 1; alter table FROM.other rename to items',
    );
    await untilWarned(source, /items was changed under another name/);
    await trial.run(
      'alter table FROM.items add a int; update FROM.items set a = 1; alter table FROM.items rename a to b',
    );
    await untilWarned(source, /has had the column a/);
  },

  'heals: the changes of a partitioned table follow its renaming': async (trial) => {
    const source = await trial.withMarks(
      `create table FROM.other (id int primary key, n int) partition by hash (id);
      create table FROM.part partition of FROM.other for values with (modulus 1, remainder 0)`,
      healing,
    );
    await trial.run('insert into FROM.other values (1, 1)');
    await trial.catchUp(source);
    await trial.run('alter table FROM.other rename to items');
    await source.readUntil(() => itemsOf(source).length === 1);
    await trial.settle(source);

    await trial.run('insert into FROM.items values (2, 2)');
    await trial.catchUp(source);

    deepStrictEqual(source.records.findLast(({ topic }) => topic.endsWith('.items'))?.key, { id: 2 });
  },

  'heals: a new table waits for its own writers, and for no other transaction or table': async (trial) => {
    const source = await trial.withMarks('');
    const address = { host: '127.0.0.1', port: trial.server.process.port, user: 'postgres' };
    const foreign = new pg.Client({ ...address, database: 'template1' });
    await using writer = await trial.server.session();
    await foreign.connect();
    try {
      await foreign.query('begin; select txid_current()');
      await trial.run(`${items(trial, 1)}; ${items(trial, 1, 'FROM.later')}; create table FROM.keyless (id int)`);
      await writer.server.run(`begin; insert into ${trial.from}.items values (2, 2)`);
      await source.readUntil(() => source.records.some(({ topic }) => topic.endsWith('.later')));
      await untilWarned(source, /keyless has no primary key/);
      await trial.catchUp(source);
      strictEqual(itemsOf(source).length, 0);

      await writer.server.run('commit');
      await source.readUntil(() => itemsOf(source).length === 2);
      await source.stop();
      await trial.run(items(trial, 1, 'FROM.last'));
      await source.start();
      await source.readUntil(() => source.records.some(({ topic }) => topic.endsWith('.last')));
    } finally {
      await foreign.end();
    }
  },
};
