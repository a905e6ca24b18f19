/**
 * The state of a log beside its batches is restored correctly after a restart or a roll-back, or the log is offline. If
 * producer states were lost, duplicates would be stored. FAULT-68, FAULT-74, FAULT-77, FAULT-93, FAULT-910, FAULT-918.
 */
import type { Offset } from '@ottla/base';
import { describe, expect, it } from 'vitest';
import { batch, directory, partition, Rig, readAll, topicId } from './rig.ts';

const isLog = (path: string): boolean => path.endsWith('.log');
const numbered = (sequence: number): Uint8Array => batch({ values: ['a'], producer: { id: 1, epoch: 0, sequence } });
const first = (): Uint8Array => numbered(0);

/** The segments begin at 0, 1 and 3, and the snapshots are at 2 and 5. So the states at the high watermark, 4, need the batch at 2. */
async function withoutSnapshotAtFour() {
  const rig = new Rig(undefined, { segmentMs: 1000 });
  const log = await rig.log();
  for (const [sequence, pauseMs] of [2000, 10, 2000].entries()) {
    await rig.store(log, numbered(sequence));
    await rig.time.advance(pauseMs);
  }
  rig.append(log, batch({ values: ['of nobody'] }));
  await rig.store(log, numbered(3));
  await rig.time.advance(10);
  log.noteHighWatermark(4 as Offset);
  return { rig, log };
}

describe('producer states', () => {
  it('are restored after a restart with any single read error, or the log remains offline (FAULT-68, FAULT-74)', async () => {
    for (let nth = 1; nth < 8; nth += 1) {
      const rig = new Rig();
      await rig.store(await rig.log(), first());
      const again = rig.after(rig.disk.killProcess());
      again.disk.faults.add({ operation: 'read', nth, effect: { kind: 'error', code: 'io' }, on: isLog });

      const manager = await again.open();

      const log = manager.get(topicId, partition);
      if (log === undefined) expect(manager.offline, `read ${nth}`).toHaveLength(1);
      else expect(again.append(log, first()), `read ${nth}`).toMatchObject({ kind: 'duplicate', startOffset: 0 });
    }
  });

  it('are restored after a full volume with any single read error, or the log refuses appends (FAULT-69, FAULT-74)', async () => {
    for (let nth = 1; nth < 6; nth += 1) {
      const rig = new Rig();
      const { manager, log } = await rig.withManager();
      await rig.store(log, first());
      rig.disk.faults.add({ operation: 'write', effect: { kind: 'error', code: 'noSpace' }, on: isLog });
      rig.disk.faults.add({ operation: 'read', nth, effect: { kind: 'error', code: 'io' }, on: isLog });
      rig.append(log, batch({ values: ['b'] }));
      await rig.time.advance(10);
      await rig.run(manager.upkeep());

      expect(rig.append(log, first()).kind, `read ${nth}`).toMatch(/duplicate|refused/);
    }
  });

  it('lack a batch that a failed write has dropped, also if records are deleted before the restart (FAULT-910)', async () => {
    const rig = new Rig(undefined, { segmentMs: 1000 });
    const log = await rig.log();
    const effect = { kind: 'error', code: 'io' } as const;
    await rig.store(log, numbered(0));
    await rig.time.advance(2000);
    // The new segment gets no checkpoint, so the deletion of the old one needs one.
    rig.disk.faults.add({ operation: 'write', effect, on: (path) => path.includes('leader-epochs'), times: 1 });
    await rig.store(log, numbered(1));
    await rig.time.advance(10);
    rig.disk.faults.add({ operation: 'write', effect, on: isLog, times: 1 });
    rig.append(log, numbered(2));
    await rig.time.runUntil(() => log.state === 'failed', 1000);

    const refusal = await rig.run(log.deleteRecordsBefore(1 as Offset).catch((error: unknown) => error));

    const again = rig.after(rig.disk.killProcess());
    expect(again.append(await again.log(), numbered(2))).toMatchObject({ kind: 'appended', startOffset: 2 });
    expect(refusal).toMatchObject({ code: 'io' });
  });

  const orders = ['truncate, delete, restart', 'delete, truncate', 'delete, restart, truncate'];
  it.each(orders)('include the batches of a deleted segment after: %s (FAULT-918)', async (order) => {
    let { rig, log } = await withoutSnapshotAtFour();

    for (const step of order.split(', ')) {
      if (step === 'truncate') await rig.run(log.truncateTo(4 as Offset));
      else if (step === 'delete') await rig.run(log.deleteRecordsBefore(3 as Offset));
      else {
        rig = rig.after(rig.disk.killProcess());
        log = await rig.log();
      }
    }

    expect(rig.append(log, numbered(2))).toMatchObject({ kind: 'duplicate', startOffset: 2 });
    expect(rig.append(log, numbered(3))).toMatchObject({ kind: 'appended', startOffset: 4 });
  });

  it('include them also if a standby has deleted beyond its point, and made further checkpoints', async () => {
    const { rig, log } = await withoutSnapshotAtFour();
    log.configure({ ...rig.settings, pointEnds: [2] });
    await rig.run(log.deleteRecordsBefore(3 as Offset));
    for (let count = 0; count < 3; count += 1) {
      await rig.time.advance(2000);
      await rig.store(log, batch({ values: ['of nobody'] }));
    }
    await rig.time.advance(10);

    await rig.run(log.truncateTo(4 as Offset));

    expect(rig.append(log, numbered(2))).toMatchObject({ kind: 'duplicate', startOffset: 2 });
  });

  it.each([
    ['read', 'io', '.log'],
    ['write', 'noSpace', '.snapshot.tmp'],
  ] as const)('hold back no deletion if each %s for their snapshot fails', async (operation, code, suffix) => {
    const { rig, log } = await withoutSnapshotAtFour();
    rig.disk.faults.add({
      operation,
      effect: { kind: 'error', code },
      on: (path) => path.endsWith(suffix),
      times: Infinity,
    });

    await rig.run(log.deleteRecordsBefore(3 as Offset));

    expect(log.startOffset).toBe(3);
    expect((await rig.run(rig.disk.list(directory))).filter(({ name }) => name.endsWith('.tmp'))).toEqual([]);
  });

  it('accept any sequence number after all of them have expired, also after a restart (FAULT-93)', async () => {
    const rig = new Rig(undefined, { producerIdExpirationMs: 1000 });
    const { manager, log } = await rig.withManager();
    await rig.store(log, first());
    await rig.time.advance(5000);
    await rig.run(manager.upkeep());
    await rig.store(log, batch({ values: ['of nobody'] }));
    expect(log.producers.describe()).toEqual([]);
    await rig.run(manager.close());

    const again = rig.after(rig.disk.killProcess());
    const next = batch({ values: ['b'], producer: { id: 1, epoch: 0, sequence: 1 } });
    expect(again.append(await again.log(), next)).toMatchObject({ kind: 'appended' });
  });
});

it('the deletion of a lost segment does not delete the next one (FAULT-77)', async () => {
  const rig = new Rig(undefined, { segmentMs: 1000, fileDeleteDelayMs: 0 });
  const { manager, log } = await rig.withManager();
  await rig.store(log, batch({ values: ['a'] }));
  await rig.run(manager.close());
  // The next append starts a segment, and the process is killed before a checkpoint includes it.
  const second = rig.after(rig.disk.killProcess());
  await second.time.advance(3000);
  const secondLog = await second.log();
  second.disk.rename = () => Promise.reject(new Error('killed here'));
  await second.store(secondLog, batch({ values: ['b'] }));

  const third = rig.after(second.disk.killProcess());
  await third.disk.remove(`${directory}/00000000000000000000.log`);
  const opened = await third.withManager();
  await third.run(opened.log.deleteRecordsBefore(1 as Offset));
  await third.run(opened.manager.upkeep());
  await third.run(opened.manager.close());

  const last = rig.after(third.disk.killProcess());
  expect(await readAll(last, await last.log())).toEqual([{ offset: 1, value: 'b' }]);
});
