/** A sink that follows migrations, and a sink behind a pooler. */
import { deepStrictEqual, match, rejects } from 'node:assert';
import { configOf, createPluginContext, type SinkHarness, type SourceHarness } from '@ottla/connect';
import { findPgBouncer, startPgBouncer } from '../../support/programs/pgbouncer.ts';
import { watchingProxy } from '../watching-proxy.ts';
import type { Config, Row } from './servers.ts';
import { type Cases, healing, sqlSink, type Trial } from './trial.ts';

export const sinkCases: Cases = {
  'sink: a column of milliseconds refuses microseconds, and with auto.migrate all types follow': async (trial) => {
    const time = trial.server.isPostgres ? 'timestamp' : 'datetime';
    const source = await trial.withMarks(
      `create table FROM.items (id bigint primary key, at ${time}(6), price decimal(20,4), name text, code text, day ${time}(6));
      create table TO.items (id int primary key, at ${time}(3), price decimal(4,2), name varchar(2) not null, code int, day date);
      insert into FROM.items values (1, null, null, 'a', null, null), (2, '2026-01-01 00:00:00.123456', null, 'b', null, null),
      (5000000000, null, 123456.7891, 'long', '007', '2026-01-01 12:00:00')`,
    );
    await rejects(trial.deliver(source, await trial.sink()), /The column at .* would round it/);

    const sink = await migratingSink(trial);
    sink.append(source.records);
    await trial.deliver(source, sink);

    deepStrictEqual(sink.warnings, []);
    await trial.expectEqual('items');
    await rejects(trial.run('update TO.items set name = null'));
  },

  'sink: it follows a key of other columns, of another type, and of a new column': async (trial) => {
    const { isPostgres } = trial.server;
    const drop = `alter table FROM.items drop ${isPostgres ? 'constraint items_pkey' : 'primary key'}`;
    const source = await trial.withMarks(
      "create table FROM.items (id int primary key, code varchar(9) not null); insert into FROM.items values (1, 'a'), (2, 'b')",
      healing,
    );
    const sink = await migratingSink(trial);
    for (const migration of [
      `alter table FROM.items ${isPostgres ? 'alter id type' : 'modify id'} varchar(9); insert into FROM.items values ('x', 'c')`,
      `${drop}, add primary key (code); update FROM.items set id = '3' where code = 'a'`,
      `${drop}, add tenant int not null default 1, add primary key (tenant, code); insert into FROM.items values ('4', 'a', 2)`,
      `${drop}, add zone int not null default 1, add primary key (zone, id); delete from FROM.items where code = 'b'`,
    ]) {
      await trial.run(migration);
      await follow(trial, source, sink);

      deepStrictEqual(sink.warnings, []);
      await trial.expectEqual('items');
    }
  },

  'sink: rows that lack a new key stay, with a warning, until their copy comes': async (trial) => {
    const sink = await migratingSink(trial, 'items');
    const write = async (op: string, name: string): Promise<number> => {
      const row = { type: 'struct', fields: [{ name, schema: { type: 'int32' } }] } as const;
      const valueSchema = { type: 'struct', fields: [{ name: 'after', schema: row }] } as const;
      const key = { [name]: 1 };
      sink.append([{ topic: 'items', key, keySchema: row, value: { op, source: {}, after: key }, valueSchema }]);
      await sink.crash();
      await sink.start();
      await sink.deliver();
      await sink.flush();
      return (await trial.run('select * from TO.items')).length;
    };

    deepStrictEqual([await write('c', 'id'), await write('u', 'code'), await write('u', 'code')], [1, 2, 2]);
    match(sink.warnings.join(), /has got a key that its older rows lack/);
    deepStrictEqual([await write('r', 'code'), sink.warnings], [1, []]);
  },

  'sink: a new key names the other topics whose rows it deletes, and their copy brings those back': async (trial) => {
    const sink = await migratingSink(trial, 'items');
    const write = async (topic: string, op: string, name: string): Promise<number> => {
      const row = { type: 'struct', fields: [{ name, schema: { type: 'int32' } }] } as const;
      const valueSchema = { type: 'struct', fields: [{ name: 'after', schema: row }] } as const;
      const key = { [name]: topic === 'east' ? 1 : 2 };
      sink.append([{ topic, key, keySchema: row, value: { op, source: {}, after: key }, valueSchema }]);
      await sink.deliver();
      await sink.flush();
      return (await trial.run('select * from TO.items')).length;
    };
    deepStrictEqual([await write('east', 'c', 'id'), await write('west', 'c', 'id')], [1, 2]);
    await sink.crash();
    await sink.start();

    deepStrictEqual(await write('east', 'r', 'code'), 1);

    match(sink.warnings.join(), /rows without that key were deleted, also those of .*west/);
    deepStrictEqual(await write('west', 'r', 'code'), 2);
  },

  'sink: a small batch is committed within its call, and two statements handle the offsets of all topics': async (
    trial,
  ) => {
    let sent = '';
    const { port } = trial.server.process;
    using proxy = await watchingProxy(port, (bytes) => {
      sent += bytes.toString('latin1');
    });
    const config = trial.sinkConfig('items');
    const direct = config['connection.url'] ?? '';
    // MySQL offers TLS by default, which would hide the statements from the proxy.
    const url = `${direct.replace(`:${port}`, `:${proxy.port}`)}${direct.includes('?') ? '&' : '?'}sslmode=disable`;
    const sink = await trial.sink({ ...config, 'connection.url': url });
    const write = async (topicCount: number): Promise<void> => {
      sink.append(
        Array.from({ length: topicCount }, (_, id) => ({ topic: `t${id}`, key: { id }, value: { topicCount } })),
      );
      await sink.deliver();
    };
    await write(32);
    await sink.flush();
    sent = '';

    await write(31);

    deepStrictEqual(sent.match(/for update|\bcommit\b/g), ['for update', 'commit']);
    deepStrictEqual(sent.match(/insert into \S+offsets/g)?.length, 1);
    // MySQL would get no text for statements that had stayed prepared.
    await write(31);
    deepStrictEqual(sent.match(/insert into \S+offsets/g)?.length, 2);

    sink.append(Array.from({ length: 5000 }, (_, id) => ({ topic: 't0', key: { id }, value: { topicCount: 1 } })));
    await sink.deliver();
    await sink.flush();
    sent = '';
    await write(31);
    deepStrictEqual(sent.match(/\bcommit\b/g), null, 'after a full batch, the sink reads on during a commit');
    await sink.flush();
    deepStrictEqual(sent.match(/\bcommit\b/g), ['commit']);
  },

  'sink: a dry run names a missing key column, and changes no table': async (trial) => {
    await trial.run('create table TO.items (id int primary key, n int)');
    const tryWith = async (table: string, more: Config, key: unknown, value: Row = { n: 1 }): Promise<void> => {
      const config = configOf(sqlSink, { ...trial.sinkConfig(table), ...more });
      const dryRun = await sqlSink.dryRun?.(config, createPluginContext());
      const origin = { topic: 'items', partition: 0, offset: 0 };
      try {
        await dryRun?.tryRecord({ ...origin, key, value, headers: [], origin });
      } finally {
        await dryRun?.close?.();
      }
    };

    await rejects(tryWith('items', {}, 7), /Name its column in primary.key.fields/);
    await rejects(tryWith('items', {}, { code: 7 }), /has no column code/);
    await rejects(tryWith('absent', { 'auto.create': 'false' }, { id: 7 }), /is missing/);
    await tryWith('items', { 'primary.key.fields': 'id' }, 7);
    await tryWith('items', { 'auto.evolve': 'true' }, { id: 7 }, { added: 1 });
    await tryWith('items', { 'auto.migrate': 'true' }, { code: 7 });
    await tryWith('absent', {}, { id: 7 });

    deepStrictEqual(await trial.run('select * from TO.items'), []);
    await rejects(trial.run('select added from TO.items'));
    await rejects(trial.run('select * from TO.absent'));
  },

  'sink: a table that refuses a row waits, and the others go on': async (trial) => {
    const source = await trial.withMarks(
      `create table FROM.items (id int primary key); create table TO.items (id int primary key, gone int not null);
      insert into FROM.items values (1), (2)`,
    );
    const sink = await migratingSink(trial);
    await follow(trial, source, sink);
    await trial.expectEqual('marks');
    match(sink.warnings.join(), /^The records of \S+items wait.*gone/);

    await trial.run('alter table TO.items drop gone; insert into FROM.items values (3)');
    await follow(trial, source, sink);

    deepStrictEqual(sink.warnings, []);
    await trial.expectEqual('items');
  },
};

export const poolerCases: Cases = {
  'a change source refuses a pooler, and leaves no setting in it': async (trial, need) => {
    await using pooler = await startPgBouncer(need(findPgBouncer()), trial.server.process.port);
    const config = { 'database.port': new URL(pooler.url).port };

    await rejects(trial.check(config), /it is a pooler/);
    await rejects(trial.source({ ...config, 'snapshot.mode': 'initial_only' }).start(), /it is a pooler/);

    deepStrictEqual(await pooler.leftSettings(), []);
  },

  'sink: behind a pooler, settings hold in its own transactions and in no other': async (trial, need) => {
    await using pooler = await startPgBouncer(need(findPgBouncer()), trial.server.process.port);
    const url = { 'connection.url': `${pooler.url}?currentSchema=${trial.to}` };
    const config = { ...url, 'foreign.keys': 'ignore' };
    await trial.run('create table TO.items (id int primary key, parent int references TO.items)');

    await sqlSink.check?.(configOf(sqlSink, config), createPluginContext());
    deepStrictEqual(await pooler.leftSettings(), []);
    const sink = await trial.sink(config);
    await pooler.query('reset all');
    sink.append([{ topic: 'items', key: { id: 1 }, value: { parent: 9 } }]);
    await sink.deliver();
    await sink.flush();
    const source = trial.sourceOf('sql-source', {
      ...url,
      mode: 'incrementing',
      'table.include.list': `${trial.to}\\.items`,
    });
    await source.start();
    await source.readUntil(1);

    deepStrictEqual(await pooler.leftSettings(), []);
    await rejects(pooler.query(`insert into ${trial.to}.items values (2, 9)`), /foreign key/);
  },
};

function migratingSink(trial: Trial, table?: string): Promise<SinkHarness> {
  return trial.sink({ ...trial.sinkConfig(table), 'auto.migrate': 'true' });
}

async function follow(trial: Trial, source: SourceHarness, sink: SinkHarness): Promise<void> {
  await trial.settle(source);
  await trial.deliver(source, sink);
}
