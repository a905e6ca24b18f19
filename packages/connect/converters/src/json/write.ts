/** Writes values as Kafka's `JsonConverter` does, byte for byte. A schema is compiled once into nested functions. */
import {
  decimalToBytes,
  doubleText,
  type Field,
  getField,
  type MapSchema,
  type Schema,
  type Struct,
} from '@ottla/connect';
import { bufferOf, checkedInteger, ExactNumber, inField, isBytes, isStruct, mismatch, scaleOf } from '../data.ts';
import { decimalText, floatText, plainDecimal } from '../numbers.ts';

export interface JsonOptions {
  /** Decimals are numbers, not Base64. */
  readonly isNumeric: boolean;
  /** A default also replaces the null of an optional field. */
  readonly replacesNull: boolean;
  /** The entries of a map without string keys are objects with `key` and `value`, not pairs. */
  readonly namesEntries?: boolean;
}

type Write = (value: unknown) => string;

export function writerOf(schema: Schema, options: JsonOptions): Write {
  const write = presentWriterOf(schema, options);
  const fallback = fallbackOf(schema, options);
  const absent = fallback !== undefined ? write(fallback) : schema.optional === true ? 'null' : undefined;
  return (value) =>
    value === null || value === undefined ? (absent ?? mismatch(value, `a required ${schema.type}`)) : write(value);
}

/** The default, if it stands for null. A required field cannot be null, so there it always does. */
export const fallbackOf = (schema: Schema, { replacesNull }: JsonOptions): unknown =>
  replacesNull || schema.optional !== true ? (schema.default ?? undefined) : undefined;

function presentWriterOf(schema: Schema, options: JsonOptions): Write {
  const { type } = schema;
  switch (type) {
    case 'string':
      return (value) => (typeof value === 'string' ? quoted(value) : mismatch(value, 'a string'));
    case 'boolean':
      return (value) => (value === true ? 'true' : value === false ? 'false' : mismatch(value, 'a boolean'));
    case 'float32':
    case 'float64': {
      const textOf = type === 'float32' ? floatText : doubleText;
      return (value) => (typeof value === 'number' ? finiteOrQuoted(textOf(value)) : mismatch(value, 'a number'));
    }
    case 'bytes': {
      const scale = scaleOf(schema);
      if (scale === undefined) return base64;
      const checked = (value: unknown): string => (typeof value === 'string' ? value : mismatch(value, 'decimal text'));
      if (options.isNumeric) return (value) => decimalText(plainDecimal(checked(value), scale));
      return (value) => shortDecimal(checked(value), scale) ?? base64(decimalToBytes(checked(value), scale));
    }
    case 'array': {
      const write = writerOf(schema.items, options);
      return (value) => (Array.isArray(value) ? `[${value.map(write).join(',')}]` : mismatch(value, 'an array'));
    }
    case 'map':
      return mapWriterOf(schema, options);
    case 'struct':
      return structWriterOf(schema.fields, options);
    default:
      return (value) => `${checkedInteger(value, type)}`;
  }
}

const scratch = Buffer.alloc(6);
const alphabet = 'ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/';

/** Base64 without a bigint, for an amount with exactly its scale that fits into six bytes. */
function shortDecimal(text: string, scale: number): string | undefined {
  const point = text.length - scale - 1;
  const digits =
    scale === 0 ? text : scale > 0 && text[point] === '.' ? text.slice(0, point) + text.slice(point + 1) : '';
  if (!/^-?\d{1,14}$/.test(digits)) return undefined;
  const unscaled = Number(digits);
  let length = 1;
  for (let bound = 128; unscaled >= bound || unscaled < -bound; bound *= 256) length += 1;
  scratch.writeUIntBE(0, 0, 6);
  scratch.writeIntBE(unscaled, 0, length);
  // For so few bytes, a loop is faster than a call of the encoder.
  let encoded = '';
  for (let at = 0; at < length; at += 3) {
    const bits = scratch.readUIntBE(at, 3);
    const letter = (index: number): number =>
      at + index > length ? 0x3d : alphabet.charCodeAt((bits >> (18 - 6 * index)) & 63);
    encoded += String.fromCharCode(letter(0), letter(1), letter(2), letter(3));
  }
  return `"${encoded}"`;
}

function mapWriterOf({ keys, values }: MapSchema, options: JsonOptions): Write {
  const [writeKey, writeValue] = [writerOf(keys, options), writerOf(values, options)];
  const [open, between, close] = options.namesEntries === true ? ['{"key":', ',"value":', '}'] : ['[', ',', ']'];
  return (value) => {
    const entries: [unknown, unknown][] = value instanceof Map ? [...value] : mismatch(value, 'a Map');
    if (keys.type !== 'string')
      return `[${entries.map(([key, member]) => open + writeKey(key) + between + writeValue(member) + close).join(',')}]`;
    return `{${entries.map(([key, member]) => `${writeKey(key ?? 'null')}:${writeValue(member)}`).join(',')}}`;
  };
}

const noValue: unknown = Symbol('no value');

/** Many fields of a change event repeat, so each keeps the text of its last value, unless that is an object. */
function structWriterOf(fields: readonly Field[], options: JsonOptions): Write {
  const members = fields.map(({ name, schema }, index) => ({
    name,
    label: `${index === 0 ? '{' : ','}${quoted(name)}:`,
    write: writerOf(schema, options),
    isInherited: name in Object.prototype,
    last: noValue,
    lastText: '',
  }));
  return (value) => {
    if (!isStruct(value)) mismatch(value, 'a struct');
    let text = '';
    for (const member of members) {
      const { name } = member;
      const field = member.isInherited ? getField(value, name) : value[name];
      try {
        if (typeof field === 'object' && field !== null) text += member.label + member.write(field);
        else if (Object.is(field, member.last)) text += member.lastText;
        else {
          member.lastText = member.label + member.write(field);
          member.last = field;
          text += member.lastText;
        }
      } catch (thrown) {
        throw inField(name, thrown);
      }
    }
    return text === '' ? '{}' : `${text}}`;
  };
}

/** Writes data without a schema. */
export function writeData(value: unknown): string {
  if (typeof value === 'string') return quoted(value);
  if (typeof value === 'number') return Number.isSafeInteger(value) ? `${value}` : finiteOrQuoted(doubleText(value));
  if (typeof value === 'boolean' || typeof value === 'bigint') return `${value}`;
  if (value === null || value === undefined) return 'null';
  if (typeof value !== 'object') mismatch(value, 'data that JSON can hold');
  if (Array.isArray(value)) return `[${value.map(writeData).join(',')}]`;
  if (isBytes(value)) return base64(value);
  if (value instanceof ExactNumber) return value.toString();
  if (value instanceof Date) return writeData(value.toJSON());
  const entries: [unknown, unknown][] = value instanceof Map ? [...value] : Object.entries(value as Struct);
  if (entries.some(([key]) => typeof key !== 'string')) return writeData(entries);
  return `{${entries.map(([key, member]) => `${writeData(key)}:${writeData(member)}`).join(',')}}`;
}

const special = /[^ !#-[\]-\ud7ff\ue000-\uffff]/;
const allSpecial = new RegExp(special, 'g');
const rare = /[^\t\n\r -\ud7ff\ue000-\uffff]/;

/** Unlike `JSON.stringify`, Jackson escapes surrogates, and writes hexadecimal digits as capitals. */
export function quoted(text: string): string {
  if (!special.test(text)) return `"${text}"`;
  return rare.test(text) ? `"${text.replace(allSpecial, escaped)}"` : JSON.stringify(text);
}

function escaped(character: string): string {
  const usual = JSON.stringify(character).slice(1, -1);
  return usual.length === 2 ? usual : `\\u${usual.slice(2).toUpperCase()}`;
}

const base64: Write = (value) =>
  isBytes(value) ? `"${bufferOf(value).toString('base64')}"` : mismatch(value, 'bytes');

/** Quotes `NaN` and `Infinity`, which end in a letter. 57 is the code of "9". */
const finiteOrQuoted = (text: string): string => (text.charCodeAt(text.length - 1) > 57 ? `"${text}"` : text);
