import {
  BufferPool,
  type BufferRef,
  type Offset,
  type PartitionIndex,
  poolKeptBytesMax,
  releaseAll,
} from '@ottla/base';
import { expect, test } from 'vitest';
import { ReadAhead, ReadAheadBudget } from '../src/caches/read-ahead.ts';
import type { PartitionLog, ReadBatches, ReadOutcome, ReadRequest } from '../src/index.ts';
import { batch, Rig, read, topicId, valuesOf } from './rig.ts';

/** A log of batches with one record each, none of which is in memory. */
async function coldLog(records: number): Promise<{ readonly rig: Rig; readonly log: PartitionLog }> {
  const rig = new Rig();
  const log = await rig.log({ tailCacheBytesMax: 0 });
  for (let record = 0; record < records; record += 1) await rig.store(log, batch({ values: [`value ${record}`] }));
  return { rig, log };
}

function next(log: PartitionLog, startOffset: number): ReadOutcome | Promise<ReadOutcome> {
  return log.read({
    startOffset: startOffset as Offset,
    endOffsetMax: log.endOffset,
    bytesMax: 100,
    minOneBatch: true,
  });
}

test('the third consecutive read is served from read-ahead', async () => {
  const { rig, log } = await coldLog(10);
  await read(rig, log, 0, { bytesMax: 100 });
  await read(rig, log, 1, { bytesMax: 100 });
  await rig.run(rig.time.advance(10));

  const third = next(log, 2);

  expect(third).not.toBeInstanceOf(Promise);
  expect(valuesOf((third as ReadBatches).chunks)).toEqual([{ offset: 2, value: 'value 2' }]);
});

test('a reader that jumps gets the records at its new offset', async () => {
  const { rig, log } = await coldLog(10);
  for (const offset of [0, 1, 7, 8, 3, 4, 5, 9])
    expect(valuesOf(((await read(rig, log, offset, { bytesMax: 100 })) as ReadBatches).chunks)).toEqual([
      { offset, value: `value ${offset}` },
    ]);
});

test('read-ahead data is not served after the log was truncated and written again', async () => {
  const { rig, log } = await coldLog(4);
  await read(rig, log, 0, { bytesMax: 100 });
  await read(rig, log, 1, { bytesMax: 100 });
  await rig.run(rig.time.advance(10));

  await rig.run(log.truncateTo(2 as Offset));
  await rig.store(log, batch({ values: ['another'] }));

  const found = (await read(rig, log, 2, { bytesMax: 100 })) as ReadBatches;
  expect(valuesOf(found.chunks)).toEqual([{ offset: 2, value: 'another' }]);
});

test('a follower far behind replaces neither recent records in memory nor what was read ahead for consumers', async () => {
  const rig = new Rig();
  const { manager, log } = await rig.withManager({ tailCacheBytesMax: 300 });
  for (let record = 0; record < 60; record += 1) await rig.store(log, batch({ values: [`value ${record}`] }));
  const other = await rig.run(manager.create(topicId, 1 as PartitionIndex, rig.settings));
  for (let record = 0; record < 60; record += 1) await rig.store(other, batch({ values: [`value ${record}`] }));
  await read(rig, log, 0, { bytesMax: 100 });
  await read(rig, log, 1, { bytesMax: 100 });
  await rig.run(rig.time.advance(10));

  for (const lagging of [log, other])
    for (let offset = 0; offset < 50; offset += 1) {
      const request = { startOffset: offset as Offset, endOffsetMax: lagging.endOffset, bytesMax: 100 };
      await rig.run(Promise.resolve(lagging.read({ ...request, minOneBatch: true, readAhead: false })));
    }

  expect(next(log, 2)).not.toBeInstanceOf(Promise);
  expect(next(other, 59)).not.toBeInstanceOf(Promise);
});

/** Reads of one record each, whose memory is identified by its content. */
class Reads {
  readonly held = new Set<BufferRef>();
  count = 0;
  readonly #buffers = new BufferPool();

  readonly read = async (request: ReadRequest): Promise<ReadOutcome> => {
    const bufferRef = this.#buffers.take(8192);
    this.held.add(bufferRef);
    this.count += 1;
    const release = bufferRef.release.bind(bufferRef);
    bufferRef.release = () => {
      this.held.delete(bufferRef);
      release();
    };
    const nextOffset = (request.startOffset + 1) as Offset;
    return { kind: 'batches', chunks: [bufferRef.bytes], bufferRefs: [bufferRef], bytes: 8192, nextOffset };
  };
}

async function readInOrder(ahead: ReadAhead, reads: Reads, upTo: number, { from = 0 }): Promise<void> {
  for (let offset = from; offset < upTo; offset += 1) {
    const request: ReadRequest = {
      startOffset: offset as Offset,
      endOffsetMax: 1000 as Offset,
      bytesMax: 10_000,
      minOneBatch: true,
    };
    const outcome = await (ahead.take(request) ?? reads.read(request));
    ahead.readOn(request, outcome, 1000);
    if (outcome.kind === 'batches') for (const bufferRef of outcome.bufferRefs) bufferRef.release();
  }
}

test('a consumer of more logs than read-ahead has room for causes hardly any second read', async () => {
  const reads = new Reads();
  const budget = new ReadAheadBudget(100_000);
  const logs = Array.from({ length: 40 }, () => new ReadAhead(budget, reads.read));

  for (let offset = 0; offset < 20; offset += 1)
    for (const log of logs) await readInOrder(log, reads, offset + 1, { from: offset });

  expect(reads.count).toBeGreaterThan(800);
  expect(reads.count).toBeLessThan(825);
});

test('the bytes of readers that are gone make room for another reader', async () => {
  const reads = new Reads();
  const budget = new ReadAheadBudget(30_000);
  for (let gone = 0; gone < 3; gone += 1) await readInOrder(new ReadAhead(budget, reads.read), reads, 3, {});
  const log = new ReadAhead(budget, reads.read);

  await readInOrder(log, reads, 100, {});

  const request = { startOffset: 100 as Offset, endOffsetMax: 1000 as Offset, bytesMax: 10_000, minOneBatch: true };
  expect(await log.take(request)).toMatchObject({ nextOffset: 101 });
  expect(budget.bytes).toBe(20_000);
});

test('read-ahead stays within its limit', async () => {
  const reads = new Reads();
  const budget = new ReadAheadBudget(30_000);
  const logs = Array.from({ length: 5 }, () => new ReadAhead(budget, reads.read));

  for (const log of logs) await readInOrder(log, reads, 3, {});

  expect(budget.bytes).toBe(30_000);
  expect(reads.held.size).toBe(3);
  for (const log of logs) log.clear();
  expect(budget.bytes).toBe(0);
  expect(reads.held.size).toBe(0);
});

test('read-ahead data that no longer fits a request is read again, and its memory is released', async () => {
  const reads = new Reads();
  const budget = new ReadAheadBudget(1_000_000);
  const ahead = new ReadAhead(budget, reads.read);
  await readInOrder(ahead, reads, 3, {});

  const request = { startOffset: 3 as Offset, endOffsetMax: 1000 as Offset, bytesMax: 100, minOneBatch: true };
  const outcome = await ahead.take(request);

  expect(outcome).toMatchObject({ kind: 'batches', nextOffset: 4 });
  expect(reads.held.size).toBe(1);
  expect(budget.bytes).toBe(0);
});

test('the pool keeps the buffers of large responses while files are read, and drops them afterwards', async () => {
  const rig = new Rig();
  const log = await rig.log({ tailCacheBytesMax: 0, readBuffersBytes: poolKeptBytesMax });
  await rig.store(log, batch({ values: ['v'.repeat(1_000_000)] }));
  const held: BufferRef[] = [];

  for (let count = 0; count < 40; count += 1) {
    const outcome = await read(rig, log, 0);
    if (outcome.kind === 'batches') held.push(...outcome.bufferRefs);
  }
  releaseAll(held);
  const keptBytes = rig.buffers.keptBytes;
  await rig.time.advance(10_000);

  expect(keptBytes).toBeGreaterThanOrEqual(40_000_000);
  expect(rig.buffers.keptBytes).toBeLessThanOrEqual(poolKeptBytesMax);
});
