/** The cases for all databases. */
import { deepStrictEqual, match, ok, rejects, strictEqual } from 'node:assert';
import { type Logger, silentLogger } from '@ottla/base';
import type { SourceHarness } from '@ottla/connect';
import { Samples } from './samples.ts';
import type { Row } from './servers.ts';
import { type Cases, eventsOf } from './trial.ts';

/** Commits one batch with records, reads another one in vain, and starts again. */
async function crashAfterOneBatch(source: SourceHarness): Promise<void> {
  await source.readUntil(source.records.length + 1);
  await source.poll();
  await source.stop();
  await source.start();
}

export const commonCases: Cases = {
  'each type arrives unchanged, from the snapshot and from the log': async (trial) => {
    const samples = new Samples(trial.server, true);
    await trial.run(`${samples.create('FROM')}; ${samples.create('TO')}; ${samples.insert('FROM', 1)}`);
    const [source, sink] = [trial.source(), await trial.sink()];
    await source.start();
    await source.readUntil(3);
    await trial.run(`${samples.insert('FROM', 4)}; ${samples.update('FROM', 1)}; ${samples.update('FROM', 6)}`);
    const rows = eventsOf(await source.readUntil(8)).map(({ after }) => ({ ...after, id: 0 }));

    deepStrictEqual(rows.slice(3, 6), rows.slice(0, 3));
    await trial.deliver(source, sink);
    await trial.expectEqual('samples');
  },

  'a created table takes each type, also by the fast way for many rows': async (trial) => {
    const samples = new Samples(trial.server, false);
    const inserts = Array.from({ length: 30 }, (_, index) => samples.insert('FROM', 3 * index));
    await trial.run(`${samples.create('FROM')}; ${inserts.join(';')}`);
    const [source, sink] = [trial.source(), await trial.sink()];
    await source.start();
    await source.readUntil(90);
    await trial.deliver(source, sink);

    // The created columns have wider types. The way back shows that they lost nothing.
    const again = trial.source({ 'table.include.list': `${trial.to}.samples`, 'snapshot.mode': 'initial_only' });
    const before = await trial.server.rows(`${trial.from}.samples`);
    await source.stop();
    await trial.run('delete from FROM.samples');
    await again.start();
    await again.readUntil(90);
    const config = { ...trial.sinkConfig(), 'table.name.format': `${trial.from}.samples` };
    await trial.deliver(again, await trial.sink(config));
    deepStrictEqual(await trial.server.rows(`${trial.from}.samples`), before);
  },

  'names and values never become SQL': async (trial) => {
    const { server } = trial;
    const table = 'Odd "t`; drop table keep; -- ü.?';
    const columns = ['Key $1 ?', 'select', 'a"b`c\\', "it's", 'constructor', server.isPostgres ? '__proto__' : 'a.b'];
    const texts = ["'); drop table keep; --", '\\', '$1 ? :a', '"`', '\\.\n', '{a,"b"}'];
    const [name, [key = '', second = '']] = [`FROM.${server.quote(table)}`, columns.map((one) => server.quote(one))];
    const definitions = columns.map((one) => `${server.quote(one)} varchar(40)`).join();
    const rows = texts.map((text) => `(${columns.map(() => server.literal(text)).join()})`);
    await trial.run(
      `create table ${name} (${definitions}, primary key (${key})); insert into ${name} values ${rows.slice(0, 3).join()}`,
    );
    const names = server.isPostgres ? { 'publication.name': `it's "odd", \\too` } : {};
    const [source, sink] = [trial.source(names), await trial.sink()];
    await source.start();
    await source.readUntil(3);
    await trial.run(
      `insert into ${name} values ${rows.slice(3).join()}; update ${name} set ${second} = concat(${second}, '!')`,
    );
    await source.readUntil(12);
    await trial.deliver(source, sink);
    await trial.run(`delete from ${name} where ${key} = ${server.literal(texts[0]!)}`);
    await source.readUntil(14);
    await trial.deliver(source, sink);

    const sorted = async (schema: string) =>
      (await server.rows(`${schema}.${server.quote(table)}`)).map((row) => JSON.stringify(row)).sort();
    deepStrictEqual(await sorted(trial.to), await sorted(trial.from));
    strictEqual((await sorted(trial.to)).length, 5);
    match(source.records[0]!.topic, /^[\w.-]+$/);
  },

  'C1: restarts inside large transactions skip and repeat nothing': async (trial) => {
    await trial.run('create table FROM.items (id int primary key, text varchar(200))');
    const source = trial.source({ 'max.batch.size': '100' });
    await source.start();
    await source.poll();
    await source.commit();
    const insert = (first: number) =>
      `insert into FROM.items select n, repeat('x', 200) from ${trial.server.numbers(first, first + 2_999)}`;
    // The rows of a COPY share their LSNs.
    const copy = `copy FROM.items (id) from program 'seq 6001 9000'`;
    const slow = `begin; ${insert(1)}; select ${trial.server.isPostgres ? 'pg_sleep' : 'sleep'}(0.1); ${trial.server.isPostgres ? copy : insert(6_001)}; commit`;
    await Promise.all([trial.run(slow), trial.run(insert(3_001))]);
    for (let round = 0; round < 12 && source.records.length < 8_000; round++) await crashAfterOneBatch(source);
    const ids = eventsOf(await source.readUntil(9_000)).map(({ after }) => Number(after?.['id']));

    strictEqual(ids.length, 9_000);
    strictEqual(new Set(ids).size, 9_000);
  },

  'C4: a snapshot continues behind its last row, and the copy converges under writes': async (trial) => {
    const [big, numbers] = ['9007199254740000', trial.server.numbers(1, 3_000)];
    await trial.run(`create table FROM.items (id bigint, part varchar(9), text varchar(300), primary key (id, part));
      insert into FROM.items select ${big} + n, 'ü''', repeat('x', 300) from ${numbers};
      create table FROM.log (id int)${trial.server.isPostgres ? '; alter table FROM.log replica identity full' : ''}`);
    const [source, sink] = [trial.source({ 'max.batch.size': '100' }), await trial.sink()];
    await source.start();
    for (let round = 1; round <= 3; round++) {
      await trial.run(`update FROM.items set text = 'round ${round}' where id % 100 = ${round};
        delete from FROM.items where id % 100 = ${10 + round}; update FROM.items set id = id - 5000 where id = ${big} + 2950 + ${round};
        insert into FROM.log values (${round})`);
      await crashAfterOneBatch(source);
    }
    ok(source.records.length < 2_900, 'the restarts were inside the snapshot');
    await trial.run("insert into FROM.items values (0, 'last', '')");
    await source.readUntil(() => eventsOf(source.records.slice(-1))[0]?.after?.['part'] === 'last');
    await trial.deliver(source, sink);

    const copied = eventsOf(source.records)
      .filter(({ op }) => op === 'r')
      .map(({ after }) => String(after?.['id']));
    strictEqual(new Set(copied).size, copied.length);
    await trial.expectEqual('items');
    await trial.expectEqual('log');
  },

  'C5: a source that nobody polls stops reading a large transaction': async (trial) => {
    await trial.run('create table FROM.items (id int primary key, text text)');
    const source = trial.source({ 'max.batch.size': '100' });
    await source.start();
    await source.poll();
    await trial.run(`insert into FROM.items select n, repeat('x', 500) from ${trial.server.numbers(1, 20_000)}`);
    await source.readUntil(1);
    // The server sends until the socket is full, or has taken everything.
    const waits = trial.server.isPostgres
      ? "select 1 from pg_stat_activity where wait_event in ('WalSenderWriteData', 'WalSenderWaitForWAL', 'WalSenderWaitForWal')"
      : "select 1 from information_schema.processlist where command like 'Binlog Dump%' and state rlike 'net|client|sent all'";
    await trial.until('the server waits for the reader', waits);
    let largest = 0;
    for (let count = source.records.length; count < 20_000;) {
      const { length } = (await source.poll()).records;
      [count, largest] = [count + length, Math.max(largest, length)];
    }

    ok(largest < 1_000, `the largest batch has ${largest} records`);
  },

  'C6: changes from before and after ALTER TABLE keep their own columns': async (trial) => {
    await trial.run(
      'create table FROM.items (id int primary key, old int, late int); insert into FROM.items values (1, 1, 1)',
    );
    const warnings: string[] = [];
    const logger: Logger = { ...silentLogger, warn: (...line) => void warnings.push(JSON.stringify(line)) };
    const [source, sink] = [trial.source(), await trial.sink(trial.sinkConfig(), false, { logger })];
    await source.start();
    await source.readUntil(1);
    await source.stop();
    await trial.run('insert into FROM.items values (2, 2, null); update FROM.items set late = 2 where id = 2');
    const required = trial.server.isPostgres ? 'alter late set not null' : 'modify late int not null';
    await trial.run(`alter table FROM.items drop column old, add column added text, ${required}`);
    await trial.run("insert into FROM.items values (3, 3, 'new')");
    await source.start();
    const rows = eventsOf(await source.readUntil(4)).map(({ after }) => after);
    await trial.deliver(source, sink);

    deepStrictEqual(rows.slice(1), [
      { id: 2, old: 2, late: null },
      { id: 2, old: 2, late: 2 },
      { id: 3, late: 3, added: 'new' },
    ]);
    deepStrictEqual(await trial.run('select old, added from TO.items where id = 3'), [{ old: null, added: 'new' }]);
    deepStrictEqual(warnings.join().match(/lost the field \w+/g), ['lost the field old']);
  },

  'a table that is included later is copied, and excluded columns are left out': async (trial) => {
    await trial.run(`create table FROM.a (id int primary key, secret text); create table FROM.b (id int primary key);
      insert into FROM.a values (1, 'x'); insert into FROM.b values (2)`);
    const config = {
      ...trial.server.source(trial.from),
      'table.include.list': `${trial.from}.a`,
      'column.exclude.list': '.*\\.secret',
    };
    const source = trial.sourceOf(trial.server.sourceName, config);
    await source.start();
    await source.readUntil(1);
    await source.stop();
    await trial.run("insert into FROM.a values (3, 'y'); insert into FROM.b values (4)");
    config['table.include.list'] += `,${trial.from}.b`;
    await source.start();

    const events = eventsOf(await source.readUntil(4)).map(({ op, after }) => `${op} ${JSON.stringify(after)}`);
    deepStrictEqual(events, ['r {"id":1}', 'r {"id":2}', 'r {"id":4}', 'c {"id":3}']);
  },

  'C8: only bad rows are rejected, and each key keeps its order': async (trial) => {
    await trial.run(
      'create table TO.items (id int primary key, text varchar(5) not null, amount int check (amount >= 0))',
    );
    const sink = await trial.sink(trial.sinkConfig('items'), true);
    const record = (id: number, row: Row | null) => ({
      topic: 'items',
      key: { id },
      value: row && { id, text: 'first', amount: 1, ...row },
    });
    const bad = [
      record(1, { text: 'too long' }),
      record(2, { text: null }),
      record(3, { amount: -1 }),
      record(4, { amount: 'word' }),
    ];
    sink.append(Array.from({ length: 100 }, (_, id) => record(id, {})));
    sink.append([
      record(1, { text: 'later' }),
      ...bad,
      { topic: 'items', value: 'text' },
      record(5, null),
      record(6, null),
      record(6, { text: 'again' }),
    ]);
    await sink.deliver();
    await sink.flush();

    deepStrictEqual(sink.rejected.map(({ record }) => record.origin.offset).sort(), [101, 102, 103, 104, 105]);
    const texts = (await trial.run('select text from TO.items order by id')).map(({ text }) => text);
    deepStrictEqual(texts.slice(0, 7), ['first', 'later', 'first', 'first', 'first', 'again', 'first']);
    strictEqual(texts.length, 99);
  },

  'a replaced sink task cannot write, and changed offsets count': async (trial) => {
    const config = trial.sinkConfig('items');
    const [old, next] = [await trial.sink(config), await trial.sink(config)];
    const write = async (sink: typeof old, ids: number[]): Promise<void> => {
      sink.append(ids.map((id) => ({ topic: 'items', value: { id } })));
      await sink.deliver();
      await sink.flush();
    };
    await write(old, [1]);
    await write(next, [1, 2]);

    await rejects(write(old, [2]), /Another task/);
    strictEqual((await trial.run('select id from TO.items')).length, 2);
    await Promise.all([old.crash(), next.crash()]);
    await trial.alterOffsets(config, [{ topic: 'items', partition: 0, offset: 1 }]);
    await next.start();
    await write(next, []);
    strictEqual((await trial.run('select id from TO.items')).length, 3);
  },

  'a reset clears the stored offsets, also if the group has none': async (trial) => {
    const config = trial.sinkConfig('items');
    const writeOne = async (): Promise<void> => {
      const sink = await trial.sink(config);
      sink.append([{ topic: 'items', value: { id: 1 } }]);
      await sink.deliver();
      await sink.stop();
    };
    await writeOne();
    await trial.alterOffsets(config, []);
    await writeOne();

    strictEqual((await trial.run('select id from TO.items')).length, 2);
  },

  'polling by a timestamp reads rows with equal times once, across restarts': async (trial) => {
    await trial.run(`create table FROM.items (id int primary key, text text, changed timestamp(6) null);
      insert into FROM.items select n, repeat('x', 300), '2020-01-01 00:00:00.000001' from ${trial.server.numbers(1, 1_000)}`);
    const source = trial.sourceOf('sql-source', {
      ...{ ...trial.server.url(trial.from), 'table.include.list': `${trial.from}.items`, 'batch.max.rows': '10' },
      ...{ mode: 'timestamp', 'timestamp.column.name': 'changed', 'poll.interval.ms': '10' },
    });
    await source.start();
    await crashAfterOneBatch(source);
    await source.readUntil(1_000);
    await trial.run("update FROM.items set changed = '2020-01-01 00:00:00.000002' where id = 7");

    const ids = (await source.readUntil(1_001)).map(({ value }) => (value as Row)['id']);
    deepStrictEqual(ids, [...Array.from({ length: 1_000 }, (_, index) => index + 1), 7]);
  },

  'a wrong user, and a server without TLS, are named': async (trial) => {
    await rejects(trial.check({ 'database.user': 'nobody' }), { code: 'CONNECT_CONFIG', message: /as nobody/ });
    await rejects(trial.check({ 'database.sslmode': 'verify-full' }), /SSL|secure|certificate/);
  },
};
