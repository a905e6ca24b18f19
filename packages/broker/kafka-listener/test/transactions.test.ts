/** Transactions over the Kafka listener, in both protocols. INV-TXN-3. */
import { ErrorCode } from '@ottla/base';
import {
  batchOf,
  produceRequest,
  startTestNode,
  type TestClient,
  type TestNode,
  testCaller,
} from '@ottla/broker/testing';
import type * as protocol from '@ottla/kafka-protocol';
import { ApiKey } from '@ottla/kafka-protocol';
import { afterEach, describe, expect, test } from 'vitest';

let node: TestNode;
let client: TestClient;
afterEach(() => node.stop());

const ask = <Response>(key: number, version: number, request: unknown): Promise<Response> =>
  node.settle(client.send<Response>(key, version, request));

async function start(): Promise<void> {
  const settings = { 'transaction.state.log.num.partitions': '1', 'offsets.topic.num.partitions': '1' };
  node = await startTestNode({ settings, syncMs: 2 });
  await node.createTopic('t', 2);
  client = await node.connect();
}

async function restart(): Promise<void> {
  await node.restart();
  await node.time.advance(100);
  client = await node.connect();
}

/** A producer of the protocol with an epoch for each transaction, or of the one before it. */
class Producer {
  identity = { transactionalId: 'id', producerId: -1, producerEpoch: -1 };
  readonly #isNew: boolean;

  constructor(protocol: string) {
    this.#isNew = protocol === 'new';
  }

  async init(transactionalId = 'id'): Promise<this> {
    await ask(ApiKey.FindCoordinator, 2, { key: transactionalId, keyType: 1 });
    const request = { transactionalId, transactionTimeoutMs: 10_000 };
    const { errorCode, producerId, producerEpoch } = await ask<protocol.InitProducerIdResponse>(
      ApiKey.InitProducerId,
      4,
      request,
    );
    expect(errorCode).toBe(ErrorCode.NONE);
    this.identity = { transactionalId, producerId, producerEpoch };
    return this;
  }

  async add(partition = 0): Promise<void> {
    if (this.#isNew) return;
    const { transactionalId, producerId, producerEpoch } = this.identity;
    await ask(ApiKey.AddPartitionsToTxn, 3, {
      ...{ v3AndBelowTransactionalId: transactionalId, v3AndBelowProducerId: producerId },
      ...{ v3AndBelowProducerEpoch: producerEpoch, v3AndBelowTopics: [{ name: 't', partitions: [partition] }] },
    });
  }

  async send(
    sequence: number,
    partition = 0,
    { transactionalId, producerId, producerEpoch } = this.identity,
  ): Promise<number> {
    const batch = batchOf({
      values: ['v'],
      transactional: true,
      producer: { id: producerId, epoch: producerEpoch, sequence },
    });
    const request = { ...(produceRequest('t', batch, { partition }) as object), transactionalId };
    const { responses } = await client.send<protocol.ProduceResponse>(ApiKey.Produce, this.#isNew ? 12 : 9, request);
    return responses[0]!.partitionResponses[0]!.errorCode;
  }

  async write(partition = 0): Promise<void> {
    await this.add(partition);
    expect(await node.settle(this.send(0, partition))).toBe(ErrorCode.NONE);
  }

  async commitOffset(committedOffset: number): Promise<number> {
    await ask(ApiKey.FindCoordinator, 2, { key: 'g', keyType: 0 });
    await node.time.advance(20);
    if (!this.#isNew) await ask(ApiKey.AddOffsetsToTxn, 3, { ...this.identity, groupId: 'g' });
    const topics = [{ name: 't', partitions: [{ partitionIndex: 0, committedOffset, committedMetadata: null }] }];
    const request = { ...this.identity, groupId: 'g', topics };
    const response = await ask<protocol.TxnOffsetCommitResponse>(ApiKey.TxnOffsetCommit, this.#isNew ? 5 : 3, request);
    return response.topics[0]!.partitions[0]!.errorCode;
  }

  /** Ends the transaction, and waits for the markers unless `waitMs` is 0. */
  async end(committed: boolean, waitMs = 100): Promise<number> {
    const response = await ask<protocol.EndTxnResponse>(ApiKey.EndTxn, this.#isNew ? 5 : 3, {
      ...this.identity,
      committed,
    });
    const { producerId, producerEpoch } = response;
    if (producerId >= 0) this.identity = { ...this.identity, producerId, producerEpoch };
    if (waitMs > 0) await node.time.advance(waitMs);
    return response.errorCode;
  }
}

/** The last stable offset, the high watermark, and the first offsets of aborted transactions. */
async function visible(partition = 0): Promise<[number, number, number[]]> {
  const topics = [{ topic: 't', partitions: [{ partition, fetchOffset: 0, partitionMaxBytes: 1 << 20 }] }];
  const request = { maxWaitMs: 0, minBytes: 0, maxBytes: 1 << 20, isolationLevel: 1, topics };
  const found = (await ask<protocol.FetchResponse>(ApiKey.Fetch, 12, request)).responses[0]!.partitions[0]!;
  return [found.lastStableOffset, found.highWatermark, (found.abortedTransactions ?? []).map((one) => one.firstOffset)];
}

async function stableOffset(): Promise<[code: number, offset: number]> {
  const request = { groupId: 'g', topics: [{ name: 't', partitionIndexes: [0] }], requireStable: true };
  const found = (await ask<protocol.OffsetFetchResponse>(ApiKey.OffsetFetch, 7, request)).topics[0]!.partitions[0]!;
  return [found.errorCode, found.committedOffset];
}

describe.each(['old', 'new'])('with the %s protocol', (name) => {
  test('FAULT-108 records and offsets are hidden until the commit, and appear together', async () => {
    await start();
    const producer = await new Producer(name).init();

    await producer.write(0);
    await producer.write(1);
    await producer.commitOffset(5);
    expect([await visible(0), await stableOffset()]).toEqual([
      [0, 1, []],
      [ErrorCode.UNSTABLE_OFFSET_COMMIT, -1],
    ]);
    await producer.end(true);

    expect([await visible(0), await visible(1), await stableOffset()]).toEqual([
      [2, 2, []],
      [2, 2, []],
      [0, 5],
    ]);
  });

  test('FAULT-107 an abort hides records and offsets, also after a restart', async () => {
    await start();
    const producer = await new Producer(name).init();
    await producer.commitOffset(5);
    await producer.end(true);

    await producer.write();
    await producer.commitOffset(9);
    await producer.end(false);
    await restart();

    expect([await visible(), await stableOffset()]).toEqual([
      [2, 2, [0]],
      [0, 5],
    ]);
  });

  test('FAULT-103 an open transaction is committed after a restart', async () => {
    await start();
    const producer = await new Producer(name).init();
    await producer.write();
    await producer.commitOffset(5);

    await restart();
    expect(await stableOffset()).toEqual([ErrorCode.UNSTABLE_OFFSET_COMMIT, -1]);
    await producer.end(true, 0);
    await restart();

    expect([(await visible())[2], await stableOffset()]).toEqual([[], [0, 5]]);
    expect((await visible())[0]).toBeGreaterThan(1);
  });

  test('FAULT-97 a write that arrives after the abort is refused, in any partition', async () => {
    await start();
    const producer = await new Producer(name).init();
    const { identity } = producer;
    await producer.write();
    await producer.end(false);

    const codes = await node.settle(Promise.all([producer.send(1, 0, identity), producer.send(0, 1, identity)]));

    const refusal = name === 'new' ? ErrorCode.INVALID_PRODUCER_EPOCH : ErrorCode.INVALID_TXN_STATE;
    expect(codes).toEqual([refusal, refusal]);
    expect([await visible(0), await visible(1)]).toEqual([
      [2, 2, [0]],
      [0, 0, []],
    ]);
  });

  test('FAULT-97 a first write that races with the abort never leaves a transaction open', async () => {
    await start();
    const other = await node.connect();
    for (const delayMs of [0, 1, 2, 3, 4, 5, 6]) {
      const producer = await new Producer(name).init();
      await producer.add();

      const ended = other.send(ApiKey.EndTxn, name === 'new' ? 5 : 3, { ...producer.identity, committed: false });
      await node.time.advance(delayMs);
      await node.settle(Promise.all([producer.send(0), ended]));
      await node.time.advance(100);

      const [stableEnd, end] = await visible();
      expect(stableEnd).toBe(end);
    }
  });

  test('batches in flight keep their order while the coordinator is asked, directly after a commit', async () => {
    await start();
    const producer = await new Producer(name).init();
    await producer.write();
    await producer.end(true, 0);
    await producer.add();

    const first = name === 'new' ? 0 : 1;
    const codes = await node.settle(Promise.all([0, 1, 2].map((index) => producer.send(first + index))));

    expect(codes).toEqual([0, 0, 0]);
    expect(await visible()).toEqual([2, 5, []]);
  });

  test('FAULT-105 the timeout aborts, fences the producer and frees the readers', async () => {
    await start();
    const producer = await new Producer(name).init();
    await producer.write();

    await node.time.advance(10_100);

    expect(await visible()).toEqual([2, 2, [0]]);
    expect(await node.settle(producer.send(1))).toBe(ErrorCode.INVALID_PRODUCER_EPOCH);
    expect(await producer.commitOffset(1)).toBe(ErrorCode.INVALID_PRODUCER_EPOCH);
    expect(await producer.end(true)).toBe(ErrorCode.PRODUCER_FENCED);
  });
});

test.each([true, false])(
  'FAULT-115 compaction of the offsets keeps the committed one and an open transaction (commit: %s)',
  async (commit) => {
    await start();
    const often = { 'min.cleanable.dirty.ratio': '0', 'max.compaction.lag.ms': '100', 'segment.ms': '100' };
    const compacted = { ...often, 'cleanup.policy': 'compact', 'delete.retention.ms': '100' };
    await node.createTopic('__consumer_offsets', 1, compacted);
    const [log] = [...node.logManager.logs.values()].slice(-1);
    const producer = await new Producer('new').init();
    for (let offset = 1; offset <= 6; offset += 1) {
      await producer.commitOffset(offset);
      await producer.end(offset < 5);
    }
    const bytesBefore = log?.sizeBytes ?? 0;
    const compactAndRestart = () => node.time.advance(4_000).then(restart);

    await node.time.advance(10_000);
    expect(log?.sizeBytes).toBeLessThan(bytesBefore / 2);
    await restart();
    expect(await stableOffset()).toEqual([0, 4]);
    await producer.commitOffset(7);
    await compactAndRestart();
    expect(await stableOffset()).toEqual([ErrorCode.UNSTABLE_OFFSET_COMMIT, -1]);
    expect(await producer.end(commit)).toBe(ErrorCode.NONE);
    await compactAndRestart();

    expect(await stableOffset()).toEqual([0, commit ? 7 : 4]);
  },
);

test('a transaction ends although one of its topics was deleted', async () => {
  await start();
  const producer = await new Producer('new').init();
  await producer.write();
  await ask(ApiKey.DeleteTopics, 4, { topicNames: ['t'], timeoutMs: 1000 });

  await producer.end(true);

  const { transactionStates } = await ask<protocol.DescribeTransactionsResponse>(ApiKey.DescribeTransactions, 0, {
    transactionalIds: ['id', 'other'],
  });
  expect(transactionStates).toMatchObject([
    { transactionState: 'CompleteCommit' },
    { errorCode: ErrorCode.TRANSACTIONAL_ID_NOT_FOUND },
  ]);
});

test('FAULT-104 FAULT-96 markers of an earlier coordinator, leader or transaction are refused', async () => {
  await start();
  const producer = await new Producer('new').init();
  await producer.write();
  await producer.end(true);
  await producer.write();
  const write = async (change: object, leaderEpoch = -1): Promise<number | undefined> => {
    const marker = { ...producer.identity, coordinatorEpoch: 0, commit: false, hasNextEpoch: false, ...change };
    const partitions = [{ topic: 't', partition: 0, leaderEpoch }];
    return (
      await node.settle(node.broker.services.transactionAdmin.writeMarkers(testCaller, { ...marker, partitions }))
    )[0];
  };

  expect(await write({ coordinatorEpoch: -1 })).toBe(ErrorCode.TRANSACTION_COORDINATOR_FENCED);
  expect(await write({ producerEpoch: 0 })).toBe(ErrorCode.INVALID_PRODUCER_EPOCH);
  expect(await write({ hasNextEpoch: true })).toBe(ErrorCode.INVALID_PRODUCER_EPOCH);
  expect(await write({}, 7)).toBe(ErrorCode.UNKNOWN_LEADER_EPOCH);
  expect(await visible()).toEqual([2, 3, []]);
});

test('ListTransactions filters by state, producer id, duration and expression', async () => {
  await start();
  const open = await new Producer('new').init('open');
  await new Producer('new').init('idle');
  await open.write();
  const list = async (filters: object): Promise<unknown> => {
    const request = { stateFilters: [], producerIdFilters: [], ...filters };
    const { errorCode, transactionStates } = await ask<protocol.ListTransactionsResponse>(
      ApiKey.ListTransactions,
      2,
      request,
    );
    return errorCode === 0 ? transactionStates.map(({ transactionalId }) => transactionalId) : errorCode;
  };

  expect(await list({})).toEqual(['open', 'idle']);
  expect(await list({ stateFilters: ['Empty'] })).toEqual(['idle']);
  expect(await list({ producerIdFilters: [open.identity.producerId] })).toEqual(['open']);
  expect(await list({ stateFilters: ['Ongoing'], durationFilter: 5000 })).toEqual([]);
  expect(await list({ transactionalIdPattern: 'i.*' })).toEqual(['idle']);
  expect(await list({ transactionalIdPattern: '(' })).toBe(ErrorCode.INVALID_REGULAR_EXPRESSION);
});

test('a cluster without transactional producers announces the protocol, and has no topic for it', async () => {
  await start();

  const versions = await ask<protocol.ApiVersionsResponse>(ApiKey.ApiVersions, 4, {
    clientSoftwareName: 'a',
    clientSoftwareVersion: '1',
  });
  await ask(ApiKey.InitProducerId, 4, { transactionalId: null, transactionTimeoutMs: 0 });
  await ask(ApiKey.ListTransactions, 0, { stateFilters: [], producerIdFilters: [] });
  await ask(ApiKey.DescribeTransactions, 0, { transactionalIds: ['id'] });

  expect(versions.finalizedFeatures).toContainEqual({
    name: 'transaction.version',
    minVersionLevel: 2,
    maxVersionLevel: 2,
  });
  expect([...node.metadata.image().topicIds.keys()]).toEqual(['t']);
});

test('the metric shows for how long a transaction has blocked readers, and 0 after its end', async () => {
  await start();
  const producer = await new Producer('new').init();
  const blocking = async (): Promise<number | undefined> => {
    await node.settle(node.metrics.scrape());
    return node.metrics.value('ottla_transaction_blocking_seconds');
  };
  await producer.write();

  await node.time.advance(9000);
  expect(await blocking()).toBeGreaterThanOrEqual(4);
  await producer.end(true);

  expect(await blocking()).toBe(0);
});

test.each([
  ['old', ErrorCode.NONE],
  // Its sequence numbers begin at 0 in each transaction, so a batch is missing.
  ['new', ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER],
])('in a topic that was created again, sequence 1 of the %s protocol gets the code %i', async (name, code) => {
  await start();
  const producer = await new Producer(name).init();
  await producer.write();
  await producer.end(true);
  await ask(ApiKey.DeleteTopics, 4, { topicNames: ['t'], timeoutMs: 1000 });
  await node.createTopic('t', 2);

  await producer.add();

  expect(await node.settle(producer.send(1))).toBe(code);
});

test('the time for which a transaction has blocked readers continues after a restart', async () => {
  await start();
  const producer = await new Producer('new').init();
  await producer.write();
  await node.time.advance(8000);
  expect(await node.settle(producer.send(1))).toBe(ErrorCode.NONE);

  await restart();
  await node.settle(node.metrics.scrape());

  expect(node.metrics.value('ottla_transaction_blocking_seconds')).toBeCloseTo(8, 0);
});
