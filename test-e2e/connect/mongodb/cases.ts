/** The connectors for MongoDB against a real server, without a worker. */

import { deepStrictEqual, match, ok, rejects } from 'node:assert';
import {
  type ConnectRecord,
  type ContractCase,
  configOf,
  createPluginContext,
  decimalSchema,
  logicalNames,
  type RawConfig,
  type SinkConnector,
  SinkHarness,
  type SourceConnector,
  SourceHarness,
  sinkContract,
  sourceContract,
} from '@ottla/connect';
import { connectorPlugins } from '@ottla/connectors';
import { type Collection, Decimal128, type Timestamp } from 'mongodb';
import type { Mongodb } from '../../support/programs/mongodb.ts';
import { until } from '../../support/wait.ts';
import { casesOfContract } from '../contract.ts';
import { oddDocuments } from '../converters/documents.ts';
import { converterOf } from '../converters/registry-trips.ts';
import { watchingProxy } from '../watching-proxy.ts';

const source = connectorPlugins.find(({ name }) => name === 'mongodb-source') as SourceConnector;
const sink = connectorPlugins.find(({ name }) => name === 'mongodb-sink') as SinkConnector;

type Event = { readonly op: string; readonly after: string | null; readonly before: string | null } | null;

/** A new collection `from`, and the connectors that copy it to `to`. */
class Copy {
  static #count = 0;
  readonly name = `c${Copy.#count++}`;
  readonly server: Mongodb;
  readonly from: Collection<{ _id: number } & Record<string, unknown>>;
  readonly to: Collection<{ _id: number } & Record<string, unknown>>;
  readonly sourceConfig: RawConfig;
  readonly sinkConfig: RawConfig;
  readonly source: SourceHarness;
  readonly sink: SinkHarness;
  #copied = 0;

  constructor(server: Mongodb, more: RawConfig = {}) {
    this.server = server;
    this.from = server.client.db('from').collection(this.name);
    this.to = server.client.db('to').collection(this.name);
    this.sourceConfig = {
      'mongodb.connection.string': server.uri,
      'topic.prefix': 'p',
      'collection.include.list': `from.${this.name}`,
      ...more,
    };
    this.sinkConfig = { 'connection.uri': server.uri, database: 'to', collection: this.name };
    this.source = new SourceHarness(source, this.sourceConfig);
    this.sink = new SinkHarness(sink, this.sinkConfig, { tolerant: true });
  }

  get operations(): string {
    return this.source.records.map(({ value }) => (value as Event)?.op ?? '-').join('');
  }

  async write(records: readonly ConnectRecord[]): Promise<void> {
    this.sink.append(records);
    await this.sink.start();
    await this.sink.deliver();
    await this.sink.stop();
  }

  /** Reads until the source has this many records, and sends the new ones through JSON to the sink. */
  async expectEqualAfter(count: number): Promise<void> {
    const converter = await converterOf('json');
    const records = (await this.source.readUntil(count)).slice(this.#copied);
    this.#copied += records.length;
    const decoded = records.map(async (record) => {
      const bytes = await converter.encode('', record.valueSchema, record.value);
      const { schema, value } = await converter.decode('', bytes as Uint8Array | null, []);
      return { ...record, valueSchema: schema, value };
    });
    await this.write(await Promise.all(decoded));
    deepStrictEqual(this.sink.rejected, []);
    const hexOf = async (database: string): Promise<string[]> =>
      (await this.server.rawDocuments(database, this.name).toArray()).map((bytes) =>
        Buffer.from(bytes).toString('hex'),
      );
    deepStrictEqual(await hexOf('to'), await hexOf('from'));
  }
}

const stories: Record<string, readonly [RawConfig, (copy: Copy) => Promise<void>]> = {
  'each type keeps its bytes, in a snapshot that is interrupted after each chunk (C4), and in changes': [
    { 'max.batch.size': '4' },
    async (copy) => {
      const { length } = oddDocuments;
      const insert = (): Promise<unknown> =>
        copy.from.insertMany(oddDocuments.map((one) => new Map(one)) as never, { forceServerObjectId: true });
      await insert();
      for (let count = 4; count < length; count += 4) {
        await copy.source.start();
        await copy.source.readUntil(count);
        await copy.source.stop();
      }
      await copy.source.start();
      await copy.expectEqualAfter(length);
      await copy.from.deleteMany();
      await copy.expectEqualAfter(3 * length);
      await insert();
      await copy.from.updateMany({}, { $set: { nan: Number.NaN } });
      await copy.expectEqualAfter(5 * length);
      deepStrictEqual(copy.operations, ['r', 'd-', 'c', 'u'].map((op) => op.repeat(length)).join(''));
    },
  ],
  'a collection that is included later is copied once, also during a snapshot, and a new one is not': [
    { 'max.batch.size': '2' },
    async ({ server, name, sourceConfig }) => {
      const config = { ...sourceConfig };
      const harness = new SourceHarness(source, config);
      const insert = (suffix: string, ...ids: number[]): Promise<unknown> =>
        server.client
          .db('from')
          .collection<{ _id: number }>(name + suffix)
          .insertMany(ids.map((_id) => ({ _id })));
      const readWith = async (suffixes: string, count: number): Promise<void> => {
        config['collection.include.list'] = `from.${name}[${suffixes}]`;
        await harness.start();
        await harness.readUntil(count).finally(() => harness.stop());
      };
      await Promise.all([insert('a', 1), insert('b', 2, 3, 4), insert('c', 5)]);
      await readWith('b', 2);
      await readWith('ab', 4);
      await readWith('bcd', 5);
      await insert('d', 6);
      await readWith('bcd', 6);
      await readWith('abcd', 7);
      await insert('c', 7);
      await readWith('abcd', 8);
      deepStrictEqual(
        harness.records.map(({ key, value }) => `${(value as Event)?.op}${(key as { id: string }).id}`),
        ['r2', 'r3', 'r1', 'r4', 'r5', 'c6', 'r1', 'c7'],
      );
    },
  ],
  'two collections with one topic are refused, also if the connector has run before': [
    {},
    async ({ server, name, sourceConfig }) => {
      const config = { ...sourceConfig, 'collection.include.list': `from.${name}.x` };
      const insert = (sign: string): Promise<unknown> =>
        server.client.db('from').collection(`${name}${sign}x`).insertOne({});
      const running = new SourceHarness(source, config);
      await insert(' ');
      await running.start();
      await running.readUntil(1).finally(() => running.stop());
      await insert('+');

      await rejects(running.start(), /have the same topic/);
      await rejects(new SourceHarness(source, config).start(), /have the same topic/);
    },
  ],
  'a topic may have a collection of its own, and a repeated record gets the same UUID': [
    {},
    async ({ to, name, sinkConfig }) => {
      const config = { ...sinkConfig, collection: 'other', 'topic.override.a.b.collection': name };
      for (let round = 0; round < 2; round++) {
        const harness = new SinkHarness(sink, { ...config, 'document.id.strategy': 'UuidStrategy' });
        harness.append([{ topic: 'a.b', value: { n: 1 } }]);
        await harness.start();
        await harness.deliver().finally(() => harness.stop());
      }

      match((await to.find().toArray()).map(({ _id }) => _id).join(), /^[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}$/);
    },
  ],
  'a collection that is renamed or written into the captured one is copied, and named': [
    {},
    async (copy) => {
      const other = copy.server.client.db('from').collection<{ _id: number }>(`other${copy.name}`);
      await other.insertMany([{ _id: 1 }, { _id: 2 }]);
      await other.db.createCollection(copy.name, { viewOn: other.collectionName });
      await copy.source.start();
      match(copy.source.warnings.join(), /is a view/);
      await copy.source.stop();
      await copy.from.drop();
      await copy.source.start();
      await copy.source.poll();
      await other.aggregate([{ $match: { _id: 1 } }, { $out: copy.name }]).toArray();
      await copy.expectEqualAfter(1);
      await other.rename(copy.name, { dropTarget: true });
      await copy.expectEqualAfter(3);

      match(copy.source.warnings.join(), /was renamed to from\.c\d+\. Its documents are copied/);
    },
  ],

  'an event above 16 MB arrives whole, and the source continues behind it': [
    {},
    async (copy) => {
      await copy.from.insertOne({ _id: 1 });
      await copy.source.start();
      await copy.source.readUntil(1);
      await copy.from.updateOne({ _id: 1 }, { $set: { text: 'x'.repeat(9_000_000) } });
      await copy.source.readUntil(2);
      await copy.source.stop();
      await copy.source.start();
      await copy.from.insertOne({ _id: 2 });

      await copy.expectEqualAfter(3);
    },
  ],

  'partial updates make the same documents, and images give the old ones': [
    { 'capture.mode': 'change_streams_with_pre_image', 'capture.scope': 'database', 'capture.target': 'from' },
    async (copy) => {
      const findings = async (): Promise<string> =>
        JSON.stringify(await source.check?.(configOf(source, copy.sourceConfig), createPluginContext()));
      const list = ['a', 'b', 'c', 'd'].map((letter) => letter.repeat(100));
      await copy.from.insertOne({ _id: 1, list, gone: 1, to: { city: 'Ulm' } });
      match(await findings(), /"error".*collMod/);
      await copy.server.client
        .db('from')
        .command({ collMod: copy.name, changeStreamPreAndPostImages: { enabled: true } });
      ok(!(await findings()).includes('"error"'));
      await copy.source.start();
      await copy.expectEqualAfter(1);
      await copy.from.updateOne({ _id: 1 }, { $set: { 'to.city': 'Rom' }, $unset: { gone: 1 } });
      await copy.from.updateOne({ _id: 1 }, [{ $set: { list: list.slice(0, 3) } }]);
      await copy.expectEqualAfter(3);
      match(
        JSON.stringify(copy.source.records[2]?.value, ['updateDescription', 'truncatedArrays', 'size']),
        /"size":3/,
      );
      match((copy.source.records[1]?.value as Event)?.before ?? '', /"gone": 1,"to": \{"city": "Ulm"\}/);
      // This ends the stream, and the source opens the next one.
      await copy.server.client.db('from').dropDatabase();
      await copy.from.insertOne({ _id: 1 });
      await copy.expectEqualAfter(4);
    },
  ],
  'the position of a quiet collection outlives the oplog, and a lost position is reported (C7)': [
    { 'heartbeat.interval.ms': '1' },
    async (copy) => {
      const { client } = copy.server;
      const oplog = client.db('local').collection<{ ts: Timestamp }>('oplog.rs');
      const stopped = [copy.sourceConfig, { ...copy.sourceConfig, 'snapshot.mode': 'when_needed' }].map(
        (config) => new SourceHarness(source, config),
      );
      await copy.from.insertOne({ _id: 1 });
      for (const harness of [copy.source, ...stopped]) {
        await harness.start();
        await harness.readUntil(1);
      }
      for (const harness of stopped) await harness.stop();
      // This event leaves the oplog too, which must not look like a restore.
      await copy.from.updateOne({ _id: 1 }, { $set: { n: 1 } });
      await copy.source.readUntil(2);
      const passed = (await client.db('from').command({ hello: 1 }))['operationTime'] as Timestamp;
      // A token begins with its time.
      const tokenTime = (): bigint => {
        const token = copy.source.positions[0]?.offset?.['resume_token'];
        return typeof token === 'string' ? BigInt(`0x${token.slice(2, 18)}`) : 0n;
      };
      await until(
        'the oplog has lost the first position',
        async () => {
          const { operationTime } = await client
            .db('from')
            .command({ insert: 'noise', documents: [{ text: 'x'.repeat(200_000) }] });
          await copy.source.readUntil(() => tokenTime() >= (operationTime as Timestamp).toBigInt());
          await client.db('admin').command({ fsync: 1 });
          return (await oplog.findOne({}, { sort: { $natural: 1 } }))!.ts.toBigInt() > passed.toBigInt() + 1n;
        },
        120_000,
      );
      await copy.source.stop();
      await copy.from.insertOne({ _id: 2 });
      await copy.source.start();
      await copy.expectEqualAfter(3);
      const [strict, lenient] = stopped as [SourceHarness, SourceHarness];
      try {
        await Promise.all([strict.start(), lenient.start()]);
        await rejects(strict.readUntil(2), { code: 'CONNECT_CONFIG', message: /oplog.*delete the offsets/ });
        deepStrictEqual(
          (await lenient.readUntil(3)).map(({ key }) => key),
          [{ id: '1' }, { id: '1' }, { id: '2' }],
        );
      } finally {
        await Promise.all([strict.stop(), lenient.stop()]);
      }
    },
  ],
  'only bad records are rejected (C8), keys are no queries, and rows get the types of BSON': [
    {},
    async (copy) => {
      await copy.to.createIndex({ mail: 1 }, { unique: true, sparse: true }, undefined);
      const record = (key: unknown, value: unknown): ConnectRecord => ({ topic: 't', key, value });
      const fields = [
        { name: 'price', schema: decimalSchema(2) },
        { name: 'at', schema: { type: 'int64', name: logicalNames.timestamp } },
        { name: 'big', schema: { type: 'int64' } },
      ] as const;
      const event = (after: object, op = 'u'): object => ({ op, source: { connector: 'postgresql' }, after });
      await copy.write([
        record(1, { mail: 'a' }),
        record(2, { mail: 'b' }),
        record({ id: 7 }, event({ text: 'old' }, 'c')),
      ]);
      await copy.write([record({ id: 7 }, event({ text: 'long', n: 1 }, 'r'))]);
      await copy.write([
        ...[record(1, { mail: 'swap' }), record(2, { mail: 'a' }), record(1, { mail: 'b' })],
        ...[
          record(3, { n: 1 }),
          record(3, { mail: 'a' }),
          record(4, 5),
          record(9, { 'a\0': 1 }),
          record(4, { $set: { n: 1 } }),
        ],
        ...[
          record({ id: { $gt: 0 } }, null),
          record(5, { n: 1 }),
          record(5, null),
          record(null, '{"_id": 8, "n": 1.0}'),
        ],
        record({ id: 7 }, event({ text: '__debezium_unavailable_value', n: 2 })),
        { ...record(6, { price: '12.30', at: 5, big: 1 }), valueSchema: { type: 'struct', fields } },
      ]);
      deepStrictEqual(
        copy.sink.rejected.map(({ record: { origin } }) => origin.offset).sort((one, other) => one - other),
        [8, 9, 10, 12],
      );
      deepStrictEqual(await copy.to.find({}, { sort: { _id: 1 }, useBigInt64: true }).toArray(), [
        ...[
          { _id: 1, mail: 'b' },
          { _id: 2, mail: 'a' },
          { _id: 3, n: 1 },
          { _id: 4, $set: { n: 1 } },
        ],
        ...[
          { _id: 6, price: Decimal128.fromString('12.30'), at: new Date(5), big: 1n },
          { _id: 7, text: 'long', n: 2 },
          { _id: 8, n: 1 },
        ],
      ]);
    },
  ],
  'a wrong login and a file outside the allowed directories are named, and the password is not': [
    {},
    async ({ server, sinkConfig }) => {
      const check = async (uri: string): Promise<unknown> =>
        sink.check?.(configOf(sink, { ...sinkConfig, 'connection.uri': uri }), createPluginContext());
      await rejects(check(server.uri.replace('//', '//ann:marker@')), /Check the user, the password/);
      await rejects(check(`${server.uri}&tls=true&tlsCAFile=absent.pem`), /outside the allowed directories/);
      await rejects(
        check('mongodb://ann:marker@'),
        ({ message }: Error) => message.includes('invalid') && !message.includes('marker'),
      );
    },
  ],
};

function contracts(server: () => Mongodb): ContractCase[] {
  const ofSource = sourceContract(source, () => {
    const { sourceConfig: config, from } = new Copy(server());
    const write = async (ids: readonly number[]): Promise<void> => {
      await from.insertMany(ids.map((_id) => ({ _id })));
    };
    return { config, write, idOf: ({ key }) => Number((key as { id: string }).id) };
  });
  const ofSink = sinkContract(sink, () => {
    const { sinkConfig: config, to } = new Copy(server());
    return {
      config,
      recordOf: (id) => ({ topic: 't', value: { id } }),
      stored: () =>
        to
          .find()
          .map((one) => Number(one['id']))
          .toArray(),
    };
  });
  return [...ofSource, ...ofSink];
}

export const mongodbCases: Record<string, (server: Mongodb) => Promise<void>> = {
  ...casesOfContract(contracts),
  'the sink writes several collections at once': async (server) => {
    const topics = ['parallel1', 'parallel2', 'parallel3'];
    const seen = new Set<string>();
    // No write passes until those of all collections are on their way.
    using proxy = await watchingProxy(Number(new URL(server.uri).port), async (bytes) => {
      const topic = topics.find((one) => bytes.includes(one));
      if (topic === undefined) return;
      seen.add(topic);
      await until('all collections are written', () => seen.size === topics.length);
    });
    const uri = `mongodb://127.0.0.1:${proxy.port}/?directConnection=true`;
    const harness = new SinkHarness(sink, { 'connection.uri': uri, database: 'to' });
    await harness.start();
    harness.append(topics.map((topic) => ({ topic, key: 1, value: { topic } })));

    await harness.deliver().finally(() => harness.crash());

    for (const topic of topics) deepStrictEqual(await server.client.db('to').collection(topic).countDocuments(), 1);
  },
  'a dry run of the sink rejects a value that is no document': async (server) => {
    const config = configOf(sink, { 'connection.uri': server.uri, database: 'to' });
    const dryRun = await sink.dryRun?.(config, createPluginContext());
    const origin = { topic: 'tried', partition: 0, offset: 0 };
    const tryValue = async (value: unknown) => dryRun?.tryRecord({ ...origin, key: 1, value, headers: [], origin });

    await tryValue({ n: 1 });
    await rejects(tryValue(7));
  },
  ...Object.fromEntries(
    Object.entries(stories).map(([name, [config, tell]]) => [
      name,
      async (server: Mongodb) => {
        const copy = new Copy(server, config);
        await tell(copy).finally(() => Promise.all([copy.source.stop(), copy.sink.crash()]));
      },
    ]),
  ),
};
