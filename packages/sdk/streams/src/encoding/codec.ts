/** Codecs: serdes as the operators use them, and the defaults for data without a serde. */
import { deserialize, serialize } from 'node:v8';
import { isBytes, type Serde, serdes, shown } from '@ottla/client-core';
import { binaryOf, binaryOfText, bufferOf, bytesOf, bytesOfText, isAscii, shortChars, textOfBinary } from './ids.ts';

export interface Header {
  readonly key: string;
  readonly value: Uint8Array | null;
}

/** Null never reaches `encode` and `pack`. */
export interface Codec {
  /** Codecs with different formats give different bytes for one key. All serdes of users have the format `custom`. */
  readonly format: string;
  /** Undefined for the defaults. */
  readonly serde: Serde<unknown> | undefined;
  /** Whether `encode` may change the headers. */
  readonly writesHeaders: boolean;
  encode(value: unknown, headers?: Header[]): Uint8Array | null;
  decode(bytes: Uint8Array | null, headers?: readonly Header[]): unknown;
  /** The bytes of `encode` as a binary string. */
  pack(value: unknown): string;
  unpack(packed: string): unknown;
  /** Each returns a promise if the serde must fetch a schema first. */
  readonly loadToEncode?: () => Promise<void> | undefined;
  readonly loadToDecode?: (bytes: Uint8Array | null, headers: readonly Header[]) => Promise<void> | undefined;
}

/** The codec of a serde for one part of the records of a topic. */
export function codecOf(serde: Serde<unknown>, topic: string, part: 'key' | 'value'): Codec {
  const format = Object.entries(serdes).find(([, known]) => known === serde)?.[0] ?? 'custom';
  const encode = (value: unknown, headers: Header[] = []): Uint8Array | null => {
    const bytes: unknown =
      serde.serializeWith === undefined
        ? serde.serialize(value, topic)
        : serde.serializeWith(value, topic, { part, headers });
    if (bytes === null || isBytes(bytes)) return bytes;
    throw new TypeError(`the serializer of ${topic} returned ${shown(bytes)}; it must return bytes or null`);
  };
  const decode = (bytes: Uint8Array | null, headers: readonly Header[] = []): unknown =>
    (serde.deserializeWith === undefined
      ? serde.deserialize(bytes, topic)
      : serde.deserializeWith(bytes, topic, { part, headers })) ?? null;
  const general: Codec = {
    ...{ format, serde, encode, decode },
    writesHeaders: serde.serializeWith !== undefined,
    pack: (value) => binaryOf(encode(value) ?? new Uint8Array()),
    unpack: (packed) => decode(bytesOf(packed)),
    ...(serde.loadToSerialize && { loadToEncode: () => serde.loadToSerialize?.(topic, part) }),
    ...(serde.loadToDeserialize && {
      loadToDecode: (bytes, headers) => serde.loadToDeserialize?.(bytes, topic, { part, headers }),
    }),
  };
  // `Buffer.from` takes its memory from a pool, and is several times faster than the `TextEncoder` of these serdes.
  if (format === 'json') return { ...general, encode: (value) => Buffer.from(jsonOf(value)) };
  if (format !== 'string') return general;
  return {
    ...general,
    encode: (value) => (typeof value === 'string' ? bytesOfText(value) : encode(value)),
    decode: (bytes) => {
      const binary = bytes === null || bytes.length > shortChars ? undefined : binaryOf(bytes);
      return binary !== undefined && isAscii(binary) ? binary : decode(bytes);
    },
    pack: (value) => (typeof value === 'string' ? binaryOfText(value) : general.pack(value)),
    unpack: textOfBinary,
  };
}

/** Internal keys. Text has the bytes of `serdes.string`; other keys begin with a byte that UTF-8 does not use. */
export const anyKey: Codec = packing('any', packKey, (packed) => {
  const tag = packed.charCodeAt(0);
  if (tag === 0xfe) return JSON.parse(textOfBinary(packed.slice(1)));
  if (tag === 0xfd) return BigInt(packed.slice(1));
  return tag === 0xfc ? new Uint8Array(bytesOf(packed.slice(1))) : textOfBinary(packed);
});

/** Internal values: JSON if that loses nothing, else the format of `structuredClone`, which begins with the byte 0xff. */
export const anyValue: Codec = {
  ...packing('any', packValue, unpackValue),
  encode: (value) => (isJson(value) ? bytesOfText(JSON.stringify(value)) : serialize(value)),
  decode: (bytes): unknown => {
    if (bytes === null) return null;
    const isLongJson = bytes.length > shortChars && bytes[0] !== 0xff;
    return isLongJson ? (JSON.parse(bufferOf(bytes).toString()) as unknown) : unpackValue(binaryOf(bytes));
  },
};

/** Output without a serde: text and bytes as they are, all else as JSON. */
export const plainOutput: Codec = {
  ...anyKey,
  encode: (value) => {
    if (typeof value === 'string') return bytesOfText(value);
    return isBytes(value) ? value : bytesOfText(typeof value === 'bigint' ? String(value) : jsonOf(value));
  },
};

/** Whether equal keys certainly or presumably have equal bytes, and so the same partition. */
export function partitionsAlike(one: Codec, other: Codec): boolean {
  const formatOf = ({ format }: Codec): string => (format === 'string' ? 'any' : format);
  return formatOf(one) === formatOf(other);
}

function packing(format: string, pack: Codec['pack'], unpack: Codec['unpack']): Codec {
  return {
    ...{ format, serde: undefined, writesHeaders: false, pack, unpack },
    encode: (value) => bytesOf(pack(value)),
    decode: (bytes) => (bytes === null ? null : unpack(binaryOf(bytes))),
  };
}

function packKey(key: unknown): string {
  if (typeof key === 'string') return binaryOfText(key);
  if (typeof key === 'bigint') return `\xfd${key}`;
  if (isBytes(key)) return `\xfc${binaryOf(key)}`;
  if (isJson(key)) return `\xfe${binaryOfText(JSON.stringify(key))}`;
  throw new TypeError(`a key is ${shown(key)}; without a serde it must be text, bytes, a bigint or plain JSON data`);
}

function packValue(value: unknown): string {
  if (Number.isFinite(value)) return String(value);
  return isJson(value) ? binaryOfText(JSON.stringify(value)) : serialize(value).toString('latin1');
}

/** `JSON.parse` is slow to start, so numbers and plain text avoid it. */
function unpackValue(packed: string): unknown {
  const first = packed.charCodeAt(0);
  if (first >= 0x30 && first <= 0x39) return Number(packed);
  if (first === 0x22 && !packed.includes('\\')) return textOfBinary(packed.slice(1, -1));
  return first === 0xff ? deserialize(bytesOf(packed)) : JSON.parse(textOfBinary(packed));
}

function jsonOf(value: unknown): string {
  const text = JSON.stringify(value) as string | undefined;
  if (text === undefined) throw new TypeError(`it is ${shown(value)}, which JSON cannot hold`);
  return text;
}

function isJson(value: unknown): boolean {
  if (typeof value === 'string' || typeof value === 'boolean' || value === null) return true;
  if (typeof value !== 'object') return Number.isFinite(value);
  if (Array.isArray(value)) return value.every(isJson);
  if (Object.getPrototypeOf(value) !== Object.prototype) return false;
  for (const name in value) if (!isJson((value as Record<string, unknown>)[name])) return false;
  return true;
}
