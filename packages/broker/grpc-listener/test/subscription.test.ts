/** The responses of a subscription are below the default message limit of gRPC clients. */
import { CodecId, type Compression, type LeaderEpoch, type ProducerId } from '@ottla/base';
import {
  batchOf,
  flaws,
  type GrpcRig,
  openStream,
  startGrpcRig,
  testCaller,
  unreadableBatch,
} from '@ottla/broker/testing';
import { createNodeCompression, nodeCrc32c } from '@ottla/platform-node';
import { buildEndTransactionBatch, MAIN_THREAD_OPENED_BYTES_MAX } from '@ottla/record-batch';
import { messagesService, type SubscribeResponse } from '@ottla/rpc';
import { expect, test } from 'vitest';

const defaultMessageBytesMax = 4 * 1024 * 1024;

/** Stores a batch, subscribes to its topic, and returns the responses. */
async function subscribed({ node, channel }: GrpcRig, values: readonly string[]): Promise<SubscribeResponse[]> {
  await node.createTopic('t');
  const batches = batchOf({ values, codec: CodecId.gzip });
  const partitions = [{ topic: { name: 't', topicId: undefined }, partition: 0, batches }];
  const request = { acks: 'all', timeoutMs: 1000, transactionalId: undefined, partitions } as const;
  node.broker.services.produce.produce(testCaller, request, () => undefined);
  await node.time.advance(100);
  const { stream, responses, outcomes } = openStream(channel, messagesService.subscribe);
  const start = { at: { kind: 'earliest' } } as const;
  const options = { partitions: [], maxInFlight: 0, stopAtEnd: true, readCommitted: false };
  stream.write({ topic: 't', start, ...options });
  stream.end();
  await node.time.advance(5_000);

  expect(outcomes).toEqual(['ended']);
  const messages = responses.flatMap((response) => response.messages);
  expect(messages.map(({ value }) => Buffer.from(value ?? []).toString()).join()).toBe(values.join());
  return responses;
}

test('2,000 gzip records of 10 KB arrive complete and in order, in messages below 4 MiB', async () => {
  const rig = await startGrpcRig();
  const values = Array.from({ length: 2_000 }, (_, at) => String(at).padEnd(10_000, 'x'));

  const responses = await subscribed(rig, values);

  const sizes = responses.map((response) => messagesService.subscribe.response.encode(response).length);
  expect(Math.max(...sizes)).toBeLessThan(defaultMessageBytesMax);
  await rig.node.stop();
});

test.each(flaws)('a batch with %s ends the stream after the earlier messages, and can be skipped', async (flaw) => {
  const { node, channel } = await startGrpcRig();
  await node.createTopic('t', 1, { 'batch.validation': 'relaxed' });
  const client = await node.connect();
  const unreadable = unreadableBatch(flaw, { values: ['a', 'b'], timestampMs: node.time.clock.wallMs() });
  for (const batch of [batchOf(['before']), unreadable, batchOf(['after'])])
    await node.settle(client.produce('t', batch));
  const from = async (offset: number) => {
    const offsets: number[] = [];
    const outcomes: string[] = [];
    const stream = channel.open(messagesService.subscribe, {
      message: ({ messages }) => void offsets.push(...messages.map((message) => message.offset)),
      drained: () => undefined,
      ended: () => void outcomes.push('ended'),
      failed: ({ code, message }) => void outcomes.push(`${code}: ${message}`),
    });
    const start = { at: { kind: 'offsets', value: { partitions: [{ partition: 0, offset }] } } } as const;
    stream.write({ topic: 't', start, partitions: [], maxInFlight: 0, stopAtEnd: true, readCommitted: false });
    stream.end();
    await node.time.advance(5_000);
    return { offsets, outcomes };
  };

  const { offsets, outcomes } = await from(0);

  expect(offsets[0]).toBe(0);
  expect(outcomes).toEqual([expect.stringMatching(/^dataLoss: .*subscribe again with offset 3 /)]);
  expect(await from(3)).toEqual({ offsets: [3], outcomes: ['ended'] });
  await node.stop();
});

test('partitions with a backlog are sent in turn', async () => {
  const { node, channel } = await startGrpcRig();
  await node.createTopic('t', 2);
  const client = await node.connect();
  for (const partition of [0, 0, 0, 1, 1, 1])
    await node.settle(client.produce('t', batchOf(['x'.repeat(900_000)]), { partition }));

  const { stream, responses } = openStream(channel, messagesService.subscribe);
  const options = { partitions: [], maxInFlight: 0, stopAtEnd: true, readCommitted: false };
  stream.write({ topic: 't', start: { at: { kind: 'earliest' } }, ...options });
  stream.end();
  await node.time.advance(5_000);

  expect(responses.flatMap(({ messages }) => messages.map(({ partition }) => partition))).toEqual([0, 1, 0, 1, 0, 1]);
  await node.stop();
});

test('a batch that is large after decompression is decompressed by the worker pool, not in the event loop', async () => {
  const opened: number[] = [];
  const plain = createNodeCompression();
  const compression: Compression = {
    compress: (codec, bytes) => plain.compress(codec, bytes),
    decompress: (codec, bytes, limits) => {
      const records = plain.decompress(codec, bytes, limits);
      opened.push(records.length);
      return records;
    },
  };
  const rig = await startGrpcRig({ compression });

  await subscribed(rig, ['x'.repeat(3_000_000), 'y'.repeat(1_000_000), 'z']);

  expect(Math.max(0, ...opened)).toBeLessThanOrEqual(MAIN_THREAD_OPENED_BYTES_MAX);
  await rig.node.stop();
});

test.each([
  [true, ['plain', 'b1', 'a2']],
  [false, ['a0', 'b0', 'plain', 'a1', 'b1', 'a2', 'open', 'behind']],
])('with readCommitted=%s a subscription gets %j', async (readCommitted, expected) => {
  const { node, channel } = await startGrpcRig();
  await node.createTopic('t');
  const record = (value: string, id: number, sequence: number): Uint8Array =>
    batchOf({ values: [value], producer: { id, epoch: 0, sequence }, transactional: true });
  const marker = (id: number, kind: 'commit' | 'abort'): Uint8Array =>
    buildEndTransactionBatch(
      { kind, coordinatorEpoch: 0 },
      { producerId: id as ProducerId, producerEpoch: 0 },
      { timestampMs: 0, crc32c: nodeCrc32c },
    );
  const aborted = [record('a0', 1, 0), record('b0', 2, 0), batchOf(['plain']), marker(2, 'abort'), record('a1', 1, 1)];
  const committed = [
    record('b1', 2, 1),
    marker(1, 'abort'),
    record('a2', 1, 2),
    marker(1, 'commit'),
    marker(2, 'commit'),
  ];
  const [log] = [...node.logManager.logs.values()];
  for (const bytes of [...aborted, ...committed, record('open', 1, 3)])
    log?.append(bytes, { origin: 'coordinator', leaderEpoch: 0 as LeaderEpoch, nowMs: node.time.clock.wallMs() });
  const partitions = [{ topic: { name: 't', topicId: undefined }, partition: 0, batches: batchOf(['behind']) }];
  node.broker.services.produce.produce(
    testCaller,
    { acks: 'all', timeoutMs: 1000, transactionalId: undefined, partitions },
    () => undefined,
  );
  await node.time.advance(100);

  const { stream, responses, outcomes } = openStream(channel, messagesService.subscribe);
  const start = { at: { kind: 'earliest' } } as const;
  stream.write({ topic: 't', start, partitions: [], maxInFlight: 0, stopAtEnd: true, readCommitted });
  stream.end();
  await node.time.advance(1000);

  expect(outcomes).toEqual(['ended']);
  expect(responses.flatMap(({ messages }) => messages.map(({ value }) => Buffer.from(value ?? []).toString()))).toEqual(
    expected,
  );
  await node.stop();
});
