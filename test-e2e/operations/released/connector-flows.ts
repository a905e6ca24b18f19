/** Each source connector, and each sink that keeps offsets in the other system, with a way to add numbered rows and to see which arrived. */
import { appendFileSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Admin } from '@ottla/admin';
import { serdes } from '@ottla/client-core';
import { Consumer } from '@ottla/consumer';
import { Producer } from '@ottla/producer';
import { type Config, type Server, type System, withServer } from '../../connect/sql/servers.ts';
import { findMongodb, Mongodb } from '../../support/programs/mongodb.ts';
import { findMariaDb } from '../../support/programs/mysql.ts';
import { findPostgres } from '../../support/programs/postgres.ts';
import { findSeaweedFs, SeaweedFs } from '../../support/programs/seaweedfs.ts';
import type { Found } from '../../support/requirements.ts';

export interface Stage {
  readonly grpc: string;
  /** The directory that workers may use. */
  readonly files: string;
  /** Returns what was found, or skips the case. */
  readonly need: <Value>(requirement: Found<Value>) => Value;
}

export interface Flow {
  /** Of the connector, and of the group of a sink. */
  readonly name: string;
  readonly config: Config;
  add(ids: readonly number[]): Promise<unknown> | void;
  /** With repetitions. */
  arrived(): Promise<number[]>;
}

type WithFlows = (stage: Stage, use: (flows: readonly Flow[]) => Promise<void>) => Promise<unknown>;

const withoutSchemas = { 'value.converter.schemas.enable': 'false' };

/** Each function starts its server, and ends it after `use`. */
export const systems: Readonly<Record<string, WithFlows>> = {
  files: (stage, use) => use(fileFlows(stage)),
  postgres: withDatabase('postgres', findPostgres),
  mariadb: withDatabase('mariadb', findMariaDb),
  mongodb: async (stage, use) => {
    const server = await Mongodb.started(stage.need(await findMongodb()));
    await use([mongodbFlow(stage, server)]).finally(() => server.close());
  },
  s3: async (stage, use) => {
    const store = await SeaweedFs.started(stage.need(await findSeaweedFs()));
    await s3Flow(stage, store)
      .then((flow) => use([flow]))
      .finally(() => store.close());
  },
};

function fileFlows(stage: Stage): Flow[] {
  const [file, inbox] = [join(stage.files, 'rows.csv'), join(stage.files, 'inbox')];
  const lines = (ids: readonly number[]): string => ids.map((id) => `${id},Zoë\r\n`).join('');
  writeFileSync(file, '\ufeffid,name\r\n');
  mkdirSync(inbox);
  return [
    {
      ...source(stage, 'file', { 'connector.class': 'file-source', file, topic: 'file' }),
      add: (ids) => appendFileSync(file, lines(ids)),
    },
    {
      ...source(stage, 'inbox', { 'connector.class': 'directory-source', 'input.path': inbox, topic: 'inbox' }),
      add: (ids) => writeFileSync(join(inbox, `${ids.join('-')}.csv`), `id,name\r\n${lines(ids)}`),
    },
  ];
}

function withDatabase(system: System, find: () => Found<unknown>): WithFlows {
  return (stage, use) => {
    stage.need(find());
    return withServer(system, async (server) => {
      await server.run('create schema shop; create schema polled; create schema copy');
      const flows = [await changeFlow(stage, server), await sqlSinkFlow(stage, server)];
      for (const mode of ['incrementing', 'timestamp', 'timestamp+incrementing'])
        flows.push(await pollingFlow(stage, server, mode));
      await use(flows);
      return [];
    });
  };
}

async function changeFlow(stage: Stage, server: Server): Promise<Flow> {
  await server.run('create table shop.orders (id int primary key)');
  // An earlier release does not know this setting.
  const { 'accept.unlogged.cascades': _, ...config } = server.source('shop');
  return {
    ...source(stage, 'db.shop.orders', { 'connector.class': server.sourceName, ...config }),
    add: (ids) => server.run(`insert into shop.orders values ${ids.map((id) => `(${id})`).join()}`),
  };
}

async function pollingFlow(stage: Stage, server: Server, mode: string): Promise<Flow> {
  const table = mode.replace('+', '_');
  await server.run(`create table polled.by_${table} (id int primary key, changed timestamp(3) not null)`);
  const rowOf = (id: number): string => `(${id}, '2026-01-01 00:00:${10 + id}.250')`;
  return {
    ...source(stage, `by_${table}`, {
      ...{ 'connector.class': 'sql-source', ...server.url('polled'), 'table.include.list': `polled\\.by_${table}` },
      ...{ mode, 'poll.interval.ms': '200' },
      ...(mode.startsWith('timestamp') && { 'timestamp.column.name': 'changed' }),
    }),
    add: (ids) => server.run(`insert into polled.by_${table} values ${ids.map(rowOf).join()}`),
  };
}

/** The table has no key, so a record that is written again is a second row. */
async function sqlSinkFlow(stage: Stage, server: Server): Promise<Flow> {
  await server.run('create table copy.lines_of_topic (id int)');
  const table = { 'table.name.format': 'copy.lines_of_topic', 'insert.mode': 'insert', 'pk.mode': 'none' };
  return {
    ...(await sink(stage, 'to-table', { 'connector.class': 'sql-sink', ...server.url('copy'), ...table })),
    arrived: async () => (await server.run('select id from copy.lines_of_topic')).map(({ id }) => Number(id)),
  };
}

function mongodbFlow(stage: Stage, server: Mongodb): Flow {
  const config = { 'mongodb.connection.string': server.uri, 'topic.prefix': 'db' };
  const orders = server.client.db('shop').collection('orders');
  return {
    ...source(stage, 'db.shop.orders', { 'connector.class': 'mongodb-source', ...config }),
    add: (ids) => orders.insertMany(ids.map((id) => ({ id }))),
  };
}

async function s3Flow(stage: Stage, store: SeaweedFs): Promise<Flow> {
  const config = { 'connector.class': 's3-sink', ...store.config, 'rotate.schedule.interval.ms': '500' };
  return {
    ...(await sink(stage, 'to-bucket', config)),
    arrived: async () => {
      const keys = (await store.keys('topics/')).filter((key) => key.endsWith('.json'));
      const objects = await Promise.all(keys.map((key) => store.read(key)));
      return objects.flatMap((object) => object.toString().trim().split('\n').map(idOf));
    },
  };
}

function source({ grpc }: Stage, topic: string, config: Config): Omit<Flow, 'add'> {
  return { name: topic, config: { ...config, ...withoutSchemas }, arrived: () => idsIn(grpc, topic) };
}

async function sink({ grpc }: Stage, topic: string, config: Config): Promise<Omit<Flow, 'arrived'>> {
  const admin = new Admin({ bootstrapServers: grpc });
  await admin.createTopics([{ name: topic, partitions: 2 }]).finally(() => admin.close());
  return {
    name: topic,
    config: { ...config, ...withoutSchemas, topics: topic, 'consumer.override.group.id': topic },
    add: async (ids) => {
      const producer = new Producer({ bootstrapServers: grpc });
      const records = ids.map((id) => ({ topic, partition: id % 2, value: JSON.stringify({ id }) }));
      await producer.sendMany(records).finally(() => producer.close());
    },
  };
}

async function idsIn(bootstrapServers: string, topic: string): Promise<number[]> {
  const admin = new Admin({ bootstrapServers });
  const topics = await admin.listTopics().finally(() => admin.close());
  if (!topics.some(({ name }) => name === topic)) return [];
  const reading = { autoOffsetReset: 'earliest', isolationLevel: 'read_committed' } as const;
  const consumer = new Consumer({ bootstrapServers, ...reading, valueDeserializer: serdes.string });
  try {
    const partitions = await consumer.partitionsFor(topic);
    consumer.assign(partitions);
    const ends = await consumer.endOffsets(partitions);
    const ids: number[] = [];
    while (ends.some((end) => (consumer.positionNow(end) ?? 0) < end.offset))
      for (const { value } of await consumer.poll(100)) ids.push(idOf(value ?? '{}'));
    return ids;
  } finally {
    await consumer.close();
  }
}

/** Of a row, or of a change event. MongoDB's events have the document as text. */
function idOf(json: string): number {
  const { id, after } = JSON.parse(json) as { id?: unknown; after?: string | { id: unknown } };
  return typeof after === 'string' ? idOf(after) : Number(after?.id ?? id);
}
