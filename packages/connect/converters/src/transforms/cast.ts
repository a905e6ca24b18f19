/** Kafka's transforms that change the values of fields: `Cast` and `MaskField`. */
import { printable } from '@ottla/base';
import {
  DataError,
  doubleText,
  getField,
  logicalNames,
  type Schema,
  type Struct,
  setField,
  type TransformPlugin,
  warn,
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
import { decimalText, floatText, plainDecimal } from '../numbers.ts';
import { dayMs, timeOfLogical } from './date-format.ts';
import { definePartTransform, fieldsOf, pairsOf, rejectNested, structOf, withFields } from './part.ts';

const targets = ['int8', 'int16', 'int32', 'int64', 'float32', 'float64', 'boolean', 'string'] as const;
type Target = (typeof targets)[number];

const targetOf = (word = ''): Target | undefined => targets.find((target) => target === word.toLowerCase());

export const cast: TransformPlugin = definePartTransform({
  name: 'cast',
  className: 'Cast',
  doc: 'Converts fields, or the whole key or value, to another type. A number that becomes an integer loses its fraction. The texts `true`, `t`, `yes`, `y`, `on` and `1` are true, and their opposites are false.',
  preset: { strict: 'false' },
  settings: {
    spec: {
      type: 'list',
      required: true,
      doc: `A list of \`field:type\` pairs, or a single type for the whole key or value. Types: ${targets.join(', ')}.`,
    },
    strict: {
      type: 'boolean',
      default: true,
      doc: "Whether a value that the type cannot hold is rejected. Kafka's class names default to `false`: as in Java, a large number loses its high bits, and all text except `true` is false.",
    },
  },
  validate: ({ spec }) =>
    pairsOf(spec).every((pair) => targetOf(pair.at(-1)) && (pair.length === 2 || pair.length + spec.length === 2))
      ? []
      : [{ setting: 'spec', message: `spec must be one type, or pairs field:type. Types: ${targets.join(', ')}.` }],
  create: ({ spec, strict }) => {
    const convert = strict ? castStrictly : castValue;
    const whole = targetOf(spec[0]);
    if (whole !== undefined) {
      const schemaOf = bySchema((old: Schema): Schema => {
        const { name, version, doc, parameters } = old;
        return { ...castSchema(old, whole), ...(isLogical(old) ? {} : { name, version, doc, parameters }) };
      });
      return (schema, value) => ({ schema: schema && schemaOf(schema), value: convert(schema, value, whole) });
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
      convert(schema, value, casts.get(name) ?? 'string'),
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

/** Like `castValue`, but throws where Java would give another value. */
function castStrictly(schema: Schema | undefined, value: unknown, target: Target): unknown {
  if (target === 'string') return castValue(schema, value, target);
  const isText = typeof value === 'string' && (schema === undefined || scaleOf(schema) === undefined);
  if (isText && target === 'boolean') {
    if (/^(true|t|yes|y|on|1)$/i.test(value.trim())) return true;
    if (/^(false|f|no|n|off|0)$/i.test(value.trim())) return false;
    throw new DataError('the text is no boolean');
  }
  const result = castValue(schema, value, target);
  if (target === 'float32' || target === 'float64') {
    if (Number.isFinite(result) || /NaN|Infinity/.test(String(value))) return result;
  } else if (!Number.isNaN(Number(value))) {
    if (target === 'boolean') return Number(value) !== 0;
    // A decimal is text, and may have more digits than a double.
    const whole = typeof value === 'string' ? BigInt(value.split('.')[0] ?? '') : value;
    const expected = typeof whole === 'bigint' ? whole : Math.trunc(Number(whole));
    if (Number.isFinite(Number(expected)) && BigInt(expected) === BigInt(result as number | bigint)) return result;
  }
  throw new DataError(`the number does not fit into ${target}`);
}

/** Converts as Java does. */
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
    fields: {
      type: 'list',
      required: true,
      doc: 'The names of top-level fields. A change event that has one in its row is rejected.',
    },
    replacement: { type: 'string', doc: 'A custom replacement value for strings and numbers.' },
  },
  create: ({ fields, replacement }, context) => {
    const change = changing(fields, (schema, value) => masked(schema, value, replacement));
    // A name may be misspelled, or belong to only one of several topics. Each has the function that clears its warning.
    const unseen = new Map<string, (() => void) | undefined>(fields.map((name) => [name, undefined]));
    return (schema, value) => {
      const struct = structOf(value);
      rejectNested(struct, fields);
      for (const [name, clear] of unseen)
        if (Object.hasOwn(struct, name)) {
          clear?.();
          unseen.delete(name);
        } else if (clear === undefined)
          unseen.set(
            name,
            warn(context, `mask-field has found no field ${printable(name)} so far. Check its spelling.`),
          );
      return { schema, value: change(schema, value) };
    };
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
