/** Each way to delete records frees space on a volume that is short of it, also if the log has a single segment. */
import type { Offset } from '@ottla/base';
import { enumerateCrashes, VirtualDisk } from '@ottla/testing';
import { expect, it } from 'vitest';
import { endTransaction } from './compacted.ts';
import { batch, Rig, readAll } from './rig.ts';

const hourMs = 3_600_000;

/** 40 records of 10 KB, an hour apart. Those from offset 28 to 32 are aborted, and offset 33 is their marker. */
async function oneSegment(volumeState = { isShort: true, freeBytes: 200_000 }) {
  const rig = new Rig(new VirtualDisk({ record: true }), { retentionMs: -1 });
  await rig.run(rig.disk.makeDirectory('/data'));
  await rig.run(rig.disk.syncDirectory('/'));
  const makeRoom = (): Promise<void> => {
    rig.disk.capacityBytes = rig.disk.usedBytes + 20_000;
    return Promise.resolve();
  };
  const { manager, log } = await rig.withManager({ volume: { ...volumeState, makeRoom } });
  for (let offset = 0; offset < 40; offset += 1) {
    const isAborted = offset >= 28 && offset < 33;
    const transaction = isAborted ? { transactional: true, producer: { id: 1, epoch: 0, sequence: offset - 28 } } : {};
    const records = batch({ values: ['x'.repeat(10_000)], timestampMs: rig.nowMs, ...transaction });
    await rig.store(log, offset === 33 ? endTransaction(1, 'abort') : records, { origin: 'coordinator' });
    rig.time.jumpWall(hourMs);
  }
  log.noteHighWatermark(40 as Offset);
  return { rig, manager, log };
}

it.each([
  ['age', { retentionMs: 10.5 * hourMs }],
  ['size', { retentionBytes: 90_000 }],
])('retention by %s frees the older part of the active segment', async (_, limit) => {
  const { rig, log } = await oneSegment();

  log.configure({ ...rig.settings, ...limit });
  await rig.time.advance(5000);

  expect([log.startOffset, log.endOffset]).toEqual([30, 40]);
  expect(rig.disk.usedBytes).toBeLessThan(100_000);
  expect(await rig.store(log, batch())).toMatchObject({ startOffset: 40 });
});

it('an import with old timestamps stays when the earlier records of its segment expire', async () => {
  const { rig, log } = await oneSegment();
  for (let count = 0; count < 8; count += 1)
    await rig.store(log, batch({ values: ['x'.repeat(10_000)], timestampMs: 1000 }));
  log.noteHighWatermark(48 as Offset);

  log.configure({ ...rig.settings, retentionMs: hourMs / 2 });
  await rig.time.advance(5000);

  expect(log.startOffset).toBeGreaterThan(30);
  expect(log.startOffset).toBeLessThanOrEqual(40);
});

it('with enough space, a segment goes only as a whole', async () => {
  const { rig, log } = await oneSegment({ isShort: false, freeBytes: 1e9 });

  log.configure({ ...rig.settings, retentionBytes: 90_000 });
  await rig.run(log.deleteRecordsBefore(20 as Offset));
  await rig.time.advance(5000);

  expect(log.startOffset).toBe(20);
  expect(rig.disk.usedBytes).toBeGreaterThan(390_000);
});

it('a power loss at any step of the copy keeps the remaining records and their aborted transaction', async () => {
  const { rig, log } = await oneSegment();
  await rig.run(log.deleteRecordsBefore(30 as Offset));
  const records = await readAll(rig, log);
  const first = rig.disk.boundary;

  await rig.time.advance(5000);

  expect(rig.disk.usedBytes).toBeLessThan(100_000);
  const at = (boundary: number): boolean => boundary >= first;
  for (const point of enumerateCrashes(rig.disk, { at, unitsMax: 2, samples: 1, seed: 7 })) {
    const next = rig.after(point.disk());
    const recovered = await next.log();
    expect(await readAll(next, recovered)).toEqual(records);
    expect(await next.run(recovered.abortedTransactions(30 as Offset, 40 as Offset))).toMatchObject([
      { markerOffset: 33 },
    ]);
  }
});

it('knows the producers of the freed part after a truncation (FAULT-918)', async () => {
  const { rig, log } = await oneSegment();
  const numbered = (): Uint8Array => batch({ values: ['a'], producer: { id: 2, epoch: 0, sequence: 0 } });
  await rig.store(log, numbered());
  await rig.store(log, batch());
  log.noteHighWatermark(42 as Offset);
  log.configure({ ...rig.settings, segmentMs: 1000 });
  rig.time.jumpWall(hourMs);
  // This begins a segment, so the only snapshot of the producers is at 43.
  await rig.store(log, batch());
  await rig.run(log.deleteRecordsBefore(41 as Offset));
  await rig.time.advance(5000);

  await rig.run(log.truncateTo(42 as Offset));

  expect(rig.disk.usedBytes).toBeLessThan(100_000);
  expect(rig.append(log, numbered())).toMatchObject({ kind: 'duplicate', startOffset: 40 });
});

it('names the deleted bytes if the rest of their segment has no room', async () => {
  const { rig, log } = await oneSegment();

  await rig.run(log.deleteRecordsBefore(10 as Offset));
  await rig.time.advance(5000);

  expect(log.unfreed).toEqual({ bytes: expect.closeTo(100_000, -4) as number, endOffset: 40 });
});

it('deletes the active segment on a volume without a free byte, although that needs a checkpoint', async () => {
  const { rig, log } = await oneSegment({ isShort: true, freeBytes: 0 });
  rig.disk.capacityBytes = rig.disk.usedBytes;

  log.configure({ ...rig.settings, retentionMs: 1000 });
  await rig.time.advance(5000);

  expect(log.startOffset).toBe(40);
  expect(rig.disk.usedBytes).toBeLessThan(10_000);
});
