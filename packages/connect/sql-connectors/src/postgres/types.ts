/** PostgreSQL's types as Debezium has them, from the text that a session with `sessionSettings` gets. */
import { DataError } from '@ottla/connect';
import type { ColumnType, TypeModes } from '../database.ts';
import {
  dateType,
  decimalType,
  fromText,
  named,
  numberType,
  textType,
  timestampType,
  timeType,
} from '../values/column-types.ts';
import { formatTimeMicros, isoOfTimestamp, parseTimeMicros } from '../values/times.ts';

export const sessionSettings: readonly string[] = [
  "datestyle = 'ISO, YMD'",
  "timezone = 'UTC'",
  "intervalstyle = 'iso_8601'",
  "bytea_output = 'hex'",
  'extra_float_digits = 3',
  "lc_monetary = 'C'",
  "client_encoding = 'UTF8'",
];

const unboundedBits = 2 ** 31 - 1;
const dayMicros = 86_400_000_000;

/** `name` is that of `pg_type`, and `modifier` has the length or precision, or is -1. Other types stay text. */
export function builtInType(name: string, modifier: number, modes: TypeModes): ColumnType {
  const precision = modifier < 0 ? 6 : modifier;
  switch (name) {
    case 'bool':
      return fromText({ type: 'boolean' }, (text) => text === 't');
    case 'int2':
      return numberType('int16');
    case 'int4':
      return numberType('int32');
    case 'int8':
    case 'oid':
      return numberType('int64');
    case 'float4':
      return numberType('float32');
    case 'float8':
      return numberType('float64');
    case 'numeric':
      // The scale has 11 bits with a sign.
      if (modifier >= 0) return numericType(modes, (modifier - 4) >> 16, ((modifier - 4) << 21) >> 21);
      return decimalType(modes, undefined, undefined);
    case 'money': {
      const { schema, decode } = decimalType(modes, undefined, 2);
      return fromText(schema, (text) => decode(text.replace(/[$,]/g, '')));
    }
    case 'bytea':
      return fromText({ type: 'bytes' }, (text) => Buffer.from(text.slice(2), 'hex'));
    case 'bit':
    case 'varbit':
      return bitsType(modifier < 0 ? unboundedBits : modifier);
    case 'date':
      return dateType(modes);
    case 'time':
      return timeType(modes, precision);
    case 'timetz':
      return fromText(named('string', 'time.ZonedTime'), timeInUtc);
    case 'timestamp':
      return timestampType(modes, precision);
    case 'timestamptz':
      return fromText(named('string', 'time.ZonedTimestamp'), (text) => isoOfTimestamp(text, precision));
    case 'interval':
      return intervalType(modes);
    case 'json':
    case 'jsonb':
      return textType(named('string', 'data.Json'));
    case 'uuid':
      return textType(named('string', 'data.Uuid'));
    case 'xml':
      return textType(named('string', 'data.Xml'));
    default:
      return textType();
  }
}

function numericType(modes: TypeModes, precision: number, scale: number): ColumnType {
  const { numeric = 'none' } = modes;
  const digits = precision - scale;
  if (numeric !== 'none' && digits < 19 && (scale === 0 || (scale < 0 && numeric !== 'precision_only')))
    return numberType(digits < 3 ? 'int8' : digits < 5 ? 'int16' : digits < 10 ? 'int32' : 'int64');
  const isDouble = numeric === 'best_fit_eager_double' || (numeric === 'best_fit' && precision < 19);
  return isDouble && scale > 0 ? numberType('float64') : decimalType(modes, precision, scale);
}

export function arrayType({ schema, decode }: ColumnType): ColumnType {
  return {
    ...fromText({ type: 'array', items: { ...schema, optional: true } }, (text) =>
      parseArray(text).map((item) => (item === null ? null : decode(item))),
    ),
    lossOf: (text) =>
      String(text).startsWith('[') ? 'has arrays that do not begin at 1. Their bounds are left out.' : undefined,
  };
}

/** The items of `{1,"a b",NULL}`. Bounds before it, as in `[0:1]={1,2}`, are dropped. */
function parseArray(text: string): (string | null)[] {
  const items: (string | null)[] = [];
  let at = text.indexOf('{') + 1;
  if (text[at] === '{')
    throw new DataError(
      'The array has several dimensions. Declare the column so, as in integer[][], to get it as text.',
    );
  while (at < text.length - 1) {
    const isQuoted = text[at] === '"';
    let end = isQuoted ? at + 1 : at;
    while (end < text.length - 1 && text[end] !== (isQuoted ? '"' : ',')) end += text[end] === '\\' ? 2 : 1;
    const item = text.slice(isQuoted ? at + 1 : at, end);
    items.push(isQuoted ? item.replace(/\\(.)/gs, '$1') : item === 'NULL' ? null : item);
    at = end + (isQuoted ? 2 : 1);
  }
  return items;
}

/** The last bit is the lowest bit of the first byte. */
function bitsType(length: number): ColumnType {
  if (length === 1) return fromText({ type: 'boolean' }, (text) => text === '1');
  return fromText(named('bytes', 'data.Bits', { length: String(length) }), (text) => {
    const bits = text.replace(/^0+/, '');
    return Uint8Array.from({ length: Math.ceil(bits.length / 8) }, (_, index) => {
      const end = bits.length - index * 8;
      return Number.parseInt(bits.slice(Math.max(0, end - 8), end), 2);
    });
  });
}

function timeInUtc(text: string): string {
  const [, sign, hours = 0, minutes = 0, seconds = 0] = /([+-])(\d+)(?::(\d+))?(?::(\d+))?$/.exec(text) ?? [];
  const offset = (Number(hours) * 3_600 + Number(minutes) * 60 + Number(seconds)) * (sign === '-' ? -1e6 : 1e6);
  const time = formatTimeMicros((parseTimeMicros(text) - offset + dayMicros) % dayMicros);
  return `${time.includes('.') ? time.replace(/0+$/, '') : time}Z`;
}

function intervalType(modes: TypeModes): ColumnType {
  const partsOf = (text: string): string[] => {
    const match = /^P(?:(.+)Y)?(?:([^T]+)M)?(?:(.+)D)?(?:T(?:(.+)H)?(?:(.+)M)?(?:(.+)S)?)?$/.exec(text);
    if (match === null) throw new DataError(`The interval ${text} has no length.`);
    return [1, 2, 3, 4, 5, 6].map((group) => match[group] ?? '0');
  };
  if (modes.interval === 'string')
    return fromText(named('string', 'time.Interval'), (text) =>
      partsOf(text).reduce((iso, part, index) => iso + part + (['Y', 'M', 'DT', 'H', 'M', 'S'][index] ?? ''), 'P'),
    );
  // A year has 365.25 days, and a month is its twelfth.
  const units = [365.25 * dayMicros, 30.4375 * dayMicros, dayMicros, 3_600e6, 60e6, 1e6];
  return fromText(named('int64', 'time.MicroDuration'), (text) => {
    const parts = partsOf(text).map(Number);
    if (modes.interval === undefined && (parts[0] !== 0 || parts[1] !== 0))
      throw new DataError(
        `The interval ${text} has months, which have no fixed length. Set interval.handling.mode to string, or to numeric for months of 30.4375 days.`,
      );
    return parts.reduce((sum, part, index) => sum + BigInt(Math.round(part * (units[index] ?? 0))), 0n);
  });
}
