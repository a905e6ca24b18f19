/** Compaction on followers: it may remove records because of later ones, and an unclean election can take those away. */
import type { LeaderEpoch, Offset, WorkerPool } from '@ottla/base';
import { describe, expect, it } from 'vitest';
import { committedRecords, compact, compactedSettings, endTransaction, keyedBatch, storeAll } from './compacted.ts';
import { copyLog } from './replicas.ts';
import { batch, Rig, readAll } from './rig.ts';

const last = keyedBatch({ records: [['end', 'x']] });
const inTransaction = (sequence: number): Uint8Array =>
  keyedBatch({ records: [['t', `${sequence}`]], producer: { id: 7, sequence }, transactional: true });

describe('a truncation below the compacted offset', () => {
  it('removes everything, because the latest value of a key may be gone', async () => {
    const leader = new Rig(undefined, compactedSettings);
    const leaderLog = await leader.log();
    await storeAll(leader, leaderLog, [keyedBatch({ records: [['a', '1']] }), last]);
    const rig = new Rig(undefined, compactedSettings);
    const { manager, log } = await rig.withManager();
    await copyLog({ rig: leader, log: leaderLog }, { rig, log });
    await storeAll(rig, log, [keyedBatch({ records: [['a', '2']] }), last, last]);
    await compact(rig, manager, log);
    const again = rig.after(rig.disk.killProcess());
    const reopened = await again.log();

    const end = await again.run(reopened.truncateTo(2 as Offset));
    await copyLog({ rig: leader, log: leaderLog }, { rig: again, log: reopened });

    expect(end).toBe(0);
    expect(await committedRecords(again, reopened)).toEqual(await committedRecords(leader, leaderLog));
  });

  it.each([
    ['below the high watermark removes everything', { segmentBytes: 10_000, highWatermark: 4 }, 0],
    ['removes everything also if only headers were left', { segmentBytes: 200, highWatermark: 4 }, 0],
    ['continues at the last batch that is left', { segmentBytes: 10_000, highWatermark: 0 }, 1],
  ])('of a copy of a compacted log %s, so that it gets the records of the new leader', async (_, how, end) => {
    const [k, a] = [keyedBatch({ records: [['k', '1']] }), keyedBatch({ records: [['a', '1']] })];
    const leader = new Rig(undefined, { ...compactedSettings, segmentBytes: how.segmentBytes });
    const { manager, log: leaderLog } = await leader.withManager();
    await storeAll(leader, leaderLog, [k.slice(), a.slice(), keyedBatch({ records: [['a', '2']] }), last.slice()]);
    await compact(leader, manager, leaderLog);
    const rig = new Rig(undefined, compactedSettings);
    const log = await rig.log();
    await copyLog({ rig: leader, log: leaderLog }, { rig, log });
    log.noteHighWatermark(how.highWatermark as Offset);
    const next = new Rig(undefined, compactedSettings);
    const nextLog = await next.log();
    await storeAll(next, nextLog, [k, a]);

    const newEnd = await rig.run(log.truncateTo(2 as Offset));
    await copyLog({ rig: next, log: nextLog }, { rig, log });

    expect(newEnd).toBe(end);
    expect(await committedRecords(rig, log)).toEqual(await committedRecords(next, nextLog));
    expect(log.endOffset).toBe(2);
  });

  it('ends a compaction that has read the removed records', async () => {
    for (let held = 1; held < 12; held += 1) {
      const rig = new Rig(undefined, compactedSettings);
      const { ports } = rig.options();
      const pool = heldAt(ports.workerPool, held);
      const { manager, log } = await rig.withManager({ ports: { ...ports, workerPool: pool } });
      await storeAll(rig, log, [
        keyedBatch({ records: [['a', '1']] }),
        last,
        keyedBatch({ records: [['a', '2']] }),
        last,
      ]);
      log.noteHighWatermark(log.endOffset);
      await rig.run(manager.upkeep());

      const compacting = manager.compact();
      await rig.time.advance(10);
      const end = await rig.run(log.truncateTo(2 as Offset));
      pool.release();
      await rig.run(compacting);

      const records = (await committedRecords(rig, log)).map(({ key, value }) => `${key}=${value}`);
      expect(records, `held at ${held}`).toEqual(end === 0 ? [] : ['a=1', 'end=x']);
    }
  });
});

it('a truncation to the high watermark leaves the producers that had written before it', async () => {
  const rig = new Rig(undefined, compactedSettings);
  const { manager, log } = await rig.withManager();
  const by = (sequence: number): Uint8Array =>
    keyedBatch({ records: [['a', `${sequence}`]], producer: { id: 7, sequence } });
  await storeAll(rig, log, [by(0), by(1), by(2), last]);
  log.noteHighWatermark(log.endOffset);
  const committed = log.endOffset;
  await storeAll(rig, log, [by(3), by(4), by(5), by(6), by(7), by(8)]);
  await rig.run(manager.upkeep());
  await rig.run(manager.compact());

  expect(await rig.run(log.truncateTo(committed))).toBe(committed);

  expect(log.producers.describe()).toMatchObject([{ producerId: 7, lastSequence: 2 }]);
  expect(rig.append(log, by(1), { leaderEpoch: 1 as LeaderEpoch })).toMatchObject({
    kind: 'duplicate',
    startOffset: 1,
  });
});

describe('a copy of a log with missing batches', () => {
  it.each([
    ['deleted', false],
    ['compacted', true],
  ])('lets a transactional producer continue whose batches were %s', async (_, compacted) => {
    const settings = { ...compactedSettings, compacted, deleteRetentionMs: 0, producerIdExpirationMs: 1000 };
    const leader = new Rig(undefined, settings);
    const { manager, log: leaderLog } = await leader.withManager();
    await storeAll(leader, leaderLog, [inTransaction(0), endTransaction(7, 'commit'), last, last, last]);
    leader.time.jumpWall(5000);
    if (compacted) {
      await storeAll(leader, leaderLog, [keyedBatch({ records: [['t', 'other']] }), last]);
      for (let run = 0; run < 3; run += 1) {
        leader.time.jumpWall(5000);
        await compact(leader, manager, leaderLog);
        await storeAll(leader, leaderLog, [last]);
      }
    } else await leader.run(leaderLog.deleteRecordsBefore(3 as Offset));
    let rig = new Rig(undefined, settings);
    const log = await rig.log();
    if (leaderLog.startOffset > 0) await rig.run(log.startAt(leaderLog.startOffset));
    rig = rig.after(rig.disk.killProcess());
    const follower = await rig.log();

    await copyLog({ rig: leader, log: leaderLog }, { rig, log: follower });

    expect(rig.append(follower, inTransaction(1), { leaderEpoch: 1 as LeaderEpoch })).toMatchObject({
      kind: 'appended',
    });
  });

  it('keeps them over a crash, also if the topic is no longer compacted', async () => {
    const leader = new Rig(undefined, compactedSettings);
    const { manager, log: leaderLog } = await leader.withManager();
    const batches = Array.from({ length: 6 }, (_, at) => keyedBatch({ records: [['a', `${at}`]] }));
    await storeAll(leader, leaderLog, [...batches, last, last]);
    await compact(leader, manager, leaderLog);
    const rig = new Rig();
    const log = await rig.log();
    await copyLog({ rig: leader, log: leaderLog }, { rig, log });
    const copied = await readAll(rig, log);

    const again = rig.after(rig.disk.killProcess());
    const reopened = await again.log();

    expect(copied.length).toBeLessThan(8);
    expect(await readAll(again, reopened)).toEqual(copied);
    expect(reopened.endOffset).toBe(leaderLog.endOffset);
    expect(await again.store(reopened, batch())).toMatchObject({ kind: 'appended', startOffset: 8 });
  });
});

it('an epoch whose first records were compacted starts where the one before ends', async () => {
  const leader = new Rig(undefined, compactedSettings);
  const { manager, log: leaderLog } = await leader.withManager();
  const store = (key: string, epoch: number) =>
    leader.store(leaderLog, keyedBatch({ records: [[key, 'x']] }), { leaderEpoch: epoch as LeaderEpoch });
  for (const key of ['b', 'c']) await store(key, 1);
  for (const key of ['a', 'd', 'a', 'end', 'end']) await store(key, 2);
  await compact(leader, manager, leaderLog);
  let rig = new Rig(undefined, compactedSettings);
  const log = await rig.log();
  await copyLog({ rig: leader, log: leaderLog }, { rig, log });
  expect(log.endOffsetForEpoch(1 as LeaderEpoch).endOffset).toBe(2);

  rig = rig.after(rig.disk.killProcess());

  expect((await rig.log()).endOffsetForEpoch(1 as LeaderEpoch).endOffset).toBe(2);
});

describe('a new follower reaches the end of the log before an empty active segment', () => {
  const settings = { ...compactedSettings, segmentBytes: 10_000, deleteRetentionMs: 10, maxCompactionLagMs: 50 };

  it.each<[string, readonly Uint8Array[]]>([
    ['records without a key', [keyedBatch({ records: [[null, 'x']] }), keyedBatch({ records: [[null, 'y']] })]],
    ['an aborted transaction', [inTransaction(0), endTransaction(7, 'abort')]],
  ])('also if compaction has removed %s there', async (_, batches) => {
    const leader = new Rig(undefined, settings);
    const { manager, log: leaderLog } = await leader.withManager();
    await storeAll(leader, leaderLog, [keyedBatch({ records: [['a', '1']] }), ...batches]);
    for (let run = 0; run < 6; run += 1) {
      await leader.time.advance(100);
      await compact(leader, manager, leaderLog);
    }
    const left = await committedRecords(leader, leaderLog);
    const rig = new Rig(undefined, settings);
    const log = await rig.log();

    await copyLog({ rig: leader, log: leaderLog }, { rig, log });

    expect(left.filter(({ value }) => value !== '1')).toEqual([]);
    expect(log.endOffset).toBe(leaderLog.endOffset);
  });
});

/** A worker pool whose nth task waits for `release`. */
function heldAt(pool: WorkerPool, nth: number): WorkerPool & { release(): void } {
  let release = (): void => undefined;
  const released = new Promise<void>((resolve) => {
    release = resolve;
  });
  let calls = 0;
  return {
    threads: pool.threads,
    run: async (task, input) => {
      calls += 1;
      if (calls === nth) await released;
      return pool.run(task, input);
    },
    close: () => pool.close(),
    release,
  };
}
