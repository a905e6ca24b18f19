/** Makes the function that reads the bytes of a writer's type as values of a reader's type, by Avro's rules of schema resolution. */

import { formatDecimal, fromTwosComplement, rescaled } from '@ottla/base';
import {
  type AvroEnum,
  type AvroNamed,
  type AvroRecord,
  type AvroType,
  type AvroUnion,
  branchName,
  simpleName,
} from '../../avro/types.ts';
import { ByteReader, type Read } from '../bytes.ts';
import { CodecError, type Fields, fail, inside, setOwn } from '../codec.ts';
import { digitsMax } from '../limits.ts';
import { defaultBytes } from './defaults.ts';
import { dateMsMax, dayMs, isWrappedUnion, logicalOf, unionText } from './values.ts';

/** The read functions built so far, by the reader's type and then the writer's. */
const readCache = new WeakMap<AvroType, WeakMap<AvroType, Read>>();

/** A mismatch of the types throws only when a value meets it, because it may be in a branch that no record uses. */
export function readOf(writer: AvroType, reader: AvroType): Read {
  const ofReader = readCache.getOrInsertComputed(reader, () => new WeakMap());
  return ofReader.getOrInsertComputed(writer, () => resolve(writer, reader));
}

const promotions: Partial<Record<AvroType['kind'], readonly string[]>> = {
  int: ['long', 'float', 'double'],
  long: ['float', 'double'],
  float: ['double'],
  string: ['bytes'],
  bytes: ['string'],
};

function resolve(writer: AvroType, reader: AvroType): Read {
  if (writer.kind === 'union') return unionRead(writer, reader);
  if (reader.kind === 'union') return branchRead(writer, reader);
  if (!matches(writer, reader) && promotions[writer.kind]?.includes(reader.kind) !== true)
    return unreadable(writer, branchName(reader));
  if (writer.kind === 'record' && reader.kind === 'record') return recordRead(writer, reader);
  if (writer.kind === 'enum' && reader.kind === 'enum') return enumRead(writer, reader);
  if (writer.kind === 'array' && reader.kind === 'array') return arrayRead(readOf(writer.items, reader.items));
  if (writer.kind === 'map' && reader.kind === 'map') return mapRead(readOf(writer.values, reader.values));
  if (writer.kind === 'int' || writer.kind === 'long') return integerRead(writer, reader);
  if (writer.kind === 'null') return () => null;
  if (writer.kind === 'boolean') return readBoolean;
  if (writer.kind === 'float') return (bytes) => bytes.float();
  if (writer.kind === 'double') return (bytes) => bytes.double();
  return bytesRead(writer, reader);
}

function matches(writer: AvroType, reader: AvroType): boolean {
  if (writer.kind !== reader.kind) return false;
  if (writer.kind === 'fixed' && reader.kind === 'fixed' && writer.size !== reader.size) return false;
  if (!('name' in writer)) return true;
  const { name, aliases } = reader as AvroNamed;
  return simpleName(name) === simpleName(writer.name) || aliases.includes(writer.name);
}

const unreadable =
  (writer: AvroType, wanted: string): Read =>
  () =>
    fail(`it was written as ${branchName(writer)}, which the reader's schema cannot read as ${wanted}`);

const readCount = (bytes: ByteReader): number => Number(bytes.zigzag());

const readBoolean: Read = (bytes) => {
  const byte = bytes.byte();
  return byte > 1 ? fail(`the byte ${byte} is no boolean`) : byte === 1;
};

function unionRead(writer: AvroUnion, reader: AvroType): Read {
  const reads: (Read | undefined)[] = writer.branches.map(() => undefined);
  return (bytes) => {
    const index = readCount(bytes);
    const branch = writer.branches[index] ?? fail(`the union has no branch ${index}`);
    const read = (reads[index] ??= readOf(branch, reader));
    return read(bytes);
  };
}

function branchRead(writer: AvroType, reader: AvroUnion): Read {
  const { branches } = reader;
  const branch =
    branches.find((one) => one.kind === writer.kind && branchName(one) === branchName(writer)) ??
    branches.find((one) => matches(writer, one)) ??
    branches.find((one) => promotions[writer.kind]?.includes(one.kind));
  if (branch === undefined) return unreadable(writer, `one of ${unionText(reader)}`);
  const read = readOf(writer, branch);
  const name = branchName(branch);
  return branch.kind !== 'null' && isWrappedUnion(reader) ? (bytes) => ({ [name]: read(bytes) }) : read;
}

function integerRead(writer: AvroType, reader: AvroType): Read {
  const readInt = (bytes: ByteReader): number => {
    const value = readCount(bytes);
    return (value | 0) === value ? value : fail('an int has more than 32 bits');
  };
  const readRaw = writer.kind === 'int' ? readInt : (bytes: ByteReader) => bytes.zigzag();
  const [from, to] = [logicalOf(writer), logicalOf(reader)];
  const read =
    from && to && 'unitNs' in from && 'unitNs' in to && from.unitNs !== to.unitNs
      ? (bytes: ByteReader) => floored(BigInt(readRaw(bytes)) * from.unitNs, to.unitNs)
      : readRaw;
  if (to?.name === 'timestamp-millis')
    return (bytes) => {
      const timeMs = read(bytes);
      return Math.abs(Number(timeMs)) <= dateMsMax ? new Date(Number(timeMs)) : BigInt(timeMs);
    };
  if (to?.name === 'date')
    return (bytes) => {
      const days = Number(read(bytes));
      return Math.abs(days * dayMs) <= dateMsMax ? new Date(days * dayMs).toISOString().split('T')[0] : days;
    };
  return reader.kind === 'long' ? (bytes) => BigInt(read(bytes)) : (bytes) => Number(read(bytes));
}

const floored = (value: bigint, unit: bigint): bigint => (value - (((value % unit) + unit) % unit)) / unit;

function bytesRead(writer: AvroType, reader: AvroType): Read {
  const lengthOf = writer.kind === 'fixed' ? () => writer.size : readCount;
  const [from, to] = [logicalOf(writer), logicalOf(reader)];
  if (reader.kind === 'string') return (bytes) => bytes.text(lengthOf(bytes));
  if (to?.name !== 'decimal') return (bytes) => bytes.copy(lengthOf(bytes));
  if (from?.name !== 'decimal') return unreadable(writer, 'a decimal, because the scale is unknown');
  return (bytes) => {
    const length = lengthOf(bytes);
    if (length > digitsMax) fail(`a decimal has more than ${digitsMax} bytes`);
    const unscaled = fromTwosComplement(bytes.bytes.toString('hex', bytes.take(length), bytes.at));
    // The amount has the writer's scale. It keeps its digits if the reader's scale has too few.
    const converted = rescaled({ unscaled, scale: from.scale }, to.scale);
    return converted === undefined ? formatDecimal(unscaled, from.scale) : formatDecimal(converted, to.scale);
  };
}

function enumRead(writer: AvroEnum, reader: AvroEnum): Read {
  const known = new Set(reader.symbols);
  return (bytes) => {
    const index = readCount(bytes);
    const symbol = writer.symbols[index] ?? fail(`${writer.name} has no symbol number ${index}`);
    return known.has(symbol)
      ? symbol
      : (reader.default ?? fail(`the reader's ${reader.name} lacks ${symbol} and has no default`));
  };
}

/** The items of the next block; 0 at the end. A negative count is followed by the size of the block. */
function blockCount(bytes: ByteReader): number {
  const count = readCount(bytes);
  if (count < 0) bytes.zigzag();
  bytes.spend(Math.abs(count));
  return Math.abs(count);
}

function arrayRead(read: Read): Read {
  return (bytes) => {
    const items: unknown[] = [];
    bytes.enter(0);
    for (let left = blockCount(bytes); left > 0; left = left > 1 ? left - 1 : blockCount(bytes)) {
      try {
        items.push(read(bytes));
      } catch (thrown) {
        throw inside(items.length, thrown);
      }
    }
    bytes.depth--;
    return items;
  };
}

function mapRead(read: Read): Read {
  return (bytes) => {
    const entries: Fields = {};
    bytes.enter(0);
    for (let left = blockCount(bytes); left > 0; left = left > 1 ? left - 1 : blockCount(bytes)) {
      const key = bytes.text(readCount(bytes));
      try {
        setOwn(entries, key, read(bytes));
      } catch (thrown) {
        throw inside(key, thrown);
      }
    }
    bytes.depth--;
    return entries;
  };
}

interface FieldRead {
  readonly name: string;
  readonly read: Read;
  /** False if the reader lacks the field. */
  readonly isKept: boolean;
}

/** Builds the reads of the fields lazily, at the first value. Otherwise a recursive type would recurse without end. */
function recordRead(writer: AvroRecord, reader: AvroRecord): Read {
  // Each record is a copy of this, so it has the reader's order of fields, and an own property even for `__proto__`.
  const template: Fields = Object.fromEntries(reader.fields.map(({ name }) => [name, null]));
  let fields: FieldRead[] | undefined;
  return (bytes) => {
    fields ??= fieldReads(writer, reader);
    bytes.enter(fields.length);
    const record = { ...template };
    for (const { name, read, isKept } of fields) {
      try {
        const value = read(bytes);
        if (isKept) record[name] = value;
      } catch (thrown) {
        throw inside(name, thrown);
      }
    }
    bytes.depth--;
    return record;
  };
}

function fieldReads(writer: AvroRecord, reader: AvroRecord): FieldRead[] {
  const writtenNames = new Set(writer.fields.map(({ name }) => name));
  const sourceOf = ({ name, aliases }: AvroRecord['fields'][number]) =>
    [name, ...aliases].find((one) => writtenNames.has(one));
  const targets = new Map(reader.fields.map((field) => [sourceOf(field), field]));
  for (const field of reader.fields) if (writtenNames.has(field.name)) targets.set(field.name, field);
  const reads = writer.fields.map((field) => {
    const target = targets.get(field.name);
    return {
      name: (target ?? field).name,
      read: readOf(field.type, (target ?? field).type),
      isKept: target !== undefined,
    };
  });
  const filled = new Set(reads.filter(({ isKept }) => isKept).map(({ name }) => name));
  const defaults = reader.fields
    .filter(({ name }) => !filled.has(name))
    .map((field): FieldRead => {
      if (field.default === undefined)
        throw inside(
          field.name,
          new CodecError("the writer's schema lacks this field, and the reader's has no default"),
        );
      const read = readOf(field.type, field.type);
      return { name: field.name, read: () => read(new ByteReader(defaultBytes(field), 0)), isKept: true };
    });
  return [...reads, ...defaults];
}
