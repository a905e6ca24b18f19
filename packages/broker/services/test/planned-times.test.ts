import { expect, test } from 'vitest';
import { dueRun, nextRunMs } from '../src/schedules/planned-times.ts';

const inBerlin = (cron: string) => ({ name: 'n', cron, timeZone: 'Europe/Berlin', everyMs: 0 });

/** Each run is planned from the one before it alone, as a new leader does. */
async function runsFrom(cron: string, from: string, count: number): Promise<string[]> {
  const runs = [await nextRunMs(inBerlin(cron), Date.parse(from))];
  while (runs.length < count) runs.push((await dueRun(inBerlin(cron), runs.at(-1)!, runs.at(-1)!)).nextMs);
  return runs.map((ms) => new Date(ms).toISOString().slice(5, 16));
}

test('a daily run happens once in the night in which its hour comes twice (FAULT-214)', async () => {
  expect(await runsFrom('30 2 * * *', '2026-10-24T00:00Z', 3)).toEqual(['10-24T00:30', '10-25T00:30', '10-26T01:30']);
});

test('a daily run happens in the night in which its hour is skipped', async () => {
  expect(await runsFrom('30 2 * * *', '2026-03-28T00:00Z', 3)).toEqual(['03-28T01:30', '03-29T01:30', '03-30T00:30']);
});

test('an hourly run keeps its distance when the clocks change', async () => {
  expect(await runsFrom('0 * * * *', '2026-10-24T23:30Z', 3)).toEqual(['10-25T00:00', '10-25T01:00', '10-25T02:00']);
});

test('after a long outage the last planned time is due', async () => {
  const [plannedMs, nowMs] = [Date.parse('2026-01-01T00:00Z'), Date.parse('2026-02-01T10:00:30Z')];

  expect(await dueRun(inBerlin('* * * * *'), plannedMs, nowMs)).toEqual({
    plannedMs: nowMs - 30_000,
    missed: 100,
    nextMs: nowMs + 30_000,
  });
});
