/** The log of a follower: its leader demands truncations and new starts. FAULT-41. */
import type { LeaderEpoch, Offset } from '@ottla/base';
import { enumerateCrashes, VirtualDisk } from '@ottla/testing';
import { describe, expect, it } from 'vitest';
import type { LogListener, PartitionLog } from '../src/index.ts';
import { copyLog } from './replicas.ts';
import { batch, directory, Rig, read, readAll } from './rig.ts';

const ofThree = (first: number): Uint8Array => batch({ values: [`${first}`, `${first + 1}`, `${first + 2}`] });

/** A log of batches with three records each. */
async function stored(rig: Rig, batches: number): Promise<PartitionLog> {
  const log = await rig.log();
  for (let at = 0; at < batches; at += 1) await rig.store(log, ofThree(at * 3));
  return log;
}

async function offsetsOf(rig: Rig, log: PartitionLog): Promise<number[]> {
  return (await readAll(rig, log)).map(({ offset }) => offset);
}

/** Notes all calls of the listener. */
function listened(log: PartitionLog): string[] {
  const calls: string[] = [];
  const listener: LogListener = {
    onDurable: (end) => void calls.push(`durable ${end}`),
    onWritten: (end) => void calls.push(`written ${end}`),
    onRolledBack: (end) => void calls.push(`rolled back ${end}`),
    onFailed: (end) => void calls.push(`failed ${end}`),
  };
  log.listen(listener);
  return calls;
}

describe('a truncation', () => {
  it.each([
    ['inside a batch', 7, 6],
    ['to the start of a batch', 6, 6],
    ['inside the first batch', 2, 0],
    ['of everything', 0, 0],
    ['above the end', 12, 9],
  ])('%s leaves whole batches, also over a restart', async (_, offset, end) => {
    const rig = new Rig(undefined, { segmentBytes: 200 });
    const log = await stored(rig, 3);

    expect(await rig.run(log.truncateTo(offset as Offset))).toBe(end);

    const left = Array.from({ length: end - (end % 3) }, (_, at) => at);
    expect([log.endOffset, log.durableEndOffset, log.writtenEndOffset]).toEqual([end, end, end]);
    expect(await offsetsOf(rig, log)).toEqual(left);
    const again = rig.after(rig.disk.killProcess());
    const reopened = await again.log();
    expect(await offsetsOf(again, reopened)).toEqual(left);
    expect(await again.store(reopened, ofThree(end))).toMatchObject({ kind: 'appended', startOffset: end });
  });

  it('below the start offset empties the log, and deleted records stay deleted', async () => {
    const rig = new Rig(undefined, { segmentBytes: 200 });
    const log = await stored(rig, 3);
    await rig.run(log.deleteRecordsBefore(4 as Offset));

    expect(await rig.run(log.truncateTo(1 as Offset))).toBe(1);

    expect([log.startOffset, log.endOffset]).toEqual([1, 1]);
    const again = rig.after(rig.disk.killProcess());
    const reopened = await again.log();
    expect([reopened.startOffset, reopened.endOffset]).toEqual([1, 1]);
  });

  it('removes the epochs that start at or above the new end, also those without records', async () => {
    const rig = new Rig();
    const log = await rig.log();
    for (const epoch of [1, 2, 3]) await rig.store(log, batch(), { leaderEpoch: epoch as LeaderEpoch });
    log.startEpoch(5 as LeaderEpoch);

    await rig.run(log.truncateTo(log.endOffset));
    const withoutRecord = log.endOffsetForEpoch(5 as LeaderEpoch);
    await rig.run(log.truncateTo(1 as Offset));

    const unknown = { leaderEpoch: -1, endOffset: -1 };
    expect([withoutRecord, log.endOffsetForEpoch(2 as LeaderEpoch)]).toEqual([unknown, unknown]);
    expect(log.lastEpoch).toBe(1);
  });

  it('is reported before all later records, and no removed record is reported as durable (FAULT-41)', async () => {
    const rig = new Rig();
    const log = await stored(rig, 1);
    const calls = listened(log);
    rig.append(log, ofThree(3));
    rig.append(log, ofThree(6));

    const cutting = log.truncateTo(4 as Offset);
    expect(rig.append(log, batch())).toMatchObject({ kind: 'refused', reason: 'busy' });
    await rig.run(cutting);
    await rig.store(log, batch());

    expect(calls).toEqual(['rolled back 3', 'written 4', 'durable 4']);
    expect(log.describe().pendingBytes).toBe(0);
  });

  it('reports pending appends that stay as durable', async () => {
    const rig = new Rig();
    const log = await stored(rig, 1);
    const calls = listened(log);
    rig.append(log, ofThree(3));
    rig.append(log, ofThree(6));

    expect(await rig.run(log.truncateTo(7 as Offset))).toBe(6);

    expect(calls).toEqual(['rolled back 6', 'durable 6']);
  });

  it('during another one ends at the lower offset', async () => {
    const rig = new Rig();
    const log = await stored(rig, 4);
    const calls = listened(log);

    const ends = await rig.run(Promise.all([9, 3, 11].map((offset) => log.truncateTo(offset as Offset))));

    expect(ends).toEqual([9, 3, 3]);
    expect(calls.filter((call) => call.startsWith('durable'))).toEqual([]);
    expect(await rig.store(log, ofThree(3))).toMatchObject({ startOffset: 3 });
  });

  it.each([0, 4])('to %d on a full volume waits for space', async (offset) => {
    const rig = new Rig(undefined, { segmentBytes: 200 });
    const log = await stored(rig, 5);
    await rig.time.advance(10);
    rig.disk.capacityBytes = 0;

    const truncating = log.truncateTo(offset as Offset);
    await rig.time.advance(5000);
    expect(rig.append(log, batch())).toMatchObject({ reason: 'busy' });
    rig.disk.capacityBytes = Number.POSITIVE_INFINITY;

    expect(await rig.run(truncating)).toBe(offset - (offset % 3));
    expect(log.state).toBe('open');
  });

  it.each([
    ['of all records', (log: PartitionLog) => log.startAt(5000 as Offset), 5000],
    ['of some records', (log: PartitionLog) => log.truncateTo(300 as Offset), 300],
  ] as const)(
    '%s needs no free byte, because its files are what fills the volume (FAULT-69)',
    async (_, truncate, end) => {
      const rig = new Rig(undefined, { segmentBytes: 40_000, indexIntervalBytes: 1, fileDeleteDelayMs: 0 });
      const log = await rig.log();
      for (let at = 0; at < 1000; at += 1) rig.append(log, batch({ values: ['a'], timestampMs: rig.nowMs + at }));
      await rig.run(log.sync());
      await rig.time.advance(100);
      rig.disk.capacityBytes = rig.disk.usedBytes;

      const truncated = Promise.resolve(truncate(log)).then(() => log.endOffset);
      await rig.time.advance(5000);

      expect(await Promise.race([truncated, Promise.resolve('waits')])).toBe(end);
      expect(await rig.disk.freeBytes(directory)).toBeGreaterThan(30_000);
      const reopened = await rig.after(rig.disk.killProcess()).log();
      expect(reopened.endOffset).toBe(end);
    },
  );

  it.each([0, 10])('during a read is not taken for damage (%d ms for each step)', async (stepMs) => {
    const plain = new Rig();
    let delayMs = 0;
    const disk = new VirtualDisk({ timing: { timers: plain.time.timers, delayMs: () => delayMs } });
    const rig = Object.assign(plain, { disk });
    const log = await rig.log({ tailCacheBytesMax: 0 });
    for (const first of [0, 3, 6]) await rig.store(log, ofThree(first));

    disk.faults.add({ operation: 'read', effect: { kind: 'slow', delayMs: 100 } });
    const reading = read(rig, log, 0);
    await rig.time.advance(1);
    delayMs = stepMs;
    await rig.run(log.truncateTo(6 as Offset));

    expect(await reading).toMatchObject({ kind: 'batches', nextOffset: 6 });
    expect(rig.events.map(({ event }) => event)).not.toContain('log.damaged');
  });

  it('of a closed log is refused', async () => {
    const rig = new Rig();
    const { manager, log } = await rig.withManager();
    await rig.store(log, ofThree(0));
    await rig.run(manager.close());

    await expect(rig.run(log.truncateTo(0 as Offset))).rejects.toThrow('closed');
    expect(await offsetsOf(rig, await rig.log())).toEqual([0, 1, 2]);
  });
});

describe('a new start', () => {
  it.each([0, 5, 9, 100, 2 ** 31 + 5, 2 ** 40])('at %d continues an empty log there', async (offset) => {
    const rig = new Rig(undefined, { segmentBytes: 200 });
    const producer = { id: 7, epoch: 0, sequence: 0 };
    const log = await stored(rig, 3);
    await rig.store(log, batch({ producer }), { leaderEpoch: 4 as LeaderEpoch });

    await rig.run(log.startAt(offset as Offset));

    expect([log.startOffset, log.endOffset, log.durableEndOffset]).toEqual([offset, offset, offset]);
    expect([log.lastEpoch, log.producers.describe(), log.sizeBytes]).toEqual([-1, [], 0]);
    expect((await read(rig, log, offset + 1)).kind).toBe('outOfRange');
    const leader = new Rig(undefined, { segmentBytes: 200 });
    const copied = await leader.log();
    await leader.run(copied.startAt(offset as Offset));
    for (let at = 0; at < 4; at += 1) await leader.store(copied, ofThree(offset + at * 3));
    await copyLog({ rig: leader, log: copied }, { rig, log });
    expect(await readAll(rig, log)).toEqual(await readAll(leader, copied));
    expect(log.endOffset).toBe(offset + 12);
  });

  it.each([
    ['after a clean shutdown', undefined, true],
    ['after a clean shutdown with checkpoints', 0, true],
    ['after a crash', undefined, false],
  ])('is still there %s, empty and with its first records', async (_, cleanStopLineBytesMax, isClean) => {
    let rig = new Rig(undefined, { segmentBytes: 200 });
    rig.cleanStopLineBytesMax = cleanStopLineBytesMax;
    await stored(rig, 3);
    rig = rig.after(rig.disk.killProcess());
    const first = await rig.withManager();
    await rig.run(first.log.startAt(50 as Offset));
    if (isClean) await rig.run(first.manager.close());
    rig = rig.after(rig.disk.killProcess());
    const second = await rig.withManager();
    expect([second.log.startOffset, second.log.endOffset]).toEqual([50, 50]);
    for (let at = 0; at < 3; at += 1) await rig.store(second.log, ofThree(50 + at * 3));
    if (isClean) await rig.run(second.manager.close());
    rig = rig.after(rig.disk.killProcess());

    expect(await offsetsOf(rig, await rig.log())).toEqual([50, 51, 52, 53, 54, 55, 56, 57, 58]);
  });

  it.each(['killed', 'closed', 'closed with checkpoints'])(
    'inside a batch of the leader takes that batch (%s in between)',
    async (how) => {
      const leader = new Rig();
      const log = await stored(leader, 3);
      await leader.run(log.deleteRecordsBefore(4 as Offset));
      let rig = new Rig();
      if (how === 'closed with checkpoints') rig.cleanStopLineBytesMax = 0;
      const first = await rig.withManager();
      await rig.run(first.log.startAt(log.startOffset));
      if (how !== 'killed') await rig.run(first.manager.close());
      rig = rig.after(rig.disk.killProcess());
      const second = await rig.withManager();

      await copyLog({ rig: leader, log }, { rig, log: second.log });

      expect([second.log.startOffset, second.log.endOffset]).toEqual([4, 9]);
      expect(await offsetsOf(rig, second.log)).toEqual([4, 5, 6, 7, 8]);
      if (how !== 'killed') await rig.run(second.manager.close());
      rig = rig.after(rig.disk.killProcess());
      expect(await offsetsOf(rig, await rig.log())).toEqual([4, 5, 6, 7, 8]);
    },
  );

  it('drops what is still being written', async () => {
    const rig = new Rig();
    const log = await stored(rig, 1);
    const calls = listened(log);
    rig.append(log, ofThree(3));

    await rig.run(log.startAt(2 as Offset));
    await rig.store(log, ofThree(2));

    expect(calls).toEqual(['rolled back 2', 'written 5', 'durable 5']);
    expect(await offsetsOf(rig, log)).toEqual([2, 3, 4]);
  });

  it.each([
    ['above the end', 40],
    ['inside the log', 2],
    ['at the first offset', 0],
  ])('%s leaves the old log or the new one, whenever the power goes', async (_, offset) => {
    const before = new Rig(new VirtualDisk({ record: true }), { segmentBytes: 200 });
    await before.disk.makeDirectory('/data');
    await before.disk.syncDirectory('/');
    before.cleanStopLineBytesMax = 0;
    const first = await before.withManager();
    for (let at = 0; at < 4; at += 1)
      await before.store(first.log, batch({ producer: { id: 7, epoch: 0, sequence: at } }));
    await before.run(first.manager.close());
    const rig = before.after(before.disk.killProcess());
    const log = await rig.log();
    const from = rig.disk.boundary;
    await rig.run(log.startAt(offset as Offset));
    const done = rig.disk.boundary;
    await rig.store(log, ofThree(offset));
    const stored = rig.disk.boundary;

    const seen = new Set<string>();
    for (const point of enumerateCrashes(rig.disk, { unitsMax: 6, samples: 4, seed: 3, at: (at) => at >= from })) {
      const again = rig.after(point.disk());
      const recovered = await again.log();
      const offsets = await offsetsOf(again, recovered);
      const found = `${recovered.startOffset}: ${offsets.join(' ')}`;
      const old = '0: 0 1 2 3';
      const empty = `${offset}: `;
      const next = `${offset}: ${offset} ${offset + 1} ${offset + 2}`;
      const possible = point.boundary >= stored ? [next] : point.boundary >= done ? [empty, next] : [old, empty];
      expect(possible, point.description).toContain(found);
      expect(recovered.producers.describe().length, point.description).toBe(found === old ? 1 : 0);
      seen.add(found);
    }
    expect(seen.size).toBe(3);
  });
});
