/** Holds every client to the rules at the top of docs/reference/sdk.md. Vitest fails the run at an unhandled rejection. */
import { once } from 'node:events';
import { type AddressInfo, createServer, type Socket } from 'node:net';
import * as admin from '@ottla/admin';
import { type Logger, messageOf, silentLogger, wait } from '@ottla/base';
import { type ClientOptions, type Duration, OttlaClientError } from '@ottla/client-core';
import * as consumer from '@ottla/consumer';
import * as coordination from '@ottla/coordination';
import * as keys from '@ottla/keys';
import { startCluster } from '@ottla/node';
import * as producer from '@ottla/producer';
import * as queue from '@ottla/queue';
import * as schemas from '@ottla/schemas';
import * as streams from '@ottla/streams';
import { afterAll, afterEach, beforeAll, describe, expect, onTestFinished, test, vi } from 'vitest';
import { FollowKeyError, followKey } from '../../keys/src/browser.ts';
import * as single from '../src/index.ts';

interface Closable extends AsyncDisposable {
  close(timeout?: Duration): Promise<void>;
}
type Call<Client> = (client: Client, options: object) => Promise<unknown>;

interface Row<Client = Closable> {
  readonly name: string;
  readonly exports: object;
  /** Its own options that are durations. */
  readonly durations?: readonly string[];
  readonly make: (options: ClientOptions) => Client;
  /** Calls that need a node. The first one succeeds on the cluster of this file. */
  readonly calls: readonly [Call<Client>, ...Call<Client>[]];
}

const row = <Client extends Closable>(given: Row<Client>): Row => given as unknown as Row;
const record = { topic: 'orders', key: 'a', value: '1' };
const place = { topic: 'orders', partition: 0 };

function topologyOf(topic: string, handle: () => void = () => undefined): streams.Topology {
  const topology = new streams.Topology();
  topology.stream(topic).peek(handle);
  return topology;
}

const rows = [
  row({
    name: 'Client',
    exports: single,
    make: (options) => new single.Client(options),
    calls: [(client, options) => client.ping(options)],
  }),
  row({
    name: 'Producer',
    exports: producer,
    durations: ['lingerMs', 'maxBlockMs', 'transactionTimeoutMs'],
    make: (options) => new producer.Producer({ ...options, deliveryTimeoutMs: '2m' }),
    calls: [
      (client, options) => client.send(record, options),
      (client, options) => client.sendMany([record], options),
      (client, options) => client.settleMany([record], options),
    ],
  }),
  row({
    name: 'Producer with transactions',
    exports: producer,
    make: (options) => new producer.Producer({ ...options, transactionalId: 'one' }),
    calls: [
      (client, options) => client.transaction(() => 1, options),
      (client, options) => client.beginTransaction(options),
      (client, options) => client.initTransactions(options),
    ],
  }),
  row({
    name: 'TransactionPool',
    exports: producer,
    make: (options) => new producer.TransactionPool(options),
    calls: [(client, options) => client.transaction(() => 1, options)],
  }),
  row({
    name: 'Consumer',
    exports: consumer,
    durations: ['fetchMaxWaitMs', 'sessionTimeoutMs', 'maxPollIntervalMs', 'autoCommitIntervalMs'],
    make: (options) => new consumer.Consumer({ ...options, groupId: 'shop' }),
    calls: [
      (client, options) => client.endOffsets([place], '30s', options),
      (client, options) => client.poll('1h', options),
      (client, options) => client.run({ eachRecord: () => undefined, ...options }),
      (client, options) => client.committed([place], '30s', options),
      (client, options) => client.partitionsFor('orders', options),
    ],
  }),
  row({
    name: 'Queue',
    exports: queue,
    durations: ['addTimeout'],
    make: (options) => new queue.Queue('jobs', { ...options, partitions: 1 }),
    calls: [
      (client, options) => client.addMany([{ data: 1 }], options),
      (client, options) => client.add(1, options),
      (client, options) => client.result('0-0', options),
      (client, options) => client.schedule('daily', { every: '1d', ...options }, 1),
      (client, options) => client.listen(() => undefined, options),
      (client, options) => client.drain(options),
    ],
  }),
  row({
    name: 'KeyedTopic',
    exports: keys,
    durations: ['timeoutMs'],
    make: (options) => new keys.KeyedTopic('orders', options),
    calls: [
      (client, options) => client.last('a', options),
      (client, options) => client.append('b', [{ value: 1 }], { expected: null, ...options }),
      (client, options) => client.update('b', () => [], options),
      async (client, options) => client.history('a', options).next(),
    ],
  }),
  row({
    name: 'Admin',
    exports: admin,
    make: (options) => new admin.Admin(options),
    calls: [
      (client, options) => client.listTopics(options),
      (client, options) => client.deleteTopics(['orders'], options),
      async (client, options) => client.listOffsetsEach([place, place], 'latest', '5s', options)[0],
      (client, options) => client.acls.list({}, options),
      (client, options) => client.balancer.status(options),
      (client, options) => client.mirrors.list(options),
      (client, options) => client.moves.status(options),
      (client, options) => client.nodes.history(options),
      (client, options) => client.queues.list(options),
      (client, options) => client.queues.jobs('jobs', 'jobs').cancel('0-0', options),
      (client, options) => client.schedules.put({ topic: 'jobs', name: 'daily', everyMs: '1d' }, options),
      (client, options) => client.storage.backUp(options),
      (client, options) => client.transactions.list(options),
      (client, options) => client.users.list(options),
      (client, options) => client.uses.list([], options),
    ],
  }),
  row({
    name: 'Coordination',
    exports: coordination,
    make: (options) => new coordination.Coordination(options),
    calls: [
      (client, options) => client.openSession({ timeoutMs: '10s', ...options }),
      (client, options) => client.put('/a', 'b', options),
      async (client, options) => client.list('/', options).next(),
    ],
  }),
  row({
    name: 'Streams',
    exports: streams,
    durations: ['stateCleanupDelayMs', 'partitionIdleMs', 'maxAheadMs', 'sessionTimeoutMs', 'transactionTimeoutMs'],
    make: (options) => new streams.Streams(topologyOf('orders'), { ...options, applicationId: 'app' }),
    calls: [(client, options) => client.start(options), (client, options) => client.run(options)],
  }),
];

const startVirtual = () =>
  startCluster({
    brokers: 1,
    clock: 'virtual',
    settings: { 'offsets.topic.num.partitions': '1', 'transaction.state.log.num.partitions': '1' },
  });
let cluster: Awaited<ReturnType<typeof startVirtual>>;
const clients: Closable[] = [];
const logged: string[] = [];
const log: Logger['warn'] = (event, fields) => void logged.push(`${event} ${JSON.stringify(fields)}`);
const logger: Logger = { ...silentLogger, warn: log, error: log };
const online = () => ({ bootstrapServers: cluster.grpcBootstrap, platform: cluster.clientPlatform, logger });
/** Nothing listens there on the virtual network. */
const offline = () => ({ ...online(), bootstrapServers: '127.0.0.1:7' });
const settle = <Result>(promise: Promise<Result>): Promise<Result> => cluster.clock.settle(promise);
const nowMs = (): number => cluster.clientPlatform.clock.monotonicMs();
const failureOf = (call: Promise<unknown>): Promise<unknown> =>
  call.then(
    () => 'no failure',
    (thrown: unknown) => thrown,
  );
const broken = (): never => {
  throw new Error('a bug of the application');
};

function kept<Client extends Closable>(client: Client): Client {
  clients.push(client);
  return client;
}

function expectClientError(error: unknown): void {
  expect(error).toBeInstanceOf(OttlaClientError);
  expect(error).toHaveProperty('code');
  expect(['definitelyFailed', 'unknown']).toContain((error as OttlaClientError).outcome);
}

/** The address of a real port that is not that of a node. */
async function wrongPort(accepted: (socket: Socket) => void): Promise<string> {
  const server = createServer((socket) => accepted(socket.on('error', () => undefined).resume()));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());
  return `127.0.0.1:${(server.address() as AddressInfo).port}`;
}

beforeAll(async () => {
  cluster = await startVirtual();
  const topics = ['orders', 'trimmed', 'unsent'].map((name) => ({
    name,
    partitions: 1,
    configs: { 'key.index.enable': 'true' },
  }));
  await settle(kept(new admin.Admin(online())).createTopics(topics));
});
afterEach(async () => {
  await settle(Promise.all(clients.splice(0).map((client) => client.close(0))));
  // Calls that were between two attempts end now.
  await cluster.clock.advance(2_000);
  logged.length = 0;
});
afterAll(() => cluster.stop());

describe.each(rows)('$name', ({ exports, durations = [], make, calls }) => {
  const [first] = calls;
  const allDurations = ['requestTimeoutMs', 'metadataMaxAgeMs', 'retryBackoffMs', 'retryBackoffMaxMs', ...durations];

  test('works without a warning, and fails with an exported client error after its disposal', async () => {
    const client = make({ ...online(), requestTimeoutMs: '30s' });
    await settle(first(client, { signal: new AbortController().signal }));
    await cluster.clock.advance(2_000);
    await settle(Promise.resolve(client[Symbol.asyncDispose]()));
    expect(logged).toEqual([]);

    const error = await settle(failureOf(first(client, {})));

    expectClientError(error);
    for (const name of [(error as Error).name, 'OttlaClientError', 'TimedOutError', 'InvalidOptionError'])
      expect(Object.keys(exports)).toContain(name);
  });

  test('takes each duration as text', () => {
    for (const name of allDurations) {
      kept(make({ ...online(), [name]: '20s' }));
      expect(() => make({ ...online(), [name]: 'soon' })).toThrow(`${name} is text "soon"`);
    }
  });

  test('names the address of a missing node within two seconds, and closes in time', async () => {
    const client = make(offline());
    const failure = failureOf(first(client, {}));
    await cluster.clock.advance(2_000);
    expect(logged.join('\n')).toMatch(/client.unreachable .*127.0.0.1:7.*gRPC port/);

    const beganMs = nowMs();
    await settle(client.close('1s'));

    expect(nowMs() - beganMs).toBeLessThanOrEqual(2_000);
    expectClientError(await settle(failure));
  });

  test('survives a logger that throws', async () => {
    const client = make({ ...offline(), logger: { ...silentLogger, warn: broken, error: broken } });
    const failure = failureOf(first(client, {}));
    await cluster.clock.advance(3_000);
    await settle(client.close(0));

    expectClientError(await settle(failure));
  });

  test.each(calls.map((call, index) => ({ call, index })))(
    'call $index ends at its signal, and checks its options',
    async ({ call }) => {
      const reason = new Error('the user has left');
      const failureWith = (options: object) => failureOf(call(kept(make(offline())), options));
      const stop = new AbortController();
      const waiting = failureWith({ signal: stop.signal });
      await cluster.clock.advance(10);
      const beganMs = nowMs();

      stop.abort(reason);

      expect(await settle(waiting)).toBe(reason);
      expect(await settle(failureWith({ signal: stop.signal }))).toBe(reason);
      expect(nowMs() - beganMs).toBeLessThan(50);
      void failureWith({ colour: 'red' }).then((thrown) => logged.push(messageOf(thrown)));
      await cluster.clock.advance(10);
      expect(logged.join()).toContain('colour');
      expect(await settle(failureWith({ dryRun: true }))).toMatchObject({ code: 'invalidOption' });
    },
  );

  test('names an unknown option of its constructor', () => {
    kept(make({ ...online(), colour: 'red' } as ClientOptions));

    expect(logged.join()).toContain('colour');
  });
});

test.each([
  new queue.JobFailedError('failed', 'it has failed'),
  new streams.StreamsError('notHere', 'it is elsewhere'),
  new FollowKeyError('it is refused', 'FORBIDDEN'),
])('a $name is a client error of its own class', (error) => {
  expectClientError(error);
  expect(error.name).toBe(error.constructor.name);
  expect(error).not.toBeInstanceOf(producer.TimedOutError);
});

test('clients that fail together do not retry together', async () => {
  const failures = Array.from({ length: 8 }, () => kept(new admin.Admin(offline())).listTopics().catch(nowMs));

  expect(new Set(await settle(Promise.all(failures))).size).toBeGreaterThan(4);
});

test('close waits for the calls of an admin', async () => {
  const client = new admin.Admin(online());

  const [created] = await settle(Promise.all([client.createTopics([{ name: 'late' }]), client.close('30s')]));

  expect(created).toHaveLength(1);
});

test('a consumer and a worker give up a stuck handler at the timeout of close', async () => {
  let handlers = 0;
  const stuck = (): Promise<void> => new Promise(() => (handlers += 1));
  const jobs = kept(new queue.Queue('stuck', { ...online(), partitions: 1 }));
  await settle(jobs.add(1));
  const worker = jobs.work(stuck);
  const reader = new consumer.Consumer({ ...online(), groupId: 'reader', autoOffsetReset: 'earliest' });
  reader.subscribe(['stuck']);
  const running = reader.run({ eachRecord: stuck });
  await cluster.clock.advance(10_000);
  expect(handlers).toBe(2);
  const beganMs = nowMs();

  await settle(Promise.all([worker.close('2s'), reader.close('2s'), running]));

  expect(nowMs() - beganMs).toBeGreaterThanOrEqual(2_000);
  expect(nowMs() - beganMs).toBeLessThanOrEqual(3_000);
});

test('an aborted send, transaction or poll leaves nothing behind', async () => {
  const topic = 'unsent';
  const writer = kept(new producer.Producer({ ...online(), transactionalId: 'two' }));
  const reader = kept(
    new consumer.Consumer({
      ...online(),
      autoOffsetReset: 'earliest',
      isolationLevel: 'read_committed',
      valueDeserializer: consumer.serdes.string,
    }),
  );
  reader.assign([{ topic, partition: 0 }]);
  const stop = new AbortController();
  const { signal } = stop;
  const polling = failureOf(reader.poll('1h', { signal }));
  const work = async (transaction: producer.Transaction): Promise<void> => {
    await transaction.send({ topic, value: 'aborted' });
    void failureOf(kept(new producer.Producer(online())).send({ topic, value: 'unsent' }, { signal }));
    stop.abort();
    await wait(cluster.clientPlatform.timers, 100);
  };

  expect(await settle(Promise.all([polling, failureOf(writer.transaction(work, { signal }))]))).toEqual([
    signal.reason,
    signal.reason,
  ]);
  await cluster.clock.advance(1_000);
  await settle(writer.transaction((transaction) => transaction.send({ topic, value: 'kept' })));

  expect((await settle(reader.poll('10s'))).map(({ value }) => value)).toEqual(['kept']);
});

test('a record with a condition is refused, and another unknown field is named once', async () => {
  const writer = kept(new producer.Producer(online()));
  const sendWith = (fields: object) => settle(writer.sendMany([record, { ...record, ...fields }]));

  await expect(sendWith({ expected: 3 })).rejects.toThrow('use append of a KeyedTopic');
  await expect(sendWith({ transaction: writer })).rejects.toThrow('use transaction.send');
  await sendWith({ header: {}, offset: 1 });
  await sendWith({ header: {} });

  expect(logged).toEqual([expect.stringContaining('did you mean headers?')]);
});

test("BullMQ's order of arguments gets a warning, whose advice works", async () => {
  const jobs = kept(new queue.Queue('jobs', online()));
  await settle(jobs.addMany([{ data: 'mail', name: 'Ada' }]));
  expect(logged).toEqual([]);

  await settle(jobs.add('mail', { name: 'Ada' }));

  expect(logged).toEqual([expect.stringContaining('not add(name, data)')]);
});

test('an error of onMissed reaches the poll', async () => {
  const trimmed = { topic: 'trimmed', partition: 0 };
  await settle(kept(new producer.Producer(online())).send({ ...record, ...trimmed }));
  await settle(kept(new admin.Admin(online())).deleteRecords(trimmed, 1));
  const reader = kept(new consumer.Consumer({ ...online(), onMissed: broken }));
  reader.assign([trimmed]);
  reader.seek(trimmed, 0);

  await expect(settle(reader.poll('10s'))).rejects.toThrow('onMissed: a bug of the application');
});

test('a stream application that fails after start logs it, and sets the exit code', async () => {
  onTestFinished(() => void (process.exitCode = undefined));
  await settle(kept(new admin.Admin(online())).createTopics([{ name: 'poison', partitions: 1 }]));
  const application = kept(new streams.Streams(topologyOf('poison', broken), { ...online(), applicationId: 'broken' }));
  await settle(application.start());

  await settle(kept(new producer.Producer(online())).send({ ...record, topic: 'poison' }));
  await cluster.clock.advance(5_000);

  expect(logged.join()).toMatch(/streams.failed .*a bug of the application/);
  expect(process.exitCode).toBe(1);
  await expect(application.waitFor()).rejects.toThrow('a bug of the application');
});

test('liveMap names a missing node, and waits until its signal', async () => {
  const stop = new AbortController();
  const failure = failureOf(streams.liveMap('orders', { ...offline(), signal: stop.signal }));
  await cluster.clock.advance(2_000);

  stop.abort();

  expect(logged.join()).toContain('client.unreachable');
  expect(await settle(failure)).toBe(stop.signal.reason);
});

test('the error for a port with another protocol has its address', async () => {
  const address = await wrongPort((socket) => socket.end('HTTP/1.1 400 Bad Request\r\n\r\n'));

  await expect(kept(new admin.Admin({ bootstrapServers: address, logger: silentLogger })).listTopics()).rejects.toThrow(
    address,
  );
});

test('a silent port is named while the call still waits', async () => {
  const address = await wrongPort(() => undefined);

  void failureOf(kept(new admin.Admin({ bootstrapServers: address, logger })).listTopics());

  await expect.poll(() => logged.join()).toContain(`"address":"${address}","reason":"no response"`);
});

test('the client of the registry keeps the contract', async () => {
  const url = await wrongPort((socket) => socket.destroy());
  const registry = new schemas.SchemaRegistry({ url, logger, retries: 0, requestTimeoutMs: '30s' });

  await expect(registry.subjects()).rejects.toThrow(new RegExp(`${url}.*HTTP port`));
  await expect(registry.subjects({ signal: AbortSignal.abort('left') })).rejects.toBe('left');
  await expect(registry.delete('a', { dryRun: true } as object)).rejects.toThrow(schemas.InvalidOptionError);
  const invalid = await failureOf(registry.parse({ type: 'AVRO', schema: '{' }));
  expectClientError(invalid);
  expect(invalid).toBeInstanceOf(schemas.SchemaError);
  await registry[Symbol.asyncDispose]();
  await expect(registry.subjects()).rejects.toThrow(schemas.ClosedError);
});

test('followKey keeps the contract', async () => {
  const warn = vi.spyOn(console, 'warn').mockImplementation((line: string) => logged.push(line));
  onTestFinished(() => warn.mockRestore());
  const url = `http://${await wrongPort((socket) => socket.destroy())}`;
  const stop = new AbortController();
  const options = { urls: [url], topic: 'orders', key: 'a', token: () => 'token', signal: stop.signal, colour: 'red' };

  const next = followKey(options).next();
  await expect.poll(() => logged.join()).toMatch(new RegExp(`colour.*${url}.*HTTP port`));
  stop.abort();

  expect((await next).done).toBe(true);
  expectClientError(await failureOf(followKey({ ...options, urls: [] }).next()));
});

test('a window of a topology takes its size as text', () => {
  const topology = new streams.Topology();
  const counts = topology.stream('in').groupByKey().windowedBy({ sizeMs: '1m', graceMs: '5s' }).count('counts');
  const driver = new streams.TestDriver(topology);

  driver.write('in', { key: 'a', value: 'x', timestamp: 61_000 });

  expect(driver.view(counts).windows('a')).toMatchObject([[{ start: 60_000, end: 120_000 }, 1]]);
});
