/** Checks of values, and caches, that converters and transforms share. */
import { messageOf, printable } from '@ottla/base';
import { DataError, logicalNames, type Schema, type Struct } from '@ottla/connect';
import { cachedEntriesMax, decimalScaleMax } from './limits.ts';

export const integerBits = { int8: 8, int16: 16, int32: 32, int64: 64 } as const;

export const isBytes = (value: unknown): value is Uint8Array => ArrayBuffer.isView(value);

/** In data without a schema, a number of JSON that a double would round. */
export class ExactNumber {
  readonly #digits: string;

  constructor(digits: string) {
    this.#digits = digits;
  }

  toString(): string {
    return this.#digits;
  }

  /** For the transforms and converters of users, whose `JSON.stringify` would write `{}`. */
  toJSON(): string {
    return this.#digits;
  }
}

/** A struct, or an object without a schema. */
export const isStruct = (value: unknown): value is Struct =>
  typeof value === 'object' &&
  value !== null &&
  !Array.isArray(value) &&
  !isBytes(value) &&
  !(value instanceof Map) &&
  !(value instanceof ExactNumber);

export const bufferOf = (bytes: Uint8Array): Buffer =>
  Buffer.isBuffer(bytes) ? bytes : Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);

/** The message names the kind of the value and not the value, which may be confidential. */
export function mismatch(value: unknown, wanted: string): never {
  throw new DataError(`expected ${wanted}, found ${kindOf(value)}`);
}

function kindOf(value: unknown): string {
  if (value === null || value === undefined) return 'null';
  if (typeof value !== 'object') return `a ${typeof value}`;
  if (value instanceof ExactNumber) return 'a number that a double would round';
  return isBytes(value) ? 'bytes' : Array.isArray(value) ? 'an array' : 'an object';
}

/** Adds the name of a field to an error from inside it. */
export function inField(name: string, thrown: unknown): DataError {
  const { fieldPath, fieldProblem = messageOf(thrown) } = Object(thrown) as {
    fieldPath?: string;
    fieldProblem?: string;
  };
  const path = fieldPath === undefined ? printable(name) : `${printable(name)}.${fieldPath}`;
  return Object.assign(new DataError(`field ${path}: ${fieldProblem}`), { fieldPath: path, fieldProblem });
}

/** Returns a number or a bigint that fits into the type, or throws. */
export function checkedInteger(value: unknown, type: keyof typeof integerBits): number | bigint {
  const bits = integerBits[type];
  if (typeof value === 'number') {
    if (bits === 64 ? Number.isSafeInteger(value) : (value << (32 - bits)) >> (32 - bits) === value) return value;
  } else if (typeof value !== 'bigint') mismatch(value, `an ${type}`);
  else if (BigInt.asIntN(bits, value) === value) return value;
  throw new DataError(`the number is no exact ${type}`);
}

/** Converts a bigint to a number if that loses nothing. */
export const narrowed = (value: bigint): number | bigint =>
  Number.isSafeInteger(Number(value)) ? Number(value) : value;

/** The scale of a decimal's schema; undefined for any other schema. */
export function scaleOf({ type, name, parameters }: Schema): number | undefined {
  if (name !== logicalNames.decimal || type !== 'bytes') return undefined;
  const scale = Number(parameters?.['scale']);
  if (Number.isInteger(scale) && Math.abs(scale) <= decimalScaleMax) return scale;
  throw new DataError(`the schema of a decimal needs the parameter scale, an integer up to ${decimalScaleMax}`);
}

/** Computes a result once for each schema. */
export function bySchema<Key extends object, Result>(compute: (schema: Key) => Result): (schema: Key) => Result {
  const results = new WeakMap<Key, Result>();
  return (schema) => results.getOrInsertComputed(schema, compute);
}

/** Adds an entry to a bounded cache, and returns the value. */
export function remember<Key, Value>(cache: Map<Key, Value>, key: Key, value: Value): Value {
  if (cache.size >= cachedEntriesMax && !cache.has(key)) cache.delete(cache.keys().next().value as Key);
  cache.set(key, value);
  return value;
}

/** Returns one object for all equal schemas, because later steps cache by identity. `key` tells schemas apart. */
export function schemaPool(): (schema: Schema, key?: string) => Schema {
  const known = new Map<string, Schema>();
  return (schema, key = JSON.stringify(schema)) => known.get(key) ?? remember(known, key, schema);
}
