import { CronExpressionParser } from 'cron-parser';
import { expect, it } from 'vitest';
import { dueRun, nextRunMs, type Times } from '../src/schedules/planned-times.ts';

const timesOf = (cron: string, timeZone: string): Times => ({ name: 'n', cron, timeZone, everyMs: 0 });

async function runsOf(cron: string, timeZone: string, from: string, count: number): Promise<number[]> {
  const runs: number[] = [];
  while (runs.length < count) runs.push(await nextRunMs(timesOf(cron, timeZone), runs.at(-1) ?? Date.parse(from)));
  return runs;
}

it.each([
  ['30 2 * * *', 'Europe/Berlin', '2027-03-27', ['03-27T01:30', '03-28T01:30', '03-29T00:30']],
  ['30 2 * * *', 'Europe/Berlin', '2027-10-30', ['10-30T00:30', '10-31T00:30', '11-01T01:30']],
  ['30 * * * *', 'Europe/Berlin', '2027-10-31', ['10-31T00:30', '10-31T01:30', '10-31T02:30']],
  ['15 2 * * *', 'Australia/Lord_Howe', '2027-10-01', ['10-01T15:45', '10-02T15:45', '10-03T15:15']],
  ['45 1 * * *', 'Australia/Lord_Howe', '2027-04-02', ['04-02T14:45', '04-03T14:45', '04-04T15:15']],
])('"%s" in %s runs through the change of the clocks after %s', async (cron, zone, from, expected) => {
  expect((await runsOf(cron, zone, from, 3)).map((ms) => new Date(ms).toISOString().slice(5, 16))).toEqual(expected);
});

it.each(['Australia/Lord_Howe', 'Antarctica/Troll', 'America/Santiago', 'Pacific/Chatham', 'Africa/Casablanca'])(
  'a daily schedule in %s runs once on each day of a year',
  async (timeZone) => {
    const format = new Intl.DateTimeFormat('en-CA', { timeZone });
    for (const cron of ['0 0 * * *', '15 2 * * *']) {
      const days = (await runsOf(cron, timeZone, '2027-01-01', 365)).map(
        (ms) => Date.parse(format.format(ms)) / 86_400_000,
      );
      expect(days).toEqual(days.map((_, index) => days[0]! + index));
    }
  },
);

it.each([
  '*/20 5 4 * * *',
  '0 9 L * *',
  '0 9 * * 5L',
  '0 9 * * 7',
  '0 9 ? * 1#5',
  '0 9 13 * FRI',
  '0 9 */9 2,8 ?',
  'H H * * H',
  '@monthly',
])('"%s" has the runs that cron-parser finds', async (cron) => {
  const currentDate = '2027-01-01T00:00:00.500Z';
  const expected = CronExpressionParser.parse(cron, { currentDate, tz: 'UTC', hashSeed: 'n' }).take(12);
  expect(await runsOf(cron, '', currentDate, 12)).toEqual(expected.map((run) => run.getTime()));
});

it('the last run of a long outage is found, and so is a run in decades', async () => {
  const due = await dueRun(
    timesOf('*/5 * * * *', 'Asia/Kolkata'),
    Date.parse('2027-01-01'),
    Date.parse('2028-01-01T00:07Z'),
  );

  expect(due).toEqual({
    plannedMs: Date.parse('2028-01-01T00:05Z'),
    missed: 100,
    nextMs: Date.parse('2028-01-01T00:10Z'),
  });
  expect(await runsOf('0 0 * 2 1#5', '', '2027-01-01', 1)).toEqual([Date.parse('2044-02-29')]);
});
