/** The built-in serializers. Numbers are big-endian, as in Kafka's Java client. */

import { readJson, writeJson } from '@ottla/base';
import { shown } from '../arguments/arguments.ts';
import { jsonBufferBytes } from '../limits.ts';
import type { Serde } from './serializer.ts';
import { immediateSerializer } from './waiting-value.ts';

const encoder = new TextEncoder();
const decoder = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });

/** UTF-8 text. Other bytes cause an error. */
const string: Serde<string | null> = {
  serialize: (value) => (value === null ? null : encoder.encode(ofType(value, 'string'))),
  deserialize: (bytes) => (bytes === null ? null : decoder.decode(bytes)),
};

/**
 * Bytes, unchanged. A consumer returns a view of the fetched data. Copy it with `slice` if you keep a small part for
 * long.
 */
const bytes: Serde<Uint8Array | null> = {
  serialize: (value) => value,
  deserialize: (value) => value,
};

/**
 * JSON. `undefined` stands for a record without a value, and `null` for the JSON value null. An integer beyond 2^53 is a bigint. A part
 * that JSON cannot hold, such as a `Set` or NaN, causes an error with its path.
 */
const json: Serde<unknown> = {
  ...immediateSerializer((value) => (value === undefined ? null : bytesOfJson(jsonTextOf(value)))),
  deserialize: (value) => (value === null ? undefined : readJson(decoder.decode(value))),
};

/** A 32-bit integer in four bytes. */
const int32: Serde<number | null> = {
  serialize: (value) =>
    value === null ? null : inView(4, (view) => view.setInt32(0, within(value, -(2 ** 31), 2 ** 31 - 1, 'int32'))),
  deserialize: (value) => (value === null ? null : viewOf(value, 4, 'int32').getInt32(0)),
};

/** A 64-bit integer in eight bytes, as a bigint, so that no value is rounded. */
const int64: Serde<bigint | null> = {
  serialize: (value) =>
    value === null ? null : inView(8, (view) => view.setBigInt64(0, within64(ofType(value, 'bigint')))),
  deserialize: (value) => (value === null ? null : viewOf(value, 8, 'int64').getBigInt64(0)),
};

/** A double in eight bytes. */
const double: Serde<number | null> = {
  serialize: (value) => (value === null ? null : inView(8, (view) => view.setFloat64(0, ofType(value, 'number')))),
  deserialize: (value) => (value === null ? null : viewOf(value, 8, 'double').getFloat64(0)),
};

/** All serializers: `serdes.string`, `serdes.json` … Each one serializes and deserializes. */
export const serdes: {
  readonly string: Serde<string | null>;
  readonly bytes: Serde<Uint8Array | null>;
  readonly json: Serde<unknown>;
  readonly int32: Serde<number | null>;
  readonly int64: Serde<bigint | null>;
  readonly double: Serde<number | null>;
} = { string, bytes, json, int32, int64, double };

/**
 * Returns the value. Throws a `TypeError` for a value of another type, which would otherwise be converted silently.
 */
function ofType<Value>(value: Value, type: 'string' | 'number' | 'bigint'): Value {
  if (typeof value === type) return value;
  throw new TypeError(`it is ${shown(value)}; this serializer needs a ${type} or null`);
}

/** The JSON text of a value. Throws for a function or a symbol, which has none. */
export function jsonTextOf(value: unknown): string {
  const text = writeJson(value);
  if (text !== undefined) return text;
  throw new TypeError(`it is ${shown(value)}, which JSON cannot hold`);
}

let jsonBuffer: Uint8Array | undefined;

/** Encodes short text in a reused buffer, since `encode` reads it twice to measure it. A UTF-16 unit takes up to three bytes. */
export function bytesOfJson(text: string): Uint8Array {
  if (3 * text.length > jsonBufferBytes) return encoder.encode(text);
  jsonBuffer ??= new Uint8Array(jsonBufferBytes);
  return jsonBuffer.slice(0, encoder.encodeInto(text, jsonBuffer).written);
}

function inView(size: number, write: (view: DataView) => void): Uint8Array {
  const out = new Uint8Array(size);
  write(new DataView(out.buffer));
  return out;
}

function viewOf(value: Uint8Array, size: number, name: string): DataView {
  if (value.length !== size) throw new RangeError(`an ${name} has ${size} bytes, these are ${value.length}`);
  return new DataView(value.buffer, value.byteOffset, value.length);
}

function within(value: number, least: number, most: number, name: string): number {
  if (Number.isInteger(value) && value >= least && value <= most) return value;
  throw new RangeError(`${value} is no ${name}`);
}

function within64(value: bigint): bigint {
  if (BigInt.asIntN(64, value) === value) return value;
  throw new RangeError(`${value} is no int64`);
}
