/** `sql-source` refuses a column by which it would miss rows, and the advice of each refusal works. */
import { deepStrictEqual, match, rejects, strictEqual } from 'node:assert';
import { configOf, createPluginContext, type SourceHarness } from '@ottla/connect';
import type { Config, Row } from './servers.ts';
import { type Cases, sourceNamed, type Trial } from './trial.ts';

export const cursorCases: Cases = {
  'cursor: a key that is no number must be named': async (trial) => {
    await trial.run(`create table FROM.items (id ${trial.server.isPostgres ? 'uuid' : 'char(36)'} primary key);
      insert into FROM.items values ('80000000-0000-4000-8000-000000000000')`);
    const config = { mode: 'incrementing' };

    await expectRefusal(trial, config, /items\.id .*incrementing\.column\.name/);

    await (await polling(trial, { ...config, 'incrementing.column.name': 'id' })).readUntil(1);
  },

  'cursor: a source that has published the table stops too': async (trial) => {
    await trial.run('create table FROM.items (id int primary key); insert into FROM.items values (1)');
    const source = await polling(trial, { mode: 'incrementing' });
    await source.readUntil(1);
    await source.stop();
    const change = trial.server.isPostgres ? 'alter id type' : 'modify id';
    await trial.run(`alter table FROM.items ${change} varchar(9); insert into FROM.items values ('2')`);

    await source.start();

    await rejects(source.readUntil(2), /incrementing\.column\.name/);
  },

  'cursor: a time without a zone needs db.timezone on a server with local time': async (trial) => {
    const [local, instant] = trial.server.isPostgres ? ['timestamp', 'timestamptz'] : ['datetime', 'timestamp null'];
    await trial.run(`create table FROM.items (id int primary key, wall ${local}, day date, instant ${instant});
      insert into FROM.items values (1, '2020-01-01 12:00:00', '2020-01-01', '2020-01-01 12:00:00')`);
    const by = (column: string): Config => ({
      mode: 'timestamp',
      'timestamp.column.name': column,
      'time.precision.mode': 'connect',
    });
    await (await polling(trial, by('wall'))).readUntil(1);
    await using _ = await localTime(trial);

    await expectRefusal(trial, by('wall'), /items\.wall .*db\.timezone/);
    await expectRefusal(trial, by('day'), /items\.day .*db\.timezone/);

    await (await polling(trial, by('instant'))).readUntil(1);
    await (await polling(trial, { ...by('wall'), 'db.timezone': 'UTC' })).readUntil(1);
    const [record] = await (await polling(trial, { ...by('wall'), 'db.timezone': 'America/Los_Angeles' })).readUntil(1);
    strictEqual((record?.value as Row | undefined)?.['wall'], BigInt(Date.UTC(2020, 0, 1, 20)));
  },

  'cursor: a day ends in the zone of db.timezone': async (trial) => {
    // One of these zones is on another day than UTC, and is at least an hour from midnight.
    const hours = new Date().getUTCHours() < 11 ? -12 : 14;
    const dayOf = (days: number): string =>
      new Date(Date.now() + (hours + days * 24) * 3_600_000).toISOString().slice(0, 10);
    await trial.run(`create table FROM.items (id int primary key, day date);
      insert into FROM.items values (1, '${dayOf(-1)}'), (2, '${dayOf(0)}')`);
    const zone = hours < 0 ? 'Etc/GMT+12' : 'Etc/GMT-14';

    const source = await polling(trial, { mode: 'timestamp', 'timestamp.column.name': 'day', 'db.timezone': zone });

    deepStrictEqual(
      (await source.readUntil(1)).map(({ value }) => (value as Row)['id']),
      [1],
    );
  },
};

export const postgresCursorCases: Cases = Object.fromEntries(
  Object.entries({
    identity: 'create table FROM.items (id int generated always as identity (cache 20) primary key)',
    default:
      "create sequence FROM.ids cache 20; create table FROM.items (id int default nextval('FROM.ids') primary key)",
  }).map(([kind, statements]): [string, Cases[string]] => [
    `cursor: the sequence of a column's ${kind} must not cache ids`,
    async (trial) => {
      await trial.run(`${statements}; insert into FROM.items default values`);

      const message = await expectRefusal(trial, { mode: 'incrementing' }, /ALTER SEQUENCE/);

      await trial.run(/ALTER SEQUENCE \S+ CACHE 1/.exec(message)?.[0] ?? '');
      await (await polling(trial, { mode: 'incrementing' })).readUntil(1);
    },
  ]),
);

function configFor(trial: Trial, config: Config): Config {
  return {
    ...trial.server.url(trial.from),
    'table.include.list': `${trial.from}.items`,
    'poll.interval.ms': '1',
    ...config,
  };
}

async function polling(trial: Trial, config: Config): Promise<SourceHarness> {
  const source = trial.sourceOf('sql-source', configFor(trial, config));
  await source.start();
  return source;
}

/** Both the task and `check` refuse. Returns the message. */
async function expectRefusal(trial: Trial, config: Config, pattern: RegExp): Promise<string> {
  await rejects((await polling(trial, config)).readUntil(1), pattern);
  const plugin = sourceNamed('sql-source');
  const findings = await plugin.check?.(configOf(plugin, configFor(trial, config)), createPluginContext());
  const message = findings?.find(({ level }) => level === 'error')?.message ?? '';
  match(message, pattern);
  return message;
}

/** New sessions are eight hours behind UTC in January. */
async function localTime(trial: Trial): Promise<AsyncDisposable> {
  const [set, reset] = trial.server.isPostgres
    ? ["alter database postgres set timezone = 'America/Los_Angeles'", 'alter database postgres reset timezone']
    : ["set global time_zone = '-08:00'", 'set global time_zone = default'];
  await trial.run(set);
  return { [Symbol.asyncDispose]: () => trial.run(reset).then(() => undefined) };
}
