/** The records that retention deletes, when it does, and those that it never deletes. FAULT-78, FAULT-79. */
import type { LeaderEpoch, Offset } from '@ottla/base';
import { setBatchBaseOffset } from '@ottla/record-batch';
import { VirtualDisk, VirtualTime } from '@ottla/testing';
import { describe, expect, it } from 'vitest';
import type { LogSettings, PartitionLog } from '../src/index.ts';
import { batch, directory, Rig, read, readAll } from './rig.ts';

const hourMs = 3_600_000;

async function withSegments(settings: Partial<LogSettings>, timestampMs?: number) {
  const rig = new Rig(undefined, {
    segmentBytes: 200,
    fileDeleteDelayMs: 5000,
    messageTimestampAfterMaxMs: Number.MAX_SAFE_INTEGER,
    ...settings,
  });
  const { manager, log } = await rig.withManager();
  for (let at = 0; at < 6; at += 1) {
    rig.append(log, batch({ values: [`v${at}`], timestampMs: timestampMs ?? rig.nowMs }));
    await rig.time.advance(10);
  }
  await rig.run(log.sync());
  return { rig, manager, log };
}

describe('retention', () => {
  it('deletes by age, and closes the active segment if all of its records are too old', async () => {
    const { rig, manager, log } = await withSegments({ retentionMs: hourMs });
    log.noteHighWatermark(6 as Offset);
    await rig.run(manager.upkeep());
    expect(log.startOffset).toBe(0);

    rig.time.jumpWall(2 * hourMs);
    await rig.run(manager.upkeep());

    expect([log.startOffset, log.endOffset]).toEqual([6, 6]);
    expect(rig.append(log, batch())).toMatchObject({ startOffset: 6 });
  });

  it('uses the append time for records without a timestamp or with one in the future (FAULT-79)', async () => {
    for (const timestampMs of [4_000_000_000_000, -1]) {
      const { rig, manager, log } = await withSegments({ retentionMs: hourMs }, timestampMs);
      log.noteHighWatermark(6 as Offset);
      await rig.run(manager.upkeep());
      expect(log.startOffset).toBe(0);
      rig.time.jumpWall(2 * hourMs);
      await rig.run(manager.upkeep());
      expect(log.startOffset).toBe(6);
    }
  });

  it.each([
    ['without a restart', 'none'],
    ['across a shutdown', 'shutdown'],
    ['across a crash', 'crash'],
  ])('keeps imported records with old timestamps for the whole retention, %s', async (_, restart) => {
    const retentionMs = 168 * hourMs;
    let { rig, manager, log } = await withSegments({ retentionMs }, 1000);
    const appendedMs = rig.nowMs;
    if (restart === 'shutdown') await rig.run(manager.close());
    if (restart !== 'none') {
      rig = rig.after(rig.disk.killProcess());
      rig.time.jumpWall(appendedMs - rig.nowMs);
      ({ manager, log } = await rig.withManager());
    }
    log.noteHighWatermark(6 as Offset);

    rig.time.jumpWall(retentionMs - 1000);
    await rig.run(manager.upkeep());
    const startBefore = log.startOffset;
    rig.time.jumpWall(2000);
    await rig.run(manager.upkeep());

    expect([startBefore, log.startOffset]).toEqual([0, 6]);
  });

  it('deletes the records of a quiet log although its node is killed each day', async () => {
    let { rig, manager, log } = await withSegments({ retentionMs: 48 * hourMs });
    for (let day = 0; day < 3; day += 1) {
      await rig.time.advance(2 * hourMs);
      await rig.run(manager.upkeep());
      const nextStartMs = rig.nowMs + 22 * hourMs;
      rig = rig.after(rig.disk.killProcess());
      rig.time.jumpWall(nextStartMs - rig.nowMs);
      ({ manager, log } = await rig.withManager());
    }
    log.noteHighWatermark(6 as Offset);

    await rig.run(manager.upkeep());

    expect(log.startOffset).toBe(6);
  });

  it('deletes old records that were appended while the clock was far ahead', async () => {
    const { rig, manager, log } = await withSegments({ retentionMs: hourMs }, 1000);
    log.noteHighWatermark(6 as Offset);

    rig.time.jumpWall(-1000 * hourMs);
    await rig.run(manager.upkeep());

    expect(log.startOffset).toBe(6);
  });

  it('never deletes above the high watermark (FAULT-79)', async () => {
    const { rig, manager, log } = await withSegments({ retentionMs: hourMs, retentionBytes: 0 });
    log.noteHighWatermark(3 as Offset);
    rig.time.jumpWall(2 * hourMs);

    await rig.run(manager.upkeep());

    expect(log.startOffset).toBeLessThanOrEqual(3);
    expect(log.startOffset).toBeGreaterThan(0);
    expect((await readAll(rig, log)).at(-1)).toEqual({ offset: 5, value: 'v5' });
  });

  it('does not report its deleted files as missing at the next start', async () => {
    const { rig, manager, log } = await withSegments({ retentionBytes: 0 });
    log.noteHighWatermark(6 as Offset);
    await rig.run(manager.upkeep());

    const again = rig.after(rig.disk.killProcess());
    const reopened = await again.log();

    expect(reopened.startOffset).toBe(log.startOffset);
    expect(again.events.map(({ event }) => event)).not.toContain('log.segment_short');
  });

  it('deletes by size but never the active segment', async () => {
    const { rig, manager, log } = await withSegments({ retentionBytes: 0 });
    log.noteHighWatermark(6 as Offset);

    await rig.run(manager.upkeep());

    expect(log.startOffset).toBeGreaterThan(0);
    expect(log.startOffset).toBeLessThan(6);
    expect(log.describe().segmentCount).toBe(1);
  });

  it('keeps files under another name for the delay, and deletes them soon after the next start at the latest', async () => {
    const { rig, log } = await withSegments({});
    await rig.run(log.deleteRecordsBefore(4 as Offset));
    const names = async (): Promise<string[]> => (await rig.disk.list(directory)).map(({ name }) => name);
    expect((await names()).filter((name) => name.endsWith('.log.deleted')).length).toBeGreaterThan(0);

    const restarted = rig.after(rig.disk.killProcess());
    await restarted.log();
    await restarted.time.advance(2000);
    Object.assign(rig, { disk: restarted.disk });

    expect((await names()).filter((name) => name.endsWith('.deleted'))).toEqual([]);
  });

  it('deletes them after the delay without a restart', async () => {
    const { rig, log } = await withSegments({});
    await rig.run(log.deleteRecordsBefore(4 as Offset));
    await rig.time.advance(8000);

    expect((await rig.disk.list(directory)).filter(({ name }) => name.endsWith('.deleted'))).toEqual([]);
  });

  it.each([
    ['a deletion', (log: PartitionLog) => log.deleteRecordsBefore(4 as Offset)],
    ['a new start', (log: PartitionLog) => log.startAt(10 as Offset)],
  ])('counts the bytes of %s until their files are removed', async (_, remove) => {
    const { rig, log } = await withSegments({});
    const { sizeBytes } = log;

    await rig.run<unknown>(remove(log));
    const waitingBytes = log.deletedFileBytes;
    await rig.time.advance(8000);

    expect(log.sizeBytes).toBeLessThan(sizeBytes);
    expect([waitingBytes, log.deletedFileBytes]).toEqual([sizeBytes - log.sizeBytes, 0]);
  });

  it('frees space on a full volume, and the log continues', async () => {
    const settings = { segmentBytes: 1_100_000, retentionBytes: 2_500_000, fileDeleteDelayMs: 0 };
    const rig = new Rig(undefined, settings);
    const { manager, log } = await rig.withManager();
    const large = (): Uint8Array => batch({ values: ['x'.repeat(1_000_000)] });
    for (let at = 0; at < 4; at += 1) await rig.store(log, large());
    log.noteHighWatermark(4 as Offset);
    rig.disk.capacityBytes = rig.disk.usedBytes + 100_000;
    rig.append(log, large());
    await rig.time.advance(10);
    const before = log.state;

    for (let run = 0; run < 3; run += 1) await rig.run(manager.upkeep());

    expect([before, log.startOffset, log.state]).toEqual(['noSpace', 1, 'open']);
  });

  it('frees space on a volume without a single free byte (FAULT-69)', async () => {
    const rig = new Rig(undefined, { segmentBytes: 40_000, indexIntervalBytes: 1, fileDeleteDelayMs: 0 });
    const { manager, log } = await rig.withManager();
    for (let at = 0; at < 1000; at += 1) rig.append(log, batch({ values: ['a'], timestampMs: rig.nowMs + at }));
    await rig.run(log.sync());
    log.noteHighWatermark(1000 as Offset);
    await rig.run(manager.upkeep());
    const end = log.endOffset;
    rig.disk.capacityBytes = rig.disk.usedBytes;

    log.configure({ ...rig.settings, retentionBytes: 0 });
    for (let run = 0; run < 3; run += 1) await rig.run(manager.upkeep());
    const free = await rig.disk.freeBytes(directory);
    const reopened = await rig.after(rig.disk.killProcess()).log();

    expect(free).toBeGreaterThan(30_000);
    expect(reopened.startOffset).toBeGreaterThan(0);
    expect([reopened.startOffset, reopened.endOffset]).toEqual([log.startOffset, end]);
  });

  it('keeps the end offset of a log without records, also if the partition file is then damaged', async () => {
    const { rig, manager, log } = await withSegments({ retentionMs: hourMs, fileDeleteDelayMs: 0 });
    log.noteHighWatermark(6 as Offset);
    rig.time.jumpWall(2 * hourMs);
    await rig.run(manager.upkeep());
    await rig.run(manager.upkeep());
    await rig.run(manager.close());
    rig.disk.flipBit(`${directory}/partition.json`, 70);

    const again = await rig.after(rig.disk.killProcess()).log();

    expect([again.startOffset, again.endOffset]).toEqual([6, 6]);
  });

  it('does not delay a shutdown while it reads the timestamps of a segment', async () => {
    const time = new VirtualTime();
    const delayMs = (operation: string, bytes: number): number => (operation === 'read' && bytes > 100_000 ? 1000 : 0);
    const disk = new VirtualDisk({ timing: { timers: time.timers, delayMs } });
    const rig = Object.assign(new Rig(disk, { retentionMs: hourMs }), { time });
    const { manager, log } = await rig.withManager();
    for (let offset = 0; offset < 10; offset += 1) {
      const bytes = batch({ values: ['x'.repeat(900_000)], timestampMs: rig.nowMs - 2 * hourMs });
      setBatchBaseOffset(bytes, 0, offset as Offset);
      await rig.store(log, bytes, { origin: 'replica', leaderEpoch: 0 as LeaderEpoch });
    }
    log.noteHighWatermark(10 as Offset);
    time.jumpWall(hourMs);
    await time.advance(100);
    const upkeep = manager.upkeep();
    await time.advance(1500);
    const startMs = time.clock.monotonicMs();

    await rig.run(Promise.all([manager.close(), upkeep]));

    expect(time.clock.monotonicMs() - startMs).toBeLessThan(3000);
  });
});

describe('DeleteRecords', () => {
  it('hides records immediately, also within a segment, and after a restart (FAULT-78)', async () => {
    const { rig, manager, log } = await withSegments({ segmentBytes: 1 << 20 });
    expect(await rig.run(log.deleteRecordsBefore(4 as Offset))).toBe(4);

    expect(await read(rig, log, 3)).toMatchObject({ kind: 'outOfRange', startOffset: 4, endOffset: 6 });
    expect(await rig.run(log.deleteRecordsBefore(2 as Offset))).toBe(4);
    expect(await rig.run(log.deleteRecordsBefore(100 as Offset))).toBe(6);
    await rig.run(manager.close());
    const again = await rig.log();

    expect([again.startOffset, again.endOffset]).toEqual([6, 6]);
  });
});
