/**
 * Quotas through the Kafka listener: how they are set and described, and the responses to a client over its quota
 * (KIP-219, KIP-546).
 */
import { ErrorCode } from '@ottla/base';
import { batchOf, produceRequest, startTestNode, type TestClient, type TestNode } from '@ottla/broker/testing';
import {
  type AlterClientQuotasResponse,
  ApiKey,
  type DescribeClientQuotasResponse,
  type FetchResponse,
  type MetadataResponse,
  type ProduceResponse,
} from '@ottla/kafka-protocol';
import { expect, test } from 'vitest';

async function setQuota(
  node: TestNode,
  limits: Readonly<Record<string, number | null>>,
  clientId: string | null = 'test',
): Promise<number | undefined> {
  const admin = await node.connect('admin');
  const ops = Object.entries(limits).map(([key, value]) => ({ key, value: value ?? 0, remove: value === null }));
  const entries = [{ entity: [{ entityType: 'client-id', entityName: clientId }], ops }];
  const response = await node.settle(
    admin.send<AlterClientQuotasResponse>(ApiKey.AlterClientQuotas, 1, { entries, validateOnly: false }),
  );
  admin.destroy();
  return response.entries[0]?.errorCode;
}

function produce(client: TestClient, bytes: number): Promise<ProduceResponse> {
  return client.send<ProduceResponse>(ApiKey.Produce, 9, produceRequest('t', batchOf(['x'.repeat(bytes)])));
}

test('quotas are set, described with a filter, and deleted', async () => {
  const node = await startTestNode();
  const client = await node.connect();
  const described = async (matchType: number, match: string | null): Promise<DescribeClientQuotasResponse> =>
    node.settle(
      client.send<DescribeClientQuotasResponse>(ApiKey.DescribeClientQuotas, 1, {
        components: [{ entityType: 'client-id', matchType, match }],
        strict: true,
      }),
    );

  await setQuota(node, { producer_byte_rate: 1e9, request_percentage: 200.5 }, 'a');
  await setQuota(node, { request_rate: 1e6 }, null);
  const exact = await described(0, 'a');
  const byDefault = await described(1, null);
  const all = await described(2, null);
  await setQuota(node, { producer_byte_rate: null, request_percentage: null }, 'a');
  const after = await described(2, null);

  expect(exact.entries).toEqual([
    {
      entity: [{ entityType: 'client-id', entityName: 'a' }],
      values: [
        { key: 'request_percentage', value: 200.5 },
        { key: 'producer_byte_rate', value: 1e9 },
      ],
    },
  ]);
  expect(byDefault.entries?.map(({ entity }) => entity[0]?.entityName)).toEqual([null]);
  expect([all.entries?.length, after.entries?.length]).toEqual([2, 1]);
  await node.stop();
});

test('inconsistent filters and changes are refused with a sentence', async () => {
  const node = await startTestNode();
  const client = await node.connect();
  const describe = async (components: readonly object[]): Promise<[code: number, hasText: boolean]> => {
    const { errorCode, errorMessage } = await node.settle(
      client.send<DescribeClientQuotasResponse>(ApiKey.DescribeClientQuotas, 1, { components, strict: false }),
    );
    return [errorCode, (errorMessage ?? '') !== ''];
  };

  const user = { entityType: 'user', matchType: 2, match: null };
  expect(await describe([{ ...user, entityType: 'group' }])).toEqual([ErrorCode.UNSUPPORTED_VERSION, true]);
  expect(await describe([{ ...user, entityType: 'ip' }, user])).toEqual([ErrorCode.INVALID_REQUEST, true]);
  expect(await describe([user, user])).toEqual([ErrorCode.INVALID_REQUEST, true]);
  expect(await describe([{ ...user, match: 'x' }])).toEqual([ErrorCode.INVALID_REQUEST, true]);
  expect(await describe([{ ...user, matchType: 0 }])).toEqual([ErrorCode.INVALID_REQUEST, true]);
  expect(await describe([{ ...user, matchType: 9 }])).toEqual([ErrorCode.INVALID_REQUEST, true]);
  expect(await setQuota(node, { producer_byte_rate: -1 })).toBe(ErrorCode.INVALID_REQUEST);
  expect(await setQuota(node, { __proto_: 1 })).toBe(ErrorCode.INVALID_REQUEST);
  await node.stop();
});

test('quotas survive a restart', async () => {
  const node = await startTestNode();
  await node.createTopic('t');
  await setQuota(node, { producer_byte_rate: 1000 });
  await node.restart();

  const response = await node.settle(produce(await node.connect(), 20_000));

  expect(response.throttleTimeMs).toBeGreaterThan(5000);
  await node.stop();
});

test('a producer over its quota gets its response immediately, with the throttle time, and is not read until then', async () => {
  const node = await startTestNode();
  await node.createTopic('t');
  await setQuota(node, { producer_byte_rate: 10_000 });
  const client = await node.connect();
  const startMs = node.time.elapsedMs;

  const first = await node.settle(produce(client, 150_000));
  const respondedMs = node.time.elapsedMs - startMs;
  const second = await node.settle(client.send<MetadataResponse>(ApiKey.Metadata, 9, { topics: [] }));
  const servedMs = node.time.elapsedMs - startMs;

  // 150 kB at 10 kB/s take 15 s. The window grants 10 to 11 s of it.
  expect(first.responses[0]?.partitionResponses[0]?.errorCode).toBe(ErrorCode.NONE);
  expect(first.throttleTimeMs).toBeGreaterThanOrEqual(4000);
  expect(first.throttleTimeMs).toBeLessThan(5100);
  expect(respondedMs).toBeLessThan(100);
  expect(servedMs).toBeGreaterThanOrEqual(first.throttleTimeMs);
  expect(servedMs).toBeLessThan(first.throttleTimeMs + 200);
  expect(second.throttleTimeMs).toBe(0);
  await node.stop();
});

test('a producer with acks=0 over its quota is not read either, while others are', async () => {
  const node = await startTestNode();
  await node.createTopic('t');
  await setQuota(node, { producer_byte_rate: 10_000 });
  const client = await node.connect();
  const other = await node.connect();
  const startMs = node.time.elapsedMs;

  client.sendSilently(ApiKey.Produce, 9, produceRequest('t', batchOf(['x'.repeat(150_000)]), { acks: 0 }));
  await node.time.advance(1);
  const mine = client.send(ApiKey.Metadata, 9, { topics: [] }).then(() => node.time.elapsedMs - startMs);
  const others = other.send(ApiKey.Metadata, 9, { topics: [] }).then(() => node.time.elapsedMs - startMs);

  expect(await node.settle(others)).toBeLessThan(100);
  expect(await node.settle(mine)).toBeGreaterThan(4000);
  await node.stop();
});

test('a consumer over its quota gets an empty response with the throttle time, and then the same records', async () => {
  const node = await startTestNode();
  await node.createTopic('t');
  const client = await node.connect();
  await node.settle(produce(client, 60_000));
  await setQuota(node, { consumer_byte_rate: 10_000 });
  const fetch = (): Promise<FetchResponse> => node.settle(client.fetch([{ topic: 't', offset: 0 }]));
  const bytesOf = (response: FetchResponse): number => response.responses[0]?.partitions[0]?.records?.length ?? 0;
  const reported: FetchResponse[] = [];
  const waitsMs: number[] = [];

  for (let fetches = 0; fetches < 4 || bytesOf(reported.at(-1)!) === 0; fetches += 1) {
    const beforeMs = node.time.elapsedMs;
    reported.push(await fetch());
    waitsMs.push(node.time.elapsedMs - beforeMs);
  }

  // A window has 10 to 11 s of the quota. The first batch is within it, the second exceeds it, and the third waits for
  // both.
  const [first, second, third] = reported;
  expect([first, second].map((response) => [bytesOf(response!) > 60_000, response!.throttleTimeMs])).toEqual([
    [true, 0],
    [true, 0],
  ]);
  expect([third!.errorCode, third!.responses, third!.throttleTimeMs > 1000]).toEqual([0, [], true]);
  expect(waitsMs[3]).toBeGreaterThanOrEqual(third!.throttleTimeMs - 1);
  expect(bytesOf(reported.at(-1)!)).toBeGreaterThan(60_000);
  for (const response of reported.slice(3)) expect(bytesOf(response) === 0).toBe(response.throttleTimeMs > 0);
  expect(node.broker.admission.responseMemory.usedBytes).toBe(0);
  await node.stop();
});

test('a fetch returns at most the rest of its quota, and does not wait for more', async () => {
  const node = await startTestNode();
  await node.createTopic('t');
  const client = await node.connect();
  for (let batch = 0; batch < 20; batch += 1) await node.settle(produce(client, 50_000));
  await setQuota(node, { consumer_byte_rate: 20_000 });
  const startMs = node.time.elapsedMs;

  const response = await node.settle(
    client.fetch([{ topic: 't', offset: 0 }], { minBytes: 900_000, maxWaitMs: 30_000 }),
  );

  const bytes = response.responses[0]?.partitions[0]?.records?.length ?? 0;
  expect(bytes).toBeGreaterThan(150_000);
  expect(bytes).toBeLessThan(220_000);
  expect(node.time.elapsedMs - startMs).toBeLessThan(1000);
  await node.stop();
});

test('a client that is already over its quota gets a response immediately, without a read or a wait', async () => {
  const node = await startTestNode();
  await node.createTopic('t');
  const client = await node.connect();
  await node.settle(produce(client, 60_000));
  await setQuota(node, { consumer_byte_rate: 1000 });
  await node.settle(client.fetch([{ topic: 't', offset: 0 }]));
  const startMs = node.time.elapsedMs;

  const response = await node.settle(client.fetch([{ topic: 't', offset: 1 }], { maxWaitMs: 20_000 }));

  expect([response.responses, response.throttleTimeMs > 1000]).toEqual([[], true]);
  expect(node.time.elapsedMs - startMs).toBeLessThan(100);
  expect(node.metrics.value('ottla_topic_messages_out_total', { topic: 't' })).toBe(1);
  await node.stop();
});

test('when several waiting fetches complete, only those within the quota get records, and only these are counted', async () => {
  const node = await startTestNode();
  await node.createTopic('t');
  await setQuota(node, { consumer_byte_rate: 1000 });
  const clients = await Promise.all([0, 1, 2].map(() => node.connect()));
  const fetches = clients.map((client) => client.fetch([{ topic: 't', offset: 0 }], { maxWaitMs: 5000 }));
  await node.time.advance(100);

  await node.settle(produce(await node.connect('writer'), 60_000));
  const responses = await node.settle(Promise.all(fetches));

  expect(responses.filter(({ responses }) => responses.length > 0)).toHaveLength(1);
  expect(responses.filter(({ throttleTimeMs }) => throttleTimeMs > 0)).toHaveLength(2);
  expect(node.metrics.value('ottla_topic_messages_out_total', { topic: 't' })).toBe(1);
  expect(node.broker.admission.responseMemory.usedBytes).toBe(0);
  await node.stop();
});

test('an incremental fetch session survives a throttled response, and a new session starts only with data', async () => {
  const node = await startTestNode();
  await node.createTopic('t');
  const client = await node.connect();
  await node.settle(produce(client, 60_000));
  await setQuota(node, { consumer_byte_rate: 5000 });
  const fetch = (sessionId: number, sessionEpoch: number): Promise<FetchResponse> =>
    node.settle(client.fetch(sessionEpoch === 0 ? [{ topic: 't', offset: 0 }] : [], { sessionId, sessionEpoch }));

  const begun = await fetch(0, 0);
  const withheld = await fetch(begun.sessionId, 1);
  await node.time.advance(15_000);
  const next = await fetch(begun.sessionId, 2);
  const unborn = await fetch(0, 0);
  await node.time.advance(15_000);
  const anew = await fetch(0, 0);

  expect(begun.sessionId).toBeGreaterThan(0);
  expect([withheld.errorCode, withheld.sessionId, withheld.responses.length]).toEqual([0, begun.sessionId, 0]);
  expect([next.errorCode, next.sessionId, next.responses.length]).toEqual([0, begun.sessionId, 1]);
  expect([unborn.errorCode, unborn.sessionId, unborn.responses.length]).toEqual([0, 0, 0]);
  expect([anew.errorCode, anew.sessionId > 0, anew.responses.length]).toEqual([0, true, 1]);
  await node.stop();
});

test('the request rate of a client is limited over all of its connections', async () => {
  const node = await startTestNode();
  await setQuota(node, { request_rate: 10 });
  const clients = await Promise.all([0, 1, 2, 3].map(() => node.connect()));
  let responses = 0;
  const ask = async (client: TestClient): Promise<void> => {
    for (;;) {
      await client.send(ApiKey.Metadata, 9, { topics: [] });
      responses += 1;
    }
  };

  for (const client of clients) void ask(client).catch(() => undefined);
  await node.time.advance(100_000);

  // 10 per second for 100 s, and the burst of one window at the start.
  expect(responses).toBeGreaterThan(900);
  expect(responses).toBeLessThan(1250);
  const throttled = node.metrics.value('ottla_throttled_requests_total', { quota: 'request_rate' });
  expect(throttled).toBeGreaterThan(0);
  for (const client of clients) client.destroy();
  await node.stop();
});

test('a throttled client is not closed as idle, and leaves nothing behind when it disconnects', async () => {
  const node = await startTestNode({ settings: { 'connections.max.idle.ms': '2000' } });
  await node.createTopic('t');
  await setQuota(node, { producer_byte_rate: 1000 });
  const [patient, gone] = [await node.connect(), await node.connect()];

  await node.settle(produce(patient, 25_000));
  await node.settle(produce(gone, 25_000));
  await node.time.advance(10_000);
  gone.destroy();
  const isClosed = patient.isClosed;
  await node.time.advance(60_000);

  expect(isClosed).toBe(false);
  expect(node.broker.admission.connections.total).toBe(0);
  await node.stop();
});
