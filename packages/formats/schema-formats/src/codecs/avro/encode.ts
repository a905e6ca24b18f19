/** Makes the function that writes the values of an Avro type. */

import { rescaled, toTwosComplement } from '@ottla/base';
import { type AvroField, type AvroRecord, type AvroType, type AvroUnion, branchName } from '../../avro/types.ts';
import { ByteReader, type ByteWriter, type Write, written } from '../bytes.ts';
import {
  described,
  fail,
  inside,
  int64Max,
  int64Min,
  integerIn,
  isBytes,
  isDate,
  isFields,
  mismatch,
  refuseOthers,
  shortened,
} from '../codec.ts';
import { decimalOf } from '../decimal.ts';
import { defaultBytes } from './defaults.ts';
import { dayMs, isWrappedUnion, kindOfType, type Logical, logicalOf, unionText, type ValueKind } from './values.ts';

const writeCache = new WeakMap<AvroType, Write>();

export function encoderOf(root: AvroType): (value: unknown, prefix?: Uint8Array) => Uint8Array {
  const write = writeOf(root);
  return (value, prefix) => {
    if (root.kind !== 'bytes') return written(write, value, prefix);
    // Confluent's serializers write a top-level `bytes` value without its length.
    const source = new ByteReader(written(write, value, undefined), 0);
    return written((writer) => writer.raw(source.copy(Number(source.zigzag()))), undefined, prefix);
  };
}

function writeOf(type: AvroType): Write {
  return writeCache.getOrInsertComputed(type, () => logicalWrite(type) ?? plainWrite(type));
}

const writeInt: Write = (writer, value) =>
  writer.zigzag(typeof value === 'number' && (value | 0) === value ? value : mismatch(value, 'an int (32 bits)'));
const writeLong: Write = (writer, value) => writer.zigzag(integerIn(value, int64Min, int64Max, 'a long (64 bits)'));

function plainWrite(type: AvroType): Write {
  switch (type.kind) {
    case 'null':
      return (_writer, value) => {
        if (value !== null) mismatch(value, 'null');
      };
    case 'boolean':
      return (writer, value) => writer.byte(typeof value === 'boolean' ? Number(value) : mismatch(value, 'a boolean'));
    case 'int':
      return writeInt;
    case 'long':
      return writeLong;
    case 'float':
      return (writer, value) => writer.float(value);
    case 'double':
      return (writer, value) => writer.double(value);
    case 'string':
      return (writer, value) => writer.text(value, 2);
    case 'bytes':
      return (writer, value) => writer.sized(value, 2);
    case 'fixed':
      return (writer, value) =>
        writer.raw(isBytes(value) && value.length === type.size ? value : mismatch(value, `${type.size} bytes`));
    case 'enum': {
      const indexes = new Map<unknown, number>(type.symbols.map((symbol, index) => [symbol, index]));
      return (writer, value) =>
        writer.zigzag(indexes.get(value) ?? mismatch(value, `one of ${shortened(type.symbols.join(', '), 200)}`));
    }
    case 'array':
      return arrayWrite(writeOf(type.items));
    case 'map':
      return mapWrite(writeOf(type.values));
    case 'union':
      return unionWrite(type);
    case 'record':
      return recordWrite(type);
  }
}

function logicalWrite(type: AvroType): Write | undefined {
  const logical = logicalOf(type);
  switch (logical?.name) {
    case 'decimal':
      return (writer, value) => writeDecimal(writer, value, logical, type.kind === 'fixed' ? type.size : undefined);
    case 'date':
      return (writer, value) => writeInt(writer, typeof value === 'number' ? value : daysOf(value));
    case 'timestamp-millis':
      return (writer, value) => {
        const time = isDate(value) ? value.getTime() : value;
        writer.zigzag(integerIn(time, int64Min, int64Max, 'a valid Date, or milliseconds since 1970'));
      };
    default:
      return undefined;
  }
}

function daysOf(value: unknown): number {
  const timeMs = typeof value === 'string' ? Date.parse(`${value}T00:00:00Z`) : Number.NaN;
  // `Date.parse` accepts the 31st of every month.
  const isDay = !Number.isNaN(timeMs) && new Date(timeMs).toISOString().split('T')[0] === value;
  return isDay ? timeMs / dayMs : mismatch(value, 'a date such as "2026-01-31"');
}

function writeDecimal(
  writer: ByteWriter,
  value: unknown,
  { precision, scale }: Extract<Logical, { name: 'decimal' }>,
  size: number | undefined,
): void {
  const unscaled =
    rescaled(decimalOf(value), scale) ??
    fail(`${described(value)} has more than ${scale} digits after the point; round it`);
  const hex = toTwosComplement(unscaled, size);
  const length = hex.length / 2;
  if (String(unscaled).replace('-', '').length > precision || length > (size ?? length))
    fail(`${described(value)} is too large for a decimal with precision ${precision} and scale ${scale}`);
  if (size === undefined) writer.zigzag(length);
  writer.reserve(length).write(hex, writer.at, 'hex');
  writer.at += length;
}

function arrayWrite(write: Write): Write {
  return (writer, value) => {
    if (!Array.isArray(value)) mismatch(value, 'an array');
    writer.enter();
    if (value.length > 0) writer.zigzag(value.length);
    let index = 0;
    try {
      for (; index < value.length; index++) write(writer, value[index]);
    } catch (thrown) {
      throw inside(index, thrown);
    }
    writer.byte(0);
    writer.depth--;
  };
}

function mapWrite(write: Write): Write {
  return (writer, value) => {
    if (!isFields(value)) mismatch(value, 'an object');
    writer.enter();
    const keys = Object.keys(value);
    if (keys.length > 0) writer.zigzag(keys.length);
    for (const key of keys) {
      writer.text(key, 2);
      try {
        write(writer, value[key]);
      } catch (thrown) {
        throw inside(key, thrown);
      }
    }
    writer.byte(0);
    writer.depth--;
  };
}

/** Builds the writes of the fields lazily, at the first value. Otherwise a recursive type would recurse without end. */
function recordWrite(type: AvroRecord): Write {
  const byName = new Map(type.fields.map((field) => [field.name, field]));
  let fields: { field: AvroField; write: Write; isInherited: boolean }[] | undefined;
  return (writer, value) => {
    if (!isFields(value)) mismatch(value, `an object (${type.name})`);
    fields ??= type.fields.map((field) => ({
      field,
      write: writeOf(field.type),
      isInherited: field.name in Object.prototype,
    }));
    refuseOthers(value, byName, type.name);
    writer.enter();
    for (const { field, write, isInherited } of fields) {
      const member = isInherited && !Object.hasOwn(value, field.name) ? undefined : value[field.name];
      try {
        if (member !== undefined) write(writer, member);
        else if (field.default !== undefined) writer.raw(defaultBytes(field));
        else if (field.type.kind === 'union' && field.type.branches.some(({ kind }) => kind === 'null'))
          write(writer, null);
        else fail('this field is missing, and it has no default');
      } catch (thrown) {
        throw inside(field.name, thrown);
      }
    }
    writer.depth--;
  };
}

function unionWrite(type: AvroUnion): Write {
  const writes = type.branches.map(writeOf);
  const branchOf = branchFinder(type);
  return (writer, value) => {
    if (value instanceof InBranch) {
      writer.zigzag(value.index);
      writes[value.index]?.(writer, value.value);
      return;
    }
    const { index, isWrapped } = branchOf(value);
    writer.zigzag(index);
    writes[index]?.(writer, isWrapped ? Object.values(value as object)[0] : value);
  };
}

/** A value of a union whose branch is known. */
export class InBranch {
  readonly index: number;
  readonly value: unknown;

  constructor(index: number, value: unknown) {
    this.index = index;
    this.value = value;
  }
}

export interface Branch {
  readonly index: number;
  readonly isWrapped: boolean;
}

/** Finds the branch of a value: by its wrapper, by its kind, or else the only branch that converts that kind. */
export function branchFinder(type: AvroUnion): (value: unknown) => Branch {
  const kinds = type.branches.map(kindOfType);
  const wrappers = new Map(
    isWrappedUnion(type) ? type.branches.map((branch, index) => [branchName(branch), { index, isWrapped: true }]) : [],
  );
  const byKind = new Map<ValueKind, Branch>();
  kinds.forEach((kind, index) => {
    if (kinds.indexOf(kind) === kinds.lastIndexOf(kind)) byKind.set(kind, { index, isWrapped: false });
  });
  const converting = type.branches.flatMap((branch, index) =>
    branch.kind === 'long' || logicalOf(branch) !== undefined ? [{ index, isWrapped: false }] : [],
  );
  for (const kind of ['number', 'bigint'] as const)
    if (!kinds.includes(kind) && converting.length === 1 && converting[0]) byKind.set(kind, converting[0]);
  return (value) => {
    const kind = kindOfValue(value);
    const names = kind === 'object' && wrappers.size > 0 ? Object.keys(value as object) : [];
    const branch = (names.length === 1 ? wrappers.get(names[0] ?? '') : undefined) ?? byKind.get(kind);
    const form = wrappers.size > 0 ? 'an object with one property that names the type,' : 'a value of';
    return branch ?? mismatch(value, `${form} one of ${shortened(unionText(type), 200)}`);
  };
}

function kindOfValue(value: unknown): ValueKind {
  if (value === null || value === undefined) return 'null';
  if (typeof value !== 'object') return typeof value as ValueKind;
  if (Array.isArray(value)) return 'array';
  return isFields(value) ? 'object' : isDate(value) ? 'Date' : 'bytes';
}
