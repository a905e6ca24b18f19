/** The same changes are read by Debezium and by our sources, from the same config. Keys, `op`, `before` and `after` must be equal. */

import { isDeepStrictEqual } from 'node:util';
import { Consumer, serdes } from '@ottla/consumer';
import { expect } from 'vitest';
import { lightJava } from '../../support/programs/java.ts';
import { findDebezium } from '../../support/programs/kafka-distribution.ts';
import { test } from '../../support/test.ts';
import { debeziumConfig, type Engine, startDebezium, startOurs } from './debezium.ts';
import { Samples } from './samples.ts';
import { findServer, type Row, type Server, startServer } from './servers.ts';

const tables = ['samples', 'strict', 'whole', 'last'];
const sides = ['debezium', 'ottla'];
/** The differences in trailing zeros that the package's README lists. */
const listed = [
  'Debezium has {"scale":1,"value":"ew=="}, and we have {"scale":2,"value":"BM4="}',
  'Debezium has "2024-02-29T13:05:59.12Z", and we have "2024-02-29T13:05:59.120Z"',
  'Debezium has "2038-01-18T03:14:07Z", and we have "2038-01-18T03:14:07.000Z"',
];

test("our sources publish Debezium's keys, operations and rows", async ({ need, startNode, folder }) => {
  const java = [...lightJava, '-cp', need(await findDebezium(console.log))];
  const node = await startNode();
  await using postgres = await startServer('postgres', need(await findServer('postgres')));
  await using mariadb = await startServer('mariadb', need(await findServer('mariadb')));
  const servers = [postgres, mariadb];
  const environment = { node: node.process, folder };
  const bootstrapServers = node.bootstrap();
  const names = servers.flatMap(({ system }) => sides.map((side) => `${side}_${system}`));
  const topics = names.flatMap((name) => tables.map((table) => `${name}.shop.${table}`));
  await node.admin.createTopics(topics.map((name) => ({ name, partitions: 1 })));
  await using consumer = new Consumer({
    ...{ bootstrapServers, isolationLevel: 'read_committed', autoOffsetReset: 'earliest' },
    ...{ keyDeserializer: serdes.string, valueDeserializer: serdes.string },
  });
  consumer.assign(topics.map((topic) => ({ topic, partition: 0 })));
  const events = new Map(topics.map((topic) => [topic, [] as Row[]]));
  for (const server of servers) await server.run(firstRows(server));
  const configs = (side: string) =>
    servers.map((server) => ({
      ...debeziumConfig(server, 'shop', `${side}_${server.system}`, environment),
      'skipped.operations': 'none',
      ...(server.isPostgres && { 'read.unchanged.values': 'false' }),
      'column.mask.hash.SHA-256.with.salt.first': 'shop.whole.a',
      'column.mask.hash.v2.SHA-256.with.salt.second': 'shop.whole.b',
    }));
  const engines: Engine[] = [
    startDebezium(java, configs('debezium'), environment),
    ...configs('ottla').map((config) => startOurs(config, environment)),
  ];
  const untilRows = (table: string, count: number): Promise<unknown> =>
    Promise.all(
      engines.map((engine, index) =>
        engine.until(`each topic of ${table} has ${count} records`, async () => {
          if (index === 0)
            for (const { topic, key, value } of await consumer.poll(100)) events.get(topic)?.push(fieldsOf(key, value));
          return names.every((name) => events.get(`${name}.shop.${table}`)!.length >= count);
        }),
      ),
    );
  try {
    await untilRows('samples', 3);
    // The last table of the snapshots.
    await untilRows('whole', 1);
    for (const server of servers) await server.run(changes(server));
    await untilRows('last', 1);
    await untilRows('samples', 13);
    await untilRows('strict', 7);
    await untilRows('whole', 6);
  } finally {
    for (const { child } of engines) child.kill('SIGKILL');
  }
  for (const server of servers)
    for (const table of tables) {
      const [theirs = [], ours = []] = sides.map((side) => events.get(`${side}_${server.system}.shop.${table}`));
      console.log(`  ${server.system}.${table}: ${theirs.length} and ${ours.length} records`);
      const unlisted = differences(theirs, ours).filter(
        (difference) => !listed.some((one) => difference.endsWith(one)),
      );
      expect.soft(unlisted, `${server.system}.${table}`).toEqual([]);
    }
});

function firstRows(server: Server): string {
  const samples = new Samples(server, false);
  return `create schema shop; ${samples.create('shop')}; ${samples.insert('shop', 1)}; create table shop.last (id int primary key);
    create table shop.strict (b varchar(9), a int, n int not null, t text not null, d decimal(5,2) not null, o int, primary key (a, b));
    create table shop.whole (id int primary key, t text, a varchar(20) default 'ü€', b text); insert into shop.whole values (0, null, 'a', 'b');
    ${server.isPostgres ? 'alter table shop.whole replica identity full' : 'do 1'}`;
}

function changes(server: Server): string {
  const samples = new Samples(server, false);
  const large = server.isPostgres ? "(select string_agg(md5(n::text), '') from generate_series(1, 500) n)" : "'text'";
  return [
    ...[samples.insert('shop', 4), samples.update('shop', 1), samples.update('shop', 6)],
    ...['update shop.samples set id = 7 where id = 4', 'delete from shop.samples where id = 2'],
    ...[
      `insert into shop.strict values ('b', 1, 2, ${large}, 1.5, 3)`,
      'update shop.strict set n = 4',
      'delete from shop.strict',
    ],
    ...[
      'alter table shop.strict add column added int',
      "insert into shop.strict values ('c', 1, 2, 't', 1.5, 3, 4)",
      'delete from shop.strict',
    ],
    ...[
      `insert into shop.whole (id, t, b) values (1, 'a', '🦦')`,
      "update shop.whole set t = 'b' where id = 1",
      'delete from shop.whole where id = 1',
      'truncate table shop.whole',
    ],
    'insert into shop.last values (1)',
  ].join(';');
}

/** Long integers become text, so that none is rounded. */
function fieldsOf(key: string | null, value: string | null): Row {
  const parsed = (json: string | null) => JSON.parse(json?.replace(/(?<=[:,[])-?\d{16,}(?=[,}\]])/g, '"$&"') ?? 'null');
  const event = parsed(value);
  const fields: Row = { key: JSON.stringify(parsed(key)), op: event?.op ?? 'tombstone' };
  for (const part of ['before', 'after'])
    for (const [name, field] of Object.entries(event?.[part] ?? { 'is null': true })) fields[`${part}.${name}`] = field;
  return fields;
}

function differences(theirs: readonly Row[], ours: readonly Row[]): string[] {
  if (theirs.length !== ours.length) return [`Debezium has ${theirs.length} records, and we have ${ours.length}`];
  const shown = (value: unknown): string => (value === undefined ? 'nothing' : JSON.stringify(value).slice(0, 80));
  return theirs.flatMap((event, index) =>
    Object.keys({ ...event, ...ours[index] })
      .filter((name) => !isDeepStrictEqual(event[name], ours[index]![name]))
      .map(
        (name) =>
          `record ${index}, ${name}: Debezium has ${shown(event[name])}, and we have ${shown(ours[index]![name])}`,
      ),
  );
}
