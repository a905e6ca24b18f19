/**
 * A power loss never leaves a gap in the offsets: the remaining records start at the log start offset and are complete.
 * FAULT-62, FAULT-67.
 */
import type { Offset } from '@ottla/base';
import { enumerateCrashes, VirtualDisk } from '@ottla/testing';
import { expect, it } from 'vitest';
import type { LogSettings } from '../src/index.ts';
import { batch, Rig, readAll } from './rig.ts';

async function recorded(settings: Partial<LogSettings>): Promise<Rig> {
  const rig = new Rig(new VirtualDisk({ record: true }), settings);
  await rig.run(rig.disk.makeDirectory('/data'));
  await rig.run(rig.disk.syncDirectory('/'));
  return rig;
}

/** Recovers after a power loss at every step from a given one on, and expects consecutive offsets up to the end. */
async function expectNoHole(rig: Rig, from = 0): Promise<void> {
  for (const point of enumerateCrashes(rig.disk, { unitsMax: 3, samples: 2, seed: 7, at: (at) => at >= from })) {
    const next = Object.assign(rig.after(point.disk()), { time: rig.time });
    const log = await next.log();
    const offsets = (await readAll(next, log)).map(({ offset }) => offset);
    expect(offsets, point.description).toEqual(Array.from({ length: log.endOffset }, (_, at) => at));
  }
}

it('a compacted log with policy os loses at most records at its end', async () => {
  const rig = await recorded({ flushPolicy: 'os', segmentBytes: 200, compacted: true, retentionMs: -1 });
  const log = await rig.log();
  for (let at = 0; at < 4; at += 1) {
    rig.append(log, batch({ values: ['x'.repeat(50)] }));
    if (at % 2 === 1) await rig.time.advance(1);
  }

  await expectNoHole(rig);
});

it('a truncation over several segments keeps all records below some offset', async () => {
  const rig = await recorded({ segmentBytes: 150 });
  const log = await rig.log();
  for (let at = 0; at < 5; at += 1) await rig.store(log, batch({ values: ['x'.repeat(50)] }));
  await rig.time.advance(10);
  const from = rig.disk.boundary;

  await rig.run(log.truncateTo(1 as Offset));

  await expectNoHole(rig, from);
});

it.each([
  ['group', 3],
  ['group', 4],
  ['os', 3],
  ['os', 4],
] as const)(
  'a deletion that a power loss has undone in part is no damage (%s, before %i)',
  async (flushPolicy, start) => {
    const rig = await recorded({ flushPolicy, segmentBytes: 150 });
    const log = await rig.log();
    for (let at = 0; at < 4; at += 1) await rig.store(log, batch({ values: ['x'.repeat(50)] }));
    await rig.time.advance(10_000);
    await rig.run(log.deleteRecordsBefore(start as Offset));
    const from = rig.disk.boundary;

    for (const point of enumerateCrashes(rig.disk, { unitsMax: 3, samples: 30, seed: 7, at: (at) => at >= from })) {
      const next = Object.assign(rig.after(point.disk()), { time: rig.time });
      const recovered = await next.log();
      const offsets = (await readAll(next, recovered)).map(({ offset }) => offset);
      expect([offsets, recovered.endOffset], point.description).toEqual([[0, 1, 2, 3].slice(start), 4]);
      expect(next.events.filter(({ event }) => /missing|damage|lost/.test(event))).toEqual([]);
    }
  },
);
