/** The meaning of a field's schema for a database, and the form of its values that all databases accept. */
import { DataError, decimalFromBytes, logicalNames, type Schema, type Struct } from '@ottla/connect';
import type { Encode } from '../database.ts';
import { formatDays, formatTimeMicros, formatTimestamp, timestampOfIso } from '../values/times.ts';

export type Kind =
  | Exclude<Schema['type'], 'struct' | 'map'>
  | 'decimal'
  | 'date'
  | 'time'
  | 'timestamp'
  | 'zonedTime'
  | 'zonedTimestamp'
  | 'interval'
  | 'json'
  | 'uuid'
  | 'bits'
  /** A number of a record without a schema. The next record may have a fraction. */
  | 'number';

export const numberSchema: Schema = { type: 'float64', name: 'number' };

const variableDecimal = 'io.debezium.data.VariableScaleDecimal';
/** The time types by schema name: the kind, and the microseconds in one unit of the value. Dates count days, and do not use it. */
const times = new Map<string | undefined, readonly [Kind, number]>([
  [logicalNames.date, ['date', 0]],
  [logicalNames.time, ['time', 1_000]],
  [logicalNames.timestamp, ['timestamp', 1_000]],
  ['io.debezium.time.Date', ['date', 0]],
  ['io.debezium.time.Time', ['time', 1_000]],
  ['io.debezium.time.MicroTime', ['time', 1]],
  ['io.debezium.time.NanoTime', ['time', 0.001]],
  ['io.debezium.time.Timestamp', ['timestamp', 1_000]],
  ['io.debezium.time.MicroTimestamp', ['timestamp', 1]],
  ['io.debezium.time.NanoTimestamp', ['timestamp', 0.001]],
  ['io.debezium.time.MicroDuration', ['interval', 1]],
]);
const others = new Map<string | undefined, Kind>([
  [logicalNames.decimal, 'decimal'],
  [variableDecimal, 'decimal'],
  [numberSchema.name, 'number'],
  ['io.debezium.time.ZonedTime', 'zonedTime'],
  ['io.debezium.time.ZonedTimestamp', 'zonedTimestamp'],
  ['io.debezium.time.IsoDate', 'date'],
  ['io.debezium.time.IsoTime', 'time'],
  ['io.debezium.time.IsoTimestamp', 'timestamp'],
  ['io.debezium.time.Interval', 'interval'],
  ['io.debezium.data.Json', 'json'],
  ['io.debezium.data.Uuid', 'uuid'],
  ['io.debezium.data.Bits', 'bits'],
]);

export function kindOf({ name, type }: Schema): Kind {
  return times.get(name)?.[0] ?? others.get(name) ?? (type === 'struct' || type === 'map' ? 'json' : type);
}

export function isInteger(kind: Kind): boolean {
  return /^int\d/.test(kind);
}

/** The schema of the innermost items of an array. Any other schema stays. */
export function itemOf(schema: Schema): Schema {
  return schema.type === 'array' ? itemOf(schema.items) : schema;
}

/** Encodes values as SQL text or bytes. Timestamps are in UTC, with `zone` as their suffix. Nested values become JSON. */
export function encoderOf(schema: Schema, zone: string): Encode {
  const [kind, unit = 1] = times.get(schema.name) ?? [];
  if (kind === 'date') return (value) => formatDays(Number(value));
  if (kind === 'time' || kind === 'interval') return (value) => formatTimeMicros(Math.trunc(Number(value) * unit));
  if (kind === 'timestamp' && unit < 1)
    return (value) => formatTimestamp(BigInt(value as bigint | number) / 1_000n, 'micros', zone);
  if (kind === 'timestamp') return (value) => formatTimestamp(value as bigint, unit === 1 ? 'micros' : 'millis', zone);
  if (schema.name?.startsWith('io.debezium.time.Iso') === true) {
    const end = schema.name.endsWith('Timestamp') ? zone : '';
    return (value) => timestampOfIso((value as string).replace('T', ' ').replace(/Z$/, end));
  }
  if (schema.name === variableDecimal)
    return (value) =>
      decimalFromBytes((value as Struct)['value'] as Uint8Array, boundedScale((value as Struct)['scale']));
  if (schema.type === 'array' || schema.type === 'struct' || schema.type === 'map') return jsonOf;
  return (value) => {
    if (typeof value === 'number') return `${value}`;
    if (typeof value === 'string' || value instanceof Uint8Array) return value;
    return typeof value === 'object' ? jsonOf(value) : `${value as number | boolean | bigint}`;
  };
}

/** PostgreSQL allows no more digits, and a scale of millions would take minutes. */
function boundedScale(scale: unknown): number {
  if (Math.abs(Number(scale)) <= 131_072) return Number(scale);
  throw new DataError('The scale of the decimal is out of range.');
}

function jsonOf(value: unknown): string {
  if (typeof value === 'bigint') return String(value);
  if (typeof value !== 'object' || value === null) return JSON.stringify(value ?? null);
  if (value instanceof Uint8Array) return `"${Buffer.from(value).toString('base64')}"`;
  if (Array.isArray(value)) return `[${value.map(jsonOf).join()}]`;
  const entries: [unknown, unknown][] =
    value instanceof Map ? [...(value as Map<unknown, unknown>)] : Object.entries(value);
  return `{${entries.map(([key, item]) => `${JSON.stringify(typeof key === 'string' ? key : jsonOf(key))}:${jsonOf(item)}`).join()}}`;
}
