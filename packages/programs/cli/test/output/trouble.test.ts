/** The reports about partitions that cannot be read. */
import type { UnreachablePartition } from '@ottla/consumer';
import { expect, it } from 'vitest';
import { Fault } from '../../src/output/trouble.ts';

function hearing(): { readonly fault: Fault; readonly lines: string[]; readonly clock: { nowMs: number } } {
  const lines: string[] = [];
  const clock = { nowMs: 0 };
  const fault = new Fault(
    (line) => lines.push(line),
    'read',
    () => clock.nowMs,
  );
  return { fault, lines, clock };
}

function partition(number: number, nodeId: number, forMs: number): UnreachablePartition {
  return { topic: 't', partition: number, nodeIds: [nodeId], forMs, reason: 'connection refused' };
}

it('the unavailable partitions and their broker are reported after a second, and also their return', () => {
  const { fault, lines } = hearing();
  fault.check([partition(4, 2, 900), partition(1, 2, 900)]);
  expect(lines).toEqual([]);

  fault.check([partition(4, 2, 1_000), partition(1, 2, 1_000)]);
  fault.check([]);

  expect(lines).toEqual([
    'partitions 1, 4 of t (broker 2) cannot be read, trying again: connection refused',
    'partitions 1, 4 of t (broker 2) can be read again',
  ]);
});

it('each broker is reported separately, and repeated at growing intervals', () => {
  const { fault, lines, clock } = hearing();
  for (; clock.nowMs <= 60_000; clock.nowMs += 250) {
    const third = clock.nowMs >= 30_000 ? [partition(3, 3, 1_000)] : [];
    fault.check([partition(1, 2, 1_000 + clock.nowMs), ...third]);
  }
  const of = (broker: number): number => lines.filter((line) => line.includes(`broker ${broker}`)).length;
  expect(lines[0]).toContain('partition 1 of t (broker 2)');
  expect([of(2), of(3)]).toEqual([4, 3]);
});

it('at most twelve partitions are named', () => {
  const { fault, lines } = hearing();
  fault.check(Array.from({ length: 100 }, (_, number) => partition(number, 2, 1_000)));
  expect(lines[0]).toContain('9, 10, 11 and 88 more of t');
});
