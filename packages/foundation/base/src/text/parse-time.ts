/** Parses a time as people type it: a date, milliseconds since 1970, or an age. */
import { parseTypedSetting } from '../settings/parse-typed.ts';

/** Milliseconds since 1970, or a problem. A problem or a doubt continues a sentence that begins with the typed text. */
export type ParsedTime = { readonly timeMs: number; readonly doubt?: string } | { readonly problem: string };

/** From this value on, a number is considered to be seconds since 1970 (a time from 2001 on) … */
const secondsFrom = 1e9;
/** … and from this value on milliseconds (from 1973 on). */
const millisecondsFrom = 1e11;
/** From this value on, a number has a smaller unit than milliseconds. */
const millisecondsEnd = 1e14;

const isoDate =
  /^(\d{4})-(\d\d)-(\d\d)(?:[T ](\d\d):(\d\d)(?::(\d\d)(?:[.,](\d{1,9}))?)?)?\s*(Z|[+-]\d\d(?::?\d\d)?)?$/i;

/** A date without a time zone is in UTC. */
export function parseTime(text: string, nowMs: number): ParsedTime {
  const trimmed = text.trim();
  if (/^\d+$/.test(trimmed)) return numberOf(trimmed);
  const timeMs = ageOf(trimmed, nowMs) ?? dateOf(trimmed);
  if (timeMs !== undefined) return { timeMs };
  return {
    problem: `is no time; write a date such as ${new Date(nowMs).toISOString()} (UTC when it has no time zone), milliseconds since 1970, or an age such as 2h`,
  };
}

function numberOf(digits: string): ParsedTime {
  const timeMs = Number(digits);
  if (timeMs > 0 && timeMs < secondsFrom)
    return { timeMs, doubt: `is in January 1970; an age has a unit, such as ${digits}h or ${digits}d` };
  if (timeMs >= secondsFrom && timeMs < millisecondsFrom)
    return {
      problem: `looks like seconds since 1970; write milliseconds, ${digits}000, or ${new Date(timeMs * 1000).toISOString()}`,
    };
  if (timeMs < millisecondsEnd) return { timeMs };
  return { problem: 'has too many digits for milliseconds since 1970; leave out the last ones' };
}

function ageOf(text: string, nowMs: number): number | undefined {
  const duration = { name: '', documentation: '', kind: 'duration', default: 0, min: 0, applies: 'dynamic' } as const;
  const age = parseTypedSetting(duration, text);
  return age.ok ? Math.max(0, nowMs - age.value) : undefined;
}

function dateOf(text: string): number | undefined {
  const match = isoDate.exec(text);
  if (match === null) return writtenDate(text);
  const [, year = '', month = '', day = '', hour = '00', minute = '00', second = '00', fraction = '', zone = 'Z'] =
    match;
  if (!isDay(Number(year), Number(month), Number(day)) || Number(hour) > 23) return undefined;
  const offset = zone.toUpperCase() === 'Z' ? 'Z' : `${zone.slice(0, 3)}:${zone.slice(3).replace(':', '') || '00'}`;
  const milliseconds = fraction.slice(0, 3).padEnd(3, '0');
  const time = Date.parse(`${year}-${month}-${day}T${hour}:${minute}:${second}.${milliseconds}${offset}`);
  return Number.isNaN(time) ? undefined : time;
}

const months = ['jan', 'feb', 'mar', 'apr', 'may', 'jun', 'jul', 'aug', 'sep', 'oct', 'nov', 'dec'];

/** A date with the name of its month, as `date` and e-mails have it. Numbers with slashes are ambiguous. */
function writtenDate(text: string): number | undefined {
  const month = months.findIndex((name) => new RegExp(`\\b${name}`, 'i').test(text));
  const [day] = /\b\d{1,2}\b(?!:)/.exec(text) ?? [];
  const [year] = /\b\d{4}\b/.exec(text.replace(/[+-]\d{4}/, '')) ?? [];
  if (month < 0 || !isDay(Number(year), month + 1, Number(day))) return undefined;
  const time = Date.parse(/\b(?:GMT|UTC|Z|[ECMP][SD]T)\b|[+-]\d{4}/.test(text) ? text : `${text} UTC`);
  return Number.isNaN(time) ? undefined : time;
}

function isDay(year: number, month: number, day: number): boolean {
  const date = new Date(Date.UTC(year, month - 1, day));
  return date.getUTCMonth() === month - 1 && date.getUTCDate() === day;
}
