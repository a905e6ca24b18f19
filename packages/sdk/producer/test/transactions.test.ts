/** What a transaction commits, what it reports, and where it leaves its consumer. One node with a virtual clock. */
import { Admin } from '@ottla/admin';
import { Consumer, serdes } from '@ottla/consumer';
import { type Cluster, startCluster } from '@ottla/node';
import { afterAll, beforeAll, beforeEach, describe, expect, onTestFinished, test } from 'vitest';
import { Producer, type ProducerOptions, type Transaction } from '../src/index.ts';
import { LossyNetwork } from './lossy-network.ts';

const transactionTimeoutMs = 5_000;
const idExpiryMs = 24_000;
let cluster: Cluster;
let network: LossyNetwork;
let producer: Producer;
/** The output topic of the test, and its transactional id. */
let topic: string;

beforeAll(async () => {
  const settings = {
    'offsets.topic.num.partitions': 1,
    'transaction.state.log.num.partitions': 1,
    'transactional.id.expiration.ms': idExpiryMs,
  };
  cluster = await startCluster({ brokers: 1, clock: 'virtual', settings });
  const writer = new Producer(client());
  await settle(writer.sendMany(['a', 'b', 'c'].map((value) => ({ topic: 'input', partition: 0, value }))));
  await settle(writer.close());
});
afterAll(() => cluster.stop());

beforeEach(async ({ task }) => {
  topic = `output${task.id}`;
  network = new LossyNetwork(cluster.clientPlatform);
  await settle(closedAtEnd(new Admin(client())).createTopics([{ name: topic, partitions: 1 }]));
  producer = newProducer({ platform: network.platform, maxBlockMs: 1_000, requestTimeoutMs: 500 });
});

const client = () => ({ bootstrapServers: cluster.grpcBootstrap, platform: cluster.clientPlatform });
const settle = <Result>(work: Promise<Result>): Promise<Result> => cluster.clock.settle(work);
const failureOf = (work: Promise<unknown>): Promise<unknown> =>
  settle(
    work.then(
      () => 'no failure',
      (error: unknown) => error,
    ),
  );
const write = (value: string) => producer.transaction((transaction) => transaction.send({ topic, value }));

function closedAtEnd<Client extends { close(): Promise<void> }>(one: Client): Client {
  onTestFinished(() => settle(one.close()));
  return one;
}

function newProducer(options: ProducerOptions<string | Uint8Array, string | Uint8Array> = {}): Producer {
  return closedAtEnd(new Producer({ ...client(), transactionalId: topic, transactionTimeoutMs, ...options }));
}

const reading = {
  autoOffsetReset: 'earliest',
  isolationLevel: 'read_committed',
  valueDeserializer: serdes.string,
} as const;
const input = { topic: 'input', partition: 0 };

/** Returns `a`, `b` and `c`, one in each poll. */
function newConsumer(groupId = topic) {
  const consumer = new Consumer({ ...client(), ...reading, groupId, enableAutoCommit: false, maxPollRecords: 1 });
  consumer.subscribe([input.topic]);
  return closedAtEnd(consumer);
}

async function next(consumer: ReturnType<typeof newConsumer>): Promise<unknown> {
  return (await settle(consumer.poll(5_000)))[0]?.value;
}

async function committedValues(): Promise<unknown[]> {
  const consumer = closedAtEnd(new Consumer({ ...client(), ...reading }));
  consumer.assign([{ topic, partition: 0 }]);
  return (await settle(consumer.poll(200))).map(({ value }) => value);
}

async function beginWith(value: string): Promise<Transaction> {
  const transaction = await settle(producer.beginTransaction());
  await settle(transaction.send({ topic, value }));
  return transaction;
}

/** Runs a call while the requests to the coordinators, or their responses, are lost. */
async function failureWithout(lost: 'request' | 'response', call: () => Promise<unknown>): Promise<unknown> {
  network.loses = ({ path, direction }) => path.endsWith('/Transact') && direction === lost;
  const failure = await failureOf(call());
  network.heal();
  return failure;
}

describe('the consumer of a transaction', () => {
  /** The consumer has committed `a` in a transaction, and has returned `b`. */
  async function consumerInProgress() {
    const consumer = newConsumer();
    await next(consumer);
    await settle(producer.transaction((transaction) => void transaction.sendOffsets(consumer)));
    expect(await next(consumer)).toBe('b');
    return consumer;
  }

  test('returns the records of an aborted transaction again', async () => {
    const consumer = await consumerInProgress();
    const transaction = await beginWith('B');
    await settle(transaction.sendOffsets(consumer));

    await settle(transaction.abort());

    expect(await next(consumer)).toBe('b');
    expect(await committedValues()).toEqual([]);
  });

  test('is rewound if the callback throws before sendOffsets, also after a transaction without offsets', async () => {
    const consumer = await consumerInProgress();
    await settle(write('unrelated'));
    const error = new Error('the handler has failed');

    expect(await failureOf(producer.transaction(() => Promise.reject(error)))).toBe(error);

    expect(await next(consumer)).toBe('b');
  });

  test('is rewound if the commit fails', async () => {
    const consumer = await consumerInProgress();
    const transaction = await beginWith('B');
    await settle(transaction.sendOffsets(consumer));
    await cluster.clock.advance(2 * transactionTimeoutMs);

    await expect(settle(transaction.commit())).rejects.toThrow(/longer than transactionTimeoutMs/);

    expect(await next(consumer)).toBe('b');
  });

  test('is rewound if the transaction cannot begin', async () => {
    const consumer = await consumerInProgress();
    const transaction = await beginWith('B');
    expect(await failureWithout('request', () => transaction.abort())).toMatchObject({ code: 'timedOut' });
    expect(await next(consumer)).toBe('b');

    expect(await failureWithout('request', () => producer.beginTransaction())).toMatchObject({ code: 'timedOut' });

    expect(await next(consumer)).toBe('b');
    await settle(write('again'));
    expect(await committedValues()).toEqual(['again']);
  });

  test.each([
    ['request', 'b'],
    ['response', 'c'],
  ] as const)('continues at the committed offset if the %s of the commit is lost', async (lost, expected) => {
    const consumer = await consumerInProgress();
    const transaction = await beginWith('B');
    await settle(transaction.sendOffsets(consumer));

    await failureWithout(lost, () => transaction.commit());
    await cluster.clock.advance(transactionTimeoutMs);

    expect(await next(consumer)).toBe(expected);
  });

  test('cannot commit past the records of a transaction that was aborted before the first sendOffsets', async () => {
    const consumer = newConsumer();
    const commitOffsets = () => producer.transaction((transaction) => transaction.sendOffsets(consumer));
    await next(consumer);
    await settle((await beginWith('A')).abort());
    await next(consumer);

    expect(await failureOf(commitOffsets())).toMatchObject({ code: 'transactionFailed' });

    expect(await next(consumer)).toBe('a');
    await settle(commitOffsets());
    expect(await settle(consumer.committed([input]))).toMatchObject([{ offset: 1 }]);
  });

  test('does not hand a committed record to its handler again, if that fails afterwards', async () => {
    const consumer = newConsumer();
    const error = new Error('the handler has failed');

    const running = consumer.run({
      eachRecord: async () => {
        await producer.transaction((transaction) => transaction.sendOffsets(consumer));
        throw error;
      },
    });

    await expect(settle(running)).rejects.toThrow(error.message);
    expect(await next(consumer)).toBe('b');
  });

  test('does not take aborted offsets for committed when a later transaction commits', async () => {
    const consumer = await consumerInProgress();
    const aborted = await beginWith('B');
    await settle(aborted.sendOffsets(consumer).then(() => aborted.abort()));
    const error = new Error('the handler has failed');

    const running = consumer.run({ eachRecord: () => write('unrelated').then(() => Promise.reject(error)) });

    await expect(settle(running)).rejects.toThrow(error.message);
    expect(await next(consumer)).toBe('b');
  });

  test('is left alone once the producer has committed for another consumer', async () => {
    const earlier = await consumerInProgress();
    const later = newConsumer(`${topic}-later`);
    await next(later);
    await settle(producer.transaction((transaction) => transaction.sendOffsets(later)));

    await settle((await beginWith('B')).abort());

    expect(await next(earlier)).toBe('c');
  });

  test('commits the last chosen offset with its metadata, although an earlier request is repeated', async () => {
    const consumer = await consumerInProgress();
    const transaction = await beginWith('B');
    network.loses = () => {
      network.heal();
      return true;
    };

    void transaction.sendOffsets(consumer);
    void transaction.sendOffsets(consumer, [{ ...input, offset: 3, metadata: 'last' }]);
    await settle(transaction.commit());

    expect(await settle(consumer.committed([input]))).toMatchObject([
      { offset: 3, leaderEpoch: undefined, metadata: 'last' },
    ]);
  });
});

describe('a transaction', () => {
  test('is aborted if a write fails that nobody awaits', async () => {
    const transaction = await beginWith('first');
    cluster.failNext('Produce', 'INVALID_RECORD');

    void transaction.send({ topic, value: 'rejected' });

    expect(await failureOf(transaction.commit())).toMatchObject({
      code: 'transactionFailed',
      kafkaError: 'INVALID_RECORD',
    });
    await settle(transaction.abort());
    await settle(write('next'));
    expect(await committedValues()).toEqual(['next']);
  });

  test('drops its unsent records at an abort, so that the next one does not commit them', async () => {
    producer = newProducer({ lingerMs: 1_000 });
    const transaction = await settle(producer.beginTransaction());
    const unsent = transaction.send({ topic, value: 'unsent' });

    await settle(transaction.abort());
    await settle(write('next'));

    await expect(unsent).rejects.toThrow(/it was aborted/);
    await expect(settle(transaction.commit())).rejects.toThrow(/was aborted; begin a new one/);
    expect(await committedValues()).toEqual(['next']);
  });

  test('accepts nothing once its commit has begun, also while the next one is open', async () => {
    const late = { topic, value: 'late' };
    const first = await beginWith('first');
    const committing = first.commit();
    await expect(settle(producer.send(late))).rejects.toThrow(/sends only in a transaction/);
    await settle(committing);
    const second = await beginWith('second');

    await expect(settle(first.send(late))).rejects.toThrow(/has ended/);
    await expect(settle(first.abort())).rejects.toThrow(/is committed/);
    await expect(settle(producer.beginTransaction())).rejects.toThrow(/is in progress/);

    await settle(second.commit());
    expect(await committedValues()).toEqual(['first', 'second']);
  });

  test('without writes does not end the renewals of its id', async () => {
    const empty = await settle(producer.beginTransaction());
    await cluster.clock.advance(idExpiryMs / 3);
    await settle(empty.commit());

    await cluster.clock.advance(2 * idExpiryMs);

    await settle(write('later'));
    expect(await committedValues()).toEqual(['later']);
  });

  test('is aborted when its producer closes', async () => {
    await beginWith('open');

    await settle(producer.close());

    await settle(closedAtEnd(new Producer(client())).send({ topic, value: 'after' }));
    expect(await committedValues()).toEqual(['after']);
    expect(await failureOf(producer.beginTransaction())).toMatchObject({ code: 'closed' });
  });

  test('reports that its producer is fenced, rather than the error of its callback', async () => {
    const failure = await failureOf(
      producer.transaction(async (transaction) => {
        await transaction.send({ topic, value: 'fenced' });
        await newProducer().initTransactions();
        throw new Error('the handler has failed');
      }),
    );

    expect(failure).toMatchObject({ code: 'producerFenced', outcome: 'definitelyFailed' });
    expect(await failureOf(producer.send({ topic, value: 'late' }))).toMatchObject({ code: 'producerFenced' });
  });

  test('reports the error of its callback, rather than an abort without a response', async () => {
    await settle(producer.initTransactions());
    const error = new Error('the handler has failed');
    const work = (transaction: Transaction) =>
      transaction.send({ topic, value: 'x' }).then(() => Promise.reject(error));

    expect(await failureWithout('response', () => producer.transaction(work))).toBe(error);
  });
});

describe('a producer without transactions', () => {
  test('asks for its id until the cluster can assign one', async () => {
    cluster.failNext('InitProducerId', 'COORDINATOR_LOAD_IN_PROGRESS', 7);

    await settle(closedAtEnd(new Producer(client())).send({ topic, value: 'a' }));

    expect(await committedValues()).toEqual(['a']);
  });

  test('reports why it gets no id', async () => {
    cluster.failNext('InitProducerId', 'CLUSTER_AUTHORIZATION_FAILED');

    const failure = await failureOf(closedAtEnd(new Producer(client())).send({ topic, value: 'a' }));

    expect(failure).toMatchObject({ kafkaError: 'CLUSTER_AUTHORIZATION_FAILED', outcome: 'definitelyFailed' });
  });

  test('takes a new id if its old one gets no new epoch', async () => {
    const plain = closedAtEnd(new Producer(client()));
    await settle(plain.send({ topic, value: 'a' }));
    cluster.failNext('Produce', 'UNKNOWN_PRODUCER_ID');
    cluster.failNext('InitProducerId', 'INVALID_PRODUCER_EPOCH');

    await settle(plain.send({ topic, value: 'b' }));

    expect(await committedValues()).toEqual(['a', 'b']);
  });
});

describe('a commit with an unknown outcome', () => {
  async function unknownCommit(lost: 'request' | 'response'): Promise<Transaction> {
    const transaction = await beginWith('unknown');
    expect(await failureWithout(lost, () => transaction.commit())).toMatchObject({ code: 'commitUnknown' });
    return transaction;
  }

  test.each(['request', 'response'] as const)('can be repeated after a lost %s', async (lost) => {
    const transaction = await unknownCommit(lost);
    await failureWithout(lost, () => producer.beginTransaction());
    expect(await failureOf(transaction.abort())).toMatchObject({ code: 'commitUnknown' });

    await settle(transaction.commit());

    expect(await committedValues()).toEqual(['unknown']);
  });

  test('is completed by the next transaction, and then reports success', async () => {
    const transaction = await unknownCommit('request');
    await failureWithout('request', () => producer.beginTransaction());

    await settle(write('next'));

    await settle(transaction.commit());
    expect(await committedValues()).toEqual(['unknown', 'next']);
  });

  test.each(['at once', 'after the next transaction'])('fails after its timeout if it is repeated %s', async (when) => {
    const transaction = await unknownCommit('request');
    await cluster.clock.advance(2 * transactionTimeoutMs);

    if (when !== 'at once') await settle(write('next'));

    expect(await failureOf(transaction.commit())).toMatchObject({ code: 'transactionFailed' });
    expect(await committedValues()).not.toContain('unknown');
  });

  test('does not change the outcome of an earlier transaction', async () => {
    const aborted = await beginWith('aborted');
    await settle(aborted.abort());
    await unknownCommit('response');

    await expect(settle(aborted.commit())).rejects.toThrow(/was aborted/);
  });

  test('stays unknown if the producer is fenced', async () => {
    const transaction = await unknownCommit('response');

    await settle(newProducer().initTransactions());

    expect(await failureOf(transaction.commit())).toMatchObject({ code: 'producerFenced', outcome: 'unknown' });
  });
});

// FAULT-909: without the third response, the node must not get the eighth batch.
test.each(['request', 'response'])(
  'a transaction of twelve batches survives the loss of its third %s',
  async (lost) => {
    const writer = newProducer({ platform: network.platform, requestTimeoutMs: 500, batchSize: 1 });
    const values = Array.from({ length: 12 }, (_, index) => String(index));
    let count = 0;
    network.loses = ({ path, direction }) => path.endsWith('/Produce') && direction === lost && ++count === 3;

    await settle(writer.transaction((transaction) => transaction.sendMany(values.map((value) => ({ topic, value })))));

    expect(count).toBeGreaterThanOrEqual(12);
    expect(await committedValues()).toEqual(values);
  },
);
