/** The server's files are replaced with an older copy. All sources share one restore, because each start of the server takes seconds. */
import { deepStrictEqual, match, ok, rejects } from 'node:assert';
import { type RawConfig, type SourceConnector, SourceHarness } from '@ottla/connect';
import { connectorPlugins } from '@ottla/connectors';
import type { Collection } from 'mongodb';
import type { Mongodb } from '../../support/programs/mongodb.ts';

const source = connectorPlugins.find(({ name }) => name === 'mongodb-source') as SourceConnector;

/** Gets its offset as 0.7.0 stored it. */
const upgradedSource: SourceConnector = {
  ...source,
  start: (config, context) =>
    source.start(config, {
      ...context,
      position: (partition) => {
        const stored = context.position(partition);
        return stored && Object.fromEntries(Object.entries(stored).filter(([name]) => name !== 'last_event'));
      },
    }),
};

/** A source of one collection, in a database of its own. */
class Reader {
  readonly config: Record<string, RawConfig[string]>;
  readonly harness: SourceHarness;
  rows: Collection<{ _id: number }>;

  constructor(server: Mongodb, database: string, more: RawConfig, connector: SourceConnector) {
    this.rows = server.client.db(database).collection('rows');
    this.config = {
      'mongodb.connection.string': `${server.uri}&serverSelectionTimeoutMS=120000`,
      'topic.prefix': 'p',
      'database.include.list': database,
      'heartbeat.interval.ms': '1',
      // A full response ends with the token of its event.
      'max.batch.size': '1',
      ...more,
    };
    this.harness = new SourceHarness(connector, this.config);
  }

  get ids(): string {
    return this.harness.records.map(({ key }) => (key as { id: string }).id).join();
  }

  /** The token of an event also has the collection's UUID and the document's key. */
  get isIdle(): boolean {
    return (this.harness.positions[0]!.offset!['resume_token'] as string).length < 50;
  }

  async publish(id: number): Promise<void> {
    await this.rows.insertOne({ _id: id });
    await this.harness.readUntil(this.harness.records.length + 1);
  }

  async idle(): Promise<void> {
    await this.rows.db.client.db('noise').collection('rows').insertOne({});
    await this.harness.readUntil(() => this.isIdle);
  }

  async restart(more: RawConfig = {}): Promise<void> {
    await this.harness.stop();
    Object.assign(this.config, more);
    await this.harness.start();
  }
}

type Start = (database: string, more?: RawConfig, connector?: SourceConnector) => Promise<Reader>;

async function withReaders(server: Mongodb, use: (start: Start) => Promise<void>): Promise<void> {
  const readers: Reader[] = [];
  await use(async (database, more = {}, connector = source) => {
    const reader = new Reader(server, database, more, connector);
    readers.push(reader);
    await reader.harness.start();
    return reader;
  }).finally(() => Promise.all(readers.map(({ harness }) => harness.stop())));
}

const only = (database: string): RawConfig => ({ 'capture.scope': 'database', 'capture.target': database });

export const noticesRestore = (server: Mongodb): Promise<void> =>
  withReaders(server, async (start) => {
    const atEvent = await start('event', only('event'));
    const idle = await start('idle');
    const running = await start('running');
    const lenient = await start('lenient', { 'snapshot.mode': 'when_needed' });
    const upgraded = await start('upgraded', {}, upgradedSource);
    const unaffected = await start('unaffected');
    const affected = [atEvent, idle, running, lenient, upgraded];
    await Promise.all([...affected, unaffected].map((one) => one.publish(1)));
    await server.backUp();
    await Promise.all(affected.map((one) => one.publish(2)));
    await Promise.all([idle, running, lenient, unaffected].map((one) => one.idle()));
    ok(!atEvent.isIdle);

    await server.restore();
    await Promise.all([atEvent, idle, lenient, upgraded, unaffected].map((one) => one.restart()));

    const error = { code: 'CONNECT_CONFIG', message: /restored from a backup.*--reset-offsets/ };
    await rejects(atEvent.harness.poll(), error);
    for (const one of [idle, running, upgraded]) await rejects(one.publish(3), error);
    await idle.restart();
    await rejects(idle.harness.poll(), error);
    await unaffected.publish(3);
    await lenient.harness.readUntil(3);
    match(lenient.harness.warnings.join(), /restored from a backup/);
    await lenient.restart();
    await lenient.publish(3);
    const reset = await start('idle');
    await reset.harness.readUntil(2);
    deepStrictEqual([idle.ids, unaffected.ids, lenient.ids, reset.ids], ['1,2', '1,3', '1,2,1,3', '1,3']);
  });

export const acceptsHealthyServer = (server: Mongodb): Promise<void> =>
  withReaders(server, async (start) => {
    const reader = await start('healthy', only('healthy'));
    const moveTo = async (database: string, more: RawConfig): Promise<void> => {
      await reader.idle();
      reader.rows = server.client.db(database).collection('rows');
      await reader.restart({ 'database.include.list': database, ...more });
    };
    await server.client.withSession((session) =>
      session.withTransaction(() => reader.rows.insertMany([{ _id: 1 }, { _id: 2 }], { session })),
    );
    await reader.harness.readUntil(1);
    await reader.restart();
    await reader.harness.readUntil(2);
    await reader.rows.db.dropDatabase();
    await reader.restart();
    await reader.publish(3);
    await moveTo('moved', only('moved'));
    await reader.publish(4);
    await moveTo('moved', { 'collection.exclude.list': 'moved.rows' });
    reader.rows = reader.rows.db.collection('others');
    await reader.publish(5);
    const upgraded = await start('released', {}, upgradedSource);
    await upgraded.publish(1);
    await upgraded.restart();
    await upgraded.publish(2);

    deepStrictEqual([reader.ids, upgraded.ids], ['1,2,3,4,5', '1,2']);
  });
