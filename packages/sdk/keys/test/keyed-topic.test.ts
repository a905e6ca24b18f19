import { Admin } from '@ottla/admin';
import { silentLogger } from '@ottla/base';
import { Connection, RequestStream, resolveClientOptions } from '@ottla/client-core';
import { startCluster } from '@ottla/node';
import { Producer } from '@ottla/producer';
import { type AppendToKeysResponse, keysService } from '@ottla/rpc';
import { afterAll, afterEach, beforeAll, expect, test } from 'vitest';
import {
  type AppendOptions,
  KeyedTopic,
  type KeyedTopicOptions,
  type KeyRecord,
  partitionOfKey,
  serdes,
} from '../src/index.ts';

const start = () =>
  startCluster({ brokers: 3, clock: 'virtual', settings: { 'transaction.state.log.num.partitions': '1' } });
let cluster: Awaited<ReturnType<typeof start>>;
let admin: Admin;
let topic = 't';
const clients: { close(timeoutMs: number): Promise<void> }[] = [];
const connection = () => ({
  bootstrapServers: cluster.grpcBootstrap,
  platform: cluster.clientPlatform,
  logger: silentLogger,
});
const settle = <Result>(promise: Promise<Result>): Promise<Result> => cluster.clock.settle(promise);
const failure = (promise: Promise<unknown>): Promise<unknown> => settle(promise.catch((error: unknown) => error));
const records = (...values: string[]) => values.map((value) => ({ value }));
const setIndex = (value: string): Promise<void> =>
  settle(admin.alterConfigs({ type: 'topic', name: topic }, [{ name: 'key.index.enable', operation: 'set', value }]));

beforeAll(async () => {
  cluster = await start();
  admin = new Admin(connection());
});
afterEach(() => settle(Promise.all(clients.splice(0).map((client) => client.close(0)))));
afterAll(async () => {
  await settle(admin.close());
  await cluster.stop();
});

function kept<Client extends (typeof clients)[number]>(client: Client): Client {
  clients.push(client);
  return client;
}

function open(options: KeyedTopicOptions<string | null> = {}): KeyedTopic<string | null> {
  return kept(new KeyedTopic(topic, { ...connection(), serde: serdes.string, ...options }));
}

async function created(own: Record<string, string> = {}, partitions = 1): Promise<KeyedTopic<string | null>> {
  topic += 't';
  await settle(
    admin.createTopics([
      { name: topic, partitions, replicationFactor: 3, configs: { 'key.index.enable': 'true', ...own } },
    ]),
  );
  return open();
}

async function valuesOf(read: AsyncIterable<KeyRecord<unknown>>, values: unknown[] = []): Promise<unknown[]> {
  for await (const { value } of read) values.push(value);
  return values;
}

async function leaderIndex(): Promise<number> {
  const [described] = await settle(admin.describeTopics([topic]));
  return (described?.partitions[0]?.leaderId ?? 0) - 1;
}

test('reads, appends and conflicts return the same position (FAULT-805)', async () => {
  const keyed = await created();
  await settle(keyed.append('other', records('x'), { expected: null }));

  const appended = await settle(
    keyed.append('k', [{ value: 'a' }, { value: 'b', headers: { h: '1' }, timestamp: 5 }], { expected: null }),
  );

  const [described] = await settle(admin.describeTopics([topic]));
  expect(appended).toEqual({ partition: 0, position: 2, isRepeated: false, lifeId: described?.life.id });
  expect(await settle(keyed.last('k'))).toMatchObject({
    position: 2,
    value: 'b',
    timestamp: 5,
    headers: [{ key: 'h' }, { key: 'ottla-append-id' }],
  });
  for (const expected of [null, 0, 1, 99])
    expect(await failure(keyed.append('k', records('c'), { expected }))).toMatchObject({
      code: 'conflict',
      position: 2,
      outcome: 'definitelyFailed',
    });
  expect(await failure(keyed.append('new', records('c'), { expected: 2 }))).toMatchObject({ position: null });
  expect(await settle(keyed.last('new'))).toBeUndefined();
});

test('of concurrent appends with the same expectation, one is stored whole (FAULT-801, FAULT-806)', async () => {
  const writers = [await created(), open()];

  const appends = writers.flatMap((keyed, at) =>
    ['a', 'b'].map((name) => keyed.append('k', records(`${name}${at}`, `${name}${at}`), { expected: null })),
  );
  const results = await settle(Promise.allSettled(appends));

  expect(results.filter(({ status }) => status === 'fulfilled')).toHaveLength(1);
  const values = await settle(valuesOf(open().history('k')));
  expect(values).toEqual([values[0], values[0]]);
});

test('an uncommitted write without a condition counts (FAULT-803)', async () => {
  const keyed = await created();
  const producer = kept(new Producer({ ...connection(), acks: 1, enableIdempotence: false }));
  await settle(producer.send({ topic, key: 'other', value: 'x' }));
  await settle(keyed.append('k', records('a'), { expected: null }));
  const follower = ((await leaderIndex()) + 1) % 3;
  cluster.pause(follower);
  await settle(producer.send({ topic, key: 'k', value: 'in flight' }));

  const appending = keyed.append('k', records('b'), { expected: 1 }).catch((error: unknown) => error);
  await cluster.clock.advance(100);
  cluster.resume(follower);

  expect(await settle(appending)).toMatchObject({ code: 'conflict', position: 2 });
});

test('an append without a whole condition is refused by the SDK and by the broker (FAULT-804)', async () => {
  const keyed = await created();
  for (const options of [undefined, {}, { expected: -1 }, { expected: '3' }])
    expect(await failure(keyed.append('k', records('a'), options as AppendOptions))).toMatchObject({
      code: 'invalidOption',
    });
  expect(await failure(keyed.append('k', [{ amount: 1 }] as never, { expected: null }))).toMatchObject({
    code: 'serialization',
  });
  await settle(keyed.last('k'));

  const raw = new Connection(resolveClientOptions(connection()), cluster.clientPlatform);
  const leader = raw.settings.bootstrapServers[await leaderIndex()] ?? { host: '', port: 0 };
  const stream = new RequestStream(raw.channels.streams(leader, keysService.appendToKeys), {
    timers: raw.platform.timers,
    clientId: 'raw',
  });
  const appends = [{ key: Uint8Array.of(1), records: [{ headers: [] }], id: new Uint8Array(0), firstAttempt: true }];
  const response = new Promise<AppendToKeysResponse>((resolve, failed) =>
    stream.send((correlationId) => ({ correlationId, target: { topic, topicId: '', partition: 0 }, appends }), 1000, {
      responded: resolve,
      failed,
    }),
  );
  expect((await settle(response)).results[0]?.error?.message).toContain('needs expected_position');
  raw.close();
});

test('an invalid record fails its whole append, and no other one of the same batch', async () => {
  const keyed = await created({ 'max.message.bytes': '100000', 'compression.type': 'gzip' });

  const results = await settle(
    Promise.allSettled([
      keyed.append('a', records('fine'), { expected: null }),
      keyed.append('b', [{ value: 'fine' }, { value: 'future', timestamp: 9e12 }], { expected: null }),
      keyed.append('c', records('x'.repeat(50_000)), { expected: null }),
      keyed.append('d', records('x'.repeat(60_000), 'x'.repeat(60_000)), { expected: null }),
      keyed.append('e', records('fine'), { expected: null }),
    ]),
  );

  expect(results).toMatchObject([
    { value: { position: 0 } },
    { reason: { kafkaError: 'INVALID_TIMESTAMP', outcome: 'definitelyFailed' } },
    { value: { position: 1 } },
    { reason: { kafkaError: 'MESSAGE_TOO_LARGE' } },
    { value: { position: 2 } },
  ]);
});

test('an existing topic gets an index, is read in pages in both directions, and refuses more partitions', async () => {
  const keyed = await created({ 'key.index.enable': 'false', 'segment.index.bytes': '4096' });
  const all = Array.from({ length: 1200 }, (_, at) => ({ topic, key: `k${at % 2}`, value: String(at) }));
  const even = all.filter(({ key }) => key === 'k0').map(({ value }) => value);
  await settle(kept(new Producer({ ...connection(), compressionType: 'gzip' })).sendMany(all));
  await expect(settle(keyed.last('k0'))).rejects.toThrow('set its config key.index.enable=true');

  await setIndex('true');

  expect(await settle(valuesOf(keyed.history('k0')))).toEqual(even);
  expect(await settle(valuesOf(keyed.history('k0', { backwards: true })))).toEqual(even.toReversed());
  expect(await settle(valuesOf(keyed.history('k0', { after: 2, before: 8 })))).toEqual(['4', '6']);
  expect(await settle(valuesOf(keyed.history('k0', { backwards: true, before: 8, limit: 2 })))).toEqual(['6', '4']);
  await expect(settle(admin.createPartitions(topic, 2))).rejects.toThrow('has an index by key');
  await setIndex('false');
  await settle(admin.createPartitions(topic, 2));
});

test.each(['commit', 'abort'] as const)(
  'an append and a follower wait for an open transaction of their key, until its %s',
  async (end) => {
    const keyed = await created();
    const transaction = await settle(kept(new Producer({ ...connection(), transactionalId: end })).beginTransaction());
    await settle(transaction.send({ topic, key: 'k', value: 'open' }));
    const followed: unknown[] = [];
    void valuesOf(keyed.follow('k'), followed);
    const appending = keyed.append('k', records('own'), { expected: null }).catch((error: unknown) => error);
    await settle(keyed.append('other', records('x'), { expected: null }));
    expect(await settle(open({ isolationLevel: 'read_uncommitted' }).last('k'))).toMatchObject({ value: 'open' });
    expect(followed).toEqual([]);

    await settle(transaction[end]());

    expect(await settle(appending)).toMatchObject(
      end === 'commit' ? { code: 'conflict', position: 0 } : { position: 3 },
    );
    await cluster.clock.advance(50);
    expect(followed).toEqual([end === 'commit' ? 'open' : 'own']);
  },
);

test('a key of another partitioner is found and continued, and a key in two partitions is reported', async () => {
  const keyed = await created({}, 2);
  const producer = kept(new Producer(connection()));
  const partition = 1 - partitionOfKey(new TextEncoder().encode('k'), 2);
  const followed: unknown[] = [];
  const following = valuesOf(keyed.follow('k'), followed).catch((error: unknown) => error);
  await cluster.clock.advance(300);
  await settle(producer.send({ topic, partition, key: 'k', value: 'a' }));

  expect(await failure(keyed.append('k', records('b'), { expected: null }))).toMatchObject({
    code: 'conflict',
    position: 0,
  });
  expect(await settle(keyed.append('k', records('b'), { expected: 0 }))).toMatchObject({ partition });
  await cluster.clock.advance(1100);
  expect(followed).toEqual(['a', 'b']);

  await settle(producer.send({ topic, key: 'k', value: 'c' }));
  expect(await failure(keyed.last('k'))).toMatchObject({ code: 'splitKey', partitions: [0, 1] });
  expect(await settle(following)).toMatchObject({ code: 'splitKey' });
  expect(await settle(keyed.partitionsOf('k'))).toEqual([0, 1]);
  expect(await settle(valuesOf(keyed.history('k', { partition })))).toEqual(['a', 'b']);
});

test('deleted records make a key new, and a reader that needed them learns of it', async () => {
  const keyed = await created();
  await settle(keyed.append('k', records('a', 'b'), { expected: null, id: 'first' }));
  await settle(admin.deleteRecords({ topic, partition: 0 }, 2));

  expect(await failure(keyed.append('k', records('c'), { expected: 1 }))).toMatchObject({ position: null });
  await settle(keyed.append('k', records('c'), { expected: null }));
  expect(await failure(keyed.append('k', records('a', 'b'), { expected: null, id: 'first' }))).toMatchObject({
    code: 'conflict',
    outcome: 'unknown',
  });
  expect(await failure(valuesOf(keyed.follow('k', { after: 0 })))).toMatchObject({ code: 'offsetOutOfRange' });
  expect(await settle(valuesOf(keyed.history('k', { after: 0, skipDeleted: true })))).toEqual(['c']);
  await expect(settle(valuesOf(keyed.follow('k', { after: 50 })))).rejects.toThrow('beyond the end');
});

test('a new topic keeps its records unless it has a retention, and the doctor names one with the default', async () => {
  const retention = async () => (await settle(admin.describeTopics([topic])))[0]?.configs.get('retention.ms');
  const findings = async () => JSON.stringify(await settle(admin.diagnose()));
  await created({ 'retention.ms': '86400000' });
  expect(await retention()).toBe('86400000');
  for (const bytes of ['-1', '1000000']) {
    await created({ 'retention.bytes': bytes });
    expect(await retention()).toBe('-1');
  }
  await created();
  expect(await retention()).toBe('-1');
  expect(await findings()).not.toMatch(new RegExp(`${topic}[^"]*default retention`));

  await settle(admin.alterConfigs({ type: 'topic', name: topic }, [{ name: 'retention.ms', operation: 'delete' }]));

  expect(await findings()).toMatch(new RegExp(`${topic}[^"]*default retention`));
});

test('a topic that gets its index later keeps its records too', async () => {
  await settle(admin.createTopics([{ name: 'indexed-later' }]));
  const change = { name: 'key.index.enable', operation: 'set', value: 'true' } as const;

  await settle(admin.alterConfigs({ type: 'topic', name: 'indexed-later' }, [change]));

  expect((await settle(admin.describeTopics(['indexed-later'])))[0]?.configs.get('retention.ms')).toBe('-1');
});

test('a reader from the beginning learns that the history may be cut', async () => {
  const told: unknown[] = [];
  await settle((await created()).append('k', records('a', 'b'), { expected: null }));
  const keyed = open({ logger: { ...silentLogger, warn: (event) => void told.push(event) } });
  await settle(valuesOf(keyed.history('k')));
  await settle(admin.deleteRecords({ topic, partition: 0 }, 1));

  for (const options of [
    { skipDeleted: true },
    { backwards: true, onDeleted: (offset: number) => told.push(offset) },
    {},
    {},
  ])
    expect(await settle(valuesOf(keyed.history('k', options)))).toEqual(['b']);

  expect(told).toEqual([1, 'keys.history.cut']);
});

test('the position of a key that compaction has removed is no longer valid', async () => {
  const keyed = await created({
    'cleanup.policy': 'compact',
    'max.compaction.lag.ms': '100',
    'delete.retention.ms': '1',
  });
  await settle(keyed.append('k', [{ value: 'a' }, { value: null }], { expected: null }));
  for (let round = 0; (await settle(keyed.last('k'))) !== undefined; round += 1) {
    await settle(keyed.append(`other-${round}`, records('x'), { expected: null }));
    await cluster.clock.advance(1000);
  }

  expect(await failure(keyed.append('k', records('b'), { expected: 1 }))).toMatchObject({
    code: 'conflict',
    position: null,
  });
  await settle(keyed.append('k', records('b'), { expected: null }));
});

test('a copy of an appended record is stored, although it has the same id (FAULT-808)', async () => {
  const keyed = await created();
  await settle(keyed.append('k', records('a'), { expected: null, id: 'first' }));

  await settle(
    kept(new Producer(connection())).send({ topic, key: 'k', value: 'a', headers: { 'ottla-append-id': 'first' } }),
  );

  expect(await settle(valuesOf(keyed.history('k')))).toEqual(['a', 'a']);
});

test('a position of a deleted topic is not used in its successor', async () => {
  const keyed = await created();
  await settle(keyed.append('k', records('old'), { expected: null }));
  await settle(admin.deleteTopics([topic]));
  await expect(settle(open().last('k'))).rejects.toMatchObject({ kafkaError: 'UNKNOWN_TOPIC_OR_PARTITION' });
  await settle(admin.createTopics([{ name: topic, partitions: 1, configs: { 'key.index.enable': 'true' } }]));
  await settle(open().append('k', records('new'), { expected: null }));

  await expect(settle(keyed.append('k', records('b'), { expected: 0 }))).rejects.toThrow('created again');
});

// FAULT-802, FAULT-807, FAULT-810
test('a new leader recognises a repeated append behind later ones, and a follower gets each record once', async () => {
  const keyed = await created();
  const stop = new AbortController();
  const following = valuesOf(keyed.follow('k', { signal: stop.signal }));
  await settle(keyed.append('k', records('a', 'b'), { expected: null, id: 'first' }));
  await settle(cluster.kill(await leaderIndex()));
  await settle(keyed.append('k', records('c'), { expected: 1 }));

  expect(await settle(open().append('k', records('a', 'b'), { expected: null, id: 'first' }))).toMatchObject({
    position: 1,
    isRepeated: true,
  });
  expect(await failure(keyed.append('k', records('a', 'b'), { expected: null, id: 'second' }))).toMatchObject({
    position: 2,
    outcome: 'definitelyFailed',
  });
  await cluster.clock.advance(1500);
  stop.abort();
  expect(await settle(following)).toEqual(['a', 'b', 'c']);
});

test('a transaction with a repeated command commits only if it has no other records', async () => {
  const keyed = await created();
  const producer = kept(new Producer({ ...connection(), transactionalId: 'repeated' }));
  const pay = (...receipts: string[]) =>
    producer.transaction(async (transaction) => {
      await keyed.append('account', records('paid'), { expected: null, id: 'pay', transaction });
      for (const value of receipts) await transaction.send({ topic, key: 'receipts', value });
    });
  await settle(pay('first'));

  await settle(pay());
  expect(await failure(pay('second'))).toMatchObject({ code: 'repeatedCommand' });

  expect(await settle(valuesOf(keyed.history('receipts')))).toEqual(['first']);
});
