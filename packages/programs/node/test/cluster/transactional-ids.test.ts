/** A producer of the SDK whose transactional id expires, or that loses the right to it. The clock is virtual. */
import { Admin } from '@ottla/admin';
import { Consumer, serdes } from '@ottla/consumer';
import { Producer, TransactionPool } from '@ottla/producer';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { type Cluster, startCluster } from '../../src/index.ts';

const expiryMs = 20_000;
const settings = {
  'transaction.state.log.num.partitions': 1,
  'transactional.id.expiration.ms': expiryMs,
  'super.users': 'User:admin',
  'allow.everyone.if.no.acl.found': true,
};

let cluster: Cluster;
let clients: { close(): Promise<void> }[];

beforeEach(async () => {
  cluster = await startCluster({ brokers: 1, clock: 'virtual', settings });
  clients = [];
});
afterEach(async () => {
  await settle(Promise.all(clients.map((client) => client.close())));
  await cluster.stop();
});

const settle = <Result>(work: Promise<Result>): Promise<Result> => cluster.clock.settle(work);
const failureOf = (work: Promise<unknown>): Promise<unknown> => settle(work.catch((error: unknown) => error));
const options = () => ({ bootstrapServers: cluster.grpcBootstrap, platform: cluster.clientPlatform });
const write = (producer: Producer, value: string) => producer.transaction((tx) => tx.send({ topic: 't', value }));
const newProducer = () => kept(new Producer({ ...options(), transactionalId: 'id', transactionTimeoutMs: 2_000 }));

function kept<Client extends { close(): Promise<void> }>(client: Client): Client {
  clients.push(client);
  return client;
}

async function committed(): Promise<(string | null)[]> {
  await cluster.clock.advance(1_000);
  const reading = { autoOffsetReset: 'earliest', isolationLevel: 'read_committed' } as const;
  const consumer = kept(new Consumer({ ...options(), ...reading, valueDeserializer: serdes.string }));
  consumer.assign([{ topic: 't', partition: 0 }]);
  return (await settle(consumer.poll(5_000))).map(({ value }) => value);
}

test('after a long idle time, a fenced producer stays fenced, and its successor goes on', async () => {
  const [first, second] = [newProducer(), newProducer()];
  await settle(write(first, 'a'));
  await settle(write(second, 'b'));
  await cluster.clock.advance(3 * expiryMs);

  for (const value of ['late', 'again'])
    expect(await failureOf(write(first, value))).toMatchObject({ code: 'producerFenced' });
  await settle(write(second, 'c'));

  expect(await committed()).toEqual(['a', 'b', 'c']);
});

test('a producer whose transactions have no writes for a long time keeps its id', async () => {
  const producer = newProducer();
  await settle(write(producer, 'a'));

  // Like a loop that polls inside its transactions, and gets no records.
  for (let round = 0; round < 30; round += 1) {
    const open = await settle(producer.beginTransaction());
    await cluster.clock.advance(expiryMs / 12);
    await open.commit();
  }
  await settle(write(producer, 'b'));

  expect(await committed()).toEqual(['a', 'b']);
});

test('a producer whose id has expired does not take it again', async () => {
  const [first, second] = [newProducer(), newProducer()];
  // With an open transaction, a producer makes no call, like one whose process is suspended.
  const open = await settle(first.beginTransaction());
  await settle(open.send({ topic: 't', value: 'open' }));
  await settle(write(second, 'b'));
  await settle(second.close());
  await cluster.clock.advance(2 * expiryMs);

  expect(await failureOf(open.commit())).toMatchObject({ code: 'producerFenced', outcome: 'definitelyFailed' });
  expect(await failureOf(write(first, 'again'))).toMatchObject({ code: 'producerFenced' });
  expect(await committed()).toEqual(['b']);
});

test('a commit without the right fails for good, also when the right returns', async () => {
  const { acls } = kept(new Admin(options()));
  const producer = newProducer();
  const open = await settle(producer.beginTransaction());
  await settle(open.send({ topic: 't', value: 'refused' }));
  const rule = {
    principal: 'User:other',
    operation: 'write',
    resourceType: 'transactionalId',
    resourceName: 'id',
  } as const;
  await settle(acls.create([rule]));

  const error = await failureOf(open.commit());
  await settle(acls.delete([{}]));
  await settle(write(producer, 'next'));

  expect(error).toMatchObject({
    code: 'transactionFailed',
    kafkaError: 'TRANSACTIONAL_ID_AUTHORIZATION_FAILED',
    outcome: 'definitelyFailed',
    retriable: false,
  });
  expect(await committed()).toEqual(['next']);
});

test('a pool whose id has expired during its sleep runs the next callback once', async () => {
  const pool = kept(new TransactionPool({ ...options(), transactionTimeoutMs: 1_000 }));
  const { transactions } = kept(new Admin(options()));
  await settle(pool.transaction((tx) => tx.send({ topic: 't', value: 'a' })));
  await cluster.clock.jump(2 * expiryMs);
  expect((await settle(transactions.list())).transactions).toEqual([]);
  let runs = 0;

  await settle(pool.transaction((tx) => tx.send({ topic: 't', value: `run ${++runs}` })));

  expect(await committed()).toEqual(['a', 'run 1']);
});

test('a pool that loses its id in a transaction stores none of it, and reports a retriable failure', async () => {
  const pool = kept(new TransactionPool({ ...options(), transactionTimeoutMs: 1_000 }));

  const error = await failureOf(
    pool.transaction(async (tx) => {
      await tx.send({ topic: 't', value: 'early' });
      await new Promise<void>((resolve) => cluster.clientPlatform.timers.after(2 * expiryMs, resolve));
      await tx.send({ topic: 't', value: 'late' });
    }),
  );
  await settle(pool.transaction((tx) => tx.send({ topic: 't', value: 'next' })));

  expect(error).toMatchObject({ code: 'transactionFailed', retriable: true, outcome: 'definitelyFailed' });
  expect(await committed()).toEqual(['next']);
});
