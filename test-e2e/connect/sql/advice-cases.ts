/** What `check` and the tasks say about catalogs, names and rights. Each case follows the advice. */
import { deepStrictEqual, doesNotMatch, match, rejects, strictEqual } from 'node:assert';
import { createHash } from 'node:crypto';
import { configOf, createPluginContext } from '@ottla/connect';
import { expectNamed, findingsOf, follow, itemsOf } from './advice.ts';
import { type Cases, sqlSink } from './trial.ts';

const filled = 'create table FROM.items (id int primary key); insert into FROM.items values (1), (2)';

export const adviceCases: Cases = {
  'advice: a first snapshot deletes no key of another writer, and names those that the table lacks': async (trial) => {
    const other = await trial.withMarks(filled);
    await other.stop();
    await trial.run('delete from FROM.items where id = 2');
    const source = trial.source(trial.server.isPostgres ? { 'slot.name': `${trial.from}_second` } : {});
    source.records.push(...other.records);
    await source.start();
    await trial.catchUp(source);

    deepStrictEqual(
      itemsOf(source).map(({ op }) => op),
      ['r', 'r', 'r'],
    );
    await expectNamed(trial, source, /items lacks 1 key that its topic had/);
  },

  'advice: a source that has run refuses two tables with one topic, and names the rows that a new topic lacks': async (
    trial,
  ) => {
    for (const name of ['a b', 'a+b'].map((one) => `FROM.${trial.server.quote(one)}`))
      await trial.run(`create table ${name} (id int primary key); insert into ${name} values (1)`);
    const config: Record<string, string> = {
      ...trial.server.source(trial.from),
      'topic.name.adjustment.mode': 'unicode',
      'snapshot.auto': 'false',
    };
    const source = trial.sourceOf(trial.server.sourceName, config);
    await trial.run('create table FROM.marks (id int primary key)');
    await source.start();
    await trial.catchUp(source);
    await source.stop();
    config['topic.name.adjustment.mode'] = 'underscore';

    await rejects(source.start(), /have the same topic/);

    await trial.run(`drop table FROM.${trial.server.quote('a+b')}`);
    await source.start();
    await trial.catchUp(source);
    match(
      source.warnings.join('\n'),
      /a b has the new topic .*a_b, which lacks its older rows\. Run: ottla connect snapshot/,
    );
  },

  'advice: two topics with one table are refused, unless both were written before': async (trial) => {
    const records = ['a.b', 'a_b'].map((topic, id) => ({ topic, key: { id }, value: { id } }));
    const sink = await trial.sink(trial.sinkConfig('${topic}'));
    sink.append(records);
    await rejects(
      sink.deliver(),
      /The topics a\.b and a_b have the same table, .* Rename a_b with the transform regex-router/,
    );
    await sink.crash();
    const config = { ...trial.sinkConfig('a_b') };
    const merging = await trial.sink(config);
    merging.append(records);
    await merging.deliver();
    await merging.stop();
    config['table.name.format'] = `${trial.to}.\${topic}`;
    await merging.start();
    merging.append(records.map(({ topic }, id) => ({ topic, key: { id: id + 2 }, value: { id: id + 2 } })));
    await merging.deliver();
    await merging.flush();

    strictEqual((await trial.run('select id from TO.a_b')).length, 4);
  },

  'advice: a second topic for a table stays refused after a restart': async (trial) => {
    const sink = await trial.sink(trial.sinkConfig('${topic}'));
    sink.append([{ topic: 'a.b', key: { id: 1 }, value: { id: 1, n: 1 } }]);
    await sink.deliver();
    await sink.stop();
    await sink.start();

    sink.append([{ topic: 'a_b', key: { id: 1 }, value: { id: 1, n: 2 } }]);

    await rejects(sink.deliver(), /Rename a_b with the transform regex-router, to another name or to a\.b/);
    deepStrictEqual(
      (await trial.run('select n from TO.a_b')).map(({ n }) => Number(n)),
      [1],
    );
  },

  'advice: a tolerant sink skips a row that a foreign key refuses': async (trial) => {
    const source =
      await trial.withMarks(`${filled}; create table TO.parent (id int primary key); insert into TO.parent values (1);
      create table TO.items (id int primary key, foreign key (id) references TO.parent (id))`);
    const sink = await trial.sink(trial.sinkConfig(), true);
    await trial.deliver(source, sink);

    deepStrictEqual(await trial.run('select id from TO.items'), [{ id: 1 }]);
    match(String(sink.rejected.map(({ error }) => error)), /Set foreign\.keys to ignore/);
  },

  'advice: polling by a date reads only past days, with a warning unless the delay has that effect': async (trial) => {
    await trial.run(`create table FROM.items (id int primary key, day date);
      insert into FROM.items values (1, '2020-01-01'), (2, current_date)`);
    const read = async (delay: string, count: number): Promise<unknown> => {
      const source = trial.sourceOf('sql-source', {
        ...{ ...trial.server.url(trial.from), 'table.include.list': `${trial.from}.items`, 'poll.interval.ms': '1' },
        ...{ mode: 'timestamp', 'timestamp.column.name': 'day', 'timestamp.delay.interval.ms': delay },
      });
      await source.start();
      return [(await source.readUntil(count)).length, /has only days.* to 1d/.test(source.warnings.join())];
    };

    deepStrictEqual(
      [await read('0', 1), await read('1d', 1)],
      [
        [1, true],
        [1, false],
      ],
    );
  },

  'advice: a snapshot waits for the backlog of the log, whose events would undo it': async (trial) => {
    const source = await trial.withMarks(filled, { 'max.batch.size': '1' });
    await source.stop();
    const updates = Array.from(
      { length: 40 },
      (_, index) => `update FROM.items set id = ${index + 3} where id = ${index + 2}`,
    );
    await trial.run(`alter table FROM.items add n int; ${updates.join(';')}`);
    await trial.run('update FROM.items set n = 1');
    await trial.run('alter table FROM.items drop n; alter table FROM.items add n int default 7');
    await source.start();
    await source.snapshot('items');
    await trial.catchUp(source);
    await trial.deliver(source, await trial.sink());

    await trial.expectEqual('items');
    deepStrictEqual(source.warnings, []);
  },

  'advice: a snapshot under writes deletes no row that exists, and cuts chunks of large rows': async (trial) => {
    const source = await trial.withMarks(
      `create table FROM.items (id int primary key, text ${trial.server.isPostgres ? 'text' : 'longtext'});
      insert into FROM.items select n, repeat('x', case when n > 296 then 900000 else 1 end) from ${trial.server.numbers(1, 300)}`,
      { 'max.batch.size': '16' },
    );
    const writes = { count: 0, isOver: false };
    const writing = (async () => {
      for (; !writes.isOver; writes.count++) {
        const id = 1 + ((writes.count * 37) % 296);
        await trial.run(`delete from FROM.items where id = ${id}`);
        await trial.run(`insert into FROM.items values (${id}, '${writes.count}')`);
      }
    })();
    const { state } = await source.snapshot('items').finally(() => Object.assign(writes, { isOver: true }));
    await writing;
    await trial.catchUp(source);
    await trial.deliver(source, await trial.sink());

    deepStrictEqual(
      [state, itemsOf(source).filter(({ op, after }) => op === 'r' && Number(after?.['id']) > 296).length],
      ['done', 8],
    );
    await trial.expectEqual('items');
  },

  'advice: a column that comes back, or becomes text, is named': async (trial) => {
    const source = await trial.withMarks(
      'create table FROM.items (id int primary key, n int); insert into FROM.items values (1, 5)',
    );
    const sink = await trial.sink();
    await trial.run('alter table FROM.items drop n');
    await trial.catchUp(source);
    await source.stop();
    await source.start();
    await trial.catchUp(source);
    await trial.run('alter table FROM.items add n int');
    await expectNamed(trial, source, /dropped and added again/, sink);
    await trial.run(`alter table FROM.items ${trial.server.isPostgres ? 'alter n type' : 'modify n'} text`);
    await expectNamed(trial, source, /converted/, sink);
  },

  'advice: a view and a table without a key are named': async (trial) => {
    await trial.run(`create table FROM.items (id int not null); create view FROM.shown as select * from FROM.items
      ${trial.server.isPostgres ? '; alter table FROM.items replica identity full' : ''}`);
    const named = { 'table.include.list': `${trial.from}.items,${trial.from}.shown` };

    doesNotMatch(await findingsOf(trial), /view/);
    match(await findingsOf(trial, named), /items has no key.*shown is a view/s);
    match(await findingsOf(trial, { 'message.key.columns': '.*items:id' }), /^warning: .* have no unique index/);
    await trial.run('alter table FROM.items add unique (id)');
    strictEqual(await findingsOf(trial, { 'message.key.columns': '.*items:id' }), '');
    match(await findingsOf(trial, { 'column.mask.with.3.chars': 'items.id' }), /mask for items\.id matches no column/);
    match(await findingsOf(trial, { 'column.exclude.list': 'id' }), /No column matches id in column\.exclude\.list/);
    doesNotMatch(await findingsOf(trial, { 'column.exclude.list': `${trial.from}.items.id` }), /No column/);
  },

  'a hash is the same in the snapshot and in the log, and as long as its column': async (trial) => {
    const row = (id: number): string => `insert into FROM.items values (${id}, 'ü', 'ü', null)`;
    const source = await trial.withMarks(
      `create table FROM.items (id int primary key, a varchar(12), b text, c text); ${row(1)}`,
      {
        'column.truncate.to.100.chars': '.*\\.items\\.b',
        'column.mask.hash.v2.SHA-256.with.salt.pep.per': '.*\\.items\\.[abc]',
      },
    );
    await trial.run(row(2));
    await trial.catchUp(source);

    const hash = createHash('sha256').update('pep.perü').digest('hex');
    deepStrictEqual(
      itemsOf(source).map(({ after }) => after),
      [1, 2].map((id) => ({ id, a: hash.slice(0, 12), b: hash, c: null })),
    );
  },
};

export const postgresAdviceCases: Cases = {
  'advice: an unlogged partition is refused until it is logged': async (trial) => {
    await trial.run(`create table FROM.items (id int primary key) partition by range (id);
      create unlogged table FROM.part partition of FROM.items default`);

    await rejects(trial.source().start(), /part of .*items is unlogged/);

    await trial.run('alter table FROM.part set logged');
    await trial.source().start();
  },

  'advice: a running source stops when a published table gets an unlogged partition': async (trial) => {
    const source = await trial.withMarks('create table FROM.items (id int primary key) partition by range (id)');
    await trial.run('create unlogged table FROM.part partition of FROM.items default');

    await rejects(
      source.readUntil(() => false),
      /part of .*items is unlogged/,
    );
    await source.stop();
    await rejects(source.start(), /part of .*items is unlogged/);

    await trial.run('alter table FROM.part set logged');
    await source.start();
  },

  'advice: kinds of tables and types that the source does not know are named': async (trial) => {
    await trial.run(`create type FROM.pair as (span interval, other regclass[]); create domain FROM.spans as interval[];
      create table FROM.items (id int primary key, pair FROM.pair, spans FROM.spans, picture oid, fine tstzrange[]);
      create materialized view FROM.summary as select 1`);
    const found = (await findingsOf(trial)).split('\n').map((line) => line.replace(/^.*?\./, '').slice(0, 40));

    deepStrictEqual(found, [
      'summary is a materialized view, which th',
      'items.pair has the type regclass, which ',
      'items.spans becomes microseconds, with 3',
      'items.picture is published as a number. ',
    ]);
    const heeded = {
      'table.exclude.list': '.*summary',
      'interval.handling.mode': 'string',
      'column.exclude.list': '.*(pair|picture)',
    };
    strictEqual(await findingsOf(trial, heeded), '');
  },

  'advice: a user without rights gets each grant that the source and the sink need': async (trial) => {
    const user = `${trial.from}_user`;
    await trial.run(`create role ${user} login; grant all on schema FROM, TO to ${user}; ${filled};
      alter table FROM.items enable row level security, force row level security, owner to ${user}; revoke select on FROM.items from ${user}`);
    const config = { 'database.user': user };
    match(await findingsOf(trial, config), /REPLICATION.*GRANT CREATE.*GRANT SELECT.*BYPASSRLS/s);
    await follow(trial, await findingsOf(trial, config));
    const source = trial.source(config);
    await source.start();
    await source.readUntil(2);
    const ofSink = {
      ...trial.sinkConfig(),
      'connection.user': user,
      'offsets.table': `${trial.to}.offsets`,
      'foreign.keys': 'ignore',
    };
    const refusal =
      (await sqlSink.check?.(configOf(sqlSink, ofSink), createPluginContext()).then(() => '', String)) ?? '';
    match(refusal, /GRANT SET ON PARAMETER/);
    await follow(trial, refusal);
    await trial.deliver(source, await trial.sink(ofSink));

    await trial.expectEqual('items');
  },

  'advice: a table that is dropped and created again under a publication of all tables is named': async (trial) => {
    const config = { 'publication.autocreate.mode': 'disabled', 'publication.name': trial.from };
    await trial.run('create publication FROM for all tables');
    try {
      const source = await trial.withMarks(filled, config);
      await trial.run(
        'drop table FROM.items; create table FROM.items (id int primary key); insert into FROM.items values (3)',
      );
      await expectNamed(trial, source, /was dropped and created again/);
      await trial.run('drop table FROM.items');
      await source.readUntil(() => /items was dropped or renamed/.test(source.warnings.join()));
    } finally {
      await trial.run('drop publication FROM');
    }
  },

  'advice: a publication of partitions, and a deferrable key': async (trial) => {
    await trial.run(`create table FROM.items (id int, constraint key primary key (id) deferrable) partition by list (id);
      create table FROM.part partition of FROM.items default; alter table FROM.items replica identity full;
      alter table FROM.part replica identity full; create publication FROM for table FROM.items`);
    const config = { 'publication.name': trial.from };
    match(await findingsOf(trial, config), /publish_via_partition_root.*error: .*Make the key NOT DEFERRABLE/s);
    await follow(trial, await findingsOf(trial, config));
    await trial.run('alter table FROM.items drop constraint key, add primary key (id) not deferrable');
    const source = await trial.withMarks('', config);
    await trial.run('insert into FROM.items values (1)');
    await trial.catchUp(source);

    deepStrictEqual([source.warnings, itemsOf(source).length], [[], 1]);
  },

  'advice: changes while a partition was detached, or the table was out of the publication, are named': async (
    trial,
  ) => {
    const source = await trial.withMarks(`create table FROM.items (id int primary key) partition by list (id);
      create table FROM.part partition of FROM.items default; insert into FROM.items values (1), (2)`);
    const sink = await trial.sink();
    await trial.run(`alter table FROM.items detach partition FROM.part; delete from FROM.part where id = 1;
      alter table FROM.items attach partition FROM.part default`);
    await expectNamed(trial, source, /was detached for a while/, sink);
    await trial.run(`alter publication ottla_${trial.from} drop table FROM.items; delete from FROM.items;
      alter publication ottla_${trial.from} add table FROM.items`);
    await expectNamed(trial, source, /was out of the publication/, sink);
  },
};

export const mysqlAdviceCases: Cases = {
  'advice: a table that is versioned by transaction ids is refused until it is excluded': async (trial) => {
    if (trial.server.system !== 'mariadb') return;
    await trial.run(`create table FROM.others (id int primary key); create table FROM.items (id int primary key,
      since bigint unsigned generated always as row start, till bigint unsigned generated always as row end,
      period for system_time (since, till)) with system versioning`);

    await rejects(trial.source().start(), /versioned by transaction ids/);

    await trial.source({ 'table.exclude.list': '.*items' }).start();
  },

  'changes from before DROP SYSTEM VERSIONING have no rows of the history': async (trial) => {
    if (trial.server.system !== 'mariadb') return;
    const source = await trial.withMarks(
      'create table FROM.items (id int primary key, n int) with system versioning; insert into FROM.items values (1, 1)',
    );
    await source.stop();
    await trial.run('update FROM.items set n = 2; alter table FROM.items drop system versioning');
    await source.start();
    await trial.catchUp(source);

    deepStrictEqual(
      itemsOf(source).map(({ op, after }) => [op, after]),
      [
        ['r', { id: 1, n: 1 }],
        ['u', { id: 1, n: 2 }],
      ],
    );
  },

  'advice: a generated column arrives, or is named where the server does not log it': async (trial) => {
    const source = await trial.withMarks(
      'create table FROM.items (id int primary key, a int as (n * 2) stored, b int as (n * 3) virtual, n int)',
    );
    const writes = 'insert into FROM.items (id, n) values (1, 1), (2, 2); update FROM.items set n = 5 where id = 1';
    await trial.run(`${writes}; delete from FROM.items where id = 2`);
    await trial.catchUp(source);
    const rowsOf = (harness: typeof source): unknown[] => itemsOf(harness).map(({ after }) => after);
    const isLogged = itemsOf(source).every(
      ({ after }) => after === null || (after['a'] !== null && after['b'] !== null),
    );
    if (isLogged) {
      deepStrictEqual(rowsOf(source).slice(2), [{ id: 1, a: 10, b: 15, n: 5 }, null]);
      return;
    }
    match(await findingsOf(trial), /items\.a is generated, .* add it to column\.exclude\.list/);
    match(source.warnings.join(), /items has got values in the generated column/);
    await source.stop();

    const config = { 'column.exclude.list': `${trial.from}.items.[ab]` };
    strictEqual(await findingsOf(trial, config), '');
    const narrow = trial.source(config);
    await narrow.start();
    await trial.catchUp(narrow);
    await trial.run('update FROM.items set n = 6');
    await trial.catchUp(narrow);
    deepStrictEqual([rowsOf(narrow).at(-1), narrow.warnings], [{ id: 1, n: 6 }, []]);
  },

  'advice: a column that becomes text is named also in a table that is younger than the task': async (trial) => {
    const source = await trial.withMarks('select 1');
    await trial.run(`create table FROM.items (id int primary key, day date); insert into FROM.items values (1, '2026-12-26');
      alter table FROM.items modify day varchar(20)`);
    await trial.run('create table TO.items (id int primary key, day varchar(20))');

    await expectNamed(trial, source, /converted/);
  },

  'advice: engines and types that the source does not know are named': async (trial) => {
    await trial.run(
      'create table FROM.items (id int primary key, place point); create table FROM.cache (id int primary key) engine memory',
    );

    match(await findingsOf(trial), /cache has the engine MEMORY.*items\.place is left out/s);
    strictEqual(await findingsOf(trial, { 'table.exclude.list': '.*cache', 'column.exclude.list': '.*place' }), '');
  },

  'advice: a time in the old format is named before it stops the source': async (trial) => {
    if (trial.server.system !== 'mariadb') return;
    await trial.run(`set global mysql56_temporal_format = off; create table FROM.items (id int primary key, at datetime(3));
      set global mysql56_temporal_format = on`);
    match(await findingsOf(trial), /items\.at has an old format/);
    await follow(trial, await findingsOf(trial));

    strictEqual(await findingsOf(trial), '');
  },

  'advice: numeric.mapping names the decimals that it leaves alone': async (trial) => {
    await trial.run(
      'create table FROM.items (id int primary key, price decimal(6,2)); insert into FROM.items values (1, 12.5)',
    );
    const read = async (mode: string): Promise<unknown> => {
      const config = { mode: 'incrementing', 'numeric.mapping': 'best_fit', 'decimal.handling.mode': mode };
      const source = trial.sourceOf('sql-source', { ...trial.server.url(trial.from), ...config });
      await source.start();
      return [(await source.readUntil(1))[0]?.value, /decimal\.handling\.mode to double/.test(source.warnings.join())];
    };

    deepStrictEqual(await read('precise'), [{ id: 1, price: '12.50' }, true]);
    deepStrictEqual(await read('double'), [{ id: 1, price: 12.5 }, false]);
  },
};
