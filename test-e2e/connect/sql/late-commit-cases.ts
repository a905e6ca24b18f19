/** `sql-source` reads a row whose transaction commits after that of a later row. */
import { deepStrictEqual, match, rejects } from 'node:assert';
import type { SourceHarness } from '@ottla/connect';
import { createConnection } from 'mysql2/promise';
import { Postgres } from '../../support/programs/postgres.ts';
import { hangMs } from '../../support/wait.ts';
import { untilWarned } from './healing-cases.ts';
import type { Config, Row } from './servers.ts';
import type { Cases, Trial } from './trial.ts';

const modes = ['incrementing', 'timestamp', 'timestamp+incrementing'];

export const lateCommitCases: Cases = Object.fromEntries(
  modes.map((mode): [string, Cases[string]] => [
    `polling by ${mode} reads a row that commits late`,
    async (trial) => {
      const source = await polling(trial, { mode });
      await using slow = await sessionOf(trial);
      await slow.query('begin');
      await slow.query(`insert into ${trial.from}.items (n) values (1)`);
      await trial.run('insert into FROM.items (n) values (2)');
      await pollSeveralTimes(source);

      await slow.query('commit');
      await trial.run('insert into FROM.items (n) values (3)');

      deepStrictEqual(await numbersUntil(source, 3), [1, 2, 3]);
    },
  ]),
);

export const postgresLateCommitCases: Cases = {
  'polling is refused on a replica, unless it does not wait': async (trial) => {
    const replica = await (trial.server.process as Postgres).another();
    await using _ = { [Symbol.asyncDispose]: () => replica.close() };
    await replica.query('create table items (id serial primary key, n int); insert into items (n) values (1)');
    await replica.stop();
    replica.standBy();
    await replica.start();
    const url = `postgresql://postgres@127.0.0.1:${replica.port}/postgres`;
    const config = { mode: 'incrementing', 'connection.url': url, 'table.include.list': 'public.items' };

    await rejects(async () => (await polling(trial, config)).readUntil(1), /is a replica.*wait\.for\.transactions/);

    deepStrictEqual(await numbersUntil(await polling(trial, { ...config, 'wait.for.transactions': 'false' }), 1), [1]);
  },

  'polling waits for a transaction that has its time, but has not written yet': async (trial) => {
    await trial.run(
      'create role FROM login; grant usage on schema FROM to FROM; alter default privileges in schema FROM grant select on tables to FROM',
    );
    const url = `postgresql://${trial.from}@127.0.0.1:${trial.server.process.port}/postgres`;
    const source = await polling(trial, { mode: 'timestamp', 'connection.url': url });
    await using slow = await sessionOf(trial);
    await slow.query('begin');
    await trial.run('insert into FROM.items (n) values (2)');
    await untilWarned(source, /New rows wait for open transactions.*pid \d+/);

    await slow.query(`insert into ${trial.from}.items (n) values (1); commit`);

    deepStrictEqual(await numbersUntil(source, 2), [1, 2]);
    deepStrictEqual(source.warnings, []);
  },

  'polling does not wait for an idle session with an advisory lock': async (trial) => {
    const source = await polling(trial, { mode: 'timestamp' });
    await using leader = await sessionOf(trial);
    await leader.query('select pg_advisory_lock(7)');

    await trial.run('insert into FROM.items (n) values (1)');

    deepStrictEqual(await numbersUntil(source, 1), [1]);
  },

  'polling by id does not wait for a reader, nor for a writer that began after the last row': async (trial) => {
    const source = await polling(trial, { mode: 'incrementing' });
    await using reader = await sessionOf(trial);
    await using earlier = await sessionOf(trial);
    await using later = await sessionOf(trial);
    await reader.query(`begin; select * from ${trial.from}.items`);
    await earlier.query(`begin; insert into ${trial.from}.items (n) values (1)`);
    await trial.run('insert into FROM.items (n) values (2)');
    await source.poll();
    await later.query(`begin; insert into ${trial.from}.items (n) values (3)`);
    await trial.run('insert into FROM.items (n) values (4)');

    await earlier.query('commit');
    deepStrictEqual(await numbersUntil(source, 2), [1, 2]);
    await later.query('commit');
    deepStrictEqual(await numbersUntil(source, 4), [1, 2, 3, 4]);
  },
};

export const mysqlLateCommitCases: Cases = {
  'polling is refused if the user cannot list transactions, and both ways out work': async (trial) => {
    await trial.run("create user FROM@'127.0.0.1'; grant select on FROM.* to FROM@'127.0.0.1'");
    const url = `mysql://${trial.from}@127.0.0.1:${trial.server.process.port}/${trial.from}`;
    const config = { mode: 'incrementing', 'connection.url': url };
    const source = await polling(trial, config);
    await trial.run('insert into FROM.items (n) values (1)');

    await rejects(source.readUntil(1), (error: Error) => {
      match(error.message, /PROCESS privilege.*wait\.for\.transactions/);
      return true;
    });

    deepStrictEqual(await numbersUntil(await polling(trial, { ...config, 'wait.for.transactions': 'false' }), 1), [1]);
    await trial.run("grant process on *.* to FROM@'127.0.0.1'");
    deepStrictEqual(await numbersUntil(await polling(trial, config), 1), [1]);
  },
};

async function polling(trial: Trial, config: Config): Promise<SourceHarness> {
  const time = trial.server.isPostgres ? 'timestamptz default now()' : 'timestamp(6) not null default now(6)';
  await trial.run(`create table if not exists FROM.items (id serial primary key, n int, changed ${time})`);
  const source = trial.sourceOf('sql-source', {
    ...trial.server.url(trial.from),
    'table.include.list': `${trial.from}.items`,
    'timestamp.column.name': 'changed',
    'poll.interval.ms': '1',
    ...config,
  });
  await source.start();
  return source;
}

async function sessionOf({ server }: Trial): Promise<{ query(text: string): Promise<unknown> } & AsyncDisposable> {
  if (server.process instanceof Postgres) {
    const session = await server.process.session();
    return { query: (text) => session.query(text), [Symbol.asyncDispose]: () => session.close() };
  }
  const connection = await createConnection({
    connectTimeout: hangMs,
    host: '127.0.0.1',
    port: server.process.port,
    user: 'root',
  });
  return { query: (text) => connection.query(text), [Symbol.asyncDispose]: () => connection.end() };
}

/** A source that does not wait has read the committed rows by then. */
async function pollSeveralTimes(source: SourceHarness): Promise<void> {
  for (let round = 0; round < 5; round++) await source.poll();
}

async function numbersUntil(source: SourceHarness, last: number): Promise<unknown[]> {
  const numbers = (): unknown[] => source.records.map(({ value }) => (value as Row)['n']);
  await source.readUntil(() => numbers().includes(last));
  return numbers();
}
