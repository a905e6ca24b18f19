/** Batches with a valid checksum whose records do not match their header are reported, and stall nothing. */
import { gzipSync } from 'node:zlib';
import { CodecId, type Offset } from '@ottla/base';
import { nodeCrc32c } from '@ottla/platform-node';
import {
  BatchField,
  batchBaseOffset,
  batchHeaderBytes,
  batchPrefixBytes,
  forEachBatch,
  setBatchCrc,
  setBatchMaxTimestamp,
} from '@ottla/record-batch';
import { createRecordingMetrics, createSeededRandomness } from '@ottla/testing';
import { expect, test } from 'vitest';
import { FLAWED_BATCHES_MAX, type LogSettings, type PartitionLog } from '../src/index.ts';
import { compact, compactedSettings, keyedBatch } from './compacted.ts';
import { Rig, read } from './rig.ts';

const intervalMs = 60_000;

function gzipped(keys: string, timestampMs = 5): Uint8Array {
  return keyedBatch({ records: Array.from(keys, (key) => [key, 'v']), codec: CodecId.gzip, timestampMs });
}

/** A batch that claims `count` records and has this data. */
function claiming(count: number, data: Uint8Array): Uint8Array {
  const batch = Buffer.concat([gzipped('a').subarray(0, batchHeaderBytes), data]);
  batch.writeInt32BE(batch.length - batchPrefixBytes, BatchField.batchLength);
  batch.writeInt32BE(count, BatchField.recordCount);
  batch.writeInt32BE(count - 1, BatchField.lastOffsetDelta);
  setBatchCrc(batch, 0, nodeCrc32c);
  return batch;
}

const dataOf = (keys: string): Uint8Array => gzipped(keys).subarray(batchHeaderBytes);
const damaged = (): Uint8Array => claiming(2, Buffer.from('this is not gzip'));
const unreadable: readonly (readonly [string, () => Uint8Array])[] = [
  ['damaged data', damaged],
  ['too high a count', () => claiming(2, dataOf('a'))],
  ['too low a count', () => claiming(2, dataOf('abc'))],
  ['a count of a billion', () => claiming(1e9, dataOf('a'))],
];
const bomb = (): Uint8Array => claiming(2, Buffer.concat(Array(130).fill(gzipSync(Buffer.alloc(2 ** 20)))));

/** The log takes the times as given, as it does for a trusted producer. */
async function logWith(batches: readonly Uint8Array[], settings: Partial<LogSettings> = {}, leads = true) {
  const rig = new Rig(undefined, { retentionMs: -1, trustsProducers: true, ...settings });
  const metrics = createRecordingMetrics();
  const scrub = { bytesPerSecond: 2 ** 30, intervalMs, randomness: createSeededRandomness(1) };
  const { manager, log } = await rig.withManager({ metrics, scrub });
  log.belongTo({ topicName: 'clicks', appliesRetention: leads, archive: undefined, onStartMoved: () => undefined });
  for (const batch of batches) {
    const latestMs = Number(Buffer.from(batch).readBigInt64BE(BatchField.maxTimestamp));
    const outcome = await rig.store(log, batch, { recordTimes: { earliestMs: latestMs, latestMs } });
    expect(outcome).toMatchObject({ kind: 'appended' });
  }
  log.noteHighWatermark(log.endOffset);
  const reports = () => rig.events.filter(({ event }) => event.startsWith('log.batch_'));
  return { rig, manager, log, metrics, reports };
}

async function baseOffsetsOf(rig: Rig, log: PartitionLog): Promise<number[]> {
  const offsets: number[] = [];
  for (let offset: number = log.startOffset; offset < log.endOffset;) {
    const outcome = await read(rig, log, offset);
    if (outcome.kind !== 'batches') throw new Error(outcome.kind);
    for (const chunk of outcome.chunks) forEachBatch(chunk, (at) => void offsets.push(batchBaseOffset(chunk, at)));
    offset = outcome.nextOffset;
  }
  return offsets;
}

test.each(unreadable)('compaction keeps a batch with %s, and compacts the records around it', async (_, flawed) => {
  const batches = [gzipped('k'), flawed(), gzipped('k'), gzipped('k'), gzipped('z')];
  const { rig, manager, log, reports } = await logWith(batches, { ...compactedSettings, compacted: false });
  const endOffset = log.endOffset - 3;

  log.configure({ ...rig.settings, compacted: true });
  await compact(rig, manager, log);

  expect(await baseOffsetsOf(rig, log)).toEqual([1, endOffset + 1, endOffset + 2]);
  expect(reports()).toMatchObject([
    { event: 'log.batch_unreadable', fields: { topic: 'clicks', partition: 0, offset: 1, endOffset } },
  ]);
  expect([log.damage, rig.events.filter(({ event }) => event === 'log.compaction_failed')]).toEqual([undefined, []]);
});

test('compaction keeps a bomb, and removes the records before it', async () => {
  const { rig, manager, log } = await logWith([gzipped('k'), gzipped('k'), bomb()], { segmentMs: 1000 });
  await rig.time.advance(2000);
  await rig.store(log, gzipped('z'));

  log.configure({ ...rig.settings, compacted: true });
  await compact(rig, manager, log);

  expect(await baseOffsetsOf(rig, log)).toEqual([1, 2, 4]);
  expect(log.flawedBatches).toMatchObject([{ flaw: 'unreadable', offset: 2 }]);
});

test.each([...unreadable, ['a bomb', bomb] as const])('scrubbing reports a batch with %s once', async (_, flawed) => {
  const { rig, log, metrics, reports } = await logWith([gzipped('a'), flawed(), gzipped('b')]);

  await rig.time.advance(3.5 * intervalMs);

  expect(reports()).toMatchObject([{ event: 'log.batch_unreadable', fields: { topic: 'clicks', offset: 1 } }]);
  expect(await metrics.scrape()).toContain('ottla_log_flawed_batches_total{flaw="unreadable"} 1\n');
  expect(log.damage).toBeUndefined();
});

test('scrubbing reports a wrong maximum timestamp, and a lookup by time passes that batch', async () => {
  const tooLate = gzipped('a', 10);
  setBatchMaxTimestamp(tooLate, 0, 30, nodeCrc32c);
  const { rig, log, reports } = await logWith([tooLate, gzipped('b', 20)]);

  await rig.time.advance(1.5 * intervalMs);

  expect(reports()).toMatchObject([{ event: 'log.batch_time_wrong', fields: { offset: 0 } }]);
  expect(await rig.run(log.offsetForTime(15, log.endOffset))).toMatchObject({ offset: 1, timestampMs: 20 });
});

test.each([
  ['a strict topic', false, true],
  ['a follower', true, false],
])('scrubbing opens no batch of %s', async (_, trustsProducers, leads) => {
  const { rig, reports } = await logWith([damaged()], { trustsProducers }, leads);

  await rig.time.advance(1.5 * intervalMs);

  expect(reports()).toEqual([]);
});

test('above the limit, flawed batches are only counted', async () => {
  const { rig, log, metrics, reports } = await logWith(Array.from({ length: FLAWED_BATCHES_MAX + 2 }, damaged));

  await rig.time.advance(2.5 * intervalMs);

  expect([reports().length, log.flawedBatches.length]).toEqual([FLAWED_BATCHES_MAX, FLAWED_BATCHES_MAX]);
  expect(await metrics.scrape()).toContain(`{flaw="unreadable"} ${FLAWED_BATCHES_MAX + 2}\n`);
});

test('a truncation forgets the flawed batches that it removes', async () => {
  const { rig, log } = await logWith([gzipped('a')]);
  await rig.store(log, damaged(), { recordTimes: { earliestMs: 5, latestMs: 5 } });
  log.noteUnreadable({ offset: 1, endOffset: 3, reason: 'damaged data' });
  expect(log.flawedBatches).toHaveLength(1);

  await rig.run(log.truncateTo(1 as Offset));

  expect(log.flawedBatches).toEqual([]);
});

test.each(unreadable)('a lookup by time stops at a batch with %s instead of skipping it', async (_, flawed) => {
  const { rig, log } = await logWith([gzipped('a', 1), flawed(), gzipped('b', 2)]);

  expect(await rig.run(log.offsetForTime(3, log.endOffset))).toMatchObject({ offset: 1, timestampMs: 5 });
  expect(await rig.run(log.offsetOfMaxTimestamp(log.endOffset))).toMatchObject({ offset: 1, timestampMs: 5 });
});

test.each(unreadable)('retention deletes a batch with %s', async (_, flawed) => {
  const { rig, manager, log } = await logWith([flawed()], { retentionMs: 1000, segmentMs: 1000 });

  await rig.time.advance(5000);
  await rig.run(manager.upkeep());

  expect(log.startOffset).toBe(log.endOffset);
});
