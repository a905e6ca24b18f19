import type { Compression, LeaderEpoch, Offset, ProducerId } from '@ottla/base';
import { BatchField, buildEndTransactionBatch, RecordBatchBuilder, setBatchLeaderEpoch } from '@ottla/record-batch';
import { expect, test } from 'vitest';
import { Lag } from '../../src/core/lag.ts';
import { RateLimit } from '../../src/core/pacing.ts';
import { type CopyFacts, type Decision, decideFetched } from '../../src/core/position.ts';
import { decideSealing, producerReset } from '../../src/core/sealing.ts';

/** Two records in epoch 7. `crc` stands for their contents. */
function batch(baseOffset: number, crc = 1): Buffer {
  const builder = new RecordBatchBuilder({ baseOffset: baseOffset as Offset });
  for (const timestampMs of [1, 2]) builder.tryAppend({ key: null, value: null, timestampMs });
  const bytes = Buffer.from(builder.build({} as Compression, () => crc));
  setBatchLeaderEpoch(bytes, 0, 7 as LeaderEpoch);
  return bytes;
}

/** For a copy that ends at 10. */
function decide(batches: readonly Uint8Array[], facts: Partial<CopyFacts> = {}, highWatermark = 100): Decision {
  return decideFetched(
    {
      position: { kind: 'following', sourceEpoch: 6 },
      endOffset: 10,
      hasOpenTransactions: false,
      hasUndecidedRecords: false,
      mayMissTombstones: false,
      ...facts,
    },
    { records: Buffer.concat(batches), highWatermark, divergingOffset: -1 },
  );
}

const comparing = { position: { kind: 'comparing', lastHeader: batch(8), sourceEpoch: -1 } } as const;

test('M8: batches keep their gaps, and an incomplete last one is left for the next fetch', () => {
  expect(decide([batch(10), batch(20), batch(22).subarray(0, 65)])).toEqual({
    kind: 'append',
    batches: Buffer.concat([batch(10), batch(20)]),
    lastEpoch: { baseOffset: 10, epoch: 7 },
    position: { kind: 'following', sourceEpoch: 7 },
  });
});

test('a new leader continues behind its last batch, also if the source has compacted or removed that', () => {
  const compacted = batch(8, 2);
  compacted.writeInt32BE(1, BatchField.recordCount);

  for (const first of [[batch(8)], [compacted], []])
    expect(decide([...first, batch(10)], comparing)).toMatchObject({ kind: 'append', batches: batch(10) });
});

test('M4: other contents or other bounds at the end of the copy stop it', () => {
  for (const decision of [decide([batch(8, 2)], comparing), decide([batch(9)], comparing), decide([batch(9)])])
    expect(decision).toMatchObject({ kind: 'stop', cause: 'diverged' });
});

test('M4: the source checks the stored epoch if compaction has changed or removed the last batch', () => {
  const facts = { position: { ...comparing.position, sourceEpoch: 5 } };
  const compacted = batch(8, 2);
  compacted.writeInt32BE(1, BatchField.recordCount);

  for (const first of [[compacted], []])
    expect(decide([...first, batch(10)], facts)).toEqual({
      kind: 'append',
      batches: new Uint8Array(0),
      position: { kind: 'following', sourceEpoch: 5 },
    });
  expect(decide([batch(8), batch(10)], facts)).toMatchObject({ batches: batch(10) });
});

test('M4: a source that lacks the last epoch continues the copy only if it has nothing else at its offsets', () => {
  const probing = (sourceEpoch: number) => ({ position: { kind: 'probing', sourceEpoch, offset: 4 } }) as const;

  expect(decide([batch(12)], probing(6))).toMatchObject({ kind: 'append', batches: batch(12) });
  expect(decide([batch(4)], probing(7))).toMatchObject({ batches: new Uint8Array(0), position: { kind: 'following' } });
  for (const decision of [
    decide([batch(6)], probing(6)),
    decide([batch(6)], probing(8)),
    decide([batch(12)], probing(8)),
  ])
    expect(decision).toMatchObject({ kind: 'stop', cause: 'diverged' });
});

test('a reset of the source is copied only when it cannot commit the records of an open transaction', () => {
  const reset = buildEndTransactionBatch(
    { kind: 'abort', coordinatorEpoch: 0 },
    { ...producerReset, producerId: producerReset.producerId as ProducerId },
    { timestampMs: 1, crc32c: () => 1, baseOffset: 12 as Offset },
  );

  expect(decide([batch(10), reset])).toMatchObject({ batches: batch(10) });
  expect(decide([reset], { hasUndecidedRecords: true }).kind).toBe('resetIsEarly');
  expect(decide([reset, batch(13)])).toMatchObject({ lastEpoch: { baseOffset: 13 } });
});

test('an empty response neither confirms the last batch nor skips records', () => {
  expect(decide([], comparing).kind).toBe('repeat');
  expect(decide([], comparing, 9).kind).toBe('sourceIsShorter');
  expect(decide([], { position: { kind: 'skipping', sourceStart: 50 } }).kind).toBe('repeat');
});

test('open transactions are reset only if a skip leaves out a batch', () => {
  const skipping = (sourceStart: number): Partial<CopyFacts> => ({
    position: { kind: 'skipping', sourceStart },
    hasOpenTransactions: true,
  });

  expect(decide([batch(10)], skipping(11))).not.toHaveProperty('resetOffset');
  expect(decide([batch(20)], skipping(21))).toHaveProperty('resetOffset', 19);
  expect(decide([batch(30)], skipping(21))).toHaveProperty('resetOffset', 20);
});

test('the copy stops at a message in an old format', () => {
  const old = batch(12).fill(1, BatchField.magic, BatchField.magic + 1);

  expect(decide([batch(10), old])).toMatchObject({ batches: batch(10) });
  expect(decide([old.subarray(0, 30)])).toEqual({ kind: 'stop', cause: 'oldFormat', offset: 12 });
});

test('a copy that may miss tombstones stops at a gap, and not before', () => {
  expect(decide([batch(10)], { mayMissTombstones: true }).kind).toBe('append');
  expect(decide([batch(10), batch(13)], { mayMissTombstones: true })).toMatchObject({ cause: 'tombstones' });
});

test('M1: the next leader adds a missing reset, also if all producers have expired', () => {
  const stored = { endOffset: 10, sourceEndOffset: 10, abortedTransactions: 1, isSealed: false };
  const facts = { stored, sourceEndOffset: -1, producers: [], hadProducers: true, mayLackBatches: false };

  expect(decideSealing({ ...facts, endOffset: 11, highWatermark: 11 })).toEqual({
    kind: 'abort',
    producers: [producerReset],
  });
  expect(decideSealing({ ...facts, endOffset: 12, highWatermark: 11 })).toEqual({ kind: 'wait' });
  expect(decideSealing({ ...facts, endOffset: 12, highWatermark: 12 })).toEqual({
    kind: 'report',
    end: { ...stored, isSealed: true },
  });
});

test('FAULT-905 a leader without producers seals with a marker if another replica may have more batches', () => {
  const empty = { endOffset: 0, highWatermark: 0, sourceEndOffset: -1, producers: [], hadProducers: false };
  const end = { endOffset: 0, sourceEndOffset: -1, abortedTransactions: 0, isSealed: false };

  expect(decideSealing({ ...empty, stored: undefined, mayLackBatches: false })).toMatchObject({
    end: { isSealed: true },
  });
  expect(decideSealing({ ...empty, stored: undefined, mayLackBatches: true })).toEqual({ kind: 'report', end });
  expect(decideSealing({ ...empty, stored: end, mayLackBatches: true })).toEqual({
    kind: 'abort',
    producers: [producerReset],
  });
});

test('the lag is the age of the last reached end, and grows while the source is silent', () => {
  const lag = new Lag(0);
  lag.noteSourceEnd(100, 1000);
  lag.noteSourceEnd(200, 5000);

  expect([lag.records(150), lag.ms(150, 6000), lag.ms(200, 6000), lag.ms(200, 65_000)]).toEqual([50, 5000, 0, 60_000]);
});

test('a broker lends the rate that it leaves, and borrows for one window while it pays for a large batch', () => {
  const rate = new RateLimit(0);
  rate.share = 1000;
  rate.noteReceived(200, 500);
  expect([rate.tick(1000), rate.spare]).toEqual([false, 800]);

  rate.noteReceived(5000, 1500);
  expect([rate.tick(2000), rate.spare]).toEqual([true, 0]);
  rate.borrow([800, 0]);

  expect(rate.requestBytesMax).toBe(1400 / 4);
  expect([rate.tick(3000), rate.requestBytesMax]).toEqual([true, 1000 / 4]);
});
