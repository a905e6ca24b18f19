/** The patterns of Java's `SimpleDateFormat`, in UTC and with the names and weeks of the United States. */
import { messageOf } from '@ottla/base';
import { type ConfigProblem, DataError, logicalNames, type Schema } from '@ottla/connect';

export const dayMs = 86_400_000;

const months = 'January February March April May June July August September October November December'.split(' ');
const days = 'Sunday Monday Tuesday Wednesday Thursday Friday Saturday'.split(' ');

/** Milliseconds for a value of Connect's `Date`, `Time` or `Timestamp`; undefined for other schemas. */
export function timeOfLogical(schema: Schema | undefined, value: unknown): number | undefined {
  if (schema?.name === logicalNames.date) return Number(value) * dayMs;
  return schema?.name === logicalNames.time || schema?.name === logicalNames.timestamp ? Number(value) : undefined;
}

/** A run of one letter, or literal text. */
type Token = { readonly letter: string; readonly count: number } | string;

const dayOfYear = (date: Date): number =>
  Math.floor((date.getTime() - new Date(0).setUTCFullYear(date.getUTCFullYear())) / dayMs) + 1;
/** A week belongs to the year of its Saturday. */
const saturdayOf = (date: Date): Date => new Date(date.getTime() + (6 - date.getUTCDay()) * dayMs);

const numbers: Readonly<Record<string, (date: Date) => number>> = {
  y: (date) => date.getUTCFullYear(),
  Y: (date) => saturdayOf(date).getUTCFullYear(),
  M: (date) => date.getUTCMonth() + 1,
  w: (date) => Math.ceil(dayOfYear(saturdayOf(date)) / 7),
  D: dayOfYear,
  d: (date) => date.getUTCDate(),
  u: (date) => date.getUTCDay() || 7,
  H: (date) => date.getUTCHours(),
  h: (date) => date.getUTCHours() % 12 || 12,
  m: (date) => date.getUTCMinutes(),
  s: (date) => date.getUTCSeconds(),
  S: (date) => date.getUTCMilliseconds(),
};

const zone = String.raw`Z|(?:GMT|UTC)?[+-]\d\d(?::?\d\d)?|GMT|UTC`;
const words: Readonly<Record<string, string>> = { E: '[a-z]+', a: '[ap]m', X: zone, Z: zone, z: zone };

function tokensOf(pattern: string): Token[] {
  return [...pattern.matchAll(/([A-Za-z])\1*|''|'((?:[^']|'')*)'|./gs)].map(([text, letter, quoted]) => {
    if (text === "'") throw new Error('a quote is not closed');
    if (letter === undefined) return (quoted ?? text).replaceAll("''", "'");
    if (letter in numbers || letter in words) return { letter, count: text.length };
    throw new Error(`the letter ${letter} is not supported; put literal text in single quotes`);
  });
}

export function patternProblems(setting: string, pattern: string): ConfigProblem[] {
  try {
    tokensOf(pattern);
    return [];
  } catch (thrown) {
    return [{ setting, message: `${setting} is invalid: ${messageOf(thrown)}.` }];
  }
}

export function formatterOf(pattern: string): (timeMs: number) => string {
  const tokens = tokensOf(pattern);
  return (timeMs) => {
    const date = new Date(timeMs);
    if (Number.isNaN(date.getTime())) throw new DataError('the time is out of range; check unix.precision');
    return tokens.map((token) => (typeof token === 'string' ? token : formatted(date, token))).join('');
  };
}

function formatted(date: Date, { letter, count }: Exclude<Token, string>): string {
  const named = (name = ''): string => (count < 4 ? name.slice(0, 3) : name);
  if (letter === 'M' && count > 2) return named(months[date.getUTCMonth()]);
  if (letter === 'E') return named(days[date.getUTCDay()]);
  if (letter === 'a') return date.getUTCHours() < 12 ? 'AM' : 'PM';
  const number = numbers[letter]?.(date);
  if (number === undefined) return letter === 'X' ? 'Z' : letter === 'Z' ? '+0000' : 'UTC';
  if (letter === 'S' && count > 3) return String(number).padStart(3, '0').padEnd(count, '0');
  return String(count === 2 && letter.toLowerCase() === 'y' ? number % 100 : number).padStart(count, '0');
}

/**
 * Like Java, it ignores text behind the pattern. Unlike Java, it refuses the 31st of February, and takes more than three digits of `S` as a
 * fraction of a second.
 */
export function parserOf(pattern: string): (text: string) => number {
  const tokens = tokensOf(pattern);
  const isNumber = (token: Token | undefined): boolean =>
    typeof token === 'object' && token.letter in numbers && (token.letter !== 'M' || token.count < 3);
  const parts = tokens.map((token, index) => {
    if (typeof token === 'string') return RegExp.escape(token);
    if (!isNumber(token)) return `(${words[token.letter] ?? '[a-z]+'})`;
    return isNumber(tokens[index + 1]) ? `(\\d{${token.count}})` : '(\\d{1,9})(?!\\d)';
  });
  const expression = new RegExp(`^${parts.join('')}`, 'i');
  const letters = tokens.flatMap((token) => (typeof token === 'string' ? [] : [token.letter]));
  return (text) => {
    const groups = expression.exec(text);
    const timeMs =
      groups === null ? Number.NaN : timeOf(new Map(letters.map((one, at) => [one, groups[at + 1] ?? ''])));
    if (Number.isNaN(timeMs)) throw new DataError(`the text is no time in the format ${pattern}`);
    return timeMs;
  };
}

function timeOf(found: ReadonlyMap<string, string>): number {
  // Java reads these letters by rules of weeks that nobody expects.
  if (['Y', 'w', 'D'].some((letter) => found.has(letter)))
    throw new DataError('a format with Y, w or D cannot be read; the year is y, and the day is d');
  const number = (letter: string): number => Number(found.get(letter) ?? 0);
  const [year = '1970', monthText = '1', fraction = '0'] = [found.get('y'), found.get('M'), found.get('S')];
  const isMonth = (name: string): boolean => name.toLowerCase().startsWith(monthText.toLowerCase());
  const month = /^\d/.test(monthText) ? Number(monthText) - 1 : months.findIndex(isMonth);
  const date = new Date(0);
  const century = year.length !== 2 ? 0 : Number(year) < 50 ? 2000 : 1900;
  date.setUTCFullYear(century + Number(year), month, Number(found.get('d') ?? 1));
  const hours = found.has('h') ? (number('h') % 12) + (found.get('a')?.toUpperCase() === 'PM' ? 12 : 0) : number('H');
  if (date.getUTCMonth() !== month || hours > 24 || number('m') > 59 || number('s') > 60) return Number.NaN;
  const [, sign, zoneHours = 0, zoneMinutes = 0] =
    /([+-])(\d\d):?(\d\d)?/.exec(found.get('X') ?? found.get('Z') ?? found.get('z') ?? '') ?? [];
  const offset = (sign === '-' ? -1 : 1) * (Number(zoneHours) * 60 + Number(zoneMinutes));
  return date.setUTCHours(hours, number('m') - offset, number('s'), Number(fraction.slice(0, 3)));
}
