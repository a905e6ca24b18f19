/** A batch gets the same verdict wherever it is opened, and a busy event loop shares its batches with the workers. */
import {
  CodecId,
  createSameThreadPool,
  ErrorCode,
  silentLogger,
  type Timers,
  WorkerError,
  type WorkerPool,
} from '@ottla/base';
import { createNodeCompression, nodeCrc32c, nodeTimers } from '@ottla/platform-node';
import {
  BATCH_RING_SLOTS,
  BatchRing,
  MAIN_THREAD_OPENED_BYTES_MAX,
  RecordBatchBuilder,
  setBatchCrc,
} from '@ottla/record-batch';
import { createSeededRandomness } from '@ottla/testing';
import { expect, test } from 'vitest';
import { awaitingGroupBytesMax, groupedOpenedBytesMax, mainThreadBatchesPerTurn } from '../../src/limits.ts';
import { BatchOpener } from '../../src/produce/batch-opener.ts';
import type { BatchToOpen, PreparedBatch } from '../../src/produce/prepared-batch.ts';

const tools = { compression: createNodeCompression(), crc32c: nodeCrc32c };
/** The tasks of the pool run before the turn ends. */
const early: Pick<Timers, 'soon'> = { soon: queueMicrotask };
const chance = createSeededRandomness(1);

test('a quiet broker opens a small batch at once', () => {
  const { opener, tasks } = openerWith(4);

  expect(opener.open(batchOf(1000))).toMatchObject({ faultCode: ErrorCode.NONE, earliestMs: 1000, latestMs: 1001 });
  expect(tasks).toEqual([]);
});

test('a long turn shares its later batches, and so does the next one, but not the one after a quiet turn', async () => {
  const { opener, tasks } = openerWith(2, early);
  const times = Array.from({ length: 20 }, (_, index) => 1000 * (index + 1));

  const results = times.map((timeMs) => opener.open(batchOf(timeMs)));

  expect(results.filter((result) => !(result instanceof Promise))).toHaveLength(mainThreadBatchesPerTurn);
  expect(await settled(results)).toMatchObject(times.map((timeMs) => ({ earliestMs: timeMs, latestMs: timeMs + 1 })));
  expect(tasks).toEqual(['record-batch.serve-ring']);
  await endOfTurn();
  expect(opener.open(batchOf(1000))).toBeInstanceOf(Promise);
  await endOfTurn();
  expect(opener.open(batchOf(1000))).not.toBeInstanceOf(Promise);
});

test.each([
  { workers: 'are early', timers: early },
  { workers: 'are late', timers: nodeTimers },
  { workers: 'never start', timers: { soon: () => undefined } },
])('shared batches get the verdicts of a quiet broker if the workers $workers', async ({ timers }) => {
  const { opener } = openerWith(4, timers);
  const kinds = [
    (timeMs: number) => batchOf(timeMs),
    (timeMs: number) => damagedBatchOf(timeMs, 4096),
    (timeMs: number) => ({ ...batchOf(timeMs), keylessMax: 10 }),
  ];
  const batches = Array.from({ length: BATCH_RING_SLOTS + 50 }, (_, index) => kinds[index % 3]?.(1000 * index) ?? []);
  const quiet = openerWith(0).opener;

  for (const turn of [batches.flat(), batches.flat().reverse()]) {
    const results = turn.map((one) => opener.open(one));

    expect(results.filter((result) => result instanceof Promise)).toHaveLength(BATCH_RING_SLOTS);
    expect((await settled(results)).map(verdictOf)).toEqual(
      (await settled(turn.map((one) => quiet.open(one)))).map(verdictOf),
    );
    await endOfTurn();
  }
});

test('before a stop, shared batches are opened without the end of the turn', async () => {
  const timers = { soon: () => undefined };
  const workerPool = { ...createSameThreadPool({ timers, ...tools }), threads: 2 };
  const opener = new BatchOpener({ ...tools, timers, logger: silentLogger, workerPool });
  const results = Array.from({ length: 20 }, () => opener.open(batchOf(1000)));

  opener.hurry();

  expect((await settled(results)).at(-1)).toMatchObject({ faultCode: ErrorCode.NONE, latestMs: 1001 });
});

test('a shared batch that is too large for the ring when it is opened goes to a group', async () => {
  const { opener } = openerWith(2, early);
  const large = batchOf(7000, new Uint8Array(MAIN_THREAD_OPENED_BYTES_MAX));

  const results = [...Array.from({ length: 20 }, () => batchOf(1000)), large].map((one) => opener.open(one));

  expect((await settled(results)).at(-1)).toMatchObject({ faultCode: ErrorCode.NONE, latestMs: 7001 });
});

test('a worker that dies with a claimed batch delays nothing, and later batches are shared again', async () => {
  let deaths = 0;
  const run = (_task: unknown, { memory }: { memory: Uint8Array }): Promise<never> => {
    if (deaths === 0 && new BatchRing(memory).claim() !== undefined) deaths += 1;
    return Promise.reject(new WorkerError('crashed', 'the worker has ended'));
  };
  const workerPool = { threads: 2, run: run as WorkerPool['run'], close: () => Promise.resolve() };
  const warnings: string[] = [];
  const logger = { ...silentLogger, warn: (event: string) => void warnings.push(event) };
  const opener = new BatchOpener({ ...tools, timers: nodeTimers, logger, workerPool });
  const batches = Array.from({ length: BATCH_RING_SLOTS }, (_, index) => batchOf(1000 * index));

  const shared: number[] = [];
  for (let turn = 0; turn < 3; turn += 1) {
    const results = batches.map((one) => opener.open(one));
    shared.push(results.filter((result) => result instanceof Promise).length);
    expect(await settled(results)).toMatchObject(batches.map((_, index) => ({ earliestMs: 1000 * index })));
    await endOfTurn();
  }

  expect(deaths).toBe(1);
  expect(warnings).toEqual(['produce.worker.failed']);
  expect(shared).toEqual([BATCH_RING_SLOTS - mainThreadBatchesPerTurn, mainThreadBatchesPerTurn, BATCH_RING_SLOTS]);
});

test('with one core, only large batches go to the worker', async () => {
  const { opener } = openerWith(1);

  const results = [...Array.from({ length: 20 }, () => batchOf(1000)), batchOf(1000, 20_000)].map((one) =>
    opener.open(one),
  );

  expect(results.map((result) => result instanceof Promise).indexOf(true)).toBe(20);
  await settled(results);
});

test('a fault in a group rejects only its own batch, with the exact reason', async () => {
  const { opener } = openerWith(4);
  const damaged = damagedBatchOf(2000, 20_000);
  const keyless = { ...batchOf(3000, 20_000), keylessMax: 10 };
  const beyondGroups = batchOf(4000, new Uint8Array(groupedOpenedBytesMax));

  const results = await settled([batchOf(1000, 20_000), damaged, keyless, beyondGroups].map((one) => opener.open(one)));

  expect(results).toMatchObject([
    { faultCode: ErrorCode.NONE, latestMs: 1001 },
    { faultCode: ErrorCode.INVALID_RECORD, faultMessage: expect.stringContaining('gzip data is damaged') },
    { faultCode: ErrorCode.NONE, keyless: [1] },
    { faultCode: ErrorCode.NONE, latestMs: 4001 },
  ]);
});

test('the batches that wait for a group are bounded, and the pool decides about the others', async () => {
  const { opener, pool, tasks } = openerWith(4);
  const batch = batchOf(1000, 100_000);
  const count = Math.ceil((2 * awaitingGroupBytesMax) / batch.batch.length);

  const results = Array.from({ length: count }, () => opener.open(batch));
  const alone = tasks.filter((name) => name === 'record-batch.prepare-batch').length;
  await pool.close();

  expect(alone).toBeGreaterThan(count / 3);
  expect(await results.at(-1)).toMatchObject({ faultCode: ErrorCode.NOT_LEADER_OR_FOLLOWER });
  await settled(results);
});

test('the batches of a group get a retriable error when the node stops', async () => {
  const { opener, pool } = openerWith(4);

  const result = opener.open(batchOf(1000, 20_000));
  await pool.close();

  expect(await result).toMatchObject({ faultCode: ErrorCode.NOT_LEADER_OR_FOLLOWER });
});

/** `tasks` gets the name of each task that the pool runs, and `timers` decide when it does. */
function openerWith(
  threads: number,
  timers: Pick<Timers, 'soon'> = nodeTimers,
): { opener: BatchOpener; pool: WorkerPool; tasks: string[] } {
  const pool = createSameThreadPool({ timers, ...tools });
  const tasks: string[] = [];
  const run: WorkerPool['run'] = (task, input) => {
    tasks.push(task.name);
    return pool.run(task, input);
  };
  return {
    opener: new BatchOpener({
      ...tools,
      timers: nodeTimers,
      logger: silentLogger,
      workerPool: { ...pool, threads, run },
    }),
    pool,
    tasks,
  };
}

/** Two records, of which the second has no key. A number is the size of a value that cannot be compressed. */
function batchOf(timestampMs: number, value: number | Uint8Array = 4096): BatchToOpen {
  const builder = new RecordBatchBuilder({ codec: CodecId.gzip });
  const bytes = typeof value === 'number' ? chance.bytes(value) : value;
  builder.tryAppend({ timestampMs, key: Uint8Array.of(1), value: bytes, headers: [] });
  builder.tryAppend({ timestampMs: timestampMs + 1, key: null, value: null, headers: [] });
  const batch = builder.build(tools.compression, tools.crc32c);
  return { batch, codec: CodecId.gzip, batchBytesMax: 1 << 20, keylessMax: 0 };
}

function damagedBatchOf(timestampMs: number, valueBytes: number): BatchToOpen {
  const damaged = batchOf(timestampMs, valueBytes);
  damaged.batch.fill(0xff, 100, 200);
  setBatchCrc(damaged.batch, 0, tools.crc32c);
  return damaged;
}

function verdictOf({ faultCode, faultMessage, earliestMs, latestMs, keyless }: PreparedBatch): unknown[] {
  return [faultCode, faultMessage, earliestMs, latestMs, keyless];
}

function endOfTurn(): Promise<void> {
  return new Promise((resolve) => nodeTimers.soon(resolve));
}

function settled<Value>(results: readonly (Value | Promise<Value>)[]): Promise<Value[]> {
  return Promise.all(results.map(async (result) => result));
}
