import { expect, test } from 'vitest';
import { PollSchedule } from '../src/outbox/poll-schedule.ts';

const yes = (): Promise<boolean> => Promise.resolve(true);
const no = (): Promise<boolean> => Promise.resolve(false);

/** `pausesFor` runs a relay that finds no rows, and returns its pauses. */
function relayWith(pollMs: number): {
  schedule: PollSchedule;
  pausesFor: (durationMs: number, mayBackOff: () => Promise<boolean>) => Promise<number[]>;
} {
  let nowMs = 0;
  const schedule = new PollSchedule({ monotonicMs: () => nowMs }, pollMs);
  return {
    schedule,
    pausesFor: async (durationMs, mayBackOff) => {
      const pauses: number[] = [];
      for (const untilMs = nowMs + durationMs; nowMs < untilMs; nowMs += pauses.at(-1) ?? 0)
        pauses.push(await schedule.pauseMsAfter(0, mayBackOff));
      return pauses;
    },
  };
}

test('a second after the last row, the pauses double up to pollInterval', async () => {
  const { schedule, pausesFor } = relayWith(5_000);
  schedule.expectRows();

  expect(new Set(await pausesFor(1_000, yes))).toEqual(new Set([20]));
  expect(await pausesFor(15_000, yes)).toEqual([20, 40, 80, 160, 320, 640, 1_280, 2_560, 5_000, 5_000]);
  expect(await schedule.pauseMsAfter(1, yes)).toBe(20);
});

test('the relay does not back off while a transaction has rows', async () => {
  const { pausesFor } = relayWith(5_000);

  expect(new Set(await pausesFor(60_000, no))).toEqual(new Set([100]));
  expect((await pausesFor(15_000, yes)).at(-1)).toBe(5_000);
});

test('an add during the check for open transactions keeps the relay busy', async () => {
  const { schedule } = relayWith(5_000);

  await schedule.pauseMsAfter(0, () => {
    schedule.expectRows();
    return yes();
  });

  expect(schedule.isBusy).toBe(true);
});

test('no pause is longer than pollInterval', async () => {
  const { pausesFor } = relayWith(10);

  expect(new Set([...(await pausesFor(2_000, no)), ...(await pausesFor(2_000, yes))])).toEqual(new Set([10]));
});
