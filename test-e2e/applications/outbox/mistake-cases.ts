/** Mistakes of users and operators. Each is rejected or reported, and the case follows the advice. */
import { deepEqual, doesNotMatch, equal, match, ok, rejects } from 'node:assert/strict';
import type { RpcNetwork } from '@ottla/base';
import { platformOf } from '@ottla/client-core';
import { startNode } from '@ottla/node';
import { program } from '../../support/node-process.ts';
import { runToEnd } from '../../support/processes.ts';
import { type Cases, type Trial, waitMsMax } from './stage.ts';

export const mistakeCases: Cases = {
  'the relay continues after a fault of its background work': async (trial) => {
    const real = platformOf({});
    const faults: (() => void)[] = [];
    const channel: RpcNetwork['channel'] = (options) => {
      const inner = real.rpc.channel(options);
      return {
        unary: (...given) => inner.unary(...given),
        close: () => inner.close(),
        open: (method, handler, callOptions) => {
          faults.push(() => handler.message(null as never));
          return inner.open(method, handler, callOptions);
        },
      };
    };
    const client = await trial.connect({ platform: { ...real, rpc: { ...real.rpc, channel } } });
    const outbox = await client.outbox({ pool: trial.pool });
    const queue = await client.queue(trial.name, { partitions: 1 });
    await trial.commit((db) => queue.add(1, { db }));
    await outbox.flush();

    for (const fault of faults.splice(0)) fault();
    await trial.commit((db) => queue.add(2, { db }));
    await outbox.flush();

    match(trial.logged.join(), /client.background.failed/);
    deepEqual(await trial.values(), [1, 2]);
  },

  'a misplaced transaction or an invalid job adds nothing': async (trial) => {
    const client = await trial.connect();
    const queue = await client.queue(trial.name);
    const producer = await client.producer();
    const record = { topic: trial.name, value: 'x' };
    await rejects(
      trial.commit((db) => queue.add(1, { db })),
      /await client.outbox\(\{ pool \}\) first/,
    );
    await trial.commit((db) => rejects(client.outbox({ pool: db as never }), /must be a pg.Pool/));
    await client.outbox({ pool: trial.pool, relay: false });
    await rejects(client.outbox({ pool: trial.pool }), /has an outbox already/);
    const choosing = await client.producer({ partitioner: { partition: () => 0 } });
    const ledger = await client.keyedTopic(trial.name);

    await trial.commit(async (db) => {
      const mistakes: [RegExp, () => Promise<unknown>][] = [
        [/pass it as \{ db \}/, () => queue.add(1, { transaction: db as never })],
        [/is the option db/, () => queue.add(1, { tx: db } as never)],
        [/as \{ db \}/, () => queue.add(1, db as never)],
        [/as \{ db \}/, () => queue.addMany([{ data: 1 }], db as never)],
        [/give it to addMany/, () => queue.addMany([{ data: 1, db } as never])],
        [/leave out ids/, () => queue.addMany([{ data: 1 }], { db, ids: true })],
        [/after the commit/, () => queue.addUnique(1, { db, customId: 'a' } as never)],
        [/has no option "db"/, () => queue.schedule('a', { every: '1h', db } as never, 1)],
        [/must be an open transaction/, () => queue.add(1, { db: Promise.resolve(db) })],
        [
          /either to db or to transaction/,
          () => client.transaction((transaction) => queue.addMany([{ data: 1 }], { db, transaction })),
        ],
        [/delay/, () => queue.add(1, { db, delay: 'soon' })],
        [
          /cannot be serialized: value\.tags is an instance of Set/,
          () => queue.addMany([{ data: 1 }, { data: { tags: new Set() } }], { db }),
        ],
        [/bytes/, () => queue.add('x'.repeat(40 * 1024 * 1024), { db })],
        [/as \{ db \}/, () => producer.send(record, db as never)],
        [/as \{ db \}/, () => producer.send(record, { trx: db } as never)],
        [/as \{ db \}/, () => producer.send({ ...record, db } as never)],
        [/no valid topic/, () => producer.send({ ...record, topic: 'a b' }, { db })],
        [/cannot call your partitioner/, () => choosing.send(record, { db })],
        [/only add, addMany/, () => ledger.append('a', [{ value: 1 }], { expected: null, db } as never)],
        [/abort/i, () => queue.add(1, { db, signal: AbortSignal.abort() })],
      ];
      for (const [message, mistake] of mistakes) await rejects(mistake, message, String(mistake));
    });

    equal(await trial.rowCount(), 0);
    ok(!(await (await client.admin()).listTopics()).some(({ name }) => name === trial.name));
  },

  'a missing table and missing privileges come with their SQL': async (trial) => {
    const user = `${trial.name}_user`;
    await trial.pool.query(`create user ${user}`);
    const pool = trial.newPool(trial.urlOf(trial.name, user));
    const client = await trial.connect();
    const failure = (createTables: boolean): Promise<string> =>
      client.outbox({ pool, createTables }).then(String, String);

    match(await failure(true), /cannot be created \(permission denied/);
    await trial.pool.query((await failure(false)).split('run this in a migration:')[1] ?? '');
    await trial.pool.query((await failure(false)).split('run: ')[1]?.replaceAll('THE_USER', user) ?? '');
    const outbox = await client.outbox({ pool, createTables: false });
    const queue = await client.queue(trial.name);
    await trial.commit((db) => queue.add(1, { db }), pool);
    await outbox.flush();

    deepEqual(await trial.values(), [1]);
  },

  'missing rights in the cluster come with their command': async (trial) => {
    const settings = { 'super.users': 'User:admin', 'allow.everyone.if.no.acl.found': true };
    const node = await startNode({ memory: true, settings });
    trial.atEnd(() => node.stop());
    const ottla = async (line: string): Promise<void> => {
      const env = { OTTLA_BOOTSTRAP_SERVER: node.grpcBootstrap };
      const { code, stderr } = await runToEnd([process.execPath, program, ...line.split(' ').slice(1)], { env });
      equal(code, 0, stderr);
    };
    // A resource with a rule is closed to all other users.
    await ottla('ottla acl grant other --operation all --topic * --transactional-id * --lock * --key * --group *');
    const client = await trial.connect({ bootstrapServers: node.grpcBootstrap });

    const failure = await client.outbox({ pool: trial.pool }).then(String, String);
    await ottla(failure.split('needs these rights: ')[1]?.replace('USER', 'ANONYMOUS') ?? failure);
    const outbox = await client.outbox({ pool: trial.pool });
    const queue = await client.queue(trial.name, { partitions: 1 });
    await trial.commit((db) =>
      queue.addMany(
        [1, 2, 3].map((data) => ({ data, key: 'ada' })),
        { db },
      ),
    );
    deepEqual(await outbox.flush(), { rejected: 1, blocked: 2 });
    await ottla(`ottla acl grant ANONYMOUS --adder --topic ${trial.name}`);
    await trial.until('the rows are tried again', async () => (await trial.rowCount()) === 0);
    await outbox.close();

    await ottla(`ottla acl grant ANONYMOUS --operation read --topic ${trial.name}`);
    deepEqual(await trial.values(trial.name, client), [1, 2, 3]);
    deepEqual(
      trial.logged.filter((line) => !line.startsWith('outbox.rows.rejected')),
      [],
    );
  },

  'a rejected row is set aside and reported, and only its key waits': async (trial) => {
    const client = await trial.connect();
    const admin = await client.admin();
    await admin.createTopics([{ name: trial.name, partitions: 1, configs: { 'max.message.bytes': '2000' } }]);
    const outbox = await client.outbox({ pool: trial.pool });
    const queue = await client.queue<string>(trial.name);
    const large = 'x'.repeat(5_000);
    const jobs = [
      ['a', 'a1'],
      ['b', 'b1'],
      ['a', large],
      ['b', 'b2'],
      ['a', 'a3'],
    ] as const;

    await trial.commit((db) =>
      queue.addMany(
        jobs.map(([key, data]) => ({ key, data })),
        { db },
      ),
    );
    deepEqual(await outbox.flush(), { rejected: 1, blocked: 1 });
    await trial.commit((db) =>
      queue.addMany(
        [
          { key: 'a', data: 'a4' },
          { key: 'b', data: 'b3' },
        ],
        { db },
      ),
    );
    deepEqual(await outbox.flush(), { rejected: 1, blocked: 2 });
    const { remedy } = await trial.finding(/rejected 1 row of .*, and 2 more wait for their keys: .*max.message.bytes/);

    deepEqual(await trial.values(), ['a1', 'b1', 'b2', 'b3']);
    deepEqual(
      [await trial.metric('ottla_outbox_rows', 'rejected'), await trial.metric('ottla_outbox_rows', 'blocked')],
      [1, 2],
    );
    match(trial.logged.join(), /outbox.rows.rejected/);

    await admin.alterConfigs({ type: 'topic', name: trial.name }, [
      { name: 'max.message.bytes', operation: 'set', value: '9000' },
    ]);
    await trial.pool.query(/update .*?;/.exec(remedy ?? '')?.[0] ?? '');
    await trial.finding(/no row is stuck/);
    await outbox.flush();
    deepEqual((await trial.values()).slice(4), [large, 'a3', 'a4']);
  },

  'an oversized row repeats no other record, and fails only the calls about its job': async (trial) => {
    const client = await trial.connect();
    const admin = await client.admin();
    await admin.createTopics([{ name: trial.name, partitions: 1, configs: { 'max.message.bytes': '2000' } }]);
    const outbox = await client.outbox({ pool: trial.pool });
    const queue = await client.queue<string>(trial.name, { keepResults: '1h' });
    const jobs = Array.from({ length: 15 }, (_, at) => ({
      data: 'x'.repeat(at === 9 ? 5_000 : 1),
      customId: `job${at}`,
    }));

    await trial.commit((db) => queue.addMany(jobs, { db }));
    await trial.until('the other rows are published', async () => (await trial.rowCount()) === 1);

    equal((await trial.records(trial.name, client, 'read_uncommitted')).length, 14);
    deepEqual(await outbox.flush(), { rejected: 1, blocked: 0 });
    equal((await queue.getJob('job10'))?.data, 'x');
    await rejects(queue.result('job9'), /job job9 .*max.message.bytes/);
  },

  'rows that no topic takes are rejected, and can be given up': async (trial) => {
    const client = await trial.connect();
    const short = `${trial.name}-short`;
    await (await client.admin()).createTopics([{ name: short, partitions: 1, configs: { 'retention.ms': '60000' } }]);
    const outbox = await client.outbox({ pool: trial.pool });
    const [queue, strict] = await Promise.all([
      client.queue(short),
      client.producer({ allowAutoTopicCreation: false }),
    ]);

    await trial.commit(async (db) => {
      await queue.addMany(
        [
          { data: 1, key: 'a', delay: '1h' },
          { data: 2, key: 'a' },
        ],
        { db },
      );
      await strict.send({ topic: `${trial.name}-missing`, value: '3' }, { db });
      await strict.send({ topic: short, partition: 9, value: '4' }, { db });
      await db.query(`insert into ottla.outbox (topic, options) values ('${short}', 'by hand')`);
      await strict.send({ topic: short, value: '5' }, { db });
    });
    deepEqual(await outbox.flush(), { rejected: 4, blocked: 1 });
    const { remedy } = await trial.finding(/rejected 4 rows/);
    await trial.pool.query(/delete from .*/.exec(remedy ?? '')?.[0] ?? '');
    await outbox.flush();

    deepEqual(await trial.values(short), [5, 2]);
  },

  'an outbox without a relay is reported': async (trial) => {
    const client = await trial.connect();
    await client.outbox({ pool: trial.pool, relay: false });
    const queue = await client.queue(trial.name);
    await trial.commit((db) => queue.add(1, { db }));
    await age(trial);

    await trial.finding(/has no relay; the oldest of 1 row has waited 6\d\d s/);
    equal(await trial.metric('ottla_outbox_relay_up'), 0);
    ok((await trial.metric('ottla_outbox_oldest_row_seconds')) >= 600);
    match(trial.logged.join(), /outbox.rows.waiting/);

    await (await trial.connect()).outbox({ pool: trial.pool });
    await trial.finding(/has a relay, and no row is stuck/);
    deepEqual(await trial.values(), [1]);
    equal(await trial.metric('ottla_outbox_relay_up'), 1);
  },

  'a relay that cannot delete its rows is reported, and publishes them once': async (trial) => {
    const client = await trial.connect();
    const outbox = await client.outbox({ pool: trial.pool });
    const queue = await client.queue(trial.name, { partitions: 1 });
    await trial.pool.query(`create function keep() returns trigger language plpgsql as 'begin return null; end';
      create trigger keep before delete on ottla.outbox for each row execute function keep()`);

    await trial.commit((db) => queue.add(1, { db }));
    await trial.finding(/the relay of .* fails.*remove row-level security and triggers/);
    equal(await trial.metric('ottla_outbox_relay_up'), 0);
    await trial.commit((db) => queue.add(2, { db }));
    await trial.pool.query('drop trigger keep on ottla.outbox');
    await outbox.flush();

    await trial.finding(/no row is stuck/);
    deepEqual(await trial.values(), [1, 2]);
  },

  'recreated and restored tables, and a deleted queue, lose no job': async (trial) => {
    const client = await trial.connect();
    const outbox = await client.outbox({ pool: trial.pool });
    const queue = await client.queue(trial.name, { partitions: 1 });
    const add = (data: number): Promise<unknown> =>
      trial.commit((db) => queue.add(data, { db })).then(() => outbox.flush({ timeout: waitMsMax }));
    await add(1);
    await outbox.close();
    // As after a restore, the next row has the number that the last marker lists.
    await trial.pool.query('truncate ottla.outbox restart identity');
    const adding = await client.outbox({ pool: trial.pool, relay: false });
    await trial.commit((db) => queue.add(2, { db }));
    const relay = await (await trial.connect()).outbox({ pool: trial.pool });
    await adding.flush();

    await trial.pool.query('drop schema ottla cascade');
    await trial.until('the relay has created the tables', () =>
      trial.rowCount().then(
        () => true,
        () => false,
      ),
    );
    await trial.commit((db) => queue.add(3, { db }));
    await relay.flush();
    deepEqual(await trial.values(), [1, 2, 3]);

    const admin = await client.admin();
    await admin.deleteTopics([trial.name]);
    await trial.commit((db) => queue.add(4, { db }));
    await relay.flush({ timeout: waitMsMax });
    deepEqual(await trial.values(), [4]);
    match(trial.logged.join(), new RegExp(`topic ${trial.name} was deleted`));
    doesNotMatch(trial.logged.join(), /consumer|deliveryTimeoutMs/);
    equal(
      (await admin.describeConfigs({ type: 'topic', name: trial.name }, ['retention.keep.unfinished']))[0]?.value,
      'true',
    );
  },

  'a relay follows a new identity of its table, and the report of a lost database can be deleted': async (trial) => {
    const client = await trial.connect();
    const outbox = await client.outbox({ pool: trial.pool });
    const queue = await client.queue(trial.name, { partitions: 1 });
    await trial.finding(/has a relay/);

    await trial.pool.query('update ottla.outbox_identity set id = default');
    await trial.until('the relay has noticed', () => trial.logged.join().includes('were emptied or created again'));
    await trial.pool.query('truncate ottla.outbox_identity');
    await trial.commit((db) => queue.add(1, { db }));
    await outbox.flush();
    deepEqual(await trial.values(), [1]);

    await trial.stage.postgres.query(`drop database ${trial.name} with (force)`);
    await trial.finding(/fails.*does not exist/);
    await outbox.close();
    const { remedy } = await trial.finding(/fails/);
    const env = { OTTLA_BOOTSTRAP_SERVER: trial.stage.node.bootstrap() };
    const words = /"ottla (key delete .*)"/.exec(remedy ?? '')?.[1]?.split(' ') ?? [];
    equal((await runToEnd([process.execPath, program, ...words], { env })).code, 0);
    ok(Number.isNaN(await trial.metric('ottla_outbox_relay_up')), 'a report is left');
  },

  'a database and its copy each have a relay': async (trial) => {
    const { postgres } = trial.stage;
    const [template, copy] = [`${trial.name}_template`, `${trial.name}_copy`];
    await postgres.query(`create database ${template}`);
    const [first, second] = await Promise.all([trial.connect(), trial.connect()]);
    const setUp = trial.newPool(trial.urlOf(template));
    await (await first.outbox({ pool: setUp, relay: false })).close();
    await postgres.query(`select pg_terminate_backend(pid) from pg_stat_activity where datname = '${template}'`);
    await postgres.query(`create database ${copy} template ${template}`);

    for (const [client, database] of [
      [first, template],
      [second, copy],
    ] as const) {
      const pool = trial.newPool(trial.urlOf(database));
      const outbox = await client.outbox({ pool });
      trial.atEnd(() => outbox.close());
      const queue = await client.queue(trial.name, { partitions: 1 });
      await trial.commit((db) => queue.add(database, { db }), pool);
      await outbox.flush();
    }

    deepEqual(await trial.values(), [template, copy]);
  },

  'two clusters on one table each get their own jobs': async (trial) => {
    const node = await startNode({ memory: true });
    trial.atEnd(() => node.stop());
    const [ours, theirs] = await Promise.all([
      trial.connect(),
      trial.connect({ bootstrapServers: node.grpcBootstrap }),
    ]);
    const [ourOutbox, theirOutbox] = await Promise.all([
      // No process wakes this relay for the rows of the other cluster.
      ours.outbox({ pool: trial.pool, pollInterval: 100 }),
      theirs.outbox({ pool: trial.pool }),
    ]);
    const [ourQueue, theirQueue] = await Promise.all([
      ours.queue(trial.name, { partitions: 1 }),
      theirs.queue(trial.name),
    ]);

    await trial.commit((db) => ourQueue.add('ours', { db }).then(() => theirQueue.add('theirs', { db })));
    await Promise.all([ourOutbox.flush(), theirOutbox.flush()]);
    deepEqual([await trial.values(), await trial.values(trial.name, theirs)], [['ours'], ['theirs']]);

    await theirOutbox.close();
    await theirs.outbox({ pool: trial.pool, relay: false });
    await trial.commit((db) => theirQueue.add('left', { db }));
    await age(trial);
    const { remedy } = await trial.finding(/has 1 row for another cluster/);
    await trial.commit((db) => theirQueue.add('fresh', { db }));
    await trial.pool.query(/update .*/.exec(remedy ?? '')?.[0] ?? '');
    await ourOutbox.flush();
    deepEqual(await trial.values(), ['ours', 'left']);
  },
};

function age(trial: Trial): Promise<unknown> {
  return trial.pool.query("update ottla.outbox set added_at = now() - interval '10 minutes'");
}
