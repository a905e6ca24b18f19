/** Limits on kept records count from the end of each record, and follow a change of the rules. */
import { describe, expect, it } from 'vitest';
import { Rig } from './rig.ts';

function advanceTo(rig: Rig, nowMs: number): void {
  rig.nowMs = nowMs;
  rig.queue.advance(rig.now);
}

function reload(rig: Rig): void {
  rig.store();
  rig.failOver();
}

describe.each([
  ['stored times', { storesTimes: true }],
  ['only the failed attempts, as below level 15', { keepsFailures: true }],
])('dead records with %s', (_, rules) => {
  /** Records 1, 2 and 0 die at 100, 200 and 300 ms, and are kept for a second. */
  function withDead(): Rig {
    const rig = new Rig({ hasDeadLetters: true, deadMs: 1_000, ...rules });
    rig.append(3);
    rig.take(1);
    for (const offset of [1, 2, 0]) {
      rig.nowMs += 100;
      rig.report(1, 'reject', [offset]);
      rig.queue.deadLettersWritten([offset], rig.now);
    }
    return rig;
  }

  it.each([false, true])('a count keeps the latest failures (reloaded: %s)', (reloads) => {
    const rig = withDead();
    if (reloads) reload(rig);

    rig.queue.configure({ ...rig.queue.rules, deadMax: 2 });
    advanceTo(rig, 400);

    expect(rig.list('dead')).toEqual([0, 2]);
  });

  it.each([false, true])('a longer age counts from each failure (reloaded: %s)', (reloads) => {
    const rig = withDead();
    rig.store();

    rig.queue.configure({ ...rig.queue.rules, deadMs: 5_000 });
    if (reloads) rig.failOver();

    expect(rig.queue.jobs.status(0)).toMatchObject({ finishedMs: 300, untilMs: 5_300 });
    advanceTo(rig, 5_099);
    expect(rig.list('dead')).toEqual([0, 1, 2]);
    advanceTo(rig, 5_200);
    expect(rig.list('dead')).toEqual([0]);
  });

  it('a shorter age removes none early', () => {
    const rig = withDead();

    rig.queue.configure({ ...rig.queue.rules, deadMs: 0 });
    reload(rig);
    advanceTo(rig, 1_099);

    expect(rig.list('dead')).toEqual([0, 1, 2]);
  });

  it('a record that dies again after a redrive is the latest failure', () => {
    const rig = withDead();
    rig.queue.redrive(1, 2);
    advanceTo(rig, 400);
    rig.report(1, 'reject', rig.take(1));
    rig.queue.deadLettersWritten([1], rig.now);

    rig.queue.configure({ ...rig.queue.rules, deadMax: 1 });
    advanceTo(rig, 1_300);

    expect(rig.list('dead')).toEqual([1]);
  });
});

it('below level 15, a page has the bytes that 0.9.0 writes', () => {
  const rig = new Rig({ hasDeadLetters: true, deadMs: 100 });
  rig.append(2);
  rig.take(1);
  rig.nowMs = 7;
  rig.report(1, 'reject', [0]);
  rig.report(1, 'retry', [1]);
  rig.queue.deadLettersWritten([0], rig.now);

  rig.store();

  expect([...rig.pages.get(0)!]).toEqual([0, 0, 1, 5, 1, 107, 0, 1, 1, 1]);
});

it('a longer age keeps the records that have completed already', () => {
  const rig = new Rig({ resultsMs: 1_000 });
  rig.append(1);
  rig.report(1, 'accept', rig.take(1));

  rig.queue.configure({ ...rig.queue.rules, resultsMs: 5_000 });
  advanceTo(rig, 4_999);

  expect(rig.list('completed')).toEqual([0]);
});

describe('progress', () => {
  /** Each record reports its progress ten times, and then completes. */
  function run(rig: Rig, records: number, { progress = '', result = '' }): void {
    rig.append(records);
    for (const startOffset of rig.take(1)) {
      const range = { startOffset, endOffset: startOffset + 1 };
      for (let step = 0; step < 10; step += 1)
        rig.queue.acknowledge(1, [{ ...range, verdict: 'renew', value: progress }], rig.now);
      rig.queue.acknowledge(1, [{ ...range, verdict: 'accept', value: result }], rig.now);
    }
  }

  it('pushes out no completed record, and a slow listener learns that it has missed some', () => {
    const rig = new Rig({ resultsMs: 1e9, completedMax: 5_000 });

    run(rig, 1_000, { progress: 'x'.repeat(1_000) });
    reload(rig);
    run(rig, 1_000, { progress: 'x'.repeat(1_000) });

    expect(rig.queue.jobs.completed).toBe(2_000);
    expect(rig.queue.jobs.events(1_000, 1).hasMissed).toBe(true);
  });

  it('returns most of its memory to the other queues after a minute', () => {
    const rig = new Rig({ resultsMs: 1e9 });
    run(rig, 70, { progress: 'x'.repeat(10_000) });

    advanceTo(rig, rig.queue.expiresInMs(rig.now));

    expect([rig.nowMs, rig.queue.jobs.completed]).toEqual([60_000, 70]);
    expect(rig.memory.historyBytes).toBeLessThan(2_200_000);
  });

  it('reaches its listeners although results fill the history', () => {
    const rig = new Rig({ resultsMs: 1e9 });
    run(rig, 200, { result: 'x'.repeat(60_000) });
    const { nextSequence } = rig.queue.jobs;

    run(rig, 1, { progress: 'x'.repeat(60_000) });

    expect(rig.queue.jobs.events(nextSequence, Infinity)).toMatchObject({ events: { length: 11 }, hasMissed: false });
  });
});
