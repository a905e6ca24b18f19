/** A copy at the end of the log replaces a delayed record. Whatever happens meanwhile, the job runs once, unless it is cancelled. */
import { describe, expect, it } from 'vitest';
import { gapsMax, listPageEntries, movesPerJobMax, pageOffsets } from '../src/limits.ts';
import { ListKind, listKindOf } from '../src/lists/stored-list.ts';
import { Rig } from './rig.ts';

const dueMs = 1_000;
/** The original is at offset 0, in another page. */
const copy = pageOffsets;

function failOver(rig: Rig, logStartOffset: number): void {
  rig.store();
  rig.failOver();
  rig.queue.dropBelow(logStartOffset);
}

function readGap(rig: Rig): void {
  rig.isCompacted = true;
  rig.log.length += 1;
  rig.read();
}

function loseNewJob(rig: Rig, readsMax: number): void {
  rig.append(1);
  rig.read(readsMax);
  rig.queue.dropBelow(rig.log.length);
}

function runWhenDue(rig: Rig): number[] {
  rig.read();
  rig.nowMs = 2 * dueMs;
  const all: number[] = [];
  for (let offsets = rig.take(1); offsets.length > 0; offsets = rig.take(1)) {
    all.push(...offsets);
    rig.report(1, 'accept', offsets);
  }
  return all;
}

describe.each([{}, { key: 7 }, { customId: 'a' }])('a job with %o', (job: { key?: number; customId?: string }) => {
  const { key, customId } = job;
  const addCopy = (rig: Rig): void => rig.append(1, { key, dueMs, options: { customId, copyOf: 0 } });

  function withOriginal(logStartOffset = 0): Rig {
    const rig = new Rig({ readsOptions: true, ordersByKey: true, storesMoves: true });
    rig.append(1, { key, dueMs, options: { customId } });
    rig.log.length = copy;
    rig.queue.dropBelow(logStartOffset);
    rig.read();
    rig.store();
    return rig;
  }

  it('runs once if two callers copy it', () => {
    const rig = withOriginal();

    addCopy(rig);
    addCopy(rig);

    expect(runWhenDue(rig)).toEqual([copy]);
  });

  it.each<[string, (rig: Rig) => unknown]>([
    ['nothing', () => undefined],
    ['a failover', (rig) => rig.failOver()],
    ['retention', (rig) => rig.queue.dropBelow(copy)],
    ['retention and a failover', (rig) => failOver(rig, copy)],
    ['a gap from compaction', readGap],
    ['the loss of a later job', (rig) => loseNewJob(rig, 1)],
    ['the loss of an unread job', (rig) => loseNewJob(rig, 0)],
  ])('stays cancelled, with %s before its copy', (_, happen) => {
    const rig = withOriginal();
    rig.queue.jobs.cancel(0);
    rig.store();

    happen(rig);
    addCopy(rig);

    expect(runWhenDue(rig)).toEqual([]);
  });

  it.each([undefined, 'release', 'accept'] as const)('is not moved after a promotion, and then %s', (verdict) => {
    const rig = withOriginal();
    rig.queue.jobs.promote(0);
    if (verdict !== undefined) rig.report(1, verdict, rig.take(1));

    addCopy(rig);

    expect(runWhenDue(rig)).toEqual(verdict === 'accept' ? [] : [0]);
  });

  it.each([0, 1, 2, 3])('runs once if the leader dies after %i pages of its move, and forgets the move', (count) => {
    const rig = withOriginal();
    addCopy(rig);
    rig.read();

    rig.storePages(rig.queue.takeWrite().pages.slice(0, count));
    rig.failOver();
    rig.store();
    rig.store();
    rig.failOver();

    expect(runWhenDue(rig)).toEqual([copy]);
    rig.store();
    rig.store();
    expect([...rig.pages.keys()].map(listKindOf)).toEqual([ListKind.unseen]);
  });

  it.each([
    { moves: 1, cutOffset: copy, runs: 0 },
    { moves: 2, cutOffset: copy, runs: 0 },
    { moves: 2, cutOffset: copy + 1, runs: copy },
  ])(
    'runs as $runs if it has $moves copies, and a restore cuts the log at $cutOffset',
    ({ moves, cutOffset, runs }) => {
      const rig = withOriginal();
      addCopy(rig);
      if (moves === 2) rig.append(1, { key, dueMs, options: { customId, copyOf: copy } });
      rig.read();
      failOver(rig, 0);
      failOver(rig, 0);

      rig.failOver(cutOffset);
      rig.append(2);

      expect(rig.take(1)).toEqual([cutOffset, cutOffset + 1]);
      rig.report(1, 'accept', [cutOffset, cutOffset + 1]);
      failOver(rig, 0);
      expect(runWhenDue(rig)).toEqual([runs]);
    },
  );

  it('stays cancelled if a restore removes its cancelled copy', () => {
    const rig = withOriginal();
    addCopy(rig);
    rig.read();
    rig.store();
    rig.queue.jobs.cancel(copy);
    rig.store();

    rig.failOver(copy);

    expect(runWhenDue(rig)).toEqual([]);
  });

  it.each([0, 1, 2, 3])('returns after retention and a restore, if the leader dies after %i pages of that', (count) => {
    const rig = withOriginal();
    addCopy(rig);
    rig.read();
    rig.queue.dropBelow(copy);
    failOver(rig, copy);
    rig.store();

    rig.failOver(copy);
    rig.storePages(rig.queue.takeWrite().pages.slice(0, count));
    rig.failOver();

    expect(runWhenDue(rig)).toEqual([0]);
    rig.store();
    expect([...rig.pages.keys()].map(listKindOf)).toEqual([ListKind.unseen]);
  });

  it('stays cancelled after two leaders have stored only its move', () => {
    const rig = withOriginal();
    addCopy(rig);
    for (let leader = 0; leader < 2; leader += 1) {
      rig.read();
      rig.storePages(rig.queue.takeWrite().pages.filter(({ index }) => listKindOf(index) === ListKind.moves));
      rig.failOver();
    }

    rig.read(1);
    rig.queue.jobs.cancel(rig.queue.startOffset);
    rig.store();
    rig.failOver();

    expect(runWhenDue(rig)).toEqual([]);
  });

  it('runs once if two callers copy it, and compaction removes a record between their copies', () => {
    const rig = withOriginal();
    addCopy(rig);
    rig.read();
    rig.log.length += 1;
    const gap = { startOffset: copy + 1, endOffset: copy + 2, runs: [], removed: 1 };
    rig.queue.admit({ pass: 'new', ...gap }, rig.now);

    addCopy(rig);

    expect(runWhenDue(rig)).toEqual([copy]);
  });

  it('is not moved again while the store is full, and still returns after a restore', () => {
    const rig = withOriginal();
    addCopy(rig);
    rig.read();
    rig.store();

    rig.queue.isStoreFull = true;
    rig.queue.advance(rig.now);
    rig.append(1, { key, dueMs, options: { customId, copyOf: copy } });
    rig.read();
    rig.store();
    const { startOffset } = rig.queue;
    rig.failOver(copy);

    expect(runWhenDue(rig)).toEqual([0]);
    expect(startOffset).toBe(copy);
  });

  it('stays cancelled if a restore removes its copy, which was cancelled while it ran', () => {
    const rig = withOriginal();
    addCopy(rig);
    rig.nowMs = dueMs;
    rig.take(1);
    rig.queue.jobs.cancelHeld(copy);
    rig.store();

    rig.failOver(copy);

    expect(runWhenDue(rig)).toEqual([]);
  });

  it('runs once if two callers copy it, and the log loses the original', () => {
    const rig = withOriginal();
    addCopy(rig);
    addCopy(rig);

    rig.queue.dropBelow(copy);

    expect(runWhenDue(rig)).toEqual([copy]);
  });

  it('runs once if two callers copy it after a restore, one of them to the offset of its removed copy', () => {
    const rig = withOriginal();
    rig.log.length += 1;
    addCopy(rig);
    rig.read();
    rig.store();
    rig.failOver(copy);

    addCopy(rig);
    addCopy(rig);

    expect(runWhenDue(rig)).toEqual([copy]);
  });

  it('runs as its copy if compaction has removed the original before the group has read it', () => {
    const rig = new Rig({ readsOptions: true, ordersByKey: true, storesMoves: true });
    rig.log.length = copy;
    rig.queue.admit({ pass: 'new', startOffset: 0, endOffset: copy, runs: [], removed: copy }, rig.now);

    addCopy(rig);

    expect(runWhenDue(rig)).toEqual([copy]);
  });

  it.each([false, true])('runs as its copy after a reset past the original (failover: %s)', (failsOver) => {
    const rig = withOriginal();
    addCopy(rig);

    rig.pages.clear();
    rig.storedOffset = 1;
    rig.failOver();
    rig.queue.dropBelow(0);
    if (failsOver) failOver(rig, 0);

    expect(runWhenDue(rig)).toEqual([copy]);
  });

  it.each(['loss', 'reset'])('stays cancelled if a second copy follows a %s of the original', (how) => {
    const rig = withOriginal();
    if (how === 'reset') {
      rig.pages.clear();
      rig.failOver();
    } else rig.queue.dropBelow(copy);
    addCopy(rig);
    rig.read();

    expect(rig.queue.jobs.cancel(copy)).toBe(true);
    failOver(rig, 0);
    addCopy(rig);

    expect(runWhenDue(rig)).toEqual([]);
  });

  it.each([0, copy])('runs as its copy if the log, which began at %i for the group, loses the original', (start) => {
    const rig = withOriginal(start);

    rig.queue.dropBelow(copy);
    failOver(rig, copy);
    addCopy(rig);

    expect(runWhenDue(rig)).toEqual([copy]);
  });
});

it('a postponed job returns with the time that it was postponed to', () => {
  const rig = new Rig({ readsOptions: true, storesMoves: true });
  rig.append(1);
  rig.take(1);
  rig.queue.acknowledge(1, [{ startOffset: 0, endOffset: 1, verdict: 'postpone', delayMs: dueMs }], rig.now);
  rig.append(1, { dueMs, options: { copyOf: 0 } });
  rig.read();
  rig.store();
  expect(rig.queue.startOffset).toBe(1);

  rig.failOver(1);

  expect(rig.take(1)).toEqual([]);
  expect(runWhenDue(rig)).toEqual([0]);
});

it.each([0, 1, 20, movesPerJobMax])('a job that is moved up to its limit survives a restore to move %i', (count) => {
  const rig = new Rig({ readsOptions: true, storesMoves: true });
  rig.append(1, { dueMs });
  for (let copyOf = 0; copyOf <= movesPerJobMax; copyOf += 1) rig.append(1, { dueMs, options: { copyOf } });
  rig.read();
  rig.store();
  rig.store();
  const { startOffset } = rig.queue;

  rig.failOver(count + 1);

  expect(runWhenDue(rig)).toEqual([count]);
  expect(startOffset).toBe(movesPerJobMax);
});

it.each([false, true])('only the latest gaps are stored, from feature level 13 on (%s)', (storesMoves) => {
  const rig = new Rig({ readsOptions: true, storesMoves });

  for (let count = 0; count < 2 * gapsMax; count += 1) {
    rig.append(1);
    readGap(rig);
  }
  rig.store();

  const pages = [...rig.pages.keys()].filter((index) => listKindOf(index) === ListKind.gaps);
  expect(pages).toHaveLength(storesMoves ? gapsMax / listPageEntries : 0);
});

it('a job from before feature level 13 stays cancelled', () => {
  const rig = new Rig({ readsOptions: true });
  rig.append(1, { dueMs });
  rig.read();
  failOver(rig, 0);
  expect([...rig.pages.keys()]).toEqual([0]);
  rig.queue.configure({ ...rig.queue.rules, storesMoves: true });
  rig.read();

  rig.queue.jobs.cancel(0);
  failOver(rig, 1);
  rig.append(1, { dueMs, options: { copyOf: 0 } });

  expect(runWhenDue(rig)).toEqual([]);
});

it.each([1, 2, 3])('an id stays taken if the leader dies after %i pages of a move', (count) => {
  const rig = new Rig({ readsOptions: true, storesMoves: true });
  const options = { customId: 'a', periodMs: 10 * dueMs };
  rig.append(1, { dueMs, options });
  rig.read();
  rig.store();
  rig.append(1, { options });
  rig.append(1, { dueMs, options: { customId: 'a', copyOf: 0 } });
  rig.read();

  rig.storePages(rig.queue.takeWrite().pages.slice(0, count));
  rig.failOver();

  expect(runWhenDue(rig)).toEqual([2]);
  rig.append(1, { options });
  expect(runWhenDue(rig)).toEqual([]);
});

it.each([false, true])('a job that is added during a move overtakes none of its key (cancelled: %s)', (isCancelled) => {
  const rig = new Rig({ readsOptions: true, ordersByKey: true });
  rig.append(1, { key: 7, dueMs });
  rig.append(1, { key: 7 });
  rig.read();
  if (isCancelled) rig.queue.jobs.cancel(1);

  rig.append(1, { key: 7, dueMs, options: { copyOf: 0 } });

  expect(runWhenDue(rig)).toEqual(isCancelled ? [2] : [0, 1]);
});

it.each([1, 3, 9])(
  'the moves of %i brokers stay within one budget, and leave the queues their memory',
  (brokerCount) => {
    const rig = new Rig({ readsOptions: true, storesMoves: true });
    rig.brokerCount = brokerCount;
    rig.memory.bytesMax = 800_000;
    rig.append(2_000, { dueMs });

    for (let copyOf = 0; copyOf < 2_000; copyOf += 1) rig.append(1, { dueMs, options: { copyOf } });
    rig.read();
    failOver(rig, 0);

    expect(rig.queue.readsAhead).toBe(true);
    expect(rig.memory.moveBytes).toBeLessThan(100_000 / brokerCount + 300);
    expect(rig.queue.moveObstacle(1_999)).toBe('movesMemory');
    expect(runWhenDue(rig)).toHaveLength(2_000);
    expect([rig.memory.moveBytes, rig.queue.moveObstacle(0)]).toEqual([0, undefined]);
  },
);

it.each([false, true])('a moved job that has died survives a restore (redriven: %s)', (isRedriven) => {
  const rig = new Rig({ readsOptions: true, storesMoves: true, hasDeadLetters: true });
  rig.append(1, { dueMs });
  rig.append(1, { dueMs, options: { copyOf: 0 } });
  rig.nowMs = dueMs;
  rig.report(1, 'reject', rig.take(1));
  rig.queue.deadLettersWritten([1], rig.now);
  if (isRedriven) rig.queue.redrive(0, 2);
  rig.store();

  rig.failOver(1);
  failOver(rig, 0);

  expect(rig.queue.redrive(0, 1).count).toBe(isRedriven ? 0 : 1);
  expect(runWhenDue(rig)).toEqual([0]);
});
