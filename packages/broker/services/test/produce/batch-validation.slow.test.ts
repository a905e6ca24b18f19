/** `batch.validation`: which compressed batches a leader opens before it stores them. */
import { CodecId, ErrorCode } from '@ottla/base';
import { batchOf, flaws, startTestNode, type TestNode, testCaller, unreadableBatch } from '@ottla/broker/testing';
import { topicNamed } from '@ottla/partitions';
import { nodeCrc32c } from '@ottla/platform-node';
import {
  BatchField,
  batchHeaderBytes,
  batchMaxTimestamp,
  setBatchCrc,
  setBatchMaxTimestamp,
} from '@ottla/record-batch';
import { afterEach, expect, it } from 'vitest';
import type { ProduceResult } from '../../src/index.ts';

const relaxed = { 'batch.validation': 'relaxed' };
const hourMs = 3_600_000;
const values = ['a', 'b', 'c'];

let node: TestNode;
afterEach(() => node.stop());

/** Returns the time of the broker. */
async function start(configs: Record<string, string>): Promise<number> {
  node = await startTestNode();
  await node.settle(node.createTopic('t', 1, configs));
  return node.time.clock.wallMs();
}

function produce(batches: Uint8Array): Promise<ProduceResult | undefined> {
  const partitions = [{ topic: topicNamed('t'), partition: 0, batches }];
  const request = { acks: 'all', timeoutMs: 10_000, transactionalId: undefined, partitions } as const;
  return node.settle(
    new Promise((resolve) => {
      node.broker.services.produce.produce(testCaller, request, ([result]) => resolve(result));
    }),
  );
}

async function storedMaxTimestamp(): Promise<number> {
  const [log] = [...node.logManager.logs.values()];
  if (log === undefined) throw new Error('there is no log');
  const request = { startOffset: log.startOffset, endOffsetMax: log.endOffset, bytesMax: 1 << 20, minOneBatch: true };
  const outcome = await node.settle(Promise.resolve(log.read(request)));
  if (outcome.kind !== 'batches') throw new Error(outcome.kind);
  return batchMaxTimestamp(Buffer.concat(outcome.chunks), 0);
}

it.each(flaws)('a batch with %s is rejected by default', async (flaw) => {
  const timestampMs = await start({});

  const result = await produce(unreadableBatch(flaw, { values, timestampMs }));

  expect(result?.error).toBe(flaw === 'a bomb' ? ErrorCode.MESSAGE_TOO_LARGE : ErrorCode.INVALID_RECORD);
});

it.each([
  ['strict', ErrorCode.INVALID_RECORD],
  ['relaxed', ErrorCode.NONE],
])('a %s topic with LogAppendTime checks records like any other, but not their times', async (mode, error) => {
  const nowMs = await start({ 'batch.validation': mode, 'message.timestamp.type': 'LogAppendTime' });
  const options = { values, timestampMs: nowMs + 2 * hourMs };
  const uncompressed = batchOf(options);
  uncompressed[batchHeaderBytes] = 1; // the first record has the length -1
  setBatchCrc(uncompressed, 0, nodeCrc32c);

  expect(await produce(unreadableBatch('damaged data', options))).toMatchObject({ error });
  expect(await produce(uncompressed)).toMatchObject({ error: ErrorCode.INVALID_RECORD });
  expect(await produce(batchOf({ ...options, codec: CodecId.gzip }))).toMatchObject({ error: ErrorCode.NONE });
});

it('a relaxed topic stores batches without opening them, but checks their CRC', async () => {
  const timestampMs = await start(relaxed);
  const damaged = batchOf({ values, timestampMs, codec: CodecId.gzip });
  damaged[damaged.length - 1] = 0xff;

  for (const flaw of flaws)
    expect(await produce(unreadableBatch(flaw, { values, timestampMs }))).toMatchObject({ error: ErrorCode.NONE });
  expect(await produce(damaged)).toMatchObject({ error: ErrorCode.CORRUPT_MESSAGE });
});

it.each([
  ['compression.type', 'lz4'],
  ['cleanup.policy', 'compact'],
  ['key.index.enable', 'true'],
  ['value.schema.validation', 'id'],
])('a relaxed topic with %s=%s opens every batch', async (name, value) => {
  const timestampMs = await start({ ...relaxed, [name]: value });

  const result = await produce(unreadableBatch('damaged data', { values, timestampMs, key: 'k' }));

  expect(result).toMatchObject({ error: ErrorCode.INVALID_RECORD });
});

it.each<[string, (nowMs: number) => number]>([
  ['missing', () => -1],
  ['in seconds', (nowMs) => Math.floor(nowMs / 1000)],
  ['in microseconds', (nowMs) => nowMs * 1000],
  ['two hours ahead', (nowMs) => nowMs + 2 * hourMs],
])('a maximum timestamp that is %s is replaced by that of the records', async (_, maxOf) => {
  const timestampMs = await start({ ...relaxed, 'message.timestamp.after.max.ms': '9223372036854775807' });
  const batch = batchOf({ values, timestampMs, codec: CodecId.gzip });
  setBatchMaxTimestamp(batch, 0, maxOf(timestampMs), nodeCrc32c);

  expect(await produce(batch)).toMatchObject({ error: ErrorCode.NONE });
  expect(await storedMaxTimestamp()).toBe(timestampMs);
});

it('a batch that retention would delete on arrival is opened', async () => {
  const nowMs = await start({ ...relaxed, 'retention.ms': String(hourMs) });

  const result = await produce(unreadableBatch('damaged data', { values, timestampMs: nowMs - 2 * hourMs }));

  expect(result).toMatchObject({ error: ErrorCode.INVALID_RECORD });
});

it('a batch that claims more records than it has bytes is opened', async () => {
  const timestampMs = await start(relaxed);
  const batch = Buffer.from(batchOf({ values, timestampMs, codec: CodecId.gzip }));
  batch.writeInt32BE(1e9, BatchField.recordCount);
  batch.writeInt32BE(1e9 - 1, BatchField.lastOffsetDelta);
  setBatchCrc(batch, 0, nodeCrc32c);

  expect(await produce(batch)).toMatchObject({ error: ErrorCode.INVALID_RECORD });
});

it('the limits on timestamps apply to a relaxed topic', async () => {
  const limits = { 'message.timestamp.before.max.ms': '60000', 'message.timestamp.after.max.ms': '60000' };
  const nowMs = await start({ ...relaxed, ...limits });
  const errorAt = async (timestampMs: number): Promise<ErrorCode | undefined> =>
    (await produce(batchOf({ values, timestampMs, codec: CodecId.gzip })))?.error;

  expect(await errorAt(nowMs - 120_000)).toBe(ErrorCode.INVALID_TIMESTAMP);
  expect(await errorAt(nowMs + 120_000)).toBe(ErrorCode.INVALID_TIMESTAMP);
  expect(await errorAt(nowMs)).toBe(ErrorCode.NONE);
});
