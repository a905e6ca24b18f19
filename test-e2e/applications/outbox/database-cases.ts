/** What happens to a database beside a running application: restores, copies, locks and outages. */
import { deepEqual, equal, match, ok, rejects } from 'node:assert/strict';
import { readFileSync, realpathSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { ConnectOptions } from '@ottla/client';
import pg from 'pg';
import { compiled } from '../../../packages/foundation/testing/test/support/compiled.ts';
import { SingleNode } from '../../support/cluster/single-node.ts';
import { root, runToEnd } from '../../support/processes.ts';
import { findPostgres } from '../../support/programs/postgres.ts';
import { type Cases, nodeEnv, type Trial, textOf, waitMsMax } from './stage.ts';

export const databaseCases: Cases = {
  'the rows of 0.7.0 are published': async (trial) => {
    await trial.pool.query(readFileSync(`${root}test-e2e/operations/released/7/outbox.sql`, 'utf8'));
    const client = await trial.connect();
    const outbox = await client.outbox({ pool: trial.pool });
    // The rows have the id of the cluster for which they were added.
    const cluster = await (await client.coordination()).get('/ottla-outbox/cluster');
    await trial.pool.query('update ottla.outbox set cluster = $1', [cluster && textOf(cluster.value)]);
    await outbox.flush();

    // The sample of the guide adds jobs without keys to the same queue.
    const contentOf = async (topic: string): Promise<string[][]> =>
      (await trial.records(topic))
        .filter(({ key }) => key !== null)
        .map(({ key, value, headers }) => [
          textOf(key),
          textOf(value),
          ...headers.map((header) => `${header.key}=${textOf(header.value)}`),
        ]);
    deepEqual(await contentOf('receipts'), [
      ['ada', '{"order":1}', 'ottla-job-id=order-1'],
      ['ada', '{"order":2}', 'ottla-job-name=gift'],
    ]);
    deepEqual(await contentOf('orders'), [['ada', 'paid', 'source=shop']]);
  },

  'a restore beside the running relay succeeds, and later jobs are published once': async (trial) => {
    const { add } = await openShop(trial, trial.pool);
    await add(1);
    const restore = async (...flags: string[]): Promise<void> => {
      const folder = dirname(realpathSync(join(trial.need(findPostgres()), 'postgres')));
      const [dump, load] = ['pg_dump', 'pg_restore'].map((name) => join(folder, name));
      const line = `${dump} -Fc ${trial.urlOf(backup)} | ${load} -d ${trial.urlOf()} ${flags.join(' ')}`;
      const { code, stderr } = await runToEnd(['sh', '-c', line]);
      equal(code, 0, stderr);
    };
    const backup = `${trial.name}_backup`;
    await trial.stage.postgres.query(`create database ${backup}`);
    await (await trial.connect()).outbox({ pool: trial.newPool(trial.urlOf(backup)), relay: false });

    // In a large database, minutes pass between the sections.
    await restore('--clean', '--section=pre-data');
    await trial.until(
      'the relay has met the empty tables',
      async () => trial.logged.join().includes('a restore') || (await identities(trial.pool)).length > 0,
    );
    await restore('--section=data', '--section=post-data');
    await add(2);

    equal((await identities(trial.pool)).length, 1);
    deepEqual(await trial.values(), [1, 2]);
  },

  'a second identity, which a restore beside 0.7.0 has left, repeats no job': async (trial) => {
    const { add } = await openShop(trial, trial.pool);
    await trial.pool.query(`alter table ottla.outbox_identity drop constraint outbox_identity_pkey;
      insert into ottla.outbox_identity default values`);

    await add(1);
    await (await openShop(trial, trial.pool)).add(2);

    deepEqual(await trial.values(), [1, 2]);
    equal((await identities(trial.pool)).length, 1);
  },

  'a clone on another server becomes an outbox of its own': async (trial) => {
    const { postgres } = trial.stage;
    const production = await openShop(trial, trial.pool);
    await production.add('before');
    const original = await identities(trial.pool);
    await postgres.stop();
    const clone = await postgres.copied();
    trial.atEnd(() => clone.close());
    await Promise.all([postgres.start(), clone.start()]);
    await production.add('restarted');
    const clonePool = trial.newPool(`postgresql://postgres@127.0.0.1:${clone.port}/${trial.name}`);

    const staging = await openShop(trial, clonePool);
    await staging.add('staging');
    deepEqual(await identities(trial.pool), original);
    await production.close();
    // The next clone starts while production is down, and gets its lock.
    await clonePool.query('update ottla.outbox_identity set id = $1', original);
    await staging.add('staging first');
    await (await openShop(trial, trial.pool)).add('production');

    deepEqual(await trial.values(), ['before', 'restarted', 'staging', 'staging first', 'production']);
    equal(trial.logged.filter((line) => line.startsWith('outbox.copy.separated')).length, 2);
  },

  'a process in a drill uses an allowed clone, but not production, even after its restart': async (trial) => {
    const { postgres } = trial.stage;
    const site = async (): Promise<{ bootstrapServers: string }> => {
      const node = await SingleNode.started({ env: nodeEnv });
      trial.atEnd(() => node.close());
      return { bootstrapServers: node.bootstrap() };
    };
    const [east, west] = [await site(), await site()];
    const production = await openShop(trial, trial.pool, east);
    await postgres.stop();
    const clone = await postgres.copied();
    trial.atEnd(() => clone.close());
    await Promise.all([postgres.start(), clone.start()]);
    await production.add('before');
    await production.close();
    const operator = await trial.connect(west);
    const { standby } = await operator.admin();
    const writer = await trial.connect(east);
    const addresses = { primary: { servers: east.bootstrapServers }, standby: { servers: west.bootstrapServers } };
    await standby.pair((await writer.admin()).standby, addresses);
    await trial.until('the standby has a point', async () => (await standby.status()).pointTakenAtMs !== undefined);
    await standby.startDrill();
    const attempt = (shop: Shop): Promise<string> => shop.add('test').then(() => 'it was added', String);
    const followAdvice = async (message: string): Promise<void> => {
      const [, path = '', value = ''] = /ottla key put (\S+) (\w+)$/.exec(message) ?? [];
      await (await operator.coordination()).put(path, value);
    };

    await writer.outbox({ pool: trial.pool, relay: false });
    const queue = await writer.queue(trial.name);
    await trial.commit((db) => queue.add('real', { db }));
    await operator.outbox({ pool: trial.pool, relay: false });
    const producer = await operator.producer();
    const send = (): Promise<unknown> => trial.commit((db) => producer.send({ topic: trial.name, value: '1' }, { db }));
    await rejects(send(), /in a drill/);
    const mistaken = await openShop(trial, trial.pool, west);
    match(await attempt(mistaken), /is that of the primary\./);
    const findings = async (): Promise<string> => JSON.stringify(await (await operator.admin()).diagnose());
    await trial.until('doctor shows the refusal', async () => (await findings()).includes('Use another database'));
    ok(!(await findings()).includes('ottla key put'));
    const clonePool = trial.newPool(`postgresql://postgres@127.0.0.1:${clone.port}/${trial.name}`);
    const rehearsal = await openShop(trial, clonePool, west);
    await followAdvice(await attempt(rehearsal));
    await trial.until('the clone is allowed', async () => !(await attempt(rehearsal)).includes('in a drill'));
    // This warning takes more checks than the separation of a copy.
    await trial.until('the row of production is late', () => trial.logged.join().includes('outbox.rows.waiting'));
    deepEqual(await identities(trial.pool), await identities(clonePool));
    await Promise.all([rehearsal.close(), mistaken.close()]);
    await postgres.stop();
    await postgres.start();
    trial.logged.length = 0;
    const late = await openShop(trial, trial.pool, west);
    await trial.until('the relay refuses', () => /relay\.failed.*in a drill/.test(trial.logged.join()));

    match(await attempt(late), /or a copy of it/);
    equal(await trial.rowCount(), 1);
    deepEqual(await trial.values(trial.name, operator), ['before', 'test']);
    await late.close();
    const forgotten = await trial.connect(west);
    const forgottenOutbox = await forgotten.outbox({ pool: clonePool });
    const testQueue = await forgotten.queue(trial.name);
    const addTest = (): Promise<unknown> => trial.commit((db) => testQueue.add('test', { db }), clonePool);
    await addTest().then(() => forgottenOutbox.flush());
    await standby.endDrill();
    await trial.until('the clone is refused', async () => /has ended/.test(await addTest().then(String, String)));
    await forgotten.close(0);
    await rejects(send(), /in a drill/);
    await (await openShop(trial, trial.pool, east)).flush();
    deepEqual(await trial.values(trial.name, writer), ['before', 'real']);
    await standby.switchOver();
    await trial.until('the new primary allows it', () => send().then(Boolean, () => false));
  },

  'a locked table holds one connection of the pool, and doctor names the lock': async (trial) => {
    const pool = new pg.Pool({ connectionString: trial.urlOf(), max: 3 });
    trial.atEnd(() => pool.end());
    const { add, flush } = await openShop(trial, pool);
    await add(1);

    await trial.commit(async (db) => {
      await db.query('lock table ottla.outbox');
      await Promise.all([1, 2, 3].map(() => rejects(flush())));
      const waiting = "select from pg_locks where not granted and relation = 'ottla.outbox'::regclass";
      equal((await db.query(waiting)).rowCount, 1);
      await trial.finding(/waits for a lock that the database process \d+ holds/);
      equal((await db.query(waiting)).rowCount, 1);
    });
    await add(2);

    deepEqual(await trial.values(), [1, 2]);
  },

  'the relay gives up a connection that never responds': async (trial) => {
    let isDead = false;
    const query = (text: string, values?: unknown[]): Promise<pg.QueryResult> => {
      if (!isDead) return trial.pool.query(text, values);
      isDead = false;
      return new Promise(() => undefined);
    };
    const client = await trial.connect();
    await client.outbox({ pool: { totalCount: 0, query } });
    const queue = await client.queue(trial.name);

    isDead = true;
    await trial.commit((db) => queue.add(1, { db }));
    await trial.until('the row is published', async () => (await trial.rowCount()) === 0);

    deepEqual(await trial.values(), [1]);
  },

  'a pool without an error listener outlives its server': async (trial) => {
    const pool = new pg.Pool({ connectionString: trial.urlOf() });
    trial.atEnd(() => pool.end());
    const { add, close } = await openShop(trial, pool);
    for (const idle of await Promise.all([pool.connect(), pool.connect()])) idle.release();

    await trial.stage.postgres.stop();
    await trial.stage.postgres.start();
    await add(1);
    await close();

    match(trial.logged.join(), /outbox.connection.lost/);
    equal(pool.listenerCount('error'), 0);
  },

  'getShop works once the database is there': async (trial) => {
    const shop = pathToFileURL(compiled(pathToFileURL(`${root}examples/nextjs/lib/shop.ts`)));
    const script = `const { getShop } = await import('${shop.href}');
      console.log(await getShop().catch(String));
      process.env.PGDATABASE = '${trial.name}';
      const { client, pool } = await getShop();
      await client.close();
      await pool.end();`;
    const { postgres, node } = trial.stage;
    const env = { ...postgres.env, PGDATABASE: 'later', OTTLA_BOOTSTRAP_SERVER: node.bootstrap() };

    const { code, stdout, stderr } = await runToEnd([process.execPath, '--input-type=module', '-e', script], { env });

    equal(code, 0, stderr);
    ok(stdout.includes('database "later" does not exist'), stdout);
  },
};

interface Shop {
  /** Resolves when the job is published. */
  readonly add: (data: unknown) => Promise<unknown>;
  readonly flush: () => Promise<unknown>;
  readonly close: () => Promise<void>;
}

async function openShop(trial: Trial, pool: pg.Pool, options?: ConnectOptions): Promise<Shop> {
  const client = await trial.connect(options);
  const outbox = await client.outbox({ pool });
  const queue = await client.queue(trial.name, { partitions: 1 });
  const flush = (): Promise<unknown> => outbox.flush({ timeout: waitMsMax });
  return {
    add: (data) => trial.commit((db) => queue.add(data, { db }), pool).then(flush),
    flush,
    close: () => client.close(),
  };
}

async function identities(pool: pg.Pool): Promise<string[]> {
  return (await pool.query<{ id: string }>('select id from ottla.outbox_identity')).rows.map(({ id }) => id);
}
