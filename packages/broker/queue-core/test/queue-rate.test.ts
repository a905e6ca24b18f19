/** The rate limit of a queue with several partitions. */
import { expect, it } from 'vitest';
import { Rig } from './rig.ts';

const windowMs = 2_000;

function partitionsWith(max: number, backlogs: readonly number[]): Rig[] {
  return backlogs.map((backlog, index) => {
    const rig = new Rig({ rate: { max, windowMs }, lockMs: 1e6, keepsLocks: true });
    rig.partitionCount = backlogs.length;
    rig.skewMs = 7_300 * index;
    rig.append(backlog);
    return rig;
  });
}

/** A worker asks each partition every 50 ms, always in the same order. Returns the deliveries of each. */
function runWindow(rigs: readonly Rig[]): number[] {
  const first = rigs[0]!;
  const counts = rigs.map(() => 0);
  for (let ms = 0; ms < windowMs; ms += 50) {
    for (const [index, rig] of rigs.entries()) {
      counts[index]! += rig.take(1).length;
      if (rig.queue.rate.wanted === 0) continue;
      rig.queue.receivePermits(first.queue.rate.grant(index, rig.queue.rate.wanted), rig.now);
      counts[index]! += rig.take(1).length;
    }
    for (const rig of rigs) rig.nowMs += 50;
  }
  return counts;
}

it.each([1, 9])('the only partition with records gets the whole rate of %i', (max) => {
  const rigs = partitionsWith(max, [0, 0, 50]);

  expect([runWindow(rigs), runWindow(rigs)]).toEqual(Array(2).fill([0, 0, max]));
});

it.each([1, 2, 4, 9])(
  'three partitions with backlogs share a rate of %i, and none waits for more than two windows',
  (max) => {
    const rigs = partitionsWith(max, [100, 100, 100]);

    const windows = Array.from({ length: 9 }, () => runWindow(rigs));

    expect(windows.map((counts) => counts.reduce((sum, count) => sum + count))).toEqual(Array(9).fill(max));
    for (const index of rigs.keys()) expect(windows.map((counts) => counts[index]).join()).not.toContain('0,0,0');
  },
);

it('a partition whose records were cancelled loses its turn', () => {
  const rigs = partitionsWith(1, [5, 5]);
  runWindow(rigs);

  rigs[1]!.queue.jobs.drain(0, Infinity, true);

  expect(runWindow(rigs)).toEqual([1, 0]);
});

it('the window holds through a new leader and further partitions', () => {
  const first = partitionsWith(5, [2])[0]!;
  first.take(1);
  first.partitionCount = 2;
  expect(first.queue.rate.grant(1, 2).permits).toBe(2);
  first.store();
  first.nowMs += 500;

  first.failOver();

  expect(first.queue.rate.grant(1, 5)).toEqual({ permits: 1, endsInMs: 1_500 });
});

it('a record that is put back returns its permit, which ends with its window', () => {
  const rig = partitionsWith(1, [0, 5])[1]!;
  rig.queue.receivePermits({ permits: 1, endsInMs: 100 }, rig.now);

  rig.report(1, 'putBack', rig.take(1));
  expect(rig.take(1)).toEqual([0]);
  rig.report(1, 'putBack', [0]);
  rig.nowMs += 100;

  expect(rig.take(1)).toEqual([]);
});
