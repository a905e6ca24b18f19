/** Share groups over the Kafka listener. */
import { CodecId, ErrorCode } from '@ottla/base';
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
import { createNodeCompression, nodeCrc32c } from '@ottla/platform-node';
import { forEachBatch, RecordBatchBuilder, readRecords } from '@ottla/record-batch';
import { afterEach, expect, test } from 'vitest';

const [accept, release, reject, renew] = [1, 2, 3, 4];
const compression = createNodeCompression();
const numbers = (count: number): string[] => Array.from({ length: count }, (_, index) => String(index));

let node: TestNode;
let admin: TestClient;
let topicId: string;

afterEach(async () => {
  expect(node.logger.events.filter(({ level }) => level === 'error')).toEqual([]);
  await node.stop();
  expect(node.broker.admission.responseMemory.usedBytes).toBe(0);
});

const send = <Response>(key: number, version: number, request: object): Promise<Response> =>
  node.settle(admin.send<Response>(key, version, request));

async function configure(values: Readonly<Record<string, string>>): Promise<number | undefined> {
  const configs = Object.entries(values).map(([name, value]) => ({ name, value, configOperation: 0 }));
  const resources = [{ resourceType: 32, resourceName: 'g', configs }];
  return (
    await send<protocol.IncrementalAlterConfigsResponse>(ApiKey.IncrementalAlterConfigs, 1, {
      resources,
      validateOnly: false,
    })
  ).responses[0]?.errorCode;
}

async function start(configs: Readonly<Record<string, string>> = {}, heapBytesMax?: number): Promise<void> {
  node = await startTestNode({
    heapBytesMax,
    settings: { 'offsets.topic.num.partitions': '2', 'transaction.state.log.num.partitions': '1' },
  });
  topicId = await node.createTopic('t');
  admin = await node.connect();
  await send(ApiKey.FindCoordinator, 2, { key: 'g', keyType: 0 });
  expect(await configure({ 'share.auto.offset.reset': 'earliest', ...configs })).toBe(0);
}

const produce = (batch: Parameters<typeof batchOf>[0], partition = 0): Promise<unknown> =>
  node.settle(admin.produce('t', batchOf(batch), { partition }));

async function produceInOpenTransaction(): Promise<void> {
  const transactionalId = 'open';
  await send(ApiKey.FindCoordinator, 2, { key: transactionalId, keyType: 1 });
  const { producerId: id, producerEpoch: epoch } = await send<protocol.InitProducerIdResponse>(
    ApiKey.InitProducerId,
    4,
    { transactionalId, transactionTimeoutMs: 60_000 },
  );
  const batch = batchOf({ values: ['open'], transactional: true, producer: { id, epoch, sequence: 0 } });
  await send(ApiKey.Produce, 12, { ...(produceRequest('t', batch) as object), transactionalId });
}

function recordsOf(
  bytes: Uint8Array | null,
): { offset: number; value: string | null; headers: Record<string, string> }[] {
  const text = (value: Uint8Array | null): string => Buffer.from(value ?? []).toString();
  const records: ReturnType<typeof recordsOf> = [];
  forEachBatch(bytes ?? new Uint8Array(0), (at) => {
    for (const { offset, value, headers } of readRecords(bytes!, at, { compression }))
      records.push({
        offset,
        value: value && text(value),
        headers: Object.fromEntries(headers.map((one) => [one.key, text(one.value)])),
      });
  });
  return records;
}

class Member {
  readonly id: string;
  client: TestClient;
  epoch = 0;
  memberEpoch = 0;

  constructor(id: string, client: TestClient) {
    this.id = id;
    this.client = client;
  }

  static async join(id: string): Promise<Member> {
    const member = new Member(id, await node.connect());
    expect((await member.beat(0, ['t'])).errorCode).toBe(0);
    return member;
  }

  async beat(
    memberEpoch = this.memberEpoch,
    subscribedTopicNames: string[] | null = null,
  ): Promise<protocol.ShareGroupHeartbeatResponse> {
    const request = { groupId: 'g', memberId: this.id, memberEpoch, subscribedTopicNames };
    const response = await send<protocol.ShareGroupHeartbeatResponse>(ApiKey.ShareGroupHeartbeat, 1, request);
    this.memberEpoch = response.memberEpoch;
    return response;
  }

  request(more: object = {}, partitionIndex = 0): Promise<protocol.ShareFetchResponse> {
    const topics = [{ topicId, partitions: [{ partitionIndex, acknowledgementBatches: [] }] }];
    const bounds = { maxWaitMs: 500, minBytes: 1, maxRecords: 500, batchSize: 500 };
    return this.client.send(ApiKey.ShareFetch, 2, {
      ...this.#session(),
      ...bounds,
      topics,
      forgottenTopicsData: [],
      ...more,
    });
  }

  /** First offset, last offset and delivery count of each range. */
  async fetch(more: object = {}, partition = 0): Promise<number[][]> {
    const { errorCode, responses } = await node.settle(this.request(more, partition));
    expect(errorCode).toBe(0);
    const acquired = responses.flatMap(({ partitions }) =>
      partitions.flatMap(({ acquiredRecords }) => acquiredRecords),
    );
    return acquired.map(({ firstOffset, lastOffset, deliveryCount }) => [firstOffset, lastOffset, deliveryCount]);
  }

  async acknowledge(
    firstOffset: number,
    lastOffset: number,
    ...acknowledgeTypes: number[]
  ): Promise<number | undefined> {
    const topics = [
      {
        topicId,
        partitions: [{ partitionIndex: 0, acknowledgementBatches: [{ firstOffset, lastOffset, acknowledgeTypes }] }],
      },
    ];
    const request = { ...this.#session(), isRenewAck: acknowledgeTypes.includes(renew), topics };
    const { errorCode, responses } = await node.settle(
      this.client.send<protocol.ShareAcknowledgeResponse>(ApiKey.ShareAcknowledge, 2, request),
    );
    return errorCode || responses[0]?.partitions[0]?.errorCode;
  }

  #session(): object {
    return { groupId: 'g', memberId: this.id, shareSessionEpoch: this.epoch++ };
  }
}

async function positions(): Promise<number[][]> {
  const { groups } = await send<protocol.DescribeShareGroupOffsetsResponse>(ApiKey.DescribeShareGroupOffsets, 1, {
    groups: [{ groupId: 'g', topics: null }],
  });
  return groups[0]!.topics.flatMap(({ partitions }) => partitions.map(({ startOffset, lag }) => [startOffset, lag]));
}

test('members get exact numbers of records from one batch, and outcomes survive a restart', async () => {
  await start();
  await produce(numbers(10));
  const [first, second] = [await Member.join('a'), await Member.join('b')];

  const response = await node.settle(first.request({ maxRecords: 3 }));
  expect(recordsOf(response.responses[0]!.partitions[0]!.records).map(({ value }) => value)).toEqual(['0', '1', '2']);
  expect(await second.fetch({ maxRecords: 4 })).toEqual([[3, 6, 1]]);
  expect(await first.acknowledge(0, 3, accept)).toBe(ErrorCode.INVALID_RECORD_STATE);
  expect(await first.acknowledge(0, 2, accept, release, reject)).toBe(0);
  expect(await second.acknowledge(3, 6, accept)).toBe(0);
  await node.restart();
  admin = await node.connect();
  await node.time.advance(100);

  expect((await first.beat()).errorCode).toBe(0);
  expect(await positions()).toEqual([[1, 4]]);
  expect(await (await Member.join('c')).fetch()).toEqual([
    [1, 1, 2],
    [7, 9, 1],
  ]);
});

test.each([
  ['a queue', 'true', [[0, 0, 1]]],
  ['another topic', 'false', []],
])('a group without configs gets the waiting records of %s: %s', async (_, keeps, expected) => {
  node = await startTestNode({ settings: { 'offsets.topic.num.partitions': '2' } });
  topicId = await node.createTopic('t', 1, { 'retention.keep.unfinished': keeps });
  admin = await node.connect();
  await send(ApiKey.FindCoordinator, 2, { key: 'g', keyType: 0 });
  await produce(['waiting']);

  expect(await (await Member.join('a')).fetch()).toEqual(expected);
});

test.each([
  ['a queue', 'true', [[1, 1, 1]]],
  ['another topic', 'false', [[0, 2, 1]]],
])('a group without configs gets only the due and committed records of %s: %s', async (_, keeps, expected) => {
  node = await startTestNode({
    settings: { 'offsets.topic.num.partitions': '2', 'transaction.state.log.num.partitions': '1' },
  });
  topicId = await node.createTopic('t', 1, { 'retention.keep.unfinished': keeps });
  admin = await node.connect();
  await send(ApiKey.FindCoordinator, 2, { key: 'g', keyType: 0 });
  await configure({ 'share.auto.offset.reset': 'earliest' });
  const headers = [{ key: 'ottla-deliver-at', value: Buffer.from(String(node.time.clock.wallMs() + 3_600_000)) }];
  const delayed = new RecordBatchBuilder({});
  delayed.tryAppend({ key: null, value: Buffer.from('delayed'), headers, timestampMs: node.time.clock.wallMs() });
  await node.settle(admin.produce('t', delayed.build(compression, nodeCrc32c)));
  await produce(['due']);
  await produceInOpenTransaction();

  expect(await (await Member.join('a')).fetch()).toEqual(expected);
});

test('a group begins at the end by default, but at the start of partitions that are added later (FAULT-201)', async () => {
  await start({ 'share.auto.offset.reset': 'latest' });
  await produce(['old']);
  const member = await Member.join('a');
  expect(await member.fetch()).toEqual([]);

  await send(ApiKey.CreatePartitions, 3, {
    topics: [{ name: 't', count: 2, assignments: null }],
    timeoutMs: 1_000,
    validateOnly: false,
  });
  await produce(['new'], 1);

  expect((await member.beat()).assignment?.topicPartitions).toEqual([{ topicId, partitions: [0, 1] }]);
  expect(await member.fetch({}, 1)).toEqual([[0, 0, 1]]);
});

test('a lost connection counts as a delivery, and the end of an earlier connection releases nothing (FAULT-202, FAULT-205)', async () => {
  await start({ 'share.delivery.count.limit': '2' });
  await produce(['x']);
  const [first, second] = [await Member.join('a'), await Member.join('b')];
  await first.fetch();
  const stale = first.client;
  first.client = await node.connect();
  await first.fetch();

  stale.destroy();
  expect(await second.fetch()).toEqual([]);
  first.client.destroy();
  expect(await second.fetch()).toEqual([[0, 0, 2]]);
  second.client.destroy();

  expect(await (await Member.join('c')).fetch()).toEqual([]);
  expect(node.logger.events.filter(({ event }) => event === 'queue.records.dropped')).toHaveLength(1);
});

test('a lock ends after its time unless it is renewed', async () => {
  await start();
  await produce(['x', 'y']);
  const [first, second] = [await Member.join('a'), await Member.join('b')];
  await first.fetch();

  await node.time.advance(20_000);
  expect(await first.acknowledge(1, 1, renew)).toBe(0);
  await node.time.advance(20_000);

  expect(await second.fetch()).toEqual([[0, 0, 2]]);
  expect([await first.acknowledge(0, 0, accept), await first.acknowledge(1, 1, accept)]).toEqual([
    ErrorCode.INVALID_RECORD_STATE,
    0,
  ]);
});

test('sessions and acknowledgements are checked', async () => {
  await start();
  await produce(numbers(3));
  const member = await Member.join('a');
  const codeOf = async (more: object): Promise<number> => (await node.settle(member.request(more))).errorCode;

  expect(await codeOf({ shareSessionEpoch: 1 })).toBe(ErrorCode.SHARE_SESSION_NOT_FOUND);
  member.epoch = 0;
  await member.fetch();
  expect([
    await member.acknowledge(0, 2, accept, accept),
    await member.acknowledge(2, 0, accept),
    await member.acknowledge(0, 0, 9),
  ]).toEqual(Array(3).fill(ErrorCode.INVALID_REQUEST));
  expect(await codeOf({ shareSessionEpoch: 99 })).toBe(ErrorCode.INVALID_SHARE_SESSION_EPOCH);
  expect(await codeOf({ isRenewAck: true })).toBe(ErrorCode.INVALID_REQUEST);
  expect(await configure({ 'share.auto.offset.reset': 'by_duration:1h' })).toBe(ErrorCode.INVALID_CONFIG);
});

test('a waiting fetch completes at once when its partition goes away (FAULT-208)', async () => {
  await start();
  const member = await Member.join('a');
  const waiting = member.request({ maxWaitMs: 20_000 });
  await node.time.advance(100);
  const sinceMs = node.time.clock.monotonicMs();

  await send(ApiKey.DeleteTopics, 5, { topicNames: ['t'], timeoutMs: 1_000 });

  expect((await node.settle(waiting)).responses[0]?.partitions[0]?.errorCode).not.toBe(0);
  expect(node.time.clock.monotonicMs() - sinceMs).toBeLessThan(1_000);
  expect(await positions()).toEqual([]);
});

test('records that are deleted unfinished are counted, and a held one can still be accepted (FAULT-206)', async () => {
  await start();
  await produce(numbers(6));
  const member = await Member.join('a');
  await member.fetch({ maxRecords: 1 });

  await send(ApiKey.DeleteRecords, 2, {
    topics: [{ name: 't', partitions: [{ partitionIndex: 0, offset: 4 }] }],
    timeoutMs: 1_000,
  });

  expect(await member.acknowledge(0, 0, accept)).toBe(0);
  expect(await member.fetch()).toEqual([[4, 5, 1]]);
  expect(await node.settle(node.broker.services.queues.groups.queues(testCaller, 'g'))).toMatchObject({
    reply: [{ partitions: [{ lost: 3, startOffset: 4 }] }],
  });
  expect(node.logger.events.filter(({ event }) => event === 'queue.records.lost')).toHaveLength(1);
});

test('dead letters wait for their topic across a restart, are split by size, and have the bytes and the cause (FAULT-209)', async () => {
  await start({ 'errors.deadletterqueue.topic.name': 'dlq.t' });
  const values = ['a'.repeat(900), 'b'.repeat(900), 'c'.repeat(5_000), 'd'];
  await produce({ values, codec: CodecId.gzip });
  const member = await Member.join('a');
  await member.fetch();
  expect(await member.acknowledge(0, 3, reject)).toBe(0);
  await node.restart();
  admin = await node.connect();
  await node.time.advance(100);
  expect(await positions()).toEqual([[0, 4]]);

  await node.createTopic('dlq.t', 1, { 'errors.deadletterqueue.group.enable': 'true', 'max.message.bytes': '1500' });
  await node.time.advance(2_000);

  const letters = recordsOf(
    (await node.settle(admin.fetch([{ topic: 'dlq.t', offset: 0 }]))).responses[0]!.partitions[0]!.records,
  );
  expect(letters.map(({ value }) => value)).toEqual([values[0], values[1], null, 'd']);
  expect(letters[2]?.headers).toMatchObject({
    '__dlq.errors.topic': 't',
    '__dlq.errors.offset': '2',
    '__dlq.errors.group': 'g',
    '__dlq.errors.delivery.count': '1',
    '__dlq.errors.cause': 'rejected',
    '__dlq.errors.omitted': 'too-large',
  });
  expect(await positions()).toEqual([[4, 0]]);
});

test('offsets are set and the group is deleted only without members, and other kinds of groups keep their ids', async () => {
  await start();
  await produce(numbers(4));
  const member = await Member.join('a');
  await member.fetch();
  await member.acknowledge(0, 3, accept);
  const topics = [{ topicName: 't', partitions: [{ partitionIndex: 0, startOffset: 2 }] }];
  const reset = async (): Promise<number> =>
    (await send<protocol.AlterShareGroupOffsetsResponse>(ApiKey.AlterShareGroupOffsets, 0, { groupId: 'g', topics }))
      .errorCode;
  const joinAsConsumer = {
    groupId: 'g',
    memberId: 'm',
    memberEpoch: 0,
    rebalanceTimeoutMs: 1_000,
    subscribedTopicNames: ['t'],
    topicPartitions: [],
  };

  expect(await reset()).toBe(ErrorCode.NON_EMPTY_GROUP);
  await node.time.advance(50_000);
  expect(await send(ApiKey.ConsumerGroupHeartbeat, 1, joinAsConsumer)).toMatchObject({
    errorCode: ErrorCode.GROUP_ID_NOT_FOUND,
  });
  expect(await send(ApiKey.ListGroups, 5, { typesFilter: ['share'] })).toMatchObject({
    groups: [{ groupId: 'g', groupState: 'Empty' }],
  });
  expect(await reset()).toBe(0);
  const next = await Member.join('b');
  expect(await next.fetch()).toEqual([[2, 3, 1]]);
  await next.beat(-1);
  expect(await send(ApiKey.DeleteGroups, 2, { groupsNames: ['g'] })).toMatchObject({ results: [{ errorCode: 0 }] });
  await node.restart();
  admin = await node.connect();
  await node.time.advance(100);

  expect(await send(ApiKey.ListGroups, 5, {})).toMatchObject({ errorCode: 0, groups: [] });
  expect(await (await Member.join('c')).fetch()).toEqual([[0, 3, 1]]);
});

test('a member over its quota gets no records, and uses no deliveries', async () => {
  await start({ 'share.delivery.count.limit': '1' });
  for (let count = 0; count < 20; count += 1) await produce(['x'.repeat(5_000)]);
  const entries = [
    {
      entity: [{ entityType: 'client-id', entityName: 'test' }],
      ops: [{ key: 'consumer_byte_rate', value: 2_000, remove: false }],
    },
  ];
  await send(ApiKey.AlterClientQuotas, 1, { entries, validateOnly: false });
  const member = await Member.join('a');
  const sinceMs = node.time.clock.monotonicMs();

  let received = 0;
  for (let fetches = 0; received < 20 && fetches < 500; fetches += 1)
    for (const [first = 0, last = 0] of await member.fetch()) {
      received += last - first + 1;
      await member.acknowledge(first, last, accept);
    }

  expect(received).toBe(20);
  expect(node.time.clock.monotonicMs() - sinceMs).toBeGreaterThan(30_000);
});

test('records in back-off stop before they take the memory of consumer groups, and continue when they are due', async () => {
  await start({ 'share.retry.backoff.ms': '20000', 'share.retry.jitter.percent': '20' }, 2_000_000);
  for (let count = 0; count < 4; count += 1) await produce(numbers(10_000));
  const member = await Member.join('a');
  const work = async (verdict: number): Promise<number> => {
    const ranges = await member.fetch({ maxRecords: 2_000 });
    for (const [first = 0, last = 0] of ranges) await member.acknowledge(first, last, verdict);
    const count = ranges.reduce((sum, [first = 0, last = 0]) => sum + last - first + 1, 0);
    return count === 0 ? 0 : count + (await work(verdict));
  };

  expect(await work(release)).toBeLessThan(30_000);

  expect(await node.settle(node.broker.services.queues.groups.queues(testCaller, 'g'))).toMatchObject({
    reply: [{ partitions: [{ full: true }] }],
  });
  const consumer = { groupId: 'plain', memberId: 'm', memberEpoch: 0, rebalanceTimeoutMs: 1_000, topicPartitions: [] };
  expect(await send(ApiKey.ConsumerGroupHeartbeat, 1, { ...consumer, subscribedTopicNames: ['t'] })).toMatchObject({
    errorCode: 0,
  });
  await node.time.advance(20_000);
  expect(await work(accept)).toBe(40_000);
});

test('a backlog on disk is delivered with its own bytes, also after a release and a pause', async () => {
  await start();
  const valueOf = (offset: number): string => String(offset).padEnd(1_000, '.');
  for (let first = 0; first < 1_200; first += 50) await produce(numbers(50).map((_, index) => valueOf(first + index)));
  await node.restart();
  admin = await node.connect();
  await node.time.advance(100);
  const member = await Member.join('a');
  const accepted = new Map<number, string | null | undefined>();

  for (let round = 0; accepted.size < 1_200 && round < 50; round += 1) {
    const { records = null, acquiredRecords = [] } =
      (await node.settle(member.request({ maxRecords: 110 }))).responses[0]?.partitions[0] ?? {};
    const values = new Map(recordsOf(records).map(({ offset, value }) => [offset, value]));
    for (const { firstOffset, lastOffset } of acquiredRecords) {
      await member.acknowledge(firstOffset, lastOffset, round === 2 ? release : accept);
      for (let offset = firstOffset; round !== 2 && offset <= lastOffset; offset += 1)
        accepted.set(offset, values.get(offset));
    }
    if (round === 7) await node.time.advance(3_000);
  }

  expect([...accepted]).toEqual(numbers(1_200).map((_, offset) => [offset, valueOf(offset)]));
});
