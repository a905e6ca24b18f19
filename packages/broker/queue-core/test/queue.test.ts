import { describe, expect, it } from 'vitest';
import { offsetsOf, Rig } from './rig.ts';

const range = (start: number, end: number): number[] => Array.from({ length: end - start }, (_, at) => start + at);

describe('deliveries', () => {
  it('a slow record does not stop the records far behind it', () => {
    const rig = new Rig({ locksMax: 100 });
    rig.append(50_000);
    expect(rig.take(1, 1)).toEqual([0]);

    for (let taken = rig.take(2); taken.length > 0; taken = rig.take(2)) rig.report(2, 'accept', taken);
    rig.store();

    expect(rig.queue.totals.accepted).toBe(49_999);
    expect([rig.queue.startOffset, rig.pages.size]).toEqual([0, 1]);
  });

  it('a record that crashes its workers fails after the last delivery, and its neighbours do not (FAULT-203)', () => {
    const rig = new Rig();
    rig.append(100);
    const withBadRecord: number[] = [];

    for (let holder = 1, taken = rig.take(1); taken.length > 0; taken = rig.take(holder)) {
      if (taken.includes(37)) {
        withBadRecord.push(taken.length);
        rig.queue.abandon(holder++, 'lost', rig.now);
      } else rig.report(holder, 'accept', taken);
    }

    expect(withBadRecord).toHaveLength(5);
    expect(withBadRecord.at(-1)).toBe(1);
    expect(rig.queue.totals).toMatchObject({ accepted: 99, failed: 1 });
  });

  it('a holder that leaves releases its own records, also behind those of another one (FAULT-205)', () => {
    const rig = new Rig();
    rig.append(6);
    for (const holder of [1, 2, 1]) rig.take(holder, 2);

    rig.queue.abandon(1, 'lost', rig.now);

    expect(rig.take(3)).toEqual([0, 1, 4, 5]);
    expect(rig.report(2, 'accept', [2, 3])).toBe(true);
  });

  it('acknowledgements with a record of another holder change nothing', () => {
    const rig = new Rig();
    rig.append(2);
    rig.take(1, 1);
    rig.take(2, 1);

    expect(rig.report(1, 'accept', [0, 1])).toBe(false);
    expect(rig.queue.acknowledge(1, [{ startOffset: 0, endOffset: 2 ** 53, verdict: 'accept' }], rig.now)).toBe(false);
    expect(rig.queue.counts.held).toBe(2);
  });

  it('the response to an expired delivery does not count for the next one', () => {
    const rig = new Rig();
    rig.append(1);
    rig.take(1);
    rig.nowMs += 30_000;
    rig.take(1);

    const late = { startOffset: 0, endOffset: 1, verdict: 'accept', deliveries: 1 } as const;

    expect(rig.queue.acknowledge(1, [late], rig.now)).toBe(false);
  });

  it('the back-off doubles up to its limit, less the jitter', () => {
    const rig = new Rig({ backoff: { type: 'exponential', firstMs: 1_000, maxMs: 5_000, jitter: 0.2 } });
    rig.append(1);

    const waits = range(0, 4).map(() => {
      rig.report(1, 'retry', rig.take(1));
      const waitMs = rig.queue.wakeInMs(rig.now);
      rig.nowMs += waitMs;
      return waitMs;
    });

    expect(waits).toEqual([900, 1_800, 3_600, 4_500]);
  });
});

describe('a log that loses records', () => {
  it('removed records are counted as lost, and a held one can still be accepted (FAULT-206)', () => {
    const rig = new Rig();
    rig.append(10);
    rig.take(1, 2);
    rig.append(10);

    rig.queue.dropBelow(15);

    expect([rig.queue.totals.lost, rig.queue.startOffset]).toEqual([13, 0]);
    expect(rig.report(1, 'accept', [0, 1])).toBe(true);
    expect([rig.queue.startOffset, rig.take(1)]).toEqual([15, range(15, 20)]);
  });

  it('a key continues when compaction has removed its waiting record (FAULT-206)', () => {
    const rig = new Rig({ ordersByKey: true });
    rig.append(1, { key: 1, dueMs: 5_000 });
    rig.append(1, { key: 1 });
    rig.read();
    rig.store();

    rig.log[0] = undefined;
    rig.failOver();

    expect([rig.take(1), rig.queue.totals.lost]).toEqual([[1], 1]);
  });
});

describe('stored state', () => {
  it('the pages of a failed write are part of the next one (FAULT-207)', () => {
    const rig = new Rig({ deliveriesMax: 2 });
    rig.append(2);
    rig.take(1);
    rig.report(1, 'accept', [0]);
    rig.queue.writeFailed(rig.queue.takeWrite());
    rig.store();

    rig.failOver();
    rig.nowMs += 5_000;

    expect(rig.queue.acquire(2, 10, rig.now)).toEqual([{ startOffset: 1, endOffset: 2, deliveries: 2 }]);
  });

  it('a worker finishes its record at the next leader, by the number of the delivery', () => {
    const rig = new Rig();
    rig.append(1);
    rig.take(1);
    rig.store();

    rig.failOver();

    expect(rig.report(2, 'accept', [0])).toBe(false);
    expect(
      rig.queue.acknowledge(2, [{ startOffset: 0, endOffset: 1, verdict: 'accept', deliveries: 1 }], rig.now),
    ).toBe(true);
  });

  it('every second one of 60,000 records stays accepted (FAULT-210)', () => {
    const rig = new Rig({ locksMax: 100_000 });
    rig.append(60_000);
    const isEven = (offset: number): boolean => offset % 2 === 0;
    rig.report(1, 'accept', rig.take(1).filter(isEven));
    rig.store();

    rig.failOver();
    rig.nowMs += 5_000;

    expect(rig.take(2)).toEqual(range(0, 60_000).filter((offset) => !isEven(offset)));
  });

  it('a dead letter that was not written keeps its cause, cut between characters (FAULT-209)', () => {
    const rig = new Rig({ hasDeadLetters: true });
    rig.append(1);
    rig.take(1);
    const reason = new TextEncoder().encode('€'.repeat(400));
    rig.queue.acknowledge(1, [{ startOffset: 0, endOffset: 1, verdict: 'reject', reason }], rig.now);
    rig.store();

    rig.failOver();

    const cause = { kind: 'rejected', reason: reason.slice(0, 999) };
    expect(rig.queue.deadLetterIntents(10)).toEqual([{ offset: 0, deliveries: 1, cause }]);
  });

  it.each([
    [[8, 0, 1, 1, 0]],
    [[2, 0, 1, 1, 0]],
    [[0, 0, 1]],
    [[0, 255, 1, 2, 1, 0]],
    [[0, 0, 1, 7, 0]],
    [[0, 0, 1, 4, 1, 0, 9]],
  ])('the page %j is refused', (bytes) => {
    const rig = new Rig();
    expect(rig.queue.restore([{ index: 0, bytes: Uint8Array.from(bytes) }], rig.now)).toBe(false);
  });
});

describe('order by key', () => {
  it('a redriven record waits for the held one of its key, also after a failover (FAULT-211)', () => {
    const rig = new Rig({ ordersByKey: true, hasDeadLetters: true });
    rig.append(2, { key: 1 });
    rig.report(1, 'reject', rig.take(1));
    rig.queue.deadLettersWritten([0], rig.now);
    expect(rig.take(1)).toEqual([1]);
    expect(rig.queue.redrive(0, Infinity).count).toBe(1);
    rig.store();

    rig.failOver();

    expect(rig.take(2)).toEqual([]);
    rig.nowMs += 30_000;
    expect(rig.take(2)).toEqual([1]);
    rig.report(2, 'accept', [1]);
    expect(rig.take(2)).toEqual([0]);
  });

  it('a free key passes 200,000 records of a blocked one, until the memory is used up (FAULT-212)', () => {
    const rig = new Rig({ ordersByKey: true });
    rig.append(200_000, { key: 1 });
    rig.append(1, { key: 2 });
    rig.memory.bytesMax = 1_000_000;
    expect([rig.take(1), rig.queue.isFull]).toEqual([[0], true]);

    rig.memory.bytesMax = 10_000_000;

    expect([rig.take(1), rig.queue.isFull]).toEqual([[200_000], false]);
  });
});

describe('a new leader', () => {
  it('keeps the position of a record that is put back before its key is read (FAULT-211)', () => {
    const rig = new Rig({ ordersByKey: true });
    rig.append(2, { key: 1 });
    rig.take(1);
    rig.store();
    rig.failOver();

    for (const verdict of ['renew', 'putBack'] as const)
      expect(rig.queue.acknowledge(2, [{ startOffset: 0, endOffset: 1, verdict, deliveries: 1 }], rig.now)).toBe(true);

    expect(rig.take(3)).toEqual([0]);
  });

  it('delivers a new record with a key before it has read the delayed ones without a key', () => {
    const rig = new Rig({ ordersByKey: true });
    rig.append(20_000, { dueMs: 1_000 });
    rig.append(1, { key: 1, dueMs: 1_000 });
    rig.read();
    rig.store();
    rig.failOver();
    rig.append(1, { key: 1 });
    rig.append(1, { key: 2 });

    rig.read(4);

    expect(offsetsOf(rig.queue.acquire(1, 10, rig.now))).toEqual([20_002]);
    expect([rig.take(1), rig.queue.counts.delayed]).toEqual([[], 20_001]);
  });

  it('reads the newest records first, because they may be ready', () => {
    const rig = new Rig();
    rig.append(50_000, { dueMs: 1_000 });
    rig.append(1);
    rig.read();
    rig.store();
    rig.failOver();
    rig.readOffsets = 5_000;

    rig.read(4);

    expect(offsetsOf(rig.queue.acquire(1, 10, rig.now))).toEqual([50_000]);
  });

  it('reads its waiting records although the new ones cannot be read', () => {
    const rig = new Rig();
    rig.append(200, { dueMs: 1_000 });
    rig.read();
    rig.store();
    rig.failOver();
    rig.append(1);
    rig.read(1);
    const wanted = rig.queue.nextRead(201)!;
    expect(wanted.pass).toBe('new');

    rig.queue.readFailed(wanted);

    expect(rig.queue.nextRead(201)).toMatchObject({ startOffset: 100 });
  });

  it('does not read the finished records between distant delayed ones', () => {
    const rig = new Rig();
    for (let round = 0; round < 20; round += 1) {
      rig.append(1, { dueMs: 1_000 });
      rig.append(999);
      rig.report(1, 'accept', rig.take(1));
    }
    rig.store();
    rig.failOver();
    rig.offsetsRead = 0;

    rig.read();

    expect([rig.offsetsRead, rig.queue.counts.delayed]).toEqual([20, 20]);
  });
});

describe('bounds', () => {
  it('nothing is delivered while thousands of dead letters are not written', () => {
    const rig = new Rig({ hasDeadLetters: true });
    rig.append(2_001);

    rig.report(1, 'reject', rig.take(1));

    expect(rig.take(1)).toEqual([]);
    rig.queue.deadLettersWritten([0], rig.now);
    expect(rig.take(1)).toEqual([2_000]);
  });

  it('only retries are delivered while the store is full, and many records back off', () => {
    const rig = new Rig({ locksMax: 100_000, backoff: { type: 'fixed', firstMs: 1_000, maxMs: 0, jitter: 0 } });
    rig.append(1, { dueMs: 500 });
    rig.append(10_000);
    rig.report(1, 'retry', rig.take(1));

    rig.queue.isStoreFull = true;
    rig.nowMs += 1_000;
    rig.queue.advance(rig.now);

    expect(rig.take(1, 1)).toEqual([1]);
    rig.report(1, 'accept', [1]);
    expect(rig.take(1, 2)).toEqual([0, 2]);
  });

  it('the oldest dead records are forgotten before they stop the queue', () => {
    const rig = new Rig({ hasDeadLetters: true });
    rig.memory.bytesMax = 1_000_000;
    rig.append(60_000);

    for (let taken = rig.take(1); taken.length > 0; taken = rig.take(1)) {
      rig.report(1, 'reject', taken);
      rig.queue.deadLettersWritten(taken, rig.now);
      rig.store();
      rig.nowMs += 1;
    }

    const { totals, counts, keptOffset } = rig.queue;
    expect([totals.failed, totals.forgotten + counts.dead, keptOffset]).toEqual([60_000, 60_000, totals.forgotten]);
    expect(counts.dead).toBeGreaterThan(20_000);
    expect(rig.memory.usedBytes).toBeLessThan(1_100_000);
  });

  it('the backlog of another queue makes no queue forget its dead records', () => {
    const rig = new Rig({ hasDeadLetters: true });
    rig.append(2_000);
    const taken = rig.take(1);
    rig.report(1, 'reject', taken);
    rig.queue.deadLettersWritten(taken, rig.now);

    Object.assign(rig.memory, { bytesMax: 1_000_000, usedBytes: 1_100_000 });
    for (const _ of range(0, 2)) rig.queue.advance(rig.now);

    expect(rig.queue.counts.dead).toBe(2_000);
  });

  it('a full store gets no reasons, and a lowered limit fails the records in steps', () => {
    const rig = new Rig({ hasDeadLetters: true, locksMax: 5_000 });
    rig.append(5_000);
    rig.report(1, 'retry', rig.take(1).slice(1));
    const reason = new Uint8Array(1_000).fill(97);
    rig.queue.acknowledge(1, [{ startOffset: 0, endOffset: 1, verdict: 'reject', reason }], rig.now);
    rig.queue.isStoreFull = true;
    rig.store();
    expect(rig.pages.get(0)?.length).toBeLessThan(50);

    rig.queue.configure({ ...rig.queue.rules, deliveriesMax: 1 });

    expect([rig.take(1), rig.queue.counts.dying]).toEqual([[], 2_001]);
  });

  it('many records are redriven and dropped in several steps', () => {
    const rig = new Rig({ hasDeadLetters: true, locksMax: 100_000 });
    rig.append(15_000);
    const taken = rig.take(1);
    rig.report(1, 'reject', taken);
    rig.queue.deadLettersWritten(taken, rig.now);

    expect([0, 10_000].map((from) => rig.queue.redrive(from, Infinity))).toEqual([
      { count: 10_000, nextOffset: 10_000 },
      { count: 5_000, nextOffset: Infinity },
    ]);
    expect([rig.queue.dropBelow(14_999), rig.queue.dropBelow(14_999)]).toEqual([false, true]);
    expect([rig.queue.totals.lost, rig.take(1)]).toEqual([14_999, [14_999]]);
  });

  it('no further records are read while the store is full', () => {
    const rig = new Rig();
    rig.append(10_000, { dueMs: 1_000 });
    rig.append(1);

    rig.queue.isStoreFull = true;
    expect([rig.take(1), rig.queue.isFull]).toEqual([[], true]);
    rig.queue.isStoreFull = false;

    expect(rig.take(1)).toEqual([10_000]);
  });
});
