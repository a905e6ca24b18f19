/** Holds every client to the rules at the top of docs/reference/sdk.md. Vitest fails the run at an unhandled rejection. */
import * as admin from '@ottla/admin';
import { messageOf, silentLogger } from '@ottla/base';
import type { ClientOptions, Duration } from '@ottla/client-core';
import * as consumer from '@ottla/consumer';
import * as coordination from '@ottla/coordination';
import * as keys from '@ottla/keys';
import * as producer from '@ottla/producer';
import * as queue from '@ottla/queue';
import * as streams from '@ottla/streams';
import { describe, expect, test } from 'vitest';
import { FollowKeyError } from '../../keys/src/browser.ts';
import * as single from '../src/index.ts';
import {
  broken,
  type Closable,
  cluster,
  expectClientError,
  failureOf,
  kept,
  logged,
  nowMs,
  offline,
  online,
  record,
  settle,
  topologyOf,
  useCluster,
} from './contract-rig.ts';

useCluster();

type Call<Client> = (client: Client, options: object) => Promise<unknown>;

interface Row<Client = Closable> {
  readonly name: string;
  readonly exports: object;
  /** Its own options that are durations. */
  readonly durations?: readonly string[];
  readonly make: (options: ClientOptions<Duration>) => Client;
  /** Calls that need a node. The first one succeeds on the cluster of this file. */
  readonly calls: readonly [Call<Client>, ...Call<Client>[]];
}

const row = <Client extends Closable>(given: Row<Client>): Row => given as unknown as Row;
const topicPartition = { topic: 'orders', partition: 0 };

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
      (client, options) => client.endOffsets([topicPartition], '30s', options),
      (client, options) => client.poll('1h', options),
      (client, options) => client.run({ eachRecord: () => undefined, ...options }),
      (client, options) => client.committed([topicPartition], '30s', options),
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
      async (client, options) => client.listOffsetsEach([topicPartition, topicPartition], 'latest', '5s', options)[0],
      (client, options) => client.acls.list({}, options),
      (client, options) => client.balancer.status(options),
      (client, options) => client.mirrors.list(options),
      (client, options) => client.moves.status(options),
      (client, options) => client.nodes.history(options),
      (client, options) => client.queues.list(options),
      (client, options) => client.queues.jobs('jobs', 'jobs').cancel('0-0', options),
      (client, options) => client.schedules.put({ topic: 'jobs', name: 'daily', everyMs: '1d' }, options),
      (client, options) => client.standby.promote(options),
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
