/** Converts keys and records between the application and the wire. */
import { messageOf } from '@ottla/base';
import {
  type AnyHeaders,
  copyBytes,
  DeserializationError,
  errorOfLoad,
  headerPairs,
  InvalidOptionError,
  integerArgument,
  isBytes,
  keepValue,
  type Serde,
  SerializationError,
  type SerializerContext,
  serdes,
  serializeAndCopy,
  shown,
  takeSnapshot,
} from '@ottla/client-core';
import type { KeyedRecord, NewKeyedRecord } from '@ottla/rpc';
import { textBlockBytes } from './limits.ts';
import type { Key, KeyRecord, NewKeyRecord } from './types.ts';

const encoder = new TextEncoder();
/** The unused rest of a block that short texts share, to save allocations. Bytes that were handed out are never overwritten. */
let freeBlock = new Uint8Array(0);

export function bytesOfText(text: string): Uint8Array {
  const bytesMax = 3 * text.length;
  if (bytesMax > textBlockBytes / 4) return encoder.encode(text);
  if (freeBlock.length < bytesMax) freeBlock = new Uint8Array(textBlockBytes);
  const bytes = freeBlock.subarray(0, encoder.encodeInto(text, freeBlock).written);
  freeBlock = freeBlock.subarray(bytes.length);
  return bytes;
}

export function bytesOfKey(key: Key): Uint8Array {
  if (typeof key === 'string') return bytesOfText(key);
  if (isBytes(key)) return new Uint8Array(key);
  throw new InvalidOptionError(`key is ${shown(key)}; it must be text or bytes`);
}

/** A key as the key of a `Map`. */
export function nameOfKey(key: Uint8Array): string {
  return Buffer.from(key.buffer, key.byteOffset, key.length).toString('latin1');
}

/** The subject of an error message. */
export function aboutKey(topic: string, key: Uint8Array): string {
  return `key ${JSON.stringify(new TextDecoder().decode(key.subarray(0, 100)))} of topic ${topic}`;
}

/** Waits for what a serde loads, such as a schema. */
export async function loaded(loading: Promise<void> | undefined, topic: string): Promise<void> {
  try {
    await loading;
  } catch (error) {
    throw errorOfLoad(error, topic);
  }
}

/** Throws a `SerializationError`. */
export function encodeRecord<Value>(serde: Serde<Value>, topic: string, record: NewKeyRecord<Value>): NewKeyedRecord {
  try {
    const { value, timestamp } = record;
    // An event in place of `{ value: event }` would otherwise be stored as a tombstone.
    if (value === undefined)
      throw new TypeError('it has no value; a record is { value }, and { value: null } is a tombstone');
    const context: SerializerContext = { part: 'value', headers: headersOf(record.headers) };
    let bytes: Uint8Array | null = null;
    if (typeof value === 'string' && Object.is(serde, serdes.string)) bytes = bytesOfText(value);
    else if (value !== null) bytes = serializeAndCopy(serde, value, topic, context);
    return {
      value: wireBytes('its serialized value', bytes),
      headers: context.headers.map((header) => ({
        key: header.key,
        value: wireBytes(`header ${header.key}`, header.value),
      })),
      timestampMs: timestamp === undefined ? undefined : integerArgument('timestamp', timestamp, 0),
    };
  } catch (cause) {
    throw new SerializationError(`a record for ${topic} cannot be serialized: ${messageOf(cause)}`, { cause });
  }
}

/** Takes a snapshot of a record for a later `encodeRecord`, because the caller may change its objects while the serializer loads. */
export function keepRecord<Value>(
  serde: Serde<Value>,
  topic: string,
  record: NewKeyRecord<Value>,
): () => NewKeyRecord<Value> {
  try {
    const { timestamp } = record;
    const value = keepValue(serde, record.value, topic, 'value');
    const restoreHeaders = takeSnapshot(record.headers);
    return () => ({ value, headers: restoreHeaders(), timestamp }) as NewKeyRecord<Value>;
  } catch {
    // It is no record, which `encodeRecord` reports.
    return () => record;
  }
}

export function recordBytes({ value, headers }: NewKeyedRecord): number {
  return headers.reduce(
    (sum, header) => sum + 8 + header.key.length + (header.value?.length ?? 0),
    16 + (value?.length ?? 0),
  );
}

/** Rejects with a `DeserializationError`, or with the error of a load. */
export async function decodeRecord<Value>(
  serde: Serde<Value>,
  {
    topic,
    partition,
    key,
    lifeId,
  }: { readonly topic: string; readonly lifeId: string; readonly partition: number; readonly key: Uint8Array },
  record: KeyedRecord,
): Promise<KeyRecord<Value>> {
  const { position, timestampMs: timestamp, value: bytes = null } = record;
  const headers = record.headers.map((header) => ({ key: header.key, value: header.value ?? null }));
  const context = { part: 'value', headers } as const;
  await loaded(serde.loadToDeserialize?.(bytes, topic, context), topic);
  try {
    const value =
      serde.deserializeWith === undefined
        ? serde.deserialize(bytes, topic)
        : serde.deserializeWith(bytes, topic, context);
    return { partition, position, lifeId, timestamp, value, headers };
  } catch (cause) {
    throw new DeserializationError(
      `position ${position} of ${aboutKey(topic, key)} cannot be deserialized: ${messageOf(cause)}; pass another serde, such as serdes.string, or continue with after: ${position}`,
      { topic, partition, offset: position, key, value: bytes, headers, timestamp },
      { cause },
    );
  }
}

function headersOf(input: unknown): SerializerContext['headers'] {
  if (input === undefined || input === null) return [];
  // An iterator would be empty for the next record.
  if (typeof input !== 'object' || (Symbol.iterator in input && 'next' in input))
    throw new TypeError(
      `its headers are ${shown(input)}; they are an object, a Map, or an array of pairs of name and value`,
    );
  return headerPairs(input as AnyHeaders).map((pair) => {
    if (pair === undefined) throw new TypeError('a header is no pair of a name and a value');
    const [key, value] = pair;
    return { key, value: typeof value === 'string' ? bytesOfText(value) : copyBytes(value) };
  });
}

function wireBytes(name: string, bytes: unknown): Uint8Array | undefined {
  if (bytes === null || isBytes(bytes)) return bytes ?? undefined;
  throw new TypeError(`${name} is ${shown(bytes)} instead of bytes or null`);
}
