/** What joins and automatic copies must not do: delete unasked, publish too much, repeat, hold other tables up, or lose rows in a crash. */
import { deepStrictEqual, doesNotMatch, match, ok, strictEqual } from 'node:assert';
import { configOf, createPluginContext, type SourceConnector, SourceHarness } from '@ottla/connect';
import { createConnection } from 'mysql2/promise';
import { hangMs } from '../../support/wait.ts';
import { expectNamed, findingsOf, itemsOf } from './advice.ts';
import { expectHealed, items, readerOf, untilWarned } from './healing-cases.ts';
import { type Cases, healing, sourceNamed, type Trial } from './trial.ts';

function moveIn(trial: Trial): Promise<unknown> {
  return trial.run(`alter table TO.items ${trial.server.isPostgres ? 'set schema FROM' : 'rename to FROM.items'}`);
}

/** Until the goal, each task commits one batch with progress, loses the next batch, and ends. Rows change between the tasks. */
async function crashUntil(trial: Trial, source: SourceHarness, isDone: () => boolean): Promise<void> {
  const progress = (): string =>
    JSON.stringify(
      source.positions
        .filter(({ partition }) => (partition['table'] ?? partition['recopy']) === 'items')
        .map(({ offset }) => offset),
    );
  for (let round = 1; !isDone(); round++) {
    ok(round < 20, 'the copy ends');
    const before = progress();
    await source.readUntil(() => progress() !== before);
    await source.poll();
    await source.stop();
    await trial.run(
      `update FROM.items set id = -id where id = ${41 - round}; delete from FROM.items where id = ${round}`,
    );
    await source.start();
  }
}

export const copyCases: Cases = {
  'copies: a join and an automatic copy survive a crash after each step': async (trial) => {
    const source = await trial.withMarks(items(trial, 40, 'TO.items'), { ...healing, 'max.batch.size': '16' });
    const has = (field: string): boolean =>
      source.positions.some(({ partition, offset }) => partition[field] === 'items' && offset?.['copied'] !== true);
    await moveIn(trial);
    await crashUntil(trial, source, () => itemsOf(source).length > 0 && !has('table') && !has('recopy'));
    await trial.settle(source);
    const sink = await trial.sink();
    await trial.deliver(source, sink);
    await trial.expectEqual('items');

    await trial.run(`create table TO.kept as select * from FROM.items where id not in (20, 21); truncate table FROM.items;
      insert into FROM.items select * from TO.kept; alter table FROM.items add state int not null default 7`);
    await source.readUntil(() => has('recopy'));
    await crashUntil(trial, source, () => !has('recopy'));

    await trial.settle(source);
    await trial.deliver(source, sink);
    await trial.expectEqual('items');
    deepStrictEqual(source.warnings, []);
  },

  'copies: an emptied table with another key loses its old keys only by force': async (trial) => {
    const source = await trial.withMarks(items(trial, 100), healing);
    const tombstones = (): number => source.records.filter(({ value }) => value === null).length;
    await trial.run('truncate table FROM.items; alter table FROM.items rename column id to code');
    await trial.settle(source);

    strictEqual(tombstones(), 0);
    match(source.warnings.join(), /--force/);
    await source.snapshot('items', { force: true });
    deepStrictEqual([tombstones(), source.warnings], [100, []]);
  },

  'copies: a table that joins in chunks leaves the keys of another writer': async (trial) => {
    const config = { ...healing, 'snapshot.auto.rows.per.second': '1000000' };
    const source = await trial.withMarks(items(trial, 10_001, 'TO.items'), config);
    const deletes = (): number => itemsOf(source).filter(({ op }) => op === 'd').length;
    source.records.push({ topic: `db.${trial.from}.items`, key: { id: 0 }, value: { id: 0 } });
    await moveIn(trial);
    await source.readUntil(10_000);
    await trial.settle(source);
    await trial.run('alter table FROM.items add state int not null default 7');
    await trial.settle(source);

    strictEqual(deletes(), 0);
    match(source.warnings.join(), /lacks 1 key/);
    await source.snapshot('items', { force: true });
    deepStrictEqual([deletes(), source.warnings], [1, []]);
  },

  'copies: rows whose delete events are on their way have not vanished': async (trial) => {
    const source = await trial.withMarks(items(trial, 100), healing);
    await trial.run('alter table FROM.items add state int not null default 7');
    await untilWarned(source, /is being copied/);

    await trial.run('delete from FROM.items');
    for (let uncommitted = 0; uncommitted < 100; uncommitted++) await source.poll();
    await trial.settle(source);

    deepStrictEqual(source.warnings, []);
  },

  'copies: a large outbox joins with each message once': async (trial) => {
    await trial.run(`create table FROM.marks (id int primary key); ${items(trial, 10_001, 'TO.items')}`);
    const plugin = sourceNamed(trial.server.sourceName);
    const start: SourceConnector['start'] = (config, context) => plugin.start(config, { ...context, isOutbox: true });
    const config = { ...trial.server.source(trial.from), 'heartbeat.interval.ms': '0' };
    const source = new SourceHarness({ ...plugin, start }, config, { connector: trial.from });
    await using _ = { [Symbol.asyncDispose]: () => source.stop() };
    await source.start();
    await trial.catchUp(source);

    await moveIn(trial);
    await source.readUntil(() => itemsOf(source).length > 0);
    await trial.run('insert into FROM.items values (20000, 0)');
    await trial.settle(source);

    strictEqual(itemsOf(source).length, 10_002);
  },
};

export const postgresCopyCases: Cases = {
  'copies: a table that leaves the publication during a copy does not show what that had left out': async (trial) => {
    const source = await trial.withMarks(
      `${items(trial, 200)}; create publication FROM for table FROM.marks, FROM.items (id) where (id <= 100)`,
      {
        ...healing,
        'publication.name': trial.from,
        'publication.autocreate.mode': 'disabled',
        'max.batch.size': '2',
        'snapshot.auto.rows.per.second': '20',
      },
    );
    const hasLeaked = (): boolean => itemsOf(source).some(({ after }) => after !== null && 'n' in after);
    await trial.run('alter table FROM.items add state int default 1');
    await source.readUntil(() => itemsOf(source).length > 100);

    await trial.run('alter publication FROM drop table FROM.items');
    await source.readUntil(() => hasLeaked() || /waits.*not in the publication/.test(source.warnings.join()));

    ok(!hasLeaked(), 'the column n is not published');
    strictEqual((await source.snapshot('items')).state, 'refused');
  },

  'copies: a key that the log does not mark causes no copy after each ANALYZE': async (trial) => {
    const source = await trial.withMarks(
      `create table FROM.items (id int primary key deferrable); create table FROM.wide (id int, n int, primary key (id) include (n))`,
      await readerOf(trial),
    );
    await trial.run('analyze FROM.items; insert into FROM.items values (1); insert into FROM.wide values (1, 1)');
    await trial.settle(source);

    doesNotMatch(source.warnings.join(), /another key,/);
    deepStrictEqual(source.records.find(({ topic }) => topic.endsWith('.items'))?.key, { id: 1 });
  },

  'copies: a generated column that becomes an ordinary one is named, unless the log had it': async (trial) => {
    const source = await trial.withMarks(
      `${items(trial, 2)}; alter table FROM.items add twice int generated always as (2 * n) stored`,
    );
    await trial.run('alter table FROM.items alter twice drop expression');
    await trial.settle(source);

    if (await trial.logsStoredColumns()) {
      deepStrictEqual(source.warnings, []);
      return expectHealed(trial, source);
    }
    match(source.warnings.join(), /column twice with a value/);
    await source.stop();
    await source.start();
    await expectNamed(trial, source, /column twice with a value/);
  },

  'copies: polling remembers that it has passed hidden rows': async (trial) => {
    await readerOf(trial);
    await trial.run(
      `${items(trial, 2)}; alter table FROM.items enable row level security; create policy few on FROM.items using (id = 2)`,
    );
    const config = {
      ...trial.server.url(''),
      'connection.user': trial.from,
      mode: 'incrementing',
      'poll.interval.ms': '10',
      'table.include.list': `${trial.from}.items`,
    };
    const plugin = sourceNamed('sql-source');
    match(
      JSON.stringify(await plugin.check?.(configOf(plugin, config), createPluginContext())),
      /"warning","message":"Row security/,
    );
    const source = trial.sourceOf('sql-source', config);
    await source.start();
    await source.readUntil(1);

    await source.stop();
    await trial.run('alter role FROM bypassrls; insert into FROM.items values (3, 3)');
    await source.start();
    await source.readUntil(2);

    match(source.warnings.join(), /may lack.*offsets/);
    deepStrictEqual(
      source.positions.map(({ offset }) => offset?.['warning']),
      source.warnings,
    );
    const reset = trial.sourceOf('sql-source', config);
    await reset.start();
    await reset.readUntil(3);
    deepStrictEqual(reset.warnings, []);
  },
};

export const mysqlCopyCases: Cases = {
  'copies: a table that a restore has locked holds no other up': async (trial) => {
    const source = await trial.withMarks(items(trial, 2), healing);
    const { port } = trial.server.process;
    const restore = await createConnection({
      connectTimeout: hangMs,
      host: '127.0.0.1',
      port,
      user: 'root',
      database: trial.from,
      multipleStatements: true,
    });
    try {
      await restore.query(`alter table items add state int not null default 7; create table fresh (id int primary key);
        lock tables items write, fresh write; insert into fresh values (1)`);
      await untilWarned(source, /is being copied/);
      for (let round = 0; round < 3; round++) await trial.catchUp(source);
    } finally {
      await restore.end();
    }

    await expectHealed(trial, source);
  },

  'copies: columns that the user may not read are named': async (trial) => {
    await trial.run(`${items(trial, 1)}; create user FROM@'127.0.0.1'; grant select (id) on FROM.items to FROM@'127.0.0.1';
      grant replication slave, replication client on *.* to FROM@'127.0.0.1'`);

    match(await findingsOf(trial, { 'database.user': trial.from }), /only some columns of .*items/);
    await trial.run(`grant select on FROM.items to FROM@'127.0.0.1'`);
    strictEqual(await findingsOf(trial, { 'database.user': trial.from }), '');
  },

  'copies: rarer statements that change rows without events are followed by a copy': async (trial) => {
    const source = await trial.withMarks(
      `${items(trial, 3)}; alter table FROM.items partition by list (id) (partition p values in (1, 2, 3))`,
      healing,
    );
    const sink = await trial.sink();
    const missed: string[] = [];
    for (const statement of [
      'alter table FROM.items reorganize partition p into (partition q values in (1, 2))',
      `alter table FROM.items ${trial.server.system === 'mariadb' ? 'wait 5 add column' : 'add'} period int default 1`,
      'set explicit_defaults_for_timestamp = off; alter table FROM.items add seen timestamp',
      `alter table FROM.items add label varchar(9) as (concat('a', n)) stored`,
      `alter table FROM.items modify label varchar(9) as (concat('b', n)) stored`,
    ]) {
      const before = itemsOf(source).length;
      await trial.run(statement);
      await trial.settle(source);
      if (itemsOf(source).length === before) missed.push(statement);
    }

    deepStrictEqual(missed, []);
    await trial.deliver(source, sink);
    const rowsOf = (schema: string): Promise<unknown> =>
      trial.run(`select id, period, label from ${schema}.items order by 1`);
    deepStrictEqual(await rowsOf('TO'), await rowsOf('FROM'));
  },

  'copies: a statement in the log causes a copy of the table that it fills, and of none that it reads': async (
    trial,
  ) => {
    const source = await trial.withMarks(`${items(trial, 2)}; create table TO.sums (n int)`, healing);
    await trial.run(`set binlog_format = 'STATEMENT'; replace into TO.sums select count(*) from FROM.items;
      create table FROM.filled (primary key (id)) select * from FROM.items; set binlog_format = 'ROW'`);
    await trial.settle(source);

    strictEqual(itemsOf(source).length, 2);
    await source.readUntil(() => source.records.some(({ topic }) => topic.endsWith('.filled')));
  },
};
