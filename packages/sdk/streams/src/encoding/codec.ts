/** Codecs: serdes as the operators use them, and the defaults for data without a serde. */

import { deserialize, serialize } from 'node:v8';
import { readJson, writeJson } from '@ottla/base';
import {
  type AnyHeaders,
  copyBytes,
  headerPairs,
  InvalidOptionError,
  isBytes,
  readText,
  type Serde,
  serdes,
  serializeAndCopy,
  shown,
} from '@ottla/client-core';
import {
  binaryOf,
  binaryOfText,
  bufferOfBinary,
  dataOfText,
  isAscii,
  type RecordData,
  shortChars,
  textOfBinary,
} from './ids.ts';
import { JsonReader } from './json-reader.ts';
import { shownKey } from './shown-key.ts';
import { native } from './slab.ts';
import { checkCloneable, isJson, type LossListener } from './values.ts';

export interface Header {
  readonly key: string;
  readonly value: Uint8Array | null;
}

/** Copies headers of any form that the SDK accepts. */
export function headersOf(given: AnyHeaders): Header[] {
  return headerPairs(given).map((pair) => {
    if (pair === undefined) throw new InvalidOptionError('each header must be a name and a value');
    const [key, value] = pair;
    if (typeof value !== 'string' && value !== null && !isBytes(value))
      throw new InvalidOptionError(`the header ${key} is ${shown(value)}; it must be text, bytes or null`);
    return { key, value: typeof value === 'string' ? Buffer.from(value) : copyBytes(value) };
  });
}

/** Null never reaches `encode` and `pack`. */
export interface Codec {
  /** Codecs with different formats give different bytes for one key. All serdes of users have the format `custom`. */
  readonly format: string;
  /** Undefined for the defaults. */
  readonly serde: Serde<unknown> | undefined;
  /** Whether `encode` may change the headers. */
  readonly writesHeaders: boolean;
  encode(value: unknown, headers?: Header[], onLoss?: LossListener): RecordData | null;
  decode(bytes: Uint8Array | null, headers?: readonly Header[]): unknown;
  /** The bytes of `encode` as a binary string. */
  pack(value: unknown, onLoss?: LossListener): string;
  unpack(packed: string): unknown;
  /** Each returns a promise if the serde must fetch a schema first. */
  readonly loadToEncode?: (options?: { readonly readOnly?: boolean }) => Promise<void> | undefined;
  readonly loadToDecode?: (bytes: Uint8Array | null, headers: readonly Header[]) => Promise<void> | undefined;
}

/** The codec of a serde for one part of the records of a topic. */
export function codecOf(serde: Serde<unknown>, topic: string, part: 'key' | 'value'): Codec {
  const format = Object.entries(serdes).find(([, known]) => known === serde)?.[0] ?? 'custom';
  const encode = (value: unknown, headers: Header[] = []): Uint8Array | null => {
    const bytes: unknown = serializeAndCopy(serde, value, topic, { part, headers });
    if (bytes === null || isBytes(bytes)) return bytes;
    throw new TypeError(`the serializer of ${topic} returned ${shown(bytes)}; it must return bytes or null`);
  };
  const decode = (bytes: Uint8Array | null, headers: readonly Header[] = []): unknown =>
    (serde.deserializeWith === undefined
      ? serde.deserialize(bytes, topic)
      : serde.deserializeWith(bytes, topic, { part, headers })) ?? null;
  const general: Codec = {
    writesHeaders: serde.serializeWith !== undefined,
    ...{ format, serde, encode, decode },
    pack: (value) => binaryOf(encode(value) ?? new Uint8Array()),
    unpack: (packed) => decode(bufferOfBinary(packed)),
    ...(serde.loadToSerialize && { loadToEncode: (options) => serde.loadToSerialize?.(topic, part, options) }),
    ...(serde.loadToDeserialize && {
      loadToDecode: (bytes, headers) => serde.loadToDeserialize?.(bytes, topic, { part, headers }),
    }),
  };
  // These serdes use `TextEncoder` and `TextDecoder`, which are several times slower. They still report invalid bytes.
  if (format === 'json') {
    const reader = new JsonReader((bytes) => readJson(readText(bytes, 0, bytes.length)));
    return {
      ...general,
      encode: (value) => dataOfText(jsonOf(value, part)),
      pack: (value) => (value === undefined ? general.pack(value) : binaryOfText(jsonOf(value, part))),
      decode: (bytes) => (bytes === null ? decode(bytes) : reader.read(bytes)),
      unpack: (packed) => (isAscii(packed) ? readJson(packed) : general.unpack(packed)),
    };
  }
  if (format !== 'string') return general;
  // A join encodes a computed key with the serde of its table, whose own error would name neither the key nor the topic.
  const checked = (value: unknown): unknown => {
    if (part === 'value' || value === null || value === undefined) return value;
    throw new TypeError(
      `the key ${shownKey(value)} is not text, but the keys of ${topic} are; convert the key to text, or give ${topic} another key serde, as in { name, key: serdes.json, value }`,
    );
  };
  return {
    ...general,
    encode: (value) => (typeof value === 'string' ? dataOfText(value) : encode(checked(value))),
    decode: (bytes) => (bytes === null ? null : readText(bytes, 0, bytes.length)),
    pack: (value) => (typeof value === 'string' ? binaryOfText(value) : general.pack(checked(value))),
    unpack: textOfBinary,
  };
}

/** Internal values: JSON if that loses nothing, else the format of `structuredClone`, which begins with the byte 0xff. */
export const anyValue: Codec = {
  format: 'any',
  serde: undefined,
  writesHeaders: false,
  pack: packValue,
  unpack: unpackValue,
  encode: (value, _headers, onLoss) => (isJson(value) ? dataOfText(JSON.stringify(value)) : cloneBytes(value, onLoss)),
  decode: (bytes) => (bytes === null ? null : decodeValue(bytes)),
};

/** Like `anyValue`, for the reader of one topic, whose values are probably alike. */
export function anyValueOfTopic(): Codec {
  const reader = new JsonReader(decodeValue);
  return { ...anyValue, decode: (bytes) => (bytes === null ? null : reader.read(bytes)) };
}

/** Like `anyValue`, for one store. A join unpacks a row again for each record that meets it. */
export function anyValueOfStore(): Codec {
  const reader = new JsonReader(unpackValue);
  return { ...anyValue, unpack: (packed) => reader.read(packed) };
}

/** Output without a serde: text and bytes as they are, all else as JSON. */
export const plainOutput: Codec = {
  ...anyValue,
  encode: (value) => {
    if (typeof value === 'string') return dataOfText(value);
    if (isBytes(value)) return copyBytes(value);
    if (typeof value === 'bigint') return dataOfText(String(value));
    return dataOfText(jsonOf(value, 'value'));
  },
};

/** Whether equal keys certainly or presumably have equal bytes, and so the same partition. */
export function partitionsAlike(one: Codec, other: Codec): boolean {
  const formatOf = ({ format }: Codec): string => (format === 'string' ? 'any' : format);
  return formatOf(one) === formatOf(other);
}

function packValue(value: unknown, onLoss?: LossListener): string {
  if (Number.isFinite(value) && !Object.is(value, -0)) return String(value);
  return isJson(value) ? binaryOfText(JSON.stringify(value)) : cloneBytes(value, onLoss).toString('latin1');
}

function decodeValue(bytes: Uint8Array): unknown {
  const isLongJson = bytes.length > shortChars && bytes[0] !== 0xff;
  return isLongJson ? JSON.parse(native.utf8Slice.call(bytes, 0, bytes.length)) : unpackValue(binaryOf(bytes));
}

/** `JSON.parse` is slow to start, so numbers and plain text avoid it. */
function unpackValue(packed: string): unknown {
  const first = packed.charCodeAt(0);
  if (first >= 0x30 && first <= 0x39) return Number(packed);
  if (first === 0x22 && !packed.includes('\\')) return textOfBinary(packed.slice(1, -1));
  return first === 0xff ? deserialize(bufferOfBinary(packed)) : JSON.parse(textOfBinary(packed));
}

function jsonOf(value: unknown, part: 'key' | 'value'): string {
  const text = writeJson(value, part);
  if (text === undefined) throw new TypeError(`it is ${shown(value)}, which JSON cannot hold`);
  return text;
}

function cloneBytes(value: unknown, onLoss: LossListener | undefined): Buffer {
  checkCloneable(value, onLoss);
  return serialize(value);
}
