/** The bounds of the failed attempts that a queue keeps, and the grace period of locks. */
import { expect, test } from 'vitest';
import { Rig } from './rig.ts';

const rules = { readsOptions: true, keepsFailures: true, deliveriesMax: 255 };

function failAll(rig: Rig, reason: string, stack: string): void {
  for (const offset of rig.take(1)) {
    const one = {
      startOffset: offset,
      endOffset: offset + 1,
      verdict: 'retry',
      reason: Buffer.from(reason),
      stack,
    } as const;
    rig.queue.acknowledge(1, [one], rig.now);
  }
  rig.queue.advance(rig.now);
}

test('a record keeps its last ten attempts, 200 characters of their errors, and 4,096 of the last stack trace', () => {
  const rig = new Rig(rules);
  rig.append(1);

  for (let attempt = 1; attempt <= 12; attempt += 1) failAll(rig, '😀'.repeat(200), 's'.repeat(100_000));
  rig.store();
  rig.failOver();

  const { stack, attempts = [] } = rig.queue.jobs.failuresOf(0) ?? {};
  expect(stack).toBe(`${'s'.repeat(4_095)}…`);
  expect(attempts.map(({ attempt }) => attempt)).toEqual([3, 4, 5, 6, 7, 8, 9, 10, 11, 12]);
  expect(attempts[0]?.error).toBe(`${'😀'.repeat(99)}…`);
});

test('the stack traces of a partition stay within 16 MiB, and the last errors outlast them', () => {
  const rig = new Rig({ ...rules, locksMax: 5_000 });
  rig.append(5_000);

  failAll(rig, 'no paper', 's'.repeat(4_096));

  expect(rig.memory.historyBytes).toBeLessThan(18 * 1024 * 1024);
  expect(rig.queue.jobs.status(0)).toMatchObject({ error: 'no paper', failures: undefined });
  expect(rig.queue.jobs.failuresOf(4_999)?.stack).toHaveLength(4_096);
});

test.each([0, 1_000])('the failures of a finished record last as long as its outcome: %i ms', (resultsMs) => {
  const rig = new Rig({ ...rules, resultsMs });
  rig.append(1);
  failAll(rig, 'no paper', 'stack');

  rig.report(1, 'accept', rig.take(1));
  expect(rig.queue.jobs.failuresOf(0)?.stack).toBe(resultsMs > 0 ? 'stack' : undefined);
  rig.nowMs += resultsMs;
  rig.queue.advance(rig.now);

  expect(rig.queue.jobs.failuresOf(0)).toBeUndefined();
});

test('below its feature level, a failure stores only the pages that 0.6.0 reads', () => {
  const rig = new Rig({ ...rules, keepsFailures: false });
  rig.append(1);

  failAll(rig, 'no paper', 'stack');
  rig.store();

  expect([...rig.pages.keys()].map((index) => index / 2 ** 45).sort()).toEqual([0, 2]);
});

test('only a worker that asks for it gets the grace period, and a new leader grants it to all', () => {
  const rig = new Rig({ lockMs: 1_000, lockGraceMs: 100, keepsLocks: true });
  const lockEnds = (): unknown[] => [0, 1].map((offset) => rig.queue.jobs.status(offset).untilMs);
  rig.append(2);
  rig.read();

  for (const hasGrace of [false, true]) rig.queue.acquire(1, 1, rig.now, { name: '', hasGrace });
  expect(lockEnds()).toEqual([1_000, 1_100]);
  rig.store();
  rig.failOver();

  expect(lockEnds()).toEqual([1_100, 1_100]);
});
