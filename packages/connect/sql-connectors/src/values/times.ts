/** Dates and times between the text of SQL and counts since 1970, in the proleptic Gregorian calendar and in UTC. */

const dayMicros = 86_400_000_000;
/** PostgreSQL's JDBC driver gives these numbers to infinite timestamps, and Debezium passes them on. */
const infinity = 9_223_372_036_825_200_000n;
const minusInfinity = -9_223_372_036_832_400_000n;
/** Those infinite timestamps as days, truncated to 32 bits. */
const infinityDays = -2_147_472_692;
const minusInfinityDays = -2_147_472_691;

/** The days of `2024-02-29`, `0044-03-15 BC` or `infinity`. A time may follow the date. */
export function parseDays(text: string): number {
  if (text.endsWith('y')) return text === 'infinity' ? infinityDays : minusInfinityDays;
  const dash = text.indexOf('-', 4);
  const written = digits(text, 0, dash);
  const month = digits(text, dash + 1, dash + 3);
  // The year begins in March, so that a leap day is its last day.
  const year = (text.endsWith('BC') ? 1 - written : written) - (month <= 2 ? 1 : 0);
  const leapDays = Math.floor(year / 4) - Math.floor(year / 100) + Math.floor(year / 400);
  const dayOfYear = Math.floor((153 * ((month + 9) % 12) + 2) / 5) + digits(text, dash + 4, dash + 6) - 1;
  return year * 365 + leapDays + dayOfYear - 719_468;
}

/** The microseconds of `13:05:59.25` or `-838:59:59`, which begins at `start`. Other text may follow. */
export function parseTimeMicros(text: string, start = 0): number {
  if (text[start] === '-') return 0 - parseTimeMicros(text, start + 1);
  const colon = text.indexOf(':', start);
  const minutes = digits(text, start, colon) * 60 + digits(text, colon + 1, colon + 3);
  let micros = (minutes * 60 + digits(text, colon + 4, colon + 6)) * 1e6;
  if (text[colon + 6] !== '.') return micros;
  for (let at = colon + 7, unit = 100_000; unit >= 1; at++, unit /= 10) {
    const digit = text.charCodeAt(at) - 48;
    if (!(digit >= 0 && digit <= 9)) break;
    micros += digit * unit;
  }
  return micros;
}

/** The microseconds or milliseconds of `2024-02-29 13:05:59.25`. */
export function parseTimestamp(text: string, unit: 'micros' | 'millis'): bigint {
  if (text.endsWith('y')) return text === 'infinity' ? infinity : minusInfinity;
  const [days, micros] = [parseDays(text), parseTimeMicros(text, text.indexOf(' ') + 1)];
  if (unit === 'millis') return BigInt(days * 86_400_000 + Math.floor(micros / 1_000));
  const total = days * dayMicros + micros;
  return Number.isSafeInteger(total) ? BigInt(total) : BigInt(days) * BigInt(dayMicros) + BigInt(micros);
}

/** ISO 8601 for a timestamp in UTC, such as `2024-02-29 13:05:59.25+00`, with at least `precision` decimals. */
export function isoOfTimestamp(text: string, precision: number): string {
  if (text.endsWith('y')) return text;
  const [space, dash] = [text.indexOf(' '), text.indexOf('-', 4)];
  const plus = text.indexOf('+', space);
  const fraction = text.slice(space + 10, plus < 0 ? undefined : plus).padEnd(precision, '0');
  let year = dash > 4 ? `+${text.slice(0, dash)}` : text.slice(0, dash);
  if (text.endsWith('BC')) year = `${Number(year) > 1 ? '-' : ''}${pad(Number(year) - 1, 4)}`;
  return `${year}${text.slice(dash, space)}T${text.slice(space + 1, space + 9)}${fraction === '' ? '' : '.'}${fraction}Z`;
}

/** The inverse of `isoOfTimestamp` for years that ISO 8601 and SQL write differently. Other text stays. */
export function timestampOfIso(text: string): string {
  const match =
    text[0] === '+' || text[0] === '-' || text.startsWith('0000') ? /^([+-]?\d{4,})(-.*)$/.exec(text) : null;
  if (match === null) return text;
  const year = Number(match[1]);
  return year > 0 ? `${year}${match[2] ?? ''}` : `${pad(1 - year, 4)}${match[2] ?? ''} BC`;
}

/** The inverse of `parseDays`. `time` stands between the date and the era. */
export function formatDays(days: number, time = ''): string {
  if (days === infinityDays || days === minusInfinityDays) return days === infinityDays ? 'infinity' : '-infinity';
  const era = Math.floor((days + 719_468) / 146_097);
  const day = days + 719_468 - era * 146_097;
  const years = Math.floor(
    (day - Math.floor(day / 1_460) + Math.floor(day / 36_524) - Math.floor(day / 146_096)) / 365,
  );
  const dayOfYear = day - (365 * years + Math.floor(years / 4) - Math.floor(years / 100));
  const fromMarch = Math.floor((5 * dayOfYear + 2) / 153);
  const year = era * 400 + years + (fromMarch >= 10 ? 1 : 0);
  const rest = `-${two(((fromMarch + 2) % 12) + 1)}-${two(dayOfYear - Math.floor((153 * fromMarch + 2) / 5) + 1)}${time}`;
  return year > 0 ? pad(year, 4) + rest : `${pad(1 - year, 4)}${rest} BC`;
}

/** The inverse of `parseTimeMicros`. */
export function formatTimeMicros(micros: number): string {
  if (micros < 0) return `-${formatTimeMicros(-micros)}`;
  const seconds = Math.floor(micros / 1e6);
  const fraction = micros - seconds * 1e6;
  const clock = `${two(Math.floor(seconds / 3_600))}:${two(Math.floor(seconds / 60) % 60)}:${two(seconds % 60)}`;
  return fraction === 0 ? clock : `${clock}.${pad(fraction, 6)}`;
}

/** The inverse of `parseTimestamp`. `zone` follows the time. */
export function formatTimestamp(count: bigint | number, unit: 'micros' | 'millis', zone: string): string {
  const [perDay, factor] = unit === 'micros' ? [dayMicros, 1] : [86_400_000, 1_000];
  const near = Number(count);
  if (Math.abs(near) < 2 ** 52) {
    const days = Math.floor(near / perDay);
    return formatDays(days, ` ${formatTimeMicros((near - days * perDay) * factor)}${zone}`);
  }
  const [exact, day] = [BigInt(count), BigInt(perDay)];
  if (exact >= infinity || exact <= minusInfinity) return exact > 0n ? 'infinity' : '-infinity';
  const rest = ((exact % day) + day) % day;
  return formatDays(Number((exact - rest) / day), ` ${formatTimeMicros(Number(rest) * factor)}${zone}`);
}

function digits(text: string, start: number, end: number): number {
  let value = 0;
  for (let at = start; at < end; at++) value = value * 10 + text.charCodeAt(at) - 48;
  return value;
}

function two(value: number): string {
  return value < 10 ? `0${value}` : `${value}`;
}

/** With leading zeros. */
export function pad(value: number, length: number): string {
  return String(value).padStart(length, '0');
}
