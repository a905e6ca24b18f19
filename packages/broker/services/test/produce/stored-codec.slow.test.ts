/** `compression.type`: a leader stores batches in the codec of the topic, and preserves the order of a partition. */
import { CodecId, ErrorCode } from '@ottla/base';
import { batchOf, startTestNode, storedBatches, type TestNode, testCaller } from '@ottla/broker/testing';
import { type Acks, topicNamed } from '@ottla/partitions';
import { createNodeCompression, nodeCrc32c } from '@ottla/platform-node';
import { batchCodec, readRecords, storedBatchRules, validateBatch } from '@ottla/record-batch';
import { afterEach, describe, expect, it } from 'vitest';
import type { ProduceResult } from '../../src/index.ts';

const compression = createNodeCompression();
/** Larger than the batches that are converted in the main thread, for any compression ratio. */
const large = Array.from({ length: 400 }, (_, index) => `${index}: ${'some text '.repeat(40)}`);

let node: TestNode;
afterEach(() => node.stop());

async function start(configs: Record<string, string>): Promise<void> {
  node = await startTestNode();
  await node.settle(node.createTopic('t', 1, configs));
}

function produce(batches: Uint8Array, acks: Acks = 'all'): Promise<ProduceResult> {
  const partitions = [{ topic: topicNamed('t'), partition: 0, batches }];
  const request = { acks, timeoutMs: 10_000, transactionalId: undefined, partitions };
  return new Promise((resolve, reject) => {
    node.broker.services.produce.produce(testCaller, request, ([result]) =>
      result === undefined ? reject(new Error('no result')) : resolve(result),
    );
  });
}

async function stored() {
  const [log] = [...node.logManager.logs.values()];
  if (log === undefined) throw new Error('there is no log');
  const request = { startOffset: log.startOffset, endOffsetMax: log.endOffset, bytesMax: 1 << 24, minOneBatch: true };
  const outcome = await node.settle(Promise.resolve(log.read(request)));
  if (outcome.kind !== 'batches') throw new Error(outcome.kind);
  return outcome.chunks
    .flatMap((chunk) => storedBatches(chunk))
    .map(({ bytes }) => ({
      codec: batchCodec(bytes, 0),
      fault: validateBatch(bytes, 0, bytes.length, storedBatchRules(nodeCrc32c)),
      values: [...readRecords(bytes, 0, { compression })].map(({ value }) => Buffer.from(value ?? []).toString()),
    }));
}

describe('compression.type', () => {
  it.each([
    ['producer', CodecId.gzip, CodecId.gzip],
    ['producer', CodecId.none, CodecId.none],
    ['uncompressed', CodecId.zstd, CodecId.none],
    ['gzip', CodecId.none, CodecId.gzip],
    ['snappy', CodecId.lz4, CodecId.snappy],
    ['lz4', CodecId.lz4, CodecId.lz4],
    ['zstd', CodecId.snappy, CodecId.zstd],
  ])('%s stores a batch with codec %d in codec %d', async (type, sent, kept) => {
    await start({ 'compression.type': type });

    for (const values of [['a', 'b'], large])
      expect(await node.settle(produce(batchOf({ values, codec: sent })))).toMatchObject({ error: ErrorCode.NONE });

    expect(await stored()).toEqual([
      { codec: kept, fault: undefined, values: ['a', 'b'] },
      { codec: kept, fault: undefined, values: large },
    ]);
  });

  it('keeps the order of a partition, also after a batch that a worker compresses', async () => {
    await start({ 'compression.type': 'zstd' });
    const producer = (sequence: number) => ({ id: 7, epoch: 0, sequence });

    const results = await node.settle(
      Promise.all([
        produce(batchOf({ values: large, producer: producer(0) })),
        produce(batchOf({ values: ['small'], producer: producer(400) }), 'leader'),
        produce(batchOf({ values: large, producer: producer(401) })),
        produce(batchOf({ values: ['silent'], producer: producer(801) }), 'none'),
        produce(batchOf({ values: ['last'], producer: producer(802) })),
      ]),
    );

    expect(results.map(({ error, baseOffset }) => [error, baseOffset])).toEqual([
      [0, 0],
      [0, 400],
      [0, 401],
      [0, 801],
      [0, 802],
    ]);
  });

  it('refuses a damaged batch, and does not store it with a new checksum', async () => {
    await start({ 'compression.type': 'gzip' });

    for (const values of [['a', 'b'], large]) {
      const damaged = batchOf({ values });
      damaged[damaged.length - 3] = 1;
      expect(await node.settle(produce(damaged))).toMatchObject({ error: ErrorCode.CORRUPT_MESSAGE, baseOffset: -1 });
    }
  });

  it("refuses a batch whose size in the topic's codec exceeds max.message.bytes", async () => {
    await start({ 'compression.type': 'uncompressed', 'max.message.bytes': '20000' });

    const result = await node.settle(produce(batchOf({ values: large, codec: CodecId.gzip })));

    expect(result).toMatchObject({ error: ErrorCode.MESSAGE_TOO_LARGE, baseOffset: -1 });
  });
});

it('a compressed batch that is too large for readers after decompression is refused with the limit', async () => {
  await start({});
  const values = Array.from({ length: 150 }, () => '0'.repeat(1_000_000));

  const result = await node.settle(produce(batchOf({ values, codec: CodecId.gzip })));

  expect(result).toMatchObject({ error: ErrorCode.MESSAGE_TOO_LARGE, message: expect.stringContaining('134217728') });
});

it('a compacted topic refuses a large compressed batch without keys, and names the records', async () => {
  await start({ 'cleanup.policy': 'compact' });

  const result = await node.settle(produce(batchOf({ values: large, codec: CodecId.lz4 })));

  expect(result).toMatchObject({ error: ErrorCode.INVALID_RECORD });
  expect(result.recordFaults).toHaveLength(10);
});
