/**
 * FAULT-129: a fetch in the middle of a batch returns the batch. FAULT-131: the first batch is complete. FAULT-126: the
 * limits of valid offsets.
 */
import { ErrorCode } from '@ottla/base';
import { batchOf, startTestNode, storedBatches, type TestClient, type TestNode } from '@ottla/broker/testing';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';

async function filled(sizes: readonly number[], node: TestNode, client: TestClient): Promise<void> {
  await node.createTopic('t', 1, { 'segment.bytes': '16384' });
  const produced = sizes.map((size, index) =>
    client.produce(
      't',
      batchOf(Array.from({ length: size }, (_, record) => `${index}-${record}-${'x'.repeat(size * 40)}`)),
    ),
  );
  const results = await node.settle(Promise.all(produced));
  for (const { errorCode } of results) expect(errorCode).toBe(ErrorCode.NONE);
}

/** Reads from an offset to the end, as a consumer does. Returns the base offsets of the received batches. */
async function readAll(node: TestNode, client: TestClient, from: number, bytesMax: number): Promise<number[]> {
  const seen: number[] = [];
  for (let offset = from; ;) {
    const response = await node.settle(client.fetch([{ topic: 't', offset, bytesMax }], { bytesMax }));
    const partition = response.responses[0]!.partitions[0]!;
    expect(partition.errorCode).toBe(ErrorCode.NONE);
    const batches = storedBatches(partition.records);
    const last = batches.at(-1);
    if (last === undefined) {
      expect(offset).toBe(partition.highWatermark);
      return seen;
    }
    expect(batches[0]!.baseOffset).toBeLessThanOrEqual(offset);
    expect(last.lastOffset).toBeGreaterThanOrEqual(offset);
    seen.push(...batches.map(({ baseOffset }) => baseOffset));
    offset = last.lastOffset + 1;
  }
}

test('fetches from any offset and with any limit return the rest of the log, each batch once', async () => {
  await fc.assert(
    fc.property(
      fc.array(fc.integer({ min: 1, max: 12 }), { minLength: 1, maxLength: 25 }),
      fc.integer({ min: 1, max: 6000 }),
      fc.boolean(),
      async (sizes, bytesMax, restart) => {
        const node = await startTestNode();
        let client = await node.connect();
        await filled(sizes, node, client);
        if (restart) {
          await node.restart();
          client = await node.connect();
        }
        const starts = sizes.map((_, index) => sizes.slice(0, index).reduce((a, b) => a + b, 0));
        const end = sizes.reduce((a, b) => a + b, 0);
        for (const from of [0, 1, Math.floor(end / 2), end - 1, end]) {
          const expected = starts.filter((start, index) => start + sizes[index]! > from);
          expect(await readAll(node, client, from, bytesMax)).toEqual(expected);
        }
        await node.stop();
      },
    ),
    { numRuns: 12 },
  );
});

test.each([[-1], [4], [1_000_000]])('offset %i, which is outside the log, is out of range', async (offset) => {
  const node = await startTestNode();
  const client = await node.connect();
  await filled([3], node, client);

  const response = await node.settle(client.fetch([{ topic: 't', offset }], { maxWaitMs: 1000 }));

  expect(response.responses[0]?.partitions[0]?.errorCode).toBe(ErrorCode.OFFSET_OUT_OF_RANGE);
  await node.stop();
});

const all = [...Array(21).keys()];

test.each([
  [
    'a session gets 16 MiB, and the other partitions first after that',
    1,
    1,
    [all.slice(0, 19), [19, 20, ...all.slice(0, 17)]],
  ],
  ['a session that waits for more gets all', 1, 1 << 25, [all, all]],
  ['a client that begins a session with each request gets all', 0, 1, [all, all]],
])('21 partitions with 900 KB, fetched twice: %s', async (_, step, minBytes, expected) => {
  const node = await startTestNode();
  await node.createTopic('t', all.length);
  const client = await node.connect();
  const asked = all.map((partition) => ({ topic: 't', partition, offset: 0 }));
  const { sessionId } = await node.settle(client.fetch(asked, { sessionEpoch: 0 }));
  for (const partition of all) await node.settle(client.produce('t', batchOf(['x'.repeat(900_000)]), { partition }));

  const served: number[][] = [];
  for (const sessionEpoch of [step, 2 * step]) {
    const { responses } = await node.settle(client.fetch(asked, { sessionId, sessionEpoch, minBytes }));
    const partitions = responses.flatMap((topic) => topic.partitions);
    served.push(partitions.filter(({ records }) => storedBatches(records).length > 0).map((one) => one.partitionIndex));
  }

  expect(served).toEqual(expected);
  await node.stop();
});

test('a node with a small response limit serves clients with a large one', async () => {
  const node = await startTestNode({ settings: { 'fetch.max.bytes': '2048' } });
  const client = await node.connect();
  await filled([3, 3, 3], node, client);
  expect(await readAll(node, client, 0, 1024 ** 2)).toEqual([0, 3, 6]);

  // A fetch that waits for records does not read repeatedly.
  const waiting = client.fetch([{ topic: 't', offset: 9 }], { bytesMax: 1024 ** 2, maxWaitMs: 10_000, minBytes: 1 });
  const writer = await node.connect();
  await node.settle(writer.produce('t', batchOf(['later'])));
  const { responses } = await node.settle(waiting);
  expect(storedBatches(responses[0]!.partitions[0]!.records).map(({ baseOffset }) => baseOffset)).toEqual([9]);
  await node.stop();
});

test.each([
  ['whole segments have lost their records', { keys: 40, batches: 200, valueBytes: 500, isIdempotent: false }],
  [
    'the last batches of a producer have lost their records',
    { keys: 1, batches: 4, valueBytes: 1, isIdempotent: true },
  ],
])('each response has records and no empty batch if %s', async (_, { keys, batches, valueBytes, isIdempotent }) => {
  const node = await startTestNode();
  await node.createTopic('t', 1, {
    'cleanup.policy': 'compact',
    'segment.bytes': '16384',
    // This closes the only segment. Several segments would be compacted twice and become one.
    ...(isIdempotent && { 'max.compaction.lag.ms': '1000' }),
  });
  const client = await node.connect();
  for (let sequence = 0; sequence < batches; sequence += 1) {
    const producer = isIdempotent ? { producer: { id: 0, epoch: 0, sequence } } : {};
    const batch = batchOf({ key: `k${sequence % keys}`, values: ['x'.repeat(valueBytes)], ...producer });
    expect((await node.settle(client.produce('t', batch))).errorCode).toBe(ErrorCode.NONE);
  }
  await node.time.advance(5000);

  const recordCounts: number[] = [];
  for (let offset = 0; offset < batches;) {
    const { responses } = await node.settle(client.fetch([{ topic: 't', offset }]));
    const found = storedBatches(responses[0]!.partitions[0]!.records);
    recordCounts.push(...found.map(({ recordCount }) => recordCount));
    offset = found.at(-1)!.lastOffset + 1;
  }

  expect(recordCounts).not.toContain(0);
  expect(recordCounts.length).toBeGreaterThanOrEqual(keys);
  expect(recordCounts.length).toBeLessThan(2 * keys);
  await node.stop();
});

test('a fetch waits for enough bytes, but at most for its maximum time', async () => {
  const node = await startTestNode({ syncMs: 2 });
  await node.createTopic('t');
  const [reader, writer] = [await node.connect(), await node.connect()];
  const batch = batchOf(['x'.repeat(100)]);

  const startMs = node.time.elapsedMs;
  const fetching = reader.fetch([{ topic: 't', offset: 0 }], { maxWaitMs: 10_000, minBytes: 3 * batch.length });
  let batches = 0;
  let isOver = false;
  void fetching.then(() => (isOver = true));
  while (!isOver && batches < 10) {
    await node.settle(writer.produce('t', batch.slice()));
    batches += 1;
    await node.time.advance(50);
  }
  const bytes = (await node.settle(fetching)).responses[0]!.partitions[0]!.records!.length;
  const beforeMs = node.time.elapsedMs;
  const empty = await node.settle(reader.fetch([{ topic: 't', offset: batches }], { maxWaitMs: 700 }));

  expect([batches, bytes]).toEqual([3, 3 * batch.length]);
  expect(beforeMs - startMs).toBeLessThan(1000);
  expect(node.time.elapsedMs - beforeMs).toBeGreaterThanOrEqual(700);
  expect(node.time.elapsedMs - beforeMs).toBeLessThan(800);
  expect(storedBatches(empty.responses[0]!.partitions[0]!.records)).toEqual([]);
  expect(node.metrics).toBeDefined();
  await node.stop();
});

test('a reader never gets records that are not durable', async () => {
  const node = await startTestNode({ syncMs: 100 });
  await node.createTopic('t');
  const [reader, writer] = [await node.connect(), await node.connect()];

  const producing = writer.produce('t', batchOf(['x']), { acks: 1 });
  await node.time.advance(50);
  const early = await node.settle(reader.fetch([{ topic: 't', offset: 0 }]));
  await node.settle(producing);
  const late = await node.settle(reader.fetch([{ topic: 't', offset: 0 }]));

  const seen = [early, late].map((response) => response.responses[0]!.partitions[0]!);
  expect(seen.map(({ highWatermark, records }) => [highWatermark, storedBatches(records).length])).toEqual([
    [0, 0],
    [1, 1],
  ]);
  await node.stop();
});

test('partitions share the limit of the response, and the first ones are served first', async () => {
  const node = await startTestNode();
  await node.createTopic('t', 3);
  const client = await node.connect();
  const batch = batchOf(['x'.repeat(1000)]);
  for (const partition of [0, 1, 2]) await node.settle(client.produce('t', batch.slice(), { partition }));

  const requested = [2, 0, 1].map((partition) => ({ topic: 't', partition, offset: 0 }));
  const response = await node.settle(client.fetch(requested, { bytesMax: 2 * batch.length }));

  const got = response.responses.flatMap(({ partitions }) =>
    partitions.map((one) => [one.partitionIndex, one.records?.length]),
  );
  expect(got).toEqual([
    [2, batch.length],
    [0, batch.length],
    [1, 0],
  ]);
  await node.stop();
});

test('a wrong leader epoch and an unknown partition are returned without waiting', async () => {
  const node = await startTestNode();
  await node.createTopic('t');
  const client = await node.connect();
  const ask = (partition: number, currentLeaderEpoch: number) =>
    client.send<{ responses: { partitions: { errorCode: number }[] }[] }>(1, 12, {
      maxWaitMs: 60_000,
      minBytes: 1,
      sessionEpoch: -1,
      topics: [{ topic: 't', partitions: [{ partition, currentLeaderEpoch, fetchOffset: 0, partitionMaxBytes: 100 }] }],
    });
  const { leaderEpoch } = [...node.metadata.image().topics.values()][0]!.partitions[0]!;

  const codes: number[] = [];
  for (const [partition, epoch] of [
    [0, leaderEpoch + 1],
    [5, -1],
  ] as const)
    codes.push((await node.settle(ask(partition, epoch))).responses[0]!.partitions[0]!.errorCode);

  expect(codes).toEqual([ErrorCode.UNKNOWN_LEADER_EPOCH, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION]);
  await node.stop();
});

test('an invalid offset is returned also if earlier partitions have filled the response', async () => {
  const node = await startTestNode();
  await node.createTopic('t', 3);
  const client = await node.connect();
  await node.settle(client.produce('t', batchOf(['x'])));

  const requested = [0, 1, 2].map((partition) => ({ topic: 't', partition, offset: partition === 1 ? 1_000 : 0 }));
  const { responses } = await node.settle(client.fetch(requested, { bytesMax: 1 }));

  const codes = responses.flatMap(({ partitions }) => partitions.map(({ errorCode }) => errorCode));
  expect(codes).toEqual([ErrorCode.NONE, ErrorCode.OFFSET_OUT_OF_RANGE, ErrorCode.NONE]);
  await node.stop();
});

test.each([
  ['zstd', 9, ErrorCode.UNSUPPORTED_COMPRESSION_TYPE],
  ['zstd', 10, ErrorCode.NONE],
  ['gzip', 4, ErrorCode.NONE],
])('for a topic that is stored in %s, a fetch of version %i returns error %i', async (codec, version, error) => {
  const node = await startTestNode();
  await node.createTopic('t', 1, { 'compression.type': codec });
  const client = await node.connect();
  await node.settle(client.produce('t', batchOf(['x'])));

  const response = await node.settle(client.fetch([{ topic: 't', offset: 0 }], { version }));

  expect(response.responses[0]?.partitions[0]?.errorCode).toBe(error);
  await node.stop();
});
