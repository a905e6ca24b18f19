/** Kafka's `TimestampConverter`. */
import { DataError, logicalNames, type Schema, type TransformPlugin } from '@ottla/connect';
import { bySchema, checkedInteger, mismatch, narrowed } from '../data.ts';
import { changing } from './cast.ts';
import { dayMs, formatterOf, parserOf, patternProblems, timeOfLogical } from './date-format.ts';
import { definePartTransform, fieldsOf, withFields } from './part.ts';

const unitsNs = { seconds: 1_000_000_000n, milliseconds: 1_000_000n, microseconds: 1_000n, nanoseconds: 1n } as const;

const schemas = {
  string: { type: 'string' },
  unix: { type: 'int64' },
  Date: { type: 'int32', name: logicalNames.date, version: 1 },
  Time: { type: 'int32', name: logicalNames.time, version: 1 },
  Timestamp: { type: 'int64', name: logicalNames.timestamp, version: 1 },
} as const;

export const timestampConverter: TransformPlugin = definePartTransform({
  name: 'timestamp-converter',
  className: 'TimestampConverter',
  doc: 'Converts a time between text, a Unix timestamp and the Date, Time and Timestamp logical types, in UTC.',
  settings: {
    field: {
      type: 'string',
      default: '',
      doc: 'The field that contains the time. If empty, the whole key or value is converted.',
    },
    'target.type': {
      type: 'enum',
      allowed: ['string', 'unix', 'Date', 'Time', 'Timestamp'],
      required: true,
      doc: 'The type to convert to.',
    },
    format: {
      type: 'string',
      default: '',
      doc: "The pattern for times as text, in the syntax of Java's SimpleDateFormat.",
    },
    'unix.precision': {
      type: 'enum',
      allowed: ['seconds', 'milliseconds', 'microseconds', 'nanoseconds'],
      default: 'milliseconds',
      doc: 'The unit of Unix timestamps.',
    },
  },
  validate: ({ format, 'target.type': target }) =>
    target === 'string' && format.trim() === ''
      ? [{ setting: 'format', message: 'format is required for the target.type string, for example yyyy-MM-dd.' }]
      : patternProblems('format', format),
  create: ({ field, format, 'target.type': target, 'unix.precision': precision }) => {
    const [parse, print, unitNs] = [parserOf(format), formatterOf(format), unitsNs[precision]];
    const read = (schema: Schema | undefined, value: unknown): number => {
      if (typeof value === 'string' && format === '') throw new DataError('a time in text needs the setting format');
      if (typeof value === 'string') return parse(value);
      const timeMs = timeOfLogical(schema, value);
      if (timeMs !== undefined) return timeMs;
      if ((schema?.type ?? 'int64') !== 'int64') mismatch(value, "a string, an int64 or one of Connect's times");
      return Number((BigInt(checkedInteger(value, 'int64')) * unitNs) / unitsNs.milliseconds);
    };
    const write = {
      string: print,
      unix: (timeMs: number) => checkedInteger(narrowed((BigInt(timeMs) * unitsNs.milliseconds) / unitNs), 'int64'),
      Date: (timeMs: number) => Math.floor(timeMs / dayMs),
      Time: (timeMs: number) => ((timeMs % dayMs) + dayMs) % dayMs,
      Timestamp: (timeMs: number) => timeMs,
    }[target];
    const convert = (schema: Schema | undefined, value: unknown): unknown => write(read(schema, value));
    const converted = ({ optional }: Schema): Schema => ({ ...schemas[target], optional });
    const schemaOf = bySchema((schema: Schema): Schema => {
      if (field === '') return converted(schema);
      const fields = fieldsOf(schema).map((one) =>
        one.name === field ? { ...one, schema: converted(one.schema) } : one,
      );
      return { ...withFields(schema, fields), optional: schema.optional };
    });
    const change = field === '' ? convert : changing([field], convert);
    return (schema, value) => ({ schema: schema && schemaOf(schema), value: change(schema, value) });
  },
});
