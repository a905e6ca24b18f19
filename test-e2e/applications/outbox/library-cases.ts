/** Each database library, with a commit and a rollback, directly and behind PgBouncer. */
import { deepEqual, equal, match, rejects } from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { NodeTracerProvider } from '@opentelemetry/sdk-trace-node';
import { messageOf } from '@ottla/base';
import type pg from 'pg';
import { runToEnd } from '../../support/processes.ts';
import { installed } from '../../support/programs/npm-packages.ts';
import { findPgBouncer, startPgBouncer } from '../../support/programs/pgbouncer.ts';
import { loadFromOrms, openMikroOrm, pgVersion } from './orms.ts';
import type { Cases, Trial } from './stage.ts';

interface Library {
  /** What a user may pass by mistake. */
  readonly outside: readonly object[];
  /** Commits, or rolls back if `work` rejects. */
  readonly transaction: (work: (db: object) => Promise<unknown>) => Promise<unknown>;
}

type Open = (trial: Trial, url: string) => Promise<Library>;

const prismaVersion = '7.10.1';

const libraries: Readonly<Record<string, Open>> = {
  pg: (trial, url) => Promise.resolve(ofPool(trial, trial.newPool(url))),
  'pg in pipeline mode': async (trial, url) => {
    const pool: pg.Pool = new (await loadFromOrms('pg')).Pool({ connectionString: url, pipeline: true });
    trial.atEnd(() => pool.end());
    return ofPool(trial, pool);
  },
  'an old pg': async (trial, url) => {
    const { Pool } = await loadFromOrms('old-pg');
    const pool: pg.Pool = new Pool({ connectionString: url });
    const idle = await pool.connect();
    trial.atEnd(() => pool.end());
    trial.atEnd(() => idle.release());
    return { ...ofPool(trial, pool), outside: [idle] };
  },
  Drizzle: async (trial, url) => {
    const db = (await loadFromOrms('drizzle-orm/node-postgres')).drizzle(url);
    trial.atEnd(() => db.$client.end());
    return { outside: [db], transaction: (work) => db.transaction(work) };
  },
  Kysely: async (trial, url) => {
    const { Kysely, PostgresDialect, CamelCasePlugin } = await loadFromOrms('kysely');
    const dialect = new PostgresDialect({ pool: trial.newPool(url) });
    const db = new Kysely({ dialect, plugins: [new CamelCasePlugin()] });
    return { outside: [db], transaction: (work) => db.transaction().execute(work) };
  },
  Knex: async (trial, url) => {
    const db = (await loadFromOrms('knex'))({ client: 'pg', connection: url });
    trial.atEnd(() => db.destroy());
    return { outside: [db], transaction: (work) => db.transaction(work) };
  },
  'postgres.js': async (trial, url) => {
    const sql = await openPostgresJs(trial, url);
    return { outside: [sql], transaction: (work) => sql.begin(work) };
  },
  'Drizzle on postgres.js': async (trial, url) => {
    const { drizzle } = await loadFromOrms('drizzle-orm/postgres-js');
    const db = drizzle(await openPostgresJs(trial, url));
    return { outside: [db], transaction: (work) => db.transaction(work) };
  },
  'pg-promise': async (trial, url) => {
    const db = (await loadFromOrms('pg-promise'))()(url);
    trial.atEnd(() => db.$pool.end());
    return { outside: [db], transaction: (work) => db.tx(work) };
  },
  TypeORM: async (trial, url) => {
    const { DataSource } = await loadFromOrms('typeorm');
    const source = await new DataSource({ type: 'postgres', url }).initialize();
    trial.atEnd(() => source.destroy());
    const outside = [source, source.manager, source.createQueryRunner()];
    return { outside, transaction: (work) => source.transaction(work) };
  },
  Sequelize: async (trial, url) => {
    const { Sequelize } = await loadFromOrms('sequelize');
    // By default, Sequelize leaves settings of its own in the session, which the case behind PgBouncer would take for ours.
    const options = { keepDefaultTimezone: true, dialectOptions: { clientMinMessages: 'ignore' } };
    const sequelize = new Sequelize(url, { logging: false, ...options });
    trial.atEnd(() => sequelize.close());
    return { outside: [], transaction: (work) => sequelize.transaction(work) };
  },
  "Sequelize's connection": async (trial, url) => {
    const { transaction } = await (libraries['Sequelize'] as Open)(trial, url);
    return { outside: [], transaction: (work) => transaction((t) => work((t as { connection: object }).connection)) };
  },
  MikroORM: async (trial, url) => {
    const { em } = await openMikroOrm(trial, { clientUrl: url });
    return {
      outside: [em, em.getKysely()],
      transaction: (work) =>
        em.fork().transactional((inner: { getTransactionContext(): object }) => work(inner.getTransactionContext())),
    };
  },
  'Prisma 8': async (trial, url) => {
    const { load } = await installed('e2e-prisma-8', { '@prisma/orm-postgres': '8.0.1', pg: pgVersion });
    const { defineContract, postgres15, postgresDriver } = load('@prisma/orm-postgres/contract-builder');
    const contract = defineContract({ requiredCapabilities: [...postgres15, ...postgresDriver] });
    // With a URL, Prisma sends a startup parameter that PgBouncer rejects.
    const db = load('@prisma/orm-postgres/runtime').default({ contract, pg: trial.newPool(url) });
    trial.atEnd(() => db.close());
    return { outside: [db], transaction: (work) => db.transaction(work, { timeout: 60_000 }) };
  },
  Prisma: async (trial, url) => {
    const { PrismaClient, PrismaPg } = await loadPrisma();
    const prisma = new PrismaClient({ adapter: new PrismaPg({ connectionString: url }) });
    trial.atEnd(() => prisma.$disconnect());
    return {
      outside: [prisma],
      transaction: (work) => prisma.$transaction(work, { maxWait: 60_000, timeout: 60_000 }),
    };
  },
  "pg with OpenTelemetry's SQL comments": async (trial, url) => {
    instrumentedPg ??= instrumentPg();
    const pool: pg.Pool = new (await instrumentedPg).Pool({ connectionString: url });
    trial.atEnd(() => pool.end());
    match((await pool.query('select current_query() as text')).rows[0].text, /traceparent/);
    return ofPool(trial, pool);
  },
};

export const libraryCases: Cases = Object.fromEntries(
  Object.entries(libraries).flatMap(([name, open]): [string, Cases[string]][] => [
    [`${name}: commit and rollback`, (trial) => commitAndRollBack(trial, open, trial.urlOf())],
    [`${name}: an add that is not awaited`, (trial) => addWithoutAwait(trial, name, open)],
    [`${name}: behind PgBouncer`, (trial) => behindPgBouncer(trial, open)],
  ]),
);

/** These libraries let a commit overtake a statement that was not awaited. The `add` rejects then. */
const addedBeforeCommit: Readonly<Record<string, readonly string[]>> = {
  Knex: ['awaited'],
  Prisma: ['awaited'],
  'Prisma 8': ['awaited'],
};

async function addWithoutAwait(trial: Trial, name: string, open: Open): Promise<void> {
  const client = await trial.connect();
  const outbox = await client.outbox({ pool: trial.pool });
  const queue = await client.queue(trial.name, { partitions: 1 });
  const { transaction } = await open(trial, trial.urlOf());
  const added: string[] = [];
  const calls: Promise<unknown>[] = [];
  const add = (data: string, db: object): void =>
    void calls.push(Promise.allSettled([queue.add(data, { db }).then(() => added.push(data))]));

  await transaction((db) => {
    add('first write', db);
    return Promise.resolve();
  });
  await Promise.all(calls);
  await transaction(async (db) => {
    add('awaited', db);
    await Promise.all(calls);
    add('later write', db);
  });
  await Promise.all(calls);
  await outbox.flush();

  deepEqual(await trial.values(), added);
  deepEqual(added, addedBeforeCommit[name] ?? ['first write', 'awaited', 'later write']);
}

async function behindPgBouncer(trial: Trial, open: Open): Promise<void> {
  const pooler = await startPgBouncer(trial.need(findPgBouncer()), trial.stage.postgres.port);
  trial.atEnd(() => pooler[Symbol.asyncDispose]());
  await pooler.query('drop schema if exists ottla cascade');

  await commitAndRollBack(trial, open, pooler.url);

  deepEqual(await pooler.leftSettings(), []);
  deepEqual(
    await pooler.query(
      "select from pg_locks where locktype = 'advisory' union all select from pg_listening_channels()",
    ),
    [],
  );
}

async function commitAndRollBack(trial: Trial, open: Open, url: string): Promise<void> {
  const { outside, transaction } = await open(trial, url);
  const pool = trial.newPool(url);
  const client = await trial.connect();
  const outbox = await client.outbox({ pool });
  const queue = await client.queue(trial.name, { partitions: 1 });
  const producer = await client.producer();
  const topic = `${trial.name}-events`;
  // Text that a library could take for an array, a placeholder or JSON.
  const odd = ["it's", '$1 ? :name', '{1,2}', '\\ \u0000 "ü" 😀', [[1], [2]]];
  const write = async (db: object, name: string): Promise<void> => {
    await queue.add({ name, odd }, { db, headers: { 'a\u0000': '\u0000' } });
    await queue.addMany([{ data: `${name} 2` }, { data: `${name} 3` }], { db });
    await producer.send({ topic, value: JSON.stringify(name) }, { db });
  };

  await rejects(
    transaction((db) => write(db, 'rolled back').then(() => Promise.reject(new Error('no')))),
    /^Error: no$/,
  );
  // The rollback starts while the call is in flight. An insert behind it would commit by itself.
  const overtaken: Promise<unknown>[] = [];
  for (const add of [
    (db: object) => queue.add('overtaken', { db }),
    (db: object) => producer.send({ topic, value: '"overtaken"' }, { db }),
  ])
    await rejects(
      transaction((db) => {
        overtaken.push(Promise.allSettled([add(db)]));
        return Promise.reject(new Error('no'));
      }),
      /^Error: no$/,
    );
  // As in `Promise.all` over two order lines, of which one throws: the other one adds its job behind the rollback.
  for (let order = 0; order < 20; order++) {
    await rejects(
      transaction((db) => {
        const line = queue.add('first step', { db }).then(() => queue.add('behind the rollback', { db }));
        overtaken.push(Promise.allSettled([line]));
        return Promise.all([line, Promise.reject(new Error('no'))]);
      }),
      /^Error: no$/,
    );
    await Promise.all(overtaken);
  }
  await transaction(async (db) => {
    await rejects(producer.send({ topic, value: '"misplaced"' }, db), /as \{ db \}/);
    await rejects(producer.send({ topic, value: '"misplaced"' }, { trx: db } as object), /as \{ db \}/);
    await rejects(queue.add('misplaced', db), /\{ db \}|must be an object/);
    await rejects(queue.addMany([{ data: 'misplaced' }], db), /\{ db \}|must be an object/);
    for (const options of [db, { db }]) await rejects(queue.cancel('order-7', options), /after the commit/);
  });
  let finished: object = {};
  await transaction((db) => write((finished = db), 'committed'));
  for (const db of outside)
    await rejects(queue.add('outside', { db }), /not an open transaction, so nothing was added; pass/);
  // Drizzle has the reason in `cause`.
  await rejects(queue.add('too late', { db: finished }), (error: Error) =>
    /transaction|released/i.test(messageOf(error.cause ?? error)),
  );
  await outbox.flush();

  deepEqual(await trial.values(), [{ name: 'committed', odd }, 'committed 2', 'committed 3']);
  deepEqual(await trial.values(topic), ['committed']);
  equal((await pool.query('select from ottla.outbox')).rows.length, 0);
  deepEqual(trial.logged, []);

  await outbox.close();
  await client.outbox({ pool, relay: false });
  await pool.query('drop table ottla.outbox');
  await rejects(
    transaction((db) => queue.add('no table', { db })),
    /the table ottla.outbox does not exist in this database/,
  );
}

async function openPostgresJs(trial: Trial, url: string): Promise<ReturnType<NodeJS.Require>> {
  const loaded = await loadFromOrms('postgres');
  const sql = (loaded.default ?? loaded)(url, { prepare: false });
  trial.atEnd(() => sql.end());
  return sql;
}

function ofPool(trial: Trial, pool: pg.Pool): Library {
  return { outside: [pool], transaction: (work) => trial.commit(work, pool) };
}

/** The instrumentation patches a module only once. */
let instrumentedPg: Promise<ReturnType<NodeJS.Require>> | undefined;

async function instrumentPg(): Promise<ReturnType<NodeJS.Require>> {
  const { load } = await installed('e2e-traced-pg', { '@opentelemetry/instrumentation-pg': '0.79.1', pg: pgVersion });
  const { PgInstrumentation } = load('@opentelemetry/instrumentation-pg');
  new PgInstrumentation({ addSqlCommenterCommentToQueries: true }).setTracerProvider(new NodeTracerProvider());
  return load('pg');
}

let prisma: Promise<ReturnType<NodeJS.Require>> | undefined;

function loadPrisma(): Promise<ReturnType<NodeJS.Require>> {
  prisma ??= generatePrisma();
  return prisma;
}

async function generatePrisma(): Promise<ReturnType<NodeJS.Require>> {
  const names = ['prisma', '@prisma/client', '@prisma/adapter-pg'];
  const { folder, load } = await installed(
    'e2e-prisma',
    Object.fromEntries(names.map((name) => [name, prismaVersion])),
  );
  const schema = [
    'generator client {\n  provider = "prisma-client-js"\n  output = "generated"\n}',
    'datasource db {\n  provider = "postgresql"\n}',
    'model Order {\n  id Int @id\n}\n',
  ];
  writeFileSync(join(folder, 'schema.prisma'), schema.join('\n'));
  // Only migrations run the schema engine. With a path for it, the command downloads none, and without checkpoints it reports nothing.
  const env = { PRISMA_SCHEMA_ENGINE_BINARY: process.execPath, CHECKPOINT_DISABLE: '1' };
  const command = [process.execPath, 'node_modules/prisma/build/index.js', 'generate', '--no-hints'];
  const { code, stderr } = await runToEnd(command, { cwd: folder, env, timeoutMs: 300_000 });
  if (code !== 0) throw new Error(`prisma generate has failed: ${stderr}`);
  return { PrismaClient: load('./generated').PrismaClient, PrismaPg: load('@prisma/adapter-pg').PrismaPg };
}
