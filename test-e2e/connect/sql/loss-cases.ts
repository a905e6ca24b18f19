/** The cases in which rows could be lost, doubled or changed without an error. */
import { deepStrictEqual, match, ok, rejects, strictEqual } from 'node:assert';
import { configOf, createPluginContext, type OffsetScope } from '@ottla/connect';
import { until } from '../../support/wait.ts';
import { type Cases, eventsOf, sqlSink } from './trial.ts';

export const lossCases: Cases = {
  'stored offsets belong to one reader and to one id of a topic': async (trial) => {
    const config = trial.sinkConfig('items');
    const write = async (id: number, scope: Partial<OffsetScope>): Promise<void> => {
      const sink = await trial.sink(config, false, scope);
      sink.append([{ topic: 'items', value: { id } }]);
      await sink.deliver();
      await sink.stop();
    };
    await trial.run('create table TO.items (id int)');
    await write(1, {});
    await write(2, { topicIdOf: async () => 'created again' });
    await write(3, { reader: 'other' });
    await trial.alterOffsets(config, []);
    await write(4, { reader: 'other' });

    deepStrictEqual(await trial.run('select id from TO.items order by id'), [{ id: 1 }, { id: 2 }, { id: 3 }]);
  },

  'a value that a narrower column would round is refused': async (trial) => {
    const narrow = {
      amount: 'decimal(8,2)',
      count: 'int',
      size: trial.server.isPostgres ? 'real' : 'float',
      day: 'date',
    };
    const wide = {
      amount: 'decimal(12,4)',
      count: 'decimal(8,1)',
      size: 'double precision',
      day: trial.server.isPostgres ? 'timestamp' : 'datetime',
    };
    const tableOf = (types: object): string =>
      `items (id int primary key, ${Object.entries(types)
        .map((parts) => parts.join(' '))
        .join()})`;
    await trial.run(`create table FROM.${tableOf(wide)}; create table TO.${tableOf(narrow)}; insert into FROM.items values
      (1, 1.25, null, 0.1, '2026-01-01'), (2, 1.2501, null, null, null), (3, null, 1.5, null, null),
      (4, null, null, 0.123456789012, null), (5, null, null, null, '2026-01-01 00:00:01')`);
    const [source, sink] = [trial.source(), await trial.sink(trial.sinkConfig(), true)];
    await source.start();
    await source.readUntil(5);
    await trial.deliver(source, sink);

    deepStrictEqual(await trial.run('select id from TO.items'), [{ id: 1 }]);
    strictEqual(sink.rejected.length, 4);
    for (const { error } of sink.rejected) match(String(error), /Widen the column/);
  },

  'a task that is frozen in a transaction does not block its successor': async (trial) => {
    await trial.run('create table TO.items (id int check (id > 0))');
    const config = trial.sinkConfig('items');
    const topicPartition = { topic: 'items', partition: 0 };
    const scope = {
      ...createPluginContext(),
      task: 0,
      taskCount: 1,
      reader: trial.from,
      topicIdOf: async () => 'items',
    };
    let isFrozen = false;
    const reject = (): Promise<void> => {
      isFrozen = true;
      return new Promise(() => undefined);
    };
    const frozen = await sqlSink.start(configOf(sqlSink, { ...config, 'transaction.idle.timeout.ms': '2s' }), {
      ...scope,
      reject,
    });
    try {
      await frozen.open?.([topicPartition]);
      const written = frozen.put([{ ...topicPartition, value: { id: 0 }, origin: { ...topicPartition, offset: 0 } }]);
      // On a stalled machine, the server may end the transaction before the row is refused.
      void Promise.resolve(written)
        .then(() => frozen.flush?.([], false))
        .catch(reject);
      await until('the task is frozen', () => isFrozen, 60_000);
      const next = await trial.sink(config);
      next.append([{ topic: 'items', value: { id: 1 } }]);
      await next.deliver();
      await next.flush();
    } finally {
      await frozen.stop?.();
    }

    deepStrictEqual(await trial.run('select id from TO.items'), [{ id: 1 }]);
  },

  'a filled table that is renamed into the pattern is copied, also if it stays quiet': async (trial) => {
    await trial.run(`create table FROM.in_a (id int primary key); create table FROM.other (id int primary key);
      insert into FROM.in_a values (1); insert into FROM.other values (2)`);
    const source = trial.source({ 'table.include.list': `${trial.from}.in.*`, 'heartbeat.interval.ms': '0' });
    await source.start();
    await source.readUntil(1);
    await trial.run(`alter table FROM.other rename to ${trial.server.isPostgres ? '' : 'FROM.'}in_b`);

    await source.readUntil(2);
    await trial.run('insert into FROM.in_b values (3)');
    const events = eventsOf(await source.readUntil(3)).map(({ op, after }) => `${op} ${String(after?.['id'])}`);
    deepStrictEqual(events, ['r 1', 'r 2', 'c 3']);
  },

  'a restart in the snapshot of a table without a key doubles no row': async (trial) => {
    await trial.run(`create table FROM.items (id int, text text); ${trial.server.isPostgres ? 'alter table FROM.items replica identity full;' : ''}
      insert into FROM.items select n, repeat('x', 300) from ${trial.server.numbers(1, 2_000)}`);
    const source = trial.source({ 'max.batch.size': '100' });
    await source.start();
    let count = 0;
    while (count === 0) count = (await source.poll()).records.length;
    await source.commit();
    await source.stop();
    await trial.run("insert into FROM.items values (2001, '')");
    await source.start();
    await trial.run("insert into FROM.items values (2002, 'last')");
    await source.readUntil(() => eventsOf(source.records.slice(-1))[0]?.after?.['text'] === 'last');

    ok(count < 2_000, 'the restart was inside the snapshot');
    strictEqual(source.records.length, 2_002);
  },

  'a record names only the table of its topic, or an included one': async (trial) => {
    const written = async (config: object, tables: string[]): Promise<unknown[]> => {
      const sink = await trial.sink({ ...trial.sinkConfig(), ...config }, true, { reader: JSON.stringify(config) });
      sink.append(
        tables.map((table) => ({ topic: 'db.shop.items', value: { op: 'c', after: { id: 1 }, source: { table } } })),
      );
      await sink.deliver();
      await sink.flush();
      return tables.filter((_, index) => !sink.rejected.some(({ record }) => record.origin.offset === index));
    };
    await rejects(written({ 'batch.size': '1' }, ['items']), /without schemas/);
    await trial.run('create table TO.items (id int); create table TO.users (id int)');
    const offsets = { 'offsets.table': `${trial.to}.offsets` };

    deepStrictEqual(await written({}, ['items', 'users', 'shop', 'tems']), ['items']);
    deepStrictEqual(await written({ 'table.include.list': `${trial.to}.users` }, ['items', 'users']), ['users']);
    deepStrictEqual(await written({ 'table.include.list': '.*', ...offsets }, ['offsets']), []);
  },

  'check names each pattern that matches no table': async (trial) => {
    await trial.run('create table FROM.items (id int primary key)');
    const findings = await trial.check({ 'table.include.list': `${trial.from}.items,${trial.from}.itmes` });

    const named = findings.filter(({ message }) => message.startsWith('No table matches'));
    deepStrictEqual(named, [
      { level: 'warning', message: `No table matches ${trial.from}.itmes in table.include.list.` },
    ]);
  },

  'TRUNCATE is published once and applied, if both sides ask for it': async (trial) => {
    const name = trial.server.quote('odd.`"items');
    await trial.run(`create table FROM.${name} (id int primary key); insert into FROM.${name} values (1)`);
    const source = trial.source({ 'skipped.operations': 'none' });
    const sink = await trial.sink({ ...trial.sinkConfig(), 'truncate.enabled': 'true' });
    const keeping = await trial.sink(trial.sinkConfig('kept'), false, { reader: 'keeping' });
    await source.start();
    await source.readUntil(1);
    await trial.run(`/* truncate other */ truncate table FROM.${name}`);
    await source.readUntil(2);
    await source.stop();
    await trial.run(`insert into FROM.${name} values (2)`);
    await source.start();
    const events = eventsOf(await source.readUntil(3));
    await trial.deliver(source, sink);
    keeping.append(source.records);
    await keeping.deliver();
    await keeping.flush();

    deepStrictEqual(
      events.map(({ op }) => op),
      ['r', 't', 'c'],
    );
    await trial.expectEqual('odd.`"items');
    strictEqual((await trial.run('select id from TO.kept')).length, 2);
  },
};
