/** Debounced records behind a held one, and bursts with a deadline. */
import { expect, it } from 'vitest';
import { Rig } from './rig.ts';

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
  ['fails', (rig) => rig.say(1, 'retry', [0])],
  ['is released', (rig) => rig.say(1, 'release', [0])],
  ['is postponed', (rig) => rig.say(1, 'postpone', [0])],
  ['is put back', (rig) => rig.say(1, 'putBack', [0])],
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

  rig.say(1, 'retry', [0]);

  expect(takeAt(rig, 200)).toEqual([0]);
});

it.each([false, true])('a steady stream runs once for each longest wait (failovers: %s)', (failsOver) => {
  const rig = new Rig({ readsOptions: true, ordersByKey: true });
  const runs: [nowMs: number, offset: number][] = [];

  for (let nowMs = 0; nowMs <= 1_500; nowMs += 10) {
    for (const offset of takeAt(rig, nowMs)) {
      runs.push([nowMs, offset]);
      rig.say(1, 'accept', [offset]);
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

it('an overdue record keeps its place in a backlog, and the newest one follows it', () => {
  const rig = new Rig({ readsOptions: true });

  for (; rig.nowMs < 2_000; rig.nowMs += 50) {
    add(rig, 400);
    rig.read();
    rig.queue.advance(rig.now);
  }

  expect(rig.take(1)).toEqual([7]);
  rig.say(1, 'accept', [7]);
  expect(rig.take(1)).toEqual([39]);
});

it('a leader that reads a stream late keeps the same two records', () => {
  const rig = new Rig({ readsOptions: true });
  for (; rig.nowMs < 2_000; rig.nowMs += 50) add(rig, 400);

  expect(rig.take(1)).toEqual([7]);
  rig.say(1, 'accept', [7]);
  expect(rig.take(1)).toEqual([39]);
});

it('the deadline of a burst is no period that could be freed', () => {
  const rig = new Rig({ readsOptions: true });
  add(rig, 400);
  rig.read();

  expect(rig.queue.jobs.freeId('a')).toBe(false);
});
