import { expect, test } from 'vitest';
import { type DiskHealth, openDiskHealth, stepDiskHealth } from '../../src/disk/disk-health.ts';

function wait(state: DiskHealth, seconds: number): DiskHealth {
  for (let second = 0; second < seconds; second += 1)
    stepDiskHealth(state, { kind: 'ticked', elapsedMs: 1000, waitedMs: 1000 });
  return state;
}

function work(state: DiskHealth, seconds: number): void {
  stepDiskHealth(state, { kind: 'responded' });
  for (let second = 0; second < seconds; second += 1) {
    stepDiskHealth(state, { kind: 'ticked', elapsedMs: 1000, waitedMs: 0 });
    stepDiskHealth(state, { kind: 'responded' });
  }
}

function compared(state: DiskHealth, waitsMs: readonly (number | undefined)[]): DiskHealth['phase'] {
  stepDiskHealth(state, { kind: 'compared', waitsMs });
  return state.phase;
}

/** The seconds from the end of a hang to the return of the broker. */
function secondsAway(state: DiskHealth): number {
  compared(wait(state, 10), [0, 0]);
  let seconds = 0;
  for (; state.phase !== 'working'; seconds += 1) work(state, 1);
  return seconds;
}

test('a disk hangs only if a single call waits for the timeout', () => {
  const state = openDiskHealth(10_000);

  for (let call = 0; call < 5; call += 1) work(wait(state, 9), 0);

  expect(compared(state, [0, 0])).toBe('working');
  expect(wait(state, 10).phase).toBe('hung');
});

test.each([
  { others: [0, 2000], phase: 'withdrawn' },
  { others: [0, undefined], phase: 'withdrawn' },
  { others: [0, 0, 10_000], phase: 'withdrawn' },
  { others: [8000, 3000], phase: 'hung' },
  { others: [undefined, 10_000], phase: 'hung' },
  { others: [], phase: 'hung' },
])('a broker is $phase after 10 s if the others wait for $others ms', ({ others, phase }) => {
  expect(compared(wait(openDiskHealth(10_000), 10), others)).toBe(phase);
});

test('slow disks become better than one that stays hung', () => {
  expect(compared(wait(openDiskHealth(10_000), 21), [5000, 5000])).toBe('withdrawn');
});

test('a comparison that ends after the hang changes nothing', () => {
  const state = wait(openDiskHealth(10_000), 10);

  work(state, 0);

  expect(compared(wait(state, 1), [0, 0])).toBe('hung');
});

test('a disk that responds only now and then does not bring its broker back', () => {
  const state = wait(openDiskHealth(10_000), 10);
  compared(state, [0, 0]);

  for (let call = 0; call < 20; call += 1) work(wait(state, 6), 2);

  expect(state.phase).toBe('withdrawn');
});

test('each withdrawal doubles the time away up to a limit, and ten calm minutes reset it', () => {
  const state = openDiskHealth(10_000);

  expect(Array.from({ length: 6 }, () => secondsAway(state))).toEqual([10, 20, 40, 80, 160, 160]);
  work(state, 600);
  expect(secondsAway(state)).toBe(10);
});
