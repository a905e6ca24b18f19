/** Debounced records behind a held one, and bursts with a deadline. */
import { expect, it } from 'vitest';
import { Rig, randomOf } from './rig.ts';

function add(rig: Rig, maxWaitMs?: number): void {
  const options = { customId: 'a', debounces: true, maxWaitMs, addedMs: rig.nowMs };
  rig.append(1, { key: 1, dueMs: rig.nowMs + 100, options });
}

function takeAt(rig: Rig, nowMs: number): number[] {
  rig.nowMs = nowMs;
  return rig.take(1);
}

/** Record 0 is held, and record 1 waits behind it. */
function heldWithSuccessor(): Rig {
  const rig = new Rig({ readsOptions: true, ordersByKey: true, resultsMs: 1e9 });
  add(rig);
  takeAt(rig, 100);
  add(rig);
  rig.read();
  return rig;
}

it.each<[string, (rig: Rig) => unknown]>([
  ['fails', (rig) => rig.report(1, 'retry', [0])],
  ['is released', (rig) => rig.report(1, 'release', [0])],
  ['is postponed', (rig) => rig.report(1, 'postpone', [0])],
  ['is put back', (rig) => rig.report(1, 'putBack', [0])],
  ['loses its worker', (rig) => rig.queue.abandon(1, 'closed', rig.now)],
  ['loses its lock', (rig) => rig.queue.advance({ monotonicMs: 40_000, wallMs: 40_000 })],
])('a held record that %s gives way to the debounced one behind it', (_, end) => {
  const rig = heldWithSuccessor();

  end(rig);

  expect(takeAt(rig, 40_000)).toEqual([1]);
  expect(rig.queue.jobs.status(0)).toMatchObject({ state: 'duplicate', duplicateOf: 1 });
});

it.each([0, 1, 2])('it also gives way if it fails after %i reads of the next leader', (reads) => {
  const rig = heldWithSuccessor();
  rig.store();
  rig.failOver();
  rig.read(reads);

  const failure = { startOffset: 0, endOffset: 1, verdict: 'retry', deliveries: 1, delayMs: 9_000 } as const;
  expect(rig.queue.acknowledge(1, [failure], rig.now)).toBe(true);

  expect(takeAt(rig, 200)).toEqual([1]);
});

it('a failed record is retried if the debounced one behind it was cancelled', () => {
  const rig = heldWithSuccessor();
  rig.queue.jobs.cancel(1);

  rig.report(1, 'retry', [0]);

  expect(takeAt(rig, 200)).toEqual([0]);
});

it('a cancelled record that is put back ends as cancelled, although a debounced one waits behind it', () => {
  const rig = heldWithSuccessor();
  rig.queue.jobs.cancelHeld(0);

  rig.report(1, 'putBack', [0]);

  expect([rig.queue.jobs.status(0).state, takeAt(rig, 200)]).toEqual(['cancelled', [1]]);
});

it('after any mix of verdicts, cancellations and failovers, one record is held at a time, and the newest runs last', () => {
  const verdicts = ['accept', 'retry', 'release', 'reject', 'putBack', 'postpone'] as const;
  for (let seed = 1; seed <= 100; seed += 1) {
    const draw = randomOf(seed);
    const rig = new Rig({ readsOptions: true, ordersByKey: draw(2) === 0, resultsMs: 1e9, lockMs: 300 });
    rig.readOffsets = 1 + draw(4);
    let held: number[] = [];
    const steps = [
      () => add(rig, draw(2) === 0 ? 200 : undefined),
      () => (held = [...rig.take(1), ...held].slice(0, 1)),
      () => rig.report(1, verdicts[draw(verdicts.length)]!, held),
      () => held.map((offset) => rig.queue.jobs.cancelHeld(offset)),
      () => rig.queue.jobs.cancel(Math.max(0, rig.log.length - 1 - draw(3))),
      () => rig.read(1),
      () => (rig.nowMs += draw(150)),
      () => {
        rig.store();
        rig.failOver();
      },
    ];
    for (let step = 0; step < 150; step += 1) {
      steps[draw(steps.length)]!();
      expect(rig.queue.counts.held, `seed ${seed}`).toBeLessThan(2);
    }

    add(rig);
    const ran = [1, 2, 3].flatMap(() => {
      const offsets = takeAt(rig, rig.nowMs + 1_000);
      rig.report(1, 'accept', offsets);
      return offsets;
    });
    expect(ran, `seed ${seed}`).toEqual([rig.log.length - 1]);
  }
});

it.each([false, true])('a steady stream runs once for each longest wait (failovers: %s)', (failsOver) => {
  const rig = new Rig({ readsOptions: true, ordersByKey: true });
  const runs: [nowMs: number, offset: number][] = [];

  for (let nowMs = 0; nowMs <= 1_500; nowMs += 10) {
    for (const offset of takeAt(rig, nowMs)) {
      runs.push([nowMs, offset]);
      rig.report(1, 'accept', [offset]);
    }
    if (nowMs % 50 === 0 && nowMs <= 1_000) add(rig, 400);
    rig.read();
    rig.store();
    if (failsOver) rig.failOver();
  }

  expect(runs).toEqual([
    [400, 7],
    [800, 15],
    [1_100, 20],
  ]);
  expect([rig.pages.size, rig.memory.takenIdBytes]).toEqual([0, 0]);
});

it('an overdue record keeps its position in a backlog, and the newest one follows it', () => {
  const rig = new Rig({ readsOptions: true });

  for (; rig.nowMs < 2_000; rig.nowMs += 50) {
    add(rig, 400);
    rig.read();
    rig.queue.advance(rig.now);
  }

  expect(rig.take(1)).toEqual([7]);
  rig.report(1, 'accept', [7]);
  expect(rig.take(1)).toEqual([39]);
});

it('a leader that reads a stream late keeps the same two records', () => {
  const rig = new Rig({ readsOptions: true });
  for (; rig.nowMs < 2_000; rig.nowMs += 50) add(rig, 400);

  expect(rig.take(1)).toEqual([7]);
  rig.report(1, 'accept', [7]);
  expect(rig.take(1)).toEqual([39]);
});

it('the deadline of a burst is no period that could be freed', () => {
  const rig = new Rig({ readsOptions: true });
  add(rig, 400);
  rig.read();

  expect(rig.queue.jobs.freeId('a')).toBe(false);
});
