/** Kafka's transforms that change the values of fields: `Cast` and `MaskField`. Numbers are converted as in Java. */
import {
  DataError,
  getField,
  logicalNames,
  type Schema,
  type Struct,
  setField,
  type TransformPlugin,
} from '@ottla/connect';
import {
  bufferOf,
  bySchema,
  checkedInteger,
  inField,
  integerBits,
  isBytes,
  mismatch,
  narrowed,
  scaleOf,
} from '../data.ts';
import { decimalText, doubleText, floatText, plainDecimal } from '../numbers.ts';
import { dayMs, timeOfLogical } from './date-format.ts';
import { definePartTransform, fieldsOf, pairsOf, structOf, withFields } from './part.ts';

const targets = ['int8', 'int16', 'int32', 'int64', 'float32', 'float64', 'boolean', 'string'] as const;
type Target = (typeof targets)[number];

const targetOf = (word = ''): Target | undefined => targets.find((target) => target === word.toLowerCase());

export const cast: TransformPlugin = definePartTransform({
  name: 'cast',
  className: 'Cast',
  doc: 'Converts fields, or the whole key or value, to another type. As in Java, a number that is too large loses its high bits.',
  settings: {
    spec: {
      type: 'list',
      required: true,
      doc: `A list of \`field:type\` pairs, or a single type for the whole key or value. Types: ${targets.join(', ')}.`,
    },
  },
  validate: ({ spec }) =>
    pairsOf(spec).every((pair) => targetOf(pair.at(-1)) && (pair.length === 2 || pair.length + spec.length === 2))
      ? []
      : [{ setting: 'spec', message: `spec must be one type, or pairs field:type. Types: ${targets.join(', ')}.` }],
  create: ({ spec }) => {
    const whole = targetOf(spec[0]);
    if (whole !== undefined) {
      const schemaOf = bySchema((old: Schema): Schema => {
        const { name, version, doc, parameters } = old;
        return { ...castSchema(old, whole), ...(isLogical(old) ? {} : { name, version, doc, parameters }) };
      });
      return (schema, value) => ({ schema: schema && schemaOf(schema), value: castValue(schema, value, whole) });
    }
    const casts = new Map(pairsOf(spec).map(([name = '', type]) => [name, targetOf(type) ?? 'string']));
    const schemaOf = bySchema((schema: Schema): Schema => {
      const fields = fieldsOf(schema).map((field) => {
        const target = casts.get(field.name);
        return target === undefined ? field : { name: field.name, schema: castSchema(field.schema, target) };
      });
      return { ...withFields(schema, fields), optional: schema.optional };
    });
    const change = changing([...casts.keys()], (schema, value, name) =>
      castValue(schema, value, casts.get(name) ?? 'string'),
    );
    return (schema, value) => ({ schema: schema && schemaOf(schema), value: change(schema, value) });
  },
});

/** Changes the named fields that are not null. Without a schema, a missing field becomes null, as in Kafka. */
export function changing(
  names: readonly string[],
  change: (schema: Schema | undefined, value: unknown, name: string) => unknown,
): (schema: Schema | undefined, value: unknown) => Struct {
  const untyped = names.map((name) => ({ name, schema: undefined }));
  const typed = bySchema((schema: Schema) => fieldsOf(schema).filter(({ name }) => names.includes(name)));
  return (schema, value) => {
    const result = { ...structOf(value) };
    for (const field of schema === undefined ? untyped : typed(schema)) {
      const old = getField(result, field.name);
      try {
        setField(result, field.name, old === null ? null : change(field.schema, old, field.name));
      } catch (thrown) {
        throw inField(field.name, thrown);
      }
    }
    return result;
  };
}

const isLogical = ({ name }: Schema): boolean => Object.values<string | undefined>(logicalNames).includes(name);

function castSchema(old: Schema, type: Target): Schema {
  const fallback = old.default ?? undefined;
  return { type, optional: old.optional, default: fallback === undefined ? undefined : castValue(old, fallback, type) };
}

function castValue(schema: Schema | undefined, value: unknown, target: Target): unknown {
  const isDecimal = schema !== undefined && scaleOf(schema) !== undefined;
  if (typeof value === 'string') return isDecimal ? castDecimal(value, target) : parsed(value, target);
  if (isBytes(value) && target === 'string') return bufferOf(value).toString('base64');
  if (typeof value === 'boolean') return target === 'string' ? String(value) : castNumber(Number(value), target, false);
  if (typeof value !== 'number' && typeof value !== 'bigint') mismatch(value, `a value that can become ${target}`);
  const isFloat = schema?.type.startsWith('float') ?? (typeof value === 'number' && !Number.isSafeInteger(value));
  if (target !== 'string') return castNumber(value, target, isFloat);
  if (isFloat) return (schema?.type === 'float32' ? floatText : doubleText)(Number(value));
  const timeMs = timeOfLogical(schema, value);
  if (timeMs === undefined) return String(value);
  // Kafka chooses the form by the value, so a timestamp at midnight is a date.
  const text = new Date(timeMs).toISOString();
  if (timeMs >= 0 && timeMs < dayMs && schema?.name !== logicalNames.date) return text.slice(-13);
  return timeMs % dayMs === 0 ? text.slice(0, -14) : text;
}

function castDecimal(text: string, target: Target): unknown {
  if (target === 'string') return decimalText(text);
  return castNumber(target.startsWith('float') ? Number(text) : BigInt(text.split('.')[0] ?? ''), target, false);
}

function castNumber(value: number | bigint, target: Exclude<Target, 'string'>, isFloat: boolean): unknown {
  if (target === 'float32') return Math.fround(Number(value));
  if (target === 'float64') return Number(value);
  const bits = target === 'boolean' ? 64 : integerBits[target];
  const integer = BigInt.asIntN(bits, isFloat ? saturated(Number(value), Math.max(bits, 32)) : BigInt(value));
  return target === 'boolean' ? integer !== 0n : narrowed(integer);
}

function saturated(value: number, bits: number): bigint {
  const bound = 2 ** (bits - 1);
  return value >= bound ? BigInt(bound) - 1n : BigInt(Math.trunc(Math.max(value, -bound)) || 0);
}

function parsed(text: string, target: Target): unknown {
  if (target === 'string') return text;
  if (target === 'boolean') return text.toLowerCase() === 'true';
  if (target === 'float32' || target === 'float64') {
    if (/^[+-]?(?:NaN|Infinity|(?:\d+(?:\.\d*)?|\.\d+)(?:[eE][+-]?\d+)?)$/.test(text.trim()))
      return castNumber(Number(text), target, true);
  } else if (/^[+-]?\d{1,40}$/.test(text)) return checkedInteger(narrowed(BigInt(text)), target);
  throw new DataError(`the text is no ${target}`);
}

export const maskField: TransformPlugin = definePartTransform({
  name: 'mask-field',
  className: 'MaskField',
  doc: 'Replaces field values with the empty value for their type. Null stays null.',
  settings: {
    fields: { type: 'list', required: true, doc: 'The names of the fields.' },
    replacement: { type: 'string', doc: 'A custom replacement value for strings and numbers.' },
  },
  create: ({ fields, replacement }) => {
    const change = changing(fields, (schema, value) => masked(schema, value, replacement));
    return (schema, value) => ({ schema, value: change(schema, value) });
  },
});

function masked(schema: Schema | undefined, value: unknown, replacement: string | undefined): unknown {
  const scale = schema && scaleOf(schema);
  if (scale !== undefined) return plainDecimal(replacement ?? '0', scale);
  if (typeof value === 'string') return replacement ?? '';
  if (typeof value === 'number' || typeof value === 'bigint')
    return replacement === undefined ? 0 : parsed(replacement, targetOf(schema?.type) ?? 'float64');
  if (replacement !== undefined) mismatch(value, 'a string or a number for the replacement');
  if (typeof value === 'boolean') return false;
  if (Array.isArray(value)) return [];
  if (isBytes(value)) return new Uint8Array(0);
  if (schema?.type === 'struct') throw new DataError('a struct cannot be masked; flatten it first, or remove it');
  return value instanceof Map ? new Map() : {};
}
