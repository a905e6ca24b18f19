import { expect, test } from 'vitest';
import { formatDays, formatTimestamp, parseDays, parseTimestamp } from '../src/values/times.ts';

test('dates agree with the calendar of JavaScript, in both directions', () => {
  for (let days = -719_162; days < 2_932_897; days += 997) {
    const text = new Date(days * 86_400_000).toISOString().slice(0, 10);

    expect([parseDays(text), formatDays(days)]).toEqual([days, text]);
  }
});

test.each([
  '1969-12-31 23:59:59.999999',
  '2255-06-05 23:47:34.740993',
  '0044-03-15 12:00:00.500000 BC',
  '200000-01-01 00:00:00',
  '-infinity',
])('the timestamp %s keeps its microseconds', (text) => {
  expect(formatTimestamp(parseTimestamp(text, 'micros'), 'micros', '')).toBe(text);
});
