/** The cases for one kind of database. */

import { deepStrictEqual, match, ok, rejects, strictEqual } from 'node:assert';
import { chownSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import pg from 'pg';
import { createAuthority, issueCertificate } from '../../../packages/programs/node/src/security/certificates.ts';
import { until } from '../../support/wait.ts';
import { follow } from './advice.ts';
import { type Cases, eventsOf, type Trial } from './trial.ts';

async function errorsOf(trial: Trial, config = {}): Promise<string> {
  return (await trial.check(config)).flatMap(({ level, message }) => (level === 'error' ? message : [])).join('\n');
}

export const postgresCases: Cases = {
  'C2: the slot moves while only other tables change, and never past an uncommitted record': async (trial) => {
    await trial.run('create table FROM.items (id int primary key); create table TO.other (id int)');
    const source = trial.source({ 'heartbeat.interval.ms': '0' });
    const now = async () => String((await trial.run('select pg_current_wal_lsn() as lsn'))[0]!['lsn']);
    const reached = async (lsn: string) =>
      (
        await trial.run(
          `select 1 from pg_replication_slots where slot_name = 'ottla_${trial.from}' and confirmed_flush_lsn >= '${lsn}'`,
        )
      ).length > 0;
    await source.start();
    await trial.run('insert into TO.other values (1)');
    const quiet = await now();
    await source.readUntil(() => reached(quiet));

    await trial.run('insert into FROM.items values (1)');
    const written = await now();
    await trial.run('insert into TO.other values (2)');
    while ((await source.poll()).records.length === 0);
    await source.poll();
    strictEqual(await reached(written), false);
    await source.commit();
    await source.readUntil(() => reached(written));
  },

  'C3: the sink keeps large values that did not change, under each replica identity': async (trial) => {
    const tables = { plain: 'default', whole: 'full', indexed: 'using index indexed_pkey' };
    const large = 'from generate_series(1, 2000) n';
    for (const [table, identity] of Object.entries(tables))
      await trial.run(`create table FROM.${table} (id int primary key, n int, text text not null, bytes bytea, list int[]);
        create table TO.${table} (like FROM.${table} including all); alter table FROM.${table} replica identity ${identity};
        insert into FROM.${table} select id, 0, text, text::bytea, list from generate_series(1, 2) id,
          (select string_agg(md5(n::text), '') as text, array_agg(hashint4(n)) as list ${large}) large`);
    const [source, sink] = [trial.source({ 'read.unchanged.values': 'false' }), await trial.sink()];
    await source.start();
    await source.readUntil(6);
    for (const table of Object.keys(tables))
      await trial.run(`update FROM.${table} set n = 1; update FROM.${table} set id = 3 where id = 2`);
    await source.readUntil(21);
    await trial.deliver(source, sink);

    ok(eventsOf(source.records).some(({ after }) => after?.['text'] === '__debezium_unavailable_value'));
    for (const table of Object.keys(tables)) await trial.expectEqual(table);
  },

  'an update has the large value that it left alone': async (trial) => {
    await trial.run(`create table FROM.items (id int primary key, n int, text text);
      insert into FROM.items select 1, 0, string_agg(md5(n::text), '') from generate_series(1, 2000) n`);
    const source = trial.source();
    await source.start();
    await source.readUntil(1);

    await trial.run('update FROM.items set n = 1');

    const [copied, updated] = eventsOf(await source.readUntil(2));
    deepStrictEqual(updated?.after, { ...copied?.after, n: 1 });
  },

  'a partitioned table has one topic, and a generated column is left out': async (trial) => {
    const kind = (await trial.logsStoredColumns()) ? 'virtual' : 'stored';
    await trial.run(`create table FROM.items (id int primary key, twice int generated always as (id * 2) ${kind}) partition by hash (id);
      create table FROM.part partition of FROM.items for values with (modulus 1, remainder 0); insert into FROM.items values (1)`);
    const source = trial.source();
    await source.start();
    await source.readUntil(1);
    await trial.run('insert into FROM.items values (2)');

    deepStrictEqual(
      eventsOf(await source.readUntil(2)).map(({ after }) => after),
      [{ id: 1 }, { id: 2 }],
    );
    deepStrictEqual(new Set(source.records.map(({ topic }) => topic)), new Set([`db.${trial.from}.items`]));
  },

  'a table that is rewritten during the snapshot loses no rows': async (trial) => {
    await trial.run('create table FROM.items (id int primary key); insert into FROM.items values (1)');
    const source = trial.source();
    await source.start();
    await trial.run('alter table FROM.items alter id type bigint');

    await rejects(source.poll(), /rewritten/);
    await source.stop();
    await source.start();
    await source.readUntil(1);
  },

  'a table that joins the publication of a running source is copied': async (trial) => {
    await trial.run(`create table FROM.a (id int primary key); create table FROM.b (id int primary key);
      insert into FROM.a values (1); insert into FROM.b values (2); create publication FROM for table FROM.a`);
    const source = trial.source({ 'publication.name': trial.from, 'publication.autocreate.mode': 'disabled' });
    await source.start();
    await source.readUntil(1);
    await trial.run('alter publication FROM add table FROM.b');
    await trial.run('insert into FROM.b values (3)');

    await source.readUntil(3);
    await trial.run('insert into FROM.b values (4)');
    const events = eventsOf(await source.readUntil(4)).map(({ op, after }) => `${op} ${String(after?.['id'])}`);
    deepStrictEqual(events, ['r 1', 'r 2', 'r 3', 'c 4']);
  },

  'a publication of all tables tells a new table from a renamed one': async (trial) => {
    const source = trial.source({ 'publication.name': trial.from, 'table.include.list': `${trial.from}.in.*` });
    await trial.run('create publication FROM for all tables');
    try {
      await source.start();
      await trial.run('create table FROM.in_new (id int primary key); insert into FROM.in_new values (1)');
      await source.readUntil(1);
      await trial.run(`create table FROM.other (id int primary key); insert into FROM.other values (2);
        alter table FROM.other rename to in_old; insert into FROM.in_old values (3)`);
      const events = eventsOf(await source.readUntil(3)).map(({ op, after }) => `${op} ${String(after?.['id'])}`);
      deepStrictEqual(events, ['c 1', 'r 2', 'r 3']);
    } finally {
      await trial.run('drop publication FROM');
    }
  },

  'a table that is filled while the slot waits for its transaction is copied': async (trial) => {
    const source = trial.source({ 'publication.name': trial.from });
    await trial.run('create publication FROM for all tables');
    const client = new pg.Client({ host: '127.0.0.1', port: trial.server.process.port, user: 'postgres' });
    await client.connect();
    try {
      await client.query(`begin; create table ${trial.from}.items as select 1 as id`);
      const started = source.start();
      await trial.until('the slot waits', "select 1 from pg_stat_activity where wait_event = 'transactionid'");
      await client.query('commit');
      await started;
      deepStrictEqual(eventsOf(await source.readUntil(1))[0]?.after, { id: 1 });
    } finally {
      await client.end();
      await trial.run('drop publication FROM');
    }
  },

  'a value without a form is rejected with advice, and a dropped slot is not replaced': async (trial) => {
    await trial.run(
      "create table FROM.items (id int primary key, amount numeric); insert into FROM.items values (1, 'NaN'), (2, 1)",
    );
    const source = trial.source({}, true);
    await source.start();
    await source.readUntil(1);
    await source.stop();

    match(String(source.rejected[0]?.error), /amount.*decimal\.handling\.mode/);
    await trial.until(
      'the slot is dropped',
      `select pg_drop_replication_slot(slot_name)::text from pg_replication_slots where slot_name = 'ottla_${trial.from}' and not active`,
    );
    await rejects(source.start(), /is gone/);
  },

  'an owner with a password reads over TLS, and a certificate of another authority is refused': async (trial) => {
    const folder = String((await trial.run('show data_directory'))[0]!['data_directory']);
    const write = (name: string, text: string): string => {
      writeFileSync(join(folder, name), text, { mode: 0o600 });
      chownSync(join(folder, name), statSync(folder).uid, statSync(folder).gid);
      return join(folder, name);
    };
    const validity = { notBefore: new Date(Date.now() - 3_600_000), notAfter: new Date(Date.now() + 3_600_000) };
    const [authority, stranger] = [await createAuthority(validity), await createAuthority(validity)];
    const own = await issueCertificate(authority, { ...validity, commonName: 'db', hosts: ['127.0.0.1'] });
    write('server.crt', own.certificate);
    write('server.key', own.key);
    write(
      'pg_hba.conf',
      `hostssl all ${trial.from} 127.0.0.1/32 scram-sha-256\n${readFileSync(join(folder, 'pg_hba.conf'), 'utf8')}`,
    );
    await trial.run(`create role FROM login replication password 'p''w'; grant create on database postgres to FROM; alter schema FROM owner to FROM;
      set role FROM; create table FROM.items (id int primary key); insert into FROM.items values (1)`);
    await trial.run('alter system set ssl = on');
    await trial.run('select pg_reload_conf()');
    await trial.until('the server has TLS', "select 1 where current_setting('ssl') = 'on'");
    const config = {
      ...{ 'database.user': trial.from, 'database.password': "p'w", 'database.sslmode': 'verify-full' },
      'database.sslrootcert': write('ca.crt', authority.certificate),
    };
    const source = trial.source(config);
    await source.start();
    await source.readUntil(1);
    await trial.run('insert into FROM.items values (2)');
    await source.readUntil(2);

    await rejects(trial.source({ ...config, 'database.password': '' }).start(), /password/);
    const other = write('other.crt', stranger.certificate);
    await rejects(trial.source({ ...config, 'database.sslrootcert': other }).start(), /certificate/);
  },

  'check names what to change, and a start changes nothing then': async (trial) => {
    await trial.run('create table FROM.keyless (id int); create role FROM login');

    match(await errorsOf(trial), /REPLICA IDENTITY FULL/);
    match(await errorsOf(trial, { 'database.user': trial.from }), /REPLICATION.*GRANT CREATE.*GRANT SELECT/s);
    match(await errorsOf(trial, { 'table.include.list': 'keyless' }), /public\.orders/);
    await rejects(trial.source().start(), { code: 'CONNECT_CONFIG' });
    await trial.run('update FROM.keyless set id = 1');
  },
};

export const mysqlCases: Cases = {
  'C6: server settings and partial rows are refused by name': async (trial) => {
    await trial.run(
      'create table FROM.items (id int primary key, a int, b int); insert into FROM.items values (1, 1, 1)',
    );
    const source = trial.source();
    await source.start();
    await source.readUntil(1);
    await trial.run("set session binlog_row_image = 'MINIMAL'; update FROM.items set a = 2");
    await rejects(source.readUntil(2), /binlog_row_image/);

    await trial.run("set global binlog_row_metadata = 'MINIMAL', global binlog_format = 'MIXED'");
    try {
      match(await errorsOf(trial), /SET GLOBAL binlog_format = 'ROW'.*SET GLOBAL binlog_row_metadata = 'FULL'/s);
      await rejects(trial.source().start(), { code: 'CONNECT_CONFIG' });
    } finally {
      await trial.run("set global binlog_row_metadata = 'FULL', global binlog_format = 'ROW'");
    }
  },

  'a user with a password needs only the privileges that Debezium needs': async (trial) => {
    await trial.run(`create table FROM.items (id int primary key); insert into FROM.items values (1);
      create user FROM@'127.0.0.1' identified by 'p''w'; grant select on FROM.* to FROM@'127.0.0.1'`);
    const login = { 'database.user': trial.from, 'database.password': "p'w" };
    await follow(trial, await errorsOf(trial, login));

    await trial.run("grant reload on *.* to FROM@'127.0.0.1'");
    const source = trial.source(login);
    await source.start();
    await source.readUntil(1);
    await trial.run('insert into FROM.items values (2)');
    await source.readUntil(2);
  },

  'the source follows a new log file, and reports a removed one': async (trial) => {
    await trial.run('create table FROM.items (id int primary key); insert into FROM.items values (1)');
    const source = trial.source();
    await source.start();
    await source.readUntil(1);
    for (const id of [2, 3]) {
      await trial.run(`flush binary logs; insert into FROM.items values (${id})`);
      await source.readUntil(id);
      await source.stop();
      await source.start();
    }
    await source.stop();
    const { file } = source.positions.find(({ offset }) => offset?.['file'])!.offset!;
    await until(
      'the file is removed',
      async () => {
        await trial.run('flush binary logs');
        await trial.run(`purge binary logs to '${String((await trial.run('show binary logs')).at(-1)!['Log_name'])}'`);
        return (await trial.run('show binary logs')).every((row) => row['Log_name'] !== file);
      },
      60_000,
    );

    deepStrictEqual(
      eventsOf(source.records).map(({ after }) => after?.['id']),
      [1, 2, 3],
    );
    await rejects(source.start(), /removed the binary log/);
  },
};
