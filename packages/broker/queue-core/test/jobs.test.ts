/** The cases of priorities, ids, limits and results that the model does not reach: late reads, bounds and damage. */
import { expect, it } from 'vitest';
import { offsetsOf, Rig } from './rig.ts';

const acquire = (rig: Rig, count: number): number[] => offsetsOf(rig.queue.acquire(1, count, rig.now));

it('a record is a duplicate of one that was unfinished when it was added, although it is read later', () => {
  const rig = new Rig({ readsOptions: true });
  rig.readOffsets = 1;
  rig.append(2, { options: { customId: 'a' } });
  rig.read(1);
  rig.report(1, 'accept', acquire(rig, 1));

  rig.append(1, { options: { customId: 'a' } });

  expect([rig.take(1), rig.queue.totals.duplicate]).toEqual([[2], 1]);
});

it('a new leader delivers nothing before it has counted the held records of each key', () => {
  const rig = new Rig({ keyConcurrency: 1, backoff: { type: 'fixed', firstMs: 10, maxMs: 0, jitter: 0 } });
  rig.readOffsets = 1;
  rig.append(2, { key: 1 });
  rig.report(1, 'retry', rig.take(1));
  expect(rig.take(1)).toEqual([1]);
  rig.store();
  rig.nowMs += 10;

  rig.failOver();
  rig.read(1);

  expect([acquire(rig, 1), rig.take(1)]).toEqual([[], []]);
});

it('dead records and results do not expire while the clock is in doubt', () => {
  const rig = new Rig({ hasDeadLetters: true, resultsMs: 1_000 });
  rig.append(2);
  rig.report(1, 'accept', rig.take(1, 1));
  rig.report(1, 'reject', rig.take(1));
  rig.queue.deadLettersWritten([1], rig.now);
  rig.skewMs = 1e9;

  const states = [true, false].map((isInDoubt) => {
    rig.isClockInDoubt = isInDoubt;
    rig.queue.advance(rig.now);
    return [rig.queue.jobs.status(0).state, rig.queue.jobs.status(1).state, rig.queue.wakeInMs(rig.now)];
  });

  expect(states).toEqual([
    ['completed', 'dead', Infinity],
    ['finished', 'finished', Infinity],
  ]);
});

it('results stay within their memory, and a reader learns that it has missed some', () => {
  const rig = new Rig({ resultsMs: 1e6 });
  rig.memory.bytesMax = 8_000_000;
  rig.append(300);

  for (const offset of rig.take(1))
    rig.queue.acknowledge(
      1,
      [{ startOffset: offset, endOffset: offset + 1, verdict: 'accept', value: 'x'.repeat(10_000) }],
      rig.now,
    );
  const { nextSequence } = rig.queue.jobs;
  rig.store();
  rig.failOver();

  expect(rig.memory.historyBytes).toBeLessThan(1_100_000);
  expect([0, 299].map((offset) => rig.queue.jobs.status(offset).state)).toEqual(['finished', 'completed']);
  expect([0, nextSequence].map((sequence) => rig.queue.jobs.events(sequence, 1).hasMissed)).toEqual([true, false]);
});

it('a queue stays busy until its results and the windows of its keys have expired', () => {
  for (const rules of [{ resultsMs: 1_000 }, { keyRate: { max: 1, windowMs: 1_000 } }]) {
    const rig = new Rig(rules);
    rig.append(1, { key: 1 });
    rig.report(1, 'accept', rig.take(1));
    expect(rig.queue.isBusy).toBe(true);

    rig.nowMs += 1_000;
    rig.queue.advance(rig.now);

    expect(rig.queue.isBusy).toBe(false);
  }
});

it('cancelled delays and finished ids return their memory', () => {
  const rig = new Rig({ readsOptions: true });
  for (let index = 0; index < 30_000; index += 1) rig.append(1, { dueMs: 1e9, options: { customId: `id ${index}` } });
  rig.read();

  while (rig.queue.jobs.drain(0, Infinity, true).count > 0) rig.queue.advance(rig.now);
  rig.store();

  expect(rig.memory.usedBytes).toBeLessThan(150_000);
  expect(rig.pages.size).toBe(0);
});

it.each(['{', '{}', '[[0]]', '[[0,0,0,0,0]]', '[[99,0,"","",""]]'])('the page of last errors %s is refused', (text) => {
  const rig = new Rig();
  expect(rig.queue.restore([{ index: 2 ** 46, bytes: Buffer.from(text) }], rig.now)).toBe(false);
});
