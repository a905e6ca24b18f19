/** Scrubbing finds damage that nobody reads, within its rate. */
import type { Offset } from '@ottla/base';
import { createSeededRandomness } from '@ottla/testing';
import { assert, expect, test } from 'vitest';
import { DiskPartitionLog } from '../src/disk-partition-log.ts';
import { batch, directory, Rig } from './rig.ts';

const mebibyte = 1024 * 1024;
const intervalMs = 60_000;

/** A log with three closed segments of 3 MiB. */
async function scrubbed(bytesPerSecond = mebibyte, isAllowed = () => true) {
  const rig = new Rig(undefined, { segmentBytes: 3 * mebibyte + 10_000 });
  await rig.disk.makeDirectory('/data');
  const { manager, log } = await rig.withManager({
    scrub: { bytesPerSecond, isAllowed, intervalMs, randomness: createSeededRandomness(1) },
  });
  for (let count = 0; count < 19; count += 1) await rig.store(log, batch({ values: ['x'.repeat(mebibyte / 2)] }));
  log.noteHighWatermark(log.endOffset);
  const segments = (await rig.disk.list(directory)).map(({ name }) => name).filter((name) => name.endsWith('.log'));
  return { rig, manager, log, segments: segments.sort() };
}

test.each([0, 1, 2])(
  'a flipped bit in closed segment %i is found without a reader, and no file changes',
  async (at) => {
    const { rig, log, segments } = await scrubbed();
    const file = segments[at] ?? '';
    rig.disk.flipBit(`${directory}/${file}`, 2.5 * mebibyte + 1000);
    const { sizeBytes } = log;

    await rig.time.advance(intervalMs + 15_000);

    expect(log.damage).toMatchObject({ file, endOffset: 6 * (at + 1) });
    expect([log.sizeBytes, (await rig.disk.readFile(`${directory}/${file}`)).length > 3 * mebibyte]).toEqual([
      sizeBytes,
      true,
    ]);
  },
);

test('it reads no faster than its rate, and not at all with a rate of 0', async () => {
  const found = async (bytesPerSecond: number, afterMs: number): Promise<boolean> => {
    const { rig, log, segments } = await scrubbed(bytesPerSecond);
    for (const file of segments.slice(0, 3)) rig.disk.flipBit(`${directory}/${file}`, 2.5 * mebibyte + 1000);
    await rig.time.advance(intervalMs + afterMs - rig.time.elapsedMs);
    return log.damage !== undefined;
  };

  // The damage is read twice, after 2.5 MiB each time.
  expect([await found(mebibyte, 4500), await found(mebibyte, 6500), await found(0, 60_000)]).toEqual([
    false,
    true,
    false,
  ]);
});

test('it waits until a damaged replica could be copied again', async () => {
  let isAllowed = false;
  const { rig, log, segments } = await scrubbed(mebibyte, () => isAllowed);
  rig.disk.flipBit(`${directory}/${segments[0]}`, 100);

  await rig.time.advance(3 * intervalMs);
  const before = log.damage;
  isAllowed = true;
  await rig.time.advance(2 * intervalMs);

  expect([before, log.damage?.file]).toEqual([undefined, segments[0]]);
});

test('a later pass finds later damage, but one failed read is none', async () => {
  const { rig, log, segments } = await scrubbed();
  rig.disk.faults.add({
    operation: 'read',
    effect: { kind: 'error', code: 'io' },
    on: (path) => path.endsWith('.log'),
  });
  await rig.time.advance(intervalMs + 30_000);
  const first = log.damage;

  await rig.disk.remove(`${directory}/${segments[1]}`);
  rig.disk.flipBit(`${directory}/${segments[0]}`, 100);
  await rig.time.advance(intervalMs);

  expect([first, log.damage === undefined]).toEqual([undefined, false]);
});

test('segments that are deleted during their check are no damage, and the manager closes during a pass', async () => {
  const { rig, manager, log } = await scrubbed();
  await rig.time.advance(intervalMs + 1500 - rig.time.elapsedMs);

  await rig.run(log.deleteRecordsBefore(12 as Offset));
  await rig.time.advance(2000);
  await rig.run(manager.close());
  await rig.time.advance(2 * intervalMs);

  expect(rig.events.filter(({ event }) => /damage|scrub/.test(event))).toEqual([]);
});

test('a flipped bit in the active segment is found, and appends during its check are no damage', async () => {
  const { rig, log, segments } = await scrubbed();
  for (let count = 0; count < 4; count += 1) await rig.store(log, batch({ values: ['x'.repeat(mebibyte / 2)] }));
  while (rig.time.elapsedMs < intervalMs + 30_000) {
    await rig.store(log, batch({ values: ['x'] }));
    await rig.time.advance(500);
  }
  const before = log.damage;

  rig.disk.flipBit(`${directory}/${segments[3]}`, 1000);
  await rig.time.advance(intervalMs);

  expect([before, log.damage]).toMatchObject([undefined, { file: segments[3] }]);
});

test('a pass leaves open only the files that readers had opened', async () => {
  const { rig, log } = await scrubbed();
  assert(log instanceof DiskPartitionLog);
  const { filePool } = log.core.shared;
  await rig.run(filePool.closeIdle());
  await rig.run(filePool.use(`${directory}/00000000000000000000.log`, () => Promise.resolve()));

  await rig.time.advance(intervalMs + 30_000);

  expect(filePool.openCount).toBe(1);
});
