/** The records that compaction removes and keeps, and how it continues after errors. FAULT-69, FAULT-75, FAULT-76. */
import type { Offset, PartitionIndex } from '@ottla/base';
import { createRecordingMetrics } from '@ottla/testing';
import { describe, expect, it } from 'vitest';
import { COMPACTION_RETRY_MS } from '../src/index.ts';
import {
  CommittedReader,
  committedRecords,
  compact,
  compactedSettings,
  endTransaction,
  keyedBatch,
  latestValues,
  storeAll,
} from './compacted.ts';
import { directory, Rig, topicId } from './rig.ts';

const last = keyedBatch({ records: [['end', 'x']] });

function seen(
  records: readonly { readonly offset: number; readonly key: string | null; readonly value: string | null }[],
): string[] {
  return records.map(({ offset, key, value }) => `${offset} ${key}=${value}`);
}

describe('compaction', () => {
  it('keeps the last record of each key at its offset', async () => {
    const rig = new Rig(undefined, compactedSettings);
    const { manager, log } = await rig.withManager();
    await storeAll(rig, log, [
      keyedBatch({
        records: [
          ['a', '1'],
          ['b', '1'],
        ],
        timestampMs: 7,
      }),
      keyedBatch({
        records: [
          ['a', '2'],
          ['c', '1'],
          ['a', '3'],
        ],
        codec: 1,
        timestampMs: 8,
      }),
      keyedBatch({ records: [['c', '2']], timestampMs: 9 }),
      last,
    ]);
    const end = log.endOffset;

    await compact(rig, manager, log);

    const records = await committedRecords(rig, log);
    expect(seen(records)).toEqual(['1 b=1', '4 a=3', '5 c=2', '6 end=x']);
    expect(records.map(({ timestampMs }) => timestampMs)).toEqual([7, 8, 9, 5]);
    expect(log.endOffset).toBe(end);
  });

  it('reports the bytes that it has removed, also if the log grows meanwhile', async () => {
    const rig = new Rig(undefined, compactedSettings);
    const { manager, log } = await rig.withManager();
    await storeAll(rig, log, [...['1', '2', '3'].map((value) => keyedBatch({ records: [['a', value]] })), last]);
    const before = log.describe().sizeBytes;
    const added = keyedBatch({ records: [['b', '1']] });
    log.noteHighWatermark(log.endOffset);
    await rig.run(manager.upkeep());

    const compacting = manager.compact();
    await storeAll(rig, log, [added]);
    await rig.run(compacting);

    const removedBytes = before + added.length - log.describe().sizeBytes;
    expect(removedBytes).toBeGreaterThan(0);
    const runs = rig.events.filter(({ event }) => event === 'log.compacted');
    expect(runs.reduce((sum, { fields }) => sum + Number(fields['removedBytes']), 0)).toBe(removedBytes);
  });

  it('uses no commit marker from after the point of a standby, which a promotion removes', async () => {
    const rig = new Rig(undefined, { ...compactedSettings, pointEnds: [4] });
    const { manager, log } = await rig.withManager();
    const open = keyedBatch({ records: [['k', 'open']], producer: { id: 1, sequence: 0 }, transactional: true });
    await storeAll(rig, log, [keyedBatch({ records: [['k', 'committed']] }), open, last, last]);
    await compact(rig, manager, log);
    await storeAll(rig, log, [endTransaction(1, 'commit'), last]);
    await rig.time.advance(COMPACTION_RETRY_MS);
    await compact(rig, manager, log);

    await rig.run(log.truncateTo(4 as Offset));
    await storeAll(rig, log, [endTransaction(1, 'abort')]);

    expect(latestValues(await committedRecords(rig, log)).get('k')).toBe('committed');
  });

  it('removes a tombstone after delete.retention.ms, and not before', async () => {
    const rig = new Rig(undefined, compactedSettings);
    const { manager, log } = await rig.withManager();
    await storeAll(rig, log, [
      keyedBatch({
        records: [
          ['a', '1'],
          ['b', '1'],
        ],
      }),
      keyedBatch({
        records: [
          ['a', null],
          ['b', '2'],
        ],
        timestampMs: 77,
      }),
      last,
    ]);
    await compact(rig, manager, log);
    const withTombstone = await committedRecords(rig, log);
    await storeAll(rig, log, [last]);
    await compact(rig, manager, log);
    const stillThere = await committedRecords(rig, log);
    await rig.run(new Promise<void>((resolve) => void rig.time.timers.after(1000, resolve)));
    await storeAll(rig, log, [last]);
    await compact(rig, manager, log);

    expect(seen(withTombstone)).toEqual(['2 a=null', '3 b=2', '4 end=x']);
    expect(withTombstone[0]?.timestampMs).toBe(77);
    expect(seen(stillThere)).toEqual(['2 a=null', '3 b=2', '4 end=x', '5 end=x']);
    expect(seen(await committedRecords(rig, log))).not.toContain('2 a=null');
    expect(log.removedTombstonesEnd).toBe(3);
    expect((await rig.after(rig.disk.killProcess()).log()).removedTombstonesEnd).toBe(3);
  });

  it('never makes an aborted record visible, and keeps the committed ones', async () => {
    const rig = new Rig(undefined, { ...compactedSettings, deleteRetentionMs: 0 });
    const { manager, log } = await rig.withManager();
    await storeAll(rig, log, [
      keyedBatch({
        records: [
          ['a', 'old'],
          ['b', 'old'],
        ],
      }),
      keyedBatch({ records: [['a', 'aborted']], transactional: true, producer: { id: 1, sequence: 0 } }),
      keyedBatch({ records: [['b', 'committed']], transactional: true, producer: { id: 2, sequence: 0 } }),
      keyedBatch({ records: [['a', 'aborted too']], transactional: true, producer: { id: 1, sequence: 1 } }),
      endTransaction(1, 'abort'),
      endTransaction(2, 'commit'),
      last,
    ]);
    const expected = new Map([
      ['a', 'old'],
      ['b', 'committed'],
    ]);
    for (let run = 0; run < 5; run += 1) {
      await compact(rig, manager, log);
      const records = await committedRecords(rig, log);
      for (const [key, value] of expected)
        expect(
          records.filter((one) => one.key === key).map((one) => one.value),
          `run ${run}`,
        ).toEqual([value]);
      await storeAll(rig, log, [last]);
    }
    expect(log.firstUnstableOffset).toBeUndefined();
  });

  it('removes records without a key, and counts them', async () => {
    const rig = new Rig(undefined, compactedSettings);
    const metrics = createRecordingMetrics();
    const { manager, log } = await rig.withManager({ metrics });
    await storeAll(rig, log, [
      keyedBatch({
        records: [
          [null, 'x'],
          ['a', '1'],
          [null, 'y'],
        ],
      }),
      last,
    ]);

    await compact(rig, manager, log);

    expect(seen(await committedRecords(rig, log))).toEqual(['1 a=1', '3 end=x']);
    expect(metrics.value('ottla_log_compaction_keyless_records_total')).toBe(2);
  });

  it('closes the active segment after max.compaction.lag.ms', async () => {
    const rig = new Rig(undefined, { ...compactedSettings, segmentMs: 100_000, segmentBytes: 10_000 });
    const { manager, log } = await rig.withManager();
    await storeAll(rig, log, [keyedBatch({ records: [['a', '1']] }), keyedBatch({ records: [['a', '2']] })]);
    await compact(rig, manager, log);
    const before = await committedRecords(rig, log);

    log.configure({ ...rig.settings, maxCompactionLagMs: 50 });
    await rig.time.advance(60);
    for (let run = 0; run < 2; run += 1) await compact(rig, manager, log);

    expect(seen(before)).toEqual(['0 a=1', '1 a=2']);
    expect(seen(await committedRecords(rig, log))).toEqual(['1 a=2']);
  });

  it('waits for min.compaction.lag.ms and min.cleanable.dirty.ratio', async () => {
    const rig = new Rig(undefined, { ...compactedSettings, minCompactionLagMs: 1000 });
    const { manager, log } = await rig.withManager();
    const now = rig.nowMs;
    await storeAll(rig, log, [
      keyedBatch({ records: [['a', '1']], timestampMs: now }),
      keyedBatch({ records: [['a', '2']], timestampMs: now }),
      last,
    ]);
    const values = async (): Promise<string[]> => seen(await committedRecords(rig, log));
    await compact(rig, manager, log);
    expect(await values()).toHaveLength(3);

    log.configure({ ...rig.settings, minCompactionLagMs: 0, minCleanableDirtyRatio: 1 });
    await compact(rig, manager, log);
    expect(await values()).toHaveLength(3);

    log.configure(rig.settings);
    await rig.time.advance(1001);
    await compact(rig, manager, log);
    expect(await values()).toEqual(['1 a=2', '2 end=x']);
  });

  it('is repeated after an error, which does not affect other partitions (FAULT-68, FAULT-69)', async () => {
    const rig = new Rig(undefined, compactedSettings);
    const metrics = createRecordingMetrics();
    const { manager, log } = await rig.withManager({ metrics });
    const other = await rig.run(manager.create(topicId, 1 as PartitionIndex, rig.settings));
    const batches = [keyedBatch({ records: [['a', '1']] }), keyedBatch({ records: [['a', '2']] }), last];
    for (const one of [log, other]) await storeAll(rig, one, batches);
    other.noteHighWatermark(other.endOffset);
    const inFirst = (path: string): boolean => path.startsWith(`${directory}/`) && path.includes('.1.log');
    rig.disk.faults.add({ operation: 'write', effect: { kind: 'error', code: 'noSpace' }, on: inFirst });

    await compact(rig, manager, log);
    const failing = async (): Promise<string | undefined> =>
      (await metrics.scrape()).split('\n').find((line) => line.startsWith('ottla_log_compaction_failing_partitions'));
    expect(await failing()).toMatch(/ 1$/);
    const first = [seen(await committedRecords(rig, log)), seen(await committedRecords(rig, other))];
    await rig.time.advance(COMPACTION_RETRY_MS);
    await compact(rig, manager, log);

    expect(first).toEqual([
      ['0 a=1', '1 a=2', '2 end=x'],
      ['1 a=2', '2 end=x'],
    ]);
    expect(await failing()).toMatch(/ 0$/);
    expect(seen(await committedRecords(rig, log))).toEqual(['1 a=2', '2 end=x']);
    expect(rig.events.filter(({ event }) => event === 'log.compaction_failed')).toHaveLength(1);
  });

  it('does not change a damaged log', async () => {
    const rig = new Rig(undefined, compactedSettings);
    const { manager, log } = await rig.withManager();
    await storeAll(rig, log, [keyedBatch({ records: [['a', '1']] }), keyedBatch({ records: [['a', '2']] }), last]);
    rig.disk.flipBit(`${directory}/00000000000000000000.log`, 66);

    await compact(rig, manager, log);

    expect(rig.events.filter(({ event }) => event === 'log.compaction_failed')).toHaveLength(1);
    expect(log.describe().segmentCount).toBe(3);
    expect(log.damage?.file).toBe('00000000000000000000.log');
  });

  it('keeps the sequence number of a producer, also without a snapshot', async () => {
    const rig = new Rig(undefined, compactedSettings);
    const { manager, log } = await rig.withManager();
    const by = (sequence: number): Uint8Array =>
      keyedBatch({ records: [['a', `${sequence}`]], producer: { id: 7, sequence } });
    await storeAll(rig, log, [by(0), by(1), by(2), keyedBatch({ records: [['a', 'other']] }), last]);
    await compact(rig, manager, log);
    await rig.run(manager.close());
    const after = rig.after(rig.disk.killProcess());
    for (const { name } of await after.disk.list(directory))
      if (/\.(json|snapshot)$/.test(name)) await after.disk.remove(`${directory}/${name}`);

    const reopened = await after.log();

    expect(seen(await committedRecords(after, reopened))).toEqual(['3 a=other', '4 end=x']);
    expect(after.append(reopened, by(2))).toMatchObject({ kind: 'duplicate', startOffset: 2 });
    expect(after.append(reopened, by(4))).toMatchObject({ kind: 'refused' });
    expect(after.append(reopened, by(3))).toMatchObject({ kind: 'appended' });
  });

  it('lets a reader in the middle of a replaced segment continue', async () => {
    const rig = new Rig(undefined, compactedSettings);
    const { manager, log } = await rig.withManager({ tailCacheBytesMax: 0 });
    const batches = Array.from({ length: 20 }, (_, at) => keyedBatch({ records: [[`${at % 10}`, `${at}`]] }));
    await storeAll(rig, log, [...batches, last]);
    const reader = new CommittedReader(0);
    await reader.read(rig, log, 1);

    const reading = log.read({
      startOffset: reader.nextOffset as Offset,
      endOffsetMax: log.endOffset,
      bytesMax: 1000,
      minOneBatch: true,
    });
    await compact(rig, manager, log);
    const outcome = await rig.run(Promise.resolve(reading));
    await reader.read(rig, log);

    expect(outcome.kind).toBe('batches');
    const expected = Array.from({ length: 10 }, (_, at) => [`${at}`, `${at + 10}`]);
    expect([...latestValues(reader.records)].sort()).toEqual([...expected, ['end', 'x']]);
  });

  it('starts again without an error if segments are deleted during the run', async () => {
    for (let deletedAfter = 0; deletedAfter < 60; deletedAfter += 3) {
      const rig = new Rig(undefined, compactedSettings);
      const { manager, log } = await rig.withManager({ tailCacheBytesMax: 0 });
      const batches = Array.from({ length: 8 }, (_, at) => keyedBatch({ records: [[`${at % 4}`, `${at}`]] }));
      await storeAll(rig, log, [...batches, last]);
      log.noteHighWatermark(log.endOffset);
      await rig.run(manager.upkeep());

      const compacting = manager.compact();
      for (let turn = 0; turn < deletedAfter; turn += 1) await Promise.resolve();
      await rig.run(log.deleteRecordsBefore(6 as Offset));
      await rig.run(compacting);

      expect(seen(await committedRecords(rig, log))).toEqual(['6 2=6', '7 3=7', '8 end=x']);
      expect(rig.events.filter(({ event }) => event === 'log.compaction_failed')).toEqual([]);
    }
  });

  it('continues after a restart from the last compacted offset', async () => {
    const rig = new Rig(undefined, compactedSettings);
    const { manager, log } = await rig.withManager();
    await storeAll(rig, log, [keyedBatch({ records: [['a', '1']] }), keyedBatch({ records: [['a', '2']] }), last]);
    await compact(rig, manager, log);
    await rig.run(manager.close());

    const after = rig.after(rig.disk.killProcess());
    const reopened = await after.withManager();
    await compact(after, reopened.manager, reopened.log);

    expect(rig.events.filter(({ event }) => event === 'log.compacted')).toHaveLength(1);
    expect(after.events.filter(({ event }) => event === 'log.compacted')).toHaveLength(0);
  });

  it('uses no record that was appended after a truncation below the high watermark', async () => {
    const rig = new Rig(undefined, compactedSettings);
    const { manager, log } = await rig.withManager();
    await storeAll(rig, log, [keyedBatch({ records: [['a', '1']] }), last, last, last]);
    log.noteHighWatermark(log.endOffset);

    await rig.run(log.truncateTo(1 as Offset));
    await storeAll(rig, log, [keyedBatch({ records: [['a', 'not committed']] }), last]);
    await rig.run(manager.upkeep());
    await rig.run(manager.compact());

    expect(seen(await committedRecords(rig, log))).toEqual(['0 a=1', '1 a=not committed', '2 end=x']);
  });
});
