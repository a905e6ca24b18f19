import { CodecId } from '@ottla/base';
import { createNodeCompression, createNodeWorkerPool, nodeCrc32c } from '@ottla/platform-node';
import {
  BatchAction,
  BatchRing,
  compactBatchesTask,
  listKeysTask,
  openRecordsTask,
  RecordBatchBuilder,
  serveRingTask,
} from '@ottla/record-batch';
import { expect, it } from 'vitest';
import { workerEntry } from '../../src/worker-entry.ts';

it('the worker threads of a node decompress a batch, and refuse one that becomes too large', async () => {
  const builder = new RecordBatchBuilder({ codec: CodecId.gzip });
  builder.tryAppend({ timestampMs: 5, key: null, value: new Uint8Array(50_000), headers: [] });
  const batch = builder.build(createNodeCompression(), nodeCrc32c);
  const pool = createNodeWorkerPool({ entry: workerEntry });

  const opened = await pool.run(openRecordsTask, { batch, outputBytesMax: 60_000, ratioMax: 100_000 });
  const refused = await pool.run(openRecordsTask, { batch, outputBytesMax: 40_000, ratioMax: 100_000 });
  await pool.close();

  expect(opened.records?.length).toBeGreaterThan(50_000);
  expect(refused.faultCode).toBe('tooLarge');
});

it('the worker threads of a node run compaction', async () => {
  const builder = new RecordBatchBuilder();
  for (const key of ['a', 'b']) builder.tryAppend({ timestampMs: 5, key: Buffer.from(key), value: new Uint8Array(9) });
  const batches = builder.build(createNodeCompression(), nodeCrc32c);
  const pool = createNodeWorkerPool({ entry: workerEntry });
  const limits = { outputBytesMax: 1000, ratioMax: 1000 };

  const listed = await pool.run(listKeysTask, { batches, positions: [0], ...limits });
  const compacted = await pool.run(compactBatchesTask, {
    batches,
    actions: [BatchAction.filter],
    superseded: new Uint8Array(Uint32Array.of(0).buffer),
    endOffset: 2,
    nowMs: 0,
    horizonMs: 0,
    ...limits,
  });
  await pool.close();

  expect(listed).toMatchObject({ fault: '', hasRemovable: false });
  expect(listed.keys).toHaveLength(40);
  expect(compacted.isChanged).toBe(true);
  expect(compacted.batches.length).toBeLessThan(batches.length);
});

it('two worker threads open each batch of a ring exactly once, while its slots are used again and again', async () => {
  const compression = createNodeCompression();
  const codecs = [CodecId.gzip, CodecId.snappy, CodecId.lz4, CodecId.zstd];
  const ring = new BatchRing();
  const pool = createNodeWorkerPool({ entry: workerEntry, workers: 2 });
  const [rounds, perRound] = [20, 100];
  const input = { memory: ring.memory, idleMsMax: 60_000, waitsMax: Infinity, batchesMax: (rounds * perRound) / 2 };
  const served = Promise.all([pool.run(serveRingTask, input), pool.run(serveRingTask, input)]);

  for (let round = 0; round < rounds; round += 1) {
    const numbers = Array.from({ length: perRound }, () => {
      const number = ring.next;
      const builder = new RecordBatchBuilder({ codec: codecs[number % codecs.length] ?? CodecId.gzip });
      builder.tryAppend({ timestampMs: 1000 + number, key: null, value: new Uint8Array(number) });
      const batch = builder.build(compression, nodeCrc32c);
      ring.memory.set(batch, ring.startOf(number));
      ring.add(batch.length, number % 7 === 0);
      ring.wakeOne();
      return number;
    });
    await expect.poll(() => numbers.every((number) => ring.isFinished(number)), { interval: 1 }).toBe(true);
    expect(numbers.map((number) => ring.timesOf(number)?.latestMs)).toEqual(
      numbers.map((number) => (number % 7 === 0 ? undefined : 1000 + number)),
    );
  }

  expect(await served).toEqual([{ batches: input.batchesMax }, { batches: input.batchesMax }]);
  await pool.close();
});
