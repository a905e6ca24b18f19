/** Schemas and statements that a log cannot carry as they are. Each is carried after all, refused or named, and the advice is followed. */

import { deepStrictEqual, doesNotMatch, match, ok, rejects, strictEqual } from 'node:assert';
import type { SourceHarness } from '@ottla/connect';
import type { MySql } from '../../support/programs/mysql.ts';
import type { Postgres } from '../../support/programs/postgres.ts';
import { until } from '../../support/wait.ts';
import { expectNamed, findingsOf, follow, itemsOf } from './advice.ts';
import { type Config, Server } from './servers.ts';
import { type Cases, Trial } from './trial.ts';

/** A source whose next start may be on another server. */
export function movedSource(trial: Trial, config: Config): { source: SourceHarness; moveTo(port: number): void } {
  const raw = { ...trial.server.source(trial.from), 'heartbeat.interval.ms': '0', ...config };
  return {
    source: trial.sourceOf(trial.server.sourceName, raw),
    moveTo: (port) => Object.assign(raw, { 'database.port': String(port) }),
  };
}

export const faultCases: Cases = {
  'fault: a column with a default is added to a filled table': async (trial) => {
    const source = await trial.withMarks(
      'create table FROM.items (id int primary key); insert into FROM.items values (1), (2)',
    );
    await trial.run('alter table FROM.items add note int; create index by_note on FROM.items (note)');
    await source.stop();
    await source.start();
    await trial.catchUp(source);
    deepStrictEqual(source.warnings, []);

    await trial.run('alter table FROM.items add active int not null default 1');
    await expectNamed(trial, source, /has got (a|the) column/);
  },

  'fault: a partition or a whole table is truncated': async (trial) => {
    const { isPostgres } = trial.server;
    const parts = isPostgres
      ? '; create table FROM.low partition of FROM.items for values from (0) to (5); create table FROM.high partition of FROM.items default'
      : '(partition low values less than (5), partition high values less than maxvalue)';
    const source = await trial.withMarks(
      `create table FROM.items (id int primary key) partition by range (id) ${parts}; insert into FROM.items values (1), (7)`,
    );
    await trial.run(isPostgres ? 'truncate FROM.low' : 'alter table FROM.items truncate partition low');
    const sink = await trial.sink();
    await expectNamed(trial, source, /partition/, sink);
    await trial.run('truncate table FROM.items; insert into FROM.items values (2)');
    await expectNamed(trial, source, /truncated/, sink);
  },

  'fault: two tables with one topic are refused, and the advice gives each its own': async (trial) => {
    const names = ['订单', '客户'].map((name) => `FROM.${trial.server.quote(name)}`);
    for (const name of names)
      await trial.run(`create table ${name} (id int primary key); insert into ${name} values (1)`);
    match(
      await findingsOf(trial),
      /error: .* have the same topic, db\.from\d+\.__\. Set topic\.name\.adjustment\.mode to unicode/,
    );
    await rejects(trial.source().start(), /the same topic/);

    const source = trial.source({ 'topic.name.adjustment.mode': 'unicode' });
    await source.start();
    await source.readUntil(2);
    await trial.deliver(source, await trial.sink());
    for (const name of ['订单', '客户']) await trial.expectEqual(name);
  },

  "fault: foreign keys in the sink's tables are named, and the advice skips no row": async (trial) => {
    const tables = (schema: string): string => `create table ${schema}.parent (id int primary key);
      create table ${schema}.child (id int primary key, parent int, foreign key (parent) references ${schema}.parent (id))`;
    const source = await trial.withMarks(
      `${tables('FROM')}; ${tables('TO')}; insert into FROM.parent values (1); insert into FROM.child values (1, 1)`,
    );
    const strict = await trial.sink();
    await rejects(trial.deliver(source, strict), /^ConnectConfigError: .* Set foreign\.keys to ignore\.$/);
    await strict.crash();
    const sink = await trial.sink({ ...trial.sinkConfig(), 'foreign.keys': 'ignore' });
    sink.append(source.records);
    await sink.deliver();
    await sink.flush();

    await trial.expectEqual('child');
  },

  'fault: polling by whole seconds misses no update, and names rows without a time': async (trial) => {
    const now = trial.server.isPostgres ? 'clock_timestamp()' : 'now()';
    await trial.run(`create table FROM.items (id int primary key, n int, changed timestamp(0) null);
      insert into FROM.items select n, 0, null from ${trial.server.numbers(1, 31)}`);
    const source = trial.sourceOf('sql-source', {
      ...{ ...trial.server.url(trial.from), 'table.include.list': `${trial.from}.items`, 'poll.interval.ms': '1' },
      ...{ mode: 'timestamp', 'timestamp.column.name': 'changed' },
    });
    await source.start();
    for (let id = 30; id > 0; id--) {
      await trial.run(`update FROM.items set n = 1, changed = ${now} where id = ${id}`);
      await source.poll();
    }

    strictEqual((await source.readUntil(30)).length, 30);
    match(source.warnings.join(), /has rows whose changed is NULL/);
  },

  'polling a query in another time zone gives instants, which a sink in that zone writes back': async (trial) => {
    const definition = `items (id int primary key, price numeric(6,2), at ${trial.server.isPostgres ? 'timestamp' : 'datetime'}(3))`;
    await trial.run(`create table FROM.${definition}; create table TO.${definition};
      insert into FROM.items values (1, 12.5, '2020-07-01 12:00:00'), (2, 0, '2020-01-01 12:00:00')`);
    const zone = { 'db.timezone': 'Europe/Berlin' };
    const source = trial.sourceOf('sql-source', {
      ...{
        ...trial.server.url(trial.from),
        ...zone,
        query: `select * from ${trial.from}.items where id > 0;`,
        'topic.prefix': 'items',
      },
      ...{
        mode: 'timestamp+incrementing',
        'timestamp.column.name': 'at',
        'incrementing.column.name': 'id',
        'numeric.mapping': 'best_fit',
      },
    });
    await source.start();
    const [winter, summer] = await source.readUntil(2);
    await trial.deliver(source, await trial.sink({ ...trial.sinkConfig('items'), ...zone }));

    deepStrictEqual(summer?.value, {
      id: 1,
      price: trial.server.isPostgres ? 12.5 : '12.50',
      at: BigInt(Date.UTC(2020, 6, 1, 10)),
    });
    strictEqual(winter?.topic, 'items');
    await trial.expectEqual('items');
  },

  'keys, masks and readable times of choice are the same in the snapshot and in the log': async (trial) => {
    const time = trial.server.isPostgres ? 'timestamp' : 'datetime';
    const row = (id: number): string =>
      `(${id}, 'u${id}', '4111', 'a long note', 12.50, '2026-12-26', '2026-12-26 10:00:00.25')`;
    await trial.run(`create table FROM.items (id int primary key, code varchar(9), card text, note text, price decimal(6,2), day date, at ${time}(3));
      create table TO.items (id int, code varchar(9) primary key, card text, note text, price decimal(6,2), day date, at ${time}(3))`);
    const config = {
      ...{
        'message.key.columns': '.*\\.items:code',
        'column.mask.with.3.chars': '.*\\.card',
        'column.truncate.to.6.chars': '.*\\.note',
      },
      ...{ 'decimal.handling.mode': 'string', 'time.precision.mode': 'isostring' },
    };
    await follow(trial, await findingsOf(trial, config));
    const source = await trial.withMarks(`insert into FROM.items values ${row(1)}`, config);
    await trial.run(`insert into FROM.items values ${row(2)}; update FROM.items set code = 'new' where id = 1`);
    await trial.catchUp(source);
    await trial.deliver(source, await trial.sink());

    const shown = { card: '***', note: 'a long', price: '12.50', day: '2026-12-26Z', at: '2026-12-26T10:00:00.25Z' };
    deepStrictEqual(
      itemsOf(source)
        .slice(0, 2)
        .map(({ after }) => after),
      [1, 2].map((id) => ({ id, code: `u${id}`, ...shown })),
    );
    deepStrictEqual(await trial.run("select code from TO.items where day = '2026-12-26' order by 1"), [
      { code: 'new' },
      { code: 'u2' },
    ]);
    match(
      await findingsOf(trial, { 'column.mask.with.3.chars': '.*\\.items\\.id' }),
      /error: .*items\.id cannot be masked/,
    );
  },
};

export const postgresFaultCases: Cases = {
  'fault: the advice for a partitioned table without a key leaves the application working': async (trial) => {
    await trial.run(`create table FROM.items (id int, n int) partition by list (id);
      create table FROM.part partition of FROM.items default; insert into FROM.items values (1, 1)`);
    await follow(trial, await findingsOf(trial));
    const source = await trial.withMarks('');
    await trial.run('update FROM.items set n = 2; delete from FROM.items');
    await trial.catchUp(source);
    deepStrictEqual(
      itemsOf(source).map(({ op }) => op),
      ['r', 'u', 'd'],
    );

    await trial.run('create table FROM.later partition of FROM.items for values in (2)');
    await source.readUntil(() => source.warnings.some((one) => /later .* has no replica identity/.test(one)));
  },

  'fault: a partition that logs only its key keeps its large values': async (trial) => {
    const source =
      await trial.withMarks(`create table FROM.items (id int primary key, n int, text text) partition by list (id);
      create table FROM.part partition of FROM.items default; alter table FROM.items replica identity full;
      insert into FROM.items select 1, 0, string_agg(md5(n::text), '') from generate_series(1, 2000) n`);
    await trial.run('update FROM.items set id = 2');
    await trial.catchUp(source);
    await trial.deliver(source, await trial.sink());

    await trial.expectEqual('items');
    match(source.warnings.join(), /part .* does not inherit REPLICA IDENTITY FULL/);
  },

  'fault: an attached partition with rows is named, and a new empty one is not': async (trial) => {
    const source = await trial.withMarks('create table FROM.items (id int primary key) partition by list (id)');
    await trial.run('create table FROM.one partition of FROM.items for values in (1)');
    await trial.run('insert into FROM.items values (1)');
    await source.stop();
    await source.start();
    deepStrictEqual(source.warnings, []);

    await trial.run('create table TO.two (id int primary key); insert into TO.two values (2)');
    await trial.run('alter table FROM.items attach partition TO.two for values in (2)');
    await expectNamed(trial, source, /has gained the rows/);
  },

  'fault: generated columns and the children of a parent are named': async (trial) => {
    const kind = (await trial.logsStoredColumns()) ? 'virtual' : 'stored';
    await trial.run(`create table FROM.items (id int primary key, twice int generated always as (id * 2) ${kind});
      create table TO.child () inherits (FROM.items)`);

    match(await findingsOf(trial), /child, which inherits from .*items, are not read.*items\.twice is generated/s);
    doesNotMatch(await findingsOf(trial, { 'column.exclude.list': '.*\\.twice' }), /generated/);
  },

  'fault: a snapshot leaves out what the publication leaves out, and each omission is named': async (trial) => {
    if ((await trial.run("select 1 where current_setting('server_version_num')::int < 150000")).length > 0) return;
    await trial.run(`create table FROM.items (id int primary key, secret text); insert into FROM.items values (1, 'a'), (2, 'b');
      create publication FROM for table FROM.items (id) where (id > 1) with (publish = 'insert')`);
    const config = { 'publication.name': trial.from };
    const source = await trial.withMarks('', config);

    deepStrictEqual(
      itemsOf(source).map(({ after }) => after),
      [{ id: 2 }],
    );
    match(
      source.warnings.join(),
      /leaves out UPDATE and DELETE.*only the rows of .* with \(id > 1\).*leaves out .*items\.secret/,
    );
    await follow(trial, await findingsOf(trial, config));
    doesNotMatch(await findingsOf(trial, config), /UPDATE/);
  },

  'fault: a restored server is refused, and the new snapshot deletes the rows that it lacks': async (outer) => {
    const first = await (outer.server.process as Postgres).another();
    const trial = await Trial.begun(new Server('postgres', first));
    let restored: Postgres | undefined;
    try {
      await trial.run(
        'create table FROM.marks (id int primary key); create table FROM.items (id int primary key); insert into FROM.items values (1)',
      );
      const { source, moveTo } = movedSource(trial, {});
      await source.start();
      await trial.catchUp(source);
      await source.stop();
      await first.stop();
      restored = await first.copied();
      await first.start();
      await source.start();
      await trial.run('insert into FROM.items values (2)');
      await trial.catchUp(source);
      await source.stop();
      await restored.start();
      moveTo(restored.port);
      await rejects(source.start(), /as after a restore/);
      await restored.query(
        `insert into ${trial.from}.items values (3), (4); create table filler as select generate_series(1, 50000)`,
      );
      await restored.query(`insert into ${trial.from}.items values (5)`);
      await source.start();
      await rejects(source.readUntil(source.records.length + 1), /as after a restore.*Delete the connector's offsets/);
      await source.stop();

      const again = trial.source({ 'database.port': String(restored.port), 'snapshot.vanished.keys': 'delete' });
      again.records.push(...source.records);
      await again.start();
      await again.readUntil(() => itemsOf(again).some(({ after }) => after?.['id'] === 5));
      await trial.deliver(again, await trial.sink());
      deepStrictEqual(await trial.run('select array_agg(id order by id) ids from TO.items'), [{ ids: [1, 3, 4, 5] }]);
    } finally {
      await trial.end().finally(() => Promise.all([first.close(), restored?.close()]));
    }
  },

  'fault: rows that were deleted while the slot was lost do not survive the new snapshot': async (trial) => {
    const source = await trial.withMarks(
      'create table FROM.items (id int primary key); insert into FROM.items values (1), (2)',
      {
        'snapshot.mode': 'when_needed',
        'snapshot.vanished.keys': 'delete',
      },
    );
    await source.stop();
    await trial.until(
      'the slot is dropped',
      `select pg_drop_replication_slot(slot_name)::text from pg_replication_slots where slot_name = 'ottla_${trial.from}' and not active`,
    );
    await trial.run('delete from FROM.items where id = 1');
    await source.start();
    await trial.catchUp(source);
    await trial.deliver(source, await trial.sink());

    await trial.expectEqual('items');
  },
};

export const mysqlFaultCases: Cases = {
  'fault: text and bytes beside a spatial column, in any collation, are those of the snapshot': async (trial) => {
    const latin = trial.server.system === 'mariadb' ? 'latin1_swedish_nopad_ci' : 'latin1_german2_ci';
    const insert = (id: number): string =>
      `insert into FROM.items values (${id}, point(1, 2), 'ü', x'ff00', 'ü€', '日本', 'é', json_object('price', 9.99, 'at', timestamp '2026-01-02 03:04:05'))`;
    const source =
      await trial.withMarks(`create table FROM.items (id int primary key, place point, name varchar(9), bytes blob,
      old varchar(9) collate ${latin}, east text charset sjis, kind enum('é', 'e') charset latin1 collate latin1_bin, doc json); ${insert(1)}`);
    await trial.run(insert(2));
    await trial.catchUp(source);

    const [copied, logged] = itemsOf(source);
    deepStrictEqual({ ...logged?.after, id: 1 }, copied?.after);
    match(source.warnings.join(), /items\.place is left out/);
  },

  'fault: the columns of a table that is not captured do not matter': async (trial) => {
    const source = await trial.withMarks("create table TO.other (doc json); insert into TO.other values ('1')");
    await trial.run('insert into TO.other values (json_array(now(), curtime()))');
    await trial
      .run("create table TO.vectors (v vector(2)); insert into TO.vectors values (x'0000803f0000803f')")
      .catch(() => 'too old');

    await trial.catchUp(source);
  },

  'fault: rows that were rolled back are not published, also in a transaction that is too large to hold': async (
    trial,
  ) => {
    const source = await trial.withMarks(
      'create table FROM.items (id int primary key, text longtext); create table TO.plain (id int) engine MyISAM',
    );
    const touch =
      'create temporary table TO.scratch (id int); drop temporary table TO.scratch; insert into TO.plain values (1)';
    await trial.run(`begin; insert into FROM.items values (1, ''); ${touch}; rollback`);
    for (const [id, bytes] of [
      [10, 1],
      [20, 5_000_000],
    ] as const)
      await trial.run(`begin; insert into FROM.items values (${id}, repeat('x', ${bytes})); savepoint Here;
        insert into FROM.items values (${id + 1}, repeat('x', ${bytes})); ${touch}; rollback to here; insert into FROM.items values (${id + 2}, ''); commit`);
    await trial.catchUp(source);

    deepStrictEqual(
      itemsOf(source).map(({ after }) => after?.['id']),
      [10, 12, 20, 22],
    );
  },

  'fault: without a primary key, the snapshot and the log choose the same unique index': async (trial) => {
    const source =
      await trial.withMarks(`create table FROM.items (a int not null, b int not null, unique z (b), unique y (a));
      insert into FROM.items values (1, 1)`);
    await trial.run('insert into FROM.items values (2, 2)');
    await trial.catchUp(source);

    deepStrictEqual(
      source.records.filter(({ topic }) => topic.endsWith('items')).map(({ key }) => key),
      [{ b: 1 }, { b: 2 }],
    );
  },

  'fault: cascades are named if the server does not log them, and a snapshot repairs the topic': async (trial) => {
    const source =
      await trial.withMarks(`create table FROM.parent (id int primary key); insert into FROM.parent values (1), (2);
      create table FROM.items (id int primary key, foreign key (id) references FROM.parent (id) on delete cascade); insert into FROM.items values (1), (2)`);
    await trial.run('delete from FROM.parent where id = 1');
    await trial.catchUp(source);
    const isLogged = itemsOf(source).some(({ op }) => op === 'd');

    strictEqual(/items has ON DELETE CASCADE/.test(await findingsOf(trial)), !isLogged);
    const unaccepted = await findingsOf(trial, { 'accept.unlogged.cascades': 'false' });
    strictEqual(/^error: .*items has ON DELETE CASCADE.*accept\.unlogged\.cascades/m.test(unaccepted), !isLogged);
    strictEqual((await source.snapshot('items')).deleted, isLogged ? 0 : 1);
    await trial.deliver(source, await trial.sink());
    await trial.expectEqual('items');
  },

  'fault: a running source stops when a published table gets a cascade that the server does not log': async (trial) => {
    if (trial.server.system !== 'mariadb') return;
    const source = await trial.withMarks(
      'create table FROM.parent (id int primary key); create table FROM.items (id int primary key)',
      { 'accept.unlogged.cascades': 'false' },
    );
    await trial.run('alter table FROM.items add foreign key (id) references FROM.parent (id) on delete cascade');

    await rejects(
      source.readUntil(() => false),
      /items has ON DELETE CASCADE/,
    );
    await source.stop();
    await rejects(source.start(), /items has ON DELETE CASCADE/);
  },

  'fault: a system-versioned table has its current rows': async (trial) => {
    if (trial.server.system !== 'mariadb') return;
    const source = await trial.withMarks(`create table FROM.items (id int primary key, n int) with system versioning;
      insert into FROM.items values (1, 0), (2, 0), (3, 0)`);
    await trial.run(
      'update FROM.items set n = 1 where id < 3; delete from FROM.items where id = 2; delete history from FROM.items',
    );
    await trial.catchUp(source);
    await trial.deliver(source, await trial.sink());

    await trial.expectEqual('items');
  },

  'fault: a change that is logged as a statement is named': async (trial) => {
    const source = await trial.withMarks(
      'create table FROM.items (id int primary key); insert into FROM.items values (1), (2)',
    );
    await trial.run("set binlog_format = 'STATEMENT'; delete from FROM.items where id = 1");

    await expectNamed(trial, source, /without row events/);
  },

  'fault: an ignored database is named, and a promoted replica continues inside a transaction': async (outer) => {
    const ids = outer.server.system === 'mysql' ? ['--gtid-mode=ON', '--enforce-gtid-consistency'] : [];
    const primary = await (outer.server.process as MySql).another([...ids, '--binlog-ignore-db=ignored']);
    const ofReplica = [...ids, '--server-id=2', '--log-bin=other'];
    const replica = await primary.another([...ofReplica, '--log-slave-updates=OFF']);
    const trial = await Trial.begun(new Server(outer.server.system, primary));
    try {
      await trial.run('create schema ignored; use ignored; create table items (id int primary key)');
      match(
        await findingsOf(trial, { 'table.include.list': 'ignored.items' }),
        /error: .*not log .* ignored\. Start it without binlog_ignore_db/,
      );
      await primary.restart(ids);
      doesNotMatch(await findingsOf(trial, { 'table.include.list': 'ignored.items' }), /warning/);
      await replica.query(
        outer.server.system === 'mysql'
          ? `change replication source to source_host = '127.0.0.1', source_port = ${primary.port}, source_user = 'root', source_auto_position = 1; start replica`
          : `change master to master_host = '127.0.0.1', master_port = ${primary.port}, master_user = 'root', master_use_gtid = slave_pos; start replica`,
      );
      const atReplica = { 'database.port': String(replica.port) };
      match(await findingsOf(trial, atReplica), /error: .*is a replica .* Start it with --log-slave-updates/);
      await replica.restart([...ofReplica, '--log-slave-updates']);
      doesNotMatch(await findingsOf(trial, atReplica), /is a replica/);
      await trial.run(
        'create table FROM.items (id int primary key, text text); insert into FROM.items values (0, null)',
      );
      const { source, moveTo } = movedSource(trial, { 'max.batch.size': '10' });
      await source.start();
      await source.readUntil(1);
      await until(
        'the replica has the table',
        async () => (await replica.query(`select 1 from ${trial.from}.items`).catch(() => [])).length > 0,
        60_000,
      );
      await replica.query('stop replica');
      // This one is ahead of the replica only by the snapshot of a later table.
      const copying = movedSource(trial, { 'table.include.list': `${trial.from}.items,${trial.to}.later` });
      await copying.source.start();
      await copying.source.readUntil(1);
      await copying.source.stop();
      await trial.run('create table TO.later (id int primary key); insert into TO.later values (1)');
      await copying.source.start();
      await copying.source.readUntil(2);
      await copying.source.stop();
      copying.moveTo(replica.port);
      await rejects(copying.source.start(), /lacks transactions that were published/);
      await trial.run("insert into FROM.items values (1, '')");
      await trial.run(`insert into FROM.items select n, repeat('x', 500) from ${trial.server.numbers(2, 500)}`);
      await source.readUntil(10);
      await source.stop();
      ok(source.records.length < 500, 'the source has stopped inside the transaction');
      moveTo(replica.port);
      await rejects(
        source.start(),
        /lacks transactions that were published\. If it is a replica that is still catching up, wait/,
      );
      await replica.query('start replica');
      await until(
        'the replica has all rows',
        async () =>
          (await replica.query(`select 1 from ${trial.from}.items where id = 500`).catch(() => [])).length > 0,
        60_000,
      );
      await primary.crash();
      await replica.query(`stop replica; insert into ${trial.from}.items values (501, '')`);
      await copying.source.start();
      await copying.source.stop();
      for (const count of [300, 502]) {
        await source.start();
        await source.readUntil(count);
        await source.stop();
      }

      deepStrictEqual(
        itemsOf(source)
          .map(({ after }) => Number(after?.['id']))
          .sort((one, other) => one - other),
        Array.from({ length: 502 }, (_, id) => id),
      );
      // MySQL has tags from version 8.3 on.
      const tagged = `set gtid_next = 'AUTOMATIC:fix'; insert into ${trial.from}.items values (502, '')`;
      if (outer.server.system !== 'mysql' || (await replica.query("select 1 where version() like '8.0%'")).length > 0)
        return;
      await replica.query(tagged);
      for (const count of [503, 0]) {
        await source.start();
        await source.readUntil(count);
        match(source.warnings.join(), /tagged GTID/);
        await source.stop();
      }
    } finally {
      await trial.end().finally(() => Promise.all([primary.close(), replica.close()]));
    }
  },
};
