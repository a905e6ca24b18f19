/**
 * The largest timestamp of a batch is that of its records, for any header of its producer: for lookups, for limits and
 * for retention.
 */
import { ErrorCode, type LeaderEpoch, type Offset } from '@ottla/base';
import { nodeCrc32c } from '@ottla/platform-node';
import {
  batchMaxTimestamp,
  RecordBatchBuilder,
  setBatchBaseOffset,
  setBatchMaxTimestamp,
  storedBatchRules,
  validateBatch,
} from '@ottla/record-batch';
import { describe, expect, it } from 'vitest';
import { partitionFormat } from '../src/checkpoints/side-files.ts';
import { readSideFile, writeSideFile } from '../src/files/side-file.ts';
import { committedRecords, compact, compactedSettings, keyedBatch, storeAll } from './compacted.ts';
import { copyLog } from './replicas.ts';
import { type BatchOptions, batch, compression, directory, Rig, read } from './rig.ts';

const hourMs = 3_600_000;
const dayMs = 24 * hourMs;
const codecs = [0, 1, 2, 3, 4] as const;

/** A batch whose header has `statedMs`. */
function stating(statedMs: number, options: BatchOptions): Uint8Array {
  const bytes = batch(options);
  setBatchMaxTimestamp(bytes, 0, statedMs, nodeCrc32c);
  return bytes;
}

describe('a batch whose header has a wrong largest timestamp', () => {
  it.each(codecs)('is stored with the right one, which a lookup by time finds (codec %d)', async (codec) => {
    const rig = new Rig();
    const log = await rig.log();
    const timeMs = rig.nowMs;
    const options = { values: ['a', 'b', 'c'], timestampsMs: [timeMs, timeMs + 100, timeMs + 200], codec };

    await rig.store(log, stating(-1, options));
    const outcome = await read(rig, log, 0);

    if (outcome.kind !== 'batches') throw new Error(outcome.kind);
    const stored = outcome.chunks[0] ?? new Uint8Array();
    expect(batchMaxTimestamp(stored, 0)).toBe(timeMs + 200);
    expect(validateBatch(stored, 0, stored.length, storedBatchRules(nodeCrc32c))).toBeUndefined();
    expect(await rig.run(log.offsetForTime(timeMs + 150, 3 as Offset))).toMatchObject({ offset: 2 });
    expect(await rig.run(log.offsetOfMaxTimestamp(3 as Offset))).toMatchObject({ offset: 2 });
  });

  it.each(codecs)(
    'is refused if any record is outside the allowed time range of the topic (codec %d)',
    async (codec) => {
      const rig = new Rig(undefined, { messageTimestampBeforeMaxMs: dayMs, messageTimestampAfterMaxMs: hourMs });
      const log = await rig.log();
      const now = rig.nowMs;
      const values = ['a', 'b', 'c'];

      for (const odd of [now - 2 * dayMs, now + 2 * hourMs]) {
        const outcome = rig.append(log, stating(now, { values, timestampsMs: [now, odd, now], codec }));
        expect(outcome).toMatchObject({ kind: 'refused', errorCode: ErrorCode.INVALID_TIMESTAMP });
      }
      expect(rig.append(log, stating(now, { values, timestampsMs: [now, -1, now], codec }))).toMatchObject({
        kind: 'appended',
      });
    },
  );
});

it('unreadable records are refused', async () => {
  const rig = new Rig();
  const log = await rig.log();
  const bytes = batch({ values: ['a', 'b'] });
  // The length of the first record.
  bytes[61] = 126;
  setBatchMaxTimestamp(bytes, 0, rig.nowMs, nodeCrc32c);

  expect(rig.append(log, bytes)).toMatchObject({ kind: 'refused', errorCode: ErrorCode.INVALID_RECORD });
});

describe('retention of a segment with wrong timestamps in its headers', () => {
  const settings = { retentionMs: 7 * dayMs, retentionCheckIntervalMs: 0, segmentBytes: 200 };

  /** An old record, a new one, and a header with the timestamp of the old one. */
  const old = (nowMs: number) =>
    stating(nowMs - 30 * dayMs, { values: ['old', 'new'], timestampsMs: [nowMs - 30 * dayMs, nowMs], codec: 3 });

  it('keeps the batches of an earlier release until their newest record is too old', async () => {
    const rig = new Rig(undefined, settings);
    const { manager, log } = await rig.withManager();
    const bytes = old(rig.nowMs);
    await rig.store(log, bytes, { origin: 'replica', leaderEpoch: 0 as LeaderEpoch });
    log.noteHighWatermark(2 as Offset);

    rig.time.jumpWall(dayMs);
    await rig.run(manager.upkeep());
    expect(log.startOffset).toBe(0);

    rig.time.jumpWall(8 * dayMs);
    await rig.run(manager.upkeep());
    expect(log.startOffset).toBe(2);
  });

  it('deletes the segment by size also if its records cannot be read', async () => {
    const rig = new Rig(undefined, { ...settings, retentionBytes: 0 });
    const { manager, log } = await rig.withManager();
    await rig.store(log, old(rig.nowMs), { origin: 'replica', leaderEpoch: 0 as LeaderEpoch });
    await rig.store(log, batch({ values: ['next'.repeat(20)] }));
    log.noteHighWatermark(3 as Offset);
    rig.time.jumpWall(8 * dayMs);
    rig.disk.faults.add({
      operation: 'read',
      effect: { kind: 'error', code: 'io' },
      on: (path) => path.endsWith('.log'),
    });

    await rig.run(manager.upkeep());

    expect(log.startOffset).toBe(3);
  });

  it('keeps the batches of an earlier release whose partition file does not mark the valid headers', async () => {
    const rig = new Rig(undefined, settings);
    const { manager, log } = await rig.withManager();
    await rig.store(log, old(rig.nowMs), { origin: 'replica', leaderEpoch: 0 as LeaderEpoch });
    await rig.run(manager.close());
    const location = { files: rig.disk, crc32c: nodeCrc32c, directory, path: `${directory}/partition.json` };
    const file = await rig.run(readSideFile(location, partitionFormat));
    if (file.kind !== 'content') throw new Error(file.kind);
    await rig.run(writeSideFile(location, partitionFormat, { ...file.content, recordTimesFrom: undefined }));

    const again = await rig.withManager();
    again.log.noteHighWatermark(2 as Offset);
    rig.time.jumpWall(dayMs);
    await rig.run(again.manager.upkeep());
    expect(again.log.startOffset).toBe(0);

    rig.time.jumpWall(8 * dayMs);
    await rig.run(again.manager.upkeep());
    expect(again.log.startOffset).toBe(2);
  });

  it('keeps them also after compaction has written the segment again', async () => {
    const rig = new Rig(undefined, { ...compactedSettings, ...settings, segmentMs: dayMs, segmentBytes: 400 });
    const { manager, log } = await rig.withManager();
    const { nowMs } = rig;
    const replica = { origin: 'replica', leaderEpoch: 0 as LeaderEpoch } as const;
    const builder = new RecordBatchBuilder({ codec: 0, transactional: false });
    for (const [key, timestampMs] of [['a', nowMs - 30 * dayMs] as const, ['b', nowMs] as const])
      builder.tryAppend({ key: new TextEncoder().encode(key), value: new Uint8Array(1), timestampMs });
    const kept = builder.build(compression, nodeCrc32c);
    setBatchMaxTimestamp(kept, 0, nowMs - 30 * dayMs, nodeCrc32c);
    const removed = keyedBatch({ records: [['c', 'old']], timestampMs: nowMs - 30 * dayMs });
    setBatchBaseOffset(removed, 0, 2 as Offset);
    for (const bytes of [kept, removed]) await rig.store(log, bytes, replica);
    const next = (): Uint8Array => keyedBatch({ records: [['c', 'x'.repeat(300)]], timestampMs: nowMs });
    await storeAll(rig, log, [next(), next(), next()]);

    await compact(rig, manager, log);
    rig.time.jumpWall(dayMs);
    await rig.run(manager.upkeep());

    expect((await committedRecords(rig, log)).map(({ offset }) => offset)).toEqual([0, 1, 4, 5]);
  });

  it('reads no record on a follower and as a leader only those that are left', async () => {
    const rig = new Rig(undefined, { segmentBytes: 2000, indexIntervalBytes: 1, retentionMs: dayMs });
    const leader = new Rig(undefined, { segmentBytes: 2000 });
    const leaderLog = await leader.log();
    for (let at = 0; at < 40; at += 1) await leader.store(leaderLog, batch({ values: ['x'], timestampMs: rig.nowMs }));
    const { manager, log } = await rig.withManager();
    await copyLog({ rig: leader, log: leaderLog }, { rig, log });
    log.noteHighWatermark(log.endOffset);
    await rig.run(manager.upkeep());
    const readBytes = countReads(rig);
    const owner = { topicName: 't', appliesRetention: false, archive: undefined, onStartMoved: () => undefined };
    log.belongTo(owner);
    rig.time.jumpWall(dayMs + 1000);

    await rig.run(manager.upkeep());
    const first = readBytes();
    await rig.run(log.deleteRecordsBefore(20 as Offset));
    owner.appliesRetention = true;
    await rig.run(manager.upkeep());

    expect(first).toBe(0);
    expect(readBytes()).toBeGreaterThan(0);
    expect(readBytes()).toBeLessThan(1000);
  });
});

/** Returns the number of bytes that were read from segments since the call. */
function countReads({ disk }: Rig): () => number {
  let bytes = 0;
  const open = disk.open.bind(disk);
  disk.open = async (path, mode) => {
    const file = await open(path, mode);
    const read = file.read.bind(file);
    file.read = async (target, position) => {
      const got = await read(target, position);
      if (path.endsWith('.log')) bytes += got;
      return got;
    };
    return file;
  };
  return () => bytes;
}
